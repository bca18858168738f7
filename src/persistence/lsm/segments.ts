/** The memory of the secondary cache (docs/internals/decisions/0069-secondary-block-cache.md). */

import type { ReleasePages } from "../../base/interfaces.ts";

/** A piece of memory whose pages become resident when they are written. */
export interface Segment {
  readonly bytes: Uint8Array;
  readonly words: Uint32Array;
  /** The end of the part that is in use. */
  end: number;
}

/**
 * Allocates segments of one size, and returns their memory without a garbage collection.
 *
 * With `madvise`, a segment is a growable `SharedArrayBuffer`: that starts on a page, and
 * its size does not make V8 collect more often. Otherwise it is a resizable
 * `ArrayBuffer`, whose pages V8 returns when it shrinks.
 */
export class SegmentAllocator {
  readonly segmentBytes: number;
  readonly #releasePages: ReleasePages | undefined;
  /** Shared segments whose pages have been released. */
  readonly #free: Segment[] = [];

  /** @param segmentBytes a multiple of 8, and of 64 KiB for `madvise` */
  constructor(segmentBytes: number, releasePages?: ReleasePages) {
    this.segmentBytes = segmentBytes;
    this.#releasePages = releasePages;
  }

  /** Undefined if the system has no memory. */
  allocate(): Segment | undefined {
    if (this.#free.length > 0) return this.#free.pop();
    const size = this.segmentBytes;
    try {
      const buffer = this.#releasePages === undefined
        ? new ArrayBuffer(size, { maxByteLength: size })
        : new SharedArrayBuffer(size, { maxByteLength: size });
      const bytes = new Uint8Array(buffer, 0, size);
      return { bytes, words: new Uint32Array(buffer, 0, size / 4), end: 0 };
    } catch (error) {
      if (error instanceof RangeError) return undefined;
      throw error;
    }
  }

  release(segment: Segment): void {
    const bytes = segment.bytes as Uint8Array<ArrayBuffer>;
    if (this.#releasePages === undefined) return bytes.buffer.resize(0);
    this.#releasePages(bytes);
    this.#free.push(segment);
  }
}
