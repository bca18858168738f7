/** Servers that keep their data on disk, and how they are compared. */

import { sleep } from "../src/base/sleep.ts";
import { BenchServer } from "./_process.ts";
import { inTurn } from "./_rounds.ts";
import { formatMib, formatRate, markdownRow, median } from "./_statistics.ts";

const MIB = 1024 * 1024;
/** A server is idle if it uses less than this share of a core for IDLE_MS. */
const IDLE_SHARE = 0.1;
const IDLE_MS = 200;
const IDLE_WAIT_MS_MAX = 60_000;

/** The rate of a load, and the CPU time of all of the server's threads per request. */
export interface Result {
  readonly perSecond: number;
  readonly cpuUs: number;
}

/** Starts AiKv with the LSM engine. */
export function startLsm(
  label: string,
  binary: string,
  maxmemoryMib: number,
  options: readonly string[] = [],
): Promise<BenchServer> {
  return BenchServer.start(label, binary, [
    ...["--storage-engine", "lsm", "--maxmemory", `${maxmemoryMib}mb`],
    ...options,
  ]);
}

/** Starts Kvrocks with one worker and a block cache of half of AiKv's `maxmemory`. */
export function startKvrocks(
  binary: string,
  maxmemoryMib: number,
  options: readonly string[] = [],
): Promise<BenchServer> {
  return BenchServer.launch("Kvrocks", binary, (directory) => [
    ...["--log-dir", directory, "--workers", "1"],
    ...["--rocksdb.block_cache_size", String(Math.ceil(maxmemoryMib / 2))],
    ...options,
  ]);
}

/** Waits until the server has finished its background work, such as compaction. */
export async function untilIdle(server: BenchServer): Promise<void> {
  for (let waitedMs = 0; waitedMs < IDLE_WAIT_MS_MAX; waitedMs += IDLE_MS) {
    const beforeNs = server.cpuNs();
    await sleep(IDLE_MS);
    if (server.cpuNs() - beforeNs < IDLE_MS * 1e6 * IDLE_SHARE) return;
  }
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

/** The bytes that a server has read from devices; NaN where the kernel does not say. */
export function deviceBytesOf(server: BenchServer): number {
  try {
    const text = Deno.readTextFileSync(`/proc/${server.pid}/io`);
    return Number(/^read_bytes: (\d+)/m.exec(text)?.[1]);
  } catch {
    return NaN;
  }
}

/** The CPU time of all threads that a server has had, in steps of 10 ms. */
export function cpuUsOf(server: BenchServer): number {
  const { userUs, systemUs } = server.cpuTime();
  return userUs + systemUs;
}

/** Measures `send`. The CPU time includes the background work that it leaves behind. */
export async function measure(
  server: BenchServer,
  send: () => Promise<number>,
): Promise<Result> {
  const beforeUs = cpuUsOf(server);
  const beforeBytes = deviceBytesOf(server);
  const startMs = performance.now();
  const requests = await send();
  const perSecond = requests * 1000 / (performance.now() - startMs);
  await untilIdle(server);
  const deviceBytes = deviceBytesOf(server) - beforeBytes;
  if (deviceBytes >= MIB) {
    console.error(`${server.label} read ${formatMib(deviceBytes)} from disk.`);
  }
  return { perSecond, cpuUs: (cpuUsOf(server) - beforeUs) / requests };
}

/** Sends commands for so many seconds; returns how many were answered. */
export type TimedLoad = (
  server: BenchServer,
  seconds: number,
) => Promise<number>;

/** The results of alternating rounds, for each server in the order of `servers`. */
export async function measureRounds(
  servers: readonly BenchServer[],
  run: TimedLoad,
  { rounds, seconds, isWriting }: {
    rounds: number;
    seconds: number;
    isWriting: boolean;
  },
): Promise<Result[][]> {
  const results = servers.map((): Result[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const server of inTurn(servers, round)) {
      fillPageCache(server.directory);
      await run(server, seconds / 2);
      if (isWriting) await untilIdle(server);
      results[servers.indexOf(server)].push(
        await measure(server, () => run(server, seconds)),
      );
    }
  }
  return results;
}

/** The heading of a table of {@linkcode resultRow}s. */
export function resultHeading(labels: readonly string[]): string[] {
  return [
    "load",
    ...labels.map((label) => `${label} requests/s`),
    `${labels[0]}/${labels[1]}`,
    ...labels.map((label) => `${label} CPU µs`),
  ];
}

/** The medians of each server, and the first one's rate relative to the second's. */
export function resultRow(
  name: string,
  results: readonly (readonly Result[])[],
): string {
  const medians = (figure: keyof Result): number[] =>
    results.map((rounds) => median(rounds.map((round) => round[figure])));
  const rates = medians("perSecond");
  return markdownRow([
    name,
    ...rates.map(formatRate),
    (rates[0] / rates[1]).toFixed(2),
    ...medians("cpuUs").map((cpuUs) => cpuUs.toFixed(1)),
  ]);
}
