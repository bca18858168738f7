/**
 * `deno task bench`: AiKv beside Redis and Valkey, on one machine in one run.
 *
 * A full run against Redis 8.8 and Valkey 9.1 writes the generated parts of
 * `docs/reference/performance.md` and `README.md`.
 *
 * @module
 */

import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { latestBinary } from "../tests/_support/latest.ts";
import {
  findProgram,
  type Program,
  versionText,
  withServers,
} from "./_comparison.ts";
import { measureLatency } from "./_latency.ts";
import { measureMembers } from "./_members.ts";
import { measureMemory } from "./_memory.ts";
import { measurePersistence } from "./_persistence.ts";
import { DEFAULT_SERVER, machineFacts } from "./_process.ts";
import {
  headlineBlock,
  type Parts,
  partSections,
  resultsSection,
  type Run,
  withGenerated,
} from "./_report.ts";
import {
  DEFAULT_CASES,
  measureThroughput,
  STANDARD_LOAD,
  TEST_NAMES,
  throughputCases,
} from "./_throughput.ts";

const USAGE = `deno task bench [options]
  --server PATH        the server measured (bin/aikv-server)
  --reference PATH     Redis, or another build of AiKv ($AIKV_TEST_REDIS_8, or redis-server)
  --valkey PATH        Valkey ($AIKV_TEST_VALKEY, or valkey-server if it is installed)
  --only LIST          of throughput, memory, members, latency, persistence
  --quick              small counts, one round
  --tests LIST         of ${TEST_NAMES.join(",")}
  --pipelines LIST     (1,16)
  --value-sizes LIST   bytes (3)
  --clients LIST       (50)
                       With any of these four, every combination is measured
                       instead of the default selection.
  --key-space N        different keys, without --prepared (100000)
  --rounds N           (5; at most 3 for latency)
  --seconds S          duration of one run (0.5)
  --requests N         requests of one run, instead of --seconds
  --prepared           send prepared requests instead of running redis-benchmark,
                       which is often the bottleneck with deep pipelines
  --keys LIST          key counts of the memory part; the first is also the
                       number of elements in the members part (1000000)
  --fill-keys N        keys inserted under the latency probe (2000000)
  --expire-keys N      keys expiring under the latency probe (500000)
  --save-keys N        keys written to disk under the latency probe (1000000)
  --no-write           only print the results
  --write              write the documentation, even from a restricted run
  --report             write the documentation again from the saved run

The documentation is written only by a run against Redis 8.8 and Valkey 9.1
with no options but the servers' paths, --rounds, --seconds and --requests.`;

const PARTS = [
  "throughput",
  "memory",
  "members",
  "latency",
  "persistence",
] as const;
/** Options with which a run is still the published one. */
const FULL_RUN_OPTIONS: readonly string[] = [
  ...["server", "reference", "valkey", "rounds", "seconds", "requests"],
];
const PUBLISHED_PEERS = /^Redis 8\.8\.\d+,Valkey 9\.1\.\d+$/;
const LATENCY_ROUNDS_MAX = 3;

const ROOT = fileURLToPath(new URL("../", import.meta.url));
const SAVED_RUN = `${ROOT}.work/bench/run.json`;

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;
const { values } = parseArgs({
  options: {
    server: text,
    reference: text,
    valkey: text,
    only: text,
    quick: flag,
    tests: text,
    pipelines: text,
    "value-sizes": text,
    clients: text,
    rounds: text,
    seconds: text,
    requests: text,
    prepared: flag,
    "key-space": text,
    keys: text,
    "fill-keys": text,
    "expire-keys": text,
    "save-keys": text,
    "no-write": flag,
    write: flag,
    report: flag,
    help: flag,
  },
});

const { quick = false } = values;
const [rounds] = numbersOf(values.rounds, quick ? 1 : 5);
const options = {
  tests: namesOf(values.tests, TEST_NAMES),
  pipelines: numbersOf(values.pipelines, 1, 16),
  valueSizes: numbersOf(values["value-sizes"], STANDARD_LOAD.valueBytes),
  clientCounts: numbersOf(values.clients, STANDARD_LOAD.clients),
  rounds,
  latencyRounds: Math.min(rounds, LATENCY_ROUNDS_MAX),
  seconds: numbersOf(values.seconds, 0.5)[0],
  requests: numbersOf(values.requests).at(0),
  isPrepared: values.prepared ?? false,
  keySpace: numbersOf(values["key-space"], 100_000)[0],
  keyCounts: numbersOf(values.keys, quick ? 200_000 : 1e6),
  fillKeys: numbersOf(values["fill-keys"], quick ? 500_000 : 2e6)[0],
  expireKeys: numbersOf(values["expire-keys"], quick ? 100_000 : 500_000)[0],
  saveKeys: numbersOf(values["save-keys"], quick ? 500_000 : 1e6)[0],
};

function namesOf<Name extends string>(
  list: string | undefined,
  known: readonly Name[],
): readonly Name[] {
  if (list === undefined) return known;
  const names = list.toLowerCase().split(",");
  const unknown = names.find((name) => !known.some((each) => each === name));
  if (unknown !== undefined) {
    throw new RangeError(`${unknown} is none of ${known.join(", ")}`);
  }
  return known.filter((name) => names.includes(name));
}

function numbersOf(
  list: string | undefined,
  ...otherwise: number[]
): readonly number[] {
  const numbers = list?.split(",").map(Number) ?? otherwise;
  const isWrong = (number: number) => !(number > 0 && number < Infinity);
  if (numbers.some(isWrong)) throw new RangeError(`not a number: ${list}`);
  return numbers;
}

/** AiKv, Redis, and Valkey if it is named or installed. */
function findPrograms(): Program[] {
  const required = (path: string): Program => {
    const program = findProgram(path);
    if (program === undefined) throw new Error(`${path} was not found`);
    return program;
  };
  const named = values.valkey ?? Deno.env.get("AIKV_TEST_VALKEY");
  const valkey = named === undefined
    ? findProgram(latestBinary("valkey"))
    : required(named);
  const reference = required(values.reference ?? latestBinary("redis"));
  return [
    required(values.server ?? DEFAULT_SERVER),
    reference.isAikv
      ? { ...reference, title: `Baseline ${reference.title}` }
      : reference,
    ...valkey === undefined ? [] : [valkey],
  ];
}

/** A run without figures yet. Its command does not show this machine's paths. */
function describeRun(programs: readonly Program[]): Run {
  const { cores, cpu, memoryGib, kernel, deno } = machineFacts();
  const words = Object.entries(values).map(([name, value]) => {
    if (value === true) return `--${name}`;
    const isPath = ["server", "reference", "valkey"].includes(name);
    return `--${name} ${isPath ? "PATH" : value}`;
  });
  const generator = options.isPrepared
    ? "prepared requests"
    : versionText("redis-benchmark") ?? "no redis-benchmark";
  return {
    command: ["deno task bench", ...words].join(" "),
    hardware: `${cores} cores of ${cpu} with ${memoryGib} GiB of memory`,
    software: `Linux ${kernel}, Deno ${deno}, ${generator}`,
    titles: programs.map(({ title }) => title),
    rounds,
    latencyRounds: options.latencyRounds,
  };
}

async function measure(
  part: keyof Parts,
  programs: readonly Program[],
): Promise<Parts> {
  switch (part) {
    case "throughput": {
      const isGrid = ["tests", "pipelines", "value-sizes", "clients"]
        .some((name) => name in values);
      const cases = isGrid ? throughputCases(options) : DEFAULT_CASES;
      const throughput = await withServers(
        programs,
        [],
        (servers) => measureThroughput(servers, cases, options),
      );
      return { throughput };
    }
    case "memory":
      return { memory: await measureMemory(programs, options.keyCounts) };
    case "members":
      return { members: await measureMembers(programs, options.keyCounts[0]) };
    case "latency":
      return { latency: await measureLatency(programs, options) };
    case "persistence":
      return { persistence: await measurePersistence(programs, options) };
  }
}

async function writeDocumentation(run: Run): Promise<void> {
  const generated = {
    "docs/reference/performance.md": resultsSection(run),
    "README.md": headlineBlock(run),
  };
  for (const [name, text] of Object.entries(generated)) {
    const path = `${ROOT}${name}`;
    const document = await Deno.readTextFile(path);
    await Deno.writeTextFile(path, withGenerated(document, text));
    const { success } = await new Deno.Command(Deno.execPath(), {
      args: ["fmt", "--quiet", path],
    }).output();
    if (!success) throw new Error(`deno fmt refused ${name}`);
    console.log(`Wrote ${name}`);
  }
}

async function compare(): Promise<void> {
  const parts = namesOf(values.only, PARTS);
  const programs = findPrograms();
  let run = describeRun(programs);
  const isFull = PUBLISHED_PEERS.test(run.titles.slice(1).join()) &&
    Object.keys(values).every((name) => FULL_RUN_OPTIONS.includes(name));
  const shouldWrite = values.write ?? isFull;
  console.log(resultsSection(run));
  if (!shouldWrite) {
    console.log("\nThis run does not write the documentation (see --help).");
  }
  for (const part of parts) {
    const seconds = Math.round(performance.now() / 1000);
    console.log(`\nMeasuring ${part}, ${seconds} s after the start`);
    const measured = await measure(part, programs);
    console.log(`\n${partSections(run.titles, measured).join("\n\n")}`);
    run = { ...run, ...measured };
    if (!shouldWrite) continue;
    // Saved part by part, so that --report can use a run that was interrupted.
    await Deno.mkdir(dirname(SAVED_RUN), { recursive: true });
    await Deno.writeTextFile(SAVED_RUN, `${JSON.stringify(run, null, 2)}\n`);
  }
  if (shouldWrite) await writeDocumentation(run);
}

if (values.help) console.log(USAGE);
else if (values.report) {
  await writeDocumentation(JSON.parse(await Deno.readTextFile(SAVED_RUN)));
} else await compare();
Deno.exit(0);
