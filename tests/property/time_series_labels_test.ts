/**
 * The label index finds what a scan of all keys finds, after random commands, failed
 * scripts, expiry, eviction, reloads, restarts and full syncs, on both engines.
 */

import { strict as assert } from "node:assert";
import { scaled, type SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import { pipeline } from "./_damaged_store.ts";
import { TINY_TIER } from "./_tiers.ts";
import { inWorlds } from "./_worlds.ts";

const ROUNDS = scaled(24, "AIKV_OBSERVER_ROUNDS");
const VALUES = ["a", "b", "c"];

/** Filters, each with its meaning. */
const FILTERS: Readonly<Record<string, (x?: string, y?: string) => boolean>> = {
  "x=(a,b,c)": (x) => x !== undefined,
  "x=a y!=b": (x, y) => x === "a" && y !== "b",
  "y=(a,b) x=": (x, y) => x === undefined && (y === "a" || y === "b"),
  "x!=(a,b) y=c x!=": (x, y) => x === "c" && y === "c",
};

/** Runs the commands in its arguments with a query after each, and fails. */
const FAILING_SCRIPT = `
for _, command in ipairs(ARGV) do
  local words = {}
  for word in command:gmatch('%S+') do words[#words + 1] = word end
  redis.pcall(unpack(words))
  redis.call('TS.QUERYINDEX', 'x=a')
end
error('on purpose')`;

function randomWrite(random: SeededRandom): string {
  const key = () => `k${random.integer(0, 11)}`;
  const labels = () =>
    [
      "LABELS",
      ...["x", "y"].filter(() => random.chance(0.8)).flatMap((
        name,
      ) => [name, random.pick(VALUES)]),
    ].join(" ");
  if (random.chance(0.03)) {
    return random.pick(["FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "SWAPDB 0 1"]);
  }
  return random.pick([
    `TS.CREATE ${key()} ${labels()}`,
    `TS.ADD ${key()} * 1 ${labels()}`,
    `TS.ADD ${key()} * 2 ${labels()}`,
    `TS.INCRBY ${key()} 1 ${labels()}`,
    `TS.ALTER ${key()} ${labels()}`,
    `RENAME ${key()} ${key()}`,
    `COPY ${key()} ${key()} REPLACE`,
    `MOVE ${key()} 1`,
    `PEXPIRE ${key()} 100000`,
    random.pick([`DEL ${key()}`, `SET ${key()} text`, `PERSIST ${key()}`]),
  ]);
}

async function assertExact(node: SimulatedServer): Promise<void> {
  const client = await node.connect();
  await client.call("HELLO", 3);
  for (const db of [0, 1]) {
    await client.call("SELECT", db);
    // The queries come first, so that they meet keys that are only on disk.
    const found = new Map<string, unknown>();
    for (const filter of Object.keys(FILTERS)) {
      const keys = await client.call("TS.QUERYINDEX", ...filter.split(" "));
      const last = await client.call("TS.MGET", "FILTER", ...filter.split(" "));
      assert.deepEqual([...(last as Map<string, unknown>).keys()], keys);
      found.set(filter, keys);
    }
    const series: [string, Map<string, string>][] = [];
    for (const key of (await client.call("KEYS", "*") as string[]).sort()) {
      if (await client.call("TYPE", key) !== "TSDB-TYPE") continue;
      const info = await client.call("TS.INFO", key) as Map<string, unknown>;
      series.push([key, info.get("labels") as Map<string, string>]);
    }
    for (const [filter, isMatch] of Object.entries(FILTERS)) {
      const expected = series.filter(([, labels]) =>
        isMatch(labels.get("x"), labels.get("y"))
      );
      assert.deepEqual(found.get(filter), expected.map(([key]) => key), filter);
    }
  }
}

const SERVERS = {
  "append-only file": "appendonly yes\nrepl-diskless-load swapdb\n",
  "tiny first tier": `appendonly yes\n${TINY_TIER}`,
  "LSM store, keys on disk":
    "storage-engine lsm\nmaxmemory 1gb\nlsm-churn yes\n",
};

for (const [name, options] of Object.entries(SERVERS)) {
  Deno.test(`label queries of a master and its replica equal a full scan (${name})`, () =>
    inWorlds(async (world) => {
      const random = world.random.fork();
      const settings = `save ""\nrepl-diskless-sync-delay 0\n${options}`;
      const master = await world.start("master", settings);
      const replica = await world.start("replica", settings);
      await replica.call("TS.CREATE", "before", "LABELS", "x", "a");
      await assertExact(replica);
      await replica.call("REPLICAOF", master.host, master.port);
      const writes = (count: number) =>
        Array.from({ length: count }, () => randomWrite(random));
      for (let round = 1; round <= ROUNDS; round++) {
        await pipeline(master, [
          ...writes(12).map((write) => write.split(" ")),
          ["EVAL", FAILING_SCRIPT, "0", ...writes(6)],
        ]);
        await assertExact(master);
        if (random.chance(0.3)) {
          master.aheadMs += 600_000;
          replica.aheadMs += 600_000;
        }
        if (round % 8 === 2) {
          const { config, core } = master.server!;
          const before = String(config.values.maxmemory);
          const limit = core.x.memoryUsed() - 500;
          await master.call(
            "CONFIG",
            "SET",
            "maxmemory",
            limit,
            "maxmemory-policy",
            "allkeys-random",
          );
          await world.run(100);
          await master.call("CONFIG", "SET", "maxmemory", before);
        }
        if (round % 8 === 4) {
          master.kill();
          await master.start();
        }
        await world.until(
          "the replica has caught up",
          async () =>
            await replica.info("master_link_status") === "up" &&
            await replica.info("master_repl_offset") ===
              await master.info("master_repl_offset"),
        );
        if (round % 8 === 6) await master.call("DEBUG", "RELOAD");
        await assertExact(master);
        await assertExact(replica);
      }
    }, 1));
}
