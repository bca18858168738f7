/** Turns a command line into the workloads to measure, before anything is started. */

import type { Program } from "../servers/programs.ts";
import type { OptionName, Options } from "./options.ts";
import type { Case, Run, Suite } from "./suite.ts";

const QUICK_SECONDS = 0.5;
const QUICK_SCALE = 0.1;

const GENERAL: readonly OptionName[] = [
  ...["list", "only", "workloads", "rounds", "quick", "server"] as const,
  ...["server-args", "save", "write", "no-write"] as const,
];
const BASELINE: readonly OptionName[] = [
  "baseline",
  "baseline-args",
  "regressions",
];
const PEERS: readonly OptionName[] = ["peers", "reference", "valkey"];
/** The options that leave a run fit for publication. */
const NEUTRAL: readonly OptionName[] = [
  ...["only", "workloads", "tests", "pipelines", "rounds", "seconds"] as const,
  ...["server", "reference", "valkey", "kvrocks", "modules", "python"] as const,
  ...["lucene", "postgres", "twemproxy"] as const,
  ...["keep", "prepared", "points", "save", "write", "no-write"] as const,
];
const PUBLISHED_PEERS = /^Redis 8\.8\.\d+,Valkey 9\.1\.\d+$/;

/** The part of a suite that is measured. */
export interface Plan {
  readonly suite: Pick<Suite, "name" | "seconds">;
  readonly run: Run;
  readonly cases: readonly (Case & { readonly position: number })[];
  /** The ways in which the run differs from one that can be published. */
  readonly deviations: readonly string[];
}

function namesOf(options: Options): OptionName[] {
  return Object.keys(options) as OptionName[];
}

/** The options that a suite reads. */
export function optionsOf({ takes, runs }: Suite): OptionName[] {
  return [
    ...GENERAL,
    ...takes,
    ...runs === "one build" ? [] : BASELINE,
    ...runs === undefined ? PEERS : [],
  ];
}

/**
 * The named suites. Without names they are the default ones, or else the suites that
 * alone take one of the options.
 * @throws {RangeError} for an unknown name, or an option that none of the suites reads
 */
export function chooseSuites(
  all: readonly Suite[],
  defaults: readonly Suite[],
  names: readonly string[],
  options: Options,
): readonly Suite[] {
  const unread = (suites: readonly Suite[]): OptionName[] =>
    namesOf(options).filter((name) =>
      !suites.some((suite) => optionsOf(suite).includes(name))
    );
  const named = [...new Set(names)].map((name) => {
    const suite = all.find((each) => each.name === name);
    if (suite !== undefined) return suite;
    throw new RangeError(`there is no suite ${name}; --list shows them`);
  });
  const implied = all.filter(({ takes }) =>
    unread(defaults).some((name) => takes.includes(name))
  );
  const suites = [named, implied, defaults].find(({ length }) => length > 0)!;
  const [name] = unread(suites);
  if (name === undefined) return suites;
  const list = suites.map((suite) => suite.name).join(", ");
  throw new RangeError(`--${name} does not apply to ${list}`);
}

/** The ways in which rounds are fewer or shorter than a suite's default. */
export function shortfalls(
  suite: Suite,
  { rounds, seconds = 0 }: { rounds: number; seconds?: number },
): string[] {
  return [
    ...rounds < suite.rounds ? [`fewer than ${suite.rounds} rounds`] : [],
    ...seconds < (suite.seconds ?? 0)
      ? [`rounds shorter than ${suite.seconds} s`]
      : [],
  ];
}

function runOf(
  suite: Suite,
  options: Options,
  programs: readonly Program[],
): Run {
  const { quick } = options;
  const scale = options.scale ?? (quick ? QUICK_SCALE : 1);
  const seconds = Math.min(
    suite.seconds ?? 0,
    quick ? QUICK_SECONDS : Infinity,
  );
  return {
    options,
    programs,
    rounds: options.rounds ?? (quick ? 1 : suite.rounds),
    seconds: options.seconds ?? seconds,
    stack: new AsyncDisposableStack(),
    scaled: (count) => Math.max(1, Math.round(count * scale)),
  };
}

function isNamed({ name, aliases = [] }: Case, wanted: string): boolean {
  return [name, ...aliases].some((each) =>
    each.toLowerCase() === wanted.toLowerCase()
  );
}

/** @throws {RangeError} if a named workload is in none of the suites */
export async function plansOf(
  suites: readonly Suite[],
  options: Options,
  programs: readonly Program[],
): Promise<Plan[]> {
  const peers = programs.filter(({ isPeer }) => isPeer).map((p) => p.title);
  const changes = (suite: Suite): string[] => [
    ...namesOf(options).filter((name) => !NEUTRAL.includes(name)).map((name) =>
      `--${name}`
    ),
    ...suite.runs !== undefined || PUBLISHED_PEERS.test(peers.join())
      ? []
      : ["other peers than Redis 8.8 and Valkey 9.1"],
  ];
  const plans = await Promise.all(suites.map(async (suite): Promise<Plan> => {
    const run = runOf(suite, options, programs);
    const wanted = options.workloads ??
      (suite.takes.includes("tests") ? options.tests : undefined);
    const cases = (await suite.cases(run))
      .map((one, position) => ({ ...one, position }))
      .filter((one) =>
        wanted?.some((name) => isNamed(one, name)) ??
          (options.list || !one.isOptional)
      );
    const deviations = [...shortfalls(suite, run), ...changes(suite)];
    return { suite, run, cases, deviations };
  }));
  for (const name of options.workloads ?? options.tests ?? []) {
    if (plans.some(({ cases }) => cases.some((one) => isNamed(one, name)))) {
      continue;
    }
    throw new RangeError(`there is no workload ${name}; --list shows them`);
  }
  return plans.filter(({ cases }) => cases.length > 0);
}
