/** The decompressor of the format in dictionary.ts. */
import { CODE_BITS_MAX } from "../base/huffman";
import {
  AFTER_MATCH,
  contentOf,
  CONTEXT_SHIFT,
  Dictionary,
  ESCAPE,
  ESCAPED_BITS,
  FIRST_DISTANCE,
  FIRST_LONG_MATCH,
  FIRST_MATCH,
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

/** Input of this length meets most cache lines of the tables. */
const PREFETCH_BYTES_MIN: u32 = 96;
/** Keeps the loads of `prefetch` alive. */
const loaded: u32 = <u32>memory.data(4, 4);

/** Each lookup depends on the one before it, so its cache misses could not overlap. */
function prefetch(tables: u32): void {
  let bits: u32 = 0;
  for (let at = tables; at != tables + (TABLES << TABLE_SHIFT); at += 256) {
    bits |= load<u32>(at) | load<u32>(at, 64) | load<u32>(at, 128) | load<u32>(at, 192);
  }
  store<u32>(loaded, bits);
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

/**
 * Decompresses `length` bytes, fewer than 2^28, to exactly `targetBytes`; false if they are not
 * valid. It writes nothing outside the target, and reads at most 32 bytes behind the input.
 */
export function decode(dictionary: Dictionary, ptr: u32, length: u32, target: u32, targetBytes: u32): bool {
  const tables = tablesOf(dictionary);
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
    if (symbol > LAST_MATCH) return false;
    // The rest of a match takes at most 14 + 19 + 15 bits.
    bits = bitsAt(ptr, position);
    let count = symbol - FIRST_MATCH + MATCH_BYTES_MIN;
    let used: u32 = 0;
    if (symbol >= FIRST_LONG_MATCH) {
      used = (symbol - FIRST_LONG_MATCH >> 1) + 4;
      count = ((2 | symbol & 1) << used | lowBits(bits, used)) + MATCH_BYTES_MIN;
    }
    entry = entryAt(tables + (SOURCES << TABLE_SHIFT), bits >> <u64>used);
    used += entry & CODE_LENGTH;
    symbol = entry >> SYMBOL_SHIFT;
    if (symbol == ESCAPE) {
      symbol = lowBits(bits >> <u64>used, ESCAPED_BITS);
      used += ESCAPED_BITS;
    }
    if (symbol > LAST_DISTANCE || count > end - out) return false;
    const isInContent = symbol < FIRST_DISTANCE;
    const extraBits = isInContent ? dictionary.placeBits : symbol - FIRST_DISTANCE;
    const number = (isInContent ? symbol : 1) << extraBits | lowBits(bits >> <u64>used, extraBits);
    position += used + extraBits;
    if (isInContent ? number + count > dictionary.contentBytes : number > out - target) return false;
    const source = isInContent ? contentOf(dictionary) + number : out - number;
    if ((isInContent || number >= 16) && end - out - count >= 16) {
      for (let i: u32 = 0; i < count; i += 16) v128.store(out + i, v128.load(source + i));
    } else for (let i: u32 = 0; i < count; i++) store<u8>(out + i, load<u8>(source + i));
    out += count;
    table = tables + (AFTER_MATCH << TABLE_SHIFT);
  }
  return position + 7 >> 3 == length;
}
