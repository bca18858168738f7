/** Shares the event loop between a database and its application. */

/** Calls are answered in microtasks for so long; then timers and sockets get a turn. */
const SLICE_MS = 4;
/** Between two looks whether the process may end. */
const HOLD_MS = 20;

/**
 * A call needs no event, so a loop of calls would starve all timers, the server's cron
 * included. And a call that waits has no socket that would keep the process alive.
 */
export class Pacer {
  /** Calls and connections for which the process must stay alive. */
  busyCount = 0;
  /** The time of the first call in this iteration of the event loop, if there was one. */
  #startMs: number | undefined = undefined;
  #nextTurn: PromiseWithResolvers<void> | undefined = undefined;
  #hold: ReturnType<typeof setInterval> | undefined = undefined;

  /** To be awaited before anything is sent. */
  readonly pace = (): Promise<void> | undefined => {
    const nowMs = performance.now();
    if (this.#startMs === undefined) {
      this.#startMs = nowMs;
      setImmediate(this.#endTurn);
    }
    if (nowMs - this.#startMs < SLICE_MS) return undefined;
    return (this.#nextTurn ??= Promise.withResolvers()).promise;
  };

  /** Keeps the process alive until some work has ended. */
  async during<Result>(work: Promise<Result>): Promise<Result> {
    this.busyCount++;
    this.pace();
    try {
      return await work;
    } finally {
      this.busyCount--;
      this.#checkHold();
    }
  }

  readonly #endTurn = (): void => {
    this.#startMs = undefined;
    this.#nextTurn?.resolve();
    this.#nextTurn = undefined;
    this.#checkHold();
  };

  readonly #checkHold = (): void => {
    if (this.busyCount > 0) {
      this.#hold ??= setInterval(this.#checkHold, HOLD_MS);
    } else {
      clearInterval(this.#hold);
      this.#hold = undefined;
    }
  };
}
