/** The part of `--regressions` that follows the first run: repeats and the report. */

import { ACCEPTED } from "../accepted_regressions.ts";
import { requireProgram } from "../servers/programs.ts";
import { measure } from "./measure.ts";
import { type Plan, plansOf } from "./plan.ts";
import {
  findingsTable,
  findRegressions,
  logRatiosOf,
  nameOf,
} from "./regressions.ts";
import type { Row } from "./results.ts";
import type { Suite } from "./suite.ts";

/**
 * Each build goes first for so long at least. More rounds cancel the machine's drift, which
 * longer ones would not.
 */
const SECONDS_MIN = 0.25;

/** The plan that measures some of a suite's rows again, without the peers. */
async function planAgain(
  suite: Suite,
  { run }: Plan,
  rows: readonly Row[],
): Promise<Plan> {
  const workloads = rows.map(({ workload }) => workload);
  const rounds = 2 * Math.ceil(SECONDS_MIN / (run.seconds || SECONDS_MIN));
  const options = { ...run.options, workloads, rounds };
  const [plan] = await plansOf([suite], options, run.programs.slice(0, 2));
  // The name of a workload may also be an alias of others.
  const cases = plan.cases.filter(({ name }) => workloads.includes(name));
  return { ...plan, cases };
}

/** Prints the regressions among the rows of these plans, and fails for those without a reason. */
export async function checkRegressions(
  suites: readonly Suite[],
  plans: readonly Plan[],
  rows: readonly Row[],
  fail: (message: string) => void,
): Promise<void> {
  const others = rows.filter((row) => logRatiosOf(row).size === 0);
  if (others.length === rows.length) {
    return fail("no row can be compared with the baseline");
  }
  const repeat = async (suspects: readonly Row[]): Promise<Row[]> => {
    console.error(`Repeating ${suspects.length} of ${rows.length} rows`);
    const repeated: Row[] = [];
    for (const [name, some] of Map.groupBy(suspects, ({ suite }) => suite)) {
      const plan = await planAgain(
        suites.find((suite) => suite.name === name)!,
        plans.find(({ suite }) => suite.name === name)!,
        some,
      );
      await measure(plan, (row) => void repeated.push(row), fail);
    }
    return repeated;
  };
  const { title } = requireProgram("baseline", plans[0].run.programs[1].path);
  const accepted = ACCEPTED.filter(({ baseline }) => baseline === title);
  const findings = await findRegressions(rows, repeat, accepted);
  console.log(
    `\n## Regressions since ${title}\n\n${findingsTable(findings)}\n`,
  );
  for (const row of others) console.log(`Not compared: ${nameOf(row)}`);
  if (findings.some(({ verdict }) => verdict === "worse")) {
    fail("a row is worse, and bench/accepted_regressions.ts gives no reason");
  }
}
