/**
 * Room in V8's heap, which ends the process when it is full. Data are in the
 * core's memory; but subscriptions, watched keys, compiled scripts and the like
 * are JavaScript's, and so are the lists that a handler makes of very many
 * arguments. Whatever may take much of the heap announces it here first.
 */

import type { Clock } from "../../base/interfaces.ts";
import {
  HEAP_LOOK_BYTES,
  HEAP_RETRY_MS,
  HEAP_SHARE,
  YOUNG_HEAP_BYTES,
} from "../../base/limits.ts";

/** Figures of V8's heap. */
export interface Heap {
  heapLimitBytes(): number;
  heapUsedBytes(): number;
  readonly objectBytes?: (() => number) | undefined;
  collectGarbage(): void;
}

export class HeapRoom {
  readonly #heap: Heap;
  readonly #clock: Clock;
  /** Bytes that may be taken before the heap is looked at again. */
  #leftBytes = 0;
  /** Until then there is no use in looking: it costs a collection each time. */
  #isFullUntilMs = -Infinity;

  constructor(heap: Heap, clock: Clock) {
    this.#heap = heap;
    this.#clock = clock;
  }

  /** Bytes that may still be taken. Collects garbage if they are fewer than wanted. */
  bytes(wantedBytes: number): number {
    const heap = this.#heap;
    const limit = (heap.heapLimitBytes() - YOUNG_HEAP_BYTES) * HEAP_SHARE;
    const room = limit - heap.heapUsedBytes();
    if (room >= wantedBytes) return room;
    heap.collectGarbage();
    return limit - heap.heapUsedBytes();
  }

  /** `take` from the room that is known without another look at the heap. */
  takeKnown(bytes: number): boolean {
    if (bytes > this.#leftBytes) return false;
    this.#leftBytes -= bytes;
    return true;
  }

  /**
   * Announces that so many bytes are about to be taken, an estimate from above;
   * false if there is no room for them.
   */
  take(bytes: number): boolean {
    if (this.takeKnown(bytes)) return true;
    if (this.#clock.monotonicMs() < this.#isFullUntilMs) return false;
    const room = this.bytes(bytes) - bytes;
    this.#leftBytes = Math.max(0, Math.min(room, HEAP_LOOK_BYTES));
    if (room >= 0) return true;
    this.#isFullUntilMs = this.#clock.monotonicMs() + HEAP_RETRY_MS;
    return false;
  }
}
