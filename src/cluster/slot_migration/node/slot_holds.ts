/**
 * Commands that wait because the slot of their keys is changing hands, so that nobody
 * can say for certain who is to execute them, or because they would change what is being
 * handed over.
 */

import type { Client } from "../../../framework/client.ts";
import { CHANGE_FLAGS, type CommandEntry } from "../../../framework/entries.ts";
import { SLOT_COUNT } from "../../../core/mod.ts";
import { WaitQueue } from "../../../framework/wait.ts";
import type { Hold } from "../../../server/execution/admission_rule.ts";

/** Commands for the keys of a slot that are executed, the most first. */
export const ACCESS_ALL = 0;
/** Not MIGRATE, which deletes keys when another server has them, at whatever moment. */
export const ACCESS_WITHOUT_MIGRATE = 1;
export const ACCESS_READS = 2;
export const ACCESS_NONE = 3;

/** Keys come here that may be this node's at any moment, and must not be removed with all others. */
export interface FlushGuard {
  /** To be called when a command waits that removes all keys. */
  noteFlush(): void;
  /** Why such a command has waited long enough, as an error text. */
  readonly flushProblem: string | undefined;
}

/** Knows which commands each slot admits, and parks the others. */
export class SlotHolds implements Hold {
  readonly countsTowardsTimeout = true;
  /** All slots are closed, not for a migration, but until a new leader has read which it owns (S7). */
  isUnconfirmed = false;
  /** Slots that a change of the cluster may have taken away, and how many such changes. */
  readonly #uncertain = new Map<number, number>();
  /** By slot: ACCESS_ALL and its kin. */
  #access: Uint8Array = new Uint8Array(SLOT_COUNT);
  #isRestricted = false;
  #keepsWrites = false;
  readonly #waiting = new WaitQueue("slot-migration");
  #guard: FlushGuard | undefined = undefined;
  readonly #onChange: () => void;

  /** @param onChange is told when commands for other slots than before have to wait */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Whether any command may have to wait. */
  get isAny(): boolean {
    return this.#isRestricted || this.#uncertain.size > 0 ||
      this.#guard !== undefined;
  }

  /** As long as there is one, commands that remove all keys wait. */
  guard(guard: FlushGuard | undefined): void {
    this.#guard = guard;
    this.#waiting.resumeAll();
  }

  /** Why a command cannot be executed for now, nor has to wait, as an error text. */
  refusal(client: Client, entry: CommandEntry): string | undefined {
    const problem = this.#guard?.flushProblem;
    return problem !== undefined && removesAll(client, entry)
      ? problem
      : undefined;
  }

  /** All commands for these slots wait until the function that is returned is called. */
  hold(slots: readonly number[]): () => void {
    const change = (by: number) => {
      for (const slot of slots) {
        const count = (this.#uncertain.get(slot) ?? 0) + by;
        if (count === 0) this.#uncertain.delete(slot);
        else this.#uncertain.set(slot, count);
      }
      if (slots.length > 0) this.#onChange();
    };
    change(1);
    return () => {
      change(-1);
      this.#waiting.resumeAll();
    };
  }

  /** Says what is executed of each slot; whoever waits is looked at again. */
  restrict(access: Uint8Array, isUnconfirmed: boolean): void {
    this.isUnconfirmed = isUnconfirmed;
    this.#access = access;
    this.#isRestricted = access.some((each) => each !== ACCESS_ALL);
    this.#keepsWrites = access.some((each) => each >= ACCESS_READS);
    this.#onChange();
    this.#waiting.resumeAll();
  }

  /** Sets to 0 what is not served without a look at it, in a table of a byte a slot. */
  close(served: Uint8Array): void {
    for (const slot of this.#uncertain.keys()) served[slot] = 0;
    if (!this.#keepsWrites) return;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      if (this.#access[slot] >= ACCESS_READS) served[slot] = 0;
    }
  }

  /**
   * Whether a command has to wait whose keys are of this slot; it is negative if there
   * are none. `flags` are those of `Admission.flagsOf`.
   */
  isHeldUp(
    client: Client,
    entry: CommandEntry,
    slot: number,
    flags: number,
  ): boolean {
    return this.holds(entry, slot, flags) ||
      (entry.traits.runsQueue &&
        client.queue.some((one) => this.holds(one.entry, -1, 0)));
  }

  /** `isHeldUp` of a command that is not EXEC. */
  holds(entry: CommandEntry, slot: number, flags: number): boolean {
    // A script may use keys that it has not declared.
    if (this.isUnconfirmed && entry.traits.script !== undefined) return true;
    if (slot < 0) return isFlush(entry) && this.#holdsFlush();
    const access = this.#access[slot];
    return access === ACCESS_NONE || this.#uncertain.has(slot) ||
      (access === ACCESS_READS && (flags & CHANGE_FLAGS) !== 0) ||
      (access === ACCESS_WITHOUT_MIGRATE && entry.traits.transfersKeys);
  }

  /** Whether writes to a slot have to wait. */
  keepsWrites(slot: number): boolean {
    return this.#keepsWrites && this.#access[slot] >= ACCESS_READS ||
      this.#uncertain.size > 0 && this.#uncertain.has(slot);
  }

  /** Whether a transaction has to wait that removes all keys, or else reads them all. */
  keepsWhole(isFlush: boolean): boolean {
    return isFlush
      ? this.#holdsFlush()
      : this.#keepsWrites || this.#uncertain.size > 0;
  }

  /** Whether a command has to wait that removes keys of all slots, without naming any. */
  #holdsFlush(): boolean {
    this.#guard?.noteFlush();
    return this.#keepsWrites || this.#uncertain.size > 0 ||
      this.#guard !== undefined;
  }

  /** The client's command is tried again when slots are held no longer. */
  add(client: Client): void {
    this.#waiting.add(client);
  }
}

function isFlush({ traits }: CommandEntry): boolean {
  return traits.removes === "all keys";
}

function removesAll({ queue }: Client, entry: CommandEntry): boolean {
  return isFlush(entry) ||
    (entry.traits.runsQueue && queue.some((one) => isFlush(one.entry)));
}
