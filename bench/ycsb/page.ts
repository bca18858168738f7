/** Renders the YCSB report as Markdown. `deno fmt` wraps its paragraphs afterwards. */

import { count, markdownTable, rate, rounded } from "../runner/format.ts";
import {
  type Comparison,
  type ComparisonName,
  COMPARISONS,
  failuresOf,
  LOAD_ROW,
  type Measurement,
  PARTS,
  PIPELINE,
  PIPELINED_ROW,
  type Plan,
  type Results,
  RUNTIME_MIB,
} from "./results.ts";
import { type Conformance, type Target, targetsOf } from "./targets.ts";
import {
  FIELD_BYTES,
  FIELD_COUNT,
  SCAN_LENGTH_MAX,
  WORKLOADS,
  ZIPFIAN_CONSTANT,
} from "./workloads.ts";

/** The workloads in the order of the tables and charts. */
export const ROW_NAMES: readonly string[] = [
  ...Object.keys(WORKLOADS),
  PIPELINED_ROW,
  LOAD_ROW,
];

const RECORD_BYTES = FIELD_COUNT * FIELD_BYTES;

const HEADINGS: Record<ComparisonName, string> = {
  memory: "The memory engine",
  lsm: "The LSM engine",
  cluster: "Three nodes",
};

const SETUPS: Record<ComparisonName, (plan: Plan) => string> = {
  memory: () => "Persistence is off, and all other options are the defaults.",
  lsm: ({ records, maxmemoryMib = NaN }) =>
    `Their values take ${
      count(records * RECORD_BYTES / 2 ** 20)
    } MiB, and AiKv's
    \`maxmemory\` is ${
      count(maxmemoryMib)
    } MiB. Its runtime can exceed that, so Kvrocks
    gets ${
      count(maxmemoryMib + RUNTIME_MIB)
    } MiB, half as block cache and half as write
    buffers. Both
    log every write before they reply, and neither waits for \`fsync\`. Kvrocks has
    one worker, as AiKv has one thread for commands. The files are in the page cache,
    so the device is not measured.`,
  cluster: () =>
    `Each cluster has three masters, without replicas or persistence. Clients send
    each command to the node that owns its key, and one node holds the whole index.
    CPU time and memory are those of all nodes together. With fewer than four cores,
    nodes and load generator compete, so compare the CPU time.`,
};

const INTRODUCTION = `# YCSB report

<!-- Written by deno task ycsb. The text is in bench/ycsb/page.ts. -->

AiKv beside Redis, Valkey and Kvrocks under [workloads A to F](#workloads) of the
Yahoo! Cloud Serving Benchmark (YCSB), and against its [targets](#targets).
[Performance](performance.md) has application workloads and single commands. In the charts,
bars are scaled within each workload.`;

function workloadsSection(): string {
  const rows = Object.entries(WORKLOADS).map((
    [name, { mix, distribution }],
  ) => [
    name,
    mix.map(([operation, share]) => `${share * 100}% ${operation}`).join(", "),
    distribution,
  ]);
  return `## Workloads

A record is a hash of ${FIELD_COUNT} fields of ${FIELD_BYTES} random bytes. The
workloads are YCSB's core workloads with its defaults, and the commands are those of
its Redis binding. The clients are AiKv's own, in \`bench/ycsb\`, and run on the load generator of \`deno task bench\`.

${markdownTable([["workload", "operations", "choice of records"], ...rows])}

${
    markdownTable([
      ["operation", "commands, each sent after the reply to the one before"],
      ["read", "`HGETALL`"],
      ["update", "`HMSET` of one field"],
      [
        "insert",
        "`HMSET` of all fields, then `ZADD` to one sorted set, the index",
      ],
      [
        "scan",
        `\`ZRANGEBYSCORE\` of 1 to ${SCAN_LENGTH_MAX} keys (uniform), then \`HGETALL\` of each`,
      ],
      ["read-modify-write", "`HGETALL`, then `HMSET` of one field"],
    ])
  }

"Zipfian" is YCSB's scrambled Zipfian distribution with the constant
${ZIPFIAN_CONSTANT}, over the loaded records. "Latest" is Zipfian by age, with the
newest record the most popular.

YCSB does not pipeline. In the two further rows, each connection has ${PIPELINE}
operations in flight: "${PIPELINED_ROW}" is workload A, and "${LOAD_ROW}" inserts
the records and is measured once.`;
}

const METHOD = `## Method

- The servers of a table run side by side on loopback. Each is loaded once, and then
  runs A, B, C, F, D and E. Unlike in YCSB's recommended sequence, the records that
  D inserts stay for E.
- After one round of warm-up (four before the first workload), the servers take turns, and the one that goes first
  changes each round. Throughput and p99 are medians of the rounds.
- Latency is that of a whole operation. Each client waits for its reply before it
  sends again (a closed loop), so p99 includes the wait behind the other clients, and
  a stall counts once per client.
- CPU time is the user and system time of all of a server's threads during all
  rounds, including the compactions that they leave behind. Short rounds can end
  before a store's next flush or compaction, and one that starts late can slow the
  other server's round; use \`--seconds\` for a steady state.
- The generator is one thread with one \`epoll\` loop. Where its CPU time is near a
  server's, it limits the rate too, and the server's CPU time is the better guide.
- Every reply is checked. A record must have all fields, each with its length and a
  stamp of its key and field name; a stale value would pass. A scan must return the
  right number of keys, in order. An operation that gets an error, no record or a wrong
  reply is counted as failed, and not as throughput.`;

function runningSection(results: Results): string {
  const runs = Map.groupBy(
    PARTS.filter((part) => results[part] !== undefined),
    (part) => `\`${results[part]?.command}\`, on ${results[part]?.machine}`,
  );
  return `## Running the benchmark

The task needs Linux 5.11 with glibc 2.35, and should have the machine to itself. Its
defaults are sized for about seven minutes on two cores. It rewrites this page.

\`\`\`sh
export AIKV_TEST_REDIS_8=/path/to/redis-server AIKV_TEST_VALKEY=/path/to/valkey-server
deno task ycsb --kvrocks /path/to/kvrocks
deno task ycsb --only lsm --records 5000000 --maxmemory-mib 1024 --seconds 30
\`\`\`

[The saved results](ycsb/results.json) keep the parts that a run leaves out.
\`--out DIR\` writes elsewhere, and \`--help\` lists the other options.

${
    [...runs].map(([run, parts]) => `- Source of ${parts.join(", ")}: ${run}.`)
      .join("\n")
  }`;
}

function failuresText(measurement: Measurement): string {
  if (failuresOf(measurement) === 0) return "0";
  const { errors, misses, wrong } = measurement;
  return `**${count(errors)} errors, ${count(misses)} misses, ${
    count(wrong)
  } wrong**`;
}

function comparisonTable({ titles, rows }: Comparison): string {
  return markdownTable([
    [
      "workload",
      "server",
      "ops/s",
      "p99, ms",
      "CPU µs",
      "generator's CPU µs",
      "failed",
    ],
    ...ROW_NAMES.flatMap((name) =>
      rows[name].map((measurement, side) => [
        side === 0 ? name : "",
        titles[side],
        rate(measurement.perSecond),
        rounded(measurement.p99Ms),
        rounded(measurement.cpuUs),
        rounded(measurement.generatorCpuUs),
        failuresText(measurement),
      ])
    ),
  ]);
}

function comparisonSection(name: ComparisonName, results: Results): string {
  const heading = `## ${HEADINGS[name]}`;
  const comparison = results[name];
  if (comparison === undefined) {
    return `${heading}\n\nNot measured. Run \`deno task ycsb --only ${name}\`.`;
  }
  const { plan, titles, peakMib } = comparison;
  const peaks = titles.map((title, side) =>
    `${title}, ${count(peakMib[side])} MiB`
  );
  return `${heading}

${count(plan.clients)} clients work on ${count(plan.records)} records.
${SETUPS[name](plan)} Rounds: ${plan.rounds} of ${plan.seconds} s.

![Throughput, p99 latency and CPU time of ${
    titles.join(", ")
  }](ycsb/${name}.svg)

${comparisonTable(comparison)}

Peak resident memory: ${peaks.join("; ")}.`;
}

function targetsSection(targets: readonly Target[]): string {
  const rows = targets.flatMap(({ goal, findings }) =>
    findings.length === 0
      ? [[goal, "", "not measured", ""]]
      : findings.map(({ text, basis, isMet }, index) => [
        index === 0 ? goal : "",
        text,
        basis,
        isMet ? "met" : "**missed**",
      ])
  );
  return `## Targets

${markdownTable([["target", "result", "basis", "verdict"], ...rows])}

${targets.map(({ goal, method }) => `- **${goal}.** ${method}`).join("\n")}`;
}

/** The whole page. It expects the charts and the saved results in the folder `ycsb`. */
export function pageOf(results: Results, conformance: Conformance): string {
  const sections = [
    INTRODUCTION,
    ...COMPARISONS.map((name) => comparisonSection(name, results)),
    workloadsSection(),
    METHOD,
    runningSection(results),
    targetsSection(targetsOf(results, conformance)),
  ];
  return `${sections.join("\n\n").replace(/\n +/g, " ")}\n`;
}
