/** Exponential back-off: no pause after the first failure, then one that doubles up to a limit. */
export class Backoff {
  readonly #minMs: number;
  readonly #maxMs: number;
  #nextMs = 0;

  constructor(minMs: number, maxMs: number) {
    this.#minMs = minMs;
    this.#maxMs = maxMs;
  }

  /** Counts a failure; returns the milliseconds to wait before the next attempt. */
  fail(): number {
    const pauseMs = this.#nextMs;
    this.#nextMs = Math.min(Math.max(2 * pauseMs, this.#minMs), this.#maxMs);
    return pauseMs;
  }

  reset(): void {
    this.#nextMs = 0;
  }
}
