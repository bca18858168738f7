/**
 * The beginning of a record that is too long for the core's heap to hold beside its
 * value. It waits in JavaScript's memory, and the core pages it in, one segment at a
 * time (asm/rdb/input.ts).
 */

import type { Core } from "../../core/mod.ts";

/** Segments that stay in the core: a decoder may hold the last two strings it has read. */
const RESIDENT_MAX = 3;

/** Segments of one record, each of which ends with a string. */
export class RecordSegments {
  readonly #core: Core;
  #segments: Uint8Array<ArrayBuffer>[] = [];
  /** Addresses in the core by index, the least recently used first. */
  readonly #resident = new Map<number, number>();

  constructor(core: Core) {
    this.#core = core;
  }

  get count(): number {
    return this.#segments.length;
  }

  /** Copies the next segment out of the core. */
  add(ptr: number, length: number): void {
    this.#segments.push(this.#core.bytes(ptr, length));
  }

  /** Lets the core read the segments while `read` runs, and forgets them afterwards. */
  lend<Result>(read: () => Result): Result {
    const core = this.#core;
    core.pageIn = (index) => this.#pageIn(index);
    try {
      return read();
    } finally {
      core.pageIn = undefined;
      for (const ptr of this.#resident.values()) core.x.free(ptr);
      this.#resident.clear();
      this.#segments = [];
    }
  }

  /** Puts a segment into the core, with its length before it; 0 when out of memory. */
  #pageIn(index: number): number {
    const core = this.#core;
    const resident = this.#resident;
    let ptr = resident.get(index);
    resident.delete(index);
    if (ptr === undefined) {
      if (resident.size === RESIDENT_MAX) {
        const [[oldest, oldestPtr]] = resident;
        core.x.free(oldestPtr);
        resident.delete(oldest);
      }
      const bytes = this.#segments[index];
      ptr = core.x.alloc(4 + bytes.length) >>> 0;
      if (ptr === 0) return 0;
      core.dataView.setUint32(ptr, bytes.length, true);
      core.u8.set(bytes, ptr + 4);
    }
    resident.set(index, ptr);
    return ptr;
  }
}
