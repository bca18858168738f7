/**
 * Measures Bloom filters, in alternating rounds:
 *
 *   deno run --allow-all bench/bloom.ts [--items N] [--requests N] [--rounds N]
 *     [--server PATH] [--reference PATH-OF-REDIS-8]
 *
 * Redis is measured too if `--reference` is given and AIKV_BENCH_REDISBLOOM is the path
 * of its `redisbloom.so`.
 *
 * Rates are those of `redis-benchmark` with 50 clients, beside `GET` of as many keys as
 * the filter has items. `BF.ADD` adds new items; `BF.EXISTS` asks for items that were
 * added and for others. Theory's memory is that of one optimal filter for the items and
 * the error rate: -n ln p / (ln 2)² bits.
 */

import { parseArgs } from "node:util";
import { Redis } from "ioredis";
import { runLoad } from "./_keyed_load.ts";
import { loadKeys } from "./_loader.ts";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";
import { type Figures, inTurn, Medians } from "./_rounds.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    reference: text,
    items: { ...text, default: "1000000" },
    requests: { ...text, default: "200000" },
    rounds: { ...text, default: "5" },
    server: { ...text, default: DEFAULT_SERVER },
  },
});

const ITEMS = Number(values.items);
const ERROR_RATE = 0.01;
const PIPELINES = [1, 16];
/** A pipelined run is so many times longer than one without. */
const PIPELINED_FACTOR = 5;
const BATCH = 1000;
/** The digits with which `redis-benchmark` replaces `__rand_int__`. */
const DIGITS = 12;

/** The arguments of `BF.RESERVE` after the error rate, by kind of filter. */
const FILTERS: Readonly<Record<string, readonly (string | number)[]>> = {
  "nonscaling": [ITEMS, "NONSCALING"],
  "scaling": [ITEMS],
  "scaling from 1/100": [Math.ceil(ITEMS / 100)],
};

/** Sends ITEMS items with a prefix in batches; returns how many were answered with 1. */
async function countOnes(
  client: Redis,
  command: string,
  prefix: string,
): Promise<number> {
  let ones = 0;
  for (let first = 0; first < ITEMS; first += BATCH) {
    const items = Array.from(
      { length: Math.min(BATCH, ITEMS - first) },
      (_, i) => prefix + String(first + i).padStart(DIGITS, "0"),
    );
    const replies = await client.call(command, "filter", ...items) as number[];
    ones += replies.filter((reply) => reply === 1).length;
  }
  return ones;
}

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
    await countOnes(client, "BF.MADD", "in:");
    const falsePositives = await countOnes(client, "BF.MEXISTS", "out:");
    const bytes = Number(await client.call("MEMORY", "USAGE", "filter"));
    figures[`${name}: error/asked`] = falsePositives / ITEMS / ERROR_RATE;
    figures[`${name}: memory/theory`] = bytes / theoryBytes;
  }
  return figures;
}

async function measureRates(
  server: BenchServer,
  client: Redis,
  pipeline: number,
  round: number,
): Promise<Figures> {
  const requests = Number(values.requests) *
    (pipeline === 1 ? 1 : PIPELINED_FACTOR);
  const loads = [
    ["GET", "GET key:__rand_int__", ITEMS],
    ["BF.ADD", "BF.ADD new in:__rand_int__", 2 ** 31 - 1],
    ["BF.EXISTS present", "BF.EXISTS filter in:__rand_int__", ITEMS],
    ["BF.EXISTS absent", "BF.EXISTS filter out:__rand_int__", ITEMS],
  ] as const;
  const results = new Map<string, { perSecond: number; cpuUs: number }>();
  for (const [name, command, range] of inTurn(loads, round)) {
    await reserve(client, "new", [Math.max(ITEMS, 2 * requests)]);
    await runLoad(server, command, range, pipeline, Math.ceil(requests / 4));
    results.set(
      name,
      await runLoad(server, command, range, pipeline, requests),
    );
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

const modulePath = Deno.env.get("AIKV_BENCH_REDISBLOOM");
const sides: [label: string, binary: string, options: string[]][] = [
  ["AiKv", values.server, []],
];
if (values.reference !== undefined && modulePath !== undefined) {
  sides.push(["Redis", values.reference, ["--loadmodule", modulePath]]);
}

const medians = new Medians();
for (let round = 0; round < Number(values.rounds); round++) {
  for (const [label, binary, options] of inTurn(sides, round)) {
    await using server = await BenchServer.start(label, binary, options);
    const client = new Redis({ host: "127.0.0.1", port: server.port });
    try {
      // The items are the same in every round, and so are these figures.
      if (round === 0) medians.add(label, await measureAccuracy(client));
      await reserve(client, "filter", FILTERS.scaling);
      await countOnes(client, "BF.MADD", "in:");
      using loader = await server.connect();
      await loadKeys(loader, { keyCount: ITEMS, valueBytes: 3 });
      for (const pipeline of PIPELINES) {
        const figures = await measureRates(server, client, pipeline, round);
        medians.add(`${label}, pipeline ${pipeline}`, figures);
      }
    } finally {
      client.disconnect();
    }
  }
}
medians.print();
