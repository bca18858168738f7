/**
 * `table.sort`: Sedgewick's quicksort with the median of three as pivot, making
 * the comparisons in PUC Lua's order. Which of equal items comes first, and
 * what an inconsistent comparison leads to, follow from it.
 */

import { pushValue } from "./arguments.ts";
import { isFalse, libraryError, runError } from "./errors.ts";
import {
  LUA_TNIL,
  LUA_TNUMBER,
  LUA_TSTRING,
  type LuaState,
  type TValue,
} from "./fengari.ts";
import { isDue } from "./interrupt.ts";
import { isLess, orderMethod } from "./metamethods.ts";
import { PAUSE, type Steps } from "./resumable.ts";
import { type Table } from "./table.ts";
import { READ_ONLY, tagged } from "./tags.ts";

/** Steps that comparing two items counts for. */
const COMPARISON_STEPS = 8;

/** Sorts by `comparison`, or by `<` if that is nil. */
export class Sorter {
  constructor(
    readonly state: LuaState,
    readonly table: Table,
    readonly comparison: TValue,
  ) {}

  /** Sorts items 1 to `count`. */
  *sort(count: number): Steps {
    /** First and last items of what is still to be sorted. */
    const ranges = [1, count];
    while (ranges.length > 0) {
      const high = ranges.pop()!;
      const low = ranges.pop()!;
      if (low >= high) continue;
      if (isDue((high - low) * COMPARISON_STEPS)) yield PAUSE;
      if (this.#isLess(high, low) ?? (yield 2, this.#takeResult())) {
        this.#swap(low, high);
      }
      if (high - low === 1) continue;
      const middle = (low + high) >> 1;
      if (this.#isLess(middle, low) ?? (yield 2, this.#takeResult())) {
        this.#swap(middle, low);
      } else if (this.#isLess(high, middle) ?? (yield 2, this.#takeResult())) {
        this.#swap(middle, high);
      }
      if (high - low === 2) continue;
      const pivot = this.#get(middle);
      this.#swap(middle, high - 1);
      // Items at `low` and at `high - 1` bound the search, unless the
      // comparison is inconsistent.
      let left = low;
      let right = high - 1;
      for (;;) {
        while (
          this.#compare(this.#get(++left), pivot) ??
            (yield 2, this.#takeResult())
        ) if (left > high) this.#failOrder();
        while (
          this.#compare(pivot, this.#get(--right)) ??
            (yield 2, this.#takeResult())
        ) if (right < low) this.#failOrder();
        if (right < left) break;
        this.#swap(left, right);
      }
      this.#swap(high - 1, left);
      // The smaller part comes first.
      if (left - low < high - left) ranges.push(left + 1, high, low, left - 1);
      else ranges.push(low, left - 1, left + 1, high);
    }
    return 0;
  }

  #failOrder(): never {
    return libraryError(this.state, "invalid order function for sorting");
  }

  #get(index: number): TValue {
    return tagged(this.table.getNumber(index));
  }

  #swap(first: number, second: number): void {
    const { table } = this;
    if (table.isReadOnly) runError(this.state, READ_ONLY);
    const value = table.getNumber(first);
    table.setNumber(first, table.getNumber(second));
    table.setNumber(second, value);
  }

  #isLess(first: number, second: number): boolean | undefined {
    return this.#compare(this.#get(first), this.#get(second));
  }

  /** Whether one value is less than another; undefined: a function is to be called, which is on the stack. */
  #compare(left: TValue, right: TValue): boolean | undefined {
    const { state, comparison } = this;
    let method = comparison;
    if (comparison.type === LUA_TNIL) {
      if (left.type === right.type && left.type === LUA_TNUMBER) {
        return (left.value as number) < (right.value as number);
      }
      if (left.type === right.type && left.type === LUA_TSTRING) {
        return isLess(state, left, right);
      }
      method = orderMethod(state, left, right);
    }
    // The callee gets copies, because it may overwrite or capture its arguments' cells.
    pushValue(state, method);
    pushValue(state, left);
    pushValue(state, right);
    return undefined;
  }

  #takeResult(): boolean {
    const { state } = this;
    return !isFalse(state.stack[--state.top]);
  }
}
