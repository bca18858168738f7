/** Counts the tests in the output of `deno test` or of a conformance unit. */

import type { Execution } from "./process.ts";

export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  /** Names of the skipped tests, which include the reason. */
  readonly skipped: readonly string[];
}

const SUMMARY =
  /^(?:(?:ok|FAILED) \||conformance:) (\d+) passed.*?(\d+) failed(?:.*?(\d+) ignored)?/gm;
const SKIPPED = /^(\S.*) \.\.\. ignored \(\w+\)$/gm;

/** A process that crashes, or exits before its summary, counts as one failure. */
export function outcomeOf({ output, code }: Execution): Outcome {
  const summary = [...output.matchAll(SUMMARY)].at(-1);
  if (summary === undefined) return { passed: 0, failed: 1, skipped: [] };
  const [, passed, failed, ignored = "0"] = summary;
  const names = [...output.matchAll(SKIPPED)].map(([, name]) => name);
  return {
    passed: Number(passed),
    failed: Math.max(Number(failed), code === 0 ? 0 : 1),
    skipped: Array.from(
      { length: Number(ignored) },
      (_, index) => names[index] ?? "a test without a name",
    ),
  };
}

/** The reason in a skipped test's name, or the whole name if it gives none. */
export function reasonOf(name: string): string {
  return /\((?:ignored|skipped): .*\)/.exec(name)?.[0] ?? name;
}

const EXCERPT_LINES = 25;
const EXCERPT_COLUMNS = 200;

/** The part of a failed job's output that is repeated at the end of the run. */
export function excerptOf(output: string): string {
  const errors = /^ ERRORS *$([^]*)^ FAILURES *$/m.exec(output)?.[1];
  const lines = (errors ?? output).split("\n").filter((line) => line.trim());
  const excerpt = errors === undefined
    ? lines.slice(-EXCERPT_LINES)
    : lines.slice(0, EXCERPT_LINES);
  return excerpt.map((line) => `    ${line.slice(0, EXCERPT_COLUMNS)}`)
    .join("\n");
}
