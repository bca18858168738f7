/**
 * The slot locks of one shard (T1): shared and exclusive locks of transactions, and one
 * first-in, first-out queue for transactions and for the ordinary commands that wait.
 * An ordinary command holds no lock: it runs in one step when its turn comes.
 */

import { assert } from "../../base/assert.ts";
import { defer } from "../../base/defer.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { LockMode, LockSet } from "./messages.ts";

const COUNTS = 3;
const SHARED = 0;
const EXCLUSIVE = 1;
/** The locks of either mode that do not pin their slot. */
const UNPINNING = 2;

/** Counts locks by slot and mode. */
class LockCounts {
  /** By slot: SHARED, EXCLUSIVE and UNPINNING side by side, which is one cache miss and not three. */
  readonly #counts = new Int32Array(SLOT_COUNT * COUNTS);
  /** Locks of any slot, and locks of all slots. */
  anyShared = 0;
  anyExclusive = 0;
  wholeShared = 0;
  wholeExclusive = 0;

  shared(slot: number): number {
    return this.#counts[slot * COUNTS + SHARED];
  }

  exclusive(slot: number): number {
    return this.#counts[slot * COUNTS + EXCLUSIVE];
  }

  unpinning(slot: number): number {
    return this.#counts[slot * COUNTS + UNPINNING];
  }

  #addTo(
    slots: readonly number[],
    mode: number,
    by: 1 | -1,
    pins: boolean,
  ): void {
    const counts = this.#counts;
    for (let at = 0; at < slots.length; at++) {
      const first = slots[at] * COUNTS;
      counts[first + mode] += by;
      if (!pins) counts[first + UNPINNING] += by;
    }
  }

  add(
    { shared, exclusive, whole }: LockSet,
    by: 1 | -1,
    pins: boolean = true,
  ): void {
    this.#addTo(shared, SHARED, by, pins);
    this.#addTo(exclusive, EXCLUSIVE, by, pins);
    this.anyShared += by * shared.length;
    this.anyExclusive += by * exclusive.length;
    if (whole === "shared") this.wholeShared += by;
    else if (whole === "exclusive") this.wholeExclusive += by;
  }

  get isEmpty(): boolean {
    return this.anyShared + this.anyExclusive + this.wholeShared +
        this.wholeExclusive === 0;
  }

  /** Whether any counted lock conflicts with the set, except those that `own` holds. */
  conflicts({ shared, exclusive, whole }: LockSet, own: HeldLocks): boolean {
    if (this.isEmpty) return false;
    const wholeShared = this.wholeShared - (own.whole === "shared" ? 1 : 0);
    const isExclusive = whole === "exclusive" || exclusive.length > 0;
    const isAny = whole !== undefined || isExclusive || shared.length > 0;
    if (isAny && this.wholeExclusive > (own.whole === "exclusive" ? 1 : 0)) {
      return true;
    }
    if (isExclusive && wholeShared > 0) return true;
    if (whole !== undefined && this.anyExclusive > own.exclusive.size) {
      return true;
    }
    if (whole === "exclusive" && this.anyShared > own.shared.size) return true;
    const isWritten = (slot: number): boolean =>
      this.exclusive(slot) > (own.exclusive.has(slot) ? 1 : 0);
    return shared.some(isWritten) ||
      exclusive.some((slot) =>
        isWritten(slot) || this.shared(slot) > (own.shared.has(slot) ? 1 : 0)
      );
  }
}

/** Distinct slots. Most transactions have one round, and so never look one up. */
class SlotSet {
  #slots: number[] = [];
  #index: Set<number> | undefined = undefined;

  get slots(): readonly number[] {
    return this.#slots;
  }

  get size(): number {
    return this.#slots.length;
  }

  has(slot: number): boolean {
    return this.size > 0 && (this.#index ??= new Set(this.#slots)).has(slot);
  }

  /** Adds distinct slots, and returns those that are new. */
  add(slots: readonly number[]): readonly number[] {
    if (this.size === 0) return this.#slots = slots.slice();
    const added = slots.filter((slot) => !this.has(slot));
    for (const slot of added) {
      this.#index!.add(slot);
      this.#slots.push(slot);
    }
    return added;
  }

  clear(): void {
    this.#slots = [];
    this.#index = undefined;
  }
}

/** The locks of one transaction. A slot that was upgraded is in both sets. */
export class HeldLocks {
  readonly shared: SlotSet = new SlotSet();
  readonly exclusive: SlotSet = new SlotSet();
  whole: LockMode | undefined = undefined;

  /** @param pins its keys must neither expire nor be evicted, as a redo log depends on them */
  constructor(readonly pins: boolean = true) {}

  get isEmpty(): boolean {
    return this.shared.size + this.exclusive.size === 0 && !this.whole;
  }

  get set(): LockSet {
    const { shared, exclusive, whole } = this;
    return { shared: shared.slots, exclusive: exclusive.slots, whole };
  }
}

const NOTHING_HELD = new HeldLocks();

/** A place in the queue. */
export interface LockWaiter {
  readonly locks: LockSet;
  /** The transaction that gets the locks, which has none yet; undefined for a command. */
  readonly owner: HeldLocks | undefined;
  /** Called outside any turn, when the locks are granted or the command may run. */
  proceed(): void;
}

/** Hears which slots are locked. */
export interface LockListener {
  /** The slots may have got their first locks, or lost their last ones; the same for pins if `pins`. */
  onSlots(slots: readonly number[], pins: boolean): void;
  /** The same for all slots. */
  onAllSlots(): void;
  /** Locks have been released, and the queue has moved up. */
  onReleased(): void;
}

/** Grants and releases locks, and moves the queue up. */
export class LockTable {
  readonly #held = new LockCounts();
  /** The locks that the queue asks for. */
  readonly #wanted = new LockCounts();
  /** Replaced by each pass: `clear` would keep its waiters alive (see `TransientMap`). */
  #queue = new Set<LockWaiter>();
  readonly #listener: LockListener;
  #isPassDue = false;

  constructor(listener: LockListener) {
    this.#listener = listener;
  }

  /** Whether any transaction holds a lock. */
  get isAny(): boolean {
    return !this.#held.isEmpty;
  }

  /** Whether a transaction has locked all slots. */
  get isWhole(): boolean {
    return this.#held.wholeShared + this.#held.wholeExclusive > 0;
  }

  get waiting(): number {
    return this.#queue.size;
  }

  isLocked(slot: number): boolean {
    const held = this.#held;
    return held.shared(slot) + held.exclusive(slot) > 0 || this.isWhole;
  }

  isWritten(slot: number): boolean {
    return this.#held.exclusive(slot) + this.#held.wholeExclusive > 0;
  }

  isPinned(slot: number): boolean {
    const held = this.#held;
    return held.shared(slot) + held.exclusive(slot) > held.unpinning(slot) ||
      this.isWhole;
  }

  /** Whether an ordinary command that needs these locks has to wait for any but `own`. */
  blocks(locks: LockSet, own: HeldLocks = NOTHING_HELD): boolean {
    return this.#held.conflicts(locks, own);
  }

  /**
   * Grants further locks to a transaction, unless another holds one that conflicts. Exclusive
   * locks overtake the queue. Shared ones do not: overlapping readers would starve a writer.
   */
  tryLock(owner: HeldLocks, locks: LockSet): boolean {
    if (this.#held.conflicts(locks, owner)) return false;
    const wanted = this.#wanted;
    const delaysWriter = locks.whole === "shared"
      ? wanted.anyExclusive > 0
      : locks.shared.some((slot) => wanted.exclusive(slot) > 0);
    if (delaysWriter && owner.whole === undefined) return false;
    this.grant(owner, locks);
    return true;
  }

  /** Whether a transaction without locks would not have to queue for these. */
  isFree(locks: LockSet): boolean {
    return !this.blocks(locks) && !this.#wanted.conflicts(locks, NOTHING_HELD);
  }

  /** Grants locks without a check: they are free, or those of a prepared record (T5b). */
  grant(owner: HeldLocks, { shared, exclusive, whole }: LockSet): void {
    const added: LockSet = {
      shared: owner.shared.add(shared),
      exclusive: owner.exclusive.add(exclusive),
      whole: owner.whole === "exclusive" ? undefined : whole,
    };
    if (added.whole !== undefined) {
      this.#held.add({ shared: [], exclusive: [], whole: owner.whole }, -1);
      owner.whole = added.whole;
    }
    this.#held.add(added, 1, owner.pins);
    this.#tell(owner, added);
  }

  release(owner: HeldLocks): void {
    const locks = owner.set;
    owner.shared.clear();
    owner.exclusive.clear();
    owner.whole = undefined;
    this.#held.add(locks, -1, owner.pins);
    assert(this.#held.anyExclusive >= 0, "a lock was released twice");
    this.#tell(owner, locks);
    this.#schedulePass();
  }

  enqueue(waiter: LockWaiter): void {
    this.#queue.add(waiter);
    this.#wanted.add(waiter.locks, 1);
  }

  /** Takes a waiter out of the queue, if it is there. */
  cancel(waiter: LockWaiter): void {
    if (!this.#queue.delete(waiter)) return;
    this.#wanted.add(waiter.locks, -1);
    this.#schedulePass();
  }

  #tell({ pins }: HeldLocks, { shared, exclusive, whole }: LockSet): void {
    if (whole !== undefined) return this.#listener.onAllSlots();
    this.#listener.onSlots(shared, pins);
    this.#listener.onSlots(exclusive, pins);
  }

  #schedulePass(): void {
    if (this.#isPassDue) return;
    this.#isPassDue = true;
    defer(this.#pass);
  }

  /** Lets each waiter proceed that conflicts with no holder and no earlier waiter. */
  readonly #pass = (): void => {
    this.#isPassDue = false;
    if (this.#queue.size === 0) return this.#listener.onReleased();
    const waiters = [...this.#queue];
    this.#queue = new Set();
    for (const { locks } of waiters) this.#wanted.add(locks, -1);
    const ready: LockWaiter[] = [];
    for (const waiter of waiters) {
      const { locks, owner } = waiter;
      if (owner === undefined ? this.blocks(locks) : !this.isFree(locks)) {
        this.enqueue(waiter);
      } else if (owner === undefined) waiter.proceed();
      else {
        this.grant(owner, locks);
        ready.push(waiter);
      }
    }
    // The queue is whole again, so these may cancel other waiters.
    for (const waiter of ready) waiter.proceed();
    this.#listener.onReleased();
  };
}
