/**
 * Measures time series, in alternating rounds:
 *
 *   deno run --allow-all bench/time_series.ts [--samples N] [--series N] [--requests N]
 *     [--rounds N] [--server PATH] [--reference PATH-OF-REDIS-8]
 *
 * Redis is measured too if `--reference` is given and AIKV_BENCH_REDISTIMESERIES is the
 * path of its `redistimeseries.so`.
 *
 * Size and aggregation are those of one series with `--samples` samples, one per second.
 * Label queries run over `--series` series with three labels and ten samples each. Rates
 * are those of `redis-benchmark` with 50 clients and pipelines of 16, which adds to 10,000
 * of these series with the server's time, before a query has built the label index.
 */

import { parseArgs } from "node:util";
import type { Redis } from "ioredis";
import { runLoad } from "./_keyed_load.ts";
import { measureBesideModule } from "./_module_sides.ts";
import { type BenchServer, DEFAULT_SERVER } from "./_process.ts";
import type { Figures } from "./_rounds.ts";
import { median } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    reference: text,
    samples: { ...text, default: "500000" },
    series: { ...text, default: "100000" },
    requests: { ...text, default: "1000000" },
    rounds: { ...text, default: "3" },
    server: { ...text, default: DEFAULT_SERVER },
  },
});

const SAMPLES = Number(values.samples);
const SERIES = Number(values.series);
const WRITTEN_SERIES = Math.min(SERIES, 10_000);
const PIPELINE = 16;
const START_MS = 1_700_000_000_000;
const REPEATS = 5;
/** The digits with which `redis-benchmark` replaces `__rand_int__`. */
const DIGITS = 12;

/** The value of sample `i`, as a Lua expression, by kind of series. `r` is a Lehmer generator. */
const SHAPES: Readonly<Record<string, string>> = {
  "constant": "1",
  "counter": "i",
  "integer gauge": "50 + r % 10",
  "two decimals": "(2000 + r % 100) / 100",
};

/** Scripts load the data, because a client would take longer than the measurements. */
function fillScript(value: string): string {
  return `local r = 1
    for i = 0, ARGV[1] - 1 do
      r = r * 16807 % 2147483647
      redis.call('TS.ADD', KEYS[1], ${START_MS} + i * 1000, ${value})
    end`;
}

const CREATE_SCRIPT = `for i = ARGV[1] + 0, ARGV[2] - 1 do
    local key = string.format('s:%0${DIGITS}d', i)
    redis.call('TS.CREATE', key, 'DUPLICATE_POLICY', 'LAST',
      'LABELS', 'id', i, 'rack', i % 100, 'kind', 'cpu')
    for t = 1, 10 do redis.call('TS.ADD', key, ${START_MS} + t * 1000, i % 7 + t) end
  end`;

/** The time that the server spent in a command, by its own statistics. */
async function commandMs(client: Redis, command: string): Promise<number> {
  const [name, ...args] = command.split(" ");
  await client.call("CONFIG", "RESETSTAT");
  await client.callBuffer(name, ...args);
  const line = new RegExp(`^cmdstat_${name}:calls=\\d+,usec=(\\d+)`, "im");
  return Number(line.exec(await client.info("commandstats"))![1]) / 1000;
}

async function medianMs(client: Redis, command: string): Promise<number> {
  const times: number[] = [];
  while (times.length < REPEATS) times.push(await commandMs(client, command));
  return median(times);
}

async function measureSeries(client: Redis): Promise<Figures> {
  const figures: Record<string, number> = {};
  for (const [name, value] of Object.entries(SHAPES)) {
    await client.eval(fillScript(value), 1, "long", SAMPLES);
    const bytes = Number(await client.call("MEMORY", "USAGE", "long"));
    const ms = await medianMs(
      client,
      "TS.RANGE long - + AGGREGATION avg 3600000",
    );
    figures[`${name}: bytes/sample`] = bytes / SAMPLES;
    figures[`${name}: avg Msamples/s`] = SAMPLES / ms / 1000;
    await client.del("long");
  }
  return figures;
}

async function createSeries(client: Redis): Promise<void> {
  for (let first = 0; first < SERIES; first += 1000) {
    await client.eval(CREATE_SCRIPT, 0, first, Math.min(first + 1000, SERIES));
  }
}

async function measureQueries(client: Redis): Promise<Figures> {
  const startMs = performance.now();
  await client.call("TS.QUERYINDEX", "id=1");
  const figures: Record<string, number> = {
    "first query ms": performance.now() - startMs,
  };
  const range = `- ${START_MS + 10_000}`;
  const queries = {
    "QUERYINDEX of one": "TS.QUERYINDEX kind=cpu id=1",
    "MGET of 1 %": "TS.MGET FILTER rack=1",
    "MRANGE of 1 %": `TS.MRANGE ${range} WITHLABELS FILTER rack=1`,
    "GROUPBY of all":
      `TS.MRANGE ${range} FILTER kind=cpu GROUPBY rack REDUCE avg`,
  };
  for (const [name, command] of Object.entries(queries)) {
    figures[`${name} ms`] = await medianMs(client, command);
  }
  return figures;
}

async function measureRates(server: BenchServer): Promise<Figures> {
  const requests = Number(values.requests);
  const figures: Record<string, number> = {};
  for (
    const command of ["SET key:__rand_int__ 1", "TS.ADD s:__rand_int__ * 1"]
  ) {
    const run = (count: number) =>
      runLoad(server, command, WRITTEN_SERIES, PIPELINE, count);
    await run(Math.ceil(requests / 4));
    const { perSecond, cpuUs } = await run(requests);
    const [name] = command.split(" ");
    figures[`${name} k/s`] = perSecond / 1000;
    figures[`${name} CPU µs`] = cpuUs;
  }
  return figures;
}

await measureBesideModule(
  "AIKV_BENCH_REDISTIMESERIES",
  values,
  async ({ label, server, client }, medians) => {
    medians.add(`${label}, one series`, await measureSeries(client));
    await createSeries(client);
    medians.add(`${label}, rates`, await measureRates(server));
    medians.add(`${label}, labels`, await measureQueries(client));
  },
);
