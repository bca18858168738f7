/**
 * The entries of a table that are not in its array part, in the order in which they
 * came. Most tables of scripts have a few fields: these are searched one by one, which
 * is quicker than to make a `Map` for them.
 */

import { newPlaces } from "./items.ts";
import type { Key } from "./node_order.ts";
import { NO_KEYS, type SharedKeys } from "./shared_keys.ts";

/** More keys than this are found by a `Map`. */
const SEARCHED_MAX = 8;
/** V8 has no larger maps. */
export const NODES_MAX = 2 ** 24;

/** The hash part of a table. A place is an index of its arrays, or -1 for none. */
export class Nodes {
  /** So many of the arrays' places are in use, from the first on. */
  size = 0;
  /** Those of `shared`, or the table's own. */
  keys: readonly Key[];
  /** Undefined where a value has become nil. */
  values: unknown[];
  shared: SharedKeys | null = null;
  /** Number of the shared keys, or 0: the table has its own, or some values are nil. */
  shape = 0;
  #places: Map<Key, number> | null = null;
  /** Place of a key that has been removed, for the next one. */
  #free = -1;

  constructor(capacity: number) {
    this.values = newPlaces(Math.min(capacity, SEARCHED_MAX));
    this.keys = NO_KEYS.keys;
  }

  /** Keys that others have, too, and a value for each of them. */
  static ofRecord(
    shared: SharedKeys,
    values: unknown[],
    hasNils = false,
  ): Nodes {
    const nodes = new Nodes(0);
    nodes.values = values;
    nodes.size = values.length;
    nodes.share(shared);
    if (hasNils) nodes.shape = 0;
    return nodes;
  }

  share(shared: SharedKeys): void {
    this.shared = shared;
    this.shape = shared.number;
    this.keys = shared.keys;
  }

  /** Makes the keys the table's own. */
  keepKeys(): void {
    if (this.shared === null) return;
    this.shared = null;
    this.shape = 0;
    this.keys = copyWithLength(this.keys, this.values.length);
    if (this.size > SEARCHED_MAX) this.#findByMap();
  }

  placeOf(key: Key): number {
    if (this.#places !== null) return this.#places.get(key) ?? -1;
    const { keys, size } = this;
    if (size > SEARCHED_MAX) return this.shared!.places.get(key) ?? -1;
    for (let place = 0; place < size; place++) {
      if (keys[place] === key) return place;
    }
    return -1;
  }

  get(key: Key): unknown {
    const place = this.placeOf(key);
    return place < 0 ? undefined : this.values[place];
  }

  /** Adds the name of a field that is not there, as a shared key if possible. */
  addField(name: string, value: unknown): void {
    const before = this.size === 0 ? NO_KEYS : this.shared;
    const shared = before?.with(name);
    if (shared === undefined) return this.add(name, value);
    this.append(shared, value);
  }

  /** Adds the last of the keys. */
  append(shared: SharedKeys, value: unknown): void {
    if (this.size === this.values.length) this.#growValues();
    this.values[this.size++] = value;
    this.share(shared);
  }

  /** Adds a key that is not there. */
  add(key: Key, value: unknown): void {
    this.keepKeys();
    let place = this.#free;
    if (place < 0) place = this.size++;
    else this.#free = -1;
    if (place === this.values.length) this.#growValues();
    if (place >= this.keys.length) this.#growKeys(place);
    (this.keys as Key[])[place] = key;
    this.values[place] = value;
    // A new map sheds the keys that have been removed.
    const mappedMax = Math.min(2 * this.size, NODES_MAX);
    if (this.#places !== null && this.#places.size < mappedMax) {
      this.#places.set(key, place);
    } else if (this.size > SEARCHED_MAX) this.#findByMap();
  }

  #findByMap(): void {
    this.#places = new Map();
    for (let i = 0; i < this.size; i++) this.#places.set(this.keys[i], i);
  }

  /** Removes the key in a place, which the next one to be added takes. */
  remove(place: number): void {
    this.keepKeys();
    this.#free = place;
    // In a `Map`, a key that is deleted and set again and again would get ever slower.
    this.#places?.set(this.keys[place], -1);
  }

  #growKeys(size: number): void {
    const { length } = this.values;
    this.keys = size === 0
      ? newPlaces(length)
      : withLength(this.keys as Key[], length);
  }

  #growValues(): void {
    this.values = withLength(
      this.values,
      Math.max(4, 2 * this.values.length),
    );
  }
}

/** Up to here V8 would make an array longer than it is asked for. */
const EXACT_MAX = 32;

/** The array, or a copy, with places for so many items, which are more than it has. */
function withLength(array: unknown[], length: number): unknown[] {
  if (length <= EXACT_MAX) return copyWithLength(array, length);
  array.length = length;
  return array;
}

function copyWithLength(array: readonly unknown[], length: number): unknown[] {
  const copy = newPlaces(length);
  for (let i = 0; i < array.length; i++) copy[i] = array[i];
  return copy;
}
