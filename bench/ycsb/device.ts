/** YCSB with far more data than the servers can keep in memory, page cache included. */

import type { Deployment } from "../runner/lineup.ts";
import type { Figures, Measured } from "../runner/results.ts";
import { alternate } from "../runner/rounds.ts";
import type { Run } from "../runner/suite.ts";
import { tuned } from "../runner/tuning.ts";
import {
  dataBytesOf,
  deviceBytesOf,
  startKvrocksWithin,
  startLsm,
  untilZero,
} from "../servers/disk.ts";
import { MemoryGroup } from "../servers/memory_group.ts";
import type { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { MIB } from "../servers/server.ts";
import { Table } from "./binding.ts";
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

interface Limited extends Tested {
  readonly server: ServerProcess;
  readonly group: MemoryGroup;
  readonly isAikv: boolean;
}

async function start(
  { stack }: Run,
  program: Program,
  multiple: number,
  memoryMib: number,
  parentGroup: string,
): Promise<Limited> {
  const group = stack.use(new MemoryGroup(parentGroup));
  const isAikv = program.kind === "aikv";
  const limited = { ...program, launcher: group.launcher };
  const toldMib = Math.ceil(memoryMib * TOLD_SHARE);
  const server = stack.use(
    isAikv
      ? await startLsm(limited, toldMib, ["--appendfsync", "no"])
      : await startKvrocksWithin(
        tuned(limited, "rocksdb.block_size 4096"),
        toldMib,
      ),
  );
  for (const setting of LOADING_SETTINGS[isAikv ? "aikv" : "kvrocks"]) {
    await server.call("CONFIG", "SET", ...setting);
  }
  const side: Deployment = {
    title: multiple === MULTIPLES[0]
      ? program.title
      : `${program.title} with ${multiple / MULTIPLES[0]} times the data`,
    isPeer: program.isPeer,
    isNative: !isAikv,
    servers: [server],
    afterRound: () => server.untilIdle(),
  };
  const records = Math.ceil(multiple * memoryMib * MIB / RECORD_BYTES);
  return { side, table: new Table(records), records, server, group, isAikv };
}

/** Starts a loaded server again, within its memory. */
async function confine(
  { server, group, isAikv }: Limited,
  memoryMib: number,
): Promise<void> {
  if (isAikv) {
    await server.call("LSM", "CHECKPOINT");
    await untilZero(server, "aof_rewrite_in_progress");
    await untilZero(server, "lsm_merge_in_progress");
  }
  await server.untilIdle();
  await server.restart();
  group.limit(memoryMib);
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

/** Loads and measures each side in a control group of its own, below `parentGroup`. */
export async function* measureOnDevice(
  run: Run,
  memoryMib: number,
  connections: number,
  parentGroup: string,
): AsyncIterable<Measured> {
  const all: Limited[] = [];
  for (const program of run.programs) {
    for (const multiple of MULTIPLES.slice(0, program.isPeer ? 1 : undefined)) {
      all.push(await start(run, program, multiple, memoryMib, parentGroup));
    }
  }
  const sides = all.map(({ side }) => side);
  const rowsOf = (
    label: string,
    counts: (() => Figures)[],
  ): Promise<Measured[]> =>
    alternate(sides, 1, (side) => ({ [label]: counts[sides.indexOf(side)]() }));
  const loading = all.map(countWrites);
  await measureLoad(all, connections);
  const loaded = await rowsOf("Load", loading);
  for (const one of all) await confine(one, memoryMib);
  const working = all.map(countWrites);
  yield* measureWorkloads(run, all, connections, true);
  for (const row of [...loaded, ...await rowsOf("A to F", working)]) {
    yield { ...row, isUntimed: true };
  }
}
