/** Paged hashes give the replies and digests of the memory engine. */

import { scaled } from "../_support/scale.ts";
import type { PlainValue } from "../_support/mod.ts";
import type { SeededRandom } from "../_support/random.ts";
import { simulate } from "../_support/simulation/mod.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { compareEngines } from "./_paged.ts";
import {
  condition,
  deadline,
  generic,
  listed,
  name,
  names,
  sorted,
} from "./_paged_fields.ts";

const KEYS = ["a", "b"];

function value(random: SeededRandom): string {
  return random.pickWeighted([
    [4, `${random.integer(-50, 50)}`],
    [4, "v".repeat(random.integer(0, 20))],
    [1, "\x01".repeat(random.integer(0, 10))],
    [1, "w".repeat(random.integer(100, 400))],
  ]);
}

function pairs(random: SeededRandom, most: number): string[] {
  return names(random, most).flatMap((field) => [field, value(random)]);
}

function command(random: SeededRandom): Command {
  const key = random.pick(KEYS);
  const field = name(random);
  const fields = listed(random, "FIELDS");
  const stored = pairs(random, 8);
  const time = ["PXAT", deadline(random)];
  return random.pick<Command>([
    ["HSET", key, field, value(random)],
    ["HSET", key, ...stored],
    ["HMSET", key, ...pairs(random, 40)],
    ["HSETNX", key, field, value(random)],
    [
      "HSETEX",
      key,
      ...random.pick([[], ["FNX"], ["FXX"]]),
      ...random.pick([[], time, ["KEEPTTL"]]),
      "FIELDS",
      `${stored.length / 2}`,
      ...stored,
    ],
    ["HINCRBY", key, field, "1000"],
    ["HINCRBYFLOAT", key, field, "0.5"],
    ["HDEL", key, field],
    ["HDEL", key, ...names(random, 80)],
    ["HGETDEL", key, ...fields],
    ["HGETEX", key, ...random.pick([[], time, ["PERSIST"]]), ...fields],
    ["HPEXPIREAT", key, deadline(random), ...condition(random), ...fields],
    ["HPEXPIREAT", key, deadline(random), ...fields],
    ["HPERSIST", key, ...fields],
    ["HPEXPIRETIME", key, ...fields],
    ["HGET", key, field],
    ["HMGET", key, ...names(random)],
    [random.pick(["HEXISTS", "HSTRLEN"]), key, field],
    [random.pick(["HLEN", "HKEYS", "HVALS", "HGETALL"]), key],
    ["HRANDFIELD", key, "1000", "WITHVALUES"],
    ["HSCAN", key, "0", "COUNT", "1000", "MATCH", "*1*"],
    ["SORT", "ids", "BY", "nosort", "GET", `*->${field}`],
    generic(random, key, random.pick(KEYS)),
  ]);
}

function normalize([word]: Command, reply: PlainValue): unknown {
  if (word === "HSCAN") return sorted((reply as PlainValue[])[1], 2);
  if (word === "HKEYS" || word === "HVALS") return sorted(reply);
  return word === "HGETALL" || word === "HRANDFIELD" ? sorted(reply, 2) : reply;
}

Deno.test("paged hashes behave as those of the memory engine", () =>
  simulate((world) =>
    compareEngines(world, {
      keys: KEYS,
      fill: (random, key) => [
        ["HSET", key, ...pairs(random, 150)],
        ["RPUSH", "ids", key],
      ],
      command,
      normalize,
      settings: "hash-max-listpack-entries 4\n",
    }, scaled(120))
  ));
