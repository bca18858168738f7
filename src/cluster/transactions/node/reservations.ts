/**
 * On one server, a write and the blocked commands that it wakes are one step. A client that is
 * blocked on several shards needs a transaction instead, so the step is spread out, and its slots
 * are kept from other clients meanwhile, as in two-phase locking:
 *
 * - The slot of a key that has woken clients is _reserved_ until all of them have had their _turn_.
 *   Those that remove what they read have it one at a time, in the order of the key's queue.
 * - That slot and the destination of a move are _hidden_ until the step is over, so nobody sees
 *   only some moves.
 * - The writer and the woken clients are answered when the step is over.
 *
 * A move may wake other clients, but only after its turn (steps.ts). So a turn waits for no other,
 * which rules out cycles. Every turn has a deadline.
 */

import { TRANSACTION_MS_MAX } from "../../../base/limits.ts";
import { within } from "../../../base/sleep.ts";
import type { Client } from "../../../framework/client.ts";
import type { KeyReservations } from "../../../server/changes/blocking.ts";
import type { Server } from "../../../server/server.ts";
import type { LockTable } from "../lock_table.ts";
import type { Header, LockSet } from "../messages.ts";
import { RESERVATION_MS } from "../waiters.ts";
import { type Step, Steps } from "./steps.ts";

/** Stands for this node's own woken clients while they wait for a lock. */
const LOCAL = "local";
/** Stands for the transactions that have yielded for long, and are next. */
const STARVED = "starved";
/** Such a transaction tries again well within this time, unless it has ended. */
const STARVED_MS = 100;

interface Reservation {
  readonly turns: Set<Turn>;
  /** The one among them that may remove elements. */
  consumer: Turn | undefined;
  readonly ended: PromiseWithResolvers<void>;
}

/** The slots that are kept for one waiter. */
interface Turn {
  readonly waiter: string;
  untilMs: number;
  readonly reserved: Set<number>;
  readonly hidden: Set<number>;
  /** Those that have woken it. */
  readonly steps: Set<Step>;
  /** The one that its move has begun here, if another shard has woken it. */
  child?: Step;
  onOverdue?: (slots: ReadonlySet<number>) => void;
}

/** The reserved and hidden slots of a shard, and the slots that blocked clients may reserve. */
export class Reservations implements KeyReservations {
  readonly steps: Steps;
  readonly #slots = new Map<number, Reservation>();
  /** By waiter. */
  readonly #turns = new Map<string, Turn>();
  /** By slot: how many turns and steps hide it, and how many of its keys waiters wait for. */
  readonly #hidden = new Map<number, number>();
  readonly #awaited = new Map<number, number>();
  #lastStep = 0;

  /** @param onChange `has` may have changed for the slot; while `isAny`, `sweep` has to be called */
  constructor(
    readonly server: Server,
    readonly locks: LockTable,
    readonly onChange: (slot: number) => void,
  ) {
    this.steps = new Steps(server, {
      countHidden: (slot, by) => this.#countHidden(slot, by),
      resume: () => new Promise((resolve) => this.#resume(resolve)),
      whenReleased: (slot) => this.#slots.get(slot)?.ended.promise,
    });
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
  excludes({ isUrgent, waiter }: Header, locks: LockSet): boolean {
    if (!this.isAny || isUrgent && waiter !== "") return false;
    const own = isUrgent ? STARVED : waiter;
    const isWanted = (slot: number): boolean =>
      locks.whole !== undefined || locks.shared.includes(slot) ||
      locks.exclusive.includes(slot);
    // An attempt need not be marked as urgent to have a turn.
    const slots = [...this.steps.all].flatMap((step) =>
      this.#turns.get(own)?.steps.has(step) ? [] : [...step.slots]
    );
    for (const { waiter, hidden } of this.#turns.values()) {
      if (waiter !== own) slots.push(...hidden);
    }
    const inTheWay = slots.filter(isWanted);
    if (own === STARVED && inTheWay.length > 0) {
      this.#hide(STARVED, inTheWay);
      const { clock } = this.server;
      this.#turnOf(STARVED).untilMs = clock.monotonicMs() + STARVED_MS;
    }
    return inTheWay.length > 0;
  }

  /** A transaction has all that it needs here. */
  notePassed({ isUrgent, waiter }: Header): void {
    if (waiter === "" && isUrgent) this.end(STARVED);
  }

  /** A woken client has committed, and other clients of the same step may have yet to. */
  hideMove({ isUrgent, waiter }: Header, locks: readonly LockSet[]): void {
    if (waiter === "" || !isUrgent) return;
    this.#hide(waiter, locks.flatMap(({ exclusive }) => exclusive));
  }

  /** Hides slots, except in the shard that has woken the waiter. */
  #hide(waiter: string, slots: readonly number[]): void {
    const { hidden, reserved } = this.#turnOf(waiter);
    if (reserved.size > 0) return;
    for (const slot of slots) {
      if (hidden.has(slot)) continue;
      hidden.add(slot);
      this.#countHidden(slot, 1);
    }
  }

  #countHidden(slot: number, by: 1 | -1): void {
    add(this.#hidden, slot, by);
    this.onChange(slot);
  }

  /**
   * Has `publish` show a transaction's changes to blocked clients. Unless it is a woken client's,
   * and so within a step, the result resolves when those that it wakes are served.
   */
  publish(
    { id, waiter, step: parent }: Header,
    publish: () => void,
  ): Promise<void> | undefined {
    const turn = this.#turns.get(waiter);
    let step = this.#stepOf(turn);
    if (turn) step ??= turn.child ??= this.steps.begin(parent || undefined);
    const begun = this.steps.publish(id, step, publish);
    return step === undefined ? begun?.ended.promise : undefined;
  }

  #stepOf(turn: Turn | undefined): Step | undefined {
    return turn?.steps.values().find((step) => this.steps.all.has(step));
  }

  /**
   * Resolves to false when the step that has woken a waiter is over, which takes the end of its turn.
   * @param hasMore its move's child has more to serve: resolves to true when that is next
   */
  async follow(waiter: string, hasMore: boolean): Promise<boolean> {
    const turn = this.#turns.get(waiter);
    const step = this.steps.noteAdvanced(waiter) ?? this.#stepOf(turn);
    if (step === undefined) return false;
    if (hasMore) return await this.steps.enqueue(step, waiter).then(() => true);
    const steps = [step, ...turn?.steps ?? []];
    await Promise.all(steps.map(({ ended }) => ended.promise));
    return false;
  }

  /** Has the child of a waiter's move serve one level, and resolves to whether there is more. */
  async advance(waiter: string): Promise<boolean> {
    const child = this.#turns.get(waiter)?.child;
    await child?.advance();
    return child !== undefined && child.queue.length > 0;
  }

  defers(key: string): boolean {
    return this.steps.defers(key);
  }

  endServing(): void {
    this.steps.endServing();
  }

  // --------------------------------------------------------------------- turns

  #turnOf(waiter: string): Turn {
    return this.#turns.getOrInsertComputed(waiter, () => ({
      waiter,
      untilMs: this.server.clock.monotonicMs() + RESERVATION_MS,
      reserved: new Set(),
      hidden: new Set(),
      steps: new Set(),
    }));
  }

  /**
   * Gives a woken client its turn at a key's slot; false if it has to wait for another's.
   * @param writer is answered when the step is over
   * @param onOverdue is called before a turn ends at its deadline
   */
  take(
    key: string,
    waiter: string,
    consumes: boolean,
    writer: Client | undefined,
    onOverdue?: Turn["onOverdue"],
  ): boolean {
    const slot = this.server.core.slotOf(key);
    const reservation = this.#slots.getOrInsertComputed(slot, () => ({
      turns: new Set(),
      consumer: undefined,
      ended: Promise.withResolvers(),
    }));
    const { consumer, turns } = reservation;
    const step = this.steps.of(key);
    if (consumes && (consumer?.waiter ?? waiter) !== waiter) return false;
    // Other moves can keep feeding the slot.
    writer?.port.holdReplies(
      within(step.ended.promise, TRANSACTION_MS_MAX, undefined),
    );
    if (waiter !== LOCAL) step.id ??= `${waiter}.${++this.#lastStep}`;
    const turn = this.#turnOf(waiter);
    if (onOverdue !== undefined) turn.onOverdue = onOverdue;
    if (consumes) reservation.consumer = turn;
    turn.steps.add(step);
    turns.add(turn);
    turn.reserved.add(slot);
    return true;
  }

  isTaken(key: string, woken: string): boolean {
    if (!this.isAny) return false;
    const { consumer } = this.#slots.get(this.server.core.slotOf(key)) ?? {};
    return consumer !== undefined && consumer.waiter !== LOCAL ||
      this.steps.isForeign(key, woken);
  }

  keep(key: string, heldMs: number, writer: Client | undefined): boolean {
    return (this.isAny || !this.locks.held.isEmpty) &&
      heldMs < RESERVATION_MS &&
      this.take(key, LOCAL, true, writer);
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
    for (const slot of turn.hidden) this.#countHidden(slot, -1);
    if (turn.child !== undefined) this.steps.finish(turn.child);
    if (waiter !== LOCAL) this.serveHeldClients();
  }

  /** Other blocked clients come first, in their order. */
  #release(slot: number, turn: Turn): void {
    const reservation = this.#slots.get(slot)!;
    turn.reserved.delete(slot);
    reservation.turns.delete(turn);
    if (reservation.consumer === turn) reservation.consumer = undefined;
    this.#resume(() => {
      const isOver = reservation.turns.size === 0 &&
        this.#slots.get(slot) === reservation;
      if (!isOver) return;
      this.#slots.delete(slot);
      this.onChange(slot);
      reservation.ended.resolve();
    });
  }

  /** Calls back behind the blocked clients that `endPause` schedules. */
  #resume(callback: () => void): void {
    this.server.blocking.endPause();
    queueMicrotask(() => this.server.whenSettled(callback));
  }

  /** Lets this node's own woken clients try again. Those that are still held up `keep` their keys. */
  serveHeldClients(): void {
    this.server.blocking.endPause();
    this.end(LOCAL);
  }

  sweep(nowMs: number): void {
    for (const turn of this.#turns.values()) {
      const { waiter, untilMs, reserved, onOverdue } = turn;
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
