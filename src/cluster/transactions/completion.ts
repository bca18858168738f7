/**
 * The end of a committed transaction at its coordinator (T8). The confirmations wait for the
 * participants' disks, so this outlives the transaction, and must keep nothing of it alive.
 */

import type { Channel } from "./channels.ts";

/** Tells the prepared participants to commit, and the decider when all have. */
export class Completion {
  /** Called when every participant has applied its part, or one has failed. */
  onApplied: ((value: undefined) => void) | undefined = undefined;
  readonly #id: string;
  readonly #decider: Channel;
  #unconfirmed: number;
  #unapplied = 0;

  constructor(id: string, decider: Channel, participantCount: number) {
    this.#id = id;
    this.#decider = decider;
    this.#unconfirmed = participantCount;
  }

  ask(channel: Channel, anchor: number): void {
    const id = this.#id;
    channel.ask({ kind: "commit", id, anchors: [anchor] }, (reply) => {
      const isCommitted = reply?.status === "committed";
      if (!isCommitted) return this.onApplied?.(undefined);
      if (--this.#unconfirmed === 0) this.#decider.tell("forget", id);
    });
    this.askApplied(channel);
  }

  /** Has `onApplied` wait for a participant, and for the blocked clients that it has woken. */
  askApplied(channel: Channel): void {
    this.#unapplied++;
    const request = { kind: "applied", id: this.#id, anchors: [] } as const;
    channel.ask(request, () => {
      if (--this.#unapplied === 0) this.onApplied?.(undefined);
    });
  }
}
