/**
 * The schedule that the aging benchmark and its test share. A round has several steps.
 * Each step sends a fixed number of operations, and then advances the server's clock.
 */

export const ENGINES = ["memory", "lsm"] as const;
export type Engine = typeof ENGINES[number];

/** Each round replaces the data at least twice. */
export const AGING_ROUNDS = 10;
/** The round that the last one is compared with. */
export const BASELINE_ROUND = 3;
/** The LSM engine compacts level 0 after so many checkpoints, so all rounds see a whole cycle. */
export const STEPS_PER_ROUND = 8;
export const STEPS_PER_TURNOVER = 4;
export const STEP_SECONDS = 7200;

/** Small enough that a full cache would show in the resident memory. */
export const LSM_MAXMEMORY_MIB = 64;

/**
 * The commands that end the step with this index, and start background work. The logs are
 * far too small for automatic rewrites. Keys leave the LSM engine's memory once per round,
 * so that some are read from disk, and some expire there.
 */
export function maintenanceOf(engine: Engine, step: number): string[] {
  const isLast = step === STEPS_PER_ROUND - 1;
  if (engine === "memory") return isLast ? ["BGREWRITEAOF"] : [];
  return [...isLast ? ["LSM EVICT"] : [], "LSM CHECKPOINT"];
}

/** Whether the text of `INFO persistence lsm` shows that this work is still running. */
export function isMaintaining(info: string): boolean {
  return /^(aof_rewrite_(in_progress|scheduled)|lsm_merge_in_progress):1/m
    .test(info);
}
