/** `SORTBY` and `LIMIT`. */

import { PriorityQueue } from "../../base/priority_queue.ts";
import { compare, type Value } from "../expression/value.ts";
import type { Budget } from "./memory.ts";
import { type Row, type Rows, ROWS_PER_PAUSE } from "./rows.ts";
import type { ArrangeStep, SortKey } from "./steps.ts";

/** A row with its position in the input, which breaks ties. */
export interface Entry {
  readonly row: Pick<Row, "sortValues">;
  readonly position: number;
}

type RowEntry = Entry & { readonly row: Row };
type Order = (a: Entry, b: Entry) => number;

export function arranged(input: Rows, step: ArrangeStep, budget: Budget): Rows {
  const sorts = (step.keys.length > 0 || step.isCounted) && step.count > 0 &&
    !step.isSorted;
  return sorts ? sorted(input, step, budget) : sliced(input, step);
}

function sortValueOf(row: Row, { name }: SortKey): Value {
  return name === undefined ? row.score : row.get(name) ?? null;
}

function sortValuesOf(row: Row, { keys }: ArrangeStep): Row["sortValues"] {
  if (keys.length === 1) return [sortValueOf(row, keys[0])];
  return keys.map((key) => sortValueOf(row, key));
}

/** Stops reading after the last row. With a count of 0 it reads all, so that they are counted. */
function* sliced(input: Rows, step: ArrangeStep): Rows {
  const { offset, count, isSorted } = step;
  let position = 0;
  for (const row of input) {
    if (row === undefined) yield;
    else if (count > 0 && position++ >= offset) {
      if (isSorted) row.sortValues = sortValuesOf(row, step);
      yield row;
      if (position === offset + count) return;
    }
  }
}

/** The rows from `offset` on of the first `offset + count`, which a bounded max-heap selects. */
function* sorted(input: Rows, step: ArrangeStep, budget: Budget): Rows {
  const order = orderOf(step.keys);
  const countMax = step.offset + step.count;
  // A short input often arrives in order, and then needs no heap.
  const run: RowEntry[] = [];
  const heap = new PriorityQueue<RowEntry>((a, b) => order(b, a) < 0);
  let position = 0;
  for (const row of input) {
    if (row === undefined) {
      yield;
      continue;
    }
    if (!step.isMerge) row.sortValues = sortValuesOf(row, step);
    const entry = { row, position: step.isReversed ? --position : position++ };
    if (
      heap.length === 0 && run.length < Math.min(countMax, ROWS_PER_PAUSE) &&
      (run.length === 0 || order(run[run.length - 1], entry) < 0)
    ) {
      budget.hold(row.bytes);
      run.push(entry);
      continue;
    }
    while (run.length > 0) heap.push(run.pop()!);
    if (heap.length < countMax) {
      budget.hold(row.bytes);
      heap.push(entry);
    } else if (order(entry, heap.first) < 0) {
      budget.hold(row.bytes - heap.first.row.bytes);
      heap.replaceFirst(entry);
    }
  }
  const descending: Row[] = [];
  while (run.length > 0) descending.push(run.pop()!.row);
  while (heap.length > 0) {
    descending.push(heap.pop().row);
    if (descending.length % ROWS_PER_PAUSE === 0) yield;
  }
  for (let count = 1; descending.length > 0; count++) {
    const row = descending.pop()!;
    budget.release(row.bytes);
    if (count > step.offset) yield row;
    if (count % ROWS_PER_PAUSE === 0) yield;
  }
}

/** Missing values come last in either direction. Ties keep their order. */
export function orderOf(keys: readonly SortKey[]): Order {
  return (a, b) => {
    for (let i = 0; i < keys.length; i++) {
      const left = a.row.sortValues[i];
      const right = b.row.sortValues[i];
      if (left === right) continue;
      const order = left === null || right === null
        ? Number(left === null) - Number(right === null)
        : compare(left, right) * (keys[i].isAscending ? 1 : -1);
      if (order !== 0) return order;
    }
    return a.position - b.position;
  };
}
