/** Commands of arrays, beside Redis 8.8. */

import type { Argument } from "../_support/mod.ts";
import {
  type CommandChoices,
  generateSequence,
  type Sample,
} from "./_generators.ts";
import { differentialGroup } from "./_group.ts";

const INDEX_MAX = 2n ** 64n - 2n;

/** Few, so that arrays grow. */
function key(sample: Sample): Argument {
  return sample.random.pick(["a", "a", "a", "a", "b", "b", "c", "text", "no"]);
}

/** Mostly among few others, now and then at the ends of slices, or far away. */
function index(sample: Sample): string {
  const { random } = sample;
  return random.pickWeighted<() => string>([
    [12, () => String(random.integer(0, 60))],
    [3, () => String(random.pick([4094, 4095, 4096, 4097, 8191, 8192, 12288]))],
    [2, () => String(random.integer(0, 1000) * 40_000_000)],
    [1, () => String(INDEX_MAX - BigInt(random.integer(-1, 5)))],
    [1, () => sample.integer()],
  ])();
}

function indexes(sample: Sample): Argument[] {
  const count = sample.random.integer(1, 6);
  return Array.from({ length: count }, () => index(sample));
}

/** What is kept within a slot, or beside it. */
function value(sample: Sample): Argument {
  const { random } = sample;
  return random.pickWeighted<() => Argument>([
    [
      5,
      () => random.pick([..."a ab abc abcd Abc aBCD foo bar 7 -7".split(" ")]),
    ],
    [4, () => sample.value()],
    [3, () => sample.float()],
  ])();
}

function values(sample: Sample): Argument[] {
  const count = sample.random.chance(0.05)
    ? sample.random.integer(50, 300)
    : sample.random.integer(1, 6);
  return Array.from({ length: count }, () => value(sample));
}

function range(sample: Sample): Argument[] {
  return [index(sample), index(sample)];
}

/** One that is no more than a million long: the others are refused. */
function shortRange(sample: Sample): Argument[] {
  const { random } = sample;
  if (random.chance(0.1)) return range(sample);
  const first = random.pick([0, 0, 0, 4000, 40_000_000]);
  const [from, to] = [random.integer(0, 200), random.integer(0, 200)];
  return [String(first + from), String(first + to)];
}

const PATTERNS = "a ab a* *b ?b* [a-c]* * bar 7 A".split(" ");
/** None has `$`, which Redis finds before each zero byte, too. */
const EXPRESSIONS = "a ^a b? a|b [0-9]+ ^-?[0-9]* (a)(b) a.c \\d [[:alpha:]]+"
  .split(" ");

function condition(sample: Sample): Argument[] {
  const { random } = sample;
  return random.pick<() => Argument[]>([
    () => ["EXACT", value(sample)],
    () => ["MATCH", random.pick(PATTERNS)],
    () => ["GLOB", random.pick(PATTERNS)],
    () => ["RE", random.pick(EXPRESSIONS)],
  ])();
}

function grep(sample: Sample): Argument[] {
  const { random } = sample;
  const bound = () => random.pick(["-", "+", "0", "100", index(sample)]);
  const count = random.integer(1, 3);
  return [
    ...["ARGREP", key(sample), bound(), bound()],
    ...Array.from({ length: count }, () => condition(sample)).flat(),
    ...sample.options([
      ...[["AND"], ["OR"], ["NOCASE"], ["WITHVALUES"]],
      ["LIMIT", String(random.integer(0, 5))],
    ]),
  ];
}

const OPERATIONS = "SUM MIN MAX AND OR XOR MATCH USED".split(" ");

function op(sample: Sample): Argument[] {
  const operation = sample.random.pick(OPERATIONS);
  return [
    ...["AROP", key(sample), ...range(sample), operation],
    ...(operation === "MATCH" ? [value(sample)] : []),
  ];
}

const COMMANDS: CommandChoices = [
  [10, (it) => ["ARSET", key(it), index(it), ...values(it)]],
  [6, (it) => [
    ...["ARMSET", key(it)],
    ...indexes(it).flatMap((at) => [at, value(it)]),
  ]],
  [6, (it) => ["ARINSERT", key(it), ...values(it)]],
  [6, (it) => [
    ...["ARRING", key(it), String(it.random.integer(0, 20))],
    ...values(it),
  ]],
  [3, (it) => ["ARSEEK", key(it), index(it)]],
  [3, (it) => ["ARNEXT", key(it)]],
  [6, (it) => ["ARDEL", key(it), ...indexes(it)]],
  [3, (it) => ["ARDELRANGE", key(it), ...range(it)]],
  [1, (it) => ["ARDELRANGE", key(it), ...range(it), ...range(it)]],
  [4, (it) => ["ARGET", key(it), index(it)]],
  [4, (it) => ["ARMGET", key(it), ...indexes(it)]],
  [4, (it) => ["ARGETRANGE", key(it), ...shortRange(it)]],
  [6, (it) => [
    ...["ARSCAN", key(it), ...range(it)],
    ...it.options([["LIMIT", String(it.random.integer(0, 9))]]),
  ]],
  [4, (it) => [
    ...["ARLASTITEMS", key(it), String(it.random.integer(-1, 20))],
    ...it.options([["REV"]]),
  ]],
  [8, grep],
  [8, op],
  [3, (it) => ["ARLEN", key(it)]],
  [3, (it) => ["ARCOUNT", key(it)]],
  [3, (it) => ["ARINFO", key(it), ...it.options([["FULL"]])]],
  [1, (it) => ["COPY", key(it), key(it), "REPLACE"]],
  [1, (it) => ["RENAME", key(it), key(it)]],
  [1, (it) => ["DEL", key(it)]],
  [1, (it) => ["SET", "text", it.value()]],
  [1, (it) => ["TYPE", key(it)]],
  [1, (it) => ["OBJECT", "ENCODING", key(it)]],
];

differentialGroup({
  propagates: true,
  name: "array commands",
  generate: (random, length) => generateSequence(random, length, COMMANDS),
});
