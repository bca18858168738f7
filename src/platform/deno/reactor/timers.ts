/** The timers of a reactor. Unlike those of the runtime, they fire without a pass of its loop. */

import { PriorityQueue } from "../../../base/priority_queue.ts";

interface Timer {
  readonly dueMs: number;
  /** Orders timers that are due together. */
  readonly serial: number;
  /** Undefined once it has fired or been cancelled. */
  callback: (() => void) | undefined;
}

function precedes(one: Timer, other: Timer): boolean {
  return one.dueMs < other.dueMs ||
    one.dueMs === other.dueMs && one.serial < other.serial;
}

/** A heap with lazy deletion: cancelled timers stay until they come first, or are the majority. */
export class Timers {
  /** When the first is due, on the monotonic clock. */
  nextMs: number = Infinity;
  #heap = new PriorityQueue(precedes);
  #serial = 0;
  #cancelledCount = 0;

  /** The timers that it holds, cancelled ones included. */
  get size(): number {
    return this.#heap.length;
  }

  /** Returns a function that cancels the timer. */
  add(dueMs: number, callback: () => void): () => void {
    const timer: Timer = { dueMs, serial: this.#serial++, callback };
    this.#heap.push(timer);
    this.nextMs = this.#heap.first.dueMs;
    return () => {
      if (timer.callback === undefined) return;
      timer.callback = undefined;
      if (2 * ++this.#cancelledCount > this.#heap.length) this.#compact();
      this.#findNext();
    };
  }

  /** Removes the first timer and calls it back. There must be one. */
  fire(): void {
    const timer = this.#heap.pop();
    const callback = timer.callback!;
    timer.callback = undefined;
    this.#findNext();
    callback();
  }

  #findNext(): void {
    const heap = this.#heap;
    while (heap.length > 0 && heap.first.callback === undefined) {
      heap.pop();
      this.#cancelledCount--;
    }
    this.nextMs = heap.length > 0 ? heap.first.dueMs : Infinity;
  }

  #compact(): void {
    const all = this.#heap;
    this.#heap = new PriorityQueue(precedes);
    this.#cancelledCount = 0;
    while (all.length > 0) {
      const timer = all.pop();
      if (timer.callback !== undefined) this.#heap.push(timer);
    }
  }
}
