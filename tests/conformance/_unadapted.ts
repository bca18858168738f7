/**
 * Redis's cluster suite as it is: `./runtest-cluster` without arguments on unchanged files,
 * with twenty servers, default options and all units in one run. That runner cannot skip a
 * test, so those of waiting.json run, and their failures count as waiting.
 */

import { stripVTControlCharacters } from "node:util";
import type { Failure, UnitResult } from "./_output.ts";
import { type Waiting, waitingTests } from "./_waiting.ts";

/** The name of this run among the units. */
export const UNADAPTED = "cluster-unadapted";

/** The run may take as long as so many other units. */
export const UNADAPTED_TIMEOUTS = 9;

const UNIT_START = /^Testing unit: /m;
/** The time of day before a test's name. */
const TEST_START = /^\d\d:\d\d:\d\d> /m;
const FAILED = "FAILED: ";
/** Ends a unit. The suite counts it as a failure, and the test that caused it as another. */
const UNIT_FAILED = "FAILED: caught an error";
const SUMMARY = /^(?:GOOD! No errors|WARNING (\d+) test\(s\) failed)\.$/m;

/** Parses the whole output of `./runtest-cluster`. */
export function parseUnadapted(
  coloured: string,
  waiting: Waiting,
): Omit<UnitResult, "unit" | "durationMs"> {
  const output = stripVTControlCharacters(coloured);
  const passed: string[] = [];
  const failed: Failure[] = [];
  const skipped: string[] = [];
  for (const section of output.split(UNIT_START).slice(1)) {
    const [head, ...tests] = section.split(TEST_START);
    const unit = `cluster/${head.slice(0, head.indexOf(".tcl"))}`;
    if (head.includes(FAILED)) failed.push({ name: unit, detail: head.trim() });
    for (const text of tests) {
      const name = `${unit}: ${nameOf(text)}`;
      const failedAt = text.indexOf(FAILED);
      const isWaiting = waitingTests(waiting, unit)
        .some((test) => text.startsWith(`${test.name}: `));
      if (failedAt < 0) {
        if (/OK$/m.test(text)) passed.push(name);
      } else if (isWaiting) skipped.push(name);
      else failed.push({ name, detail: text.slice(failedAt).trim() });
    }
  }
  return { passed, failed, skipped, ignored: [], aborted: abortOf(output) };
}

/** Why the run is void, apart from its failed tests; undefined if it is not. */
function abortOf(output: string): string | undefined {
  const summary = SUMMARY.exec(output);
  if (summary === null) {
    return /^>>>>>>>> (.*)$/m.exec(output)?.[1] ??
      "the suite ended without a summary";
  }
  const shownCount = 2 * (output.split(UNIT_FAILED).length - 1);
  return Number(summary[1] ?? 0) > shownCount
    ? "a server has crashed"
    : undefined;
}

/** A test's first line without its status. What the test prints itself may remain. */
function nameOf(text: string): string {
  return text.split("\n", 1)[0].replace(/: (?:OK|FAILED: .*)?$/, "");
}
