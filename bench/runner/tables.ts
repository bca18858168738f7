/** Renders rows as Markdown tables. */

import { markdownTable, rate, rounded } from "./format.ts";
import {
  type Measured,
  medianOf,
  multipleOf,
  type Ratio,
  ratioOf,
  type Row,
  type SideResult,
} from "./results.ts";
import { geometricMean, spread } from "./statistics.ts";

/** The headings of the figures that code refers to. */
const HEADINGS: Readonly<Record<string, string>> = {
  perSecond: "operations/s",
  cpuUs: "server CPU, µs",
  corePercent: "server CPU, % of a core",
  etcdPercent: "etcd, % of a core",
  donePerSecond: "completed/s",
  generatorUs: "generator CPU, µs",
  p50Ms: "p50, ms",
  p99Ms: "p99, ms",
  p999Ms: "p99.9, ms",
  maxMs: "max, ms",
  stallMs: "max without CPU waits, ms",
  startMs: "start, ms",
  residentMib: "RSS, MiB",
  durationSeconds: "duration, s",
  bytesPerKey: "RSS per key, bytes",
  idleMib: "empty process, MiB",
  diskMib: "disk, MiB",
  cpuStep: "highest step of CPU time",
  memoryStep: "of memory",
  steepSteps: "steps above 2",
};

/** Every table has these figures if they were measured, since a rate alone hides its price. */
const ALWAYS_SHOWN = ["cpuUs", "p99Ms"];

export function headingOf(figure: string): string {
  return HEADINGS[figure] ?? figure;
}

function settingsText({ sides }: Measured): string {
  if (sides.every(({ setting }) => setting === undefined)) return "";
  return sides.map(({ setting }) => setting ?? "-").join(" / ");
}

/** A ratio with its range. */
function ratioText({ value, low, high }: Ratio): string {
  const range = low === high ? "" : ` (${low.toFixed(2)}–${high.toFixed(2)})`;
  return `${value.toFixed(2)}${range}`;
}

function ratiosText(row: Measured): string {
  const compare = row.fixedRate === undefined ? ratioOf : multipleOf;
  return row.sides.flatMap((side) => compare(row, side) ?? [])
    .map(ratioText).join(" / ");
}

function cell(side: SideResult, figure: string): string {
  const values = side.figures[figure];
  if (values === undefined) return "-";
  if (figure !== "perSecond") return rounded(medianOf(side, figure));
  const percent = Math.round(100 * spread(values));
  return rate(medianOf(side, figure)) +
    (values.length > 1 ? ` ±${percent}%` : "");
}

function figuresOf({ sides }: Measured): string[] {
  return [...new Set(sides.flatMap(({ figures }) => Object.keys(figures)))];
}

function cells(row: Measured, figure: string): string {
  return row.sides.map((side) => cell(side, figure)).join(" / ");
}

/** One line about a row that has just been measured. */
export function progressLine(row: Measured): string {
  const parts = figuresOf(row).slice(0, 3)
    .map((figure) => `${headingOf(figure)}: ${cells(row, figure)}`);
  const pipeline = row.pipeline ? `, pipeline ${row.pipeline}` : "";
  return [row.label + pipeline, ratiosText(row), ...parts]
    .filter((part) => part !== "").join("; ");
}

/** Some figures, such as the records that fit, are measured only once. */
function roundsOf({ sides }: Row): number {
  return Math.max(...Object.values(sides[0].figures).map((all) => all.length));
}

/** The sides and the origin of rows that differ at most in their number of rounds. */
function caption(row: Row, rounds: string, knownMachine?: string): string {
  const { sides, seconds, machine, build = "", commit, deviations } = row;
  const isTimed = seconds !== undefined && !row.isUntimed &&
    /^(perSecond|cpuUs|corePercent)$/.test(figuresOf(row)[0]);
  const titles = sides.map(({ title }) => title).join(" / ");
  return [
    titles.includes(build) ? `${titles}. ` : `${build}: ${titles}. `,
    commit === undefined ? "" : `Commit ${commit}. `,
    roundsOf(row) === 1 ? "One round" : `Medians of ${rounds} rounds`,
    isTimed ? ` of ${seconds} s` : "",
    machine === knownMachine ? "" : ` on ${machine}`,
    deviations.length === 0 ? "." : `, with ${deviations.join(", ")}.`,
  ].join("");
}

function table(
  rows: readonly Row[],
  figures: readonly string[] = [...new Set(rows.flatMap(figuresOf))],
): string {
  const shown = [...new Set([...figures, ...ALWAYS_SHOWN])];
  const columns: [string, (row: Row) => string][] = [
    ["workload", ({ label }) => label],
    ["pipeline", ({ pipeline }) => `${pipeline ?? ""}`],
    [
      rows[0].fixedRate === undefined ? "ratio" : "relative CPU time",
      ratiosText,
    ],
    ...shown.map((figure): [string, (row: Row) => string] => [
      headingOf(figure),
      (row) => figuresOf(row).includes(figure) ? cells(row, figure) : "",
    ]),
    ["tuning", settingsText],
  ];
  const used = columns.filter(([, textOf]) => rows.some(textOf));
  return markdownTable([
    used.map(([heading]) => heading),
    ...rows.map((row) => used.map(([, textOf]) => textOf(row))),
  ]);
}

/**
 * The rows of one suite: a table for each set of sides, kind of figures and origin.
 * Captions leave out `knownMachine`, and tables have only `figures`, CPU time and p99, if given.
 */
export function tablesOf(
  rows: readonly Row[],
  knownMachine?: string,
  figures?: readonly string[],
): string {
  const groups = Map.groupBy(
    rows,
    (row) => caption(row, "") + figuresOf(row)[0],
  );
  return [...groups.values()].map((group) => {
    const rounds = [...new Set(group.map(roundsOf))].sort((a, b) => a - b);
    const text = caption(group[0], rounds.join(" or "), knownMachine);
    return `${text}\n\n${table(group, figures)}`;
  }).join("\n\n");
}

/** The ratios of those rows that have one. */
export function ratiosOf(rows: readonly Measured[]): number[] {
  return rows.flatMap((row) => ratioOf(row)?.value ?? []);
}

/** The geometric mean of each group's ratios, the highest first. */
export function groupTableOf(
  rows: readonly Row[],
  knownMachine?: string,
): string {
  const compared = rows.filter((row) => ratioOf(row) !== undefined);
  if (compared.length === 0) return "No peer has these commands.";
  const meanOf = (some: readonly Row[]): number =>
    geometricMean(ratiosOf(some));
  const groups = [...Map.groupBy(compared, ({ group }) => group ?? "")]
    .sort(([, a], [, b]) => meanOf(b) - meanOf(a));
  const lines = [["all", compared] as const, ...groups].map(([name, some]) => [
    name,
    meanOf(some).toFixed(2),
    Math.min(...ratiosOf(some)).toFixed(2),
    `${ratiosOf(some).filter((ratio) => ratio < 1).length} of ${some.length}`,
  ]);
  const head = ["group", "geometric mean", "lowest", "forms below 1.0"];
  const widest = compared.reduce((a, b) =>
    b.sides.length > a.sides.length ? b : a
  );
  const text = caption(widest, `${roundsOf(widest)}`, knownMachine);
  return `${text}\n\n${markdownTable([head, ...lines])}`;
}
