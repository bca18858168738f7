/** What AiKv has from Valkey, beside Valkey 9.1. */

import type { Argument } from "../_support/mod.ts";
import {
  type CommandChoices,
  generateSequence,
  type Sample,
} from "./_generators.ts";
import { differentialGroup } from "./_group.ts";
import { step } from "./_step.ts";

const POINTS = [..."abcdefghijkl"];

function place(sample: Sample): Argument[] {
  const { random } = sample;
  const at = (max: number) =>
    String(random.integer(-max * 1000, max * 1000) / 1000);
  return random.chance(0.9) ? [at(60), at(50)] : [at(180), at(85)];
}

function key(sample: Sample): Argument {
  return sample.random.pick(["g", "g", "g", "h", "no", "text"]);
}

function polygon(sample: Sample): Argument[] {
  const { random } = sample;
  const count = random.integer(2, 7);
  const corners = Array.from({ length: count }, () => place(sample)).flat();
  const stated = random.chance(0.95) ? String(count) : sample.integer();
  return ["BYPOLYGON", stated, ...corners];
}

function search(sample: Sample): Argument[] {
  const { random } = sample;
  return [
    ...["GEOSEARCH", key(sample), ...polygon(sample)],
    ...sample.options([
      [random.pick(["ASC", "DESC"])],
      ["COUNT", "3"],
      ["WITHDIST"],
      ["WITHHASH"],
      ["WITHCOORD"],
    ]),
  ];
}

const MILLIMETERS = `
  local items = redis.call('ZRANGE', KEYS[1], 0, -1, 'WITHSCORES')
  for i = 2, #items, 2 do items[i] = items[i] * 1000 end
  return items`;

const VALUES = ["1", "2", "abc", ""];
const value = (it: Sample) => it.random.pick(VALUES);

const COMMANDS: CommandChoices = [
  [12, (it) => ["GEOADD", key(it), ...place(it), it.random.pick(POINTS)]],
  [16, search],
  [3, (it) => ["GEOSEARCHSTORE", key(it), key(it), ...polygon(it)]],
  // A stored distance can differ in its last digit, so it is compared in millimeters.
  [2, (it) => [
    step("GEOSEARCHSTORE", "far", key(it), ...polygon(it), "STOREDIST"),
    step("EVAL", MILLIMETERS, 1, "far"),
    step("DEL", "far"),
  ]],
  [4, (it) => ["SET", it.key(), value(it)]],
  [6, (it) => ["DELIFEQ", it.key(), value(it)]],
  [6, (it) => [
    ...["SET", it.key(), value(it), "IFEQ", value(it)],
    ...it.options([["GET"], ["KEEPTTL"]]),
  ]],
  // Redis would check the number of arguments.
  [1, () => step("EVAL", "return redis.acl_check_cmd('set')", 0)],
  [1, () => ["SET", "text", "x"]],
  [1, (it) => ["DEL", key(it)]],
];

differentialGroup({
  beside: "valkey",
  name: "commands of Valkey",
  generate: (random, length) => generateSequence(random, length, COMMANDS),
});
