/**
 * Active expiry of keys that are on disk only. The store's index of times is walked
 * in order, and each key that is due is fetched: in memory it expires like any other.
 */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import type { Scan } from "./scan.ts";
import { allTimesRange, successor, TIME_NAME_AT, timeOf } from "./spaces.ts";
import type { LsmStore } from "./store.ts";

/** Pause after there was no memory for a key. */
const RETRY_MS = 1000;
/**
 * A range deletion rewrites the tables at its ends, so handled entries are dropped
 * only when they reach this size, or this share of the store.
 */
const DROP_BYTES = 1024 * 1024;
const DROP_SHARE = 1 / 64;

/** Walks the index of times, a slice at a time. */
export class DueKeys {
  readonly #core: Core;
  readonly #store: LsmStore;
  readonly #onDamage: (error: Error) => void;
  /**
   * By space, the index key at which the walk continues. A time would not do: any
   * number of keys may share one.
   */
  readonly #cursors = new Map<number, Uint8Array>();
  /** Nothing is due before this: milliseconds of Unix time. */
  #nextMs = 0;
  /** Bytes of the entries that have been handled and not dropped. */
  #handledBytes = 0;
  /** A block of the index is being read in the background. */
  #isWaiting = false;

  /** `onDamage` is called for each block of the index that is skipped. */
  constructor(core: Core, store: LsmStore, onDamage: (error: Error) => void) {
    this.#core = core;
    this.#store = store;
    this.#onDamage = onDamage;
  }

  /** Starts again from the beginning of each index. */
  reset(): void {
    this.#cursors.clear();
    this.#handledBytes = 0;
    this.#nextMs = 0;
  }

  /** Whether enough entries have been handled for the next checkpoint to drop them. */
  get isWorthDropping(): boolean {
    const bytes = this.#handledBytes;
    return bytes >= DROP_BYTES ||
      bytes > 0 && bytes >= DROP_SHARE * this.#store.statistics.fileBytes;
  }

  /** To be called after a checkpoint: drops the handled entries, if there are enough. */
  async dropHandled(): Promise<void> {
    this.#nextMs = 0;
    if (!this.isWorthDropping) return;
    this.#handledBytes = 0;
    for (const [space, cursor] of [...this.#cursors]) {
      await this.#store.dropRange(allTimesRange(space).from, cursor);
      if (this.#cursors.get(space) === cursor) this.#cursors.delete(space);
    }
  }

  /** Fetches keys of which something is due; true if it has, so that they expire at once, or if there are more. */
  fetch(databases: number, nowMs: number, isTimeUp: () => boolean): boolean {
    if (nowMs < this.#nextMs) return false;
    if (this.#isWaiting) return true;
    using scan = this.#store.scan();
    const handledBytes = this.#handledBytes;
    let nextMs = Infinity;
    try {
      for (let db = 0; db < databases && nextMs > nowMs; db++) {
        nextMs = Math.min(nextMs, this.#fetchOf(scan, db, nowMs, isTimeUp));
      }
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
      nextMs = nowMs + RETRY_MS;
    }
    this.#nextMs = nextMs;
    return nextMs <= nowMs || this.#handledBytes > handledBytes;
  }

  /** Returns when the next key of the database is due; `nowMs` if it has to go on later. */
  #fetchOf(
    scan: Scan,
    db: number,
    nowMs: number,
    isTimeUp: () => boolean,
  ): number {
    const space = this.#core.x.coldSpace(db) >>> 0;
    const { from, to } = allTimesRange(space);
    const cursor = this.#cursors.get(space);
    // After the clock was set back, new entries may lie before the cursor.
    if (cursor !== undefined && timeOf(cursor) > nowMs) {
      this.#cursors.delete(space);
    }
    scan.seek(this.#cursors.get(space) ?? from, to);
    for (;;) {
      const entry = scan.poll(this.#onDamage);
      if (entry === null) return Infinity;
      if (entry instanceof Promise) {
        this.#isWaiting = true;
        entry.finally(() => this.#isWaiting = false);
        return nowMs;
      }
      const whenMs = timeOf(entry.key);
      if (whenMs > nowMs) return whenMs;
      this.#fetchKey(db, entry.key.subarray(TIME_NAME_AT));
      this.#cursors.set(space, successor(entry.key));
      this.#handledBytes += entry.key.length;
      if (isTimeUp()) return nowMs;
    }
  }

  #fetchKey(db: number, name: Uint8Array): void {
    const ptr = this.#core.putBytes(name);
    if (ptr === 0) throw new OutOfMemory();
    try {
      this.#core.x.find(db, ptr, name.length);
    } catch (error) {
      // It has been logged, and must not block the keys behind it.
      if (!(error instanceof StoreUnreadable)) throw error;
    }
  }
}
