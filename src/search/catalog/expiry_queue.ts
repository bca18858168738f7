/** The times at which indexed keys, or their indexed fields, expire. */

import { EXPIRING_KEYS_MAX } from "./limits.ts";

/** The memory of a key in the map and the heap, besides its name. */
const ENTRY_BYTES = 112;

type Entry = readonly [key: string, dueMs: number];

/** A binary min-heap with lazy deletion: an entry is stale if the map has another time. */
export class ExpiryQueue {
  /** An estimate of its memory. */
  bytes = 0;
  readonly #times = new Map<string, number>();
  #heap: Entry[] = [];

  entries(): Entry[] {
    return [...this.#times];
  }

  /** `Infinity` removes the key. A full queue takes no new keys. */
  set(key: string, dueMs: number): void {
    const times = this.#times;
    if (dueMs === Infinity && times.size === 0) return;
    const oldMs = times.get(key) ?? Infinity;
    if (oldMs === dueMs) return;
    if (oldMs === Infinity && times.size >= EXPIRING_KEYS_MAX) return;
    if (oldMs === Infinity) this.bytes += ENTRY_BYTES + key.length;
    if (dueMs === Infinity) {
      this.bytes -= ENTRY_BYTES + key.length;
      times.delete(key);
    } else {
      times.set(key, dueMs);
      this.#push([key, dueMs]);
    }
    if (this.#heap.length <= 2 * times.size) return;
    this.#heap = [];
    for (const entry of times) this.#push(entry);
  }

  /** The key with the earliest time, if that is before `nowMs`. It stays until it is `set`. */
  due(nowMs: number): string | undefined {
    while (this.#heap.length > 0 && this.#heap[0][1] < nowMs) {
      const [key, dueMs] = this.#heap[0];
      if (this.#times.get(key) === dueMs) return key;
      this.#pop();
    }
    return undefined;
  }

  #push(entry: Entry): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0 && heap[(at - 1) >> 1][1] > entry[1]) {
      heap[at] = heap[(at - 1) >> 1];
      at = (at - 1) >> 1;
    }
    heap[at] = entry;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop()!;
    if (heap.length === 0) return;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && heap[child + 1][1] < heap[child][1]) {
        child++;
      }
      if (heap[child][1] >= last[1]) break;
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = last;
  }
}
