/**
 * The timetable of an open-loop load: requests are due at a fixed rate and go to the connections
 * in rotation. A latency counts from the time when its request was due, however late that was
 * sent, which avoids coordinated omission. Times are milliseconds since the start.
 */
export class Schedule {
  /** Requests in all. */
  readonly total: number;
  readonly #intervalMs: number = 0;
  /** For each connection, the number of the request that its next reply answers. */
  readonly #awaited: Int32Array;
  #nextDueMs = 0;
  #sent = 0;
  #answered = 0;

  constructor(perSecond: number, seconds: number, connections: number) {
    this.total = Math.ceil(perSecond * seconds);
    this.#intervalMs = 1000 / perSecond;
    this.#awaited = Int32Array.from({ length: connections }, (_, at) => at);
  }

  /** Whether every request has been answered. */
  get isComplete(): boolean {
    return this.#answered === this.total;
  }

  /** When the next request is due; infinite after the last. */
  get nextDueMs(): number {
    return this.#nextDueMs;
  }

  /** Counts the next request as sent, and returns its connection. */
  take(): number {
    const request = this.#sent++;
    this.#nextDueMs = this.#sent * this.#intervalMs;
    if (this.#sent === this.total) this.#nextDueMs = Infinity;
    return request % this.#awaited.length;
  }

  /**
   * Counts a reply on a connection, and returns when its request was due.
   * @throws {Error} if no request awaits it
   */
  answer(connection: number): number {
    const request = this.#awaited[connection];
    if (request >= this.#sent) throw new Error("a reply without a request");
    this.#awaited[connection] += this.#awaited.length;
    this.#answered++;
    return request * this.#intervalMs;
  }
}
