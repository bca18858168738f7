/** Measures the workloads of a plan. */

import { describeMachine } from "../servers/programs.ts";
import { BASELINE_TITLE } from "./lineup.ts";
import type { Plan } from "./plan.ts";
import type { Row } from "./results.ts";
import { progressLine } from "./tables.ts";
import { withBetterSettings } from "./tuning.ts";

/** Passes on each row as soon as it is complete. After `fail`, the other workloads still run. */
export async function measure(
  { suite, run, cases, deviations }: Plan,
  onRow: (row: Row) => void | Promise<void>,
  fail: (message: string) => void,
): Promise<void> {
  await using _ = run.stack;
  const origin = {
    suite: suite.name,
    build: run.programs.at(0)?.title,
    commit: run.programs.at(0)?.commit,
    baselineCommit: run.programs.find(({ title }) => title === BASELINE_TITLE)
      ?.commit,
    machine: describeMachine(),
    rounds: run.rounds,
    seconds: suite.seconds && !run.options.requests ? run.seconds : undefined,
    deviations,
  };
  for (const { name, position, measure } of cases) {
    try {
      for await (const all of measure()) {
        const measured = withBetterSettings(all);
        const seconds = Math.round(performance.now() / 1000);
        console.error(`[${seconds} s] ${progressLine(measured)}`);
        await onRow({ ...origin, workload: name, position, ...measured });
      }
    } catch (error) {
      // When a server has died, the cleanup fails too, and hides the first error.
      let first = error;
      while (first instanceof SuppressedError) first = first.suppressed;
      fail(`${suite.name}, ${name}: ${(first as Error).message}`);
    }
  }
}
