/**
 * The order of an archive. An _epoch_ is a period in which no server's clock was seen to
 * jump. Epochs are numbered as they are written, and times are compared only within one.
 */

import { epochOf } from "./objects.ts";
import { type Window, windowsOf } from "./plan.ts";
import { partOf, type Timeline } from "./timeline.ts";

/** Clocks that differ by more than this disagree, and one that gains more has jumped. */
export const SKEW_MS_MAX = 5000;

/** The part of a timeline that was written in one epoch. */
export interface Epoch extends Timeline {
  readonly epoch: number;
  readonly windows: readonly Window[];
}

/** The epochs that have objects, oldest first. */
export function epochsOf(timeline: Timeline): Epoch[] {
  const { runs, snapshots } = timeline;
  const numbers = [...runs, ...snapshots].map(({ chain }) => epochOf(chain));
  return [...new Set(numbers)].sort((a, b) => a - b).map((epoch) => {
    const part = partOf(timeline, ({ chain }) => epochOf(chain) === epoch);
    return { ...part, epoch, windows: windowsOf(part.runs) };
  });
}

/** The last epoch from which anything can be restored. */
export function latestOf(epochs: readonly Epoch[]): Epoch | undefined {
  return epochs.findLast(({ windows }) => windows.length > 0);
}

/** Whether a time is in a window. */
export function covers({ startMs, endMs }: Window, timeMs: number): boolean {
  return startMs <= timeMs && timeMs <= endMs;
}

/** The times that more than one epoch can restore. */
export function overlapsOf(epochs: readonly Epoch[]): Window[] {
  const windows = epochs.flatMap((one) => one.windows).sort((a, b) =>
    a.startMs - b.startMs
  );
  const overlaps: Window[] = [];
  let reachedMs = -Infinity;
  for (const { startMs, endMs } of windows) {
    if (startMs <= reachedMs) {
      overlaps.push({ startMs, endMs: Math.min(endMs, reachedMs) });
    }
    reachedMs = Math.max(reachedMs, endMs);
  }
  return overlaps;
}
