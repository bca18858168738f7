/**
 * The writes of a transaction in one shard, which are not applied yet. A later command must
 * see the earlier effects, so those are replayed before its trial.
 */

import type { EventClass } from "../../keyspace/mod.ts";

/** A message that waits for the end of its transaction. */
export interface HeldMessage {
  /** Undefined unless it is a keyspace notification. */
  readonly eventClass: EventClass | undefined;
  deliver(): void;
}

/** The outcome of one command's trial. */
export interface RedoEntry {
  readonly round: number;
  /** RESP commands that begin with SELECT; empty if nothing changed. */
  readonly effects: string;
  /** The messages that it has published, notifications included. */
  readonly messages: readonly HeldMessage[];
}

const ENTRY_MS = 3e-3;
const BYTE_MS = 2e-6;

/** The effects and messages of a branch's commands, in order. */
export class RedoLog {
  /** All effects, in order. */
  effects = "";
  #entries: RedoEntry[] = [];

  get isEmpty(): boolean {
    return this.#entries.length === 0;
  }

  /** An estimate of the time that replaying all effects takes. */
  get replayMs(): number {
    return this.#entries.length * ENTRY_MS + this.effects.length * BYTE_MS;
  }

  add(entry: RedoEntry): void {
    this.#entries.push(entry);
    this.effects += entry.effects;
  }

  /** Forgets the entries of a round and of all later ones. */
  rollBackTo(round: number): void {
    this.#entries = this.#entries.filter((entry) => entry.round < round);
    this.effects = this.#entries.map(({ effects }) => effects).join("");
  }

  /** Delivers the messages, in order, or only the notifications of one class. */
  deliver(only?: EventClass): void {
    for (const one of this.#entries.flatMap(({ messages }) => messages)) {
      if (only === undefined || one.eventClass === only) one.deliver();
    }
  }
}
