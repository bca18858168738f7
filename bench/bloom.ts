/**
 * Measures Bloom filters, in alternating rounds:
 *
 *   deno run --allow-all bench/bloom.ts [--items N] [--requests N] [--rounds N]
 *     [--pipelines N,N] [--server PATH] [--reference PATH-OF-REDIS-8]
 *
 * Redis is measured too if `--reference` is given and AIKV_BENCH_REDISBLOOM is the path
 * of its `redisbloom.so`.
 *
 * Rates are those of `redis-benchmark` with 50 clients, beside `GET` of as many keys as
 * the filter has items. `BF.ADD` adds new items; `BF.EXISTS` asks for items that were
 * added and for others. Theory's memory is that of one optimal filter for the items and
 * the error rate: -n ln p / (ln 2)² bits.
 */

import type { Redis } from "ioredis";
import { loadKeys } from "./_loader.ts";
import {
  countOnes,
  ITEMS,
  measureLoad,
  measureSides,
  PIPELINES,
  type Rate,
  requestsFor,
  WIDEST_RANGE,
} from "./_probabilistic.ts";
import type { Side } from "./_module_sides.ts";
import { type Figures, inTurn } from "./_rounds.ts";

const ERROR_RATE = 0.01;

/** The arguments of `BF.RESERVE` after the error rate, by kind of filter. */
const FILTERS: Readonly<Record<string, readonly (string | number)[]>> = {
  "nonscaling": [ITEMS, "NONSCALING"],
  "scaling": [ITEMS],
  "scaling from 1/100": [Math.ceil(ITEMS / 100)],
};

async function reserve(
  client: Redis,
  key: string,
  options: readonly (string | number)[],
): Promise<void> {
  await client.del(key);
  await client.call("BF.RESERVE", key, ERROR_RATE, ...options);
}

async function measureAccuracy(client: Redis): Promise<Figures> {
  const theoryBytes = -ITEMS * Math.log(ERROR_RATE) / Math.LN2 ** 2 / 8;
  const figures: Record<string, number> = {};
  for (const [name, options] of Object.entries(FILTERS)) {
    await reserve(client, "filter", options);
    await countOnes(client, "BF.MADD filter", "in:");
    const falsePositives = await countOnes(client, "BF.MEXISTS filter", "out:");
    const bytes = Number(await client.call("MEMORY", "USAGE", "filter"));
    figures[`${name}: error/asked`] = falsePositives / ITEMS / ERROR_RATE;
    figures[`${name}: memory/theory`] = bytes / theoryBytes;
  }
  return figures;
}

async function measureRates(
  { client, round, server }: Side,
  pipeline: number,
): Promise<Figures> {
  const loads = [
    ["GET", "GET key:__rand_int__", ITEMS],
    ["BF.ADD", "BF.ADD new in:__rand_int__", WIDEST_RANGE],
    ["BF.EXISTS present", "BF.EXISTS filter in:__rand_int__", ITEMS],
    ["BF.EXISTS absent", "BF.EXISTS filter out:__rand_int__", ITEMS],
  ] as const;
  const results = new Map<string, Rate>();
  for (const [name, command, range] of inTurn(loads, round)) {
    await reserve(client, "new", [Math.max(ITEMS, 2 * requestsFor(pipeline))]);
    results.set(name, await measureLoad(server, command, range, pipeline));
  }
  const getRate = results.get("GET")!.perSecond;
  return Object.fromEntries(loads.flatMap(([name]) => {
    const { perSecond, cpuUs } = results.get(name)!;
    return [
      [`${name} k/s`, perSecond / 1000],
      [`${name} CPU µs`, cpuUs],
      ...name === "GET" ? [] : [[`${name}/GET`, perSecond / getRate]],
    ];
  }));
}

await measureSides(async (side, medians) => {
  const { client, label, round, server } = side;
  // The items are the same in every round, and so are these figures.
  if (round === 0) medians.add(label, await measureAccuracy(client));
  await reserve(client, "filter", FILTERS.scaling);
  await countOnes(client, "BF.MADD filter", "in:");
  using loader = await server.connect();
  await loadKeys(loader, { keyCount: ITEMS, valueBytes: 3 });
  for (const pipeline of PIPELINES) {
    medians.add(
      `${label}, pipeline ${pipeline}`,
      await measureRates(side, pipeline),
    );
  }
});
