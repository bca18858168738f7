/** Paged sets give the replies and digests of the memory engine. */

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

const KEYS = ["a", "b", "c"];
const UNORDERED = [
  "SMEMBERS",
  "SINTER",
  "SUNION",
  "SDIFF",
  "SRANDMEMBER",
  "SPOP",
];

function command(random: SeededRandom): Command {
  const anyKey = () => random.pick([...KEYS, ...KEYS, "small"]);
  const key = anyKey();
  // Unions of many sets, and differences with many, take other algorithms.
  const sources = Array.from({ length: random.pick([1, 2, 2, 3, 8]) }, anyKey);
  const counted = [`${sources.length}`, ...sources];
  const operation = random.pick(["INTER", "UNION", "DIFF"]);
  const member = name(random);
  const members = listed(random, "MEMBERS");
  const time = ["PXAT", deadline(random)];
  return random.pick<Command>([
    ["SADD", key, member],
    ["SADD", key, ...names(random, 30)],
    [
      "SADDEX",
      key,
      ...random.pick([[], ["MNX"], ["MXX"]]),
      ...random.pick([[], time, ["KEEPTTL"]]),
      ...members,
    ],
    ["SREM", key, member],
    ["SREM", key, ...names(random, 60)],
    ["SMOVE", key, anyKey(), member],
    ["SPEXPIREAT", key, deadline(random), ...condition(random), ...members],
    ["SPERSIST", key, ...members],
    ["SPEXPIRETIME", key, ...members],
    ["SISMEMBER", key, member],
    ["SMISMEMBER", key, ...names(random)],
    [random.pick(["SCARD", "SMEMBERS"]), key],
    [random.pick(["SRANDMEMBER", "SRANDMEMBER", "SPOP"]), key, "1000"],
    ["SSCAN", key, "0", "COUNT", "1000", "MATCH", "*1*"],
    [`S${operation}`, ...sources],
    [`S${operation}STORE`, key, ...sources],
    [`S${operation}STORE`, "result", ...sources],
    [`S${operation}CARD`, ...counted, "LIMIT", `${random.pick([0, 5])}`],
    [`Z${operation}`, ...counted, "WITHSCORES"],
    [`Z${operation}STORE`, "scores", ...counted],
    ["SORT", key, "ALPHA"],
    generic(random, key, anyKey()),
  ]);
}

function normalize([word]: Command, reply: PlainValue): unknown {
  if (word === "SSCAN") return sorted((reply as PlainValue[])[1]);
  return UNORDERED.includes(word) ? sorted(reply) : reply;
}

Deno.test("paged sets behave as those of the memory engine", () =>
  simulate((world) =>
    compareEngines(world, {
      keys: KEYS,
      fill: (random, key) => [["SADD", key, ...names(random, 150)]],
      command,
      normalize,
      settings: "set-max-listpack-entries 4\nset-max-intset-entries 8\n",
    }, scaled(120))
  ));
