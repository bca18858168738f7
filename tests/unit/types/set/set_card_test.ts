/** SUNIONCARD and SDIFFCARD: the examples of Redis's documentation, and sets of JavaScript. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

/** Redis has them since 8.10. */
const NOT_YET = [] as const;

async function start(
  settings: Readonly<Record<string, string>> = {},
): Promise<DirectClient> {
  return new DirectClient(await TestServer.start(settings));
}

checkFacts("members of unions and differences are counted up to a limit", [
  ["SADD key1 a b c", ":3"],
  ["SADD key2 c d e", ":3"],
  ["SUNIONCARD 2 key1 key2", ":5"],
  ["SUNIONCARD 2 key1 key2 LIMIT 3", ":3"],
  ["SUNIONCARD 2 key1 key2 LIMIT 2", ":2"],
  ["SUNIONCARD 2 key1 key2 LIMIT 0", ":5"],
  ["SUNIONCARD 2 key1 key2 LIMIT 9", ":5"],
  ["SUNIONCARD 2 key1 key2 APPROX", ":5"],
  ["SUNIONCARD 2 key1 key2 limit 4 approx", ":4"],
  ["SUNIONCARD 1 none", ":0"],
  ["SDIFFCARD 2 key1 key2", ":2"],
  ["SDIFFCARD 2 key1 key2 LIMIT 1", ":1"],
  ["SDIFFCARD 2 key1 none", ":3"],
  ["SDIFFCARD 2 none key1", ":0"],
  ["SDIFFCARD 2 key1 key1", ":0"],
], NOT_YET);

for (const name of ["SUNIONCARD", "SDIFFCARD"]) {
  const tooMany = "-ERR Number of keys can't be greater than number of args";
  const syntax = "-ERR syntax error";
  checkFacts(`${name} refuses what it cannot mean`, [
    ["SET text x", "+OK"],
    ["SADD s x", ":1"],
    [`${name} 0 s`, "-ERR numkeys should be greater than 0"],
    [`${name} x s`, "-ERR numkeys should be greater than 0"],
    [`${name} 2 s`, tooMany],
    [`${name} 1 s s`, syntax],
    [`${name} 1 s LIMIT`, syntax],
    [`${name} 1 s LIMIT -1`, "-ERR LIMIT can't be negative"],
    [
      `${name} 2 s text`,
      "-WRONGTYPE Operation against a key holding the wrong kind of value",
    ],
    ["SDIFFCARD 1 s APPROX", syntax],
  ], NOT_YET);
}

/** Members of both kinds, few or many, of which sets share some. */
function randomMembers(random: SeededRandom): Set<string> {
  const isNumeric = random.chance(0.4);
  const range = random.pick([8, 60, 900]);
  return new Set(
    Array.from({ length: random.pick([0, 1, 5, 40, 700]) }, () => {
      const number = random.integer(-3, range);
      return isNumeric ? String(number) : `m${number}`;
    }),
  );
}

Deno.test("counts are those of JavaScript's sets, whatever the sets are kept in", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const client = await start();
  for (let round = 0; round < 400; round++) {
    client.run("FLUSHALL");
    const sets = Array.from(
      { length: random.pick([1, 2, 3, 6, 7, 12]) },
      () => randomMembers(random),
    );
    const keys = sets.map((_, i) => `s${i}`);
    sets.forEach((set, i) => {
      if (set.size > 0) client.run("SADD", keys[i], ...set);
    });
    if (random.chance(0.2)) {
      keys.push(keys[0]);
      sets.push(sets[0]);
    }
    const limit = random.pick([0, 1, 10, 100, 5000]);
    const within = (count: number) =>
      `:${limit === 0 ? count : Math.min(count, limit)}\r\n`;
    const options = [String(keys.length), ...keys, "LIMIT", String(limit)];
    const what = `seed ${seed}, round ${round}: ${options.join(" ")}`;
    const union = new Set(sets.flatMap((set) => [...set]));
    assert.equal(
      client.run("SUNIONCARD", ...options),
      within(union.size),
      what,
    );
    const rest = sets.slice(1).reduce(
      (left, set) => left.difference(set),
      sets[0],
    );
    assert.equal(client.run("SDIFFCARD", ...options), within(rest.size), what);
    // An estimate is that of a HyperLogLog of all members.
    client.run("PFADD", "hll", ...union);
    const estimate = Number(client.run("PFCOUNT", "hll").slice(1));
    assert.equal(
      client.run("SUNIONCARD", ...options, "APPROX"),
      within(estimate),
      what,
    );
  }
});
