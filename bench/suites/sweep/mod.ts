/**
 * Looks for cliffs: places where a little more data costs much more. For each type, engine and
 * state of the cache, it varies the size of a value and the number of hot values.
 *
 * A step is the growth of a cost between neighboring points, divided by the growth of the size
 * or of the number. The costs are the main thread's CPU time for each operation, and the peak
 * of the resident memory above that of the warm server. Work on other threads, such as
 * compaction, is not counted, nor are checkpoints that begin after the last reply.
 *
 * To keep the sweep short, several hot values together have at most 12 MB, or 50 MB for the types
 * that one command writes. So they always fit into memory. `--hot-mb` sets another limit.
 */

import { rounded } from "../../runner/format.ts";
import type { Figures } from "../../runner/results.ts";
import { scenario } from "../../runner/rounds.ts";
import type { Case, Run, Suite } from "../../runner/suite.ts";
import { ServerProcess } from "../../servers/process.ts";
import type { Program } from "../../servers/programs.ts";
import { Meter } from "./meter.ts";
import {
  describeStep,
  MEMORY,
  placeOf,
  type Point,
  series,
  type Step,
  STEP_AIM,
  stepsTo,
} from "./steps.ts";
import { type Value, VALUES } from "./values.ts";

const BYTES_MAX = 50e6;
const HOT_MB = 12;
const WHOLE_VALUES_HOT_MB = 50;
const SIZES = series(100, BYTES_MAX, 10);
const HOT_COUNTS = series(1, 1000, 6);
/** Only the strings that fill the cache have a TTL, so no hot value is evicted. */
const OPTIONS = ["--maxmemory", "512mb", "--maxmemory-policy", "volatile-lru"];
/** The sizes and numbers of values with which V8 compiles the server's code. */
const WARM_UP = [[0, 250], [2, 250], [4, 16], [6, 1]] as const;
/**
 * A point is measured again while it has a step above the next of these, and its lowest costs
 * count. The last measurements are slow, because they wait until compaction has ended.
 */
const SUSPICIOUS_STEPS = [STEP_AIM, STEP_AIM, 3.5, 3.5];

/** The values of the last type, which its four workloads share. */
let cached: { type: string; values: readonly Value[] } | undefined;

/** A value for each size. Sizes that a type does not have are replaced by the nearest. */
function valuesOf({ scaled }: Run, type: string): readonly Value[] {
  if (cached?.type !== type) {
    const sizes = SIZES.filter((bytes) => bytes <= scaled(BYTES_MAX));
    cached = { type, values: sizes.map((bytes) => VALUES[type](bytes)) };
  }
  return cached.values;
}

/** The points in the order of their data's size, so that none inherits a higher peak. */
function gridOf(run: Run, type: string): [Value, number][] {
  const values = valuesOf(run, type);
  const hotMb = run.options["hot-mb"] ??
    (/^(string|json)/.test(type) ? WHOLE_VALUES_HOT_MB : HOT_MB);
  return [...new Map(values.map((value) => [value.bytes, value])).values()]
    .flatMap((value) => HOT_COUNTS.map((hot): [Value, number] => [value, hot]))
    .filter(([{ bytes }, hot]) =>
      hot === 1 || bytes * hot <= run.scaled(hotMb * 1e6)
    )
    .sort(([a, hotA], [b, hotB]) => a.bytes * hotA - b.bytes * hotB);
}

function lowest(first: Point, second: Point): Point {
  const costs = Object.entries(first.costs)
    .map(([name, cost]) => [name, Math.min(cost, second.costs[name])]);
  return { ...first, costs: Object.fromEntries(costs) };
}

function isSteep({ value }: Step): boolean {
  return value > STEP_AIM;
}

async function sweep(
  run: Run,
  program: Program,
  [type, engine, cache]: readonly string[],
): Promise<Point[]> {
  const values = valuesOf(run, type);
  await using server = await ServerProcess.start(
    program,
    ["--storage-engine", engine, ...OPTIONS],
  );
  using meter = new Meter(server);
  for (const [size, hot] of WARM_UP) {
    if (size < values.length) await meter.measure(values[size], hot);
  }
  await meter.begin(cache === "full");
  const points: Point[] = [];
  for (const [value, hot] of gridOf(run, type)) {
    let point = await meter.measure(value, hot);
    for (const limit of SUSPICIOUS_STEPS) {
      if (stepsTo(point, points).every((step) => step.value <= limit)) break;
      point = lowest(point, await meter.measure(value, hot, limit > STEP_AIM));
    }
    points.push(point);
  }
  return points;
}

/** Prints the steps above the aim, and returns the highest. */
function report(run: Run, name: string, points: readonly Point[]): Figures {
  if (run.options.points) {
    const ordered = points.toSorted((a, b) => a.hot - b.hot);
    for (const point of ordered) {
      const costs = Object.entries(point.costs)
        .map(([cost, value]) => `${cost} ${rounded(value)}`);
      console.log(`${name}, ${placeOf(point)}: ${costs.join(", ")}`);
    }
  }
  const steps = points.flatMap((point) => stepsTo(point, points));
  for (const step of steps.filter(isSteep)) {
    console.log(`${name}: ${describeStep(step)}`);
  }
  const highest = (isMemory: boolean): number =>
    Math.max(
      ...steps.filter(({ cost }) => (cost === MEMORY) === isMemory)
        .map(({ value }) => value),
    );
  return {
    cpuStep: highest(false),
    memoryStep: highest(true),
    steepSteps: steps.filter(isSteep).length,
  };
}

function caseOf(run: Run, type: string, engine: string, cache: string): Case {
  const name = `${type}-${engine}-${cache}`;
  const measure = async (program: Program) => ({
    [name]: report(run, name, await sweep(run, program, [type, engine, cache])),
  });
  const builds = run.programs.filter(({ kind }) => kind === "aikv");
  const types = type.startsWith("json") ? [type, "json"] : [type];
  return {
    ...scenario(name, builds, run.rounds, measure),
    aliases: [engine, cache, ...types, ...types.map((t) => `${t}-${engine}`)],
  };
}

export const SWEEP: Suite = {
  name: "sweep",
  summary: "cliffs between 100 bytes and 50 MB, and 1 and 1,000 hot values",
  rounds: 1,
  runs: "one build",
  takes: ["scale", "hot-mb", "points"],
  cases: (run) =>
    Object.keys(VALUES).flatMap((type) =>
      ["memory", "lsm"].flatMap((engine) =>
        ["empty", "full"].map((cache) => caseOf(run, type, engine, cache))
      )
    ),
};
