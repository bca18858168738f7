/**
 * Replies that are written but have not reached the reply gate: those of the running
 * turn, and those that wait for a batch, for another node or behind older replies. The
 * gate asks for them before it discards any, so no path has to register its own (R12).
 */

import type { Connection } from "./connection.ts";
import type { Services } from "../../framework/services.ts";
import type { Turns } from "../execution/turns.ts";

/** Finds those replies for the gate. */
export class UnflushedReplies {
  readonly #services: Services;
  readonly #turns: Turns;
  readonly #connections: ReadonlyMap<number, Connection>;

  constructor(
    services: Services,
    turns: Turns,
    connections: ReadonlyMap<number, Connection>,
  ) {
    this.#services = services;
    this.#turns = turns;
    this.#connections = connections;
  }

  /** Registers them at the gate, as if they were flushed now. */
  register(): void {
    // The fast lane reports only afterwards whether its replies reveal data.
    this.#turns.settle();
    for (const one of this.#connections.values()) one.registerUnflushed();
  }

  /** Discards the replies of a running transaction whose writes have no offset yet. */
  discardOpenBatch(): void {
    const { effects, executor } = this.#services;
    if (!effects.isInTransaction || !effects.hasOpenBatch) return;
    const { id, inMulti, knowsData } = executor.call.client;
    if (inMulti && knowsData) this.#connections.get(id)?.discardReplies();
  }
}
