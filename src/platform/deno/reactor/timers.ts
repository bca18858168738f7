/** The timers of a reactor. Unlike those of the runtime, they fire without a pass of its loop. */

interface Timer {
  readonly dueMs: number;
  readonly callback: () => void;
}

/** Timers in the order in which they are due. They are few, so they are a sorted array. */
export class Timers {
  /** When the first is due, on the monotonic clock. */
  nextMs: number = Infinity;
  readonly #timers: Timer[] = [];

  /** Returns a function that cancels the timer. */
  add(dueMs: number, callback: () => void): () => void {
    const timers = this.#timers;
    const timer = { dueMs, callback };
    let at = timers.length;
    for (; at > 0 && timers[at - 1].dueMs > dueMs; at--) {
      timers[at] = timers[at - 1];
    }
    timers[at] = timer;
    this.nextMs = timers[0].dueMs;
    return () => {
      const index = timers.indexOf(timer);
      if (index >= 0) timers.splice(index, 1);
      this.nextMs = timers[0]?.dueMs ?? Infinity;
    };
  }

  /** Removes the first timer and calls it back. There must be one. */
  fire(): void {
    const { callback } = this.#timers.shift()!;
    this.nextMs = this.#timers[0]?.dueMs ?? Infinity;
    callback();
  }
}
