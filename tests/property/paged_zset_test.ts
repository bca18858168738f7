/** Paged sorted sets, compared with those of the memory engine. */

import assert from "node:assert/strict";
import type { SeededRandom } from "../_support/random.ts";
import { simulate, type SimulatedServer } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import {
  CHURN,
  compareEngines,
  evictAll,
  isPaged,
  pagesReadBy,
  type Workload,
} from "./_paged.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const SMALL = "zset-max-listpack-entries 4\nset-max-listpack-entries 4\n";
const KEYS = ["a", "b", "c"];
const ODD_SCORES = ["0", "-0", "inf", "-inf", "5e-324", "-5e-324", "1.5"];

function member(random: SeededRandom): string {
  const n = random.integer(0, 150);
  if (n === 0) return "";
  return n % 50 === 0 ? `m${n}`.repeat(n) : `m${n}`;
}

function score(random: SeededRandom): string {
  return random.chance(0.2)
    ? random.pick(ODD_SCORES)
    : `${random.integer(-20, 20)}`;
}

function several(count: number, make: () => string[]): string[] {
  return Array.from({ length: count }, make).flat();
}

function place(random: SeededRandom): string[] {
  return [`${random.integer(0, 400) / 100}`, `${random.integer(0, 400) / 100}`];
}

function scoredCommand(random: SeededRandom): Command {
  const key = random.pick(KEYS);
  const other = random.pick(KEYS);
  const some = () => `${random.integer(1, random.pick([3, 30, 200]))}`;
  const rank = () => `${random.integer(-90, 90)}`;
  const bound = () => random.pick(["", "("]) + score(random);
  const maybe = (...words: string[]) => random.chance(0.5) ? words : [];
  const limit = () => maybe("LIMIT", `${random.integer(-1, 9)}`, rank());
  const pairs = () =>
    several(random.pick([1, 1, 9]), () => [score(random), member(random)]);
  const members = () => several(random.pick([1, 1, 9]), () => [member(random)]);
  const inputs = () => ["2", key, random.pick([...KEYS, "lex", "set", "none"])];
  const weighted = () => [
    ...inputs(),
    ...maybe("WEIGHTS", score(random), score(random)),
    ...maybe("AGGREGATE", random.pick(["MIN", "MAX", "COUNT"])),
  ];
  const end = random.pick(["MIN", "MAX"]);
  const option = random.pick(["NX", "XX", "GT", "LT"]);
  return random.pick<() => string[]>([
    () => ["ZADD", key, ...pairs()],
    () => ["ZADD", key, option, "CH", ...pairs()],
    () => ["ZINCRBY", key, score(random), member(random)],
    () => ["ZREM", key, ...members()],
    () => ["ZSCORE", key, member(random)],
    () => ["ZMSCORE", key, ...members()],
    () => ["ZCARD", key],
    () => ["ZCOUNT", key, bound(), bound()],
    () => ["ZRANK", key, member(random), ...maybe("WITHSCORE")],
    () => ["ZREVRANK", key, member(random)],
    () => ["ZRANGE", key, rank(), rank(), ...maybe("REV", "WITHSCORES")],
    () => ["ZRANGEBYSCORE", key, bound(), bound(), ...limit()],
    () => ["ZREVRANGEBYSCORE", key, bound(), bound(), "WITHSCORES", ...limit()],
    () => ["ZRANGESTORE", other, key, rank(), rank(), ...maybe("REV")],
    () => [
      "ZRANGESTORE",
      other,
      key,
      bound(),
      bound(),
      "BYSCORE",
      ...maybe("REV"),
    ],
    () => ["ZREMRANGEBYRANK", key, rank(), rank()],
    () => ["ZREMRANGEBYSCORE", key, bound(), bound()],
    () => [`ZPOP${end}`, key, ...maybe(some())],
    () => ["ZMPOP", "2", "none", key, end, "COUNT", some()],
    () => ["ZMOVE", key, other, end, "COUNT", some()],
    () => ["ZMOVE", key, other, "BYSCORE", bound(), bound()],
    () => [
      "ZMOVEMEMBER",
      key,
      other,
      "MEMBERS",
      "2",
      member(random),
      member(random),
    ],
    () => [random.pick(["ZUNION", "ZINTER"]), ...weighted(), "WITHSCORES"],
    () => [random.pick(["ZUNIONSTORE", "ZINTERSTORE"]), other, ...weighted()],
    () => ["ZDIFF", ...inputs(), "WITHSCORES"],
    () => ["ZDIFFSTORE", other, ...inputs()],
    () => ["ZINTERCARD", ...inputs(), ...maybe("LIMIT", some())],
    () => ["ZRANDMEMBER", key, "1000", "WITHSCORES"],
    () => [
      "SORT",
      key,
      ...random.pick([["ALPHA"], ["BY", "nosort"]]),
      ...limit(),
    ],
    () => ["COPY", key, other, "REPLACE"],
    () => ["DUMP", key],
    () => ["OBJECT", "ENCODING", key],
  ])();
}

/** A command on a set whose scores are all equal. */
function lexicalCommand(random: SeededRandom): Command {
  const bound = () =>
    random.chance(0.2)
      ? random.pick(["-", "+"])
      : random.pick(["[", "("]) + member(random);
  return random.pick([
    ["ZADD", "lex", random.pick(["0", "-0"]), member(random)],
    ["ZRANGEBYLEX", "lex", bound(), bound()],
    ["ZREVRANGEBYLEX", "lex", bound(), bound(), "LIMIT", "1", "5"],
    ["ZLEXCOUNT", "lex", bound(), bound()],
    ["ZREMRANGEBYLEX", "lex", bound(), bound()],
    ["ZRANGESTORE", "a", "lex", bound(), bound(), "BYLEX"],
  ]);
}

function geoCommand(random: SeededRandom): Command {
  const radius = `${random.integer(1, 400)}`;
  const count = `${random.integer(1, 20)}`;
  const search = [
    ...["geo", "FROMLONLAT", ...place(random)],
    ...random.pick([["BYRADIUS", radius], ["BYBOX", radius, "200"]]),
    "km",
    ...random.pick([[], ["DESC"], ["COUNT", count], ["COUNT", count, "ANY"]]),
  ];
  return random.pick([
    ["GEOADD", "geo", ...place(random), member(random)],
    ["GEOPOS", "geo", member(random)],
    ["GEOHASH", "geo", member(random)],
    ["GEODIST", "geo", member(random), member(random)],
    ["GEORADIUSBYMEMBER", "geo", member(random), radius, "km", "ASC"],
    ["GEOSEARCH", ...search, "WITHDIST", "WITHHASH"],
    ["GEOSEARCHSTORE", "b", ...search, ...random.pick([[], ["STOREDIST"]])],
  ]);
}

const WORKLOAD: Workload = {
  keys: [...KEYS, "lex", "geo"],
  settings: SMALL,
  fill: (random, key) => [
    key === "geo"
      ? [
        "GEOADD",
        key,
        ...several(90, () => [...place(random), member(random)]),
      ]
      : [
        "ZADD",
        key,
        ...several(
          120,
          () => [key === "lex" ? "0" : score(random), member(random)],
        ),
      ],
    ["SADD", "set", ...several(3, () => [member(random)])],
  ],
  command: (random) =>
    random.pickWeighted([
      [6, scoredCommand],
      [1, lexicalCommand],
      [1, geoCommand],
    ])(random),
};

Deno.test("paged sorted sets answer as those of the memory engine do", () =>
  simulate((world) => compareEngines(world, WORKLOAD, sampled(250, 50))));

/** Gives a key the members from `m0` on, each with its number as its score. */
async function fill(server: SimulatedServer, key: string, count: number) {
  const pairs = Array.from({ length: count }, (_, i) => [`${i}`, `m${i}`]);
  await pipeline(server, [["ZADD", key, ...pairs.flat()]]);
}

Deno.test("a command on a few elements of a cold sorted set reads a few pages", () =>
  simulate(async (world) => {
    const server = await world.start("a", ENGINES.lsm);
    await fill(server, "z", 20_000);
    assert(isPaged(server, "z"));
    // Both trees have three levels.
    const limits: readonly (readonly [string, number])[] = [
      ["ZCARD z", 0],
      ["ZCOUNT z -inf +inf", 0],
      ["ZSCORE z m777", 3],
      ["ZRANDMEMBER z", 3],
      ["ZSCAN z 0 COUNT 5", 3],
      ["ZRANGE z 9000 9005", 4],
      ["ZRANGEBYSCORE z 5000 19000 LIMIT 0 10", 4],
      ["ZCOUNT z 100 19000", 5],
      ["ZRANK z m12345", 6],
      ["ZADD z 4321.5 new", 6],
      ["ZREM z m15000", 6],
      ["ZPOPMIN z", 6],
      ["ZINCRBY z 10000 m3000", 8],
      ["ZREMRANGEBYRANK z 0 -1", 0],
    ];
    for (const [command, limit] of limits) {
      const read = await pagesReadBy(world, server, command.split(" "));
      assert(read <= limit, `${command} read ${read} pages`);
    }
    assert.equal(await server.call("EXISTS", "z"), 0);
  }));

Deno.test("ZSCAN returns every member that stays, also if the set is paged meanwhile", () =>
  simulate(async (world) => {
    const server = await world.start("a", ENGINES.lsm);
    await fill(server, "z", 200);
    assert(!isPaged(server, "z"));
    const seen = new Map<string, string>();
    let cursor = "0";
    let calls = 0;
    do {
      const reply = await server.call("ZSCAN", "z", cursor, "COUNT", 20);
      const [next, found] = reply as [string, string[]];
      for (let i = 0; i < found.length; i += 2) {
        seen.set(found[i], found[i + 1]);
      }
      cursor = next;
      if (++calls === 3) await fill(server, "z", 2000);
      await server.call("ZREM", "z", `m${200 + calls}`);
    } while (cursor !== "0");
    assert(isPaged(server, "z"));
    for (let i = 0; i < 200; i++) assert.equal(seen.get(`m${i}`), `${i}`);
  }));

Deno.test("GEOSEARCH with COUNT returns the first of all results in order, ties included", () =>
  simulate(async (world) => {
    const { random } = world;
    const server = await world.start("a", ENGINES.lsm);
    const places = Array.from({ length: 6000 }, (_, i) => [
      `${random.integer(0, 30) / 10}`,
      `${random.integer(0, 30) / 10}`,
      `m${i}`,
    ]);
    await pipeline(server, [["GEOADD", "geo", ...places.flat()]]);
    assert(isPaged(server, "geo"));
    for (const order of ["ASC", "DESC"]) {
      const search = ["geo", ...place(random), 900, "km", order] as const;
      const all = await server.call("GEORADIUS", ...search) as string[];
      assert.equal(all.length, places.length);
      for (const count of [1, 10, 1500]) {
        assert.deepEqual(
          await server.call("GEORADIUS", ...search, "COUNT", count),
          all.slice(0, count),
        );
      }
    }
  }));

Deno.test("a command that meets an unreadable page replies one error and changes nothing", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const server = await world.start("a", ENGINES.lsm);
    await fill(server, "z", 3000);
    const { pages } = server.server!.get(Storage).engine!.keys;
    const fetchPage = pages.fetchPage.bind(pages);
    let left = Infinity;
    pages.fetchPage = (key, reader, isOptional) =>
      left-- > 0 ? fetchPage(key, reader, isOptional) : -1;
    for (
      const command of [
        "ZADD z 1500.5 new",
        "ZADD z 2900.5 m100",
        "ZADD z 1 m2000 2 m2500",
        "ZREM z m700",
        "ZREM z m800 m1800",
        "ZPOPMAX z",
        "ZRANGE z 100 250",
        "ZREMRANGEBYRANK z 300 305",
        "ZRANGESTORE part z 500 600",
      ]
    ) {
      const digest = await server.digest();
      for (let readable = 0;; readable++) {
        await evictAll(world, server);
        left = readable;
        const [reply, pong] = await pipeline(server, [command.split(" "), [
          "PING",
        ]]);
        left = Infinity;
        assert.equal(pong, "PONG", command);
        nodeOf(server).check(command);
        if (!(reply instanceof Error)) {
          assert(readable > 1, command);
          break;
        }
        assert.match(reply.message, /cannot be read from disk/);
        assert.equal(await server.digest(), digest, command);
      }
    }
  }));

Deno.test("RESTORE builds a paged sorted set, and refuses a member that occurs twice", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const server = await world.start("a", CHURN + SMALL);
    await fill(server, "z", 300);
    await server.call("DEBUG", "SET-SKIP-CHECKSUM-VALIDATION", 1);
    const restore = `
      local payload = string.gsub(redis.call('DUMP', 'z'), '\\4m101', ARGV[1])
      return redis.call('RESTORE', 'copy', 0, payload)`;
    await assert.rejects(
      server.call("EVAL", restore, 0, "\x04m102"),
      /Bad data/,
    );
    await server.call("EVAL", restore, 0, "\x04m101");
    assert(isPaged(server, "copy"));
    assert.deepEqual(
      await server.call("ZRANGE", "copy", 0, -1, "WITHSCORES"),
      await server.call("ZRANGE", "z", 0, -1, "WITHSCORES"),
    );
    assert.equal(await server.call("ZRANK", "copy", "m250"), 250);
  }));
