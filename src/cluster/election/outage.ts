/** Reports why a shard has no leader that serves, once that has lasted. */

import type { Obstacle } from "./events.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** An obstacle is reported when it has lasted so many times T. */
const DELAY_TIMEOUTS = 2;
/** One that stays is reported again after so long. */
const REPEAT_MS = 60_000;

/** Reports a lasting obstacle to electing a leader. */
export class Outage {
  /** The obstacle that was reported last, if there has been one ever since. */
  reported: Obstacle | undefined = undefined;
  readonly #state: MemberState;
  readonly #store: RecordClient;
  /** The present obstacle as text; empty if there is none. */
  #obstacle = "";
  /** When it began or was last reported, and how long after that the next report is due. */
  #sinceMs = 0;
  #delayMs = Infinity;

  constructor(state: MemberState, store: RecordClient) {
    this.#state = state;
    this.#store = store;
  }

  /** @param obstacle undefined if nothing stands in the way */
  note(obstacle: Obstacle | undefined): void {
    const state = this.#state;
    const text = obstacle === undefined ? "" : JSON.stringify(obstacle);
    if (text !== this.#obstacle) {
      this.#obstacle = text;
      this.#sinceMs = state.nowMs;
      this.#delayMs = DELAY_TIMEOUTS * this.#store.failoverMs;
    }
    if (obstacle === undefined) this.reported = undefined;
    if (obstacle === undefined) return;
    // What ends it may be waiting in a socket after a pause of this process.
    const pausedMs = state.pauses.pausedMs(this.#sinceMs);
    if (state.nowMs < this.#sinceMs + this.#delayMs + pausedMs) return;
    this.reported = obstacle;
    this.#sinceMs = state.nowMs;
    this.#delayMs = REPEAT_MS;
    state.act({ kind: "note", note: { kind: "outage", obstacle } });
  }
}
