/**
 * Decides when a master sends its stream. A write to a socket costs more than dozens of
 * commands, so the stream gathers for a moment after each. But replies that wait for
 * replicas must not wait for a timer too: then it gathers only while an acknowledgement is
 * outstanding, and after that while further writes are already waiting (group commit).
 */

import { defer } from "../../base/defer.ts";
import type { Clock } from "../../base/interfaces.ts";
import type { SetTimer, Yield } from "../../base/platform.ts";

/** The stream gathers no longer than this after a send or an acknowledgement. */
const GATHERING_MS = 1;
const GATHERED_BYTES = 32 * 1024;

/** Dependencies of {@linkcode GroupCommit}. */
export interface GroupCommitParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly setTimer: SetTimer;
  readonly afterWaitingEvents: Yield;
  /** The end of what can be sent. */
  offset(): number;
  /** Sends every replica what it lacks. */
  send(): void;
}

/** Calls `send` once for each batch of the stream. */
export class GroupCommit {
  readonly #parts: GroupCommitParts;
  /** The end of the stream at the last send. */
  #sentOffset = 0;
  /** Until when the stream may gather. */
  #dueMs = -Infinity;
  /** The offset that replicas have acknowledged; -1 while no reply waits for them. */
  #committedOffset = -1;
  #hasUnsent = false;
  /** `#sentOffset` when the timer was set; -1 while there is none. */
  #timedOffset = -1;
  /** The end of the stream when the waiting clients were given a round; -1 outside of one. */
  #yieldedOffset = -1;
  /** Schedules the write of the log that waits for this batch. */
  #commitLog: (() => void) | undefined = undefined;

  constructor(parts: GroupCommitParts) {
    this.#parts = parts;
  }

  /** The stream has grown. */
  noteGrown(): void {
    if (this.#gathers()) return;
    const commitLog = this.#commitLog;
    if (commitLog !== undefined) {
      // The log gets the batch before the replicas do.
      this.#commitLog = undefined;
      this.hurry();
      commitLog();
      return defer(this.#sendUnsent);
    }
    this.#hasUnsent = false;
    this.#sentOffset = this.#parts.offset();
    this.#dueMs = this.#parts.clock.monotonicMs() + GATHERING_MS;
    this.#parts.send();
  }

  /**
   * Whether the log's write can wait for the end of the batch, because its replies wait
   * for that anyway. If so, `commitLog` is called then.
   */
  readonly postpone = (commitLog: () => void): boolean => {
    if (this.#committedOffset < 0 || !this.#gathers()) return false;
    this.#commitLog = commitLog;
    return true;
  };

  /** Whether the batch stays open. If so, a timer or the end of a round looks at it again. */
  #gathers(): boolean {
    const parts = this.#parts;
    const isYielding = this.#yieldedOffset >= 0;
    const mayWait = (isYielding || this.#committedOffset < this.#sentOffset) &&
      parts.offset() - this.#sentOffset < GATHERED_BYTES &&
      parts.clock.monotonicMs() < this.#dueMs;
    if (!mayWait) return false;
    this.#hasUnsent = true;
    if (!isYielding && this.#timedOffset < 0) {
      this.#timedOffset = this.#sentOffset;
      parts.setTimer(this.#onTimer, GATHERING_MS);
    }
    return true;
  }

  readonly #sendUnsent = (): void => {
    if (this.#hasUnsent) this.noteGrown();
  };

  readonly #onTimer = (): void => {
    const isDue = this.#timedOffset === this.#sentOffset;
    this.#timedOffset = -1;
    if (!this.#hasUnsent || this.#yieldedOffset >= 0) return;
    // The timer may be a little ahead of the clock.
    if (isDue) this.hurry();
    this.noteGrown();
  };

  /**
   * Replies wait for replicas, which have the stream up to an offset; undefined if none waits.
   * @param waitingCount the connections whose replies have waited until now
   */
  noteCommitted(offset: number | undefined, waitingCount = 0): void {
    const wasOutstanding = this.#committedOffset < this.#sentOffset;
    this.#committedOffset = offset ?? -1;
    const isAcknowledged = wasOutstanding &&
      this.#committedOffset >= this.#sentOffset;
    if (isAcknowledged && waitingCount > 1) {
      // The next writes of the released clients join those that have gathered.
      this.#dueMs = this.#parts.clock.monotonicMs() + GATHERING_MS;
      if (this.#yieldedOffset < 0) this.#yield();
    }
    this.#sendUnsent();
  }

  #yield(): void {
    this.#yieldedOffset = this.#parts.offset();
    this.#parts.afterWaitingEvents(this.#afterRound);
  }

  readonly #afterRound = (): void => {
    const hasGrown = this.#parts.offset() > this.#yieldedOffset;
    if (hasGrown && this.#hasUnsent) return this.#yield();
    this.#yieldedOffset = -1;
    this.#sendUnsent();
  };

  /** The next bytes leave at once. */
  hurry(): void {
    this.#dueMs = -Infinity;
  }
}
