/** A participant's end of a channel, with the blocked clients that have come through it. */

import type { Client } from "../../../framework/client.ts";
import type { BlockOptions } from "../../../framework/services.ts";
import type { KeyWatcher } from "../../../server/changes/blocking.ts";
import { type Reply, replyOf, resultBytesOf, type Turn } from "../messages.ts";
import type { Reservations } from "./reservations.ts";
import type { Server } from "../../../server/server.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { optionsOf } from "../../options.ts";
import type { DiskDemand } from "../../../persistence/mod.ts";
import { type Port, SHORT_BYTES_MAX } from "../wire.ts";

/** One key of a client that is blocked on another node. */
interface WatchedKey extends KeyWatcher {
  readonly key: string;
  readonly slot: number;
  /** The key has woken the client, which has not found it empty since. */
  isUnseen: boolean;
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
  port!: Port<Reply>;
  isEnded = false;
  /** The long replies that have not left yet. */
  unsentBytes = 0;
  /** By waiter and `db:key`. */
  readonly #watched = new Map<string, Map<string, WatchedKey>>();

  /** @param node the ID of the node at the other end */
  constructor(
    readonly server: Server,
    readonly reservations: Reservations,
    readonly node: string,
    readonly onEnd: () => void,
  ) {}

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
    if (demand !== undefined) whenRecorded(this.server, demand, release);
    this.server.replyGate.whenCommitted(release, this.close);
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
    this.onEnd();
  }

  // ------------------------------------------------------------------ waiters

  /** A waiter that is registered again keeps its place among the key's blocked clients. */
  register(
    waiter: string,
    db: number,
    key: string,
    { type, wakeOnDelete, isReady }: BlockOptions,
    consumes: boolean,
  ): void {
    const keys = this.#watched.getOrInsert(waiter, new Map());
    const known = keys.get(`${db}:${key}`);
    if (known !== undefined) {
      known.hasNews = known.isUnseen = false;
      return;
    }
    const { reservations } = this;
    const slot = this.server.core.slotOf(key);
    const wake = (writer: Client | undefined): boolean => {
      const overdue = this.#onOverdue;
      if (!reservations.take(key, waiter, consumes, writer, overdue)) {
        return false;
      }
      watched.isUnseen = true;
      this.#wake(waiter, { key, step: reservations.steps.of(key).id ?? "" });
      return true;
    };
    const watched: WatchedKey = {
      key,
      slot,
      options: { type, wakeOnDelete, isReady },
      consumes,
      hasNews: false,
      isUnseen: false,
      wake,
    };
    keys.set(`${db}:${key}`, watched);
    this.server.blocking.watch(watched, db, key);
    reservations.countWaiter(slot, 1);
  }

  #wake(waiter: string, turn?: Turn): void {
    this.reply(0, replyOf("wake", { text: waiter, turn }));
  }

  /** A woken client may also take from the keys that its step has filled, and has yet to serve. */
  offerDeferred(waiter: string, step: string): void {
    const { steps } = this.reservations;
    for (const { key, consumes } of this.#watched.get(waiter)?.values() ?? []) {
      if (consumes && steps.isDeferredIn(key, step)) {
        this.#wake(waiter, { key, step });
      }
    }
  }

  /** The node may have stalled, and each of its waiters would keep the slots for as long. */
  readonly #onOverdue = (slots: ReadonlySet<number>): void =>
    this.dismiss((slot) => !slots.has(slot));

  /** A waiter has tried again and still waits. Another wake-up may be on its way to it. */
  rest(waiter: string): void {
    const unseen = [...this.#watched.get(waiter)?.values() ?? []]
      .flatMap(({ isUnseen, slot }) => isUnseen ? slot : []);
    this.reservations.end(waiter, unseen);
  }

  unwait(waiter: string): void {
    for (const watched of this.#watched.get(waiter)?.values() ?? []) {
      this.server.blocking.unwatch(watched);
      this.reservations.countWaiter(watched.slot, -1);
    }
    this.#watched.delete(waiter);
    this.reservations.end(waiter);
  }

  /** Has the waiters register again that wait in a slot where they may not stay. */
  dismiss(mayStay: (slot: number) => boolean): void {
    for (const [waiter, keys] of this.#watched) {
      if (keys.values().every(({ slot }) => mayStay(slot))) continue;
      this.unwait(waiter);
      this.#wake(waiter);
    }
  }
}
