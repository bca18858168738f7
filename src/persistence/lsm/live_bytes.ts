/**
 * How much of the store is live data, for the limit on disk use
 * (docs/internals/decisions/0063-reclaiming-space.md). It is the size of all tables minus the
 * garbage that those above the last level cause (garbage.ts). Each new table is measured
 * once, and the outputs of a compaction inherit the garbage that it has not removed.
 */

import { LEVELS } from "./codes.ts";
import type { State } from "./edit.ts";
import { type Garbage, measureJob, rawBytes, type Task } from "./pick.ts";
import { isAffected, sumBytes, type TableInfo } from "./table_info.ts";
import type { MeasureJob } from "./table_worker.ts";

const LAST = LEVELS - 1;

/** The live data of the store as it was after one batch. */
export interface LiveBytes {
  readonly epoch: number;
  /** The size of their files, without garbage. */
  readonly fileBytes: number;
  /** Bytes in files for each byte of keys and values. */
  readonly compression: number;
}

/**
 * The next table to measure: the oldest new one, an input of the task that is due, or
 * any other if no task is.
 */
export function pickMeasuring(
  state: State,
  garbage: Garbage,
  task: Task | null,
): MeasureJob | null {
  const isDue = (table: TableInfo, level: number): boolean =>
    !garbage.has(table) &&
    (level === 0 || task === null || task.upper.includes(table) ||
      task.lower.includes(table));
  for (let level = 0; level < LAST; level++) {
    const table = state.levels[level].findLast((each) => isDue(each, level));
    if (table !== undefined) return measureJob(state, level, table);
  }
  return null;
}

/** Divides what a task has left of its inputs' garbage among its outputs, by size. */
export function inheritGarbage(
  before: State,
  garbage: Garbage,
  task: Task,
  outputs: readonly TableInfo[],
): void {
  const inputs = [...task.upper, ...task.lower];
  if (task.toLevel === LAST || !inputs.every((each) => garbage.has(each))) {
    return;
  }
  // The entries that a range deletion removes were not counted as garbage.
  const removed = inputs.some((table) => isDropping(before, table))
    ? 0
    : rawBytes(inputs) - rawBytes(outputs);
  const had = inputs.reduce((sum, table) => sum + garbage.get(table)!, 0);
  const share = Math.max(0, had - removed) / Math.max(1, rawBytes(outputs));
  for (const table of outputs) garbage.set(table, share * rawBytes([table]));
}

function isDropping(state: State, table: TableInfo): boolean {
  return state.drops.some((drop) => isAffected(table, drop));
}

/**
 * The live data as of the last batch that is measured; undefined until the levels below
 * level 0 are. Tables that wait for a range deletion are left out, so the result errs on
 * the low side.
 */
export function liveBytesOf(
  state: State,
  garbage: Garbage,
): LiveBytes | undefined {
  const middle = state.levels.slice(1, LAST).flat();
  if (!middle.every((table) => garbage.has(table))) return undefined;
  const epoch = state.levels[0].reduce(
    (last, table) =>
      garbage.has(table) ? last : Math.min(last, table.epochFrom - 1),
    state.epoch,
  );
  const upper = [
    ...state.levels[0].filter(({ epochTo }) => epochTo <= epoch),
    ...middle,
  ];
  const tables = [...upper, ...state.levels[LAST]]
    .filter((table) => !isDropping(state, table));
  const hidden = upper.reduce((sum, table) => sum + garbage.get(table)!, 0);
  const raw = rawBytes(tables);
  const compression = raw === 0 ? 1 : sumBytes(tables) / raw;
  const fileBytes = Math.round(Math.max(0, raw - hidden) * compression);
  return { epoch, fileBytes, compression };
}
