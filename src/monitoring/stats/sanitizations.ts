/**
 * `dump_payload_sanitizations`. The core validates every packed value that it loads, and
 * counts them all. As in Redis, INFO reports those that `sanitize-dump-payload` asks for.
 */

/** The validations that `sanitize-dump-payload` has asked for. */
export class Sanitizations {
  #count = 0;
  /** The core's count when the option became `yes`; undefined while it has another value. */
  #allSince: number | undefined = undefined;

  /** @param verified the core's count of all validations */
  count(verified: number): number {
    return this.#count + verified - (this.#allSince ?? verified);
  }

  /** Begins or ceases to count every validation. */
  configure(countsAll: boolean, verified: number): void {
    this.#count = this.count(verified);
    this.#allSince = countsAll ? verified : undefined;
  }

  /** Counts the validations of a client's payload. */
  add(count: number): void {
    this.#count += count;
  }

  /** To be called when the core's count is reset. */
  reset(): void {
    this.#count = 0;
    if (this.#allSince !== undefined) this.#allSince = 0;
  }
}
