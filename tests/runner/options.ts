/** The command line of the test runner. */

import { availableParallelism } from "node:os";
import { relative, resolve } from "node:path";
import { parseArgs } from "node:util";
import { repositoryRoot } from "../_support/server.ts";
import { type Tier, TIERS } from "./tiers.ts";

export const USAGE = `deno task test|test:full|test:soak [options] [path …]
  path          run only this file, or the full tier's files below this folder;
                conformance/ or conformance/unit/expire selects units
  --jobs N      processes at a time (one more than the cores, at most 16,
                and two more while cores are idle)
  --minutes N   start nothing after N minutes, and list what was left out
  --order SEED  shuffle the jobs; the same number gives the same order
  --skip-quick  leave out the quick tier
  --skip-full   leave out the quick and full tiers
  --list        print what would run
  --verbose     print the output of files that pass, too
Other flags, such as --filter TEXT or --fail-fast, go to deno test.`;

const WORKERS_MAX = 16;
const SPARE_WORKERS = 2;

export interface RunOptions {
  readonly tier: Tier;
  readonly paths: readonly string[];
  /** Flags for `deno test`. */
  readonly flags: readonly string[];
  readonly workers: number;
  readonly spareWorkers: number;
  readonly budgetMs: number;
  readonly orderSeed: number | undefined;
  /** The tier that is left out, with those that it includes. */
  readonly skippedTier: Tier | undefined;
  readonly isListing: boolean;
  readonly isVerbose: boolean;
}

const OPTIONS = {
  jobs: { type: "string" },
  minutes: { type: "string" },
  order: { type: "string" },
  "skip-quick": { type: "boolean" },
  "skip-full": { type: "boolean" },
  list: { type: "boolean" },
  verbose: { type: "boolean" },
} as const;

function numberOf(name: string, given: unknown, min: number) {
  if (given === undefined) return undefined;
  const number = typeof given === "string" ? Number(given) : NaN;
  if (number >= min) return number;
  throw new RangeError(`--${name} needs a number of at least ${min}`);
}

/**
 * Parses the tier and the arguments after it.
 * @throws {RangeError} for a bad value
 */
export function parseOptions([name, ...args]: readonly string[]): RunOptions {
  const tier = TIERS.find((each) => each === name);
  if (tier === undefined) throw new RangeError(`no such tier: ${name}`);
  const { values, positionals, tokens } = parseArgs({
    args,
    strict: false,
    tokens: true,
    // The filter is named here so that its value is not taken for a path.
    options: { ...OPTIONS, filter: { type: "string" } },
  });
  const flags = tokens.flatMap((token) => {
    if (token.kind !== "option" || token.name in OPTIONS) return [];
    const { rawName, value } = token;
    return [value === undefined ? rawName : `${rawName}=${value}`];
  });
  return {
    tier,
    paths: positionals.map((path) =>
      relative(repositoryRoot, resolve(repositoryRoot, path))
    ),
    flags,
    workers: numberOf("jobs", values.jobs, 1) ??
      Math.min(availableParallelism() + 1, WORKERS_MAX),
    spareWorkers: values.jobs === undefined ? SPARE_WORKERS : 0,
    budgetMs: (numberOf("minutes", values.minutes, 0) ?? Infinity) * 60_000,
    orderSeed: numberOf("order", values.order, 0),
    skippedTier: TIERS.findLast((each) => values[`skip-${each}`] === true),
    isListing: values.list === true,
    isVerbose: values.verbose === true,
  };
}
