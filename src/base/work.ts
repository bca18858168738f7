/** Long computations that let other clients run in between. */

import type { Clock } from "./interfaces.ts";
import { SLICE_MS } from "./limits.ts";
import { PriorityQueue } from "./priority_queue.ts";

/**
 * A long computation, which yields at least once per millisecond. Its driver resumes it at
 * once or after other clients' commands, or ends it with `return` at a time limit. Keys
 * and indexes may change at every yield.
 */
export type Work<Result> = Generator<void, Result, void>;

/** Items that are visited between two yields, if each takes well under a microsecond. */
export const STEP_ITEMS = 2048;

/** Repeats a step for one time slice, and returns whether it has more to do. */
export function runSlice(clock: Clock, step: () => boolean): boolean {
  const endMs = clock.monotonicMs() + SLICE_MS;
  while (step()) if (clock.monotonicMs() >= endMs) return true;
  return false;
}

/** Repeats a step in time slices until it has no more to do. Each slice waits for a callback of `later`. */
export function runSlices(
  clock: Clock,
  later: (callback: () => void) => void,
  step: () => boolean,
): Promise<void> {
  return new Promise((resolve) => {
    const slice = (): void => runSlice(clock, step) ? later(slice) : resolve();
    later(slice);
  });
}

export function* filtered<Item>(
  items: readonly Item[],
  test: (item: Item) => boolean,
): Work<Item[]> {
  const passed: Item[] = [];
  for (let at = 0; at < items.length; at++) {
    if (test(items[at])) passed.push(items[at]);
    if (at % STEP_ITEMS === STEP_ITEMS - 1) yield;
  }
  return passed;
}

/** Sorts runs of the items, and joins them by a k-way merge. It is not stable. */
export function* sorted<Item>(
  items: readonly Item[],
  compare: (one: Item, other: Item) => number,
): Work<Item[]> {
  if (items.length <= STEP_ITEMS) return items.toSorted(compare);
  const runs = new PriorityQueue<Item[]>((one, other) =>
    compare(one[one.length - 1], other[other.length - 1]) < 0
  );
  for (let at = 0; at < items.length; at += STEP_ITEMS) {
    runs.push(items.slice(at, at + STEP_ITEMS).sort(compare).reverse());
    yield;
  }
  const all: Item[] = [];
  while (runs.length > 0) {
    const run = runs.first;
    if (all.push(run.pop()!) % STEP_ITEMS === 0) yield;
    if (run.length > 0) runs.replaceFirst(run);
    else runs.pop();
  }
  return all;
}
