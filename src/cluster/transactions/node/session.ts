/** A participant's end of a channel, with the blocked clients that have come through it. */

import type { Client } from "../../../framework/client.ts";
import type { BlockOptions } from "../../../framework/services.ts";
import type { KeyWatcher } from "../../../server/changes/blocking.ts";
import type { Port } from "../channels.ts";
import { type Reply, resultBytesOf, statusReply } from "../messages.ts";
import type { SlotGuard } from "./slot_guard.ts";
import type { KeyUse } from "./trials.ts";
import type { Server } from "../../../server/server.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { optionsOf } from "../../options.ts";
import type { DiskDemand } from "../../../persistence/mod.ts";
import { SHORT_BYTES_MAX } from "../wire.ts";
import { RESERVATION_MS } from "../waiters.ts";
import { TRANSACTION_MS_MAX } from "../../../base/limits.ts";

/** The slots at which a woken client has its turn. */
interface Turn {
  readonly slots: Set<number>;
  readonly untilMs: number;
}

/** One key of a client that is blocked on another node. */
interface WatchedKey extends KeyWatcher {
  readonly db: number;
  readonly key: string;
  readonly slot: number;
  readonly use: KeyUse;
}

/** Dependencies of a {@linkcode Session} besides the server. */
export interface SessionOwner {
  readonly guard: SlotGuard;
  /** A reservation has begun, which needs `sweep`. */
  onChange(): void;
  onEnd(session: Session): void;
}

/** Calls back when a restart would find the records that the ledger has now (T11). */
export function whenRecorded(
  server: Server,
  demand: DiskDemand,
  callback: () => void,
): void {
  const isSynced = optionsOf(server).clusterTransactionFsync;
  server.get(Storage).watermark
    .whenDurable(isSynced ? demand : "written", callback);
}

/** Sends one coordinator its replies, and wakes its blocked clients. */
export class Session {
  /** The ID of the node at the other end. */
  readonly node: string;
  port!: Port<Reply>;
  isEnded = false;
  /** The long replies that have not left yet. */
  unsentBytes = 0;
  readonly #server: Server;
  readonly #owner: SessionOwner;
  /** By waiter and `db:key`. */
  readonly #watched = new Map<string, Map<string, WatchedKey>>();
  /** The reserved slots by waiter, in the order in which they were woken. */
  readonly #reserved = new Map<string, Turn>();

  constructor(server: Server, owner: SessionOwner, node: string) {
    this.node = node;
    this.#server = server;
    this.#owner = owner;
  }

  get hasReservations(): boolean {
    return this.#reserved.size > 0;
  }

  reply(number: number, message: Reply): void {
    this.#send(number, message, this.#countUnsent(message));
  }

  #send(number: number, message: Reply, onSent?: () => void): void {
    if (!this.isEnded) this.port.send({ number, message }, onSent);
  }

  /** Counts a long reply until the result is called. */
  #countUnsent(message: Reply): (() => void) | undefined {
    const bytes = resultBytesOf(message);
    if (bytes <= SHORT_BYTES_MAX) return undefined;
    this.unsentBytes += bytes;
    return () => this.unsentBytes -= bytes;
  }

  /**
   * A vote or an outcome waits for the committed offset and the lease (R10, R11).
   * @param demand it also waits for this node's log (T11)
   */
  replyCommitted(number: number, message: Reply, demand?: DiskDemand): void {
    let left = demand === undefined ? 1 : 2;
    const onSent = this.#countUnsent(message);
    const release = (): void => {
      if (--left === 0) this.#send(number, message, onSent);
    };
    if (demand !== undefined) whenRecorded(this.#server, demand, release);
    this.#server.replyGate.whenCommitted(release, this.close);
  }

  readonly close = (): void => {
    if (this.isEnded) return;
    this.port.close();
    this.end();
  };

  end(): void {
    if (this.isEnded) return;
    this.isEnded = true;
    for (const waiter of [...this.#watched.keys()]) this.unwait(waiter);
    this.#owner.onEnd(this);
  }

  // ------------------------------------------------------------------ waiters

  /** A waiter that is registered again keeps its place among the key's blocked clients. */
  register(
    waiter: string,
    db: number,
    key: string,
    { type, wakeOnDelete, isReady }: BlockOptions,
    use: KeyUse,
  ): void {
    const keys = this.#watched.get(waiter) ?? new Map<string, WatchedKey>();
    this.#watched.set(waiter, keys);
    const known = keys.get(`${db}:${key}`);
    if (known !== undefined) {
      known.hasNews = false;
      return;
    }
    const consumes = use !== "read";
    const { reservations } = this.#owner.guard;
    const slot = this.#server.core.slotOf(key);
    const wake = (writer: Client | undefined): boolean => {
      if (consumes) {
        if (!this.#reserve(waiter, slot)) return false;
        // No reservation covers the destination, where the writer may look next.
        const moved = reservations.whenMoved(slot);
        if (moved !== undefined) writer?.port.holdReplies(this.#bounded(moved));
      }
      this.reply(0, statusReply("wake", waiter));
      return true;
    };
    const options = { type, wakeOnDelete, isReady };
    const watched: WatchedKey = {
      db,
      key,
      slot,
      use,
      options,
      consumes,
      hasNews: false,
      wake,
    };
    keys.set(`${db}:${key}`, watched);
    this.#server.blocking.watch(watched, db, key);
    reservations.countWaiter(slot, use, 1);
  }

  /** Other moves can keep feeding a reserved slot. */
  #bounded(moved: Promise<unknown>): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, TRANSACTION_MS_MAX);
      moved.then(() => resolve(clearTimeout(timer)));
    });
  }

  #reserve(waiter: string, slot: number): boolean {
    if (!this.#owner.guard.reservations.take(slot, waiter)) return false;
    const untilMs = this.#server.clock.monotonicMs() + RESERVATION_MS;
    const turn = this.#reserved.get(waiter) ?? { slots: new Set(), untilMs };
    turn.slots.add(slot);
    this.#reserved.set(waiter, turn);
    this.#owner.onChange();
    return true;
  }

  /** Ends a waiter's reservations. */
  rest(waiter: string): void {
    const slots = this.#reserved.get(waiter)?.slots ?? [];
    this.#reserved.delete(waiter);
    for (const slot of slots) this.#owner.guard.reservations.release(slot);
  }

  unwait(waiter: string): void {
    for (const watched of this.#watched.get(waiter)?.values() ?? []) {
      this.#server.blocking.unwatch(watched);
      this.#owner.guard.reservations.countWaiter(watched.slot, watched.use, -1);
    }
    this.#watched.delete(waiter);
    this.rest(waiter);
  }

  /** Has waiters try again elsewhere whose keys are no longer served here. */
  dismiss(isServed: (key: string) => boolean): void {
    for (const [waiter, keys] of [...this.#watched]) {
      if ([...keys.values()].every(({ key }) => isServed(key))) continue;
      this.unwait(waiter);
      this.reply(0, statusReply("wake", waiter));
    }
  }

  sweep(nowMs: number): void {
    for (const [waiter, { untilMs }] of this.#reserved) {
      if (nowMs > untilMs) this.rest(waiter);
    }
  }
}
