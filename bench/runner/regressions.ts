/**
 * Finds the rows in which AiKv is worse than the baseline.
 *
 * Both are measured in each round, so the logarithm of their ratio cancels the machine's
 * drift. The first run only selects suspects: among hundreds of rows some look bad by
 * chance, and all rounds of one process share its compiled code and memory layout. The
 * verdict therefore rests on further runs with new processes, each of which is one sample.
 * They stop early for a figure that can hardly turn out worse (stopping for futility).
 */

import type { Accepted } from "../accepted_regressions.ts";
import { markdownTable, rounded } from "./format.ts";
import { BASELINE_TITLE } from "./lineup.ts";
import type { Row } from "./results.ts";
import { mean, standardError } from "./statistics.ts";
import { headingOf } from "./tables.ts";

const TOLERANCE_PERCENT = 5;
/** The first run clears a row that is so many standard errors within the tolerance. */
const CLEARING_ERRORS = 2;
/** A figure is cleared as soon as so many runs are within the tolerance. */
const CLEARING_RUNS = 2;
const REPEATS = 6;
/** Student's t for a 95% confidence interval, with REPEATS - 1 degrees of freedom. */
const STUDENT_T = 2.571;
/** The figures that are better when lower. Percentiles of latency are too noisy to judge. */
const COSTS =
  /^(cpuUs|corePercent|startMs|stallMs|residentMib|RSS per .*)$|, (µs|s|MiB)$/;

/** A figure that may be worse than the baseline's. A rate counts as time per operation. */
export interface Finding {
  readonly row: string;
  readonly figure: string;
  readonly percent: number;
  readonly lowPercent: number;
  readonly highPercent: number;
  readonly verdict: "worse" | "accepted" | "unclear";
  readonly reason?: string;
}

export function nameOf({ suite, workload, label, pipeline }: Row): string {
  const parts = [suite, workload, label, pipeline && `pipeline ${pipeline}`];
  return [...new Set(parts)].filter(Boolean).join(": ");
}

function percentOf(logRatio: number): number {
  return 100 * Math.expm1(logRatio);
}

/** For each figure that can be judged, the logarithm of each round's cost relative to the baseline. */
export function logRatiosOf({ sides }: Row): Map<string, number[]> {
  const baseline = sides.find(({ title }) => title.startsWith(BASELINE_TITLE));
  const ratios = new Map<string, number[]>();
  for (const [figure, own] of Object.entries(sides[0].figures)) {
    const sign = figure === "perSecond" ? -1 : Number(COSTS.test(figure));
    const other = baseline?.figures[figure];
    if (sign === 0 || other === undefined) continue;
    const logs = own.map((value, round) =>
      sign * (Math.log(value) - Math.log(other[round]))
    );
    if (logs.every(Number.isFinite)) ratios.set(figure, logs);
  }
  // At a fixed rate, the two say the same.
  if (ratios.has("cpuUs")) ratios.delete("corePercent");
  return ratios;
}

function suspectFiguresOf(row: Row): string[] {
  return [...logRatiosOf(row)].filter(([, logs]) =>
    percentOf(mean(logs) + CLEARING_ERRORS * standardError(logs)) >
    TOLERANCE_PERCENT
  ).map(([figure]) => figure);
}

/** The logarithm of a figure's relative cost in each run of a row. */
function samplesOf(
  row: string,
  figure: string,
  runs: readonly Row[],
): number[] {
  return runs.filter((each) => nameOf(each) === row)
    .map((each) => mean(logRatiosOf(each).get(figure) ?? []))
    .filter(Number.isFinite);
}

function openFiguresOf(row: Row, repeated: readonly Row[]): string[] {
  return suspectFiguresOf(row).filter((figure) =>
    samplesOf(nameOf(row), figure, [row, ...repeated])
      .filter((sample) => percentOf(sample) <= TOLERANCE_PERCENT).length <
    CLEARING_RUNS
  );
}

function judge(
  row: string,
  figure: string,
  repeated: readonly Row[],
  accepted: readonly Accepted[],
): Finding {
  const samples = samplesOf(row, figure, repeated);
  const margin = samples.length === REPEATS
    ? STUDENT_T * standardError(samples)
    : NaN;
  const [lowPercent, percent, highPercent] = [-margin, 0, margin]
    .map((offset) => percentOf(mean(samples) + offset));
  const reason = accepted.find((each) =>
    each.row === row && lowPercent <= each.percentMax
  )?.reason;
  const ifWorse = reason ? "accepted" : "worse";
  const verdict = lowPercent > TOLERANCE_PERCENT ? ifWorse : "unclear";
  return { row, figure, percent, lowPercent, highPercent, verdict, reason };
}

/**
 * The suspects that further runs do not clear. `repeat` measures rows again, on new
 * servers. A row that one of those runs lacks stays unclear.
 */
export async function findRegressions(
  rows: readonly Row[],
  repeat: (suspects: readonly Row[]) => Promise<Row[]>,
  accepted: readonly Accepted[],
): Promise<Finding[]> {
  const repeated: Row[] = [];
  for (let run = 0; run < REPEATS; run++) {
    const suspects = rows.filter((row) =>
      openFiguresOf(row, repeated).length > 0
    );
    if (suspects.length > 0) repeated.push(...await repeat(suspects));
  }
  return rows.flatMap((row) =>
    openFiguresOf(row, repeated).map((figure) =>
      judge(nameOf(row), figure, repeated, accepted)
    )
  ).filter(({ highPercent }) => !(highPercent <= TOLERANCE_PERCENT));
}

/** The findings, the most certain first. */
export function findingsTable(findings: readonly Finding[]): string {
  if (findings.length === 0) {
    return `No row is more than ${TOLERANCE_PERCENT}% worse.`;
  }
  return markdownTable([
    ["row", "figure", "worse by, %", "95% interval", "verdict", "reason"],
    ...findings.toSorted((a, b) => b.lowPercent - a.lowPercent).map((each) => [
      each.row,
      headingOf(each.figure),
      rounded(each.percent),
      `${rounded(each.lowPercent)} to ${rounded(each.highPercent)}`,
      each.verdict,
      each.reason ?? "",
    ]),
  ]);
}
