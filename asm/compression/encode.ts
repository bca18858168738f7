/** The compressor of the format in dictionary.ts: greedy parsing, with a long and a short hash as in zstd's "double fast". */
import { commonBytes } from "../base/bytes";
import { CODE_LENGTH_SHIFT } from "../base/huffman";
import {
  AFTER_MATCH,
  codeAt,
  contentOf,
  Dictionary,
  FIRST_DISTANCE,
  FIRST_LONG_MATCH,
  FIRST_MATCH,
  HEX_COUNT_BITS,
  HEX_DIGITS,
  HEX_DIGITS_MIN,
  longBucket,
  MATCH_BYTES_MIN,
  shortBucket,
  SOURCES,
  transitions,
} from "./dictionary";

/** `encode` may write so many bytes behind the room that it is given. */
export const ENCODE_SPARE_BYTES: u32 = 32;

const RECENT_BITS: u32 = 12;
/** For each hash of five bytes, the low 16 bits of the offset at which it was last seen, in any value. */
const recent: u32 = <u32>memory.data(2 << RECENT_BITS, 16);
const MATCH_BYTES_MAX: u32 = 65535;
/** A shorter match costs more than its literals. */
const USEFUL_BYTES_MIN: u32 = 5;
/** After every 16 places without a match, the search continues in larger steps. */
const SKIP_SHIFT: u32 = 4;

/** `looksRandom` reads at most so many bytes, and takes an alphabet of more letters for noise. */
const PROBED_BYTES: u32 = 128;
const ALPHABET_MAX: u32 = 50;
const histogram: u32 = <u32>memory.data(256, 16);

/** Bits on their way to memory, or with `isCounting` to the counts of a dictionary's symbols. */
@unmanaged
export class Writer {
  bits: u64;
  bitCount: u32;
  at: u32;
  end: u32;
  encoder: u32;
  isCounting: bool;
}

const writer = changetype<Writer>(memory.data(offsetof<Writer>(), 8));

// @ts-ignore: decorator
@inline
function putBits(value: u32, count: u32): void {
  const bits = writer.bits | <u64>value << <u64>writer.bitCount;
  const total = writer.bitCount + count;
  store<u64>(writer.at, bits);
  writer.at += total >> 3;
  writer.bits = bits >> <u64>(total & ~7);
  writer.bitCount = total & 7;
}

// @ts-ignore: decorator
@inline
function putSymbol(table: u32, symbol: u32, extra: u32, extraBits: u32): void {
  const at = codeAt(writer.encoder, table, symbol);
  const code = load<u32>(at);
  if (writer.isCounting) store<u32>(at, code + 1);
  else {
    putBits(code & (1 << CODE_LENGTH_SHIFT) - 1, code >> CODE_LENGTH_SHIFT);
    if (extraBits != 0) putBits(extra & (1 << extraBits) - 1, extraBits);
  }
}

/** Whether the 16 bytes here are lowercase hexadecimal digits. */
// @ts-ignore: decorator
@inline
function areHexDigits(ptr: u32): bool {
  const bytes = v128.load(ptr);
  const digits = i8x16.lt_u(i8x16.sub(bytes, i8x16.splat(0x30)), i8x16.splat(10));
  return i8x16.all_true(v128.or(digits, i8x16.lt_u(i8x16.sub(bytes, i8x16.splat(0x61)), i8x16.splat(6))));
}

/** Writes the hexadecimal digits that begin here, unless the room ends, and returns their end. */
function putHexDigits(context: u32, from: u32, to: u32): u32 {
  const countMax = min<u32>(to - from, HEX_DIGITS_MIN + (1 << HEX_COUNT_BITS) - 1);
  let count = HEX_DIGITS_MIN;
  while (count != countMax && areHexDigits(from + count + 1 - HEX_DIGITS_MIN)) count++;
  putSymbol(context, HEX_DIGITS, count - HEX_DIGITS_MIN, HEX_COUNT_BITS);
  for (let i: u32 = 0; i < count && !writer.isCounting && writer.at <= writer.end; i++) {
    const digit = <u32>load<u8>(from + i);
    putBits((digit & 15) + (digit >> 6) * 9, 4);
  }
  return from + count;
}

/** Writes literals until the room ends, and returns the context behind them. */
function putLiterals(from: u32, to: u32): u32 {
  let context = AFTER_MATCH;
  while (from != to && writer.at <= writer.end) {
    if (to - from >= HEX_DIGITS_MIN && areHexDigits(from)) {
      from = putHexDigits(context, from, to);
      context = AFTER_MATCH;
      continue;
    }
    const literal = <u32>load<u8>(from++);
    putSymbol(context, literal, 0, 0);
    context = <u32>load<u8>(transitions + (context << 8 | literal));
  }
  return context;
}

function putLength(context: u32, length: u32): void {
  const rest = length - MATCH_BYTES_MIN;
  if (rest < FIRST_LONG_MATCH - FIRST_MATCH) return putSymbol(context, FIRST_MATCH + rest, 0, 0);
  const extraBits = 30 - clz(rest);
  putSymbol(context, FIRST_LONG_MATCH + (extraBits - 4 << 1) + (rest >> extraBits & 1), rest, extraBits);
}

function parse(dictionary: Dictionary, ptr: u32, length: u32): void {
  const content = contentOf(dictionary);
  const contentBytes = dictionary.contentBytes;
  const encoder = dictionary.encoder;
  const hashBits = dictionary.hashBits;
  let anchor: u32 = 0;
  for (let at: u32 = 0; at + 8 <= length && writer.at <= writer.end;) {
    const word = load<u64>(ptr + at);
    const limit = min<u32>(length - at, MATCH_BYTES_MAX);
    let best = USEFUL_BYTES_MIN - 1;
    let source: u32 = 0;
    let start = content;
    let places = load<u64>(longBucket(encoder, hashBits, word));
    for (; places != 0; places >>= 16) {
      const place = <u32>places & 0xffff;
      if (load<u64>(content + place) != word) continue;
      const matched = commonBytes(content + place, ptr + at, min<u32>(limit, contentBytes - place));
      if (matched <= best) continue;
      best = matched;
      source = content + place;
    }
    if (source == 0) {
      const place = <u32>load<u16>(shortBucket(encoder, hashBits, word));
      if ((load<u64>(content + place) ^ word) << 24 == 0 && place + USEFUL_BYTES_MIN <= contentBytes) {
        best = commonBytes(content + place, ptr + at, min<u32>(limit, contentBytes - place));
        source = content + place;
      }
    }
    const slot = recent + (<u32>((word << 24) * 0x9e3779b185ebca87 >> <u64>(64 - RECENT_BITS)) << 1);
    const distance = at - <u32>load<u16>(slot) & 0xffff;
    store<u16>(slot, <u16>at);
    if (distance - 1 < at && (load<u64>(ptr + at - distance) ^ word) << 24 == 0) {
      const matched = commonBytes(ptr + at - distance, ptr + at, limit);
      if (matched >= best) {
        best = matched;
        source = ptr + at - distance;
        start = ptr;
      }
    }
    if (source == 0) {
      at += 1 + (at - anchor >> SKIP_SHIFT);
      continue;
    }
    for (; at != anchor && source != start && best != MATCH_BYTES_MAX; at--, source--, best++) {
      if (load<u8>(source - 1) != load<u8>(ptr + at - 1)) break;
    }
    putLength(putLiterals(ptr + anchor, ptr + at), best);
    if (start == ptr) putSymbol(SOURCES, FIRST_DISTANCE + 31 - clz(distance), distance, 31 - clz(distance));
    else putSymbol(SOURCES, source - content >> dictionary.placeBits, source - content, dictionary.placeBits);
    anchor = at += best;
  }
  putLiterals(ptr + anchor, ptr + length);
}

function begin(dictionary: Dictionary, target: u32, room: u32, isCounting: bool): void {
  if (dictionary.encoder == 0) unreachable();
  writer.bits = writer.bitCount = 0;
  writer.at = target;
  writer.end = target + room;
  writer.encoder = dictionary.encoder;
  writer.isCounting = isCounting;
}

/** Compresses bytes to `target`, and returns their new length; 0 if that is more than `room`. */
export function encode(dictionary: Dictionary, ptr: u32, length: u32, target: u32, room: u32): u32 {
  begin(dictionary, target, room, false);
  parse(dictionary, ptr, length);
  const bytes = writer.at - target + <u32>(writer.bitCount != 0);
  return bytes > room ? 0 : bytes;
}

/** Adds the symbols of a value to the counts of a dictionary whose tables have not been built. */
export function countSymbols(dictionary: Dictionary, ptr: u32, length: u32): void {
  begin(dictionary, 0, 0, true);
  parse(dictionary, ptr, length);
}

/** Whether bytes from all over a value seldom repeat (the index of coincidence), as in compressed or encrypted data. */
export function looksRandom(ptr: u32, length: u32): bool {
  const count = min<u32>(length, PROBED_BYTES) & ~7;
  if (count == 0) return false;
  const stride = length / (count >> 3);
  for (let i: u32 = 0; i < 256; i += 16) v128.store(histogram + i, i64x2.splat(0));
  let pairs: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const counter = histogram + <u32>load<u8>(ptr + (i >> 3) * stride + (i & 7));
    pairs += <u32>load<u8>(counter);
    store<u8>(counter, load<u8>(counter) + 1);
  }
  return pairs * ALPHABET_MAX * 2 < count * (count - 1);
}
