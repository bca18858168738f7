/** Reports why a shard has no leader that serves, once that has lasted. */

import type { Obstacle } from "./events.ts";
import type { MemberState } from "./state.ts";
import type { StoreDialogue } from "./store_dialogue.ts";

/** An obstacle is reported when it has lasted so many times T. */
const PATIENCE = 2;
/** One that stays is reported again after so long. */
const REPEAT_MS = 60_000;

/** See the top of the file. */
export class Outage {
  /** The obstacle that was reported last, if there has been one ever since. */
  reported: Obstacle | undefined = undefined;
  readonly #state: MemberState;
  readonly #store: StoreDialogue;
  /** The present obstacle as text; empty if there is none. */
  #obstacle = "";
  #dueMs = Infinity;

  constructor(state: MemberState, store: StoreDialogue) {
    this.#state = state;
    this.#store = store;
  }

  /** @param obstacle undefined if nothing stands in the way */
  note(obstacle: Obstacle | undefined): void {
    const state = this.#state;
    const text = obstacle === undefined ? "" : JSON.stringify(obstacle);
    if (text !== this.#obstacle) {
      this.#obstacle = text;
      this.#dueMs = state.nowMs + PATIENCE * this.#store.failoverMs;
    }
    if (obstacle === undefined) this.reported = undefined;
    if (obstacle === undefined || state.nowMs < this.#dueMs) return;
    this.reported = obstacle;
    this.#dueMs = state.nowMs + REPEAT_MS;
    state.act({ kind: "note", note: { kind: "outage", obstacle } });
  }
}
