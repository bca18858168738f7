/**
 * Bitmaps of documents. A query is evaluated one window of 4,096 consecutive document
 * numbers at a time, so that AND, OR, NOT and counting are SIMD operations on 512 bytes.
 */

export const WINDOW_SHIFT: u32 = 12;
export const WINDOW: u32 = 1 << WINDOW_SHIFT;
export const WINDOW_BYTES: u32 = WINDOW >> 3;

/** Bytes of a bitmap of whole windows that has the bits below `limit`. */
export function bitmapBytes(limit: u32): u32 {
  return (limit + WINDOW - 1 >> WINDOW_SHIFT) * WINDOW_BYTES;
}

// @ts-ignore: decorator
@inline
export function hasBit(bits: u32, index: u32): bool {
  return (<u32>load<u8>(bits + (index >> 3)) >> (index & 7) & 1) != 0;
}

// @ts-ignore: decorator
@inline
export function setBit(bits: u32, index: u32): void {
  const at = bits + (index >> 3);
  store<u8>(at, <u32>load<u8>(at) | 1 << (index & 7));
}

/** Sets a bit if `condition` is 1, without a branch. */
// @ts-ignore: decorator
@inline
export function setBitIf(bits: u32, index: u32, condition: u32): void {
  const at = bits + (index >> 3);
  store<u8>(at, <u32>load<u8>(at) | condition << (index & 7));
}

// @ts-ignore: decorator
@inline
export function clearBit(bits: u32, index: u32): void {
  const at = bits + (index >> 3);
  store<u8>(at, <u32>load<u8>(at) & ~(1 << (index & 7)));
}

/** The first bit of a window that is set from `from` on, or WINDOW. */
// @ts-ignore: decorator
@inline
export function nextBit(bits: u32, from: u32): u32 {
  while (from < WINDOW) {
    const word = load<u64>(bits + (from >> 6 << 3)) >> <u64>(from & 63);
    if (word != 0) return from + <u32>ctz(word);
    from = (from | 63) + 1;
  }
  return WINDOW;
}

export function windowClear(bits: u32): void {
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 32) {
    v128.store(bits + at, i64x2.splat(0));
    v128.store(bits + at, i64x2.splat(0), 16);
  }
}

/** Stores `a AND b`, and returns whether any bit is set. */
export function windowAnd(target: u32, a: u32, b: u32): bool {
  let any = i64x2.splat(0);
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 16) {
    const both = v128.and(v128.load(a + at), v128.load(b + at));
    v128.store(target + at, both);
    any = v128.or(any, both);
  }
  return v128.any_true(any);
}

/** Stores `a AND NOT b`, and returns whether any bit is set. */
export function windowAndNot(target: u32, a: u32, b: u32): bool {
  let any = i64x2.splat(0);
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 16) {
    const rest = v128.andnot(v128.load(a + at), v128.load(b + at));
    v128.store(target + at, rest);
    any = v128.or(any, rest);
  }
  return v128.any_true(any);
}

/** Copies a window, and returns whether any bit is set. */
export function windowCopy(target: u32, source: u32): bool {
  return windowAnd(target, source, source);
}

export function windowOr(target: u32, source: u32): void {
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 16) {
    v128.store(target + at, v128.or(v128.load(target + at), v128.load(source + at)));
  }
}

/** The offsets that `windowList` has written, as words. */
export const LISTED = <u32>memory.data(WINDOW << 2, 4);

// @ts-ignore: decorator
@inline
function emptyBytes(at: u32): u64 {
  return <u64>i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(0)));
}

/** Writes the offsets of the set bits to `LISTED`, and returns their end. */
export function windowList(bits: u32): u32 {
  let end = LISTED;
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 64) {
    // Most bytes of a sparse window have no bit, and the others mostly one.
    const empty = emptyBytes(bits + at) | emptyBytes(bits + at + 16) << 16 |
      emptyBytes(bits + at + 32) << 32 | emptyBytes(bits + at + 48) << 48;
    for (let rest = ~empty; rest != 0; rest &= rest - 1) {
      const index = at + <u32>ctz(rest);
      let byte = <u32>load<u8>(bits + index);
      do {
        store<u32>(end, (index << 3) + ctz(byte));
        end += 4;
      } while ((byte &= byte - 1) != 0);
    }
  }
  return end;
}

export function windowCount(bits: u32): u32 {
  let count: u64 = 0;
  for (let at: u32 = 0; at < WINDOW_BYTES; at += 32) {
    count += popcnt(load<u64>(bits + at)) + popcnt(load<u64>(bits + at, 8)) +
      (popcnt(load<u64>(bits + at, 16)) + popcnt(load<u64>(bits + at, 24)));
  }
  return <u32>count;
}
