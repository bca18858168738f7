/**
 * Keeps everything else away from the slots that transactions have locked (T1): ordinary
 * commands wait, the fast lane skips the slots, and their keys neither expire nor are evicted.
 *
 * A slot can also be _reserved_ for a blocked client of another node that has been woken.
 * Ordinary commands then wait for a moment, so that it gets the element, as on one server.
 */

import type { Clock } from "../../../base/interfaces.ts";
import { TRANSACTION_MS_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../commands/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../commands/entries.ts";
import type { SlotKeys } from "../../../keyspace/mod.ts";
import { HeldClients } from "../../../server/clients/held_clients.ts";
import { WHOLE_KEYSPACE } from "../../forwarding/policies.ts";
import { LockTable, type LockWaiter } from "../lock_table.ts";
import type { LockSet } from "../messages.ts";

const CHANGES = FLAG_BITS.write | FLAG_BITS.may_replicate;

/** Dependencies of {@linkcode SlotGuard}. */
export interface SlotGuardParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly slots: Pick<SlotKeys, "pin" | "pinAll">;
  readonly blocking: { endPause(): void };
  readonly routing: {
    /** Closes the fast lane for a slot, or opens it again. */
    closeLane(slot: number, isClosed: boolean): void;
    closeLanes(isClosed: (slot: number) => boolean): void;
    seesOneServer(client: Client): boolean;
  };
  /** Whether a prepared transaction has lost its coordinator. */
  isInDoubt(): boolean;
  /** Somebody has begun to wait, or locks have been released. */
  onChange(): void;
}

const LOCKED =
  "BUSY The keys are locked by a cross-shard transaction that cannot finish";

/** See the top of the file. */
export class SlotGuard {
  readonly locks: LockTable;
  readonly #parts: SlotGuardParts;
  readonly #reserved = new Set<number>();
  readonly #behindReservations = new HeldClients();
  readonly #waiting = new Map<Client, LockWaiter & { untilMs: number }>();
  /** The locks that the command held up last waits for; undefined for a reservation. */
  #wanted: LockSet | undefined = undefined;
  #overdue: Client | undefined = undefined;

  constructor(parts: SlotGuardParts) {
    this.#parts = parts;
    const locks: LockTable = this.locks = new LockTable({
      onSlot: (slot) => {
        parts.slots.pin(slot, locks.isLocked(slot));
        this.#updateLane(slot);
      },
      onAllSlots: () => {
        parts.slots.pinAll((slot) => locks.isLocked(slot));
        parts.routing.closeLanes((slot) => this.#isClosed(slot));
      },
      onReleased: () => parts.onChange(),
    });
  }

  /** Whether any command may have to wait. */
  get isAny(): boolean {
    return this.locks.isAny || this.#reserved.size > 0;
  }

  get isWaitedFor(): boolean {
    return this.#waiting.size > 0;
  }

  #isClosed(slot: number): boolean {
    return this.locks.isLocked(slot) || this.#reserved.has(slot);
  }

  #updateLane(slot: number): void {
    this.#parts.routing.closeLane(slot, this.#isClosed(slot));
  }

  /** Reserves a slot; false if it is reserved already. */
  reserve(slot: number): boolean {
    if (this.#reserved.has(slot)) return false;
    this.#reserved.add(slot);
    this.#updateLane(slot);
    return true;
  }

  unreserve(slot: number): void {
    this.#reserved.delete(slot);
    this.#updateLane(slot);
    // Blocked clients come first, in their order.
    this.#parts.blocking.endPause();
    this.#behindReservations.resumeAll();
  }

  /**
   * Whether a command has to wait, after which `add` may follow.
   * @param flags those of `Refusals.flagsOf`
   * @param slots those of its keys, and for EXEC of the watched ones
   */
  holdsUp(
    client: Client,
    entry: CommandEntry,
    flags: number,
    slots: readonly number[],
  ): boolean {
    if (this.isLocked(client, entry, flags, slots)) return true;
    this.#wanted = undefined;
    return this.#reserved.size > 0 && usesData(entry) &&
      slots.some((slot) => this.#reserved.has(slot));
  }

  /** `holdsUp` without reservations. */
  isLocked(
    client: Client,
    entry: CommandEntry,
    flags: number,
    slots: readonly number[],
  ): boolean {
    if (!this.locks.isAny || !usesData(entry)) return false;
    const entries = entry.fullName === "exec"
      ? client.queue.map((queued) => queued.entry)
      : [entry];
    const isWrite = (flags & CHANGES) !== 0;
    // Only a transaction in doubt may have been acknowledged without being applied here.
    const readsAll =
      entries.some(({ fullName }) => WHOLE_KEYSPACE.has(fullName)) &&
      this.#parts.routing.seesOneServer(client) && this.#parts.isInDoubt();
    this.#wanted = {
      shared: isWrite ? [] : slots,
      exclusive: isWrite ? slots : [],
      whole: entries.some(removesAnyKey)
        ? "exclusive"
        : readsAll
        ? "shared"
        : undefined,
    };
    return this.locks.blocks(this.#wanted);
  }

  /** The error for a command that is held up, if it has waited long enough. */
  refusal(client: Client): string | undefined {
    return client === this.#overdue ? LOCKED : undefined;
  }

  /** The client's command, which was just held up, is tried again when its turn comes. */
  add(client: Client): void {
    const locks = this.#wanted;
    if (locks === undefined) {
      this.#behindReservations.add(client);
      return;
    }
    const untilMs = this.#parts.clock.monotonicMs() + TRANSACTION_MS_MAX;
    const proceed = (): void => this.#resume(client);
    const waiter = { locks, owner: undefined, proceed, untilMs };
    this.#waiting.set(client, waiter);
    this.locks.enqueue(waiter);
    this.#parts.onChange();
  }

  #resume(client: Client): void {
    this.#waiting.delete(client);
    client.isPaused = false;
    client.port.resume();
  }

  /** Forgets a client that goes. */
  remove(client: Client): void {
    this.#behindReservations.delete(client);
    const waiter = this.#waiting.get(client);
    this.#waiting.delete(client);
    if (waiter !== undefined) this.locks.cancel(waiter);
  }

  /** Refuses the commands that have waited too long. */
  sweep(nowMs: number): void {
    for (const [client, waiter] of [...this.#waiting]) {
      if (nowMs <= waiter.untilMs) break;
      this.locks.cancel(waiter);
      this.#overdue = client;
      this.#resume(client);
      this.#overdue = undefined;
    }
  }
}

/** Shard channels have slots too, and WATCH reads nothing. */
function usesData({ flagBits, fullName }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.pubsub) === 0 && fullName !== "watch";
}

const REMOVERS = new Set([
  "flushall",
  "flushdb",
  "cluster|flushslot",
  "trimslots",
]);

function removesAnyKey({ fullName }: CommandEntry): boolean {
  return REMOVERS.has(fullName);
}
