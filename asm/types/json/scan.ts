/**
 * Finds members in a canonical text (json.ts) without parsing it, as simdjson's On-Demand
 * does. Each block of 64 bytes becomes bit masks of its brackets and commas, and a prefix XOR
 * of the quotes removes those in strings.
 *
 * A member is known by the offset of its separator: the comma or opening bracket before it.
 */
import { bytesCopy, bytesEqual, bytesMove } from "../../base/bytes";
import { JSON_NAME_BYTES_MAX } from "./constants";
import { jsonTextLength, jsonTextNew } from "./json";
import { BACKSLASH, CLOSE_BRACE, COMMA, OPEN_BRACE, QUOTE } from "./syntax";

const BLOCK_BYTES: u32 = 64;
/** The bit in which a brace differs from a bracket. */
const BRACE_BIT: u32 = 0x20;

/** A copy of a text's last bytes, since memory may end behind them. */
const lastBlock: u32 = <u32>memory.data(BLOCK_BYTES, 16);
const name: u32 = <u32>memory.data(JSON_NAME_BYTES_MAX, 16);
let commasPassed: u32 = 0;

/** The address at which the host writes the name for `jsonSeek`. */
export function jsonSeekName(): u32 {
  return name;
}

/** The number of the container's commas that the last `jsonSeek` has reached. */
export function jsonSeekCommas(): u32 {
  return commasPassed;
}

/** One bit for each of 64 bytes that equals `byte`. */
// @ts-ignore: decorator
@inline
function maskOf(a: v128, b: v128, c: v128, d: v128, byte: u32): u64 {
  const wanted = i8x16.splat(<i8>byte);
  const low = <u32>(i8x16.bitmask(i8x16.eq(a, wanted)) | i8x16.bitmask(i8x16.eq(b, wanted)) << 16);
  const high = <u32>(i8x16.bitmask(i8x16.eq(c, wanted)) | i8x16.bitmask(i8x16.eq(d, wanted)) << 16);
  return <u64>high << 32 | <u64>low;
}

// @ts-ignore: decorator
@inline
function prefixXor(bits: u64): u64 {
  bits ^= bits << 1;
  bits ^= bits << 2;
  bits ^= bits << 4;
  bits ^= bits << 8;
  bits ^= bits << 16;
  return bits ^ bits << 32;
}

// @ts-ignore: decorator
@inline
function hasName(member: u32, end: u32, nameBytes: u32): bool {
  return nameBytes != 0 && end - member > nameBytes &&
    load<u16>(member) == load<u16>(name) && bytesEqual(member, name, nameBytes);
}

/**
 * Goes from a separator to the one that is `count` members later or, if `nameBytes` is not 0,
 * to that of the member with the name. Returns its offset, or that of the closing bracket.
 */
export function jsonSeek(text: u32, separator: u32, count: u32, nameBytes: u32): u32 {
  const end = text + jsonTextLength(text);
  commasPassed = 0;
  if (count == 0 || hasName(text + separator + 1, end, nameBytes)) return separator;
  const braceBit = i8x16.splat(<i8>BRACE_BIT);
  let depth: u32 = 0;
  let inString: u64 = 0;
  let firstIsEscaped: u64 = 0;
  for (let at = text + separator + 1; at < end; at += BLOCK_BYTES) {
    let block = at;
    if (end - at < BLOCK_BYTES) {
      bytesCopy(lastBlock, at, end - at);
      block = lastBlock;
    }
    let a = v128.load(block), b = v128.load(block, 16), c = v128.load(block, 32), d = v128.load(block, 48);
    let escaped = firstIsEscaped;
    firstIsEscaped = 0;
    for (let rest = maskOf(a, b, c, d, BACKSLASH) & ~escaped; rest != 0;) {
      const bit = rest & (0 - rest);
      escaped |= bit << 1;
      firstIsEscaped = bit >> 63;
      rest &= ~(bit | bit << 1);
    }
    inString = prefixXor(maskOf(a, b, c, d, QUOTE) & ~escaped) ^ <u64>(<i64>inString >> 63);
    const commas = maskOf(a, b, c, d, COMMA);
    a = v128.or(a, braceBit);
    b = v128.or(b, braceBit);
    c = v128.or(c, braceBit);
    d = v128.or(d, braceBit);
    const opens = maskOf(a, b, c, d, OPEN_BRACE) & ~inString;
    const closes = maskOf(a, b, c, d, CLOSE_BRACE) & ~inString;
    if (depth > <u32>popcnt(closes)) {
      depth += <u32>(popcnt(opens) - popcnt(closes));
      continue;
    }
    for (let unread = ~inString;;) {
      const marks = (opens | closes | (depth == 0 ? commas : 0)) & unread;
      if (marks == 0) break;
      const bit = marks & (0 - marks);
      unread &= 0 - (bit << 1);
      if ((bit & opens) != 0) depth++;
      else if (depth != 0) depth--;
      else {
        const found = at + <u32>ctz(bit);
        if ((bit & closes) != 0 || ++commasPassed == count || hasName(found + 1, end, nameBytes)) return found - text;
      }
    }
  }
  return unreachable();
}

/** A copy of a text with a gap, which the caller fills, in place of a range; 0 when out of memory. */
export function jsonTextSplice(text: u32, start: u32, end: u32, gapBytes: u32): u32 {
  const length = jsonTextLength(text);
  if (start > end || end > length) unreachable();
  const copy = jsonTextNew(start + gapBytes + length - end);
  if (copy == 0) return 0;
  bytesMove(copy, text, start);
  bytesMove(copy + start + gapBytes, text + end, length - end);
  return copy;
}
