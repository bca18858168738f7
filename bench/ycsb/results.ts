/** The results of `deno task ycsb`, as they are saved between runs. */

import type { Figures } from "../runner/results.ts";

/** The parts that compare servers under YCSB's workloads. */
export const COMPARISONS = ["memory", "lsm", "cluster"] as const;
/** The parts that measure one target each. */
export const TARGET_PARTS = [
  "migration",
  "failover",
  "lag",
  "capacity",
] as const;
export const PARTS = [...COMPARISONS, ...TARGET_PARTS] as const;

export type ComparisonName = typeof COMPARISONS[number];
export type TargetPartName = typeof TARGET_PARTS[number];
export type PartName = typeof PARTS[number];

export const NODE_COUNT = 3;
export const PIPELINE = 16;
/** About how much the LSM engine exceeds a small `maxmemory`. Kvrocks gets as much more. */
export const RUNTIME_MIB = 128;
export const LOAD_ROW = "Load";
export const PIPELINED_ROW = "A, pipelined";

/** How and where a part was measured. */
export interface Provenance {
  readonly command: string;
  readonly machine: string;
}

/** One server or cluster under one workload. */
export interface Measurement {
  /** Successful operations per second. */
  readonly perSecond: number;
  readonly p99Ms: number;
  /** CPU time per successful operation: of all nodes, the busiest one, and the generator. */
  readonly cpuUs: number;
  readonly busiestCpuUs: number;
  readonly generatorCpuUs: number;
  /** Failed operations of all rounds and the warm-up. */
  readonly errors: number;
  readonly misses: number;
  readonly wrong: number;
}

/** The size of a comparison. */
export interface Plan {
  readonly records: number;
  readonly clients: number;
  readonly rounds: number;
  readonly seconds: number;
  /** The memory given to servers that keep their data on disk. */
  readonly maxmemoryMib?: number;
}

/** All workloads on some servers. Arrays are in the order of `titles`, AiKv first. */
export interface Comparison {
  readonly plan: Plan;
  readonly titles: readonly string[];
  readonly peakMib: readonly number[];
  readonly rows: Readonly<Record<string, readonly Measurement[]>>;
}

/** The parts that have been measured. */
export type Results =
  & { readonly [Name in ComparisonName]?: Provenance & Comparison }
  & { readonly [Name in TargetPartName]?: Provenance & { figures: Figures } };

export function failuresOf({ errors, misses, wrong }: Measurement): number {
  return errors + misses + wrong;
}
