/** Servers that keep their data on disk. */

import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  statSync,
} from "node:fs";
import { libc } from "../load/libc.ts";
import { until } from "./client.ts";
import { ServerProcess } from "./process.ts";
import type { Program } from "./programs.ts";
import { MIB, type Server } from "./server.ts";

const SAVE_SECONDS_MAX = 3600;
/** Kvrocks fills two write buffers for each of the three column families that YCSB uses. */
const KVROCKS_BUFFERS_PER_FAMILY = 2;
const KVROCKS_FAMILIES = 3;

/** Starts AiKv with the LSM engine. */
export function startLsm(
  program: Program,
  maxmemoryMib: number,
  options: readonly string[] = [],
): Promise<ServerProcess> {
  return ServerProcess.start(program, [
    ...["--storage-engine", "lsm", "--maxmemory", `${maxmemoryMib}mb`],
    ...options,
  ]);
}

/** Starts Kvrocks with half of this memory as its block cache. */
export function startKvrocks(
  program: Program,
  memoryMib: number,
  options: readonly string[] = [],
): Promise<ServerProcess> {
  return ServerProcess.start(program, [
    ...["--rocksdb.block_cache_size", String(Math.ceil(memoryMib / 2))],
    ...options,
  ]);
}

/** The same, with write buffers that keep to the other half. */
export function startKvrocksWithin(
  program: Program,
  memoryMib: number,
): Promise<ServerProcess> {
  const bufferMib = memoryMib / 2 /
    (KVROCKS_BUFFERS_PER_FAMILY * KVROCKS_FAMILIES);
  return startKvrocks(program, memoryMib, [
    ...["--rocksdb.write_buffer_size", String(Math.ceil(bufferMib))],
    ...["--rocksdb.max_write_buffer_number", `${KVROCKS_BUFFERS_PER_FAMILY}`],
  ]);
}

/** Reads all files under a directory: the kernel may reclaim those of an idle server. */
export function fillPageCache(directory: string): void {
  const buffer = new Uint8Array(MIB);
  for (const { name, isDirectory } of Deno.readDirSync(directory)) {
    if (isDirectory) {
      fillPageCache(`${directory}/${name}`);
      continue;
    }
    try {
      using file = Deno.openSync(`${directory}/${name}`);
      while (file.readSync(buffer) !== null);
    } catch (error) {
      // A compaction may have removed it.
      if (!(error instanceof Deno.errors.NotFound)) throw error;
    }
  }
}

const POSIX_FADV_DONTNEED = 4;

/** The SSTables under a directory. */
function tablesIn(directory: string): string[] {
  return readdirSync(directory, { encoding: "utf8", recursive: true })
    .filter((name) => name.endsWith(".sst"))
    .map((name) => `${directory}/${name}`);
}

/** Takes the SSTables under a directory out of the page cache. */
export function dropPageCache(directory: string): void {
  for (const path of tablesIn(directory)) {
    // A compaction may have removed it.
    if (!existsSync(path)) continue;
    const descriptor = openSync(path, "r");
    libc.posix_fadvise(descriptor, 0n, 0n, POSIX_FADV_DONTNEED);
    closeSync(descriptor);
  }
}

/** The size of all files under a server's directory, except its server log. */
export function dataBytesOf(directory: string): number {
  return readdirSync(directory, { encoding: "utf8", recursive: true })
    .filter((name) => name !== "server.log")
    // A compaction may have removed it.
    .map((name) => statSync(`${directory}/${name}`, { throwIfNoEntry: false }))
    .reduce((bytes, stat) => bytes + (stat?.isFile() ? stat.size : 0), 0);
}

/** The bytes that a process has read from devices, or has written for them. */
export function deviceBytesOf(
  pid: number,
  way: "read" | "write" = "read",
): number {
  const text = Deno.readTextFileSync(`/proc/${pid}/io`);
  return Number(new RegExp(`^${way}_bytes: (\\d+)`, "m").exec(text)![1]);
}

/** Waits until a field of `INFO`, such as `rdb_bgsave_in_progress`, is 0. */
export function untilZero(server: Server, field: string): Promise<void> {
  const isZero = async (): Promise<boolean> => !(await server.info())[field];
  return until(isZero, `${field} does not return to 0`, SAVE_SECONDS_MAX);
}

/** Writes a snapshot in the background, and waits for it. */
export async function saveSnapshot(server: Server): Promise<void> {
  await server.call("BGSAVE");
  await untilZero(server, "rdb_bgsave_in_progress");
}
