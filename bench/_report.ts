/** Renders the results of `deno task bench` as Markdown. */

import type { Row } from "./_comparison.ts";
import type { PersistenceResult } from "./_persistence.ts";
import { formatRate, markdownTable } from "./_statistics.ts";
import { caseName, STANDARD_LOAD, type ThroughputRow } from "./_throughput.ts";

/** The figures of each part; a part that did not run is undefined. */
export interface Parts {
  readonly throughput?: readonly ThroughputRow[];
  readonly memory?: readonly Row[];
  readonly members?: readonly Row[];
  readonly latency?: readonly Row[];
  readonly persistence?: PersistenceResult;
}

/** One run, as it is saved. */
export interface Run extends Parts {
  readonly command: string;
  readonly hardware: string;
  readonly software: string;
  /** Names and versions of the servers, in the order of a row's figures. */
  readonly titles: readonly string[];
  readonly rounds: number;
  readonly latencyRounds: number;
}

/** The name of a figure, its heading, and how it is written. */
type Column = readonly [string, string, (value: number) => string];

const fixed = (digits: number) => (value: number) => value.toFixed(digits);

const SPEED: readonly Column[] = [
  ["perSecond", "requests/s", formatRate],
  ["cpuUs", "CPU µs", fixed(2)],
];
const STRINGS: readonly Column[] = [
  ["usedBytes", "used_memory per key", fixed(1)],
  ["residentBytes", "RSS per key", fixed(1)],
  ["idleMib", "RSS when empty, MiB", fixed(1)],
];
const COLLECTIONS: readonly Column[] = [
  ["smallBytes", "per small key", fixed(0)],
  ["largeBytes", "per element", fixed(1)],
];
const LATENCY: readonly Column[] = [
  ["p50Ms", "p50", fixed(3)],
  ["p99Ms", "p99", fixed(2)],
  ["p999Ms", "p99.9", fixed(2)],
  ["maxMs", "max", fixed(1)],
  ["stallMs", "max without CPU waits", fixed(1)],
  ["seconds", "duration, s", fixed(1)],
];
const SAVING: readonly Column[] = [
  ...LATENCY,
  ["growthPercent", "memory growth, %", fixed(1)],
];

/** The generated section of `docs/reference/performance.md`. */
export function resultsSection(run: Run): string {
  return [
    `- Command: \`${run.command}\`\n` +
    `- Servers: ${run.titles.join(", ")}\n` +
    `- Hardware: ${run.hardware}\n` +
    `- Software: ${run.software}\n` +
    `- Rounds: ${run.rounds} for throughput, ${run.latencyRounds} for latency`,
    ...partSections(run.titles, run),
  ].join("\n\n");
}

/** A heading and a table for each kind of figure in these parts. */
export function partSections(
  titles: readonly string[],
  { throughput = [], memory, members, latency, persistence }: Parts,
): string[] {
  const wide = sideBySide.bind(null, titles);
  const long = rowPerServer.bind(null, titles);
  const depths = new Set(throughput.map(({ pipeline }) => pipeline));
  const sections = [
    ...[...depths].map((depth) => [
      depth === 1
        ? "Throughput without pipelining"
        : `Throughput with pipelines of ${depth}`,
      wide(throughput.filter(({ pipeline }) => pipeline === depth), SPEED),
    ]),
    memory && ["Memory of strings, in bytes", long(memory, STRINGS)],
    members && ["Memory of collections, in bytes", wide(members, COLLECTIONS)],
    latency && ["Latency, in milliseconds", long(latency, LATENCY)],
    persistence &&
    ["Throughput with an append-only file", wide(persistence.speed, SPEED)],
    persistence && [
      "Latency during a snapshot, in milliseconds",
      long(persistence.saving, SAVING),
    ],
  ];
  return sections.filter((section) => section !== undefined)
    .map(([heading, table]) => `### ${heading}\n\n${table}`);
}

/** The generated block of the README: AiKv's figures as multiples of its peers'. */
export function headlineBlock(run: Run): string {
  const speed = (test: string, pipeline: number, clients: number) =>
    run.throughput?.find((row) =>
      row.pipeline === pipeline &&
      row.name === caseName({ ...STANDARD_LOAD, test, clients })
    );
  const lines = [
    ["Pipelined SET, requests per second", speed("set", 16, 50), "perSecond"],
    ["Pipelined GET, requests per second", speed("get", 16, 50), "perSecond"],
    [
      "GET without pipelining, 50 clients, CPU time per request",
      speed("get", 1, 50),
      "cpuUs",
    ],
    [
      "GET without pipelining, 500 clients, CPU time per request",
      speed("get", 1, 500),
      "cpuUs",
    ],
    [
      "Memory per additional small string key (RSS)",
      run.memory?.[0],
      "residentBytes",
    ],
  ] as const;
  const rows = lines.flatMap(([name, row, figure]) => {
    if (row === undefined) return [];
    const [aikv, ...peers] = row.figures.map((figures) => figures[figure]);
    const better = figure === "perSecond" ? "higher" : "lower";
    const ratios = peers.map((peer) => `${(aikv / peer).toFixed(2)}×`);
    return [[name, ...ratios, better]];
  });
  const heading = ["AiKv relative to", ...run.titles.slice(1), "better is"];
  return [
    markdownTable([heading, ...rows]),
    ...run.memory === undefined ? [] : [totalMemory(run.titles, run.memory[0])],
    `Measured on ${run.hardware}.`,
  ].join("\n\n");
}

/** The cost per key leaves out the empty process, which is much larger for AiKv. */
function totalMemory(titles: readonly string[], row: Row): string {
  const sizes = row.figures.map(({ totalMib }, server) =>
    `${Math.round(totalMib)} MiB in ${titles[server].split(" ")[0]}`
  ).join(", ");
  return `With the base cost of the process, ${row.name} take ${sizes}.`;
}

/**
 * The document with another text between its markers.
 * @throws {Error} when it lacks them
 */
export function withGenerated(document: string, text: string): string {
  const beginMarker = "<!-- bench:begin (written by deno task bench) -->";
  const begin = document.indexOf(beginMarker);
  const end = document.indexOf("<!-- bench:end -->");
  if (begin < 0 || end < begin) throw new Error("no generated section");
  return `${document.slice(0, begin)}${beginMarker}\n\n${text}\n\n` +
    document.slice(end);
}

/** A missing figure is NaN, or null once the run has been saved as JSON. */
function cell(row: Row, server: number, [name, , format]: Column): string {
  const value = row.figures[server][name];
  return Number.isFinite(value) ? format(value) : "";
}

function sideBySide(
  titles: readonly string[],
  rows: readonly Row[],
  columns: readonly Column[],
): string {
  const names = titles.map((title) => title.split(" ")[0]);
  return markdownTable([
    ["", ...columns.flatMap(([, text]) => names.map((n) => `${n} ${text}`))],
    ...rows.map((row) => [
      row.name,
      ...columns.flatMap((column) => names.map((_, i) => cell(row, i, column))),
    ]),
  ]);
}

function rowPerServer(
  titles: readonly string[],
  rows: readonly Row[],
  columns: readonly Column[],
): string {
  return markdownTable([
    ["", "server", ...columns.map(([, heading]) => heading)],
    ...rows.flatMap((row) =>
      titles.map((title, server) => [
        server === 0 ? row.name : "",
        title.split(" ")[0],
        ...columns.map((column) => cell(row, server, column)),
      ])
    ),
  ]);
}
