/**
 * Every search equals a brute-force scan after random writes, failed scripts, the expiry
 * of keys and fields, eviction and restarts, on a master and on its replica.
 *
 * `AIKV_SEARCH_ROUNDS` sets the length of a test, `AIKV_PROPERTY_RUNS` the number of its
 * worlds, and `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import { scaled, type SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { pipeline } from "./_damaged_store.ts";
import {
  componentsOf,
  distance,
  type Fields,
  randomCondition,
  randomField,
  randomVector,
  some,
} from "./_search_queries.ts";
import { TINY_TIER } from "./_tiers.ts";
import { inWorlds } from "./_worlds.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const ROUNDS = scaled(12, "AIKV_SEARCH_ROUNDS");
const QUERIES_PER_CHECK = 6;
const NEIGHBOR_COUNT = 3;
/** Times to live are multiples of this, and the clock stays half of it away from them. */
const TICK_MS = 10_000_000;

const KEYS = ["doc:", "other:"].flatMap((prefix, at) =>
  Array.from({ length: at === 0 ? 16 : 2 }, (_, index) => prefix + index)
);
const FIELDS = {
  title: "TEXT INDEXMISSING",
  body: "TEXT",
  tags: "TAG SEPARATOR , INDEXMISSING",
  n: "NUMERIC INDEXMISSING SORTABLE",
  place: "GEO",
  v: "VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2",
};
const CREATIONS = ["HASH", "JSON"].map((on) => {
  const schema = Object.entries(FIELDS)
    .map(([name, type]) =>
      `${on === "JSON" ? "$." : ""}${name} AS ${name} ${type}`
    );
  return `FT.CREATE ${on} ON ${on} PREFIX 1 doc: SCHEMA ${schema.join(" ")}`
    .split(" ");
});

/** Runs the commands in its arguments, each after its number of words, and may fail. */
const SCRIPT = `
local i = 2
while ARGV[i] do
  redis.pcall(unpack(ARGV, i + 1, i + ARGV[i]))
  i = i + ARGV[i] + 1
end
if ARGV[1] == 'fail' then error('on purpose') end`;

type Command = string[];

function toJson([name, value]: [string, string]): [string, unknown] {
  if (name === "v") return [name, componentsOf(value)];
  return [name, name === "n" && value !== "many" ? Number(value) : value];
}

function fromJson(text: string): Fields {
  const { n, v, ...rest } = JSON.parse(text);
  const vector = v && new TextDecoder().decode(new Float32Array(v));
  return { ...rest, n: n?.toString(), v: vector };
}

function randomWrite(random: SeededRandom): Command {
  const [key, other] = [random.pick(KEYS), random.pick(KEYS)];
  const fields = some(random, 8, () => randomField(random));
  const [name, value] = toJson(fields[0]);
  const document = JSON.stringify(Object.fromEntries(fields.map(toJson)));
  const ttl = `${random.integer(1, 3) * TICK_MS - TICK_MS / 2}`;
  return random.pickWeighted<Command>([
    [6, ["HSET", key, ...fields.flat()]],
    [1, ["HDEL", key, name]],
    [1, ["HINCRBY", key, "n", "1"]],
    [3, ["HPEXPIRE", key, ttl, "FIELDS", "1", name]],
    [5, ["JSON.SET", key, "$", document]],
    [2, ["JSON.SET", key, `$.${name}`, JSON.stringify(value)]],
    [1, ["JSON.DEL", key, `$.${name}`]],
    [1, ["PEXPIRE", key, ttl]],
    [1, ["DEL", key]],
    [0.2, ["SET", key, "text"]],
    [1, ["RENAME", key, other]],
    [1, ["COPY", key, other, "REPLACE"]],
    // A search within a script indexes writes that may then be rolled back.
    [3, ["FT.SEARCH", random.pick(["HASH", "JSON"]), "*"]],
  ]);
}

function randomWork(random: SeededRandom): Command[] {
  return some(random, 12, (): Command[] => {
    const writes = some(random, 8, () => randomWrite(random));
    if (random.chance(0.4)) return writes;
    if (random.chance(0.2)) return [["MULTI"], ...writes, ["EXEC"]];
    const words = writes.flatMap((each) => [`${each.length}`, ...each]);
    return [["EVAL", SCRIPT, "0", random.pick(["fail", "pass"]), ...words]];
  }).flat();
}

/** The documents that an index should have, read with ordinary commands. */
async function scan(
  node: SimulatedServer,
  on: string,
): Promise<[key: string, fields: Fields][]> {
  const keys = KEYS.filter((key) => key.startsWith("doc:"));
  const read = on === "HASH" ? "HGETALL" : "JSON.GET";
  const replies = await pipeline(node, keys.map((key) => [read, key]));
  return replies.flatMap((reply, at): [string, Fields][] => {
    let fields: Fields = {};
    if (typeof reply === "string") fields = fromJson(reply);
    else if (!Array.isArray(reply) || reply.length === 0) return [];
    else {
      for (let i = 0; i < reply.length; i += 2) {
        fields[reply[i] as string] = reply[i + 1] as string;
      }
    }
    return fields.n === "many" ? [] : [[keys[at], fields]];
  });
}

/** Returns the number of matches. The searches come first, as a scan removes what has expired. */
async function assertExact(
  random: SeededRandom,
  node: SimulatedServer,
  on: string,
): Promise<number> {
  const vector = randomVector(random);
  const conditions = Array.from(
    { length: QUERIES_PER_CHECK },
    () => randomCondition(random),
  );
  const replies = await pipeline(
    node,
    conditions.flatMap(({ text }) => [
      [text, "NOCONTENT", "LIMIT", 0, 99],
      [
        `(${text})=>[KNN ${NEIGHBOR_COUNT} @v $v AS d]`,
        ...["PARAMS", 2, "v", vector, "RETURN", 1, "d", "SORTBY", "d"],
      ],
    ]).map((words) => ["FT.SEARCH", on, ...words, "DIALECT", 2]),
  ) as unknown[][];
  const documents = await scan(node, on);
  let matchCount = 0;
  conditions.forEach(({ text, holds }, at) => {
    const matches = documents.filter(([, fields]) => holds(fields));
    const [plain, nearest] = replies.slice(2 * at);
    const context = `${on} ${text}: ${plain} ${nearest}`;
    assert.ok(Array.isArray(plain) && Array.isArray(nearest), context);
    assert.deepEqual(
      [plain[0], ...plain.slice(1).sort()],
      [matches.length, ...matches.map(([key]) => key).sort()],
      context,
    );
    assert.deepEqual(
      nearest.filter(Array.isArray).map(([, d]) => Number(d)),
      matches.flatMap(([, { v }]) => v ? distance(v, vector) : [])
        .sort((a, b) => a - b).slice(0, NEIGHBOR_COUNT),
      context,
    );
    matchCount += matches.length;
  });
  return matchCount;
}

/** Ends a server at a random moment of a snapshot, and starts it again. */
async function restart(
  world: World,
  random: SeededRandom,
  node: SimulatedServer,
): Promise<void> {
  const { appendonly, storageEngine } = node.server!.get(Storage).options;
  const isLogged = appendonly || storageEngine === "lsm";
  const save = [isLogged ? "BGREWRITEAOF" : "BGSAVE"];
  await pipeline(node, [save, ...randomWork(random)]);
  await world.run(random.pick([0, 1, 200]));
  node.kill();
  await node.start();
}

async function evictSome(world: World, node: SimulatedServer): Promise<void> {
  const before = String(node.server!.config.values.maxmemory);
  const limit = node.server!.core.x.memoryUsed() - 500;
  const policy = ["maxmemory-policy", "allkeys-random"];
  await node.call("CONFIG", "SET", "maxmemory", limit, ...policy);
  await world.run(100);
  await node.call("CONFIG", "SET", "maxmemory", before);
}

const SERVERS = {
  "RDB file": "",
  "append-only file, tiny first tier": `appendonly yes\n${TINY_TIER}`,
  "LSM store, keys on disk":
    "storage-engine lsm\nmaxmemory 1gb\nlsm-churn yes\n",
};

for (const [name, options] of Object.entries(SERVERS)) {
  Deno.test(`every search equals a brute-force scan (${name})`, () =>
    inWorlds(async (world) => {
      const random = world.random.fork();
      const settings = `save ""\nrepl-diskless-sync-delay 0\n${options}`;
      const master = await world.start("master", settings);
      await pipeline(master, randomWork(random));
      assert.deepEqual(await pipeline(master, CREATIONS), ["OK", "OK"]);
      if (options === "") assert.equal(await master.call("SAVE"), "OK");
      const replica = await world.start(
        "replica",
        `${settings}replicaof ${master.host} ${master.port}\n`,
      );
      let matchCount = 0;
      for (let round = 1; round <= ROUNDS; round++) {
        await pipeline(master, randomWork(random));
        if (round % 4 === 2) await restart(world, random, master);
        if (round % 12 === 7) await evictSome(world, master);
        if (random.chance(0.4)) {
          master.aheadMs += TICK_MS;
          replica.aheadMs += TICK_MS;
        }
        for (const node of round % 4 === 0 ? [master, replica] : [master]) {
          await world.until(
            "the replica has caught up",
            async () =>
              node === master || await master.call("WAIT", 1, 100) === 1,
          );
          matchCount += await assertExact(random, node, "HASH");
          matchCount += await assertExact(random, node, "JSON");
        }
      }
      assert.ok(matchCount > ROUNDS, "the queries have found documents");
    }, 1));
}
