/**
 * Connections that were given messages. A send costs far more than a message, so a large
 * fan-out is spread over a few rounds: other clients are served in between, and what they
 * publish meanwhile leaves with the sends that are still to come.
 */

import { defer } from "../../base/defer.ts";
import type { Yield } from "../../base/platform.ts";
import { Queue } from "../../base/queue.ts";

/** So many sends are made in one round in any case. */
const SENDS_MIN = 128;
/** The share of the receivers that each round serves, which bounds how many rounds one waits. */
const SHARE = 1 / 3;

/** One with messages to be sent. */
export interface Receiver {
  /** Returns whether they were few bytes, so that waiting for more could have paid. */
  flushPushes(): boolean;
}

/** Flushes its receivers in the order in which they came. */
export class Outbox {
  readonly #waiting = new Queue<Receiver>();
  readonly #afterWaitingEvents: Yield;
  #isScheduled = false;

  constructor(afterWaitingEvents: Yield) {
    this.#afterWaitingEvents = afterWaitingEvents;
  }

  /** To be called once until the receiver is flushed. */
  add(receiver: Receiver): void {
    this.#waiting.push(receiver);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    defer(this.#flush);
  }

  flushAll(): void {
    while (!this.#waiting.isEmpty) this.#waiting.shift().flushPushes();
  }

  /** Runs when the round, the slice of the cron, or the timer is over. */
  readonly #flush = (): void => {
    const waiting = this.#waiting;
    let sends = Math.max(SENDS_MIN, waiting.length * SHARE | 0);
    while (sends > 0 && !waiting.isEmpty) {
      if (waiting.shift().flushPushes()) sends--;
    }
    this.#isScheduled = !waiting.isEmpty;
    if (this.#isScheduled) this.#afterWaitingEvents(this.#flush);
  };
}
