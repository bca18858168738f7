/**
 * AiKv beside Redis and Valkey, under a load generator that is lighter than the servers
 * (`_epoll_load.ts`). It prints Markdown tables with the medians of alternating rounds.
 *
 *   deno run --allow-all bench/requests.ts [--only LIST] [--rounds N] [--seconds S] [--help]
 */

import { parseArgs } from "node:util";
import { latestBinary } from "../tests/_support/latest.ts";
import { findProgram } from "./_comparison.ts";
import { type BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import {
  afterStart,
  type Contestant,
  fill,
  founding,
  largeValues,
  oneConnection,
  publish,
  type Setup,
  start,
  tailLatency,
  throughput,
  withReplica,
} from "./_request_scenarios.ts";

type Scenario = readonly [
  title: string,
  run: (setup: Setup) => Promise<string>,
];

const SCENARIOS: ReadonlyMap<string, Scenario> = new Map<string, Scenario>([
  ["c50", ["No pipeline, 50 connections", (setup) => throughput(setup, 50)]],
  ["c500", ["No pipeline, 500 connections", (setup) => throughput(setup, 500)]],
  ["c1", ["One connection", oneConnection]],
  ["pipeline", [
    "Pipeline 16, 50 connections",
    (setup) => throughput(setup, 50, 16),
  ]],
  ["tail", [
    "Open loop at half the faster peer's rate, 50 connections",
    tailLatency,
  ]],
  ["publish", ["PUBLISH from 50 connections, per delivered message", publish]],
  ["large", ["16 KB values, no pipeline, 50 connections", largeValues]],
  ["start", ["SET and GET after a start, 50 connections", afterStart]],
  ["replica", [
    "One synchronous replica, beside Redis with WAIT 1",
    withReplica,
  ]],
  ["founding", [
    "redis-benchmark -t set,get -c 500",
    (setup) => founding(setup, values["redis-benchmark"], count("requests")),
  ]],
]);
const DEFAULT_NAMES = [...SCENARIOS.keys()].filter((n) => n !== "founding");

const USAGE = `deno run --allow-all bench/requests.ts [options]
  --only LIST             scenarios (all but founding)
  --rounds N              (5)
  --seconds S             of one round (0.5); tail takes twice that, start 2 s
  --warm-up S             of each load on AiKv, for V8 to compile (2); none in start
  --keys N                (1000000)
  --server PATH           the server measured (bin/aikv-server)
  --server-args="ARGS"    its extra arguments, separated by spaces
  --baseline PATH         another built AiKv tree, as a further contestant
  --baseline-args="ARGS"  its extra arguments
  --reference PATH        Redis ($AIKV_TEST_REDIS_8, or redis-server)
  --valkey PATH           Valkey ($AIKV_TEST_VALKEY, or valkey-server)
  --requests N            of each test of founding (5000000)
  --redis-benchmark PATH  the program of founding (redis-benchmark)

Scenarios:
${
  [...SCENARIOS].map(([name, [title]]) => `  ${name.padEnd(10)}${title}`)
    .join("\n")
}`;

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    only: { ...text, default: DEFAULT_NAMES.join(",") },
    rounds: { ...text, default: "5" },
    seconds: { ...text, default: "0.5" },
    "warm-up": { ...text, default: "2" },
    keys: { ...text, default: "1000000" },
    server: { ...text, default: DEFAULT_SERVER },
    "server-args": text,
    baseline: text,
    "baseline-args": text,
    reference: { ...text, default: latestBinary("redis") },
    valkey: { ...text, default: latestBinary("valkey") },
    requests: { ...text, default: "5000000" },
    "redis-benchmark": { ...text, default: "redis-benchmark" },
    help: { type: "boolean" },
  },
});

function refuse(reason: string): never {
  console.error(`${reason}\n\n${USAGE}`);
  Deno.exit(2);
}

function count(name: "rounds" | "keys" | "requests"): number {
  const value = Number(values[name]);
  if (Number.isInteger(value) && value > 0) return value;
  refuse(`--${name} must be a positive integer.`);
}

function duration(name: "seconds" | "warm-up"): number {
  const value = Number(values[name]);
  if (value > 0 && value < Infinity) return value;
  refuse(`--${name} must be a positive number.`);
}

function contestant(path: string, isAikv: boolean, args = ""): Contestant {
  const program = findProgram(path) ?? refuse(`${path} was not found.`);
  if (program.isAikv !== isAikv) {
    refuse(`${path} ${isAikv ? "is not AiKv" : "is AiKv; use --baseline"}.`);
  }
  const options = args.split(" ").filter((word) => word !== "");
  return { ...program, title: [program.title, ...options].join(" "), options };
}

function findContestants(): Contestant[] {
  const found = [contestant(values.server, true, values["server-args"])];
  if (values.baseline !== undefined) {
    const path = `${values.baseline}/bin/aikv-server`;
    const baseline = contestant(path, true, values["baseline-args"]);
    found.push({ ...baseline, title: `Baseline ${baseline.title}` });
  }
  const peers = [values.reference, values.valkey];
  return [...found, ...peers.map((path) => contestant(path, false))];
}

async function main(): Promise<void> {
  const scenarios = values.only.split(",").map((name) =>
    SCENARIOS.get(name) ?? refuse(`There is no scenario named ${name}.`)
  );
  const seconds = duration("seconds");
  const warmUpSeconds = duration("warm-up");
  const rounds = count("rounds");
  const keys = { firstKey: 0, keyCount: count("keys") };
  const contestants = findContestants();
  await using stack = new AsyncDisposableStack();
  const running: BenchServer[] = [];
  const servers = async (): Promise<readonly BenchServer[]> => {
    for (const one of contestants.slice(running.length)) {
      const server = stack.use(await start(one));
      await fill(server, keys);
      running.push(server);
    }
    return running;
  };
  const { date, cpu, cores, kernel, deno } = machineFacts();
  console.log(
    `${date}; ${cpu}, ${cores} cores; Linux ${kernel}; Deno ${deno}.\n` +
      `${keys.keyCount} keys; medians of ${rounds} rounds of ${seconds} s. ` +
      "CPU times are per request, of all threads.",
  );
  const setup = { contestants, rounds, seconds, warmUpSeconds, keys, servers };
  for (const [title, run] of scenarios) {
    const table = await run(setup);
    console.log(`\n### ${title}\n\n${table}`);
  }
}

if (values.help) console.log(USAGE);
else await main();
