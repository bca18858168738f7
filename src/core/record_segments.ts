/**
 * The beginning of a record that is too long to hold in memory beside its value. It waits
 * in a temporary file, and the core pages it in, one segment at a time (asm/rdb/input.ts).
 */

import {
  type SpilledPiece,
  SpillFile,
  type SpillPlace,
} from "../base/spill_file.ts";
import type { Exports } from "../../wasm/exports.d.ts";

/** The core, as segments use it. */
interface SegmentCore {
  readonly x: Exports;
  readonly u8: Uint8Array;
  readonly dataView: DataView;
  readonly spillPlace: SpillPlace | undefined;
  pageIn: ((segment: number) => number) | undefined;
}

/** Segments that stay in the core: a decoder may hold the last two strings it has read. */
const RESIDENT_MAX = 3;

/** Segments of one record, each of which ends with a string. */
export class RecordSegments {
  readonly #core: SegmentCore;
  readonly #file: SpillFile;
  #segments: SpilledPiece[] = [];
  /** Why a segment could not be read back. */
  #failure: Error | undefined = undefined;
  /** Addresses in the core by index, the least recently used first. */
  readonly #resident = new Map<number, number>();

  constructor(core: SegmentCore) {
    this.#core = core;
    this.#file = new SpillFile(core.spillPlace);
  }

  get count(): number {
    return this.#segments.length;
  }

  /** Takes a copy of the next segment. */
  add(segment: Uint8Array): void {
    this.#segments.push(this.#file.add(segment));
  }

  /**
   * Lets the core read the segments while `read` runs, and forgets them afterwards. If the file
   * fails, the core's decoder stops as if memory had run out, and `failure` has the error.
   */
  lend<Result>(read: () => Result): Result {
    const core = this.#core;
    core.pageIn = (index) => this.#pageIn(index);
    try {
      return read();
    } finally {
      core.pageIn = undefined;
      this.clear();
    }
  }

  get failure(): Error | undefined {
    return this.#failure;
  }

  /** Forgets the segments, and removes their file. */
  clear(): void {
    for (const ptr of this.#resident.values()) this.#core.x.free(ptr);
    this.#resident.clear();
    this.#segments = [];
    this.#file.clear();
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
      const segment = this.#segments[index];
      const { length } = segment;
      ptr = core.x.alloc(4 + length) >>> 0;
      if (ptr === 0) return 0;
      core.dataView.setUint32(ptr, length, true);
      try {
        this.#file.read(segment, core.u8.subarray(ptr + 4, ptr + 4 + length));
      } catch (error) {
        // A throw would pass through the decoder, which could not free its value.
        this.#failure = error as Error;
        core.x.free(ptr);
        return 0;
      }
    }
    resident.set(index, ptr);
    return ptr;
  }
}
