/** What strings have gained since Redis 7.4, beside Redis 8.8. */

import type { Argument } from "../_support/mod.ts";
import {
  type CommandChoices,
  generateSequence,
  type Sample,
} from "./_generators.ts";
import { differentialGroup } from "./_group.ts";

/** Few, so that conditions are met now and then. */
function value(sample: Sample): Argument {
  const { random } = sample;
  return random.chance(0.8)
    ? random.pick([..."0 1 2 10 -1 1.5 abc".split(" "), ""])
    : sample.value();
}

/** All are valid: with GET, Redis replies the value as well as the error. */
const DIGESTS = ["9f2d1c4b8e7a6053", "0000000000000000", "9F2D1C4B8E7A6053"];

function condition(sample: Sample): Argument[] {
  const { random } = sample;
  return random.chance(0.8)
    ? [random.pick(["IFEQ", "IFNE"]), value(sample)]
    : [random.pick(["IFDEQ", "IFDNE"]), random.pick(DIGESTS)];
}

function set(sample: Sample): Argument[] {
  return [
    ...["SET", sample.key(), value(sample)],
    ...sample.options([
      // Beside NX and XX, they are refused by Valkey, and by Redis behind those.
      condition(sample),
      ["GET"],
      sample.random.chance(0.5) ? ["KEEPTTL"] : sample.storedExpiry(),
    ]),
  ];
}

function msetex(sample: Sample): Argument[] {
  const { random } = sample;
  const keys = sample.keys(4);
  const count = random.chance(0.95) ? String(keys.length) : sample.integer();
  return [
    ...["MSETEX", count, ...keys.flatMap((key) => [key, value(sample)])],
    ...sample.options([
      [random.pick(["NX", "XX"])],
      random.chance(0.3) ? ["KEEPTTL"] : sample.storedExpiry(),
    ]),
  ];
}

function increx(sample: Sample): Argument[] {
  const { random } = sample;
  const isFloat = random.chance(0.4);
  const number = () =>
    random.chance(0.85)
      ? String(random.integer(-20, 20) / (isFloat ? 4 : 1))
      : isFloat
      ? sample.float()
      : sample.integer();
  return [
    ...["INCREX", sample.key()],
    ...sample.options([
      ...(isFloat || random.chance(0.6)
        ? [[isFloat ? "BYFLOAT" : "BYINT", number()]]
        : []),
      ["SATURATE"],
      ["LBOUND", number()],
      ["UBOUND", number()],
      random.chance(0.2) ? ["PERSIST"] : sample.storedExpiry(),
      ["ENX"],
    ]),
  ];
}

const OPERATIONS = "AND OR XOR DIFF DIFF1 ANDOR ONE diff1 NOT".split(" ");

const COMMANDS: CommandChoices = [
  [10, set],
  [4, (it) => ["SET", it.key(), value(it)]],
  [4, (it) => ["DELEX", it.key(), ...condition(it)]],
  [1, (it) => ["DELEX", it.key()]],
  [4, (it) => ["DIGEST", it.key()]],
  [8, msetex],
  [16, increx],
  [8, (it) => [
    ...["BITOP", it.random.pick(OPERATIONS), it.key(), ...it.keys(5)],
  ]],
  [3, (it) => ["GET", it.key()]],
  [2, (it) => ["PTTL", it.key()]],
  [1, (it) => ["PERSIST", it.key()]],
  [1, (it) => ["RPUSH", it.key(), "a"]],
  [1, (it) => ["DEL", ...it.keys(3)]],
];

differentialGroup({
  name: "newer string commands",
  generate: (random, length) => generateSequence(random, length, COMMANDS),
});
