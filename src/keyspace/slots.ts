/**
 * The keys of hash slots, in a cluster: counted, listed and removed without a look
 * at those of other slots (docs/internals/decisions/0038).
 */

import {
  type Core,
  SCAN_SLOT,
  SLOT_COUNT,
  SLOT_HIDDEN,
  SLOT_OPEN,
  SLOT_STILL,
} from "../core/mod.ts";
import type { Effects } from "../effects/mod.ts";

/** Keys removed at once between two looks at the clock. */
const REMOVE_BATCH = 64;
/** Keys that are weighed of a slot with more of them. */
const WEIGHED_KEYS = 16;

/** A key that is on disk only. */
export interface ColdKey {
  readonly name: Uint8Array<ArrayBuffer>;
  readonly expires: boolean;
}

/** Some keys of a slot that are on disk only. */
export interface ColdKeys {
  readonly keys: readonly ColdKey[];
  /** Where to go on; undefined at the end. */
  readonly next: number | undefined;
  /** At the end: keys that cannot be read were skipped. */
  readonly isPartial?: boolean;
}

/** The storage engine's part: keys that are on disk only. */
export interface ColdSlots {
  /**
   * About `count` of a slot, from the beginning or from `next` of the last call on.
   * Throws `StoreUnreadable`, unless `isForRemoval`.
   */
  coldKeysOf(
    db: number,
    slot: number,
    count: number,
    next?: number,
    isForRemoval?: boolean,
  ): ColdKeys;
}

/** The key space, as the operations on slots use it. */
interface SlotKeyspace {
  readonly core: Core;
  readonly effects: Effects;
  readonly databases: number;
  readonly engine: ColdSlots | undefined;
  /** Called before and after keys are removed. */
  onDrop(isDone: boolean): void;
  /** Throws `OutOfMemory` for 0, and returns any other result. */
  need(result: number): number;
}

/** The keys of each hash slot. Slots are numbers below {@linkcode SLOT_COUNT}. */
export class SlotKeys {
  readonly #keyspace: SlotKeyspace;
  /** As `setStates` gave them, and a byte a slot that `pin` has set. */
  #states: Uint8Array = new Uint8Array(SLOT_COUNT);
  readonly #pins = new Uint8Array(SLOT_COUNT);
  #pinCount = 0;
  /** Whether the core knows that some slot is not open. */
  #isAnyStill = false;

  constructor(keyspace: SlotKeyspace) {
    this.#keyspace = keyspace;
  }

  /** Keys of a slot in a database, those past their time included. O(1). */
  countIn(db: number, slot: number): number {
    return this.#keyspace.core.x.slotKeys(db, slot);
  }

  /** Keys of a slot in all databases. */
  count(slot: number): number {
    let count = 0;
    const { databases } = this.#keyspace;
    for (let db = 0; db < databases; db++) count += this.countIn(db, slot);
    return count;
  }

  /** Keys of each slot in all databases. Throws `OutOfMemory`. */
  countAll(): Uint32Array<ArrayBuffer> {
    const { core, databases } = this.#keyspace;
    const bytes = SLOT_COUNT * 4;
    const table = this.#keyspace.need(core.scratch(bytes));
    core.view(table, bytes).fill(0);
    for (let db = 0; db < databases; db++) core.x.slotKeysAddTo(db, table);
    return new Uint32Array(core.bytes(table, bytes).buffer);
  }

  /**
   * Says which slots are on their way to or from another node, a byte a slot: SLOT_OPEN,
   * SLOT_STILL (nothing removes their keys but commands) or SLOT_HIDDEN (nor does
   * anybody see them who looks at all keys).
   */
  setStates(states: Uint8Array): void {
    this.#states = states;
    this.#writeStates();
  }

  /** A pinned slot is still, whatever else it is. Transactions pin what they have locked. */
  pin(slot: number, isPinned: boolean): void {
    this.#pinCount += (isPinned ? 1 : 0) - this.#pins[slot];
    this.#pins[slot] = isPinned ? 1 : 0;
    if (isPinned && !this.#isAnyStill) this.#writeStates();
    else this.#writeState(slot, isPinned);
  }

  pinAll(isPinned: (slot: number) => boolean): void {
    this.#pinCount = 0;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      this.#pinCount += this.#pins[slot] = isPinned(slot) ? 1 : 0;
    }
    this.#writeStates();
  }

  /** Lifts the pins of slots until `resumePins`. */
  suspendPins(slots: readonly number[] | "all"): void {
    const { core } = this.#keyspace;
    if (this.#pinCount === 0) return;
    if (slots === "all") core.u8.set(this.#states, core.x.slotStates() >>> 0);
    else for (const slot of slots) this.#writeState(slot, false);
  }

  resumePins(slots: readonly number[] | "all"): void {
    if (this.#pinCount === 0) return;
    if (slots === "all") this.#writeStates();
    else {
      for (const slot of slots) {
        this.#writeState(slot, this.#pins[slot] === 1);
      }
    }
  }

  #writeState(slot: number, isPinned: boolean): void {
    const { core } = this.#keyspace;
    core.u8[(core.x.slotStates() >>> 0) + slot] = this.#states[slot] ||
      (isPinned ? SLOT_STILL : SLOT_OPEN);
  }

  #writeStates(): void {
    const { core } = this.#keyspace;
    const table = core.view(core.x.slotStates(), SLOT_COUNT);
    table.set(this.#states);
    const pins = this.#pins;
    for (
      let slot = pins.indexOf(1);
      slot >= 0;
      slot = pins.indexOf(1, slot + 1)
    ) {
      table[slot] ||= SLOT_STILL;
    }
    this.#isAnyStill = table.includes(SLOT_STILL) ||
      table.includes(SLOT_HIDDEN);
    core.x.slotStatesChanged();
  }

  /** Bytes that the keys of a slot take in memory; of many keys, some are weighed. */
  bytes(slot: number): number {
    const { core, databases } = this.#keyspace;
    let bytes = 0;
    for (let db = 0; db < databases; db++) {
      bytes += core.x.slotBytes(db, slot, WEIGHED_KEYS);
    }
    return bytes;
  }

  /**
   * Up to `limit` keys of a slot in a database, those past their time included. Throws
   * `OutOfMemory`.
   */
  names(db: number, slot: number, limit: number): Uint8Array<ArrayBuffer>[] {
    const { core, engine } = this.#keyspace;
    const { x } = core;
    const names: Uint8Array<ArrayBuffer>[] = [];
    let cursor = slot;
    do {
      cursor = x.scanRun(db, cursor, limit - names.length, SCAN_SLOT);
      this.#keyspace.need(x.emittedWasLost() === 0 ? 1 : 0);
      const found = x.emittedTotal();
      for (let i = 0; i < found && names.length < limit; i++) {
        const entry = x.emittedAt(i);
        names.push(core.bytes(x.entryKey(entry), x.entryKeyLength(entry)));
      }
    } while (cursor !== 0 && names.length < limit);
    let next: number | undefined = undefined;
    while (engine !== undefined && names.length < limit) {
      const missing = limit - names.length;
      const cold = engine.coldKeysOf(db, slot, missing, next);
      for (const { name } of cold.keys.slice(0, missing)) names.push(name);
      if (cold.next === undefined) break;
      next = cold.next;
    }
    return names;
  }

  /**
   * Begins to remove all keys of some slots, which are somebody else's now. Nobody may
   * add any meanwhile.
   */
  remove(slots: readonly number[]): SlotRemoval {
    return new SlotRemoval(this.#keyspace, slots);
  }
}

/**
 * The removal of all keys of some slots, a slice at a time. As in Redis, logs and
 * replicas are told to delete them, and so is who watches or caches them; but
 * subscribers hear nothing, since the keys have not ceased to be.
 */
export class SlotRemoval {
  /** Keys removed so far. */
  removed = 0;
  readonly #keyspace: SlotKeyspace;
  readonly #slots: readonly number[];
  #index = 0;
  #db = 0;
  /** Where the walk over the keys in memory goes on; undefined when it is over. */
  #cursor: number | undefined = undefined;
  /** The same of those on disk; 0 at the beginning. */
  #place: number | undefined = undefined;

  constructor(keyspace: SlotKeyspace, slots: readonly number[]) {
    this.#keyspace = keyspace;
    this.#slots = slots;
  }

  /**
   * Removes keys until the time is up, some at least; true while there are more.
   * `isLazy` tells others to `UNLINK` them.
   */
  step(isTimeUp: () => boolean, isLazy: boolean): boolean {
    const { databases, core: { x } } = this.#keyspace;
    for (; this.#index < this.#slots.length; this.#index++) {
      const slot = this.#slots[this.#index];
      for (; this.#db < databases; this.#db++) {
        while (x.slotKeys(this.#db, slot) > 0) {
          if (!this.#removeSome(this.#db, slot, isLazy)) break;
          if (isTimeUp()) return true;
        }
        this.#cursor = undefined;
        this.#place = undefined;
      }
      this.#db = 0;
    }
    return false;
  }

  /** False if only keys are left that cannot be read from the disk. */
  #removeSome(db: number, slot: number, isLazy: boolean): boolean {
    const { core: { x }, engine } = this.#keyspace;
    this.#cursor ??= slot;
    const next = x.scanRun(db, this.#cursor, REMOVE_BATCH, SCAN_SLOT);
    const found = x.emittedTotal();
    // At the end it begins again: it may have been left half-way.
    this.#cursor = next === 0 ? undefined : next;
    if (found > 0) this.#removeWarm(db, found, isLazy);
    else if (next === 0 && engine !== undefined) {
      const cold = engine.coldKeysOf(db, slot, REMOVE_BATCH, this.#place, true);
      this.#place = cold.next;
      this.#removeCold(db, cold.keys, isLazy);
      if (cold.isPartial && cold.keys.length === 0) return false;
    }
    return true;
  }

  /** Removes the entries that were emitted. */
  #removeWarm(db: number, count: number, isLazy: boolean): void {
    const keyspace = this.#keyspace;
    const { x } = keyspace.core;
    if (keyspace.effects.isRecording) {
      const names = Array.from({ length: count }, (_, i) => {
        const entry = x.emittedAt(i);
        return { ptr: x.entryKey(entry), length: x.entryKeyLength(entry) };
      });
      this.#tell(db, isLazy, names);
    }
    keyspace.onDrop(false);
    for (let i = 0; i < count; i++) x.deleteEntry(db, x.emittedAt(i));
    keyspace.onDrop(true);
    this.removed += count;
  }

  #removeCold(db: number, keys: readonly ColdKey[], isLazy: boolean): void {
    if (keys.length === 0) return;
    const keyspace = this.#keyspace;
    const { core } = keyspace;
    this.#tell(db, isLazy, keys.map(({ name }) => name));
    keyspace.onDrop(false);
    for (const { name, expires } of keys) {
      core.x.coldDelete(db, core.putBytes(name), name.length, expires);
    }
    keyspace.onDrop(true);
    this.removed += keys.length;
  }

  #tell(
    db: number,
    isLazy: boolean,
    names: readonly (Uint8Array | { ptr: number; length: number })[],
  ): void {
    this.#keyspace.effects.emitForAll(db, [
      isLazy ? "UNLINK" : "DEL",
      ...names,
    ]);
  }
}
