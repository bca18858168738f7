/** How quick the disk has been, which decides who waits for the next sync. */

/**
 * A disk that was this fast is waited for at once. Having another thread wait, while
 * commands go on, costs more than that.
 */
const AT_ONCE_MS_MAX = 1;
/** A sync on demand holds up clients that do not need it, so it must be short, and they few. */
const DEMANDED_BYTES_MAX = 64 * 1024;
const DEMANDED_COMMANDS_MAX = 16;
/** The least time is forgotten by this factor with each sync. */
const GROWTH = 1.25;
/** A sync that takes longer than this is a stall. */
const BRIEF_MS_MAX = 10;

/** Decides from recent fsync times whether the next may block the thread. */
export class SyncTimes {
  #lastMs = Infinity;
  /** About the least of the last few, since a busy machine makes single ones look slow. */
  #leastMs = Infinity;
  /** As of the last sync on demand. */
  #commandCount = 0;

  note(tookMs: number): void {
    this.#lastMs = tookMs;
    // A disk that has stalled is not trusted again until it has been quick in the background.
    this.#leastMs = tookMs < BRIEF_MS_MAX
      ? Math.min(tookMs, GROWTH * this.#leastMs || tookMs)
      : tookMs;
  }

  /** Whether the executing thread makes the next sync of `always` itself. */
  get allowsAtOnce(): boolean {
    return this.#lastMs < AT_ONCE_MS_MAX;
  }

  /**
   * The same for a sync on demand of so many bytes.
   * @param commandCount the commands that the server has executed since it started
   */
  allowsDemandedAtOnce(bytes: number, commandCount: number): boolean {
    const isQuiet = commandCount - this.#commandCount <= DEMANDED_COMMANDS_MAX;
    this.#commandCount = commandCount;
    return isQuiet && this.#leastMs < AT_ONCE_MS_MAX &&
      bytes <= DEMANDED_BYTES_MAX;
  }
}
