/**
 * The churn of `deno task bench aging` on a simulated server. The last round may take
 * at most a fifth more than the third, in bytes, in entries of tables, and in counts of work.
 */

import { strict as assert } from "node:assert";
import { getHeapSpaceStatistics } from "node:v8";
import { CHURN_GROUPS } from "../../bench/suites/aging/churn.ts";
import {
  AGING_ROUNDS,
  BASELINE_ROUND,
  type Engine,
  isMaintaining,
  LSM_MAXMEMORY_MIB,
  maintenanceOf,
  STEP_SECONDS,
  STEPS_PER_ROUND,
} from "../../bench/suites/aging/schedule.ts";
import { NodeProcess } from "../../src/platform/_process.ts";
import { scaledUp } from "../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { beginChurn, send } from "./_churn.ts";
import { LargeTables, TABLE_ENTRIES_MIN } from "./_large_tables.ts";

const GROWTH_MAX = 1.2;
/** The heap is mostly the program's code, and V8's data about hot functions add a few hundred KiB. */
const HEAP_GROWTH_BYTES_MAX = 768 * 1024;
/** Time for one run of the cron, and for the slices of work that follow it. */
const PAUSE_MS = 150;

/** The engine and the settings of each server that ages. */
const SERVERS: Record<string, readonly [Engine, string]> = {
  "the memory engine": ["memory", "appendonly yes"],
  "the lsm engine": [
    "lsm",
    `storage-engine lsm\nmaxmemory ${LSM_MAXMEMORY_MIB}mb\nlsm-paging-threshold 2kb`,
  ],
  "all keys compressed": [
    "memory",
    "appendonly yes\nfirst-tier-size 1\nmaxmemory-compression yes",
  ],
};

/** The fields of INFO that are sizes of tables. */
const TABLE_FIELDS =
  /^(connected_clients|blocked_clients|total_(blocking|watched)_keys|tracking_total_\w+|pubsub(shard)?_(channels|patterns)|number_of_\w+|lazyfree_pending_objects|lsm_page_cached_pages):(\d+)/gm;

type Figures = Record<string, number>;

const process = new NodeProcess();

function retainedHeapBytes(): number {
  process.collectGarbage();
  return getHeapSpaceStatistics()
    .filter(({ space_name }) => /^(old|large_object)_space$/.test(space_name))
    .reduce((sum, space) => sum + space.space_used_size, 0);
}

function diskBytes({ files }: SimulatedServer): number {
  return [...files.contents.values()]
    .reduce((sum, { length }) => sum + length, 0);
}

function sizesIn(info: string): Figures {
  const field = (pattern: RegExp) =>
    [...info.matchAll(pattern)].reduce((sum, [, value]) => sum + +value, 0);
  return {
    "used_memory bytes": field(/^used_memory:(\d+)/gm),
    "keys": field(/^db\d+:keys=(\d+)/gm),
    "SSTable entries": field(/^lsm_level\d_entries:(\d+)/gm),
    ...Object.fromEntries(
      [...info.matchAll(TABLE_FIELDS)].map((m) => [m[1], Number(m.at(-1))]),
    ),
  };
}

/** Returns the function that runs the next round. Sizes are the largest after any step. */
async function begin(world: World, engine: Engine, settings: string) {
  const server = await world.start("server", settings);
  const admin = await server.connect();
  const info = async (sections: string) =>
    String(await send(admin, `INFO ${sections}`));
  const untilIdle = () =>
    world.until(
      "the checkpoint ends",
      async () => !isMaintaining(await info("persistence lsm")),
    );
  const steps: (() => Promise<void>)[] = [];
  for (const churn of Object.values(CHURN_GROUPS).flat()) {
    // A flush empties the tracking table, which is to age on one of the servers.
    if (churn.name === "flushes" && engine === "memory") continue;
    // With fewer items, caches would still be filling in the third round.
    const live = scaledUp(churn.live);
    steps.push(await beginChurn(server, churn, live));
  }
  return async (isMeasured: boolean): Promise<Figures> => {
    const figures: Figures = { "file reads": 0, "file writes": 0 };
    server.files.hook = (operation) => {
      if (operation === "read") figures["file reads"]++;
      if (operation === "write") figures["file writes"]++;
    };
    const startTasks = world.time.taskCount;
    for (let step = 0; step < STEPS_PER_ROUND; step++) {
      for (const sendStep of steps) await sendStep();
      await send(admin, `DEBUG ADVANCE-CLOCK ${STEP_SECONDS * 1000}`);
      await world.run(PAUSE_MS);
      if (isMeasured) {
        const sizes = sizesIn(await info("everything"));
        sizes["disk bytes"] = diskBytes(server);
        for (const [name, size] of Object.entries(sizes)) {
          figures[name] = Math.max(figures[name] ?? 0, size);
        }
      }
      for (const command of maintenanceOf(engine, step)) {
        await send(admin, command);
        await untilIdle();
      }
    }
    // The simulation keeps these two, not the server.
    server.log.length = 0;
    world.network.connections();
    return { ...figures, tasks: world.time.taskCount - startTasks };
  };
}

/** The most that a figure may be in the last round. */
function limitOf(name: string, third = 0): number {
  // This is steady to the byte, and all kinds of churn share it.
  if (name === "used_memory bytes") return 1.03 * third;
  if (name === "V8 heap bytes") return third + HEAP_GROWTH_BYTES_MAX;
  // The empty lines of blocked clients pile up to this number, and are then swept.
  if (name.startsWith("src/server/changes/lines.ts")) return GROWTH_MAX * 1024;
  return GROWTH_MAX * Math.max(third, TABLE_ENTRIES_MIN);
}

for (const [name, [engine, settings]] of Object.entries(SERVERS)) {
  Deno.test(`nothing grows in twenty turnovers of all data and tables, with ${name}`, () =>
    simulate(async (world) => {
      using tables = new LargeTables();
      const runRound = await begin(world, engine, settings);
      const measured: Figures[] = [];
      for (let round = 1; round <= AGING_ROUNDS; round++) {
        const isMeasured = round === BASELINE_ROUND || round === AGING_ROUNDS;
        const figures = await runRound(isMeasured);
        if (!isMeasured) continue;
        figures["V8 heap bytes"] = retainedHeapBytes();
        measured.push({ ...figures, ...tables.entries() });
      }
      const [third, last] = measured;
      const grown = Object.keys(last)
        .filter((name) => last[name] > limitOf(name, third[name]))
        .map((name) => `${name}: ${third[name] ?? 0}, then ${last[name]}`);
      assert.deepEqual(grown, []);
    }));
}
