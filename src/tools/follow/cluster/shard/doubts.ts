/**
 * Keys of which the target does not have what the source had at the present place
 * of its stream. A key is either
 *
 *   in doubt   nobody knows what the target has: a command for it may have been
 *              lost, or run twice, or found the key expired. It is to be copied.
 *   ahead      the target has a copy that contains the stream up to a later place.
 *
 * Commands for such a key are passed over: its copy contains them, or will. One that
 * makes another key of it leaves that one in doubt as well. So whatever goes wrong
 * is put right by copying keys, and no command is ever sent twice.
 *
 * Whole slots may be in doubt, too, until their keys have been listed.
 */

import { SLOTS } from "../../../../base/key_slot.ts";
import type { KeyUse } from "../source/command_kinds.ts";
import type { KeyId } from "./key_id.ts";
import { Queue } from "../../../../base/queue.ts";

/** A key to be copied. */
export interface DoubtfulKey {
  readonly slot: number;
  readonly id: KeyId;
}

interface Ahead extends DoubtfulKey {
  readonly offset: number;
}

interface Later extends DoubtfulKey {
  readonly dueMs: number;
}

/** Times at which a key is due to be copied: at once, or never again, as it is being copied. */
const NOW_MS = 0;
const TAKEN = -1;

/** Keys in doubt, from which on their slots are, so that memory has a bound. */
const KEYS_MAX = 200_000;

/** Keys of a slot that has any in doubt or ahead. */
class Slot {
  isInDoubt = false;
  /** The target's keys have been deleted since the slot came into doubt. */
  isSwept = false;
  /** Keys in doubt with the times at which they are due. */
  readonly keys = new Map<KeyId, number>();
  /** Those that will be certain when a command on its way has been run. */
  readonly settling = new Set<KeyId>();
  readonly ahead = new Map<KeyId, number>();
  /** Keys that have no entry contain the stream up to here. */
  listedOffset = -1;
  /** Keys that commands up to here are for may have expired unnoticed. */
  distrustedOffset = -1;

  isAhead(id: KeyId, offset: number): boolean {
    return offset <= this.listedOffset || offset <= (this.ahead.get(id) ?? -1);
  }

  isStale(id: KeyId, offset: number): boolean {
    return this.isInDoubt || this.keys.has(id) || this.isAhead(id, offset) ||
      offset <= this.distrustedOffset;
  }

  get isClear(): boolean {
    return !this.isInDoubt && this.keys.size === 0 && this.ahead.size === 0 &&
      this.listedOffset < 0 && this.distrustedOffset < 0;
  }
}

/**
 * The keys and slots of one shard that must be copied again. Offsets are those of the source's stream. Keys of slots that
 * this stream does not have are somebody else's business.
 */
export class Doubts {
  /** By slot: 1 for those that the stream has. */
  readonly #owned = new Uint8Array(SLOTS);
  readonly #slots: (Slot | undefined)[] = new Array(SLOTS).fill(undefined);
  readonly #slotsInDoubt = new Set<number>();
  /** Keys to be copied as soon as possible. */
  readonly #ready = new Queue<DoubtfulKey>();
  /** Keys to be copied at some time. */
  #later: Later[] = [];
  #nextMs = Infinity;
  /** In the order of their offsets, as each copy is read later than the one before. */
  #ahead = new Queue<Ahead>();
  /** Offsets that whole slots have. */
  #marks = new Queue<{ slot: number; offset: number }>();
  #keyCount = 0;

  /** Keys in doubt besides those of whole slots. */
  get keyCount(): number {
    return this.#keyCount;
  }

  get slotCount(): number {
    return this.#slotsInDoubt.size;
  }

  /** Whether something of a slot is in doubt, or ahead: `judge` has to be asked. */
  concerns(slot: number): boolean {
    return this.#slots[slot] !== undefined;
  }

  #slot(slot: number): Slot {
    return this.#slots[slot] ??= new Slot();
  }

  /**
   * A key is in doubt, and to be copied at once or, if a time is given, not before
   * that. What was said last counts.
   */
  addKey(slot: number, id: KeyId, dueMs = NOW_MS): void {
    if (!this.owns(slot)) return;
    const entry = this.#slot(slot);
    if (entry.isInDoubt) return;
    entry.settling.delete(id);
    const before = entry.keys.get(id);
    if (before === undefined) {
      if (this.#keyCount >= KEYS_MAX) return this.addSlot(slot);
      this.#keyCount++;
      entry.ahead.delete(id);
    }
    entry.keys.set(id, dueMs);
    // Else a queue has it already, and tells when that was to be.
    if (before === undefined || before === TAKEN || dueMs < before) {
      this.#enqueue({ slot, id, dueMs });
    }
  }

  #enqueue(key: Later): void {
    if (key.dueMs === NOW_MS) this.#ready.push(key);
    else {
      this.#later.push(key);
      this.#nextMs = Math.min(this.#nextMs, key.dueMs);
    }
  }

  /** All keys of a slot are in doubt, and those that only the target may have. */
  addSlot(slot: number): void {
    if (!this.owns(slot)) return;
    this.#forget(slot);
    this.#slot(slot).isInDoubt = true;
    this.#slotsInDoubt.add(slot);
  }

  /** All keys of all slots are in doubt. */
  addAll(): void {
    for (let slot = 0; slot < SLOTS; slot++) this.addSlot(slot);
  }

  #forget(slot: number): void {
    this.#keyCount -= this.#slots[slot]?.keys.size ?? 0;
    this.#slots[slot] = undefined;
    this.#slotsInDoubt.delete(slot);
  }

  owns(slot: number): boolean {
    return this.#owned[slot] === 1;
  }

  /** The stream has these slots from now on, and no others; new ones are in doubt. */
  own(slots: ReadonlySet<number>): void {
    for (let slot = 0; slot < SLOTS; slot++) {
      if (slots.has(slot) === this.owns(slot)) continue;
      this.#owned[slot] = slots.has(slot) ? 1 : 0;
      this.#forget(slot);
      this.addSlot(slot);
    }
  }

  /** Slots in doubt, whose keys are to be listed. */
  slots(): Iterable<number> {
    return this.#slotsInDoubt;
  }

  /** Has `sweep` delete the target's keys of the slots that have come into doubt. It resolves to whether it has. */
  async sweep(
    sweep: (slots: ReadonlySet<number>) => Promise<boolean>,
  ): Promise<void> {
    const slots = [...this.#slotsInDoubt].filter((one) => !this.isSwept(one));
    // A slot that comes into doubt again meanwhile gets a new entry.
    const entries = slots.map((slot) => this.#slot(slot));
    if (slots.length === 0 || !await sweep(new Set(slots))) return;
    for (const entry of entries) entry.isSwept = true;
  }

  isSwept(slot: number): boolean {
    return this.#slots[slot]?.isSwept === true;
  }

  /**
   * All keys that a slot has at the source or the target are listed, of which those
   * of the source contain the stream up to an offset. They are in doubt still.
   */
  list(slot: number, offset: number, ids: Iterable<KeyId>): void {
    const entry = this.#slot(slot);
    entry.isInDoubt = false;
    this.#slotsInDoubt.delete(slot);
    entry.listedOffset = offset;
    this.#marks.push({ slot, offset });
    for (const id of ids) this.addKey(slot, id);
  }

  /**
   * Takes a key that is to be copied now, if there is one: `settle` or `addKey` must
   * follow.
   */
  take(nowMs: number): DoubtfulKey | undefined {
    if (nowMs >= this.#nextMs) this.#sortLater(nowMs);
    while (!this.#ready.isEmpty) {
      const key = this.#ready.shift();
      const keys = this.#slots[key.slot]?.keys;
      const dueMs = keys?.get(key.id) ?? TAKEN;
      if (dueMs === TAKEN) continue;
      if (dueMs <= nowMs) {
        keys!.set(key.id, TAKEN);
        return key;
      }
      this.#enqueue({ slot: key.slot, id: key.id, dueMs });
    }
    return undefined;
  }

  /** Whether a key may be due to be copied. */
  isDue(nowMs: number): boolean {
    return this.#ready.first !== undefined ||
      this.#later.length > 0 && nowMs >= this.#nextMs;
  }

  #sortLater(nowMs: number): void {
    const later = this.#later;
    this.#later = [];
    this.#nextMs = Infinity;
    for (const key of later) {
      if (key.dueMs <= nowMs) this.#ready.push(key);
      else this.#enqueue(key);
    }
  }

  /** The target is sent a copy of a key that contains the stream up to an offset. */
  settle({ slot, id }: DoubtfulKey, offset: number): void {
    const entry = this.#slot(slot);
    if (!entry.keys.delete(id)) return;
    entry.settling.delete(id);
    this.#keyCount--;
    entry.ahead.set(id, offset);
    this.#ahead.push({ slot, id, offset });
  }

  /** Whether a copy of a key contains the stream up to an offset, or will. */
  isCopied({ slot, id }: DoubtfulKey, offset: number): boolean {
    const entry = this.#slots[slot];
    return entry !== undefined &&
      (entry.isInDoubt || entry.keys.has(id) || entry.isAhead(id, offset));
  }

  /**
   * Whether the target is to be sent a command whose end in the stream is `offset`.
   * If not, keys that it writes may be in doubt from now on. `isAbsolute`: whatever the
   * keys were before, they are known then.
   */
  judge(
    uses: readonly KeyUse[],
    offset: number,
    isAbsolute: boolean,
  ): boolean {
    const isStale = ({ slot, id }: KeyUse) =>
      this.#slots[slot]?.isStale(id, offset) === true;
    if (!uses.some(isStale)) return true;
    const isCertain = isAbsolute && uses.every(({ slot, id }) => {
      const entry = this.#slots[slot];
      return entry === undefined ||
        !entry.isInDoubt && !entry.isAhead(id, offset);
    });
    for (const use of uses) {
      const entry = this.#slots[use.slot];
      if (isCertain) {
        if (entry?.keys.has(use.id)) entry.settling.add(use.id);
      } else if (use.isWritten) {
        // A copy contains the command, or will.
        const isContained = entry !== undefined &&
          (entry.keys.has(use.id) || entry.isAhead(use.id, offset));
        if (isContained) entry.settling.delete(use.id);
        else this.addKey(use.slot, use.id);
      }
    }
    return isCertain;
  }

  /** Keys of a slot may have expired at the target without a word, until the source was at an offset. */
  distrust(slot: number, offset: number): void {
    if (!this.owns(slot)) return;
    this.#slot(slot).distrustedOffset = offset;
    this.#marks.push({ slot, offset });
  }

  /**
   * The target has run a command. Keys that it made of one in doubt are in doubt as well;
   * those of an absolute one are certain, unless something has happened since.
   */
  confirm(uses: readonly KeyUse[], isAbsolute: boolean): void {
    if (isAbsolute) {
      for (const { slot, id } of uses) {
        const entry = this.#slots[slot];
        if (entry?.settling.delete(id) !== true) continue;
        entry.keys.delete(id);
        this.#keyCount--;
        this.#clear(slot);
      }
      return;
    }
    const isInDoubt = uses.some(({ slot, id }) => {
      const entry = this.#slots[slot];
      return entry !== undefined && (entry.isInDoubt || entry.keys.has(id));
    });
    if (!isInDoubt) return;
    for (const { slot, id, isWritten } of uses) {
      if (isWritten) this.addKey(slot, id);
    }
  }

  /** The stream has been read up to an offset. */
  pass(offset: number): void {
    const ahead = this.#ahead;
    for (let key = ahead.first; key !== undefined; key = ahead.first) {
      if (key.offset > offset) break;
      ahead.shift();
      const slot = this.#slots[key.slot];
      if (slot?.ahead.get(key.id) !== key.offset) continue;
      slot.ahead.delete(key.id);
      this.#clear(key.slot);
    }
    const marks = this.#marks;
    for (let mark = marks.first; mark !== undefined; mark = marks.first) {
      if (mark.offset > offset) break;
      marks.shift();
      const slot = this.#slots[mark.slot];
      if (slot === undefined) continue;
      if (slot.listedOffset <= offset) slot.listedOffset = -1;
      if (slot.distrustedOffset <= offset) slot.distrustedOffset = -1;
      this.#clear(mark.slot);
    }
  }

  /**
   * The stream goes on, but not as it would have: what was copied of a later place may
   * never have been. To be called before that place is reached.
   */
  retract(offset: number): void {
    const ahead = [...this.#ahead];
    const marks = [...this.#marks];
    this.#ahead = new Queue(ahead.filter((key) => key.offset <= offset));
    this.#marks = new Queue(marks.filter((mark) => mark.offset <= offset));
    for (const key of ahead) {
      const isPresent = this.#slots[key.slot]?.ahead.get(key.id) === key.offset;
      if (key.offset > offset && isPresent) this.addKey(key.slot, key.id);
    }
    for (const mark of marks) {
      if (mark.offset <= offset) continue;
      // Keys that were not listed then may be there now.
      this.addSlot(mark.slot);
    }
  }

  /**
   * Another stream begins, whose offsets mean something else. All keys are in doubt,
   * unless the target is sent them all.
   */
  restart(isInDoubt: boolean): void {
    this.#ahead = new Queue();
    this.#marks = new Queue();
    for (let slot = 0; slot < SLOTS; slot++) this.#forget(slot);
    if (isInDoubt) this.addAll();
  }

  #clear(slot: number): void {
    if (this.#slots[slot]?.isClear) this.#slots[slot] = undefined;
  }
}
