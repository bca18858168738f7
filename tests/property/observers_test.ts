/**
 * Key observers that mirror keys equal a full scan after random commands, failed scripts,
 * expiry, eviction, restarts, full syncs and slot migration, on both engines.
 *
 * `AIKV_OBSERVER_ROUNDS` sets the length of a test, `AIKV_PROPERTY_RUNS` the number of
 * its worlds, and `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import { keySlot } from "../../src/base/key_slot.ts";
import { TYPE_HASH } from "../../src/core/mod.ts";
import { scaled, type SeededRandom } from "../_support/mod.ts";
import {
  addMirrors,
  assertMirrored,
  mirrorsOf,
} from "../_support/simulation/mirror.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "../unit/cluster/node/_nodes.ts";
import { pipeline } from "./_damaged_store.ts";
import { randomCommand } from "./_script_commands.ts";
import { assertCrossed, TINY_TIER } from "./_tiers.ts";
import { inWorlds } from "./_worlds.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const ROUNDS = scaled(16, "AIKV_OBSERVER_ROUNDS");
const TTL_MS = 100_000;
const ALL_TYPES = Array.from({ length: 256 }, (_, type) => type);

const MIRRORS = {
  hashes: { db: 0, prefixes: ["hash:"], types: [TYPE_HASH] },
  nested: { db: 1, prefixes: ["s", "set:", "hash:1"], types: [TYPE_HASH] },
  everything: { db: 0, prefixes: [""], types: ALL_TYPES },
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

type Command = string[];

/** Commands that put a hash in the place of another value, or the reverse. */
function typeChange(random: SeededRandom): Command {
  const hash = `hash:${random.integer(0, 3)}`;
  const other = `${random.pick(["string", "set", "hash"])}:${
    random.integer(0, 3)
  }`;
  return random.pick([
    ["HSET", hash, "f", String(random.integer(0, 99))],
    ["HSET", other, "f", String(random.integer(0, 99))],
    ["SET", hash, "x".repeat(random.pick([1, 8, 100]))],
    ["SUNIONSTORE", hash, other],
    ["BITOP", "NOT", hash, other],
    ["RENAME", other, hash],
    ["COPY", other, hash, "REPLACE"],
    ["DEL", hash],
  ]);
}

/** A hash that expires and one with a field that does, which random commands do not name. */
function expiring(round: number): Command[] {
  return [
    ["HSET", `hash:key${round}`, "f", "1"],
    ["PEXPIRE", `hash:key${round}`, String(TTL_MS)],
    ["HSET", `hash:field${round}`, "f", "1", "g", "2"],
    ["HPEXPIRE", `hash:field${round}`, String(TTL_MS), "FIELDS", "1", "f"],
  ];
}

/** Random commands, alone, in transactions and in scripts, with reads of the mirrors between. */
function randomWork(random: SeededRandom, write: () => Command): Command[] {
  const some = () =>
    Array.from(
      { length: random.integer(1, 8) },
      () => random.chance(0.15) ? ["MIRROR.CHECK"] : write(),
    );
  return Array.from({ length: random.integer(1, 12) }, (): Command[] => {
    if (random.chance(0.5)) return some();
    if (random.chance(0.3)) return [["MULTI"], ...some(), ["EXEC"]];
    const words = some().flatMap((each) => [String(each.length), ...each]);
    return [["EVAL", SCRIPT, "0", random.pick(["fail", "pass"]), ...words]];
  }).flat();
}

/** Lowers `maxmemory` below what is used, until the cron has evicted keys. */
async function evictSome(world: World, node: SimulatedServer): Promise<void> {
  const before = String(node.server!.config.values.maxmemory);
  const limit = node.server!.core.x.memoryUsed() - 500;
  const policy = ["maxmemory-policy", "allkeys-random"];
  await node.call("CONFIG", "SET", "maxmemory", limit, ...policy);
  await node.call("PING");
  await world.run(100);
  await node.call("CONFIG", "SET", "maxmemory", before);
}

function saveCommand(node: SimulatedServer): "BGSAVE" | "BGREWRITEAOF" {
  const { appendonly, storageEngine } = node.server!.get(Storage).options;
  return appendonly || storageEngine === "lsm" ? "BGREWRITEAOF" : "BGSAVE";
}

/** Ends a server at a random moment of a snapshot, and starts it again. */
async function restart(
  world: World,
  random: SeededRandom,
  node: SimulatedServer,
  write: () => Command,
): Promise<void> {
  await pipeline(node, [[saveCommand(node)], ...randomWork(random, write)]);
  await world.run(random.pick([0, 1, 200]));
  if (random.chance(0.5)) node.kill();
  else node.cutPower();
  // Keys expire while it is down.
  node.aheadMs += random.integer(0, 300_000);
  await node.start();
}

function untilReplicated(
  world: World,
  replica: SimulatedServer,
): Promise<void> {
  return world.until(
    "the replica is connected",
    async () => await replica.info("master_link_status") === "up",
  );
}

const LSM = "storage-engine lsm\nmaxmemory 1gb\n";
const SERVERS = {
  "RDB file": "repl-diskless-load swapdb\n",
  "append-only file": "appendonly yes\n",
  "append-only file of commands": "appendonly yes\naof-use-rdb-preamble no\n",
  "tiny first tier": `repl-diskless-load swapdb\n${TINY_TIER}`,
  "LSM store": LSM,
  "LSM store, keys on disk": `${LSM}lsm-churn yes\n`,
};

for (const [name, options] of Object.entries(SERVERS)) {
  Deno.test(`mirrors of a master and its replica equal a full scan (${name})`, () =>
    inWorlds(async (world) => {
      const random = world.random.fork();
      const write = () =>
        random.chance(0.3) ? typeChange(random) : randomCommand(random);
      const settings = `save ""\nrepl-diskless-sync-delay 0\n${options}`;
      addMirrors(world, MIRRORS);
      const master = await world.start("master", settings);
      const replica = await world.start(
        "replica",
        `${settings}replicaof ${master.host} ${master.port}\n`,
      );
      for (let round = 1; round <= ROUNDS; round++) {
        const work = randomWork(random, write);
        await pipeline(master, [...expiring(round), ...work]);
        await assertMirrored(world, master);
        if (random.chance(0.3)) {
          master.aheadMs += random.integer(0, 600_000);
          await world.run(200);
        }
        if (random.chance(0.15)) await evictSome(world, master);
        if (random.chance(0.1)) {
          // It is refused while a replica's full sync runs.
          await untilReplicated(world, replica);
          await master.call("DEBUG", "RELOAD");
        }
        if (round % 8 === 4) await restart(world, random, master, write);
        await assertMirrored(world, master);
        if (random.chance(0.3)) await untilReplicated(world, replica);
        await assertMirrored(world, replica);
      }
      await pipeline(master, [...expiring(0), [saveCommand(master)]]);
      await world.run(2000);
      master.kill();
      master.aheadMs += TTL_MS;
      await master.start();
      await world.run(200);
      assert.equal(mirrorsOf(master)[0].counts.loads, 1);
      await assertMirrored(world, master);
      if (options.includes(TINY_TIER)) assertCrossed(master, replica);
    }, 1));
}

const TAGS = ["{a}", "{b}", "{c}"];

/** A random command on keys of one slot. */
function taggedCommand(random: SeededRandom, tag: string): Command {
  for (;;) {
    const words = random.chance(0.6)
      ? typeChange(random)
      : randomCommand(random);
    if (/^(FLUSH|SWAPDB|SELECT)/.test(words[0])) continue;
    return words.map((word) => word.replace(/^([a-z]+:)(\d)$/, `$1${tag}$2`));
  }
}

const NODES = {
  "memory": "appendonly yes\n",
  "tiny first tier": `appendonly yes\n${TINY_TIER}`,
  "LSM store": `${LSM}lsm-churn yes\n`,
};

for (const [name, options] of Object.entries(NODES)) {
  Deno.test(`mirrors equal a full scan while slots migrate (${name})`, () =>
    inWorlds(async (world) => {
      const random = world.random.fork();
      const settings = `save ""\n${options}`;
      const { hashes, everything } = MIRRORS;
      addMirrors(world, { hashes, everything });
      const masters = await startCluster(world, 2, settings);
      await addReplicas(world, masters[0], 1, settings);
      const ownerOf = (slot: number) => {
        const { master } = masters[0].server!.cluster!.view.ownerOf(slot)!;
        return masters.find((one) =>
          one.server!.cluster!.view.me === master.id
        );
      };
      const checkAll = async () => {
        for (const node of world.servers) await assertMirrored(world, node);
      };
      for (let round = 0; round < ROUNDS / 4; round++) {
        const tag = random.pick(TAGS);
        const slot = keySlot(new TextEncoder().encode(tag));
        const source = ownerOf(slot)!;
        const target = masters.find((node) => node !== source)!;
        const work = () => randomWork(random, () => taggedCommand(random, tag));
        const still = Array.from(
          { length: 30 },
          (_, key) => ["HSET", `hash:${tag}still${key}`, "round", round],
        );
        await pipeline(source, [...still, ...work()]);
        await world.run(random.pick([0, 300]));
        await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
        await world.until("the slot has migrated", async () => {
          await pipeline(source, work());
          await checkAll();
          return source.server!.keyspace.slots!.count(slot) === 0;
        });
        if (random.chance(0.3)) {
          for (const node of world.servers) node.aheadMs += 300_000;
        }
        await world.run(500);
        await checkAll();
        const key = `hash:${tag}still0`;
        assert.equal(mirrorsOf(target)[0].values.get(key), `round=${round}`);
        assert.equal(mirrorsOf(source)[0].values.get(key), undefined);
      }
      if (options.includes(TINY_TIER)) assertCrossed(...masters);
    }, 1));
}
