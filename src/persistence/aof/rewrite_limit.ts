/**
 * How soon a rewrite that fails again and again is tried once more on the
 * server's own account: after three failures in a row a minute later, then two,
 * four and so on, an hour at most.
 */

const FAILURES_FREE = 3;
const MINUTE_MS = 60_000;
const MINUTES_MAX = 60;

/** The back-off of automatic rewrites that keep failing. */
export class RewriteLimit {
  failures = 0;
  #delayMinutes = 0;
  #nextMs = 0;

  /**
   * Whether a rewrite must wait; where it must, starts the waiting time, and
   * says so by `onLimit`.
   */
  isLimited(nowMs: number, onLimit: (minutes: number) => void): boolean {
    if (this.failures < FAILURES_FREE) {
      this.#delayMinutes = 0;
      this.#nextMs = 0;
      return false;
    }
    if (this.#nextMs !== 0) {
      // More than the delay is left only if the clock was set back.
      const leftMs = this.#nextMs - nowMs;
      if (leftMs > 0 && leftMs <= this.#delayMinutes * MINUTE_MS) return true;
      this.#nextMs = 0;
      return false;
    }
    this.#delayMinutes = Math.min(
      MINUTES_MAX,
      Math.max(1, this.#delayMinutes * 2),
    );
    this.#nextMs = nowMs + this.#delayMinutes * MINUTE_MS;
    onLimit(this.#delayMinutes);
    return true;
  }
}
