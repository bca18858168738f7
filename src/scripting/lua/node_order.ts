/**
 * The order in which Lua 5.1 traverses the part of a table that is not its
 * array: that of its nodes. Each key has a place that its hash gives it;
 * when that is taken by another, one of them goes to the last free place. So
 * the order follows from the keys, the number of places, and the order in
 * which the keys came. Scripts can see it (`pairs`, `cjson.encode`), and what
 * they make of it they send to clients.
 *
 * Keys that are tables, functions and the like have places by their address in
 * memory, which nobody can rely on: here they have any.
 */

/** A value, neither nil nor NaN. */
export type Key = unknown;

/** Stands for a place that no key has. */
export const EMPTY = -1;

/** Keys in the order in which they came. */
export interface Keys {
  readonly keys: readonly Key[];
  /** The number of places in use. */
  readonly size: number;
}

/** Keys with their values, of which a layout may remove one whose value is nil. */
interface Entries extends Keys {
  readonly values: readonly unknown[];
  remove(place: number): void;
}

/** Which key is in which place. Keys are known by their places in `nodes`. */
export class Layout {
  #size = 0;
  /** The last place that has not been given away as free. */
  #free = 0;
  readonly #there: number[] = [];
  /** Where the key in a place belongs, and the place of the next key that belongs there, or -1. */
  readonly #mains: number[] = [];
  readonly #nexts: number[] = [];
  /** The inverse of `there`. */
  readonly #positions: number[] = [];

  /** The keys in the order of traversal, with {@linkcode EMPTY} between them. It follows additions. */
  get places(): readonly number[] {
    return this.#there;
  }

  /** The index of a key in `places`. */
  positionOf(key: number): number {
    return this.#positions[key];
  }

  /**
   * That of `nodes`, whose keys came in their order, when there were
   * `firstCapacity` places at first, and twice as many whenever they were full.
   * Lua then puts the keys into the new places from the last to the first.
   */
  fill({ keys, size }: Keys, firstCapacity: number): void {
    this.#clear(firstCapacity);
    const hashes: number[] = [];
    for (let count = 0; count < size; count++) {
      if (count === this.#size) {
        const old = this.order();
        this.#clear(1 << (32 - Math.clz32(count)));
        for (let index = old.length - 1; index >= 0; index--) {
          const key = old[index];
          this.#place(key, mainPlace(keys[key], hashes[key], this.#size));
        }
      }
      const key = keys[count];
      const hash = hashOf(key);
      hashes.push(hash);
      this.#place(count, mainPlace(key, hash, this.#size));
    }
  }

  #clear(size: number): void {
    this.#size = size;
    this.#free = size;
    for (let index = 0; index < size; index++) {
      this.#there[index] = EMPTY;
      this.#mains[index] = 0;
      this.#nexts[index] = -1;
      this.#positions[index] = 0;
    }
  }

  /**
   * Adds a key; says whether there was room. A key whose value is nil, in the
   * place where the new one belongs, is removed from `nodes`, where the new one then
   * takes its place.
   */
  add(key: Key, nodes: Entries): boolean {
    if (this.#size === 0) return false;
    const main = mainPlace(key, hashOf(key), this.#size);
    const there = this.#there[main];
    if (there !== EMPTY && nodes.values[there] === undefined) {
      nodes.remove(there);
      this.#put(main, there, main, this.#nexts[main]);
      return true;
    }
    return this.#place(nodes.size, main);
  }

  #place(key: number, main: number): boolean {
    const keys = this.#there;
    if (keys[main] === EMPTY) {
      this.#put(main, key, main, -1);
      return true;
    }
    do this.#free--; while (this.#free >= 0 && keys[this.#free] !== EMPTY);
    const free = this.#free;
    if (free < 0) return false;
    const otherMain = this.#mains[main];
    if (otherMain === main) {
      this.#put(free, key, main, this.#nexts[main]);
      this.#nexts[main] = free;
      return true;
    }
    // The one there is not where it belongs: it gives way.
    let previous = otherMain;
    while (this.#nexts[previous] !== main) previous = this.#nexts[previous];
    this.#nexts[previous] = free;
    this.#put(free, keys[main], otherMain, this.#nexts[main]);
    this.#put(main, key, main, -1);
    return true;
  }

  #put(index: number, key: number, main: number, next: number): void {
    this.#there[index] = key;
    this.#positions[key] = index;
    this.#mains[index] = main;
    this.#nexts[index] = next;
  }

  /** Places of the keys in `nodes`, in the order of traversal. */
  order(): number[] {
    const found: number[] = [];
    for (let index = 0; index < this.#size; index++) {
      if (this.#there[index] !== EMPTY) found.push(this.#there[index]);
    }
    return found;
  }

  copy(): Layout {
    const copy = new Layout();
    copy.#clear(this.#size);
    copy.#free = this.#free;
    for (let index = 0; index < this.#size; index++) {
      if (this.#there[index] === EMPTY) continue;
      const [main, next] = [this.#mains[index], this.#nexts[index]];
      copy.#put(index, this.#there[index], main, next);
    }
    return copy;
  }
}

/** Used again and again: most orders are made once, of few keys. */
const scratch = new Layout();
/** It never shrinks, so it is not used for more places than this. */
const SCRATCH_PLACES_MAX = 1024;

/** Places of the keys of `nodes` in the order of traversal: see {@linkcode Layout.fill}. */
export function orderOfNodes(nodes: Keys, firstCapacity: number): number[] {
  if (nodes.size === 0) return [];
  if (nodes.size === 1) return [0];
  const isSmall = Math.max(nodes.size, firstCapacity) <= SCRATCH_PLACES_MAX;
  const layout = isSmall ? scratch : new Layout();
  layout.fill(nodes, firstCapacity);
  return layout.order();
}

/** Where a key belongs among `size` (a power of two) places. */
function mainPlace(key: Key, hash: number, size: number): number {
  return typeof key === "number"
    ? (hash >>> 0) % ((size - 1) | 1)
    : hash & (size - 1);
}

/** As an integer of 32 bits. */
function hashOf(key: Key): number {
  switch (typeof key) {
    case "string":
      return stringHash(key);
    case "number":
      return numberHash(key);
    case "boolean":
      return key ? 1 : 0;
    default:
      return 0;
  }
}

/** Redis's: every byte counts, which in Lua is so of short strings only. */
function stringHash(text: string): number {
  let hash = text.length;
  for (let index = text.length - 1; index >= 0; index--) {
    hash ^= (hash << 5) + (hash >>> 2) + text.charCodeAt(index);
  }
  return hash;
}

const words = new Uint32Array(2);
const double = new Float64Array(words.buffer);

function numberHash(value: number): number {
  if (value === 0) return 0;
  double[0] = value;
  return (words[0] + words[1]) | 0;
}
