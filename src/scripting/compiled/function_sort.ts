/** `table.sort` with a function of the script's. */

import { type Table, work } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import type { InterpreterCalls } from "./interpreter_calls.ts";
import { back, enter } from "./stack.ts";
import { type Callable, isTrue, one } from "./values.ts";

/** Steps that comparing two items counts for. */
const COMPARISON_STEPS = 8;

/**
 * Sorts a list as the interpreter does, with the same comparisons in the same order
 * (see ../lua/sort.ts). The function may read and change the list meanwhile: what it
 * reads is right, and when the list has become longer or shorter the interpreter sorts.
 */
export function sortBy(
  calls: InterpreterCalls,
  table: Table,
  comparison: Callable,
): void {
  const { array } = table;
  const count = table.length();
  if (table.isReadOnly || count > array.length) bail("no plain list");
  const places = enter(0);
  const { length } = array;

  const isLess = (left: unknown, right: unknown): boolean => {
    const result = back(comparison(left, right), places);
    if (table.array !== array || array.length !== length) {
      bail("a list that changes while it is sorted");
    }
    return isTrue(one(result));
  };
  const swap = (first: number, second: number): void => {
    const value = array[first];
    array[first] = array[second];
    array[second] = value;
  };

  /** First and last items of what is still to be sorted. */
  const ranges = [0, count - 1];
  while (ranges.length > 0) {
    const high = ranges.pop()!;
    const low = ranges.pop()!;
    if (low >= high) continue;
    work(calls.thread, (high - low) * COMPARISON_STEPS);
    if (isLess(array[high], array[low])) swap(low, high);
    if (high - low === 1) continue;
    const middle = (low + high) >> 1;
    if (isLess(array[middle], array[low])) swap(middle, low);
    else if (isLess(array[high], array[middle])) swap(middle, high);
    if (high - low === 2) continue;
    const pivot = array[middle];
    swap(middle, high - 1);
    let left = low;
    let right = high - 1;
    for (;;) {
      // Beyond the list there may be others, which Lua would compare.
      while (isLess(array[++left], pivot)) {
        if (left > high || left === count - 1) bail("an inconsistent order");
      }
      while (isLess(pivot, array[--right])) {
        if (right < low || right === 0) bail("an inconsistent order");
      }
      if (right < left) break;
      swap(left, right);
    }
    swap(high - 1, left);
    // The smaller part comes first.
    if (left - low < high - left) ranges.push(left + 1, high, low, left - 1);
    else ranges.push(low, left - 1, left + 1, high);
  }
}
