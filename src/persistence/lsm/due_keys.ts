/**
 * Active expiry of keys that are on disk only. The store's expiry index is walked in
 * order, and each key that is due is fetched and expires like any other.
 */

import type { Core } from "../../core/mod.ts";
import {
  type Keyspace,
  OutOfMemory,
  StoreUnreadable,
} from "../../keyspace/mod.ts";
import { isReadFailure } from "./errors.ts";
import type { FreedBytes } from "./freed_bytes.ts";
import type { Scan } from "./scan.ts";
import {
  allTimesRange,
  keyOfTime,
  successor,
  TIME_NAME_AT,
  timeOf,
} from "./spaces.ts";
import type { LsmStore } from "./store.ts";
import { expiryOf } from "./stored_times.ts";

/** Pause after there was no memory for a key. */
const RETRY_MS = 1000;
/**
 * A range deletion rewrites the tables at its ends, so entries without a key are dropped
 * only when they reach this size, or this share of the store.
 */
const DROP_BYTES = 1024 * 1024;
const DROP_SHARE = 1 / 64;

/** Dependencies of the walk. */
export interface DueParts {
  readonly core: Core;
  readonly store: LsmStore;
  readonly keyspace: Keyspace;
  /** Is given the stored bytes of expired keys. */
  readonly freed: FreedBytes;
  /** The hash of a name in a stored key. */
  hash(name: Uint8Array): bigint;
  /** Called for each block of the index that is skipped. */
  onDamage(error: Error): void;
}

/** The position in the index of one database. */
interface Walk {
  readonly space: number;
  /** The index key at which it continues. A time would not do: any number of keys may share one. */
  cursor: Uint8Array | undefined;
  /** When the entry at the cursor is due, in milliseconds of Unix time. */
  dueMs: number;
  /** The keys that it has fetched since it fell behind, and when the first of them was due. */
  fetched: number;
  firstDueMs: number;
}

/** Walks the expiry index, a slice at a time. */
export class DueKeys {
  /** An estimate of the expired keys that the last slice has left on disk. */
  overdueKeys: number = 0;
  /** A block of the index is being read in the background. */
  isWaiting: boolean = false;
  /** Whether `freed` is told of expired keys, at one more lookup each. */
  countsBytes: boolean = false;
  readonly #parts: DueParts;
  /** By database. */
  #walks: Walk[] = [];
  /** The epoch of the store that the walks have seen, and the earliest of their `dueMs`. */
  #epoch = -1;
  #dueMs = 0;
  #retryMs = 0;
  /** Bytes of the entries behind the cursors whose keys the store does not have. */
  #orphanBytes = 0;

  constructor(parts: DueParts) {
    this.#parts = parts;
  }

  /** Starts again from the beginning of each index. */
  reset(): void {
    this.#walks = [];
    this.#epoch = -1;
    this.#orphanBytes = 0;
    this.overdueKeys = 0;
  }

  /** Whether all keys in the store that were due by then have been handled. */
  hasPassed(whenMs: number): boolean {
    return this.#epoch === this.#parts.store.epoch && !this.isWaiting &&
      this.#dueMs > whenMs;
  }

  /** Whether enough entries without a key were passed for the next checkpoint to drop them. */
  get isWorthDropping(): boolean {
    const bytes = this.#orphanBytes;
    return bytes >= DROP_BYTES ||
      bytes > 0 && bytes >= DROP_SHARE * this.#parts.store.fileBytes;
  }

  /** To be called after a checkpoint: drops all that was passed, if that is worth it. */
  async dropPassed(): Promise<void> {
    if (!this.isWorthDropping) return;
    this.#orphanBytes = 0;
    for (const { space, cursor } of [...this.#walks]) {
      if (cursor === undefined) continue;
      await this.#parts.store.dropRange(allTimesRange(space).from, cursor);
    }
  }

  /**
   * Removes the keys that have expired, and fetches those with expired fields. Returns true
   * if it could continue at once, or if those fields are left to remove.
   */
  expire(nowMs: number, isTimeUp: () => boolean): boolean {
    const { keyspace, store } = this.#parts;
    if (this.isWaiting || nowMs < this.#retryMs) return false;
    if (this.#epoch !== store.epoch) {
      this.#epoch = store.epoch;
      for (const walk of this.#walks) walk.dueMs = Math.min(walk.dueMs, nowMs);
    } else if (nowMs < this.#dueMs) return false;
    using scan = store.scan(0, true);
    const canContinue = (): boolean =>
      !this.isWaiting && nowMs >= this.#retryMs;
    this.#dueMs = Infinity;
    this.overdueKeys = 0;
    let hasDueFields = false;
    for (let db = 0; db < keyspace.databases; db++) {
      const walk = this.#walkOf(db, nowMs);
      if (walk.dueMs <= nowMs && canContinue()) {
        this.#advance(scan, db, walk, nowMs, isTimeUp);
        hasDueFields ||= keyspace.core.x.fieldExpiresNext(db) !== 0;
      }
      if (walk.dueMs > nowMs) walk.fetched = 0;
      else this.overdueKeys += this.#estimate(db, walk, nowMs);
      this.#dueMs = Math.min(this.#dueMs, walk.dueMs);
    }
    return hasDueFields || this.#dueMs <= nowMs && canContinue();
  }

  #walkOf(db: number, nowMs: number): Walk {
    const space = this.#parts.core.x.coldSpace(db) >>> 0;
    const walk: Walk | undefined = this.#walks[db];
    // After the clock was set back, new entries may lie before the cursor.
    const isValid = walk?.space === space &&
      (walk.cursor === undefined || timeOf(walk.cursor) <= nowMs);
    return isValid ? walk : this.#walks[db] = {
      space,
      cursor: undefined,
      dueMs: nowMs,
      fetched: 0,
      firstDueMs: 0,
    };
  }

  /** Assumes that keys are as dense in time ahead of the cursor as they were behind it. */
  #estimate(db: number, walk: Walk, nowMs: number): number {
    const spanMs = Math.max(1, walk.dueMs - walk.firstDueMs + 1);
    return Math.min(
      Math.ceil(walk.fetched / spanMs * (nowMs - walk.dueMs + 1)),
      this.#parts.core.x.coldVolatileKeys(db),
    );
  }

  #advance(
    scan: Scan,
    db: number,
    walk: Walk,
    nowMs: number,
    isTimeUp: () => boolean,
  ): void {
    const { from, to } = allTimesRange(walk.space);
    scan.seek(walk.cursor ?? from, to);
    let last: Uint8Array | undefined = undefined;
    try {
      do {
        const entry = scan.poll(this.#parts.onDamage);
        if (entry instanceof Promise) {
          this.isWaiting = true;
          entry.finally(() => this.isWaiting = false);
          break;
        }
        walk.dueMs = entry === null ? Infinity : timeOf(entry.key) + 1;
        if (entry === null || walk.dueMs > nowMs) break;
        if (!entry.isDeleted) this.#expireKey(db, walk, entry.key);
        last = entry.key;
      } while (!isTimeUp());
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
      this.#retryMs = nowMs + RETRY_MS;
    }
    if (last !== undefined) walk.cursor = successor(last);
  }

  #expireKey(db: number, walk: Walk, indexKey: Uint8Array): void {
    const { core, core: { x }, keyspace, store } = this.#parts;
    const name = indexKey.subarray(TIME_NAME_AT);
    const { lookups } = store;
    let entry: number;
    try {
      entry = x.find(db, keyspace.need(core.putBytes(name)), name.length);
    } catch (error) {
      // It has been logged, and must not block the keys behind it.
      if (error instanceof StoreUnreadable) return;
      throw error;
    }
    if (store.lookups !== lookups) {
      if (entry === 0) this.#orphanBytes += indexKey.length;
      else if (walk.fetched++ === 0) walk.firstDueMs = walk.dueMs;
    }
    if (entry !== 0) {
      if (x.isExpired(entry) === 0 || !keyspace.mayExpire(entry)) return;
      if (this.countsBytes) this.#parts.freed.add(x.entryPagedBytes(entry));
      keyspace.expireEntry(db, entry);
      keyspace.stats.expiredKeysUnasked++;
    }
    if (this.countsBytes) this.#countBytes(indexKey);
  }

  /** Counts the stored value of a key that is gone, even if it has expired in memory. */
  #countBytes(indexKey: Uint8Array): void {
    const { freed, hash, onDamage, store } = this.#parts;
    const key = keyOfTime(indexKey, hash);
    try {
      store.visitNow(key, (value) => {
        if (expiryOf(value) !== timeOf(indexKey)) return;
        freed.add(indexKey.length + key.length + value.length);
      });
    } catch (error) {
      if (!isReadFailure(error)) throw error;
      onDamage(error);
    }
  }
}
