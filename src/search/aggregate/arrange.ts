/** `SORTBY` and `LIMIT`. */

import { PriorityQueue } from "../../base/priority_queue.ts";
import { compare } from "../expression/value.ts";
import type { Budget } from "./memory.ts";
import { type Row, type Rows, ROWS_PER_PAUSE } from "./rows.ts";
import type { ArrangeStep, SortKey } from "./steps.ts";

/** A row with its position in the input, which breaks ties. */
export interface Entry {
  readonly row: Pick<Row, "sortValues">;
  readonly position: number;
}

type Order = (a: Entry, b: Entry) => number;

export function arranged(input: Rows, step: ArrangeStep, budget: Budget): Rows {
  const sorts = (step.keys.length > 0 || step.isCounted) && step.count > 0 &&
    !step.isSorted;
  return sliced(sorts ? sorted(input, step, budget) : input, step);
}

function sortValuesOf(row: Row, { keys }: ArrangeStep): Row["sortValues"] {
  return keys.map(({ name }) =>
    name === undefined ? row.score : row.get(name) ?? null
  );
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

/** The first `offset + count` rows in order, selected by a bounded max-heap. */
function* sorted(input: Rows, step: ArrangeStep, budget: Budget): Rows {
  const order = orderOf(step.keys);
  const heap = new PriorityQueue<Entry & { readonly row: Row }>((a, b) =>
    order(b, a) < 0
  );
  let position = 0;
  for (const row of input) {
    if (row === undefined) {
      yield;
      continue;
    }
    if (!step.isMerge) row.sortValues = sortValuesOf(row, step);
    const entry = { row, position: step.isReversed ? --position : position++ };
    if (heap.length < step.offset + step.count) {
      budget.hold(row.bytes);
      heap.push(entry);
    } else if (order(entry, heap.first) < 0) {
      budget.hold(row.bytes - heap.first.row.bytes);
      heap.replaceFirst(entry);
    }
  }
  const descending: Row[] = [];
  while (heap.length > 0) {
    descending.push(heap.pop().row);
    if (heap.length % ROWS_PER_PAUSE === 1) yield;
  }
  while (descending.length > 0) {
    const row = descending.pop()!;
    budget.release(row.bytes);
    yield row;
    if (descending.length % ROWS_PER_PAUSE === 1) yield;
  }
}

/** Missing values come last in either direction. Ties keep their order. */
export function orderOf(keys: readonly SortKey[]): Order {
  return (a, b) => {
    for (let i = 0; i < keys.length; i++) {
      const left = a.row.sortValues[i];
      const right = b.row.sortValues[i];
      const order = left === null || right === null
        ? Number(left === null) - Number(right === null)
        : compare(left, right) * (keys[i].isAscending ? 1 : -1);
      if (order !== 0) return order;
    }
    return a.position - b.position;
  };
}
