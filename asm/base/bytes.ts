/**
 * Byte strings: compare, copy, search.
 *
 * None of these reads outside `[ptr, ptr + length)`: a block may end where the
 * memory ends. Lengths are compared rather than ends, because `ptr + length`
 * may come close to 4 GiB.
 */

/** Copies below this are done with plain loads; a bulk copy is a call out. */
const BULK_COPY_BYTES: u32 = 128;

/** Copies `length` bytes; the two ranges must not overlap. */
// @ts-ignore: decorator
@inline
export function bytesCopy(target: u32, source: u32, length: u32): void {
  if (length >= BULK_COPY_BYTES) bytesMove(target, source, length);
  else copySmall(target, source, length);
}

/** Up to this length, libc copies with vector instructions rather than `rep movsb`. */
const VECTOR_COPY_BYTES: u32 = 2048;

/**
 * `memory.copy` for bytes that may be many. The two ranges may overlap.
 *
 * On AMD's Zen 3, `rep movsb` is 5 to 15 times slower if the target is 1 to 31 bytes
 * ahead of the source within a page. That is common here, since large blocks are aligned
 * and their headers are short, so such a copy is made in pieces.
 */
export function bytesMove(target: u32, source: u32, length: u32): void {
  const distance = target - source;
  if (((distance - 1) & 4095) < 31 && distance >= length) {
    for (; length > VECTOR_COPY_BYTES; length -= VECTOR_COPY_BYTES) {
      memory.copy(target, source, VECTOR_COPY_BYTES);
      target += VECTOR_COPY_BYTES;
      source += VECTOR_COPY_BYTES;
    }
  }
  memory.copy(target, source, length);
}

/** Up to 127 bytes; the last load overlaps the one before it. */
function copySmall(target: u32, source: u32, length: u32): void {
  if (length >= 16) {
    const last = length - 16;
    for (let i: u32 = 0; i < last; i += 16) {
      v128.store(target + i, v128.load(source + i));
    }
    v128.store(target + last, v128.load(source + last));
  } else if (length >= 8) {
    const last = length - 8;
    const tail = load<u64>(source + last);
    store<u64>(target, load<u64>(source));
    store<u64>(target + last, tail);
  } else if (length >= 4) {
    const last = length - 4;
    const tail = load<u32>(source + last);
    store<u32>(target, load<u32>(source));
    store<u32>(target + last, tail);
  } else if (length != 0) {
    const middle = load<u8>(source + (length >> 1));
    const tail = load<u8>(source + length - 1);
    store<u8>(target, load<u8>(source));
    store<u8>(target + (length >> 1), middle);
    store<u8>(target + length - 1, tail);
  }
}

/** Whether two strings of the same length hold the same bytes. */
export function bytesEqual(a: u32, b: u32, length: u32): bool {
  if (length >= 16) {
    const last = length - 16;
    for (let i: u32 = 0; i < last; i += 16) {
      if (v128.any_true(v128.xor(v128.load(a + i), v128.load(b + i)))) {
        return false;
      }
    }
    return !v128.any_true(
      v128.xor(v128.load(a + last), v128.load(b + last)),
    );
  }
  if (length >= 8) {
    const last = length - 8;
    return (load<u64>(a) ^ load<u64>(b) |
      load<u64>(a + last) ^ load<u64>(b + last)) == 0;
  }
  if (length >= 4) {
    const last = length - 4;
    return (load<u32>(a) ^ load<u32>(b) |
      load<u32>(a + last) ^ load<u32>(b + last)) == 0;
  }
  if (length == 0) return true;
  const half = length >> 1;
  const last = length - 1;
  return (load<u8>(a) ^ load<u8>(b) | load<u8>(a + half) ^ load<u8>(b + half) |
    load<u8>(a + last) ^ load<u8>(b + last)) == 0;
}

/** Order of two strings as memcmp sees it, shorter first on a tie: -1, 0, 1. */
export function bytesCompare(a: u32, aLength: u32, b: u32, bLength: u32): i32 {
  const common = aLength < bLength ? aLength : bLength;
  let i: u32 = 0;
  while (common - i >= 8) {
    const left = load<u64>(a + i);
    const right = load<u64>(b + i);
    if (left != right) {
      return bswap<u64>(left) < bswap<u64>(right) ? -1 : 1;
    }
    i += 8;
  }
  for (; i < common; i++) {
    const left = load<u8>(a + i);
    const right = load<u8>(b + i);
    if (left != right) return left < right ? -1 : 1;
  }
  if (aLength == bLength) return 0;
  return aLength < bLength ? -1 : 1;
}

/** A byte in lower case, by the C locale: only A-Z change. */
// @ts-ignore: decorator
@inline
export function lowerByte(byte: u32): u32 {
  return byte - 65 < 26 ? byte | 32 : byte;
}

/** Index of the first `byte`, or `length`. */
export function bytesIndexOf(ptr: u32, length: u32, byte: u32): u32 {
  const wanted = i8x16.splat(<i8> byte);
  let i: u32 = 0;
  while (length - i >= 16) {
    const mask = i8x16.bitmask(i8x16.eq(v128.load(ptr + i), wanted));
    if (mask != 0) return i + <u32> ctz(mask);
    i += 16;
  }
  for (; i < length; i++) {
    if (<u32> load<u8>(ptr + i) == byte) return i;
  }
  return length;
}

/**
 * Index of the first `byte` or NUL at or after `from`, or `length`: what C's
 * strchr would stop at.
 */
export function bytesIndexOfOrNul(
  ptr: u32,
  from: u32,
  length: u32,
  byte: u32,
): u32 {
  const wanted = i8x16.splat(<i8> byte);
  const nul = i8x16.splat(0);
  let i = from;
  while (length - i >= 16) {
    const chunk = v128.load(ptr + i);
    const mask = i8x16.bitmask(
      v128.or(i8x16.eq(chunk, wanted), i8x16.eq(chunk, nul)),
    );
    if (mask != 0) return i + <u32> ctz(mask);
    i += 16;
  }
  for (; i < length; i++) {
    const found = <u32> load<u8>(ptr + i);
    if (found == byte || found == 0) return i;
  }
  return length;
}

export const CACHE_LINE_BYTES: u32 = 64;

const loaded: u32 = <u32>memory.data(4, 4);

/** WASM has no prefetch instruction. Loads serve as one if their bits are passed here, so that no compiler drops them. */
// @ts-ignore: decorator
@inline
export function keepLoads(bits: u32): void {
  store<u32>(loaded, bits);
}

/** How many bytes at `a` and `b` are the same, `limit` at most. */
export function commonBytes(a: u32, b: u32, limit: u32): u32 {
  let length: u32 = 0;
  while (limit - length >= 16) {
    const different = i8x16.bitmask(i8x16.ne(v128.load(a + length), v128.load(b + length)));
    if (different != 0) return length + <u32>ctz(different);
    length += 16;
  }
  while (length < limit && load<u8>(a + length) == load<u8>(b + length)) {
    length++;
  }
  return length;
}
