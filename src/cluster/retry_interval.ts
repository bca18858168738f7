/**
 * The time between requests of which only the latest counts. At a fixed interval no answer
 * would ever count once a round trip takes longer, so the interval backs off while answers
 * are late, as TCP's retransmission timeout does. Silence alone does not lengthen it.
 */

/** The longest interval, as a multiple of the shortest. */
const FACTOR_MAX = 16;

/** Doubles after a request during which a late answer came, and halves otherwise. */
export class RetryInterval {
  #factor = 1;
  #hasLateAnswer = false;

  /** The interval, given its shortest value. */
  ms(leastMs: number): number {
    return this.#factor * leastMs;
  }

  /** An answer to an earlier request has come. */
  noteLateAnswer(): void {
    this.#hasLateAnswer = true;
  }

  /** To be called with each request. */
  advance(): void {
    this.#factor = this.#hasLateAnswer
      ? Math.min(2 * this.#factor, FACTOR_MAX)
      : Math.max(this.#factor / 2, 1);
    this.#hasLateAnswer = false;
  }
}
