/** The loops of `pairs`. */

import { EMPTY, entry, spend, Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";

/**
 * A traversal of a table. It keeps its place, and needs no look-up of the last key
 * unless somebody adds keys meanwhile.
 */
export class Traversal {
  key: unknown = undefined;
  value: unknown = undefined;
  readonly #table: Table;
  readonly #arraySize: number;
  /** The next place in the list. */
  #index = 0;
  /** The next one among the other keys, once the list is over. */
  #position = 0;
  #isListOver = false;
  #order: readonly number[] | null = null;
  #isDisturbed = false;

  constructor(table: unknown) {
    this.#table = table instanceof Table ? table : bail("pairs of no table");
    this.#arraySize = this.#table.arraySize;
  }

  /** Whether there is another entry, which is then in `key` and `value`. */
  next(): boolean {
    const { array, arraySize, nodes } = this.#table;
    if (arraySize !== this.#arraySize || this.#isDisturbed) {
      return this.#search();
    }
    while (!this.#isListOver && this.#index < array.length) {
      const value = array[this.#index++];
      if (value === undefined) {
        spend(1);
        continue;
      }
      this.key = this.#index;
      this.value = value;
      return true;
    }
    this.#isListOver = true;
    if (nodes === null) return false;
    const order = this.#table.nodeOrder();
    this.#order ??= order;
    if (order !== this.#order) return this.#search();
    // A new key may have displaced the last one.
    if (
      this.#position > 0 && nodes.keys[order[this.#position - 1]] !== this.key
    ) {
      return this.#search();
    }
    while (this.#position < order.length) {
      const place = order[this.#position++];
      if (place === EMPTY) continue;
      const value = nodes.values[place];
      if (value === undefined) {
        spend(1);
        continue;
      }
      this.key = nodes.keys[place];
      this.value = value;
      return true;
    }
    return false;
  }

  /** As `next` does it, once somebody has added keys. */
  #search(): boolean {
    this.#isDisturbed = true;
    const found = this.#table.next(this.key);
    if (!(found ?? bail("a key that is gone"))) return false;
    this.key = entry.key;
    this.value = entry.value;
    return true;
  }
}
