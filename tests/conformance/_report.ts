/** Compares results with `baseline.json` and prints them. */

import type { UnitResult } from "./_output.ts";
import { type Waiting, waitingTests } from "./_waiting.ts";

/** Tests that a unit has passed; the number may only go up. */
export interface UnitBaseline {
  readonly passed: number;
  /**
   * The unit repeats tests at random, or as often as time allows: `passed` is the
   * least that it can have, and is not raised by a run that had more.
   */
  readonly varies?: true;
  /** Why only the soak tier runs the unit. */
  readonly soak?: string;
}

/** By unit. */
export type Baseline = Readonly<Record<string, UnitBaseline>>;

/**
 * Units that a run has without arguments: all, or with `part` (`K/N`, from 1 on)
 * those of CI and every N-th of the soak tier's. N runs have them all.
 */
export function unitsOf(baseline: Baseline, part = "1/1"): string[] {
  const match = /^(\d+)\/(\d+)$/.exec(part);
  const [index, count] = match === null ? [0, 0] : match.slice(1).map(Number);
  if (index < 1 || index > count) throw new RangeError(`no such part: ${part}`);
  let soakUnits = 0;
  return Object.keys(baseline).filter((unit) =>
    !baseline[unit].soak || soakUnits++ % count === index - 1
  );
}

/** Everything wrong with these results, one sentence each; empty when good. */
export function findProblems(
  results: readonly UnitResult[],
  baseline: Baseline,
): string[] {
  const problems: string[] = [];
  for (const { unit, passed, failed, aborted } of results) {
    if (aborted !== undefined) problems.push(`${unit} aborted: ${aborted}`);
    for (const { name, detail } of failed) {
      problems.push(`${unit} failed: ${name}\n    ${indent(detail)}`);
    }
    const expected = baseline[unit]?.passed ?? 0;
    if (passed.length < expected) {
      problems.push(
        `${unit} passed ${passed.length}, the baseline is ${expected}`,
      );
    }
  }
  return problems;
}

function indent(text: string): string {
  return text.replaceAll("\n", "\n    ");
}

/** The baseline with every count that rose; counts never fall. */
export function raisedBaseline(
  results: readonly UnitResult[],
  baseline: Baseline,
): Baseline {
  const raised: Record<string, UnitBaseline> = { ...baseline };
  for (const { unit, passed, aborted } of results) {
    if (aborted !== undefined || raised[unit]?.varies) continue;
    const before = raised[unit]?.passed ?? 0;
    raised[unit] = {
      ...raised[unit],
      passed: Math.max(before, passed.length),
    };
  }
  return raised;
}

/** Waiting entries that the run did not come across: misspelt or obsolete. */
export function unusedWaiting(
  results: readonly UnitResult[],
  waiting: Waiting,
): string[] {
  const unused: string[] = [];
  for (const { unit, skipped, aborted } of results) {
    if (aborted !== undefined) continue;
    for (const name of waitingTests(waiting, unit)) {
      if (!skipped.includes(name)) {
        unused.push(`${unit}: no test is named ${JSON.stringify(name)}`);
      }
    }
  }
  return unused;
}

/** A table of the results, a row a unit. */
export function resultTable(
  results: readonly UnitResult[],
  baseline: Baseline,
): string {
  const rows = [
    [
      "unit",
      "passed",
      "failed",
      "waiting",
      "ignored",
      "baseline",
      "seconds",
      "",
    ],
  ];
  for (const result of results) {
    rows.push([
      result.unit,
      String(result.passed.length),
      String(result.failed.length),
      String(result.skipped.length),
      String(result.ignored.length),
      String(baseline[result.unit]?.passed ?? "-"),
      (result.durationMs / 1000).toFixed(1),
      result.aborted === undefined ? "" : "ABORTED",
    ]);
  }
  const widths = rows[0].map((_, column) =>
    Math.max(...rows.map((row) => row[column].length))
  );
  return rows.map((row) =>
    row.map((cell, column) =>
      column === 0 ? cell.padEnd(widths[column]) : cell.padStart(widths[column])
    ).join("  ").trimEnd()
  ).join("\n");
}

/** The last line of a run. */
export function totalLine(results: readonly UnitResult[]): string {
  let passed = 0;
  let failed = 0;
  for (const result of results) {
    passed += result.passed.length;
    failed += result.failed.length;
    if (result.aborted !== undefined) failed++;
  }
  return `conformance: ${passed} passed, ${failed} failed`;
}
