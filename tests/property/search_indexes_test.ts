/**
 * Every query equals a scan of the keys after random writes, failed scripts, changed
 * definitions, expiry, eviction, restarts, full syncs and slot migration.
 *
 * `AIKV_SEARCH_ROUNDS` sets the length of a test, and `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import { keySlot } from "../../src/base/key_slot.ts";
import { scaled, type SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "../unit/cluster/node/_nodes.ts";
import { pipeline } from "./_damaged_store.ts";
import { TINY_TIER } from "./_tiers.ts";
import { inWorlds } from "./_worlds.ts";

const ROUNDS = scaled(10, "AIKV_SEARCH_ROUNDS");
const WORDS = ["red", "green", "blue", "cyan"];
const FIELDS = "t TEXT g TAG n NUMERIC INDEXMISSING";
const HASHES = `FT.CREATE hashes PREFIX 1 d: SCHEMA ${FIELDS}`.split(" ");
const DOCUMENTS =
  "FT.CREATE documents ON JSON PREFIX 1 d: SCHEMA $.t AS t TEXT $.g AS g TAG $.n AS n NUMERIC INDEXMISSING"
    .split(" ");

type Command = string[];
type Values = { t?: string; g?: string; n?: string | number };

const QUERIES: Record<string, (values: Values) => boolean> = {
  "*": () => true,
  "red": ({ t }) => t?.includes("red") === true,
  "@g:{blue} | @t:green": ({ g, t }) =>
    g === "blue" || t?.includes("green") === true,
  "@n:[3 (7] -@g:{red}": ({ g, n }) => +n! >= 3 && +n! < 7 && g !== "red",
  "ismissing(@n)": ({ n }) => n === undefined,
};

/** Runs the commands in its arguments, each after its number of words, and may fail. */
const SCRIPT = `
local i = 2
while ARGV[i] do
  local words = {}
  for j = 1, tonumber(ARGV[i]) do words[j] = ARGV[i + j] end
  redis.pcall(unpack(words))
  i = i + #words + 1
end
if ARGV[1] == 'fail' then error('on purpose') end`;

function write(random: SeededRandom, tag = ""): Command[] {
  const name = () =>
    `${random.pick(["d", "d", "d", "x"])}:${tag}${random.integer(0, 15)}`;
  const key = name();
  const [t, g] = [
    `${random.pick(WORDS)} ${random.pick(WORDS)}`,
    random.pick(WORDS),
  ];
  const n = random.integer(0, 9);
  const ttl = String(random.integer(1, 4) * 100_000);
  if (random.chance(0.1)) {
    const field = random.pick(["t", "n"]);
    // Whether a hash exists without fields depends on when the server removes them.
    return [
      ["HSET", key, "lasting", "1"],
      ["HPEXPIRE", key, ttl, "FIELDS", "1", field],
    ];
  }
  return [random.pick([
    ["HSET", key, "t", t, "g", g, "n", String(n)],
    ["HSET", key, "t", t, "g", g],
    ["HSET", key, "n", random.pick([String(n), "no number"])],
    ["HINCRBY", key, "n", "1"],
    ["HDEL", key, random.pick(["t", "g", "n"])],
    ["JSON.SET", key, "$", JSON.stringify({ t, g, n })],
    ["JSON.SET", key, "$.g", JSON.stringify(g)],
    ["JSON.DEL", key, "$.n"],
    ["PEXPIRE", key, ttl],
    ["PERSIST", key],
    ["RENAME", key, name()],
    ["COPY", key, name(), "REPLACE"],
    ["SET", key, "a string"],
    ["DEL", key],
  ])];
}

/** Commands that change or read the indexes, and leave their queries as they were. */
function redefinition(random: SeededRandom): Command[] {
  return random.pick([
    [["FT.DROPINDEX", "hashes"], HASHES],
    [["FT.DROPINDEX", "documents", "DD"], DOCUMENTS],
    [[
      "FT.ALTER",
      "hashes",
      "SCHEMA",
      "ADD",
      `f${random.integer(0, 99)}`,
      "TAG",
    ]],
    [["FT.SYNUPDATE", "hashes", "group", "cyan", `w${random.integer(0, 9)}`]],
    [["FT.ALIASUPDATE", "alias", random.pick(["hashes", "documents"])]],
    [["FT.DICTADD", "words", random.pick(WORDS)]],
    [["FLUSHALL"], HASHES, DOCUMENTS],
    [["SWAPDB", "0", "1"]],
    [["FT.SEARCH", "hashes", "*"]],
  ]);
}

function randomWork(random: SeededRandom): Command[] {
  const some = () =>
    Array.from(
      { length: random.integer(1, 8) },
      () => random.chance(0.06) ? redefinition(random) : write(random),
    ).flat();
  return Array.from({ length: random.integer(4, 12) }, (): Command[] => {
    if (random.chance(0.5)) return some();
    if (random.chance(0.3)) return [["MULTI"], ...some(), ["EXEC"]];
    const fails = random.chance(0.5);
    const last = fails && random.chance(0.3)
      ? [["FT.DROPINDEX", "hashes"]]
      : [];
    const words = [...some(), ...last].flatMap((
      one,
    ) => [`${one.length}`, ...one]);
    return [["EVAL", SCRIPT, "0", fails ? "fail" : "pass", ...words]];
  }).flat();
}

async function search(node: SimulatedServer, index: string, query: string) {
  const options = ["NOCONTENT", "LIMIT", 0, 1000, "DIALECT", 2];
  const [total, ...keys] = await node.call(
    "FT.SEARCH",
    index,
    query,
    ...options,
  ) as string[];
  assert.equal(total, keys.length);
  return keys.sort();
}

/** The queries come first, because reading a key removes it if it has expired. */
async function assertExact(node: SimulatedServer): Promise<void> {
  const found: Record<string, string[]> = {};
  const expected: Record<string, string[]> = {};
  for (const index of ["hashes", "documents"]) {
    for (const query in QUERIES) {
      found[`${index} ${query}`] = await search(node, index, query);
      expected[`${index} ${query}`] = [];
    }
  }
  for (const key of (await node.call("KEYS", "d:*") as string[]).sort()) {
    const type = await node.call("TYPE", key);
    let values: Values;
    if (type === "hash") {
      const [t, g, n] =
        (await node.call("HMGET", key, "t", "g", "n") as string[])
          .map((value) => value ?? undefined);
      values = { t, g, n };
      if (n === "no number") continue;
    } else if (type === "ReJSON-RL") {
      values = JSON.parse(await node.call("JSON.GET", key) as string);
    } else continue;
    for (const [query, matches] of Object.entries(QUERIES)) {
      const index = type === "hash" ? "hashes" : "documents";
      if (matches(values)) expected[`${index} ${query}`].push(key);
    }
  }
  assert.deepEqual(found, expected, node.name);
}

async function untilReplicated(
  world: World,
  master: SimulatedServer,
  replica: SimulatedServer,
): Promise<void> {
  await world.until(
    "the replica has caught up",
    async () =>
      await replica.info("master_link_status") === "up" &&
      await replica.info("master_repl_offset") ===
        await master.info("master_repl_offset"),
  );
}

const LSM = "storage-engine lsm\nmaxmemory 1gb\n";
const SERVERS = {
  "RDB file": "repl-diskless-load swapdb\n",
  "append-only file": "appendonly yes\n",
  "append-only file of commands": "appendonly yes\naof-use-rdb-preamble no\n",
  "tiny first tier": TINY_TIER,
  "LSM store, keys on disk": `${LSM}lsm-churn yes\n`,
};

for (const [name, options] of Object.entries(SERVERS)) {
  Deno.test(`queries of a master and its replica equal a scan (${name})`, () =>
    inWorlds(async (world) => {
      const random = world.random.fork();
      const settings = `save ""\nrepl-diskless-sync-delay 0\n${options}`;
      const hasLog = /appendonly|lsm/.test(options);
      const master = await world.start("master", settings);
      await pipeline(master, [HASHES, DOCUMENTS]);
      const replica = await world.start(
        "replica",
        `${settings}replicaof ${master.host} ${master.port}\n`,
      );
      for (let round = 1; round <= ROUNDS; round++) {
        await pipeline(master, randomWork(random));
        await untilReplicated(world, master, replica);
        if (random.chance(0.4)) {
          for (const node of world.servers) node.aheadMs += 110_000;
        }
        await assertExact(replica);
        await assertExact(master);
        const definitions = await master.call("FT._DUMP");
        assert.deepEqual(await replica.call("FT._DUMP"), definitions);
        if (random.chance(0.2)) await master.call("DEBUG", "RELOAD");
        if (round % 3 !== 0) continue;
        if (!hasLog) await master.call("SAVE");
        else if (random.chance(0.7)) await master.call("BGREWRITEAOF");
        await world.run(2000);
        master.kill();
        for (const node of world.servers) node.aheadMs += 110_000;
        await master.start();
        assert.deepEqual(await master.call("FT._DUMP"), definitions);
        await assertExact(master);
      }
    }, 1));
}

Deno.test("queries of a cluster find every key once while slots migrate", () =>
  inWorlds(async (world) => {
    const random = world.random.fork();
    const settings = 'save ""\ncluster-forward yes\n';
    const masters = await startCluster(world, 2, settings);
    await addReplicas(world, masters[0], 1, settings);
    await pipeline(masters[1], [HASHES, DOCUMENTS]);
    for (let round = 0; round < ROUNDS / 3; round++) {
      const tag = random.pick(["{a}", "{b}", "{c}"]);
      const slot = keySlot(new TextEncoder().encode(tag));
      const owner = masters[0].server!.cluster!.view.ownerOf(slot)!.master.id;
      const [source, target] = masters[0].server!.cluster!.view.me === owner
        ? masters
        : masters.toReversed();
      await pipeline(
        source,
        Array.from({ length: 60 }, () => write(random, tag)).flat(),
      );
      const keys = await search(source, "hashes", "*");
      await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
      const client = await random.pick(world.servers).connect();
      do {
        const [, ...found] = await client.call(
          ...["FT.SEARCH", "hashes", "*", "NOCONTENT", "LIMIT", 0, 1000],
        ) as string[];
        assert.deepEqual(found.sort(), keys);
        await world.run(1);
      } while (source.server!.keyspace.slots!.count(slot) > 0);
      for (const node of world.servers) await assertExact(node);
    }
  }, 1));
