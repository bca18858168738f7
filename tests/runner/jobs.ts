/** The jobs of a tier: one process for each test file and each conformance unit. */

import { SeededRandom } from "../_support/random.ts";
import baseline from "../conformance/baseline.json" with { type: "json" };
import type { Baseline } from "../conformance/_report.ts";
import type { RunOptions } from "./options.ts";
import { matches, SERIAL, testFiles, tierOf } from "./tiers.ts";

export interface Job {
  /** The path of a test file, or `conformance/` and the name of a unit. */
  readonly name: string;
  /** Arguments for `deno`. */
  readonly args: readonly string[];
  /** Jobs with the same lock run one at a time. */
  readonly lock?: string;
  /** Programs without which the job is skipped. */
  readonly needs?: readonly string[];
}

/** The job for a test file; `flags` go to `deno test`. */
function fileJob(path: string, flags: readonly string[]): Job {
  return {
    name: path,
    // `--ignore` among the flags may leave no file.
    args: ["test", "-A", "--no-check", "--permit-no-files", ...flags, path],
    lock: matches(SERIAL, path) ? "serial" : undefined,
  };
}

function unitJob(unit: string): Job {
  return {
    name: `conformance/${unit}`,
    args: ["run", "-A", "tests/conformance/run.ts", unit],
    // The units share their ports and the folder with Redis's sources.
    lock: "conformance",
    needs: ["tclsh", "dpkg-source", "redis-cli"],
  };
}

/**
 * The jobs that the options select, in the order in which they start.
 * @throws {RangeError} for a path that selects nothing
 */
export function selectJobs(options: RunOptions): Job[] {
  const { tier, paths, flags, skipsQuick, orderSeed } = options;
  const files = testFiles().map((path) => fileJob(path, flags));
  // Flags of `deno test` mean nothing to the units.
  const units = Object.entries(flags.length > 0 ? {} : baseline as Baseline)
    .filter(([, { isLong }]) => tier === "soak" || !isLong)
    .map(([unit]) => unitJob(unit));
  let jobs = [...units, ...files];
  const isQuick = ({ name }: Job) => tierOf(name) === "quick";
  if (paths.length > 0) {
    const isBelow = ({ name }: Job, path: string) =>
      name === path || name.startsWith(`${path}/`);
    const unknown = paths.find((path) =>
      !jobs.some((job) => isBelow(job, path))
    );
    if (unknown !== undefined) throw new RangeError(`no tests in ${unknown}`);
    jobs = jobs.filter((job) => paths.some((path) => isBelow(job, path)));
  } else if (tier === "quick") {
    jobs = jobs.filter(isQuick);
  }
  if (skipsQuick) jobs = jobs.filter((job) => !isQuick(job));
  return orderSeed === undefined
    ? jobs
    : new SeededRandom(orderSeed).shuffle(jobs);
}
