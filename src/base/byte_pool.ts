/**
 * Short-lived byte arrays, from a bump allocator or from free lists. An array with a buffer of its
 * own costs a `malloc` and work for the garbage collector, which is more than a small command does.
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

/** Borrowed arrays have a power of two of bytes, between these. Longer ones are kept weakly. */
const BORROWED_BITS_MIN = 7;
const BORROWED_BITS_MAX = 15;
const RETURNED_BYTES_MAX = 512 * 1024;

/** The arrays that were given back, by the logarithm of their length. */
const returned: Uint8Array[][] = Array.from(
  { length: BORROWED_BITS_MAX + 1 },
  () => [],
);
let returnedBytes = 0;

/** Long arrays that were given back. They serve again until the garbage collector takes them. */
const returnedLong: WeakRef<Uint8Array>[] = [];
const LONG_BYTES_MIN = 256 * 1024;
const LONG_COUNT_MAX = 16;

function borrowLong(length: number): Uint8Array {
  const at = length < LONG_BYTES_MIN ? -1 : returnedLong.findIndex((one) => {
    const bytes = one.deref()?.length ?? 0;
    return bytes >= length && bytes < 2 * length;
  });
  return at < 0
    ? new Uint8Array(length)
    : returnedLong.splice(at, 1)[0].deref()!;
}

function bitsFor(length: number): number {
  return Math.max(BORROWED_BITS_MIN, 32 - Math.clz32(length - 1));
}

/**
 * An array of at least `length` bytes, which are not zeroed. Megabytes of new arrays per second
 * would make V8 collect its whole heap again and again.
 */
export function borrowBytes(length: number): Uint8Array {
  if (length > 1 << BORROWED_BITS_MAX) return borrowLong(length);
  const bits = bitsFor(Math.max(length, 1));
  const bytes = returned[bits].pop();
  if (bytes === undefined) return new Uint8Array(1 << bits);
  returnedBytes -= bytes.length;
  return bytes;
}

/** Takes back a borrowed array that nothing refers to any more. This need not be called. */
export function returnBytes(bytes: Uint8Array): void {
  const { length } = bytes;
  if (length >= LONG_BYTES_MIN) {
    if (returnedLong.push(new WeakRef(bytes)) > LONG_COUNT_MAX) {
      returnedLong.shift();
    }
    return;
  }
  const isKept = length <= 1 << BORROWED_BITS_MAX &&
    returnedBytes + length <= RETURNED_BYTES_MAX;
  if (!isKept) return;
  returned[bitsFor(length)].push(bytes);
  returnedBytes += length;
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
