/** The options, servers and loads that the benchmarks of the `bf` module's types share. */

import { parseArgs } from "node:util";
import type { Redis } from "ioredis";
import { runLoad } from "./_keyed_load.ts";
import { type BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { type Measure, measureBesideModule } from "./_module_sides.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    reference: text,
    items: { ...text, default: "1000000" },
    requests: { ...text, default: "200000" },
    rounds: { ...text, default: "5" },
    pipelines: { ...text, default: "1,16" },
    server: { ...text, default: DEFAULT_SERVER },
  },
});

export const ITEMS = Number(values.items);
export const PIPELINES: readonly number[] = values.pipelines.split(",").map(
  Number,
);
/** The largest range of `redis-benchmark`'s random numbers, in which nearly all are new. */
export const WIDEST_RANGE = 2 ** 31 - 1;

/** A pipelined run is so many times longer than one without. */
const PIPELINED_FACTOR = 5;
const BATCH = 1000;
/** The digits with which `redis-benchmark` replaces `__rand_int__`. */
const DIGITS = 12;

/** The length of a measured run. */
export function requestsFor(pipeline: number): number {
  return Number(values.requests) * (pipeline === 1 ? 1 : PIPELINED_FACTOR);
}

/** Sends ITEMS items with a prefix after a command, in batches; returns how many were answered with 1. */
export async function countOnes(
  client: Redis,
  command: string,
  prefix: string,
): Promise<number> {
  const [name, ...args] = command.split(" ");
  let ones = 0;
  for (let first = 0; first < ITEMS; first += BATCH) {
    const items = Array.from(
      { length: Math.min(BATCH, ITEMS - first) },
      (_, i) => prefix + String(first + i).padStart(DIGITS, "0"),
    );
    const replies = await client.call(name, ...args, ...items) as number[];
    ones += replies.filter((reply) => reply === 1).length;
  }
  return ones;
}

/** The speed of a run, and the server's CPU time per request. */
export interface Rate {
  readonly perSecond: number;
  readonly cpuUs: number;
}

/** One run of `redis-benchmark` after a shorter one to warm up. Its random numbers are below `range`. */
export async function measureLoad(
  server: BenchServer,
  command: string,
  range: number,
  pipeline: number,
): Promise<Rate> {
  const run = (requests: number): Promise<Rate> =>
    runLoad(server, command, range, pipeline, requests);
  await run(Math.ceil(requestsFor(pipeline) / 4));
  return await run(requestsFor(pipeline));
}

/** Measures AiKv, and Redis with RedisBloom if both are given. */
export function measureSides(measure: Measure): Promise<void> {
  return measureBesideModule("AIKV_BENCH_REDISBLOOM", values, measure);
}
