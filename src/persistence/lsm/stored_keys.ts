/**
 * The keys of a database that the store has, for commands that look at all keys.
 * Each has a place: its slot and a hash, which stay for the life of the store,
 * so that a walk can go on from a number.
 */

import { type Core, VALUE_EXPIRES, VALUE_START_BYTES } from "../../core/mod.ts";
import type {
  FoundKeys,
  KeyFilter,
  VisitedKeys,
} from "../../framework/services/storage.ts";
import {
  type ColdKey,
  type ColdKeys,
  OutOfMemory,
} from "../../keyspace/mod.ts";
import { putEntry } from "./entry_writer.ts";
import { LsmCorruption } from "./errors.ts";
import type { Entry, Scan } from "./scan.ts";
import {
  type KeyRange,
  NAME_AT,
  placeRange,
  SLOT_PLACES,
  slotRange,
  spaceRange,
} from "./spaces.ts";
import type { LsmStore } from "./store.ts";
import { expiryOf } from "./stored_times.ts";

/** Places are below this: 14 bits of slot, 32 of hash. */
const PLACES = 2 ** 46;

/** A window for a random choice has so many keys on average, and at most so many entries are looked at. */
const WINDOW_KEYS = 8;
const WINDOW_LOOKS_MAX = 32;
const WINDOWS_MAX = 64;
/** Most keys that are passed over to make a random choice even. */
const RANDOM_PASSED_MAX = 16;
/** Most keys that are looked at for one that is in the store only. */
const RANDOM_LOOKS_MAX = 4096;

/** So many tombstones count as one key in the work of a step. */
const TOMBSTONES_PER_KEY = 64;
/** Entries between two pauses of a walk in the background. */
const PAUSE_ENTRIES = 1024;

/** Random places that are looked at for an average, and keys at each. */
const TTL_PLACES = 4;
const TTL_LOOKS = 32;

/** Which keys a walk in the background wants: those that match and have not expired by `nowMs`. */
export interface StoredFilter {
  /** A glob pattern; undefined for any key. */
  readonly pattern: Uint8Array | undefined;
  readonly nowMs: number;
}

const ANY_KEY: KeyFilter = {
  patternPtr: 0,
  patternLength: -1,
  type: -1,
  slot: -1,
};

/** Walks and samples the stored keys of each database. */
export class StoredKeys {
  readonly #core: Core;
  readonly #store: LsmStore;
  readonly #unreadable: (error: unknown) => unknown;

  /** `unreadable` makes what clients are told of what a look at the store throws. */
  constructor(
    core: Core,
    store: LsmStore,
    unreadable: (error: unknown) => unknown,
  ) {
    this.#core = core;
    this.#store = store;
    this.#unreadable = unreadable;
  }

  #next(scan: Scan): Entry | null {
    try {
      return scan.nextNow();
    } catch (error) {
      throw this.#unreadable(error);
    }
  }

  /** Whether the store may have keys of a database. */
  has(db: number): boolean {
    return this.#core.x.coldIsStored(db) !== 0;
  }

  #space(db: number): number {
    return this.#core.x.coldSpace(db) >>> 0;
  }

  #range(db: number, place: number, slot: number): KeyRange {
    const space = this.#space(db);
    return slot < 0 ? placeRange(space, place) : slotRange(space, slot, place);
  }

  /**
   * The keys that are there from a place on, in memory as well or not. Looks at
   * `count` of them, fewer among tombstones, and at all that have the place of the last.
   */
  from(
    db: number,
    place: number,
    count: number,
    filter: KeyFilter,
  ): FoundKeys {
    const names: Uint8Array[] = [];
    using scan = this.#store.scan(VALUE_START_BYTES, true);
    const { from, to } = this.#range(db, place, filter.slot);
    scan.seek(from, to);
    let last = -1;
    for (let looked = 0;;) {
      const entry = this.#next(scan);
      if (entry === null) return { names, next: undefined };
      const place = placeOf(entry.key);
      if (looked >= count && place !== last) return { names, next: place };
      last = place;
      looked += entry.isDeleted ? 1 / TOMBSTONES_PER_KEY : 1;
      if (!entry.isDeleted && this.#matches(db, entry, filter, false)) {
        names.push(entry.key.slice(NAME_AT));
      }
    }
  }

  /**
   * Hands over the names that match in a space as the store has it now, whatever happens
   * in memory or to the store later. It reads in the background, and awaits `pause` after
   * every few entries. Rejects with `StoreUnreadable`, `OutOfMemory` or what `pause` throws.
   */
  async eachStored(
    space: number,
    { pattern, nowMs }: StoredFilter,
    take: (name: Uint8Array) => void,
    pause: () => Promise<void>,
  ): Promise<void> {
    const { x } = this.#core;
    using scan = this.#store.scan(VALUE_START_BYTES, true);
    const { from, to } = spaceRange(space);
    scan.seek(from, to);
    const patternLength = pattern?.length ?? -1;
    const patternPtr = x.alloc(Math.max(1, patternLength)) >>> 0;
    if (patternPtr === 0) throw new OutOfMemory();
    try {
      if (pattern !== undefined) this.#core.u8.set(pattern, patternPtr);
      for (let looked = 1;; looked++) {
        if (looked % PAUSE_ENTRIES === 0) await pause();
        const entry = await scan.next();
        if (entry === null) return;
        if (entry.isDeleted) continue;
        const whenMs = expiryOf(entry.value);
        if (whenMs !== 0 && whenMs < nowMs) continue;
        const [ptr, length] = putEntry(this.#core, entry);
        if (x.storedNameMatches(ptr, length, patternPtr, patternLength)) {
          take(entry.key.subarray(NAME_AT));
        }
      }
    } catch (error) {
      throw this.#unreadable(error);
    } finally {
      x.free(patternPtr);
    }
  }

  /**
   * Puts about `count` keys from a place on into the core, one at a time and with the
   * beginning of its value, whether it still exists or not. Skips corrupt blocks, and
   * throws `StoreUnreadable` if the disk fails.
   */
  visit(
    db: number,
    place: number,
    count: number,
    take: (namePtr: number, length: number, valuePtr: number) => void,
  ): VisitedKeys {
    let isPartial = false;
    const onDamage = (error: Error): void => {
      const unreadable = this.#unreadable(error);
      if (!(error instanceof LsmCorruption)) throw unreadable;
      isPartial = true;
    };
    using scan = this.#store.scan(VALUE_START_BYTES);
    const { from, to } = this.#range(db, place, -1);
    scan.seek(from, to);
    let last = -1;
    for (let looked = 0;; looked++) {
      const entry = scan.nextReadable(onDamage);
      if (entry === null) return { looked, next: undefined, isPartial };
      const next = placeOf(entry.key);
      if (looked >= count && next !== last) return { looked, next, isPartial };
      last = next;
      const [ptr, length, value] = putEntry(this.#core, entry);
      take(ptr, length, value);
    }
  }

  /**
   * About `count` keys of a slot that are in the store only, past their time or not,
   * from a place on. `isForRemoval` skips what cannot be read, instead of throwing.
   */
  coldKeysOf(
    db: number,
    slot: number,
    count: number,
    place = 0,
    isForRemoval = false,
  ): ColdKeys {
    const keys: ColdKey[] = [];
    let isPartial = false;
    const onDamage = (error: Error) => {
      const unreadable = this.#unreadable(error);
      if (!isForRemoval) throw unreadable;
      // Keys that the skipped block has deleted are counted as deleted again.
      this.#core.x.coldSetEstimated(db);
      isPartial = true;
    };
    if (!this.has(db)) return { keys, next: undefined };
    using scan = this.#store.scan(VALUE_START_BYTES);
    const { from, to } = this.#range(db, place, slot);
    scan.seek(from, to);
    let last = -1;
    for (;;) {
      const entry = scan.nextReadable(onDamage);
      if (entry === null) return { keys, next: undefined, isPartial };
      const place = placeOf(entry.key);
      if (keys.length >= count && place !== last) return { keys, next: place };
      last = place;
      if (!this.#isCold(db, entry)) continue;
      keys.push({
        name: entry.key.slice(NAME_AT),
        expires: (entry.value[1] & VALUE_EXPIRES) !== 0,
      });
    }
  }

  /**
   * Hands over each key that is in the store only; of those past their time, only
   * if there is no filter. The name may be used until the next; of the value
   * there is the beginning, unless `isWhole`.
   */
  eachCold(
    db: number,
    filter: KeyFilter | undefined,
    take: (name: Uint8Array, entry: Entry) => void,
    isWhole = false,
  ): void {
    if (!this.has(db)) return;
    using scan = this.#store.scan(isWhole ? undefined : VALUE_START_BYTES);
    const { from, to } = this.#range(db, 0, filter?.slot ?? -1);
    scan.seek(from, to);
    for (;;) {
      const entry = this.#next(scan);
      if (entry === null) return;
      const isWanted = filter === undefined
        ? this.#isCold(db, entry)
        : this.#matches(db, entry, filter, true);
      if (isWanted) take(entry.key.subarray(NAME_AT), entry);
    }
  }

  #isCold(db: number, { key }: Entry): boolean {
    const core = this.#core;
    const name = key.subarray(NAME_AT);
    return core.x.storedIsCold(db, core.putBytes(name), name.length) !== 0;
  }

  #matches(
    db: number,
    entry: Entry,
    { patternPtr, patternLength, type }: KeyFilter,
    coldOnly: boolean,
  ): boolean {
    const [ptr, length, value] = putEntry(this.#core, entry);
    return this.#core.x.storedMatches(
      db,
      ptr,
      length,
      value,
      patternPtr,
      patternLength,
      type,
      coldOnly ? 1 : 0,
    ) !== 0;
  }

  /**
   * A random key of those that are in the store only; undefined if none is found.
   * Deletions in the order of a scan, and hash tags, leave wide gaps between places. The
   * key behind a gap would be chosen far too often, so empty windows are drawn again.
   */
  random(
    db: number,
    fraction: () => number,
  ): Uint8Array<ArrayBuffer> | undefined {
    const found = this.#fromWindows(db, 0, PLACES, fraction);
    if (found !== undefined) return found;
    using scan = this.#store.scan(VALUE_START_BYTES);
    const space = this.#space(db);
    const anywhere = Math.floor(fraction() * PLACES);
    const first = this.#firstPlace(scan, placeRange(space, anywhere)) ??
      this.#firstPlace(scan, spaceRange(space));
    if (first === undefined) return undefined;
    return this.#fromSlot(db, first, fraction) ??
      this.#near(scan, db, first, fraction);
  }

  /** A key of a random window in the slot that has this place. */
  #fromSlot(
    db: number,
    place: number,
    fraction: () => number,
  ): Uint8Array<ArrayBuffer> | undefined {
    const start = place - place % SLOT_PLACES;
    return this.#fromWindows(db, start, SLOT_PLACES, fraction);
  }

  /** A key of a random window among so many places; undefined if all windows that it tries are empty. */
  #fromWindows(
    db: number,
    start: number,
    places: number,
    fraction: () => number,
  ): Uint8Array<ArrayBuffer> | undefined {
    using scan = this.#store.scan(VALUE_START_BYTES, true);
    const space = this.#space(db);
    const { x } = this.#core;
    const keyCount = x.coldKeys(db) + x.keysInMemory(db);
    const share = Math.min(1, WINDOW_KEYS / keyCount);
    const width = Math.ceil(places * share);
    const keyAt = (offset: number): Uint8Array =>
      placeRange(space, start + Math.min(Math.max(offset, 0), places)).from;
    let key: Uint8Array<ArrayBuffer> | undefined;
    for (let tries = 0; tries < WINDOWS_MAX; tries++) {
      const offset = Math.floor(fraction() * (places + width)) - width;
      scan.seek(keyAt(offset), keyAt(offset + width));
      const keys: Uint8Array<ArrayBuffer>[] = [];
      let looks = 0;
      for (; looks < WINDOW_LOOKS_MAX; looks++) {
        const entry = this.#next(scan);
        if (entry === null) break;
        if (entry.isDeleted || !this.#matches(db, entry, ANY_KEY, true)) {
          continue;
        }
        keys.push(entry.key);
      }
      if (keys.length === 0) continue;
      key = keys[Math.floor(fraction() * keys.length)];
      // A window that overflows has met a hash tag, and shows only its first keys.
      if (looks === WINDOW_LOOKS_MAX && places > SLOT_PLACES) {
        return this.#fromSlot(db, placeOf(key), fraction) ?? key.slice(NAME_AT);
      }
      // Rejection sampling: a key with few neighbours would be chosen too often.
      if (fraction() * WINDOW_KEYS < keys.length) break;
    }
    return key?.slice(NAME_AT);
  }

  /** One of the first keys from a place on. */
  #near(
    scan: Scan,
    db: number,
    place: number,
    fraction: () => number,
  ): Uint8Array<ArrayBuffer> | undefined {
    const space = this.#space(db);
    let range = placeRange(space, place);
    let toPass = Math.floor(
      fraction() * Math.min(RANDOM_PASSED_MAX, this.#core.x.coldKeys(db)),
    );
    let found: Uint8Array<ArrayBuffer> | undefined;
    let wraps = 0;
    // With no key in memory to choose instead, it passes any number of recent deletions.
    const mustFind = this.#core.x.keysInMemory(db) === 0;
    scan.seek(range.from, range.to);
    for (let looks = 0; looks < RANDOM_LOOKS_MAX; looks++) {
      const entry = this.#next(scan);
      if (entry === null) {
        if (++wraps === 2) break;
        range = spaceRange(space);
        scan.seek(range.from, range.to);
        continue;
      }
      if (mustFind && found === undefined && !this.#isCold(db, entry)) looks--;
      if (!this.#matches(db, entry, ANY_KEY, true)) continue;
      found = entry.key.slice(NAME_AT);
      if (toPass-- === 0) break;
    }
    return found;
  }

  /**
   * Time that keys have left which are in the store only and expire: the average
   * of some from a few random places, 0 if none of them does. What cannot be read
   * is passed over.
   */
  averageTtlMs(db: number, nowMs: number, fraction: () => number): number {
    const ttlsMs = this.sampleTtlsMs(db, nowMs, fraction).filter((ms) =>
      ms > 0
    );
    return ttlsMs.reduce((sum, ms) => sum + ms, 0) / (ttlsMs.length || 1);
  }

  /** The sample behind that average, including keys that are past their time. */
  sampleTtlsMs(db: number, nowMs: number, fraction: () => number): number[] {
    using scan = this.#store.scan(VALUE_START_BYTES);
    const space = this.#space(db);
    const ttlsMs: number[] = [];
    for (let i = 0; i < TTL_PLACES; i++) {
      const { from, to } = placeRange(space, Math.floor(fraction() * PLACES));
      scan.seek(from, to);
      for (let looks = 0; looks < TTL_LOOKS; looks++) {
        const entry = scan.nextReadable(this.#unreadable);
        if (entry === null) break;
        const expiryMs = expiryOf(entry.value);
        if (expiryMs > 0 && this.#isCold(db, entry)) {
          ttlsMs.push(expiryMs - nowMs);
        }
      }
    }
    return ttlsMs;
  }

  #firstPlace(scan: Scan, { from, to }: KeyRange): number | undefined {
    scan.seek(from, to);
    const entry = this.#next(scan);
    return entry === null ? undefined : placeOf(entry.key);
  }
}

/** The place in a key of a database. */
function placeOf(key: Uint8Array): number {
  const view = new DataView(key.buffer, key.byteOffset);
  return view.getUint16(4) * SLOT_PLACES + view.getUint32(6);
}
