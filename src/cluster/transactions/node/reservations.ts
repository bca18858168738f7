/**
 * On one server, a write and the blocked commands that it wakes are one step. A client that is
 * blocked on several shards needs a transaction instead, so the step is spread out, and its slots
 * are kept from other clients meanwhile, as in two-phase locking:
 *
 * - The slot of a key that has woken clients is _reserved_ until all of them have had their _turn_.
 *   Those that remove what they read have it one at a time, in the order of the key's queue.
 * - The destination of a move is _hidden_ until the step is over, so nobody sees only some moves.
 * - The writer and the woken clients are answered when the step is over.
 *
 * A move may wake another. Its turn ends only after the reservations that its commit has caused
 * (the Dijkstra-Scholten algorithm). A reservation waits only for younger ones, and a hidden slot
 * for reservations and for older hidden slots, which rules out cycles. Every turn has a deadline.
 */

import type { Clock } from "../../../base/interfaces.ts";
import { TRANSACTION_MS_MAX } from "../../../base/limits.ts";
import { within } from "../../../base/sleep.ts";
import type { Client } from "../../../framework/client.ts";
import type {
  BlockedKeys,
  KeyReservations,
} from "../../../server/changes/blocking.ts";
import type { LockSet, RunRequest } from "../messages.ts";
import { isUrgent, RESERVATION_MS } from "../waiters.ts";

/** Stands for this node's own woken clients while they wait for a lock. */
const LOCAL = "local";
/** Stands for the transactions that have yielded for long, and are next. */
const STARVED = "starved";
/** Such a transaction tries again well within this time, unless it has ended. */
const STARVED_MS = 100;

interface Reservation {
  /** Its place in the order of all reservations. */
  readonly number: number;
  readonly turns: Set<Turn>;
  /** The one among them that may remove elements. */
  consumer: Turn | undefined;
  /** The reservations that the moves of this node's own clients have caused. */
  readonly caused: Promise<unknown>[];
  readonly ended: PromiseWithResolvers<unknown>;
}

/** The slots that are kept for one waiter. */
interface Turn {
  readonly waiter: string;
  untilMs: number;
  readonly reserved: Set<number>;
  readonly hidden: Set<number>;
  /** All of these have resolved when the step that has woken it is over. */
  readonly step: Promise<unknown>[];
  readonly ended: PromiseWithResolvers<void>;
  onOverdue?: (slots: ReadonlySet<number>) => void;
}

/** Dependencies of {@linkcode Reservations}. */
export interface ReservationsParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly blocking: Pick<BlockedKeys, "endPause">;
  slotOf(key: string): number;
  whenSettled(callback: () => void): void;
  /** Whether any transaction holds a lock. */
  hasLocks(): boolean;
  /** `has` may have changed for the slot. While `isAny`, `sweep` has to be called. */
  onChange(slot: number): void;
}

/** The reserved and hidden slots of a shard, and the slots that blocked clients may reserve. */
export class Reservations implements KeyReservations {
  /** How many there have been. */
  count = 0;
  readonly #parts: ReservationsParts;
  readonly #slots = new Map<number, Reservation>();
  /** By waiter. */
  readonly #turns = new Map<string, Turn>();
  /** By slot: how many turns hide it, and how many of its keys waiters wait for. */
  readonly #hidden = new Map<number, number>();
  readonly #awaited = new Map<number, number>();

  constructor(parts: ReservationsParts) {
    this.#parts = parts;
  }

  get isAny(): boolean {
    return this.#slots.size + this.#hidden.size > 0;
  }

  /** Whether ordinary commands have to wait for the slot. */
  has(slot: number): boolean {
    return this.isAny && (this.#slots.has(slot) || this.#hidden.has(slot));
  }

  /** A waiter begins or ends its wait for a key. */
  countWaiter(slot: number, by: 1 | -1): void {
    add(this.#awaited, slot, by);
  }

  /** Whether pipelines under these locks could wake a waiter, which would need the same locks. */
  mayWake({ exclusive }: LockSet): boolean {
    return this.#awaited.size > 0 &&
      exclusive.some((slot) => this.#awaited.has(slot));
  }

  // -------------------------------------------------------------- transactions

  /**
   * Whether a transaction has to try again later. It cannot wait here, because a woken client
   * may need its other locks. One that has yielded for long goes before the next write.
   */
  excludes({ id, waiter }: RunRequest, locks: LockSet): boolean {
    if (!this.isAny || isUrgent(id) && waiter !== "") return false;
    const own = isUrgent(id) ? STARVED : waiter;
    const isWanted = (slot: number): boolean =>
      locks.whole !== undefined || locks.shared.includes(slot) ||
      locks.exclusive.includes(slot);
    const slots = [...this.#slots].flatMap(([slot, { turns }]) =>
      turns.has(this.#turns.get(own)!) ? [] : slot
    );
    for (const { waiter, hidden } of this.#turns.values()) {
      if (waiter !== own) slots.push(...hidden);
    }
    const inTheWay = slots.filter(isWanted);
    if (own === STARVED && inTheWay.length > 0) {
      this.hide(STARVED, inTheWay);
      this.#turnOf(STARVED).untilMs = this.#parts.clock.monotonicMs() +
        STARVED_MS;
    }
    return inTheWay.length > 0;
  }

  /** A transaction has all that it needs here. */
  notePassed(id: string, waiter: string): void {
    if (waiter === "" && isUrgent(id)) this.end(STARVED);
  }

  /** Hides the slots that a woken client writes, except in the shard that has woken it. */
  hide(waiter: string, slots: readonly number[]): void {
    const { hidden, reserved } = this.#turnOf(waiter);
    if (reserved.size > 0) return;
    for (const slot of slots) {
      if (hidden.has(slot)) continue;
      hidden.add(slot);
      add(this.#hidden, slot, 1);
      this.#parts.onChange(slot);
    }
  }

  /** Resolves when the reservations since `count` had this value have ended. */
  whenServedAfter(count: number): Promise<unknown> {
    return Promise.all(
      this.#slots.values().filter(({ number }) => number > count)
        .map(({ ended }) => ended.promise),
    );
  }

  /** Resolves when the step that has woken a waiter is over, which takes the end of its turn. */
  whenStepEnds(waiter: string): Promise<unknown> | undefined {
    const turn = this.#turns.get(waiter);
    return turn && Promise.all(turn.step);
  }

  // --------------------------------------------------------------------- turns

  #turnOf(waiter: string): Turn {
    return this.#turns.getOrInsertComputed(waiter, () => ({
      waiter,
      untilMs: this.#parts.clock.monotonicMs() + RESERVATION_MS,
      reserved: new Set(),
      hidden: new Set(),
      step: [],
      ended: Promise.withResolvers(),
    }));
  }

  /**
   * Gives a woken client its turn at a slot; false if it has to wait for another's.
   * @param writer is answered when the reservation has ended
   * @param onOverdue is called before a turn ends at its deadline
   */
  take(
    slot: number,
    waiter: string,
    consumes: boolean,
    writer: Client | undefined,
    onOverdue?: Turn["onOverdue"],
  ): boolean {
    const reservation = this.#slots.getOrInsertComputed(slot, () => ({
      number: ++this.count,
      turns: new Set(),
      consumer: undefined,
      caused: [],
      ended: Promise.withResolvers(),
    }));
    const { consumer, ended, turns } = reservation;
    if (consumes && (consumer?.waiter ?? waiter) !== waiter) return false;
    // Other moves can keep feeding the slot.
    writer?.port.holdReplies(
      within(ended.promise, TRANSACTION_MS_MAX, 0).then(() => {}),
    );
    const turn = this.#turnOf(waiter);
    if (onOverdue !== undefined) turn.onOverdue = onOverdue;
    if (consumes) reservation.consumer = turn;
    if (turns.has(turn)) return true;
    turns.add(turn);
    turn.reserved.add(slot);
    turn.step.push(ended.promise);
    for (const other of this.#hidden.has(slot) ? this.#turns.values() : []) {
      const isUpstream = other.hidden.has(slot) && other.waiter !== STARVED;
      if (isUpstream && other !== turn) turn.step.push(other.ended.promise);
    }
    this.#parts.onChange(slot);
    return true;
  }

  isTaken(key: string): boolean {
    if (this.#slots.size === 0) return false;
    const { consumer } = this.#slots.get(this.#parts.slotOf(key)) ?? {};
    return consumer !== undefined && consumer.waiter !== LOCAL;
  }

  keep(key: string, heldMs: number, writer: Client | undefined): boolean {
    return (this.isAny || this.#parts.hasLocks()) && heldMs < RESERVATION_MS &&
      this.take(this.#parts.slotOf(key), LOCAL, true, writer);
  }

  /** Ends a waiter's turn, except at the slots whose keys it has yet to look at. */
  end(waiter: string, unseen: readonly number[] = []): void {
    const turn = this.#turns.get(waiter);
    if (turn === undefined) return;
    for (const slot of turn.reserved) {
      if (!unseen.includes(slot)) this.#release(slot, turn);
    }
    if (turn.reserved.size > 0) return;
    this.#turns.delete(waiter);
    for (const slot of turn.hidden) {
      add(this.#hidden, slot, -1);
      this.#parts.onChange(slot);
    }
    turn.ended.resolve();
    if (waiter !== LOCAL) this.serveHeldClients();
  }

  /** Other blocked clients come first, in their order. */
  #release(slot: number, turn: Turn): void {
    const reservation = this.#slots.get(slot)!;
    const { count } = this;
    turn.reserved.delete(slot);
    reservation.turns.delete(turn);
    if (reservation.consumer === turn) reservation.consumer = undefined;
    this.#parts.blocking.endPause();
    // This runs behind the blocked clients that `endPause` has just scheduled.
    queueMicrotask(() =>
      this.#parts.whenSettled(() => {
        reservation.caused.push(this.whenServedAfter(count));
        const isOver = reservation.turns.size === 0 &&
          this.#slots.get(slot) === reservation;
        if (!isOver) return;
        this.#slots.delete(slot);
        this.#parts.onChange(slot);
        reservation.ended.resolve(Promise.all(reservation.caused));
      })
    );
  }

  /** Lets this node's own woken clients try again. Those that are still held up `keep` their keys. */
  serveHeldClients(): void {
    this.#parts.blocking.endPause();
    this.end(LOCAL);
  }

  sweep(nowMs: number): void {
    for (
      const { waiter, untilMs, reserved, onOverdue } of this.#turns.values()
    ) {
      if (nowMs <= untilMs && waiter !== LOCAL) continue;
      onOverdue?.(new Set(reserved));
      this.end(waiter);
    }
  }
}

function add(counts: Map<number, number>, slot: number, by: number): void {
  const count = (counts.get(slot) ?? 0) + by;
  if (count === 0) counts.delete(slot);
  else counts.set(slot, count);
}
