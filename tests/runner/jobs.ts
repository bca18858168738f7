/** The jobs of a tier: one process for each group of test files and each conformance unit. */

import { SeededRandom } from "../_support/random.ts";
import baseline from "../conformance/baseline.json" with { type: "json" };
import type { Baseline } from "../conformance/_report.ts";
import type { RunOptions } from "./options.ts";
import {
  canShare,
  LONGEST,
  matches,
  testFiles,
  type Tier,
  tierOf,
  TIERS,
} from "./tiers.ts";

export interface Job {
  readonly name: string;
  /** The paths of its test files, or `conformance/` and the name of its unit. */
  readonly paths: readonly string[];
  /** Arguments for `deno`. */
  readonly args: readonly string[];
  /** Programs without which the job is skipped. */
  readonly needs?: readonly string[];
}

const UNIT_PREFIX = "conformance/";
/** A unit with twenty servers takes more than the usual ten minutes beside others. */
const SOAK_UNIT_FLAGS = ["--soak", "--unit-timeout", "1800"];
/** Each process compiles the server anew, but short jobs keep all cores busy until the end. */
const QUICK_UNIT_FILES_MAX = 40;
const FILES_MAX = 20;
/** The cores are busy already, so parallel or incremental collection only adds work. */
const V8_FLAGS =
  "--v8-flags=--single-threaded-gc,--no-incremental-marking,--initial-old-space-size=512,--min-semi-space-size=32";
/** Files that run alone, and mostly simulate servers in their own process. */
const SIMULATING = ["compatibility/", "metamorphic/", "operator/"];

/** The job for test files; `flags` go to `deno test`. */
function filesJob(paths: readonly string[], flags: readonly string[]): Job {
  // `--ignore` among the flags may leave no file.
  const args = ["test", "-A", "--no-check", "--permit-no-files"];
  const [first, ...others] = paths;
  if (others.length === 0) {
    if (matches(SIMULATING, first)) args.push(V8_FLAGS);
    return { name: first, paths, args: [...args, ...flags, first] };
  }
  args.push(V8_FLAGS, ...flags);
  args.push("tests/runner/shared_process.ts", "--", ...paths);
  return { name: `${first} and ${others.length} more`, paths, args };
}

function unitJob(path: string, tier: Tier): Job {
  return {
    name: path,
    paths: [path],
    args: [
      "run",
      "-A",
      "tests/conformance/run.ts",
      ...tier === "soak" ? SOAK_UNIT_FLAGS : [],
      path.slice(UNIT_PREFIX.length),
    ],
    needs: ["tclsh", "redis-cli"],
  };
}

/** `conformance`, or the folder directly below `tests/`. */
function kindOf(path: string): string {
  return path.replace(/^tests\//, "").split("/")[0];
}

/** The jobs for paths of one kind. */
function jobsOf(paths: readonly string[], { flags, tier }: RunOptions): Job[] {
  // `--ignore` applies only to the files that `deno test` is given.
  const isIgnoring = flags.some((flag) => flag.startsWith("--ignore"));
  const shared = isIgnoring ? [] : paths.filter(canShare);
  const jobs = paths.filter((path) => !shared.includes(path)).map((path) =>
    path.startsWith(UNIT_PREFIX) ? unitJob(path, tier) : filesJob([path], flags)
  );
  const isQuickUnit = tier === "quick" && kindOf(paths[0]) === "unit";
  const size = isQuickUnit ? QUICK_UNIT_FILES_MAX : FILES_MAX;
  const groups: Job[] = [];
  while (shared.length > 0) {
    groups.push(filesJob(shared.splice(0, size), flags));
  }
  return [...groups, ...jobs];
}

/** Spreads each kind evenly over the run, so that jobs that wait overlap with jobs that compute. */
function interleave(kinds: readonly (readonly Job[])[]): Job[] {
  return kinds
    .flatMap((jobs) =>
      jobs.map((job, index) => ({ job, position: index / jobs.length }))
    )
    .sort((a, b) => a.position - b.position)
    .map(({ job }) => job);
}

/** A job's place in {@linkcode LONGEST}, or the place after its end. */
function rankOf({ paths }: Job): number {
  const rank = LONGEST.findIndex((rule) =>
    paths.some((path) => matches([rule], path))
  );
  return rank < 0 ? LONGEST.length : rank;
}

function selectPaths(
  { tier, paths, flags, skippedTier }: RunOptions,
): string[] {
  const tiers = new Map<string, Tier>(
    testFiles().map((path) => [path, tierOf(path)]),
  );
  // Flags of `deno test` mean nothing to the units.
  for (
    const [unit, { soak }] of Object.entries(
      flags.length > 0 ? {} : baseline as Baseline,
    )
  ) {
    tiers.set(UNIT_PREFIX + unit, soak ? "soak" : "full");
  }
  const isIn = (path: string, tier: Tier) =>
    TIERS.indexOf(tiers.get(path)!) <= TIERS.indexOf(tier);
  const below = (given: string) => {
    const found = [...tiers.keys()].filter((path) =>
      path === given ||
      path.startsWith(`${given}/`) &&
        isIn(path, tier === "quick" ? "full" : tier)
    );
    if (found.length === 0) throw new RangeError(`no tests in ${given}`);
    return found;
  };
  const selected = paths.length > 0
    ? new Set(paths.flatMap(below))
    : tiers.keys().filter((path) => isIn(path, tier));
  return [...selected].filter((path) =>
    skippedTier === undefined || !isIn(path, skippedTier)
  );
}

/**
 * The jobs that the options select, in the order in which they start.
 * @throws {RangeError} for a path that selects nothing
 */
export function selectJobs(options: RunOptions): Job[] {
  const { orderSeed } = options;
  const kinds = Map.groupBy(selectPaths(options), kindOf).values();
  const jobs = interleave([...kinds].map((paths) => jobsOf(paths, options)));
  return orderSeed === undefined
    ? jobs.toSorted((a, b) => rankOf(a) - rankOf(b))
    : new SeededRandom(orderSeed).shuffle(jobs);
}
