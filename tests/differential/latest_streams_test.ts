/** What streams have gained since Redis 7.4, beside Redis 8.8. */

import type { Argument } from "../_support/mod.ts";
import {
  type CommandChoices,
  generateSequence,
  type Sample,
} from "./_generators.ts";
import { differentialGroup } from "./_group.ts";
import { type Step, step } from "./_step.ts";

const REFERENCES = ["KEEPREF", "DELREF", "ACKED"];

function key(sample: Sample): Argument {
  return sample.random.pick(["s", "s", "s", "s", "t", "t", "text", "no"]);
}

function group(sample: Sample): string {
  return sample.random.pick(["g", "g", "g", "h", "none"]);
}

function consumer(sample: Sample): string {
  return sample.random.pick(["c", "d", ""]);
}

/** One of few, so that most are there. */
function id(sample: Sample): string {
  return `${sample.random.integer(1, 30)}-${sample.random.integer(0, 1)}`;
}

function ids(sample: Sample): Argument[] {
  const { random } = sample;
  const count = random.integer(1, 4);
  const stated = random.chance(0.96) ? String(count) : sample.integer();
  return ["IDS", stated, ...Array.from({ length: count }, () => id(sample))];
}

function trimming(sample: Sample): Argument[] {
  const { random } = sample;
  const how = random.pick([[], ["="], ["~"]]);
  return random.chance(0.5)
    ? ["MAXLEN", ...how, String(random.integer(0, 12))]
    : ["MINID", ...how, id(sample)];
}

/** Entries whose IDs do not depend on the clock. */
function add(sample: Sample): Argument[] {
  const { random } = sample;
  return [
    ...["XADD", key(sample)],
    ...(random.chance(0.2) ? [random.pick(REFERENCES)] : []),
    ...(random.chance(0.2) ? trimming(sample) : []),
    ...[id(sample), "f", String(random.integer(0, 9))],
  ];
}

/** The same producers again and again, behind an entry of the year 2286: `*` is the next ID. */
function produce(sample: Sample): Step[] {
  const { random } = sample;
  const producer = random.pick(["p", "q", ""]);
  const first = step("XADD", "later", "9999999999999-0", "f", "v");
  return [
    first,
    step(
      ...["XADD", "later"],
      ...(random.chance(0.6)
        ? ["IDMP", producer, random.pick(["1", "2", "3", ""])]
        : ["IDMPAUTO", producer]),
      ...(random.chance(0.2) ? ["MAXLEN", "~", "3"] : []),
      ...["*", "f", String(random.integer(0, 3))],
    ),
  ];
}

function read(sample: Sample): Argument[] {
  const { random } = sample;
  return [
    ...["XREADGROUP", "GROUP", group(sample), consumer(sample)],
    ...sample.options([
      ["COUNT", String(random.integer(0, 5))],
      ["CLAIM", random.pick(["0", "0", "0", "5000000", "-1", "x"])],
      ["NOACK"],
    ]),
    ...["STREAMS", key(sample), random.pick([">", ">", ">", "0", id(sample)])],
  ];
}

function giveBack(sample: Sample): Argument[] {
  const { random } = sample;
  return [
    ...["XNACK", key(sample), group(sample)],
    ...[random.pick(["SILENT", "FAIL", "FATAL"]), ...ids(sample)],
    ...sample.options([
      ["FORCE"],
      ["RETRYCOUNT", String(random.integer(-1, 4))],
    ]),
  ];
}

function claim(sample: Sample): Argument[] {
  return [
    ...["XCLAIM", key(sample), group(sample), consumer(sample), "0"],
    ...[id(sample), id(sample)],
    ...sample.options([["FORCE"], ["JUSTID"], ["RETRYCOUNT", "3"]]),
  ];
}

const COMMANDS: CommandChoices = [
  [22, add],
  [1, () => ["DEL", "later"]],
  [8, produce],
  [2, (it) => [
    ...["XCFGSET", it.random.pick(["later", "s", "no"])],
    ...it.options([
      ["IDMP-MAXSIZE", String(it.random.integer(0, 4))],
      ["IDMP-DURATION", it.random.pick(["100", "200", "0", "x"])],
    ]),
  ]],
  [8, (it) => [
    ...["XDELEX", key(it), ...it.options([[it.random.pick(REFERENCES)]])],
    ...ids(it),
  ]],
  [8, (it) => [
    ...["XACKDEL", key(it), group(it)],
    ...it.options([[it.random.pick(REFERENCES)]]),
    ...ids(it),
  ]],
  [3, (it) => ["XDEL", key(it), id(it)]],
  [4, (it) => [
    ...["XTRIM", key(it), ...trimming(it)],
    ...it.options([[it.random.pick(REFERENCES)]]),
  ]],
  [6, (it) => ["XGROUP", "CREATE", key(it), group(it), "0"]],
  [1, (it) => ["XGROUP", "DESTROY", key(it), group(it)]],
  [1, (it) => ["XGROUP", "SETID", key(it), group(it), id(it)]],
  [1, (it) => ["XGROUP", "DELCONSUMER", key(it), group(it), consumer(it)]],
  [16, read],
  [8, giveBack],
  [5, claim],
  [3, (it) => ["XAUTOCLAIM", key(it), group(it), consumer(it), "0", "0"]],
  [4, (it) => ["XACK", key(it), group(it), id(it), id(it)]],
  [4, (it) => ["XPENDING", key(it), group(it)]],
  [4, (it) => ["XPENDING", key(it), group(it), "-", "+", "20"]],
  [4, (it) => ["XINFO", "STREAM", it.random.pick(["later", key(it)]), "FULL"]],
  [4, (it) => ["XINFO", "GROUPS", key(it)]],
  [2, (it) => ["XINFO", "CONSUMERS", key(it), group(it)]],
  [1, (it) => ["COPY", key(it), key(it), "REPLACE"]],
  [1, (it) => ["RENAME", key(it), key(it)]],
  [1, () => ["SET", "text", "v"]],
  [1, (it) => ["DEL", key(it)]],
];

differentialGroup({
  name: "newer stream commands",
  generate: (random, length) => generateSequence(random, length, COMMANDS),
  sequenceLength: 100,
  prelude: [["CONFIG", "SET", "stream-node-max-entries", "5"]],
});
