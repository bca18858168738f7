/**
 * Keeps everything else away from the slots that transactions have locked (T1): ordinary
 * commands wait, the fast lane skips the slots, and their keys neither expire nor are evicted.
 * Ordinary commands also wait for slots that are reserved for woken clients.
 */

import { TRANSACTION_MS_MAX } from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  FLAG_BITS,
} from "../../../framework/entries.ts";
import { LockTable } from "../lock_table.ts";
import type { LockSet } from "../messages.ts";
import { type Postponed, WaitQueue } from "../../../framework/wait.ts";
import type { Server } from "../../../server/server.ts";
import type { Hold } from "../../../server/execution/admission_rule.ts";
import type { PipelineHold } from "./pipeline_holds.ts";
import { Reservations } from "./reservations.ts";

/** The methods of `Routing` that the guard calls. That class imports this one. */
interface GuardedRouting {
  closeLane(slot: number, isClosed: boolean): void;
  closeLanes(isClosed: (slot: number) => boolean): void;
  seesOneServer(client: Client): boolean;
}

const LOCKED =
  "BUSY The keys are locked by a cross-shard transaction that cannot finish";

/** Holds up the commands that need a locked or reserved slot. */
export class SlotGuard implements Hold {
  readonly countsTowardsTimeout = true;
  readonly locks: LockTable;
  readonly reservations: Reservations;
  readonly #behindReservations = new WaitQueue("lock");
  /** The locks that the command held up last waits for; undefined for a reservation. */
  #wanted: LockSet | undefined = undefined;
  #overdue: Client | undefined = undefined;

  /**
   * @param isInDoubt whether a prepared transaction has lost its coordinator
   * @param onChange is called when locks have been released, or a slot reserved
   */
  constructor(
    readonly server: Server,
    readonly routing: GuardedRouting,
    readonly isInDoubt: () => boolean,
    onChange: () => void,
  ) {
    const slots = server.keyspace.slots!;
    const locks: LockTable = this.locks = new LockTable({
      onChange: ({ shared, exclusive, whole }, pins) => {
        if (whole !== undefined) {
          slots.pinAll(locks.pinned.isLocked);
          return routing.closeLanes((slot) => this.#isClosed(slot));
        }
        for (const slot of shared.concat(exclusive)) {
          if (pins) slots.pin(slot, locks.pinned.isLocked(slot));
          routing.closeLane(slot, this.#isClosed(slot));
        }
      },
      onReleased: onChange,
    });
    this.reservations = new Reservations(server, locks, (slot) => {
      routing.closeLane(slot, this.#isClosed(slot));
      if (this.reservations.has(slot)) onChange();
      else this.#behindReservations.resumeAll();
    });
    server.blocking.reservations = this.reservations;
  }

  /** Whether any command may have to wait. */
  get isAny(): boolean {
    return !this.locks.held.isEmpty || this.reservations.isAny;
  }

  #isClosed(slot: number): boolean {
    return this.locks.held.isLocked(slot) || this.reservations.has(slot);
  }

  /**
   * Whether a command has to wait, after which `add` may follow.
   * @param flags those of `Admission.flagsOf`
   * @param slots those of its keys, and for EXEC of the watched ones
   */
  holdsUp(
    client: Client,
    entry: CommandEntry,
    flags: number,
    slots: readonly number[],
  ): boolean {
    return !client.origin?.locks &&
        this.isLocked(client, entry, flags, slots) ||
      this.isReserved(client, entry, slots);
  }

  /** `holdsUp` without locks. Woken clients belong to the step for which slots are reserved. */
  isReserved(
    client: Client,
    entry: CommandEntry,
    slots: readonly number[],
  ): boolean {
    this.#wanted = undefined;
    return this.reservations.isAny && usesData(entry) && !client.isBlocked &&
      client.origin?.locks === undefined &&
      slots.some((slot) => this.reservations.has(slot));
  }

  /** `holdsUp` without reservations. */
  isLocked(
    client: Client,
    entry: CommandEntry,
    flags: number,
    slots: readonly number[],
  ): boolean {
    if (this.locks.held.isEmpty || !usesData(entry)) return false;
    const entries = entry.traits.runsQueue
      ? client.queue.map((queued) => queued.entry)
      : [entry];
    const isWrite = (flags & CHANGE_FLAGS) !== 0;
    // Only a transaction in doubt may have been acknowledged without being applied here.
    const readsAll = entries.some(({ traits }) => traits.usesAllKeys) &&
      this.routing.seesOneServer(client) && this.isInDoubt();
    const removes = entries.some(({ traits }) => traits.removes !== undefined);
    const whole = removes ? "exclusive" : readsAll ? "shared" : undefined;
    const [shared, exclusive] = isWrite ? [[], slots] : [slots, []];
    this.#wanted = { shared, exclusive, whole };
    // A client that a pipeline's command wakes is served before the next, as on one server.
    const { locks } = this.server.turns.client?.origin ?? {};
    return this.locks.blocks(this.#wanted, (locks as PipelineHold)?.owner);
  }

  /** The error for a command that is held up, if it has waited long enough. */
  refusal(client: Client): string | undefined {
    return client === this.#overdue ? LOCKED : undefined;
  }

  /** The client's command, which was just held up, is tried again when its turn comes. */
  add(client: Client): void {
    const locks = this.#wanted;
    if (locks === undefined) return void this.#behindReservations.add(client);
    const { clock } = this.server;
    const untilMs = clock.monotonicMs() + TRANSACTION_MS_MAX;
    const proceed = (): void => client.resume(wait);
    const age = { stamp: this.locks.newStamp(clock.nowMs()), id: "" };
    const waiter = { age, locks, owner: undefined, proceed };
    const cancel = (): void => void this.locks.cancel(waiter);
    const wait: Postponed = client.park({
      state: "postponed",
      reason: "lock",
      cancel,
      deadline: {
        leftMs: () => untilMs - clock.monotonicMs(),
        expire: () => {
          cancel();
          this.#overdue = client;
          proceed();
          this.#overdue = undefined;
        },
      },
    });
    this.locks.enqueue(waiter);
  }
}

/** Shard channels have slots too, and WATCH reads nothing. */
function usesData({ flagBits, traits }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.pubsub) === 0 && traits.watch !== "begins";
}
