/**
 * The garbage collector of pages. A paged value is garbage if, in the store as it is, it
 * has no owner record, or the key that this names does not hold its head. IDs are never
 * reused, so garbage stays garbage.
 *
 * The core reports the values that it frees, as hints that are always verified. Keys that
 * are deleted unread, and crashes, leave no hint: a sweep over all IDs follows them.
 * Deletions reach the store with checkpoints, since a range deletion would fail an open batch.
 */

import { Chunks } from "./batch.ts";
import { isReadFailure } from "./errors.ts";
import type { FreedBytes } from "./freed_bytes.ts";
import {
  idOfPage,
  OWNER_PAGE,
  pagedHeadOf,
  pageKey,
  PAGES,
  valuesRange,
} from "./page_keys.ts";
import { PageMisses } from "./page_misses.ts";
import type { Entry, Scan } from "./scan.ts";
import type { Batch, LsmStore } from "./store.ts";

/**
 * A range deletion rewrites the tables at its ends, so it is used only for a value of
 * this many pages, or this many values in a row.
 */
const RANGE_PAGES_MIN = 4096;
const RANGE_VALUES_MIN = 256;
const RANGE_VALUES_MAX = 1 << 20;
/** Each range deletion slows every lookup down until it is compacted away. */
const RANGES_MAX = 16;
/** Tombstones that are gathered for one checkpoint. */
const TOMBSTONES_MAX = 256 * 1024;
/** Entries between two looks at the clock. */
const STEP_ENTRIES = 16;

/** Work that yields after each small step, and yields the reads that it waits for. */
type Steps<Result = void> = Generator<Promise<void> | void, Result>;

/** "ownerless" is garbage too, unless the value is still being built. */
type ValueState = "live" | "garbage" | "ownerless" | "unreadable";

/** Dependencies of the collector. */
export interface CollectorParts {
  readonly store: LsmStore;
  /** Is given the bytes of the pages that get tombstones. */
  readonly freed: FreedBytes;
  /** The IDs that the core has freed since the last call. */
  takeHints(): bigint[];
  /** Whether a key has been deleted unread since the last call. */
  takeUnread(): boolean;
  /** Called for each block that cannot be read. Its values are left alone. */
  onDamage(error: Error): void;
}

/** Finds and deletes the pages of values that no key holds. */
export class PageCollector {
  readonly #parts: CollectorParts;
  /** IDs below this are from before the start. */
  readonly #firstNewId: number;
  /** Hints that wait for a checkpoint to begin, for it to end, and to be verified. */
  #fresh: number[] = [];
  #leaving: number[] = [];
  readonly #due = new Set<number>();
  /** A sweep is due now, or after the running checkpoint. */
  #isSweepDue: boolean;
  #isSweepLeaving = false;
  #work: Steps | undefined = undefined;
  readonly #misses: PageMisses;
  /** The work waits for a read in the background. */
  #isWaiting = false;
  /** Tombstones for the next checkpoint, and the IDs that they belong to. */
  readonly #chunks: Uint8Array<ArrayBuffer>[] = [];
  readonly #tombstones = new Chunks(
    Infinity,
    (full) => this.#chunks.push(...full),
  );
  #tombstoneCount = 0;
  readonly #deleted = new Set<number>();
  /** The IDs whose tombstones the running checkpoint has. */
  #deleting: number[] = [];
  /** Range deletions that follow the next checkpoint: the first ID and the last. */
  readonly #ranges: (readonly [first: number, last: number])[] = [];

  constructor(parts: CollectorParts, nextId: number) {
    this.#parts = parts;
    this.#misses = new PageMisses(parts.store);
    this.#firstNewId = nextId;
    this.#isSweepDue = nextId > 1;
  }

  /** Whether the store may have garbage whose size is not known yet. */
  get isBehind(): boolean {
    return this.#hasWork || this.#ranges.length > 0;
  }

  get #hasWork(): boolean {
    return this.#work !== undefined || this.#isSweepDue || this.#due.size > 0;
  }

  /** Whether a checkpoint would delete pages, or make hints count. */
  get wantsCheckpoint(): boolean {
    return this.#tombstoneCount + this.#ranges.length + this.#fresh.length > 0;
  }

  /** Whether so much waits for a checkpoint that a busy server should take one too. */
  get needsCheckpoint(): boolean {
    return this.#tombstoneCount >= TOMBSTONES_MAX || this.#ranges.length > 0;
  }

  /** To be called when keys have been deleted from the store without hints. */
  sweep(): void {
    this.#isSweepDue = true;
  }

  /** Works until the time is up; true while more can be done. */
  run(isTimeUp: () => boolean): boolean {
    this.#takeHints();
    while (this.#hasWork && this.#tombstoneCount < TOMBSTONES_MAX) {
      if (this.#isWaiting) return true;
      this.#work ??= this.#isSweepDue ? this.#sweep() : this.#verifyHints();
      const { done, value } = this.#work.next();
      if (done) this.#work = undefined;
      else if (value instanceof Promise) {
        this.#isWaiting = true;
        value.finally(() => this.#isWaiting = false);
      }
      if (isTimeUp()) return true;
    }
    return false;
  }

  #takeHints(): void {
    for (const id of this.#parts.takeHints()) this.#fresh.push(Number(id));
  }

  // -------------------------------------------------------------- checkpoints

  /** A checkpoint begins: adds the tombstones to its batch. */
  addTo(batch: Batch): void {
    this.#takeHints();
    this.#leaving = this.#leaving.concat(this.#fresh);
    this.#fresh = [];
    if (this.#parts.takeUnread()) this.#isSweepLeaving = true;
    this.#deleting = [...this.#deleted];
    this.#deleted.clear();
    this.#tombstones.giveAway();
    for (const chunk of this.#chunks.splice(0)) batch.add(chunk);
    this.#tombstoneCount = 0;
  }

  /** The checkpoint has failed, so its tombstones have to be gathered again. */
  failed(): void {
    for (const id of this.#deleting) this.#due.add(id);
    this.#deleting = [];
  }

  /** The checkpoint is in the store. */
  stored(): void {
    this.#deleting = [];
    this.#takeHints();
    // A value that is freed lazily may be garbage before its hint counts.
    for (const id of this.#leaving.concat(this.#fresh)) this.#due.add(id);
    this.#leaving = [];
    if (this.#isSweepLeaving) this.sweep();
    this.#isSweepLeaving = false;
  }

  /** Makes the range deletions. No batch may begin until this resolves. */
  async dropRanges(): Promise<void> {
    while (this.#ranges.length > 0) {
      const { from, to } = valuesRange(...this.#ranges[0]);
      await this.#parts.store.dropRange(from, to);
      this.#ranges.shift();
    }
  }

  // ------------------------------------------------------------------ finding

  *#stateOf(id: number): Steps<ValueState> {
    let state!: ValueState;
    for (;;) {
      const read = this.#misses.attempt(() => state = this.#lookUp(id));
      if (read === undefined) return state;
      yield read;
    }
  }

  /** Both lookups are in the same version of the store. */
  #lookUp(id: number): ValueState {
    const { store, onDamage } = this.#parts;
    const visit = (
      key: Uint8Array,
      take: (value: Uint8Array<ArrayBuffer>) => void,
    ): boolean =>
      store.visitNow(key, take, undefined, this.#misses.onMiss) === true;
    try {
      let owner!: Uint8Array;
      if (!visit(pageKey(id, OWNER_PAGE), (value) => owner = value.slice())) {
        return "ownerless";
      }
      let isHeld = false;
      visit(owner, (value) => isHeld = pagedHeadOf(value)?.id === id);
      return isHeld ? "live" : "garbage";
    } catch (error) {
      if (!isReadFailure(error)) throw error;
      onDamage(error);
      return "unreadable";
    }
  }

  *#verifyHints(): Steps {
    for (const id of this.#due) {
      this.#due.delete(id);
      // The store may have got more of its pages since the tombstones were gathered.
      if (this.#deleted.has(id)) this.#fresh.push(id);
      else if (!this.#isDropped(id)) {
        const state = yield* this.#stateOf(id);
        if (state === "garbage" || state === "ownerless") {
          yield* this.#delete(id);
        }
      }
      yield;
    }
  }

  /** A skip scan over the IDs in the store. */
  *#sweep(): Steps {
    this.#isSweepDue = false;
    let run: number[] = [];
    for (let from: Uint8Array = PAGES.from;;) {
      const { key, isDeleted, hasSkipped } = yield* this.#firstEntry(from);
      if (hasSkipped) yield* this.#deleteRun(run.splice(0));
      if (key === undefined) return yield* this.#deleteRun(run);
      if (isDeleted) from = key;
      else {
        const id = idOfPage(key);
        const state = yield* this.#stateOf(id);
        // A value of this process without an owner gets a hint when it is freed.
        const isGarbage = state === "garbage" ||
          state === "ownerless" && id < this.#firstNewId;
        if (isGarbage) run.push(id);
        if (!isGarbage || run.length === RANGE_VALUES_MAX) {
          yield* this.#deleteRun(run);
          run = [];
        }
        from = pageKey(id + 1, OWNER_PAGE);
      }
      yield;
    }
  }

  /** The first page from a key on, or the tombstone at which the search gave up for now. */
  *#firstEntry(
    from: Uint8Array,
  ): Steps<{ key?: Uint8Array; isDeleted?: boolean; hasSkipped: boolean }> {
    using scan = this.#parts.store.scan(0, true);
    scan.seek(from, PAGES.to);
    let hasSkipped = false;
    const onDamage = (error: Error): void => {
      hasSkipped = true;
      this.#parts.onDamage(error);
    };
    for (let looked = 1;; looked++) {
      const entry = yield* nextEntry(scan, onDamage);
      if (entry?.isDeleted !== true || looked === STEP_ENTRIES ** 2) {
        return { ...entry, hasSkipped };
      }
    }
  }

  // ----------------------------------------------------------------- deleting

  #isDropped(id: number): boolean {
    return this.#ranges.some(([first, last]) => id >= first && id <= last);
  }

  /** Notes a range deletion of values; false if there are too many already. */
  #dropValues(first: number, last: number): boolean {
    const { drops } = this.#parts.store.statistics;
    if (drops + this.#ranges.length >= RANGES_MAX) return false;
    this.#ranges.push([first, last]);
    return true;
  }

  /** Deletes values between which the store has no others. */
  *#deleteRun(ids: readonly number[]): Steps {
    const isLong = ids.length >= RANGE_VALUES_MIN;
    if (isLong && this.#dropValues(ids[0], ids.at(-1)!)) return;
    for (const id of ids) {
      yield* this.#delete(id);
      yield;
    }
  }

  *#delete(id: number): Steps {
    if (this.#deleted.has(id) || this.#isDropped(id)) return;
    const { store, onDamage } = this.#parts;
    using scan = store.scan(0, true);
    const { from, to } = valuesRange(id, id);
    scan.seek(from, to);
    let pages: Entry[] = [];
    for (let looked = 1;; looked++) {
      const entry = yield* nextEntry(scan, onDamage);
      if (entry === null) return this.#addTombstones(id, pages);
      if (!entry.isDeleted) pages.push(entry);
      if (pages.length === RANGE_PAGES_MIN) {
        if (this.#dropValues(id, id)) return;
        this.#addTombstones(id, pages);
        pages = [];
      }
      if (looked % STEP_ENTRIES === 0) yield;
    }
  }

  #addTombstones(id: number, pages: readonly Entry[]): void {
    for (const { key, valueBytes } of pages) {
      this.#tombstones.add(key, null);
      this.#parts.freed.add(key.length + valueBytes);
    }
    this.#tombstoneCount += pages.length;
    if (pages.length > 0) this.#deleted.add(id);
  }
}

function* nextEntry(
  scan: Scan,
  onDamage: (error: Error) => void,
): Steps<Entry | null> {
  for (;;) {
    const entry = scan.poll(onDamage);
    if (!(entry instanceof Promise)) return entry;
    yield entry;
  }
}
