/** Requests per second and server CPU time per request, in alternating rounds. */

import { createHash } from "node:crypto";
import { alternate, type Row } from "./_comparison.ts";
import { fillFor, Load } from "./_load.ts";
import { loadKeys } from "./_loader.ts";
import type { BenchServer } from "./_process.ts";

/** The tests on strings, in the order measured. */
const STRING_TESTS = [
  ...["ping_inline", "ping_mbulk", "set", "get", "incr", "mset", "incrbyfloat"],
];

/** Every test, in the order measured: one that pops follows the one that pushes. */
export const TEST_NAMES: readonly string[] = [
  ...STRING_TESTS,
  ...["lpush", "rpush", "lpop", "rpop", "sadd", "hset", "spop", "zadd"],
  ...["zpopmin", "zrange", "lrange_100", "lrange_300", "lrange_500"],
  ...["lrange_600", "xadd", "publish", "evalsha"],
];

/** Tests measured with values of more than one size. */
const TESTS_WITH_VALUES: readonly string[] = ["set", "get", "mset"];

const SCRIPT = "redis.call('INCR', KEYS[1]) " +
  "redis.call('SET', KEYS[2], ARGV[1]) return redis.call('GET', KEYS[2])";
const SCRIPT_SHA = createHash("sha1").update(SCRIPT).digest("hex");

/**
 * The commands that `redis-benchmark -t` does not send. It has tests of LRANGE, but
 * they fill their list first, which would count as the server's CPU time.
 */
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  incrbyfloat: ["INCRBYFLOAT", "float:__rand_int__", "1.5"],
  zrange: ["ZRANGE", "ranking", "0", "9", "WITHSCORES"],
  lrange_100: ["LRANGE", "mylist", "0", "99"],
  lrange_300: ["LRANGE", "mylist", "0", "299"],
  lrange_500: ["LRANGE", "mylist", "0", "499"],
  lrange_600: ["LRANGE", "mylist", "0", "599"],
  xadd: ["XADD", "mystream", "*", "myfield", "__data__"],
  publish: ["PUBLISH", "channel", "xyz"],
  evalsha: ["EVALSHA", SCRIPT_SHA, "2", "counter", "value", "xyz"],
};

/** How the report names a test, where its name in capitals does not say enough. */
const TITLES: Readonly<Record<string, string>> = {
  mset: "MSET of 10 keys",
  zrange: "ZRANGE of 10, WITHSCORES",
  lrange_100: "LRANGE of 100",
  publish: "PUBLISH, no subscribers",
  evalsha: "EVALSHA of INCR, SET, GET",
};

const WARM_UP_SECONDS = 0.4;
const WARM_UP_REQUESTS = 20_000;
/** With fewer, accepting the connections is a visible part of the CPU time. */
const REQUESTS_PER_CLIENT_MIN = 200;

/** One combination of parameters. */
export interface ThroughputCase {
  readonly test: string;
  readonly pipeline: number;
  readonly valueBytes: number;
  readonly clients: number;
}

/** The load that a row of the report means unless it names another. */
export const STANDARD_LOAD = { valueBytes: 3, clients: 50 } as const;

function standardCases(
  tests: readonly string[],
  load: Partial<ThroughputCase> & { pipeline: number },
): ThroughputCase[] {
  return tests.map((test) => ({ test, ...STANDARD_LOAD, ...load }));
}

/** The cases of the published run. */
export const DEFAULT_CASES: readonly ThroughputCase[] = [
  ...standardCases(["set", "get", "hset", "zadd", "evalsha"], { pipeline: 1 }),
  ...standardCases(["set", "get"], { pipeline: 1, clients: 500 }),
  ...standardCases([
    ...["set", "get", "incr", "mset", "incrbyfloat", "lpush", "lrange_100"],
    ...["sadd", "hset", "zadd", "zrange", "xadd", "publish", "evalsha"],
  ], { pipeline: 16 }),
  ...standardCases(["set", "get"], { pipeline: 16, valueBytes: 512 }),
];

/** Lists of parameters to combine. */
export interface ThroughputGrid {
  readonly tests: readonly string[];
  readonly pipelines: readonly number[];
  readonly valueSizes: readonly number[];
  readonly clientCounts: readonly number[];
}

/**
 * Every combination, without those that differ only in a value that is not
 * sent. Collections are measured with the first number of clients only.
 */
export function throughputCases(grid: ThroughputGrid): ThroughputCase[] {
  return grid.clientCounts.flatMap((clients, clientsIndex) =>
    grid.valueSizes.flatMap((valueBytes, sizeIndex) =>
      grid.pipelines.flatMap((pipeline) =>
        grid.tests
          .filter((test) => sizeIndex === 0 || TESTS_WITH_VALUES.includes(test))
          .filter((test) => clientsIndex === 0 || STRING_TESTS.includes(test))
          .map((test) => ({ test, pipeline, valueBytes, clients }))
      )
    )
  );
}

/** The name of a case in the report, without its pipeline depth. */
export function caseName(one: Omit<ThroughputCase, "pipeline">): string {
  const { test, valueBytes, clients } = one;
  return [
    TITLES[test] ?? test.toUpperCase(),
    ...valueBytes === STANDARD_LOAD.valueBytes ? [] : [`${valueBytes} bytes`],
    ...clients === STANDARD_LOAD.clients ? [] : [`${clients} clients`],
  ].join(", ");
}

/** How to measure a case. */
export interface ThroughputOptions {
  readonly rounds: number;
  /** Requests per run; chosen to last `seconds` when not given. */
  readonly requests?: number;
  readonly seconds: number;
  /** Whether the load is prepared requests (_load.ts) instead of `redis-benchmark`. */
  readonly isPrepared: boolean;
  /** How many keys `redis-benchmark` chooses from. */
  readonly keySpace: number;
}

/** A case with the figures `perSecond` and `cpuUs`. */
export interface ThroughputRow extends Row {
  readonly pipeline: number;
}

/** Measures the cases on running servers, printing a line for each. */
export async function measureThroughput(
  servers: readonly BenchServer[],
  cases: readonly ThroughputCase[],
  options: ThroughputOptions,
): Promise<ThroughputRow[]> {
  const rows: ThroughputRow[] = [];
  for (const one of cases) {
    for (const server of servers) await prepare(server, one, options);
    const requests = await warmUp(servers, one, options);
    const measure = async (server: BenchServer) => {
      const beforeNs = server.cpuNs();
      const perSecond = await runLoad(server.port, one, requests, options);
      const cpuUs = (server.cpuNs() - beforeNs) / 1000 / requests;
      return { perSecond, cpuUs };
    };
    const name = caseName(one);
    const row = await alternate(name, servers, options.rounds, measure);
    rows.push({ ...row, pipeline: one.pipeline });
    const [aikv, reference] = row.figures;
    console.log(
      `  ${name}, pipeline ${one.pipeline}: ` +
        `${(aikv.perSecond / reference.perSecond).toFixed(2)} of the rate, ` +
        `${(aikv.cpuUs / reference.cpuUs).toFixed(2)} of the CPU time ` +
        `of ${servers[1].label}`,
    );
  }
  return rows;
}

/** Stores what the test reads, so that it never measures a miss. */
async function prepare(
  server: BenchServer,
  { test, valueBytes }: ThroughputCase,
  { keySpace }: ThroughputOptions,
): Promise<void> {
  using client = await server.connect();
  if (TESTS_WITH_VALUES.includes(test)) {
    await loadKeys(client, { keyCount: keySpace, valueBytes });
  } else if (test.startsWith("lrange")) {
    await fillFor(server.port, test);
  } else if (test === "zrange") {
    for (let rank = 0; rank < 10; rank++) {
      await client.call("ZADD", "ranking", rank * 10.5, `player:${rank}`);
    }
  } else if (test === "evalsha") {
    await client.call("SCRIPT", "LOAD", SCRIPT);
  }
}

/** Runs the case briefly on each server; returns the number of requests for a run. */
async function warmUp(
  servers: readonly BenchServer[],
  one: ThroughputCase,
  options: ThroughputOptions,
): Promise<number> {
  // Every connection sends whole pipelines.
  const step = one.clients * one.pipeline;
  const whole = (requests: number) => Math.ceil(requests / step) * step;
  let slowest = Infinity;
  for (const { port } of servers) {
    const run = (requests: number) =>
      runLoad(port, one, whole(requests), options);
    const guess = await run(WARM_UP_REQUESTS);
    slowest = Math.min(slowest, await run(guess * WARM_UP_SECONDS));
  }
  return whole(
    options.requests ??
      Math.max(
        one.clients * REQUESTS_PER_CLIENT_MIN,
        slowest * options.seconds,
      ),
  );
}

/** One run; returns requests per second. */
async function runLoad(
  port: number,
  one: ThroughputCase,
  requests: number,
  { isPrepared, keySpace }: ThroughputOptions,
): Promise<number> {
  const words = COMMANDS[one.test];
  if (isPrepared) {
    using load = await Load.connect(port, { ...one, words });
    return await load.run(requests / one.clients / one.pipeline);
  }
  const { success, stdout, stderr } = await new Deno.Command(
    "redis-benchmark",
    {
      args: [
        ...["-h", "127.0.0.1", "-p", String(port), "--csv"],
        ...["-n", String(requests), "-r", String(keySpace)],
        ...["-P", String(one.pipeline), "-c", String(one.clients)],
        ...["-d", String(one.valueBytes)],
        ...words ?? ["-t", one.test],
      ],
      stdin: "null",
    },
  ).output();
  const text = new TextDecoder().decode(stdout);
  const rate = /^"[^"]*","([0-9.]+)"/m.exec(text)?.[1];
  if (!success || rate === undefined) {
    const errors = new TextDecoder().decode(stderr);
    throw new Error(`redis-benchmark failed: ${text}${errors}`);
  }
  return Number(rate);
}
