/**
 * Connections that were given messages: they are flushed once, after the turn
 * that gave them, however many it gave.
 */

import { Batch } from "./batch.ts";

/** One with messages to be sent. */
export interface Receiver {
  flushPushes(): void;
}

/** Flushes its receivers together. */
export class Outbox {
  readonly #waiting = new Batch<Receiver>(Infinity, () => this.#flush());

  /** To be called once until the receiver is flushed. */
  add(receiver: Receiver): void {
    this.#waiting.push(receiver);
  }

  /** Runs when the round, the slice of the cron, or the timer is over. */
  #flush(): void {
    while (!this.#waiting.isEmpty) this.#waiting.shift().flushPushes();
  }
}
