/** YCSB with far more data than the servers can keep in memory, page cache included. */

import { existsSync, mkdirSync, rmSync } from "node:fs";
import type { Deployment } from "../runner/lineup.ts";
import type { Figures, Measured } from "../runner/results.ts";
import { alternate } from "../runner/rounds.ts";
import type { Run } from "../runner/suite.ts";
import { tuned } from "../runner/tuning.ts";
import {
  dataBytesOf,
  deviceBytesOf,
  dropPageCache,
  startKvrocksWithin,
  startLsm,
  untilZero,
} from "../servers/disk.ts";
import { MemoryGroup } from "../servers/memory_group.ts";
import type { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";
import { Table } from "./binding.ts";
import { INDEX_NAME } from "./requests.ts";
import { measureLoad, measureWorkloads, type Tested } from "./sequence.ts";
import { RECORD_BYTES } from "./workloads.ts";

/** The data as multiples of the memory. Peers get only the first. */
const MULTIPLES = [10, 30];
/** The share of the memory that a server is told of. The rest is for its runtime and the page cache. */
const TOLD_SHARE = 1 / 2;
/** The speed of loading is not measured, so until the restart a server has these settings. */
const LOADING_SETTINGS = {
  aikv: [["maxmemory", "4gb"]],
  kvrocks: [
    ["rocksdb.write_buffer_size", "32"],
    ["rocksdb.max_write_buffer_number", "4"],
  ],
};

export interface DeviceOptions {
  readonly memoryMib: number;
  readonly connections: number;
  /** Each side gets a control group of its own below this one. */
  readonly parentGroup: string;
  /** Where the loaded stores are kept for the next run. */
  readonly stores: string | undefined;
}

interface Limited extends Tested {
  readonly server: ServerProcess;
  readonly group: MemoryGroup;
  readonly isAikv: boolean;
}

/** The figures of the load. A store that has this file is complete. */
const loadFileOf = (directory: string): string => `${directory}/load.json`;

/** Makes the directory of a store that is kept. One whose load was interrupted is emptied. */
function keptStore(directory: string): string {
  if (!existsSync(loadFileOf(directory))) {
    rmSync(directory, { recursive: true, force: true });
  }
  mkdirSync(directory, { recursive: true });
  return directory;
}

async function start(
  { stack }: Run,
  program: Program,
  multiple: number,
  { memoryMib, parentGroup, stores }: DeviceOptions,
): Promise<Limited> {
  const group = stack.use(new MemoryGroup(parentGroup));
  const isAikv = program.kind === "aikv";
  const records = Math.ceil(multiple * memoryMib * MIB / RECORD_BYTES);
  const limited = {
    ...program,
    launcher: group.launcher,
    directory: stores && keptStore(`${stores}/ycsb-${program.kind}-${records}`),
  };
  const toldMib = Math.ceil(memoryMib * TOLD_SHARE);
  const server = stack.use(
    isAikv
      ? await startLsm(limited, toldMib, ["--appendfsync", "no"])
      : await startKvrocksWithin(
        tuned(limited, "rocksdb.block_size 4096"),
        toldMib,
      ),
  );
  const side: Deployment = {
    title: multiple === MULTIPLES[0]
      ? program.title
      : `${program.title} with ${multiple / MULTIPLES[0]} times the data`,
    isPeer: program.isPeer,
    isNative: !isAikv,
    servers: [server],
    afterRound: () => server.untilIdle(),
  };
  return { side, table: new Table(records), records, server, group, isAikv };
}

/** Waits until a server has written everything to its tables, and has merged them. */
async function settle({ server, isAikv }: Limited): Promise<void> {
  if (isAikv) {
    await server.call("LSM", "CHECKPOINT");
    await untilZero(server, "aof_rewrite_in_progress");
    await untilZero(server, "lsm_merge_in_progress");
  }
  await server.untilIdle();
}

/** Starts a loaded server again within its memory, and with nothing in the page cache. */
async function confine(one: Limited, memoryMib: number): Promise<void> {
  await settle(one);
  await one.server.restart();
  dropPageCache(one.server.directory);
  one.group.limit(memoryMib);
}

/** Begins to count; the result gives the figures of the disk since then. */
function countWrites({ server, table }: Limited): () => Figures {
  const before = deviceBytesOf(server.pid, "write");
  const given = table.writtenBytes;
  return () => ({
    "bytes to disk per byte written":
      (deviceBytesOf(server.pid, "write") - before) /
      (table.writtenBytes - given),
    "bytes on disk per byte of values": dataBytesOf(server.directory) /
      table.valueBytes,
  });
}

/** Loads a server, unless an earlier run has; returns the figures of that load. */
async function load(one: Limited, connections: number): Promise<Figures> {
  const { server, table, isAikv } = one;
  const path = loadFileOf(server.directory);
  if (existsSync(path)) {
    table.resume(Number(await server.call("ZCARD", INDEX_NAME)));
    return JSON.parse(Deno.readTextFileSync(path));
  }
  for (const setting of LOADING_SETTINGS[isAikv ? "aikv" : "kvrocks"]) {
    await server.call("CONFIG", "SET", ...setting);
  }
  const counted = countWrites(one);
  await measureLoad([one], connections);
  await settle(one);
  const figures = counted();
  Deno.writeTextFileSync(path, JSON.stringify(figures));
  return figures;
}

/** Loads and measures each side. */
export async function* measureOnDevice(
  run: Run,
  options: DeviceOptions,
): AsyncIterable<Measured> {
  const { memoryMib, connections } = options;
  const all: Limited[] = [];
  for (const program of run.programs) {
    for (const multiple of MULTIPLES.slice(0, program.isPeer ? 1 : undefined)) {
      all.push(await start(run, program, multiple, options));
    }
  }
  const sides = all.map(({ side }) => side);
  const loaded = await alternate(sides, 1, async (side) => ({
    Load: await load(all[sides.indexOf(side)], connections),
  }));
  for (const one of all) await confine(one, memoryMib);
  const counts = all.map(countWrites);
  yield* measureWorkloads(run, all, connections, true);
  const worked = await alternate(sides, 1, (side) => ({
    "A to F": counts[sides.indexOf(side)](),
  }));
  for (const row of [...loaded, ...worked]) yield { ...row, isUntimed: true };
}
