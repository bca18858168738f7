/**
 * Reads of files that tell the page cache from the device
 * (docs/internals/decisions/0064-reads-that-do-not-block.md). A file is mapped only so that
 * `mincore` can be asked about it: its pages can be neither read nor run.
 */

import { pointerTo, sizeOf } from "./_socket_calls.ts";

/** The flag with which `preadv2` fails instead of waiting for a device. */
const RWF_NOWAIT = 8;
/** The advice with which a read brings no more than its own bytes into the page cache. */
const POSIX_FADV_RANDOM = 1;
/** The advice with which the kernel starts to read a range. */
const POSIX_FADV_WILLNEED = 3;
const PROT_NONE = 0;
const MAP_SHARED = 1;
const MAP_FAILED = -1n;
const BUFFER_BYTES = 64 * 1024;

export const PAGE_CACHE_SYMBOLS = {
  preadv2: {
    parameters: ["i32", "pointer", "i32", "i64", "i32"],
    result: "i32",
  },
  posix_fadvise: { parameters: ["i32", "i64", "i64", "i32"], result: "i32" },
  getpagesize: { parameters: [], result: "i32" },
  mmap: {
    parameters: ["pointer", "usize", "i32", "i32", "i32", "i64"],
    result: "i64",
  },
  munmap: { parameters: ["u64", "usize"], result: "i32" },
  mincore: { parameters: ["u64", "usize", "pointer"], result: "i32" },
} as const;

type Symbols = Deno.DynamicLibrary<typeof PAGE_CACHE_SYMBOLS>["symbols"];

/** The part of the page cache that belongs to one open file. */
export interface CachedFile {
  /** Whether `has` can tell. */
  readonly isMapped: boolean;
  readonly sizeBytes: number;
  /** False if the first bytes of a range, at least, need the device. It starts no read. */
  has(offset: number, length: number): boolean;
  /** Fills bytes of `target` without waiting, or returns false. Then the device has begun to read them. */
  read(target: Uint8Array, at: number, length: number, offset: number): boolean;
  /** Has the device begin to read a range into the page cache. */
  fill(offset: number, length: number): void;
  /** To be called before the file is closed. */
  close(): void;
}

/** Prepares a file that no longer grows for reads at random. */
export type OpenCached = (descriptor: number, sizeBytes: number) => CachedFile;

/** Needs the FFI permission. The kernel writes only to private buffers, whose addresses are taken here. */
export function bindPageCache(libc: Symbols): OpenCached {
  const pageBytes = libc.getpagesize();
  const buffer = new Uint8Array(BUFFER_BYTES);
  // A little-endian `struct iovec`: u64 address, u64 length.
  const vector = new Uint32Array(4);
  const vectorAt = pointerTo(vector);
  new BigUint64Array(vector.buffer)[0] = Deno.UnsafePointer.value(
    pointerTo(buffer),
  );
  const residence = new Uint8Array(BUFFER_BYTES / pageBytes);
  const residenceAt = pointerTo(residence);

  return class File implements CachedFile {
    readonly #descriptor: number;
    readonly sizeBytes: number;
    /** The address of the mapping; 0 if there is none. */
    #address = 0;

    static readonly open: OpenCached = (descriptor, sizeBytes) =>
      new File(descriptor, sizeBytes);

    private constructor(descriptor: number, sizeBytes: number) {
      this.#descriptor = descriptor;
      this.sizeBytes = sizeBytes;
      libc.posix_fadvise(descriptor, 0n, 0n, POSIX_FADV_RANDOM);
      const size = BigInt(sizeBytes);
      const at = libc.mmap(null, size, PROT_NONE, MAP_SHARED, descriptor, 0n);
      if (at !== MAP_FAILED) this.#address = Number(at);
    }

    get isMapped(): boolean {
      return this.#address !== 0;
    }

    has(offset: number, length: number): boolean {
      const isInside = offset >= 0 && length >= 1 &&
        offset + length <= this.sizeBytes;
      if (!this.isMapped || !isInside) return true;
      const skipped = offset % pageBytes;
      const bytes = Math.min(skipped + length, BUFFER_BYTES);
      // The runtime also takes a number, but V8 would deoptimize this function for it again and again.
      const address = BigInt(this.#address + offset - skipped);
      if (libc.mincore(address, sizeOf(bytes), residenceAt) !== 0) {
        // A filter of system calls forbids it.
        this.close();
        return true;
      }
      for (let page = 0; page * pageBytes < bytes; page++) {
        if ((residence[page] & 1) === 0) return false;
      }
      return true;
    }

    read(
      target: Uint8Array,
      at: number,
      length: number,
      offset: number,
    ): boolean {
      const file = this.#descriptor;
      for (let done = 0; done < length;) {
        vector[2] = Math.min(length - done, BUFFER_BYTES);
        const from = BigInt(offset + done);
        const count = libc.preadv2(file, vectorAt, 1, from, RWF_NOWAIT);
        if (count <= 0) return false;
        target.set(buffer.subarray(0, count), at + done);
        done += count;
      }
      return true;
    }

    fill(offset: number, length: number): void {
      const [from, bytes] = [BigInt(offset), BigInt(length)];
      libc.posix_fadvise(this.#descriptor, from, bytes, POSIX_FADV_WILLNEED);
    }

    close(): void {
      if (!this.isMapped) return;
      libc.munmap(BigInt(this.#address), BigInt(this.sizeBytes));
      this.#address = 0;
    }
  }.open;
}
