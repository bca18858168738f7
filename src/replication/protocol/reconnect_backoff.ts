/**
 * How long a replica waits before it asks its master again. The first loss of a link is
 * retried at once. The pause grows while links keep ending early, and the more so the
 * more a new attempt costs the master and the less it is likely to help.
 */

import { Backoff } from "../../base/backoff.ts";

/** How an attempt that the master had accepted came to its end. */
export interface LinkEnd {
  /** The connection broke or timed out; otherwise one side gave up for a reason. */
  readonly isBroken: boolean;
  readonly isFullSync: boolean;
  /** A snapshot was still arriving, or a partial resync had advanced the offset. */
  readonly wasAdvancing: boolean;
  /** How long the link was up; 0 if it never was. */
  readonly upMs: number;
}

/** A link that was up for so long ends a series of failures. */
const STABLE_MS = 60_000;
/** Added to the pause for each ordinary loss in a row. */
const LOSS_STEP_MS = 2;
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 1000;
const FULL_SYNC_PAUSE_MS_MAX = 60_000;

/** The failures in a row with one master, and the time of the next attempt. */
export class ReconnectBackoff {
  readonly #failures = new Backoff(PAUSE_MS_MIN, PAUSE_MS_MAX);
  readonly #failedFullSyncs = new Backoff(PAUSE_MS_MIN, FULL_SYNC_PAUSE_MS_MAX);
  #lossCount = 0;
  #master = "";
  /** No attempt begins before this time of the monotonic clock. */
  dueMs = -Infinity;

  /** Failures with another master do not delay the link to this one. */
  useMaster(host: string, port: number): void {
    const master = `${host} ${port}`;
    if (master !== this.#master) this.#reset();
    this.#master = master;
  }

  noteEnd(end: LinkEnd, nowMs: number): void {
    if (end.upMs >= STABLE_MS) this.#reset();
    this.dueMs = nowMs + this.#pauseMs(end);
  }

  #pauseMs({ isBroken, isFullSync, wasAdvancing }: LinkEnd): number {
    if (isFullSync && !isBroken) return this.#failedFullSyncs.fail();
    const isOrdinary = wasAdvancing || (isBroken && !isFullSync);
    return isOrdinary
      ? Math.min(LOSS_STEP_MS * this.#lossCount++, PAUSE_MS_MAX)
      : this.#failures.fail();
  }

  #reset(): void {
    this.#failures.reset();
    this.#failedFullSyncs.reset();
    this.#lossCount = 0;
    this.dueMs = -Infinity;
  }
}
