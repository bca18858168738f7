/** How quick the disk has been, which decides who waits for the next sync. */

/**
 * Under `always`: a disk that was this fast is waited for at once. Having another
 * thread wait, while commands go on, costs more than that.
 */
const AT_ONCE_MS_MAX = 1;
/** The same for a short sync on demand, which holds up clients that do not need it. */
const DEMANDED_AT_ONCE_MS_MAX = 0.5;
const DEMANDED_AT_ONCE_BYTES_MAX = 64 * 1024;
/** Writes do not wait for a sync on demand if the last was this quick: a kill would lose them. */
const BRIEF_MS_MAX = 10;

/** See the top of the file. */
export class SyncTimes {
  #lastMs = Infinity;
  /** About the least of the last few, since a busy machine makes single ones look slow. */
  #leastMs = Infinity;

  note(tookMs: number): void {
    this.#lastMs = tookMs;
    // A disk that has stalled is not trusted again until it has been quick in the background.
    this.#leastMs = tookMs < BRIEF_MS_MAX
      ? Math.min(tookMs, 2 * this.#leastMs || tookMs)
      : tookMs;
  }

  get isBrief(): boolean {
    return this.#lastMs < BRIEF_MS_MAX;
  }

  /** Whether the executing thread makes the next sync of `always` itself. */
  get allowsAtOnce(): boolean {
    return this.#lastMs < AT_ONCE_MS_MAX;
  }

  /** The same for a sync on demand of so many bytes. */
  allowsDemandedAtOnce(bytes: number): boolean {
    return this.#leastMs < DEMANDED_AT_ONCE_MS_MAX &&
      bytes <= DEMANDED_AT_ONCE_BYTES_MAX;
  }
}
