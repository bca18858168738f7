/** Exponential backoff that forgets: each recent failure doubles a wait. */

/** A failure counts for so many times T: two minutes by default. */
const MEMORY = 240;

/** The times of the latest failures of one kind. */
export class RecentFailures {
  readonly #doublingsMax: number;
  /** Oldest first. */
  #timesMs: readonly number[] = [];

  constructor(doublingsMax: number) {
    this.#doublingsMax = doublingsMax;
  }

  note(nowMs: number): void {
    this.#timesMs = [...this.#timesMs, nowMs].slice(-this.#doublingsMax);
  }

  /** 0 without a recent failure, and then T, 3 T, 7 T and so on. */
  delayMs(failoverMs: number, nowMs: number): number {
    const sinceMs = nowMs - MEMORY * failoverMs;
    const count = this.#timesMs.filter((ms) => ms > sinceMs).length;
    return (2 ** count - 1) * failoverMs;
  }
}
