/**
 * Keys that many tables have in common. Most tables of scripts are records: they get the
 * same fields in the same order. So code that reads a field has to look for it once, and
 * finds it in the same place of all tables whose keys have the same number.
 */

import { type Key, orderOfNodes } from "./node_order.ts";

/** When so many lists of keys have been made they are forgotten: scripts could make any number. */
const KNOWN_MAX = 4096;
/** Longer lists are not those of records. */
const KEYS_MAX = 32;

let knownCount = 0;
let lastNumber = 0;

/** A hidden class: the ordered keys that tables with the same fields share. */
export class SharedKeys {
  /** Above 0. */
  readonly number = ++lastNumber;
  /** In the order in which they came. Nobody may change them. */
  readonly keys: readonly Key[];
  readonly #longer = new Map<string, SharedKeys>();
  #places: Map<Key, number> | null = null;
  readonly #orders: (readonly number[] | undefined)[] = [];

  constructor(keys: readonly Key[]) {
    this.keys = keys;
  }

  /** With one more, which is not among them; `undefined` if they are none of a record then. */
  with(key: string): SharedKeys | undefined {
    let longer = this.#longer.get(key);
    if (longer === undefined) {
      if (this.keys.length === KEYS_MAX) return undefined;
      if (++knownCount > KNOWN_MAX) {
        knownCount = 0;
        NO_KEYS.#longer.clear();
      }
      longer = new SharedKeys([...this.keys, key]);
      this.#longer.set(key, longer);
    }
    return longer;
  }

  /** Their order of traversal, in a table that had room for so many keys at first. */
  order(firstCapacity: number): readonly number[] {
    const bits = 32 - Math.clz32(firstCapacity);
    return this.#orders[bits] ??= orderOfNodes(
      { keys: this.keys, size: this.keys.length },
      firstCapacity,
    );
  }

  /** Of all keys, for tables that do not search them one by one. */
  get places(): ReadonlyMap<Key, number> {
    return this.#places ??= new Map(
      this.keys.map((key, place) => [key, place]),
    );
  }
}

/** Those with these keys, found again if all are strings. */
export function sharedKeysOf(keys: readonly Key[]): SharedKeys {
  let shared: SharedKeys | undefined = NO_KEYS;
  for (const key of keys) {
    shared = typeof key === "string" ? shared?.with(key) : undefined;
  }
  return shared ?? new SharedKeys(keys);
}

/** The list of no keys, from which all others are found. */
export const NO_KEYS: SharedKeys = new SharedKeys([]);
