/**
 * The slot locks of one shard (T1): shared and exclusive locks of transactions, and one queue for
 * transactions and for the ordinary commands that wait. An ordinary command holds no lock: it runs
 * in one step when its turn comes.
 *
 * The queue is in the order of age, and whoever joins it wounds the younger transactions in its
 * way, which then wait nowhere (T2, wound-wait). So nobody waits in a cycle.
 */

import { assert } from "../../base/assert.ts";
import { defer } from "../../base/defer.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { Core } from "../../core/mod.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Age, LockSet } from "./messages.ts";

const STAMPS_PER_MS = 100;

/** Counts locks by slot and mode. */
class LockCounts {
  /** The shared and the exclusive locks of a slot are side by side, for one cache miss. */
  readonly #counts = new Int32Array(2 * SLOT_COUNT);
  /** Locks of any slot, and locks of all slots. */
  readonly #any = { shared: 0, exclusive: 0 };
  readonly #whole = { shared: 0, exclusive: 0 };

  add({ shared, exclusive, whole }: LockSet, by: 1 | -1): void {
    for (const slot of shared) this.#counts[2 * slot] += by;
    for (const slot of exclusive) this.#counts[2 * slot + 1] += by;
    this.#any.shared += by * shared.length;
    this.#any.exclusive += by * exclusive.length;
    if (whole !== undefined) this.#whole[whole] += by;
    assert(this.#any.exclusive >= 0, "a lock was released twice");
  }

  get isWhole(): boolean {
    return this.#whole.shared + this.#whole.exclusive > 0;
  }

  get isEmpty(): boolean {
    return this.#any.shared + this.#any.exclusive === 0 && !this.isWhole;
  }

  readonly isWritten = (slot: number): boolean =>
    this.#counts[2 * slot + 1] + this.#whole.exclusive > 0;

  readonly isLocked = (slot: number): boolean =>
    this.#counts[2 * slot] + this.#whole.shared > 0 || this.isWritten(slot);

  conflicts({ shared, exclusive, whole }: LockSet): boolean {
    if (this.isEmpty) return false;
    return whole === "exclusive" ||
      whole === "shared" && this.#any.exclusive + this.#whole.exclusive > 0 ||
      shared.some(this.isWritten) || exclusive.some(this.isLocked);
  }
}

/** A transaction, as the table sees it. */
export interface LockOwner {
  readonly header: Age;
  /** What it has been granted. Only the table changes this. */
  readonly locks: LockSet[];
  /** Its keys must neither expire nor be evicted, as a redo log depends on them. */
  readonly pins: boolean;
  /** Somebody older waits for one of its locks. */
  wound(): void;
}

/** Locks that are held or wanted. */
interface Claim {
  readonly locks: LockSet;
  /** Undefined for a command. */
  readonly owner: LockOwner | undefined;
}

/** A place in the queue. */
export interface LockWaiter extends Claim {
  readonly age: Age;
  /** Called outside any turn, when the locks are granted or the command may run. */
  proceed(): void;
}

/** Hears which slots are locked. */
export interface LockListener {
  /** The slots may have got their first locks, or lost their last ones; the same for pins if `pins`. */
  onChange(locks: LockSet, pins: boolean): void;
  /** Locks have been released, and the queue has moved up. */
  onReleased(): void;
}

function isOlder(one: Age, other: Age): boolean {
  if (one.stamp === other.stamp) return one.id < other.id;
  return one.stamp < other.stamp;
}

/** An even number that stands for a key, unless its command may reach others in its slot. */
export function fingerprintOf(
  { x }: Core,
  { spec }: CommandEntry,
  ptr: number,
  length: number,
): number | undefined {
  return spec.group === "timeseries"
    ? undefined
    : x.crc32c(0, ptr, length) >>> 3 << 1;
}

/** Grants and releases locks, and moves the queue up. */
export class LockTable {
  readonly held: LockCounts = new LockCounts();
  readonly pinned: LockCounts = new LockCounts();
  /** How often a transaction or a command has had to queue. */
  waitCount = 0;
  readonly #scratch = new LockCounts();
  #granted: Claim[] = [];
  #queue: LockWaiter[] = [];
  #isPassDue = false;
  #lastStamp = 0;

  constructor(readonly listener: LockListener) {}

  get waiting(): number {
    return this.#queue.length;
  }

  /** A hybrid logical clock: later than every stamp that has come here, however wrong the time is. */
  newStamp(nowMs: number): number {
    const physical = Math.floor(nowMs) * STAMPS_PER_MS;
    return this.#lastStamp = Math.max(this.#lastStamp + 1, physical);
  }

  noteStamp(stamp: number): void {
    this.#lastStamp = Math.max(this.#lastStamp, stamp);
  }

  /** Those of others that conflict with a claim. Keys count only among pipelines, and among transactions. */
  #against({ locks, owner }: Claim, claims: readonly Claim[]): Claim[] {
    if (claims.length === 0) return [];
    let keys: Set<number> | undefined;
    const meets = (key: number): boolean =>
      (keys ??= new Set(locks.keys)).has(key | 1) || keys.has(key ^ 1);
    this.#scratch.add(locks, 1);
    const found = claims.filter((one) =>
      one.owner !== owner && this.#scratch.conflicts(one.locks) &&
      (!locks.keys || one.owner?.pins !== owner!.pins ||
        (one.locks.keys?.some(meets) ?? true))
    );
    this.#scratch.add(locks, -1);
    return found;
  }

  /** Whether any lock but those of `owner` conflicts with these. */
  blocks(locks: LockSet, owner?: LockOwner): boolean {
    return this.held.conflicts(locks) &&
      this.#against({ locks, owner }, this.#granted).length > 0;
  }

  /** Whether a transaction would not have to queue for these locks. */
  isFree(locks: LockSet, owner: LockOwner): boolean {
    return !this.blocks(locks, owner) &&
      this.#against({ locks, owner }, this.#queue).length === 0;
  }

  /** Grants locks without a check: they are free, or those of a prepared record (T5b). */
  grant(owner: LockOwner, locks: LockSet): void {
    if (!locks.shared.length && !locks.exclusive.length && !locks.whole) return;
    owner.locks.push(locks);
    this.#granted.push({ locks, owner });
    this.#count(owner, locks, 1);
  }

  release(owner: LockOwner): void {
    this.#granted = this.#granted.filter((one) => one.owner !== owner);
    for (const locks of owner.locks.splice(0)) this.#count(owner, locks, -1);
    this.#schedulePass();
  }

  #count({ pins }: LockOwner, locks: LockSet, by: 1 | -1): void {
    this.held.add(locks, by);
    if (pins) this.pinned.add(locks, by);
    this.listener.onChange(locks, pins);
  }

  enqueue(waiter: LockWaiter): void {
    const { age } = waiter;
    const before = this.#queue.findLastIndex((one) => !isOlder(age, one.age));
    this.#queue.splice(before + 1, 0, waiter);
    this.waitCount++;
    const holders = this.#against(waiter, this.#granted);
    // Only younger waiters may be in its way.
    if (holders.length === 0) this.#schedulePass();
    for (const { owner } of holders) {
      if (isOlder(age, owner!.header)) owner!.wound();
    }
  }

  /** Takes a waiter out of the queue; false if it is not there. */
  cancel(waiter: LockWaiter): boolean {
    const at = this.#queue.indexOf(waiter);
    if (at < 0) return false;
    this.#queue.splice(at, 1);
    this.#schedulePass();
    return true;
  }

  #schedulePass(): void {
    if (this.#isPassDue) return;
    this.#isPassDue = true;
    defer(this.#pass);
  }

  /** Runs each command that no lock blocks, and grants what conflicts with no older waiter either. */
  readonly #pass = (): void => {
    this.#isPassDue = false;
    for (const waiter of this.#queue.filter(({ owner }) => !owner)) {
      if (!this.blocks(waiter.locks) && this.cancel(waiter)) waiter.proceed();
    }
    const ready: LockWaiter[] = [];
    for (const waiter of this.#queue.splice(0)) {
      const { locks, owner } = waiter;
      const isNext = owner !== undefined && this.isFree(locks, owner);
      if (isNext) this.grant(owner, locks);
      (isNext ? ready : this.#queue).push(waiter);
    }
    for (const waiter of ready) waiter.proceed();
    this.listener.onReleased();
  };
}
