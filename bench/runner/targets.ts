/** The project's performance targets, held against whatever has been measured. */

import { STEP_AIM } from "../suites/sweep/steps.ts";
import { markdownTable, rounded } from "./format.ts";
import {
  fasterPeer,
  medianOf,
  multipleOf,
  ratioOf,
  type Row,
} from "./results.ts";
import { geometricMean } from "./statistics.ts";
import { ratiosOf } from "./tables.ts";

const MB_PER_MIB = 2 ** 20 / 1e6;
/** Less disk space counts as this much, because a nearly empty store is mostly its manifest. */
const DISK_MIB_MIN = 0.25;

/** One target and its result. */
export interface Verdict {
  /** A required target is a promise; the others are aims. */
  readonly isRequired: boolean;
  readonly target: string;
  readonly value: number;
  readonly isMet: boolean;
}

/** A verdict, or none if the value was not measured. */
function verdict(
  kind: "required" | "aim",
  name: string,
  value: number | undefined,
  relation: "≥" | "≤" | "<",
  bound: number,
): Verdict[] {
  if (value === undefined || !Number.isFinite(value)) return [];
  return [{
    isRequired: kind === "required",
    target: `${name} ${relation} ${bound.toLocaleString("en")}`,
    value,
    isMet: {
      "≥": value >= bound,
      "≤": value <= bound,
      "<": value < bound,
    }[relation],
  }];
}

function settings(all: readonly Row[]): Verdict[] {
  const rows = all.filter(({ pipeline }) => pipeline === 16);
  const [plain] = ratiosOf(rows.filter(({ workload }) => workload === "plain"));
  return rows.flatMap((row) => {
    const ratio = ratioOf(row)?.value ?? NaN;
    const name = `settings, ${row.workload}`;
    if (row.workload === "no-lane") return verdict("aim", name, ratio, "≥", 1);
    const share = row.workload === "plain" ? NaN : ratio / plain;
    return [
      ...verdict("required", name, ratio, "≥", 1.3),
      ...verdict("required", `${name}, relative to plain`, share, "≥", 0.85),
    ];
  });
}

function applications(all: readonly Row[]): Verdict[] {
  return [[16, 1, 1.5], [1, 0.95, 1.1]].flatMap(([depth, least, mean]) => {
    const rows = all.filter(({ pipeline }) => pipeline === depth);
    const nameOf = (row: Row): string => `${row.workload}, pipeline ${depth}`;
    const tailOf = (row: Row): number =>
      medianOf(row.sides[0], "p999Ms") / medianOf(fasterPeer(row), "p999Ms");
    const meanName = `geometric mean of ${rows.length}, pipeline ${depth}`;
    return [
      ...rows.flatMap((row) =>
        verdict("required", nameOf(row), ratioOf(row)?.value, "≥", least)
      ),
      ...verdict("aim", meanName, geometricMean(ratiosOf(rows)), "≥", mean),
      ...rows.flatMap((row) =>
        verdict("aim", `${nameOf(row)}, relative p99.9`, tailOf(row), "≤", 1)
      ),
    ];
  });
}

/** CPU time as a multiple of the better peer's. */
function relativeCpu(
  kind: "required" | "aim",
  row: Row,
  bound: number | undefined,
): Verdict[] {
  if (bound === undefined) return [];
  const name = `${row.label}, relative CPU time`;
  return verdict(kind, name, multipleOf(row)?.value, "≤", bound);
}

function rates(rows: readonly Row[]): Verdict[] {
  const required: Readonly<Record<string, number>> = {
    "get-set-200": 1.4,
    "get-set-1000": 1.2,
    "get-set-10000": 1.05,
    "info-memory": 2,
    "info": 2,
  };
  return rows.flatMap((row) => {
    const { workload, label, sides } = row;
    const own = (figure: string): number => medianOf(sides[0], figure);
    if (workload === "idle-connections") {
      const name = `${label}, % of a core`;
      return verdict("required", name, own("corePercent"), "≤", 2);
    }
    if (workload === "start") {
      return verdict("aim", `${label}, p99 in ms`, own("p99Ms"), "≤", 2);
    }
    if (/^(tls|connect)$/.test(workload)) return relativeCpu("aim", row, 1);
    const verdicts = relativeCpu("required", row, required[workload]);
    if (!/^(get-set|common)-/.test(workload)) return verdicts;
    const tail = own("p99Ms") / medianOf(fasterPeer(row), "p99Ms");
    return [
      ...verdicts,
      ...relativeCpu("aim", row, 0.9),
      ...verdict("aim", `${label}, relative p99`, tail, "≤", 1),
    ];
  });
}

function libraries(rows: readonly Row[]): Verdict[] {
  return rows.flatMap((row) => [
    ...relativeCpu("required", row, 1.6),
    ...relativeCpu("aim", row, 1),
  ]);
}

function commands(rows: readonly Row[]): Verdict[] {
  const ratios = ratiosOf(rows);
  const name = `${ratios.length} command forms`;
  return [
    ...verdict("aim", `${name}, lowest`, Math.min(...ratios), "≥", 0.9),
    ...verdict("aim", `${name}, mean`, geometricMean(ratios), "≥", 1.4),
    ...["transactions", "scripting", "pubsub"].flatMap((group) => {
      const some = ratiosOf(rows.filter((row) => row.group === group));
      return verdict("aim", `${group}, mean`, geometricMean(some), "≥", 1.2);
    }),
  ];
}

/** AiKv's figure in a row, and that of the side with this title. */
function pair(row: Row, title: RegExp, figure: string): [number, number] {
  const other = row.sides.find((side) => title.test(side.title));
  return [medianOf(row.sides[0], figure), medianOf(other, figure)];
}

/** The aim for a figure as a multiple of the last side's, which is the peer. */
function relativeCost(
  { label, pipeline, sides }: Row,
  bound: number,
  figure: "cpuUs" | "p50Ms" = "cpuUs",
): Verdict[] {
  if (sides.length < 2) return [];
  const depth = pipeline === undefined ? "" : `, pipeline ${pipeline}`;
  const name = figure === "cpuUs" ? "CPU time" : "median latency";
  const value = medianOf(sides[0], figure) / medianOf(sides.at(-1), figure);
  return verdict(
    "aim",
    `${label}${depth}, relative ${name}`,
    value,
    "≤",
    bound,
  );
}

function replicas(rows: readonly Row[]): Verdict[] {
  return rows.flatMap((row) => {
    const { workload, label, fixedRate, sides: [own] } = row;
    if (workload.startsWith("one-client")) {
      return relativeCost(row, 1.3, "p50Ms");
    }
    if (fixedRate !== 0) return relativeCost(row, fixedRate ? 2 : 1.2);
    const nodes = medianOf(own, "corePercent") -
      (medianOf(own, "etcdPercent") || 0);
    return verdict("aim", `${label}, nodes' % of a core`, nodes, "<", 4.5);
  });
}

function shards(rows: readonly Row[]): Verdict[] {
  const bounds: Readonly<Record<string, number>> = { mget: 1.2, mset: 4 };
  return rows.filter(({ workload }) => workload !== "one-client")
    .flatMap((row) => relativeCost(row, bounds[row.workload] ?? 1));
}

/** CPU time as a multiple of one server's or, for direct clients, of Redis Cluster's. */
function forwarding(rows: readonly Row[]): Verdict[] {
  const bounds = { mget: 5, mset: 8, bullmq: 4, direct: 1 };
  return Object.entries(bounds).flatMap(([name, bound]) =>
    rows.filter(({ workload }) => workload.startsWith(name)).flatMap((row) =>
      relativeCost(row, bound)
    )
  );
}

function startup(rows: readonly Row[]): Verdict[] {
  return rows.filter(({ workload }) => workload === "idle").flatMap((row) => {
    const [ms, floorMs] = pair(row, /^Deno/, "startMs");
    const [mib, floorMib] = pair(row, /^Deno/, "residentMib");
    const beyondMb = (mib - floorMib) * MB_PER_MIB;
    return [
      ...verdict("aim", "start, relative to Deno's", ms / floorMs, "≤", 3),
      ...verdict("aim", "idle MB beyond Deno's", beyondMb, "≤", 25),
    ];
  });
}

function memory(rows: readonly Row[]): Verdict[] {
  return rows.filter(({ label }) => label.startsWith("2,000,000 "))
    .flatMap((row) => {
      const [ours, theirs] = pair(row, /^Redis/, "residentMib");
      const name = `RSS with ${row.label}, relative to Redis's`;
      return verdict("aim", name, ours / theirs, "≤", 1);
    });
}

function compression(rows: readonly Row[]): Verdict[] {
  return rows.flatMap(({ workload, label, sides }) => {
    const [own, plain] = sides;
    const ofPeers = (figure: string): number[] =>
      sides.filter(({ isPeer }) => isPeer).map((side) =>
        medianOf(side, figure)
      );
    const read = "read, µs";
    if (workload === "random") {
      const ratio = medianOf(own, read) / medianOf(plain, read);
      return verdict(
        "required",
        `${label}, CPU time relative to no compression`,
        ratio,
        "≤",
        1.1,
      );
    }
    if (workload !== "packages" || ofPeers(read).length === 0) return [];
    const records = medianOf(own, "records") / Math.max(...ofPeers("records"));
    const cpu = medianOf(own, read) / Math.min(...ofPeers(read));
    const extraUs = medianOf(own, "cold read, µs") -
      medianOf(own, "hot read, µs");
    return [
      ...verdict(
        "required",
        `${label}, records relative to the better peer`,
        records,
        "≥",
        2,
      ),
      ...verdict(
        "required",
        `${label}, CPU time relative to the better peer`,
        cpu,
        "≤",
        1.1,
      ),
      ...verdict(
        "aim",
        `${label}, records relative to the better peer`,
        records,
        "≥",
        3,
      ),
      ...verdict(
        "aim",
        `${label}, cold read less hot read, µs`,
        extraUs,
        "≤",
        3,
      ),
    ];
  });
}

/** The figures of the last round, as multiples of the third round's: for CPU time, of the cheaper one. */
function aging(rows: readonly Row[]): Verdict[] {
  const figures = [
    ["RSS", "residentMib", 0],
    ["disk", "diskMib", DISK_MIB_MIN],
    ["CPU time", "cpuUs", 0],
  ] as const;
  return rows.flatMap(({ label, sides }) =>
    figures.flatMap(([name, figure, least]) => {
      const values = sides.map((side) =>
        Math.max(least, medianOf(side, figure))
      );
      const last = values.pop()!;
      const third = figure === "cpuUs" ? Math.min(...values) : values[0];
      const target = `${label}, ${name} relative to the third round`;
      return verdict("required", target, last / third, "≤", 1.2);
    })
  );
}

/** The highest step of all workloads. */
function sweep(rows: readonly Row[]): Verdict[] {
  const steps = rows.flatMap(({ sides: [side] }) =>
    ["cpuStep", "memoryStep"].map((figure) => medianOf(side, figure))
  );
  const name = `${rows.length} sweeps, highest step`;
  return [
    ...verdict("required", name, Math.max(...steps), "≤", 4),
    ...verdict("aim", name, Math.max(...steps), "≤", STEP_AIM),
  ];
}

/** The targets that the project was founded with. */
function ycsb(rows: readonly Row[]): Verdict[] {
  return rows.flatMap(({ workload, label, sides: [side] }) => {
    const own = (figure: string): number => medianOf(side, figure);
    const name = `Workload ${label}, operations/s on`;
    if (workload === "memory" && label === "A") {
      return verdict("aim", `${name} one node`, own("perSecond"), "≥", 220_000);
    }
    if (workload === "cluster" && label.startsWith("A")) {
      const projected = 1e6 / (own("cpuUs") * own("busiestShare"));
      return [
        ...verdict(
          "aim",
          `${name} three nodes`,
          own("perSecond"),
          "≥",
          420_000,
        ),
        ...verdict(
          "aim",
          `${name} three nodes, projected`,
          projected,
          "≥",
          420_000,
        ),
      ];
    }
    if (workload === "migration") {
      return verdict("aim", `${label}, s`, own("durationSeconds"), "<", 25);
    }
    if (workload === "failover") {
      const longest = Math.max(...side.figures.durationSeconds);
      return verdict("aim", `${label}, longest, s`, longest, "<", 10);
    }
    if (workload === "lag") {
      return verdict("aim", `${label}, p99.9, ms`, own("p999Ms"), "<", 50);
    }
    if (workload !== "capacity" || own("bytesPerKey") <= 0) return [];
    const gb = own("bytesPerKey") + own("idleMib") * MB_PER_MIB / 1000;
    return verdict("aim", "A billion keys, projected, GB", gb, "<", 120);
  });
}

/** The verdicts that these rows allow, the required ones first. */
export function verdictsOf(rows: readonly Row[]): Verdict[] {
  const checks = {
    settings,
    applications,
    rates,
    libraries,
    commands,
    forwarding,
    replicas,
    shards,
    startup,
    memory,
    compression,
    aging,
    sweep,
    ycsb,
  };
  return Object.entries(checks)
    .flatMap(([name, check]) => check(rows.filter((row) => row.suite === name)))
    .sort((a, b) => Number(b.isRequired) - Number(a.isRequired));
}

export function verdictTable(verdicts: readonly Verdict[]): string {
  return markdownTable([
    ["kind", "target", "result", "verdict"],
    ...verdicts.map(({ isRequired, target, value, isMet }) => [
      isRequired ? "required" : "aim",
      target,
      rounded(value),
      isMet ? "pass" : "MISS",
    ]),
  ]);
}
