/** A participant's end of a channel, with the blocked clients that have come through it. */

import type { Client } from "../../../framework/client.ts";
import type { BlockOptions } from "../../../framework/services.ts";
import type { KeyWatcher } from "../../../server/changes/blocking.ts";
import type { Port } from "../channels.ts";
import { type Reply, statusReply } from "../messages.ts";
import type { SlotGuard } from "./slot_guard.ts";
import type { KeyUse } from "./trials.ts";
import type { Server } from "../../../server/server.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { optionsOf } from "../../options.ts";
import type { DiskDemand } from "../../../persistence/mod.ts";

/** A woken client that has not come for its element in this time loses its reservation. */
const RESERVATION_MS = 200;

/** The slots that are kept for a woken client. */
interface Reservation {
  readonly slots: number[];
  readonly untilMs: number;
  readonly onEnd: (() => void)[];
}

/** One key of a client that is blocked on another node. */
interface WatchedKey extends KeyWatcher {
  readonly db: number;
  readonly key: string;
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
  readonly #server: Server;
  readonly #owner: SessionOwner;
  /** By waiter and `db:key`. */
  readonly #watched = new Map<string, Map<string, WatchedKey>>();
  /** The reserved slots by waiter, in the order in which they were woken. */
  readonly #reserved = new Map<string, Reservation>();

  constructor(server: Server, owner: SessionOwner, node: string) {
    this.node = node;
    this.#server = server;
    this.#owner = owner;
  }

  get hasReservations(): boolean {
    return this.#reserved.size > 0;
  }

  reply(number: number, message: Reply): void {
    if (!this.isEnded) this.port.send({ number, message });
  }

  /**
   * A vote or an outcome waits for the committed offset and the lease (R10, R11).
   * @param demand it also waits for this node's log (T11)
   */
  replyCommitted(number: number, message: Reply, demand?: DiskDemand): void {
    let left = demand === undefined ? 1 : 2;
    const release = (): void => {
      if (--left === 0) this.reply(number, message);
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
    const wake = (writer: Client | undefined): boolean => {
      if (consumes && !this.#reserve(waiter, key)) return false;
      if (use === "move") {
        // No reservation covers the destination, where the writer may look next.
        const { onEnd } = this.#reserved.get(waiter)!;
        writer?.port.holdReplies(new Promise((resolve) => onEnd.push(resolve)));
      }
      this.reply(0, statusReply("wake", waiter));
      return true;
    };
    const options = { type, wakeOnDelete, isReady };
    const watched: WatchedKey = {
      db,
      key,
      options,
      consumes,
      hasNews: false,
      wake,
    };
    keys.set(`${db}:${key}`, watched);
    this.#server.blocking.watch(watched, db, key);
    this.#count(watched, 1);
  }

  #count({ consumes, key }: WatchedKey, by: 1 | -1): void {
    if (!consumes) return;
    this.#owner.guard.countWaiter(this.#server.core.slotOf(key), by);
  }

  #reserve(waiter: string, key: string): boolean {
    const slot = this.#server.core.slotOf(key);
    const own = this.#reserved.get(waiter);
    if (own?.slots.includes(slot)) return true;
    if (!this.#owner.guard.reserve(slot)) return false;
    const untilMs = this.#server.clock.monotonicMs() + RESERVATION_MS;
    if (own !== undefined) own.slots.push(slot);
    else this.#reserved.set(waiter, { slots: [slot], untilMs, onEnd: [] });
    this.#owner.onChange();
    return true;
  }

  /** Ends a waiter's reservations. */
  rest(waiter: string): void {
    const { slots = [], onEnd = [] } = this.#reserved.get(waiter) ?? {};
    this.#reserved.delete(waiter);
    for (const slot of slots) this.#owner.guard.unreserve(slot);
    for (const resolve of onEnd) resolve();
  }

  unwait(waiter: string): void {
    for (const watched of this.#watched.get(waiter)?.values() ?? []) {
      this.#server.blocking.unwatch(watched);
      this.#count(watched, -1);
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
