/** Fields of hashes that expire, beside Redis 8.8. */

import type { Argument } from "../_support/mod.ts";
import {
  type CommandChoices,
  generateSequence,
  type Sample,
} from "./_generators.ts";
import { differentialGroup } from "./_group.ts";

const FIELDS = [..."a b c d e f g h 0 1 -1 70000".split(" "), "f".repeat(70)];

function key(sample: Sample): Argument {
  return sample.random.pick(["h", "h", "h", "i", "i", "j", "text", "no"]);
}

function fields(sample: Sample): Argument[] {
  const { random } = sample;
  const count = random.integer(1, 4);
  const names = Array.from({ length: count }, () => random.pick(FIELDS));
  const stated = random.chance(0.96) ? String(count) : sample.integer();
  return ["FIELDS", stated, ...names];
}

function pairs(sample: Sample): Argument[] {
  const [word, count, ...names] = fields(sample);
  return [word, count, ...names.flatMap((name) => [name, sample.value()])];
}

/** A name of a command with its time, of which fields that are past it are gone at once. */
function expiring(sample: Sample): Argument[] {
  return sample.random.pick([
    ["HEXPIRE", key(sample), sample.relativeSeconds()],
    ["HPEXPIRE", key(sample), sample.relativeMs()],
    ["HEXPIREAT", key(sample), sample.absoluteSeconds()],
    ["HPEXPIREAT", key(sample), sample.absoluteMs()],
  ]);
}

const TIMES = "HTTL HPTTL HEXPIRETIME HPEXPIRETIME".split(" ");

const COMMANDS: CommandChoices = [
  [8, (it) => ["HSET", key(it), ...pairs(it).slice(2)]],
  [16, (it) => [
    ...expiring(it),
    ...it.options([[it.random.pick(["NX", "XX", "GT", "LT"])]]),
    ...fields(it),
  ]],
  [8, (it) => [it.random.pick(TIMES), key(it), ...fields(it)]],
  [4, (it) => ["HPERSIST", key(it), ...fields(it)]],
  [6, (it) => ["HGETDEL", key(it), ...fields(it)]],
  [10, (it) => [
    ...["HGETEX", key(it)],
    ...it.options([it.random.chance(0.3) ? ["PERSIST"] : it.expiry()]),
    ...fields(it),
  ]],
  [12, (it) => [
    ...["HSETEX", key(it)],
    ...it.options([
      [it.random.pick(["FNX", "FXX"])],
      it.random.chance(0.3) ? ["KEEPTTL"] : it.expiry(),
    ]),
    ...pairs(it),
  ]],
  [3, (it) => ["HDEL", key(it), ...fields(it).slice(2)]],
  [2, (it) => ["HINCRBY", key(it), it.random.pick(FIELDS), "1"]],
  [2, (it) => ["HINCRBYFLOAT", key(it), it.random.pick(FIELDS), "1.5"]],
  [2, (it) => ["HSETNX", key(it), it.random.pick(FIELDS), "1"]],
  [2, (it) => ["HGETALL", key(it)]],
  [2, (it) => ["HLEN", key(it)]],
  [2, (it) => ["HRANDFIELD", key(it), "3", "WITHVALUES"]],
  [2, (it) => ({ command: ["HSCAN", key(it), "0"], iterate: true })],
  [1, (it) => ["OBJECT", "ENCODING", key(it)]],
  [1, (it) => ["COPY", key(it), key(it), "REPLACE"]],
  [1, (it) => ["RENAME", key(it), key(it)]],
  [1, (it) => ["DEL", key(it)]],
  [1, (it) => ["SET", "text", it.value()]],
  [1, (it) => ["TYPE", key(it)]],
];

for (
  const prelude of [[], [["CONFIG", "SET", "hash-max-listpack-entries", "3"]]]
) {
  differentialGroup({
    name: `commands on expiring fields of ${
      prelude.length > 0 ? "tables" : "small hashes"
    }`,
    generate: (random, length) => generateSequence(random, length, COMMANDS),
    prelude,
  });
}
