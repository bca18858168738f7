/**
 * Clients that come while the server is still opening its other ports. Loading has not
 * begun then, so nothing would refuse their commands: they would find no data, and what
 * they wrote would reach no log.
 */

import type { Stream } from "../../base/interfaces.ts";

export class EarlyClients {
  readonly #accept: (stream: Stream) => void;
  #waiting: Stream[] | undefined = [];

  constructor(accept: (stream: Stream) => void) {
    this.#accept = accept;
  }

  add(stream: Stream): void {
    if (this.#waiting === undefined) this.#accept(stream);
    else this.#waiting.push(stream);
  }

  /** Lets them in, and from now on all who come. */
  admit(): void {
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    for (const stream of waiting) this.#accept(stream);
  }
}
