/** `deno task test`, `test:full` and `test:soak`; see docs/internals/testing.md. */

import { testScale } from "../_support/scale.ts";
import { repositoryRoot } from "../_support/server.ts";
import { type Job, selectJobs } from "./jobs.ts";
import { parseOptions, type RunOptions, USAGE } from "./options.ts";
import { TestRun } from "./test_run.ts";
import type { Tier } from "./tiers.ts";

const FULL_SCALE = "0.25";
const SOAK_SCALE = "3";

/**
 * The launcher's flags without its low thresholds of optimization, on which a short-lived
 * server spends a third of its CPU time. The quick and soak tiers keep them.
 */
const FULL_V8_FLAGS =
  "--minor-gc-task-trigger=15,--heap-growing-percent=50,--min-semi-space-size=4";

/** The variables of a tier. A variable that is already set keeps its value. */
function environmentOf(tier: Tier): Record<string, string> {
  const defaults = {
    quick: {},
    full: { AIKV_V8_FLAGS: FULL_V8_FLAGS, AIKV_TEST_SCALE: FULL_SCALE },
    soak: {
      AIKV_TEST_SEED: String(crypto.getRandomValues(new Uint32Array(1))[0]),
      AIKV_TEST_SCALE: SOAK_SCALE,
    },
  }[tier];
  return Object.fromEntries(
    Object.entries(defaults).map((
      [name, value],
    ) => [name, Deno.env.get(name) || value]),
  );
}

/** Downloads and transpiles the imports once, and has `deno test` check the flags. */
async function prepare(
  jobs: readonly Job[],
  { flags }: RunOptions,
): Promise<boolean> {
  const files = jobs.flatMap(({ paths }) => paths).filter((path) =>
    path.startsWith("tests/")
  );
  if (files.length === 0) return true;
  const { success } = await new Deno.Command(Deno.execPath(), {
    args: [
      ...["test", "--quiet", "--no-run", "--no-check", "--permit-no-files"],
      ...flags,
      ...files,
    ],
    cwd: repositoryRoot,
  }).spawn().status;
  return success;
}

async function main(): Promise<number> {
  if (Deno.args.includes("--help")) {
    console.log(USAGE);
    return 0;
  }
  const options = parseOptions(Deno.args);
  const jobs = selectJobs(options);
  if (options.isListing) {
    for (const { paths } of jobs) console.log(paths.join("\n"));
    return 0;
  }
  const env = environmentOf(options.tier);
  const run = new TestRun(jobs, options, env, testScale(env.AIKV_TEST_SCALE));
  console.log(`Running ${jobs.length} jobs, ${options.workers} at a time`);
  const settings = Object.entries(env).map((each) => each.join("=")).join(" ");
  if (settings !== "") console.log(settings);
  if (!await prepare(jobs, options)) return 1;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    Deno.addSignalListener(signal, () => run.interrupt());
  }
  return await run.complete() ? 0 : 1;
}

try {
  Deno.exit(await main());
} catch (error) {
  if (!(error instanceof RangeError)) throw error;
  console.error(`${error.message}\n\n${USAGE}`);
  Deno.exit(2);
}
