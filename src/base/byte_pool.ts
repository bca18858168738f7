/**
 * A bump allocator for short-lived byte arrays. An array with a buffer of its own costs a
 * `malloc` and work for the garbage collector, which is more than a small command does.
 */

/** An array that lives long keeps its whole slab alive, so slabs are small. */
const SLAB_BYTES = 16 * 1024;
const POOLED_BYTES_MAX = SLAB_BYTES / 8;

let slab = new ArrayBuffer(SLAB_BYTES);
let usedBytes = 0;

/** A zeroed array, which may share its buffer with others. */
export function pooledBytes(length: number): Uint8Array<ArrayBuffer> {
  if (length > POOLED_BYTES_MAX) return new Uint8Array(length);
  if (usedBytes + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES);
    usedBytes = 0;
  }
  usedBytes += length;
  return new Uint8Array(slab, usedBytes - length, length);
}

/** Copying fewer bytes one by one is quicker than making a view of them. */
const LOOP_BYTES_MAX = 96;

/** Copies the bytes from `start` to `end`, and returns the place in `target` behind them. */
export function copyBytes(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): number {
  if (end - start > LOOP_BYTES_MAX) target.set(source.subarray(start, end), at);
  else for (let i = start; i < end; i++) target[at + i - start] = source[i];
  return at + end - start;
}
