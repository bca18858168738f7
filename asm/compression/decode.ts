/** The decompressor of the format in dictionary.ts. */
import { keepLoads } from "../base/bytes";
import { CODE_BITS_MAX } from "../base/huffman";
import {
  AFTER_MATCH,
  contentOf,
  CONTEXT_SHIFT,
  COPY_BYTES,
  Dictionary,
  ESCAPE,
  ESCAPED_BITS,
  FIRST_DISTANCE,
  FIRST_LONG_MATCH,
  FIRST_MATCH,
  HEX_COUNT_BITS,
  HEX_DIGITS,
  HEX_DIGITS_MIN,
  LAST_DISTANCE,
  LAST_MATCH,
  MATCH_BYTES_MIN,
  SOURCES,
  SYMBOL_SHIFT,
  TABLE_SHIFT,
  TABLES,
  tablesOf,
  transitions,
} from "./dictionary";

const CODE_LENGTH: u32 = (1 << CONTEXT_SHIFT) - 1;
const CONTEXT: u32 = 7 << CONTEXT_SHIFT;
/** So many codes are in the 57 bits that one load gives at least. */
const CODES_PER_LOAD: u32 = 5;
const HEX_DIGITS_PER_LOAD: u32 = 14;

/** Input of this length meets most cache lines of the tables. */
const PREFETCH_BYTES_MIN: u32 = 96;
/** Takes a vector that does not fit the target. */
const scratch: u32 = <u32>memory.data(16, 16);

/** Each lookup depends on the one before it, so its cache misses could not overlap. */
function prefetch(tables: u32): void {
  let bits: u32 = 0;
  for (let at = tables; at != tables + (TABLES << TABLE_SHIFT); at += 256) {
    bits |= load<u32>(at) | load<u32>(at, 64) | load<u32>(at, 128) | load<u32>(at, 192);
  }
  keepLoads(bits);
}

/** The bits of the input from a position on. */
// @ts-ignore: decorator
@inline
function bitsAt(ptr: u32, position: u32): u64 {
  return load<u64>(ptr + (position >> 3)) >> <u64>(position & 7);
}

// @ts-ignore: decorator
@inline
function lowBits(bits: u64, count: u32): u32 {
  return <u32>bits & (1 << count) - 1;
}

// @ts-ignore: decorator
@inline
function entryAt(table: u32, bits: u64): u32 {
  return <u32>load<u16>(table + (lowBits(bits, CODE_BITS_MAX) << 1));
}

// @ts-ignore: decorator
@inline
function maskOf(condition: bool): u32 {
  return 0 - <u32>condition;
}

// @ts-ignore: decorator
@inline
function choose(mask: u32, ifSet: u32, ifClear: u32): u32 {
  return ifClear ^ (ifSet ^ ifClear) & mask;
}

/** Writes the hexadecimal digits from a position of the input on. It may write behind them, but not from `end` on. */
function writeHexDigits(ptr: u32, position: u32, out: u32, count: u32, end: u32): void {
  const digits = i64x2(0x3736353433323130, 0x6665646362613938);
  for (let i: u32 = 0; i < count; i += HEX_DIGITS_PER_LOAD) {
    const bytes = i64x2.splat(bitsAt(ptr, position + (i << 2)));
    const pairs = i8x16.shuffle(bytes, i16x8.shr_u(bytes, 4), 0, 16, 1, 17, 2, 18, 3, 19, 4, 20, 5, 21, 6, 22, 7, 23);
    const text = i8x16.swizzle(digits, v128.and(pairs, i8x16.splat(15)));
    if (end - out - i >= 16) v128.store(out + i, text);
    else {
      v128.store(scratch, text);
      for (let k: u32 = 0; k < end - out - i; k++) store<u8>(out + i + k, load<u8>(scratch + k));
    }
  }
}

/**
 * Decompresses `length` bytes, fewer than 2^28, to exactly `targetBytes`; false if they are not
 * valid. It writes nothing outside the target, and reads at most 32 bytes behind the input.
 */
export function decode(dictionary: Dictionary, ptr: u32, length: u32, target: u32, targetBytes: u32): bool {
  const tables = tablesOf(dictionary);
  const content = contentOf(dictionary);
  const contentBytes = dictionary.contentBytes;
  const placeBits = dictionary.placeBits;
  const end = target + targetBytes;
  if (length >= PREFETCH_BYTES_MIN) prefetch(tables);
  let table = tables;
  let position: u32 = 0;
  let out = target;
  while (out != end) {
    if (position >= length << 3) return false;
    let bits = bitsAt(ptr, position);
    let entry: u32 = 0;
    for (const stop = out + min<u32>(end - out, CODES_PER_LOAD); out != stop; out++) {
      entry = entryAt(table, bits);
      position += entry & CODE_LENGTH;
      if (entry >= FIRST_MATCH << SYMBOL_SHIFT) break;
      bits >>= <u64>(entry & CODE_LENGTH);
      store<u8>(out, <u8>(entry >> SYMBOL_SHIFT));
      table = tables + ((entry & CONTEXT) << TABLE_SHIFT - CONTEXT_SHIFT);
    }
    let symbol = entry >> SYMBOL_SHIFT;
    if (symbol < FIRST_MATCH) continue;
    if (symbol == ESCAPE) {
      symbol = lowBits(bitsAt(ptr, position), ESCAPED_BITS);
      position += ESCAPED_BITS;
      if (symbol < FIRST_MATCH) {
        store<u8>(out++, <u8>symbol);
        table = tables + (<u32>load<u8>(transitions + (table - tables >> TABLE_SHIFT << 8 | symbol)) << TABLE_SHIFT);
        continue;
      }
    }
    bits = bitsAt(ptr, position);
    table = tables + (AFTER_MATCH << TABLE_SHIFT);
    if (symbol > LAST_MATCH) {
      const digits = lowBits(bits, HEX_COUNT_BITS) + HEX_DIGITS_MIN;
      position += HEX_COUNT_BITS + (digits << 2);
      if (symbol != HEX_DIGITS || digits > end - out || position > length << 3) return false;
      writeHexDigits(ptr, position - (digits << 2), out, digits, end);
      out += digits;
      continue;
    }
    // The rest of a match takes at most 14 + 19 + 15 bits. Its kind cannot be predicted, so masks stand for branches.
    const isLong = maskOf(symbol >= FIRST_LONG_MATCH);
    let used = (symbol - FIRST_LONG_MATCH >> 1) + 4 & isLong;
    const count = (choose(isLong, 2 | symbol & 1, symbol - FIRST_MATCH) << used | lowBits(bits, used)) + MATCH_BYTES_MIN;
    entry = entryAt(tables + (SOURCES << TABLE_SHIFT), bits >> <u64>used);
    used += entry & CODE_LENGTH;
    symbol = entry >> SYMBOL_SHIFT;
    if (symbol == ESCAPE) {
      symbol = lowBits(bits >> <u64>used, ESCAPED_BITS);
      used += ESCAPED_BITS;
    }
    if (symbol > LAST_DISTANCE || count > end - out) return false;
    const isInContent = maskOf(symbol < FIRST_DISTANCE);
    const extraBits = choose(isInContent, placeBits, symbol - FIRST_DISTANCE);
    const number = choose(isInContent, symbol, 1) << extraBits | lowBits(bits >> <u64>used, extraBits);
    position += used + extraBits;
    if (number + (count & isInContent) > choose(isInContent, contentBytes, out - target)) return false;
    const source = choose(isInContent, content + number, out - number);
    if ((number | isInContent) >= 16 && end - out - count >= COPY_BYTES) {
      let i: u32 = 0;
      do {
        v128.store(out + i, v128.load(source + i));
        v128.store(out + i, v128.load(source + i, 16), 16);
        v128.store(out + i, v128.load(source + i, 32), 32);
      } while ((i += COPY_BYTES) < count);
    } else for (let i: u32 = 0; i < count; i++) store<u8>(out + i, load<u8>(source + i));
    out += count;
  }
  return position + 7 >> 3 == length;
}
