/**
 * Bitmaps: strings seen as bits. Bit 0 is the highest of the first byte; what
 * lies behind the end of a string is zeros.
 *
 * Positions and counts of bits need more than 32 bits, so they are f64s.
 */
import { entryBody } from "../../keyspace/entry";
import { spanPtr } from "../../paged/bytes";
import { stringLength, stringSpan } from "./string";
import { stringEdited, stringRoom, stringSave, stringSetPadded, writesToPages, writeToPages } from "./string_edit";

/** Vectors of byte counts that can be added before a byte overflows. */
const VECTORS_PER_FOLD: u32 = 31;

/** Bits set in the `length` bytes at `ptr`. */
function countBytes(ptr: u32, length: u32): u64 {
  let totals = i64x2.splat(0);
  let at = ptr;
  let vectors = length >> 4;
  while (vectors != 0) {
    const some = min<u32>(vectors, VECTORS_PER_FOLD);
    let counts = i8x16.splat(0);
    for (let i: u32 = 0; i < some; i++) {
      counts = i8x16.add(counts, i8x16.popcnt(v128.load(at)));
      at += 16;
    }
    const sums = i32x4.extadd_pairwise_i16x8_u(
      i16x8.extadd_pairwise_i8x16_u(counts),
    );
    totals = i64x2.add(
      totals,
      i64x2.add(
        i64x2.extend_low_i32x4_u(sums),
        i64x2.extend_high_i32x4_u(sums),
      ),
    );
    vectors -= some;
  }
  let count = <u64>i64x2.extract_lane(totals, 0) +
    <u64>i64x2.extract_lane(totals, 1);
  for (let left = length & 15; left != 0; left--) {
    count += <u64>popcnt<u32>(<u32>load<u8>(at));
    at++;
  }
  return count;
}

/** The bits of a byte from bit `first` on. */
// @ts-ignore: decorator
@inline
function maskFrom(first: u64): u32 {
  return 0xff >> <u32>(first & 7);
}

/** The bits of a byte up to bit `last`. */
// @ts-ignore: decorator
@inline
function maskTo(last: u64): u32 {
  return 0xff << 7 - <u32>(last & 7) & 0xff;
}

/** BITCOUNT: bits set from bit `first` to bit `last`, which must be there. */
export function bitmapCount(ptr: u32, first: f64, last: f64): f64 {
  const firstByte = <u32>(<u64>first >> 3);
  const lastByte = <u32>(<u64>last >> 3);
  const head = <u32>load<u8>(ptr + firstByte) & maskFrom(<u64>first);
  if (firstByte == lastByte) return <f64>popcnt(head & maskTo(<u64>last));
  const tail = <u32>load<u8>(ptr + lastByte) & maskTo(<u64>last);
  const between = countBytes(ptr + firstByte + 1, lastByte - firstByte - 1);
  return <f64>(between + <u64>popcnt(head) + <u64>popcnt(tail));
}

/** Index of the first of `length` bytes that is not `byte`, or `length`. */
function indexOfOther(ptr: u32, length: u32, byte: u32): u32 {
  const skipped = i8x16.splat(<i8>byte);
  let i: u32 = 0;
  while (length - i >= 16) {
    const mask = i8x16.bitmask(i8x16.ne(v128.load(ptr + i), skipped));
    if (mask != 0) return i + <u32>ctz(mask);
    i += 16;
  }
  for (; i < length; i++) {
    if (<u32>load<u8>(ptr + i) != byte) return i;
  }
  return length;
}

/** Position of the highest bit of a byte that is not 0. */
// @ts-ignore: decorator
@inline
function positionIn(byte: u32, value: u32): f64 {
  return <f64>(<u64>byte << 3 | <u64>(clz(value) - 24));
}

/**
 * BITPOS: position of the first bit from `first` to `last`, which must be
 * there, that is set, or that is clear; -1 if there is none.
 */
export function bitmapFind(
  ptr: u32,
  first: f64,
  last: f64,
  isSet: bool,
): f64 {
  const flip: u32 = isSet ? 0 : 0xff;
  const lastByte = <u32>(<u64>last >> 3);
  let byte = <u32>(<u64>first >> 3);
  let value = (<u32>load<u8>(ptr + byte) ^ flip) & maskFrom(<u64>first);
  if (byte == lastByte) value &= maskTo(<u64>last);
  if (value != 0) return positionIn(byte, value);
  if (byte == lastByte) return -1;
  byte++;
  byte += indexOfOther(ptr + byte, lastByte - byte, flip);
  value = <u32>load<u8>(ptr + byte) ^ flip;
  if (byte == lastByte) value &= maskTo(<u64>last);
  return value != 0 ? positionIn(byte, value) : -1;
}

/** Finds the span of a string that has bit `first`, and returns its last bit, up to `last`. */
function spanOfBits(entry: u32, first: u64, last: u64): u64 {
  const byte = <u32>(first >> 3);
  const bytes = stringSpan(entry, byte, <u32>(last >> 3) - byte + 1);
  return min<u64>(last, (<u64>(byte + bytes) << 3) - 1);
}

/** `bitmapCount` of the string of an entry. */
export function stringCountBits(entry: u32, first: f64, last: f64): f64 {
  let count: f64 = 0;
  for (let at = <u64>first; at <= <u64>last;) {
    const end = spanOfBits(entry, at, <u64>last);
    if (spanPtr != 0) count += bitmapCount(spanPtr, <f64>(at & 7), <f64>(end - (at & ~7)));
    at = end + 1;
  }
  return count;
}

/** `bitmapFind` in the string of an entry. */
export function stringFindBit(entry: u32, first: f64, last: f64, isSet: bool): f64 {
  for (let at = <u64>first; at <= <u64>last;) {
    const end = spanOfBits(entry, at, <u64>last);
    if (spanPtr != 0) {
      const found = bitmapFind(spanPtr, <f64>(at & 7), <f64>(end - (at & ~7)), isSet);
      if (found >= 0) return <f64>(at & ~7) + found;
    } else if (!isSet) return <f64>at;
    at = end + 1;
  }
  return -1;
}

/** The byte of a string at an offset; 0 behind its end. */
export function stringByte(entry: u32, offset: u32): u32 {
  if (offset >= stringLength(entry)) return 0;
  stringSpan(entry, offset, 1);
  return spanPtr != 0 ? <u32>load<u8>(spanPtr) : 0;
}

/** Added to the old bit, the result of `bitmapSet`, if the string has changed. */
export const BIT_CHANGED: i32 = 2;

/** The byte that SETBIT writes to a new or a paged string. */
const newByte: u32 = <u32>memory.data(8);

function setInPages(db: u32, entry: u32, byte: u32, mask: u32, on: bool): i32 {
  const old = stringByte(entry, byte);
  const was = (old & mask) != 0;
  if (was == on && byte < stringLength(entry)) return <i32>was;
  store<u8>(newByte, <u8>(on ? old | mask : old & ~mask));
  return writeToPages(db, entry, byte, newByte, 1) != 0 ? <i32>was | BIT_CHANGED : -1;
}

/**
 * SETBIT: bit `bit` of byte `byte`, 0 being its highest. `entry` is the string
 * at the key, not expired, 0 if there is none. Returns the bit that was there,
 * with BIT_CHANGED if the string has changed, or -1 when out of memory, nothing
 * changed.
 */
export function bitmapSet(
  db: u32,
  key: u32,
  keyLength: u32,
  entry: u32,
  byte: u32,
  bit: u32,
  on: bool,
): i32 {
  const mask: u32 = 0x80 >> bit;
  if (entry == 0) {
    store<u8>(newByte, on ? <u8>mask : 0);
    const made = stringSetPadded(db, key, keyLength, byte, newByte, 1);
    return made != 0 ? BIT_CHANGED : -1;
  }
  const have = stringLength(entry);
  if (writesToPages(entry, have, byte + 1)) return setInPages(db, entry, byte, mask, on);
  const isLonger = byte >= have;
  const changed = stringRoom(db, entry, byte + 1);
  if (changed == 0) return -1;
  const at = load<u32>(entryBody(changed)) + byte;
  const old = <u32>load<u8>(at);
  const was = (old & mask) != 0;
  if (!isLonger) {
    if (was == on) return <i32>was;
    if (!stringSave(db, changed, byte, 1)) return -1;
  }
  store<u8>(at, <u8>(on ? old | mask : old & ~mask));
  stringEdited(db, changed);
  return <i32>was | BIT_CHANGED;
}
