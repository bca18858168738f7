/** The metrics of the LSM store. */

import type { AofFigures, LsmStatistics } from "../mod.ts";
import type { Budget } from "./memory_budget.ts";

/** Figures for INFO and LSM STATS. */
export interface LsmFigures extends MaintenanceFigures {
  readonly store: LsmStatistics;
  readonly checkpoints: AofFigures;
  /** Look-ups that missed in memory and asked the store. */
  readonly fetches: number;
  /** Pages of large values: reads from the store, and bytes in memory and in the swap file. */
  readonly budget: Budget;
  readonly pages: {
    readonly fetches: number;
    readonly cachedPages: number;
    readonly cachedBytes: number;
    readonly swapBytes: number;
  };
  /** Keys that left memory. */
  readonly evicted: number;
  /** Commands that waited for a checkpoint to make room. */
  readonly stalls: number;
  /** Of `lsm-max-disk`; all 0 without it. */
  readonly disk: {
    readonly limitBytes: number;
    /** The last estimate of the live data in the files. */
    readonly liveBytes: number;
    readonly evictedKeys: number;
    /** Writes that add data are refused. */
    readonly isFull: boolean;
  };
}

/** The state of the work that commands have asked for. */
export interface MaintenanceFigures {
  isCompacting: boolean;
  /** Of a scrub by command. */
  tablesToScrub: number;
  backupStatus: "none" | "running" | "ok" | "err";
  /** Duration of the last backup; -1: there is none that has ended. */
  backupSeconds: number;
}
