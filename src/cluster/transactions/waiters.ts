/**
 * Clients that are blocked on keys of several shards. Each attempt is a transaction that
 * either serves the client or, under the same locks, registers it for all its keys. A
 * participant wakes it when a key changes, and it tries again.
 */

import type { Clock } from "../../base/interfaces.ts";
import { TIMER_MS_MAX } from "../../base/limits.ts";
import type { Channel } from "./channels.ts";
import type { TransactionWaiter } from "./transaction.ts";

/** The longest that a slot is reserved for one woken client, and that a transaction yields to such. */
export const RESERVATION_MS = 1000;

/** Ends the ID of a transaction that does not yield to reservations. */
export const URGENT = "u";

export function isUrgent(transactionId: string): boolean {
  return transactionId.endsWith(URGENT);
}

/** Why a wait has ended. */
export type WaitEnd = "woken" | "timeout" | "error";

/** One blocked client. */
export class Waiter implements TransactionWaiter {
  readonly id: string;
  readonly channels: Set<Channel> = new Set();
  readonly #clock: Pick<Clock, "monotonicMs">;
  /** The reason to end the wait, if one has come since the last attempt began. */
  #end: WaitEnd | undefined = undefined;
  #resolve: (() => void) | undefined = undefined;

  constructor(id: string, clock: Pick<Clock, "monotonicMs">) {
    this.id = id;
    this.#clock = clock;
  }

  note(channel: Channel): void {
    this.channels.add(channel);
  }

  /** Ends the present or the next wait. Being woken does not undo another reason. */
  end(reason: WaitEnd): void {
    if (this.#end === undefined || this.#end === "woken") this.#end = reason;
    this.#resolve?.();
  }

  /** Waits after an attempt; the times are on the monotonic clock. */
  async wait(untilMs: number, againAtMs: number): Promise<WaitEnd> {
    for (const channel of this.channels) channel.tell("rest", this.id);
    for (;;) {
      const nowMs = this.#clock.monotonicMs();
      const end = this.#end;
      this.#end = undefined;
      if (end === "error") return end;
      if (end === "timeout" || nowMs >= untilMs) return "timeout";
      if (end === "woken" || nowMs >= againAtMs) return "woken";
      await this.#sleep(Math.min(untilMs, againAtMs) - nowMs);
    }
  }

  async #sleep(durationMs: number): Promise<void> {
    let timer: ReturnType<typeof setTimeout> | undefined = undefined;
    await new Promise<void>((resolve) => {
      this.#resolve = resolve;
      if (durationMs === Infinity) return;
      timer = setTimeout(
        resolve,
        Math.min(Math.ceil(durationMs), TIMER_MS_MAX),
      );
    });
    clearTimeout(timer);
    this.#resolve = undefined;
  }
}

/** The waiters of a node. */
export class Waiters {
  readonly #waiters = new Map<string, Waiter>();

  add(waiter: Waiter): void {
    this.#waiters.set(waiter.id, waiter);
  }

  remove({ id, channels }: Waiter): void {
    this.#waiters.delete(id);
    for (const channel of channels) channel.tell("unwait", id);
  }

  wake(id: string): void {
    this.#waiters.get(id)?.end("woken");
  }

  /** The participant behind a lost channel has forgotten its waiters. */
  noteLost(channel: Channel): void {
    for (const waiter of this.#waiters.values()) {
      if (waiter.channels.delete(channel)) waiter.end("woken");
    }
  }
}
