/**
 * Decides when a master sends its stream. A write to a socket costs more than dozens of
 * commands, so the stream gathers for a moment after each. But replies that wait for
 * replicas must not wait for a timer too: then it gathers only while an acknowledgement is
 * outstanding (group commit).
 */

import type { Clock } from "../../base/interfaces.ts";
import type { SetTimer } from "../../base/platform.ts";

/** The stream gathers no longer than this, however far away the replicas are. */
const GATHERING_MS = 1;
const GATHERED_BYTES = 32 * 1024;

/** Dependencies of {@linkcode GroupCommit}. */
export interface GroupCommitParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly setTimer: SetTimer;
  /** The end of what can be sent. */
  offset(): number;
  /** Sends every replica what it lacks. */
  send(): void;
}

/** Calls `send` once for each batch of the stream. */
export class GroupCommit {
  readonly #parts: GroupCommitParts;
  /** The end of the stream at the last send, and the time of that. */
  #sentOffset = 0;
  #sentMs = -Infinity;
  /** The offset that replicas have acknowledged; -1 while no reply waits for them. */
  #committedOffset = -1;
  #hasUnsent = false;
  /** `#sentOffset` when the timer was set; -1 while there is none. */
  #timedOffset = -1;

  constructor(parts: GroupCommitParts) {
    this.#parts = parts;
  }

  /** The stream has grown. */
  noteGrown(): void {
    const { clock, setTimer } = this.#parts;
    const nowMs = clock.monotonicMs();
    const offset = this.#parts.offset();
    this.#hasUnsent = this.#committedOffset < this.#sentOffset &&
      offset - this.#sentOffset < GATHERED_BYTES &&
      nowMs - this.#sentMs < GATHERING_MS;
    if (!this.#hasUnsent) {
      this.#sentOffset = offset;
      this.#sentMs = nowMs;
      this.#parts.send();
    } else if (this.#timedOffset < 0) {
      this.#timedOffset = this.#sentOffset;
      setTimer(this.#onTimer, GATHERING_MS);
    }
  }

  readonly #onTimer = (): void => {
    const isDue = this.#timedOffset === this.#sentOffset;
    this.#timedOffset = -1;
    if (!this.#hasUnsent) return;
    // The timer may be a little ahead of the clock.
    if (isDue) this.hurry();
    this.noteGrown();
  };

  /** Replies wait for replicas, which have the stream up to an offset; undefined if none waits. */
  noteCommitted(offset: number | undefined): void {
    this.#committedOffset = offset ?? -1;
    if (this.#hasUnsent) this.noteGrown();
  }

  /** The next bytes leave at once. */
  hurry(): void {
    this.#sentMs = -Infinity;
  }
}
