/** The table of client tracking: which clients have read which keys, and what that costs. */

import { LinkedMap } from "../../base/linked_map.ts";
import type { KeyGroup } from "../../keyspace/mod.ts";

/** Bytes of a key with one reader besides its name: its entry, and the header of its string. */
const KEY_BYTES = 64;
/** Up to so many readers of a key are in an array, which takes less than a set. */
const LISTED_MAX = 16;
/** Bytes of an array and of a set of readers, and of each reader in them, about. */
const ARRAY_BYTES = 48;
const ARRAY_ID_BYTES = 8;
const SET_BYTES = 128;
const SET_ID_BYTES = 32;

/** Client ids, in the order in which they came. */
type Readers = number | number[] | Set<number>;

/** Memory of a key in the table, without further readers. */
export function trackedKeyBytes(key: string): number {
  return key.length + KEY_BYTES;
}

function countOf(readers: Readers): number {
  if (typeof readers === "number") return 1;
  return Array.isArray(readers) ? readers.length : readers.size;
}

function bytesOf(readers: Readers): number {
  if (typeof readers === "number") return 0;
  return Array.isArray(readers)
    ? ARRAY_BYTES + ARRAY_ID_BYTES * readers.length
    : SET_BYTES + SET_ID_BYTES * readers.size;
}

function includes(readers: Readers, id: number): boolean {
  if (typeof readers === "number") return readers === id;
  return Array.isArray(readers) ? readers.includes(id) : readers.has(id);
}

/** A set is changed in place. `concat` makes an array without spare capacity. */
function withReader(readers: Readers, id: number): Readers {
  if (typeof readers === "number") return [readers, id];
  if (!Array.isArray(readers)) return readers.add(id);
  return readers.length < LISTED_MAX
    ? readers.concat(id)
    : new Set(readers).add(id);
}

/** The readers of keys, oldest key first. It keeps the key filter and the count of memory in step. */
export class TrackingTable {
  readonly #readers: LinkedMap<Readers>;
  readonly #interest: KeyGroup;
  readonly #retain: (bytes: number) => void;
  #itemCount = 0;
  #bytes = 0;

  /** `retain` counts the table's memory; negative when it is released. */
  constructor(
    hashSeed: number,
    interest: KeyGroup,
    retain: (bytes: number) => void,
  ) {
    this.#readers = new LinkedMap(hashSeed);
    this.#interest = interest;
    this.#retain = retain;
  }

  get keyCount(): number {
    return this.#readers.size;
  }

  /** The readers of all keys. */
  get itemCount(): number {
    return this.#itemCount;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get oldestKey(): string | undefined {
    return this.#readers.oldest;
  }

  /** The keys in any order, some perhaps twice. The table may change meanwhile. */
  scan(): Iterable<string> {
    return this.#readers.scan();
  }

  hasReader(key: string, id: number): boolean {
    const readers = this.#readers.get(key);
    return readers !== undefined && includes(readers, id);
  }

  /** Returns how many readers the key has now, or 0 if this one is not new. */
  addReader(key: string, id: number): number {
    const old = this.#readers.get(key);
    if (old === undefined) {
      this.#readers.set(key, id);
      this.#interest.countKey(key, 1);
      this.#count(1, trackedKeyBytes(key));
      return 1;
    }
    if (includes(old, id)) return 0;
    const oldBytes = bytesOf(old);
    const readers = withReader(old, id);
    if (readers !== old) this.#readers.set(key, readers);
    this.#count(1, bytesOf(readers) - oldBytes);
    return countOf(readers);
  }

  /** Removes the readers that are gone from a key that has many. */
  dropReaders(key: string, isGone: (id: number) => boolean): void {
    const readers = this.#readers.get(key);
    if (!(readers instanceof Set)) return;
    for (const id of readers) {
      if (!isGone(id)) continue;
      readers.delete(id);
      this.#count(-1, -SET_ID_BYTES);
    }
  }

  /** Removes a key, and returns its readers. */
  take(key: string): Iterable<number> | undefined {
    const readers = this.#readers.take(key);
    if (readers === undefined) return undefined;
    this.#interest.countKey(key, -1);
    this.#count(-countOf(readers), -trackedKeyBytes(key) - bytesOf(readers));
    return typeof readers === "number" ? [readers] : readers;
  }

  /** Removes all keys without visiting them. */
  clear(): void {
    this.#readers.clear();
    this.#interest.clear();
    this.#count(-this.#itemCount, -this.#bytes);
  }

  #count(items: number, bytes: number): void {
    this.#itemCount += items;
    this.#bytes += bytes;
    this.#retain(bytes);
  }
}
