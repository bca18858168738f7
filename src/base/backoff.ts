/** Exponential back-off: by default no pause after the first failure, then one that doubles up to a limit. */
export class Backoff {
  readonly #minMs: number;
  readonly #maxMs: number;
  readonly #firstMs: number;
  #nextMs: number;

  constructor(minMs: number, maxMs: number, firstMs = 0) {
    this.#nextMs = this.#firstMs = firstMs;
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
    this.#nextMs = this.#firstMs;
  }
}
