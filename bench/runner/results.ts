/** Results, as they are compared, saved and merged. */

import { dirname } from "node:path";
import { median } from "./statistics.ts";

const SAVED_DIGITS = 5;

/** The values of one measurement. A name is a column's heading, or a key of `HEADINGS`. */
export type Figures = Readonly<Record<string, number>>;

/** One of the things that a row compares. */
export interface Side {
  readonly title: string;
  /** Ratios are relative to the faster peer. */
  readonly isPeer: boolean;
}

/** A side with the value of each figure in each round. */
export interface SideResult extends Side {
  /** The setting with which a peer was faster than with its default. */
  readonly setting?: string;
  readonly figures: Readonly<Record<string, readonly number[]>>;
}

/** One line of a table. */
export interface Measured {
  readonly label: string;
  readonly pipeline?: number;
  /** The operations per second that were offered, if the row compares costs at a fixed rate. */
  readonly fixedRate?: number;
  /** Whether its rounds ended with their work, although those of its suite have a fixed length. */
  readonly isUntimed?: boolean;
  /** Rows with a group are published as one line per group. */
  readonly group?: string;
  readonly sides: readonly SideResult[];
}

/** A line with its origin. */
export interface Row extends Measured {
  readonly suite: string;
  readonly workload: string;
  /** The workload's position in its suite. */
  readonly position: number;
  /** The server measured, such as "AiKv 0.5.0". Without it, the first side's title says so. */
  readonly build?: string;
  /** The commits of that server and of the baseline, with `-dirty` for changed sources. */
  readonly commit?: string;
  readonly baselineCommit?: string;
  readonly machine: string;
  readonly rounds: number;
  readonly seconds?: number;
  /** The ways in which its run differed from one that can be published. */
  readonly deviations: readonly string[];
}

/** The median of a figure; NaN if the side lacks it. */
export function medianOf(side: SideResult | undefined, figure: string): number {
  return median(side?.figures[figure] ?? []);
}

/** A side's speed in each round: its rate, or else the inverse of its CPU time. */
function speedsOf({ figures }: SideResult): readonly number[] {
  const costs = figures.cpuUs ?? figures.corePercent ?? [];
  return figures.perSecond ?? costs.map((cost) => 1 / cost);
}

/** The peer with the highest median speed, if the row has one and measures speed. */
export function fasterPeer({ sides }: Measured): SideResult | undefined {
  return sides.filter((side) => side.isPeer && speedsOf(side).length > 0)
    .sort((a, b) => median(speedsOf(b)) - median(speedsOf(a)))[0];
}

/** A ratio of medians, and the range of the same ratio in single rounds. */
export interface Ratio {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** A side's speed relative to the faster peer's; by default that of the first side. */
export function ratioOf(
  row: Measured,
  side: SideResult = row.sides[0],
): Ratio | undefined {
  const peer = fasterPeer(row);
  if (peer === undefined || side.isPeer) return undefined;
  const [ours, theirs] = [speedsOf(side), speedsOf(peer)];
  const ratios = ours.map((speed, round) => speed / theirs[round]);
  const value = median(ours) / median(theirs);
  return { value, low: Math.min(...ratios), high: Math.max(...ratios) };
}

/** A side's CPU time as a multiple of the better peer's, in a row at a fixed rate. */
export function multipleOf(
  row: Measured,
  side?: SideResult,
): Ratio | undefined {
  const ratio = ratioOf(row, side);
  return ratio &&
    { value: 1 / ratio.value, low: 1 / ratio.high, high: 1 / ratio.low };
}

/**
 * The rows of both, sorted. A newer row replaces an older one of the same measurement, and
 * those of its workload and depth from another commit, whose labels may have been different.
 */
export function merge(older: readonly Row[], newer: readonly Row[]): Row[] {
  const runOf = (row: Row): string =>
    JSON.stringify([row.suite, row.workload, row.pipeline]);
  const commits = new Map(newer.map((row) => [runOf(row), row.commit]));
  const kept = older.filter((row) =>
    !commits.has(runOf(row)) || commits.get(runOf(row)) === row.commit
  );
  const rows = new Map(
    [...kept, ...newer].map((row) => [runOf(row) + row.label, row]),
  );
  return [...rows.values()].sort((a, b) =>
    a.suite.localeCompare(b.suite) || (b.pipeline ?? 0) - (a.pipeline ?? 0) ||
    a.position - b.position
  );
}

/** The saved rows; undefined if there is no such file. */
export async function readRows(path: string): Promise<Row[] | undefined> {
  try {
    const rows: Row[] = JSON.parse(await Deno.readTextFile(path));
    const isRow = (row: Row | null): boolean =>
      typeof row?.suite === "string" &&
      [row.sides, row.deviations].every(Array.isArray);
    if (Array.isArray(rows) && rows.every(isRow)) return rows;
    throw new Error("it has no results of deno task bench");
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw new Error(`cannot read ${path}: ${(error as Error).message}`);
  }
}

/** Merges rows into a file, with one line for each. */
export async function saveRows(
  path: string,
  rows: readonly Row[],
): Promise<void> {
  const lines = merge(await readRows(path) ?? [], rows).map((row) =>
    JSON.stringify(
      row,
      (_, value) =>
        typeof value === "number"
          ? Number(value.toPrecision(SAVED_DIGITS))
          : value,
    )
  );
  await Deno.mkdir(dirname(path), { recursive: true });
  await Deno.writeTextFile(path, `[\n${lines.join(",\n")}\n]\n`);
}
