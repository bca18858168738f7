/**
 * On one server, a write and the blocked commands that it wakes are one step. A client that is
 * blocked on several shards needs a transaction instead, so the slot of its key is _reserved_
 * from its wake-up until it has been served. The slot then passes to the next such client.
 *
 * A blocked move may wake another. Its transaction, and with it its reservation, ends only after
 * the reservations that its commit has caused (the Dijkstra-Scholten algorithm), so a chain stays
 * hidden until its last move. A reservation waits only for younger ones, which rules out cycles.
 */

import type { Server } from "../../../server/server.ts";
import type { LockSet, RunRequest } from "../messages.ts";
import { isUrgent } from "../waiters.ts";
import type { KeyUse } from "./trials.ts";

interface Reservation {
  /** Its place in the order of all reservations. */
  readonly number: number;
  /** Undefined between two clients, while this node's own blocked clients are served. */
  waiter: string | undefined;
  /** The moves that those have woken. */
  readonly moves: Promise<unknown>[];
  readonly ended: PromiseWithResolvers<unknown>;
}

/** The reserved slots of a shard, and the slots that blocked clients may reserve. */
export class Reservations {
  /** How many there have been. */
  count = 0;
  readonly #server: Server;
  readonly #onChange: (slot: number) => void;
  readonly #slots = new Map<number, Reservation>();
  /** How many keys of each slot clients wait to take from, and how many of those to move from. */
  readonly #takers = new Map<number, number>();
  readonly #movers = new Map<number, number>();

  /** @param onChange is called when `has` has changed */
  constructor(server: Server, onChange: (slot: number) => void) {
    this.#server = server;
    this.#onChange = onChange;
  }

  get isAny(): boolean {
    return this.#slots.size > 0;
  }

  has(slot: number): boolean {
    return this.isAny && this.#slots.has(slot);
  }

  /** Whether a woken client has its turn at the slot. */
  isTaken(slot: number): boolean {
    return this.#slots.get(slot)?.waiter !== undefined;
  }

  get hasMovers(): boolean {
    return this.#movers.size > 0;
  }

  /** A client begins or ends its wait for a key. */
  countWaiter(slot: number, use: KeyUse, by: 1 | -1): void {
    if (use !== "read") add(this.#takers, slot, by);
    if (use === "move") add(this.#movers, slot, by);
  }

  /**
   * Whether pipelines under these locks could wake a client, and then use its slot again or be
   * held until it has moved. They cannot wait for it, because the client needs their lock.
   */
  overtakesWaiter({ shared, exclusive }: LockSet): boolean {
    const takers = this.#takers;
    return takers.size > 0 &&
      (shared.some((slot) => takers.has(slot) && exclusive.includes(slot)) ||
        this.hasMovers && exclusive.some((slot) => this.#movers.has(slot)));
  }

  /**
   * Whether a transaction has to try again later. It cannot wait here, because the woken client
   * may need its other locks. Producers and workers of a queue do not yield to mere pops.
   */
  excludes(
    { id, waiter }: RunRequest,
    { shared, exclusive, whole }: LockSet,
  ): boolean {
    if (!this.isAny || isUrgent(id)) return false;
    for (const [slot, { waiter: holder }] of this.#slots) {
      if (holder === waiter) continue;
      const isRead = whole === "shared" || shared.includes(slot);
      const isExcluded = this.#movers.has(slot)
        ? isRead || whole !== undefined || exclusive.includes(slot)
        : isRead && waiter === "";
      if (isExcluded) return true;
    }
    return false;
  }

  /** Gives a woken client its turn at a slot; false if another has it. */
  take(slot: number, waiter: string): boolean {
    const known = this.#slots.get(slot);
    if (known !== undefined) return (known.waiter ??= waiter) === waiter;
    const number = ++this.count;
    const ended = Promise.withResolvers<unknown>();
    this.#slots.set(slot, { number, waiter, moves: [], ended });
    this.#onChange(slot);
    return true;
  }

  /** Ends a client's turn. Other blocked clients come first, in their order. */
  release(slot: number): void {
    const reservation = this.#slots.get(slot)!;
    const { count } = this;
    reservation.waiter = undefined;
    this.#server.blocking.endPause();
    this.#afterWakeUps(() => {
      reservation.moves.push(...this.#movesAfter(count));
      const isOver = reservation.waiter === undefined &&
        this.#slots.get(slot) === reservation;
      if (!isOver) return;
      this.#slots.delete(slot);
      this.#onChange(slot);
      reservation.ended.resolve(Promise.all(reservation.moves));
    });
  }

  /** Resolves when a reserved slot is free; undefined if nobody waits to move from it. */
  whenMoved(slot: number): Promise<unknown> | undefined {
    return this.#movers.has(slot)
      ? this.#slots.get(slot)?.ended.promise
      : undefined;
  }

  /** Resolves when the moves have ended that were woken since `count` had this value. */
  whenMovedAfter(count: number): Promise<unknown> {
    return new Promise((resolve) =>
      this.#afterWakeUps(() => resolve(Promise.all(this.#movesAfter(count))))
    );
  }

  #movesAfter(count: number): Promise<unknown>[] {
    return [...this.#slots].flatMap(([slot, { number }]) =>
      number > count ? this.whenMoved(slot) ?? [] : []
    );
  }

  /** Calls back behind the blocked clients that `endPause` has just scheduled. */
  #afterWakeUps(callback: () => void): void {
    queueMicrotask(() => this.#server.whenSettled(callback));
  }
}

function add(counts: Map<number, number>, slot: number, by: number): void {
  const count = (counts.get(slot) ?? 0) + by;
  if (count === 0) counts.delete(slot);
  else counts.set(slot, count);
}
