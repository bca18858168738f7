/**
 * The order in which an HTTP port answers. `node:http` hands over all pipelined requests
 * of a read at once, and answering them there would stall the server's clients.
 */

import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { setImmediate } from "node:timers";
import { HTTP_PIPELINE_MAX } from "../base/limits.ts";

/** The unanswered requests of a connection. */
interface Pipeline {
  count: number;
  /** Resolves when the last of them has been answered, or the connection is closed. */
  tail: Promise<void>;
}

/** Answers one request at a time per connection, and a pipelined one in a later iteration of the event loop. */
export class RequestQueue {
  readonly #pipelines = new WeakMap<Socket, Pipeline>();
  #lastTurn: Promise<void> = Promise.resolve();
  readonly #isCostly: boolean;

  /** Of costly requests, one begins per iteration on all connections together. */
  constructor(isCostly: boolean) {
    this.#isCostly = isCostly;
  }

  /** Calls `answer` when it is the request's turn, unless the connection is closed by then. */
  add(
    socket: Socket,
    response: ServerResponse,
    answer: () => Promise<void>,
  ): void {
    if (socket.destroyed) return;
    const pipeline = this.#pipelines.get(socket) ??
      { count: 0, tail: Promise.resolve() };
    this.#pipelines.set(socket, pipeline);
    if (++pipeline.count > HTTP_PIPELINE_MAX) return void socket.destroy();
    const mustWait = this.#isCostly || pipeline.count > 1;
    pipeline.tail = pipeline.tail.then(async () => {
      if (mustWait && !socket.destroyed) await this.#nextTurn();
      if (socket.destroyed) return;
      // A peer that does not read gets no further answer.
      const sent = new Promise((resolve) => response.once("close", resolve));
      await answer();
      await sent;
      pipeline.count--;
    });
  }

  #nextTurn(): Promise<void> {
    return this.#lastTurn = this.#lastTurn.then(() =>
      new Promise((resolve) => setImmediate(resolve))
    );
  }
}
