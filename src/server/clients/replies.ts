/**
 * Connections whose replies are sent together: those whose reads arrived at the
 * same time and asked for no more than the fast lane does. Sending them one after
 * another, when all of them have been executed, costs less than in turn: 5 % of
 * a small request (docs/internals/decisions/0012). As in Redis, where a loop turn ends with
 * all that is to be written.
 */

import { Batch } from "./batch.ts";

/** So many at most: the first does not wait long for the last. */
const WAITING_MAX = 32;

/** One with replies to be sent. */
export interface Replying {
  sendReplies(): void;
}

/** The connections whose replies wait for the end of the round. */
export class Replies {
  readonly #waiting: Batch<Replying>;

  constructor() {
    this.#waiting = new Batch(WAITING_MAX, () => this.send());
  }

  /** The replies are sent soon, at the latest when what has been read is executed. */
  add(one: Replying): void {
    this.#waiting.add(one);
  }

  /** Sends what waits. To be called before anything that may take long. */
  send(): void {
    while (!this.#waiting.isEmpty) this.#waiting.shift().sendReplies();
  }
}
