/** The LSM engine with huge values, with very many keys, and with reads from the device. */

import { sleep } from "../../src/base/sleep.ts";
import { probe } from "../load/background.ts";
import { fill, KEY, keys, strings } from "../load/data.ts";
import { Load, type LoadResult } from "../load/load.ts";
import { count } from "../runner/format.ts";
import type { Figures } from "../runner/results.ts";
import { type RowFigures, scenario } from "../runner/rounds.ts";
import { type Run, SECONDS, type Suite } from "../runner/suite.ts";
import {
  dropPageCache,
  fillPageCache,
  startLsm,
  untilZero,
} from "../servers/disk.ts";
import type { Program } from "../servers/programs.ts";
import type { Server } from "../servers/server.ts";
import { replicate } from "../servers/topologies.ts";
import { halfNoise } from "./lsm.ts";

const MAXMEMORY_MIB = 512;
const PROBE_RATE = 1000;
const RANGE_ELEMENTS = 100;
/** An idle server starts to reclaim the space of a deleted value after 10 seconds. */
const RECLAIM_MS = 15_000;

/** For each type, the commands that add an element, read a range and return the length. */
const HUGE_TYPES = {
  list: [`RPUSH huge ${halfNoise(1000)}`, "LRANGE", "LLEN"],
  zset: [`ZADD huge <score> <n>${halfNoise(990)}`, "ZRANGE", "ZCARD"],
} as const;

async function measureHugeValue(
  { scaled, seconds }: Run,
  program: Program,
  type: keyof typeof HUGE_TYPES,
): Promise<RowFigures> {
  const [send, readRange, length] = HUGE_TYPES[type];
  const elements = scaled(5_400_000);
  await using server = await startLsm(program, MAXMEMORY_MIB);
  const rows: Record<string, Figures> = {};
  const phase = async (
    name: string,
    work: () => unknown,
    measured: Server = server,
  ): Promise<void> => {
    const all = await probe(server, work, PROBE_RATE);
    rows[`${type}: ${name}`] = {
      "duration, s": all["duration, s"],
      stallMs: all.stallMs,
      "peak RSS, MiB": measured.takePeakMib(),
    };
  };
  const expectAll = async (holder: Server): Promise<void> => {
    const found = Number(await holder.call(length, "huge"));
    if (found !== elements) throw new Error(`${found} of ${elements} elements`);
  };
  await phase("write", () => {
    const variables = {
      n: { count: elements, digits: 10 },
      score: { count: 1e9 },
    };
    fill(server.port, { send, variables, each: ["n"] });
  });
  await server.untilIdle();
  await phase("read ranges", async () => {
    using client = await server.connect();
    const endMs = performance.now() + seconds * 1000;
    for (let at = 0; at < elements && performance.now() < endMs;) {
      await client.call(readRange, "huge", at, (at += RANGE_ELEMENTS) - 1);
    }
  });
  rows[`${type}: restart after \`kill -9\``] = {
    "duration, s": await server.restart() / 1000,
    "peak RSS, MiB": server.takePeakMib(),
  };
  await expectAll(server);
  {
    await using replica = await startLsm(program, MAXMEMORY_MIB);
    const name = "full sync; the peak is the replica's";
    await phase(name, () => replicate(server, replica), replica);
    await expectAll(replica);
  }
  await phase("delete", async () => {
    await server.call("DEL", "huge");
    await sleep(scaled(RECLAIM_MS));
  });
  return rows;
}

function readUniformly(
  { port }: Server,
  size: number,
  connections: number,
  pipeline: number,
  seconds: number,
): LoadResult {
  const traffic = {
    variables: keys(size),
    operations: [{ send: `GET ${KEY}` }],
  };
  using load = new Load([{ port }], traffic, { connections, pipeline });
  return load.run({ seconds });
}

/** One server grows through the sizes. New keys are those of the second half of each. */
async function measureGrowth(
  { scaled, seconds }: Run,
  program: Program,
): Promise<RowFigures> {
  await using server = await startLsm(program, MAXMEMORY_MIB);
  const rows: Record<string, Figures> = {};
  let written = 0;
  const growTo = async (size: number): Promise<number> => {
    const [startUs, added] = [server.cpuUs(), size - written];
    fill(server.port, strings(added, halfNoise(16), written));
    await server.untilIdle();
    written = size;
    return (server.cpuUs() - startUs) / added;
  };
  for (const size of [10_000_000, 100_000_000].map(scaled)) {
    await growTo(size >> 1);
    const writeUs = await growTo(size);
    const peakMib = server.takePeakMib();
    const replayMs = await server.restart();
    await untilZero(server, "aof_rewrite_in_progress");
    await server.call("LSM", "CHECKPOINT");
    await untilZero(server, "aof_rewrite_in_progress");
    await server.untilIdle();
    const startMs = await server.restart();
    fillPageCache(server.directory);
    readUniformly(server, size, 16, 16, seconds / 2);
    await server.call("LSM", "EVICT");
    const [before, startUs] = [await server.info(), server.cpuUs()];
    readUniformly(server, size, 16, 16, seconds);
    const fetches = (await server.info()).lsm_fetches - before.lsm_fetches;
    rows[`${count(size)} keys`] = {
      "CPU per new key, µs": writeUs,
      "CPU per cold read, µs": (server.cpuUs() - startUs) / fetches,
      "start after a checkpoint, s": startMs / 1000,
      "start after `kill -9`, s": replayMs / 1000,
      "peak RSS, MiB": peakMib,
    };
  }
  return rows;
}

/** One client reads keys that are not in the page cache. */
async function measureMisses(
  { scaled, seconds }: Run,
  program: Program,
): Promise<RowFigures> {
  const size = scaled(2_000_000);
  await using server = await startLsm(program, 64);
  fill(server.port, strings(size, halfNoise(400)));
  await server.untilIdle();
  dropPageCache(server.directory);
  let reads = 0;
  // In a longer run, most reads would find their blocks in the page cache again.
  const length = Math.min(1, seconds);
  const read = () =>
    reads = readUniformly(server, size, 1, 64, length).operations;
  const { p99Ms, stallMs } = await probe(server, read, PROBE_RATE);
  const figures = { "cold reads/s": reads / length, p99Ms, stallMs };
  return { "another client during disk misses": figures };
}

/** Clients read keys that are not in memory while writes are paused. */
async function measurePause(
  { scaled, seconds }: Run,
  program: Program,
): Promise<RowFigures> {
  const size = scaled(1_000_000);
  await using server = await startLsm(program, MAXMEMORY_MIB / 2);
  const idleMib = server.takePeakMib();
  fill(server.port, strings(size, halfNoise(1000)));
  await server.untilIdle();
  await server.call("CLIENT", "PAUSE", 3_600_000, "WRITE");
  server.takePeakMib();
  const read = (): unknown => readUniformly(server, size, 16, 16, 4 * seconds);
  const { stallMs } = await probe(server, read, PROBE_RATE);
  await server.call("CLIENT", "UNPAUSE");
  const figures = {
    "peak above idle, MiB": server.takePeakMib() - idleMib,
    stallMs,
  };
  return { "cold reads during `CLIENT PAUSE WRITE`, under 256 MiB": figures };
}

export const LSM_SCALE: Suite = {
  name: "lsm-scale",
  summary:
    "values of 5 GiB, 100 million keys and disk misses; needs 20 GB of disk",
  rounds: 1,
  runs: "builds",
  seconds: SECONDS,
  takes: ["scale", "seconds"],
  cases: (run) =>
    Object.entries({
      "huge-list": (side: Program) => measureHugeValue(run, side, "list"),
      "huge-zset": (side: Program) => measureHugeValue(run, side, "zset"),
      "growth": (side: Program) => measureGrowth(run, side),
      "pause": (side: Program) => measurePause(run, side),
      "misses": (side: Program) => measureMisses(run, side),
    }).map(([name, measure]) => {
      const sides = run.programs.filter(({ kind }) => kind === "aikv");
      return scenario(name, sides, run.rounds, measure);
    }),
};
