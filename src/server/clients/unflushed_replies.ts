/**
 * Replies that are written but have not reached the reply gate: those of the running
 * turn, and those that wait for a batch, for another node or behind older replies. The
 * gate asks for them before it discards any, so no path has to register its own (R12).
 */

import type { Client } from "../../framework/client.ts";
import type { Connection } from "./connection.ts";

/** Parts of the server that {@linkcode UnflushedReplies} uses. */
export interface UnflushedParts {
  readonly clients: { readonly connections: ReadonlyMap<number, Connection> };
  readonly effects: {
    readonly isInTransaction: boolean;
    readonly hasOpenBatch: boolean;
  };
  readonly executor: { readonly call: { readonly client: Client } };
  readonly turns: { settle(): void };
}

/** See the top of the file. */
export class UnflushedReplies {
  readonly #parts: UnflushedParts;

  constructor(parts: UnflushedParts) {
    this.#parts = parts;
  }

  /** Registers them at the gate, as if they were flushed now. */
  register(): void {
    const { clients, turns } = this.#parts;
    // The fast lane reports only afterwards whether its replies reveal data.
    turns.settle();
    for (const one of clients.connections.values()) one.registerUnflushed();
  }

  /** Discards the replies of a running transaction whose writes have no offset yet. */
  discardOpenBatch(): void {
    const { clients, effects, executor } = this.#parts;
    if (!effects.isInTransaction || !effects.hasOpenBatch) return;
    const { id, inMulti, knowsData } = executor.call.client;
    if (inMulti && knowsData) clients.connections.get(id)?.discardReplies();
  }
}
