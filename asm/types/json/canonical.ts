/**
 * Validates a JSON text and makes it canonical, in place and without a tree: it removes white
 * space, needless escapes and repeated names, and writes doubles in their shortest form.
 *
 * Of a text that it declines, it notes the problem and its offset. src/json/input.ts words them.
 *
 *   | earlier output | gap | input .................... | padding, starting with a zero byte |
 *                    ^ output, which stays behind the input, so 16 bytes can be copied at once
 */
import { bytesCopy } from "../../base/bytes";
import { parsedF64, parseF64, F64_ALLOW_RANGE } from "../../base/float_parse";
import { isShortest } from "../../base/float_shortest";
import { free, resizeBuffer, usableSize } from "../../base/memory";
import { eightDigits, parseI64, parseU64 } from "../../base/number";
import { isLongText, longTextTake } from "../../rdb/long_text";
import {
  JSON_ARRAY_LENGTH_MAX,
  JSON_BAD_ESCAPE,
  JSON_BAD_NUMBER,
  JSON_BAD_STRING_BYTE,
  JSON_BAD_WORD,
  JSON_LONE_SURROGATE,
  JSON_LONG_ARRAY,
  JSON_LONG_OBJECT,
  JSON_LONG_STRING,
  JSON_LONG_TEXT,
  JSON_NO_ARRAY_END,
  JSON_NO_COLON,
  JSON_NO_KEY,
  JSON_NO_MEMORY,
  JSON_NO_OBJECT_END,
  JSON_NO_SECOND_ESCAPE,
  JSON_NO_VALUE,
  JSON_NUMBER_RANGE,
  JSON_OBJECT_SIZE_MAX,
  JSON_STRING_BYTES_MAX,
  JSON_TEXT_BYTES_MAX,
  JSON_TOO_DEEP,
  JSON_TRAILING,
} from "./constants";
import { membersMerge, mergedCount, nameAdd, NAME_COST_BYTES, namesFree } from "./names";
import { DOUBLE_BYTES_MAX, LEADING_ZEROS_MAX, WHOLE_DIGITS_MAX, writeDouble } from "./number";
import { jsonTextOf, jsonTextOfBlock } from "./rope";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  LETTER_A,
  LETTER_E,
  LETTER_U,
  LOWER_CASE,
  MINUS,
  OPEN_BRACE,
  OPEN_BRACKET,
  POINT,
  QUOTE,
  SPACE,
  WORD_FALS,
  WORD_NULL,
  WORD_TRUE,
  ZERO,
} from "./syntax";

/** The addresses of the next byte to read (low half) and to write (high half). */
type Cursor = u64;
const DECLINED: Cursor = 0;
const BOTH: Cursor = 0x100000001;

const PLUS: u32 = 0x2b;
const SLASH: u32 = 0x2f;
const WORD_CONTROL_ESCAPE: u32 = 0x3030755c;
/** The letters that escape the characters 8 to 13, the first one lowest: b, t, n, none, f, r. */
const ESCAPE_LETTERS: u64 = 0x7266006e7462;

/** So many digits fit 64 bits, so many survive the way through a double, and so many identify one. */
const INTEGER_DIGITS_MAX: u32 = 18;
const SURVIVING_DIGITS_MAX: u32 = 15;
const DOUBLE_DIGITS_MAX: u32 = 17;

export const PADDING_BYTES: u32 = 16;
/** The first gap is so many bytes, and this share of the input. */
const GAP_BYTES_MIN: u64 = 64;
const GAP_SHARE_SHIFT: u64 = 6;
/** No text grows more than `1e15,` does. */
const GAP_FACTOR_MAX: u64 = 3;
/** From so many members on, an object may be searched for repeated names before it ends. */
const EARLY_MERGE_MEMBERS: u32 = 65536;

const STATIC_BYTES: u32 = 20 * 1024;
const staticOutput: u32 = <u32>memory.data(STATIC_BYTES, 16);
/** The canonical bytes that have been added since `outputReset`. */
export let output: u32 = staticOutput;
export let outputBytes: u32 = 0;
let capacity: u32 = STATIC_BYTES;
/** Whether the output has caught up with the input, and where. */
let isGapClosed: bool = false;
let closedAt: Cursor = 0;
let inputStart: u32 = 0;
let inputEnd: u32 = 0;
let problem: u32 = 0;
let problemOffset: u32 = 0;

/** Notes what is wrong with the byte at a cursor. */
function decline(at: Cursor, why: u32): Cursor {
  problem = why;
  problemOffset = <u32>at - inputStart;
  return DECLINED;
}

// @ts-ignore: decorator
@inline
function targetOf(at: Cursor): u32 {
  return <u32>(at >> 32);
}

// @ts-ignore: decorator
@inline
function peek(at: Cursor): u32 {
  return <u32>load<u8>(<u32>at);
}

/** Copies up to 16 bytes. */
// @ts-ignore: decorator
@inline
function copy(at: Cursor, bytes: u32): Cursor {
  v128.store(targetOf(at), v128.load(<u32>at));
  return at + BOTH * <u64>bytes;
}

// @ts-ignore: decorator
@inline
function put(at: Cursor, byte: u32): Cursor {
  store<u8>(targetOf(at), <u8>byte);
  return at + (<u64>1 << 32);
}

// @ts-ignore: decorator
@inline
function skipSpace(at: Cursor): Cursor {
  for (let byte = peek(at); byte <= SPACE && (byte == SPACE || byte == 10 || byte == 13 || byte == 9);) byte = peek(++at);
  return at;
}

// -------------------------------------------------------------------- strings

/** The value of the digits of a `\uXXXX`; negative if they are declined. */
function codeUnitAt(at: Cursor): i32 {
  let unit: u32 = 0;
  for (let i: u64 = 2; i < 6; i++) {
    const digit = peek(at + i) - ZERO;
    const letter = (peek(at + i) | LOWER_CASE) - LETTER_A;
    if (digit > 9 && letter > 5) {
      decline(<u32>at + 6 > inputEnd ? <u64>inputEnd : at + i, JSON_BAD_ESCAPE);
      return -1;
    }
    unit = unit << 4 | (digit <= 9 ? digit : letter + 10);
  }
  return <i32>unit;
}

function escapeLetterOf(code: u32): u32 {
  if (code == QUOTE || code == BACKSLASH) return code;
  return code - 8 < 6 ? <u32>(ESCAPE_LETTERS >> <u64>(code - 8 << 3)) & 255 : 0;
}

function putCharacter(at: Cursor, code: u32): Cursor {
  const letter = escapeLetterOf(code);
  if (letter != 0) return put(put(at, BACKSLASH), letter);
  if (code < SPACE) {
    store<u32>(targetOf(at), WORD_CONTROL_ESCAPE);
    const last = code & 15;
    return put(put(at + (<u64>4 << 32), ZERO + (code >> 4)), last < 10 ? ZERO + last : LETTER_A + last - 10);
  }
  if (code < 0x80) return put(at, code);
  let following: u32 = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  at = put(at, <u32>0xff80 >> following | code >> 6 * following);
  while (following-- != 0) at = put(at, 0x80 | code >> 6 * following & 0x3f);
  return at;
}

function copyEscape(at: Cursor): Cursor {
  const letter = peek(at + 1);
  if (letter == SLASH) return copy(at + 1, 1);
  if (letter != LETTER_U) {
    let isKnown = letter == QUOTE || letter == BACKSLASH;
    for (let rest = ESCAPE_LETTERS; rest != 0 && !isKnown; rest >>= 8) isKnown = (<u32>rest & 255) == letter;
    return isKnown && letter != 0 ? copy(at, 2) : decline(at + 1, JSON_BAD_ESCAPE);
  }
  const first = codeUnitAt(at);
  if (first < 0) return DECLINED;
  const high = <u32>first - 0xd800;
  if (high >= 0x800) return putCharacter(at + 6, <u32>first);
  if (high >= 0x400) return decline(at + 5, JSON_LONE_SURROGATE);
  if (peek(at + 6) != BACKSLASH) return decline(at + 6, JSON_NO_SECOND_ESCAPE);
  if (peek(at + 7) != LETTER_U) return decline(at + 7, JSON_NO_SECOND_ESCAPE);
  const second = codeUnitAt(at + 6);
  if (second < 0) return DECLINED;
  const low = <u32>second - 0xdc00;
  return low < 0x400 ? putCharacter(at + 12, 0x10000 + (high << 10 | low)) : decline(at + 11, JSON_LONE_SURROGATE);
}

/** The length of a well-formed UTF-8 sequence of several bytes (RFC 3629), or 0. */
// @ts-ignore: decorator
@inline
function sequenceBytes(at: Cursor): u32 {
  const word = bswap<u32>(load<u32>(<u32>at));
  if ((word & 0xe0c00000) == 0xc0800000) return word >= 0xc2000000 ? 2 : 0;
  if ((word & 0xf0c0c000) == 0xe0808000) return word >= 0xe0a00000 && (word & 0xffe00000) != 0xeda00000 ? 3 : 0;
  return (word & 0xf8c0c0c0) == 0xf0808080 && word >= 0xf0900000 && word < 0xf4900000 ? 4 : 0;
}

function copyString(at: Cursor): Cursor {
  const start = targetOf(at) + 1;
  at = put(at + 1, QUOTE);
  while (at != DECLINED) {
    const bytes = v128.load(<u32>at);
    const isSyntax = v128.or(i8x16.eq(bytes, i8x16.splat(<i8>QUOTE)), i8x16.eq(bytes, i8x16.splat(<i8>BACKSLASH)));
    // The signed comparison finds control characters and all beyond ASCII.
    const special = i8x16.bitmask(v128.or(isSyntax, i8x16.lt_s(bytes, i8x16.splat(<i8>SPACE))));
    at = copy(at, <u32>ctz(special | 1 << 16));
    if (special == 0) continue;
    if (peek(at) == QUOTE) return targetOf(at) - start <= JSON_STRING_BYTES_MAX ? at + BOTH : decline(at, JSON_LONG_STRING);
    if (peek(at) == BACKSLASH) at = copyEscape(at);
    else {
      do {
        const length = sequenceBytes(at);
        if (length == 0) return decline(at, JSON_BAD_STRING_BYTE);
        at = copy(at, length);
      } while (peek(at) >= 0x80);
    }
  }
  return DECLINED;
}

// -------------------------------------------------------------------- numbers

/** Copies one or more digits, or declines with a problem. */
// @ts-ignore: decorator
@inline
function copyDigits(start: Cursor, why: u32 = JSON_BAD_NUMBER): Cursor {
  let at = start;
  let count: u32;
  do {
    const others = i8x16.bitmask(i8x16.gt_u(i8x16.sub(v128.load(<u32>at), i8x16.splat(<i8>ZERO)), i8x16.splat(9)));
    count = <u32>ctz(others | 1 << 16);
    at = copy(at, count);
  } while (count == 16);
  return at == start ? decline(at, why) : at;
}

/** Appends the digits of a range to a number. */
// @ts-ignore: decorator
@inline
function withDigits(value: u64, start: u32, end: u32): u64 {
  for (; end - start >= 8; start += 8) value = value * 100000000 + <u64>eightDigits(load<u64>(start));
  for (; start < end; start++) value = value * 10 + <u64>(<u32>load<u8>(start) - ZERO);
  return value;
}

/** Whether a number without sign, exponent and needless zeros is certainly canonical. */
// @ts-ignore: decorator
@inline
function isCanonicalDecimal(start: u32, point: u32, end: u32): bool {
  if (<u32>load<u8>(start) != ZERO) {
    const count = end - start - 1;
    if (count <= SURVIVING_DIGITS_MAX) return true;
    return count <= DOUBLE_DIGITS_MAX && point - start <= <u32>WHOLE_DIGITS_MAX &&
      isShortest(withDigits(withDigits(0, start, point), point + 1, end), <i32>(point + 1 - end));
  }
  const zeros = <u32>ctz(load<u64>(point, 1) ^ 0x3030303030303030) >> 3;
  const count = end - point - 1 - zeros;
  if (end - point == 2) return true;
  if (zeros > <u32>LEADING_ZEROS_MAX || count > DOUBLE_DIGITS_MAX) return false;
  if (count <= SURVIVING_DIGITS_MAX) return true;
  // The byte before the last 16 digits is the first of 17, a zero, or the point.
  const first = <u64>max<i32>(<i32>load<u8>(end - 17) - <i32>ZERO, 0);
  return isShortest(withDigits(first, end - 16, end), <i32>(point + 1 - end));
}

/** Writes the number that was copied last again, as a double. */
function rewriteDouble(number: u32, at: Cursor): Cursor {
  if (at == DECLINED) return DECLINED;
  if (!parseF64(number, targetOf(at) - number, F64_ALLOW_RANGE) || !isFinite(parsedF64())) return decline(at - 1, JSON_NUMBER_RANGE);
  isGapClosed = <u32>at - number < DOUBLE_BYTES_MAX + PADDING_BYTES;
  closedAt = at;
  return isGapClosed ? DECLINED : <u64>writeDouble(number, parsedF64()) << 32 | <u64><u32>at;
}

function copyNumber(start: Cursor): Cursor {
  const number = targetOf(start);
  const first = copy(start, <u32>(peek(start) == MINUS));
  const isBelowOne = peek(first) == ZERO;
  let at = isBelowOne ? copy(first, 1) : copyDigits(first, first == start ? JSON_NO_VALUE : JSON_BAD_NUMBER);
  if (at == DECLINED) return DECLINED;
  if (isBelowOne && peek(at) - ZERO <= 9) return decline(at, JSON_BAD_NUMBER);
  const point = targetOf(at);
  const hasPoint = peek(at) == POINT;
  if (hasPoint) {
    at = copyDigits(copy(at, 1));
    if (at == DECLINED) return DECLINED;
    while (targetOf(at) > point + 2 && <u32>load<u8>(targetOf(at) - 1) == ZERO) at -= <u64>1 << 32;
  }
  if ((peek(at) | LOWER_CASE) == LETTER_E) {
    const sign = peek(at + 1);
    return rewriteDouble(number, copyDigits(copy(at, sign == PLUS || sign == MINUS ? 2 : 1)));
  }
  let isCanonical: bool;
  if (hasPoint) isCanonical = isCanonicalDecimal(targetOf(first), point, targetOf(at));
  // `-0` is a double, and so is an integer that 64 bits do not hold.
  else if (isBelowOne) isCanonical = first == start;
  else isCanonical = <u32>(at - first) <= INTEGER_DIGITS_MAX || parseU64(number, point - number) || parseI64(number, point - number);
  return isCanonical ? at : rewriteDouble(number, at);
}

// ----------------------------------------------------------------- containers

/** Merges the members of an object that have the same name, up to a cursor behind a value. */
// @ts-ignore: decorator
@inline
function merge(at: Cursor, first: u32, end: u32): Cursor {
  const target = membersMerge(first, end, targetOf(at));
  return target == 0 ? decline(at, JSON_NO_MEMORY) : <u64>target << 32 | <u64><u32>at;
}

/** @param outerNames the names of the objects around the container */
function copyContainer(at: Cursor, levelsLeft: u32, outerNames: u32): Cursor {
  if (levelsLeft == 0) return decline(at, JSON_TOO_DEEP);
  const start = targetOf(at);
  const closing = peek(at) == OPEN_BRACE ? CLOSE_BRACE : CLOSE_BRACKET;
  at = skipSpace(put(at + 1, peek(at)));
  if (peek(at) == closing) return put(at + 1, closing);
  let names = outerNames;
  let earlyMerge = outerNames + EARLY_MERGE_MEMBERS;
  for (let left = closing == CLOSE_BRACE ? JSON_OBJECT_SIZE_MAX : JSON_ARRAY_LENGTH_MAX; left != 0; left--) {
    if (closing == CLOSE_BRACE) {
      if (peek(at) != QUOTE) return decline(at, JSON_NO_KEY);
      const name = targetOf(at);
      at = copyString(at);
      if (at == DECLINED) return DECLINED;
      if (!nameAdd(names++, name, targetOf(at))) return decline(at, JSON_NO_MEMORY);
      at = skipSpace(at);
      if (peek(at) != COLON) return decline(at, JSON_NO_COLON);
      at = skipSpace(put(at + 1, COLON));
    }
    at = isContainer(at) ? copyContainer(at, levelsLeft - 1, names) : copyScalar(at);
    if (at == DECLINED) return DECLINED;
    at = skipSpace(at);
    if (peek(at) != COMMA) {
      if (peek(at) != closing) return decline(at, closing == CLOSE_BRACE ? JSON_NO_OBJECT_END : JSON_NO_ARRAY_END);
      if (names - outerNames >= 2) at = merge(at, outerNames, names);
      return at == DECLINED ? DECLINED : put(at + 1, closing);
    }
    if (names == earlyMerge) {
      // Repeated names must not take more memory than their text.
      if ((names - outerNames) * NAME_COST_BYTES > targetOf(at) - start) {
        at = merge(at, outerNames, names);
        if (at == DECLINED) return DECLINED;
        names = outerNames + mergedCount;
      }
      earlyMerge = names + max(names - outerNames, EARLY_MERGE_MEMBERS);
    }
    at = skipSpace(put(at + 1, COMMA));
  }
  return decline(at, closing == CLOSE_BRACE ? JSON_LONG_OBJECT : JSON_LONG_ARRAY);
}

// @ts-ignore: decorator
@inline
function isContainer(at: Cursor): bool {
  return peek(at) == OPEN_BRACE || peek(at) == OPEN_BRACKET;
}

// @ts-ignore: decorator
@inline
function copyScalar(at: Cursor): Cursor {
  const byte = peek(at);
  if (byte == QUOTE) return copyString(at);
  if (byte < COLON) return copyNumber(at);
  const word = load<u32>(<u32>at);
  if (word == WORD_TRUE || word == WORD_NULL) return copy(at, 4);
  return word == WORD_FALS && peek(at + 4) == LETTER_E ? copy(at, 5) : declineWord(at);
}

/** Declines the first byte that does not belong to `true`, `false` or `null`. */
function declineWord(start: Cursor): Cursor {
  const byte = peek(start);
  let word = byte == (WORD_TRUE & 255) ? WORD_TRUE : byte == (WORD_NULL & 255) ? WORD_NULL : WORD_FALS;
  let at = start;
  for (; word != 0 && peek(at) == (word & 255); word >>= 8) at++;
  return decline(at, at == start ? JSON_NO_VALUE : JSON_BAD_WORD);
}

// --------------------------------------------------------------------- output

/** Empties the output, and frees the block that it may have. */
export function outputReset(): void {
  if (output != staticOutput) free(output);
  output = staticOutput;
  capacity = STATIC_BYTES;
  outputBytes = 0;
}

/** The address of space for so many bytes behind the output; 0 when out of memory. */
export function outputReserve(bytes: u64): u32 {
  const needed = <u64>outputBytes + bytes;
  if (needed <= <u64>capacity) return output + outputBytes;
  // Twice what it has, so that many values take linear time.
  const wanted = needed + outputBytes;
  if (outputBytes == 0) outputReset();
  const larger = wanted > <u64>u32.MAX_VALUE ? 0 : resizeBuffer(output == staticOutput ? 0 : output, <u32>wanted);
  if (larger == 0) return 0;
  if (output == staticOutput) memory.copy(larger, output, outputBytes);
  output = larger;
  capacity = <u32>wanted;
  return output + outputBytes;
}

/** Adds bytes to the output as they are; false when out of memory. */
export function outputAdd(ptr: u32, length: u32): bool {
  const target = outputReserve(length);
  if (target == 0) return false;
  bytesCopy(target, ptr, length);
  outputBytes += length;
  return true;
}

/** Adds a byte of syntax to the output; false when out of memory. */
export function outputAddByte(byte: u32): bool {
  const target = outputReserve(1);
  if (target == 0) return false;
  store<u8>(target, <u8>byte);
  outputBytes++;
  return true;
}

function addBehindGap(ptr: u32, length: u32, levelsMax: u32, isPrefix: bool, gapBytes: u64): bool {
  isGapClosed = false;
  problem = JSON_NO_MEMORY;
  const target = outputReserve(gapBytes + length + PADDING_BYTES);
  if (target == 0) return false;
  inputStart = target + <u32>gapBytes;
  inputEnd = inputStart + length;
  if (inputStart != ptr) bytesCopy(inputStart, ptr, length);
  store<u8>(inputEnd, 0);
  const start = skipSpace(<u64>target << 32 | <u64>inputStart);
  let at = isContainer(start) ? copyContainer(start, levelsMax, 0) : copyScalar(start);
  namesFree();
  if (at != DECLINED && !isPrefix && <u32>skipSpace(at) != inputEnd) at = decline(skipSpace(at), JSON_TRAILING);
  if (at != DECLINED && targetOf(at) - output > JSON_TEXT_BYTES_MAX) at = decline(at, JSON_LONG_TEXT);
  if (at == DECLINED) return false;
  outputBytes = targetOf(at) - output;
  return true;
}

/** The first gap before a text. */
export function gapBytesFor(length: u64): u64 {
  return GAP_BYTES_MIN + (length >> GAP_SHARE_SHIFT);
}

/** Makes the block of a loaded text, which has the gap and the padding, the output. */
function addInPlace(ptr: u32, length: u32, levelsMax: u32, isPrefix: bool): bool {
  outputReset();
  const block = output = longTextTake();
  capacity = usableSize(block);
  const isAdded = addBehindGap(ptr, length, levelsMax, isPrefix, <u64>(ptr - block));
  if (isAdded || !isGapClosed) return isAdded;
  // The output so far and the unread input together are still the same document.
  const unread = inputEnd - <u32>closedAt;
  memory.copy(targetOf(closedAt), <u32>closedAt, unread);
  output = staticOutput;
  outputReset();
  const isCopied = outputAddJson(block, targetOf(closedAt) + unread - block, levelsMax, isPrefix);
  free(block);
  return isCopied;
}

/**
 * Adds the canonical form of a JSON text to the output; false if there is a `jsonProblem`.
 * With `isPrefix`, what follows the value is ignored.
 */
export function outputAddJson(ptr: u32, length: u32, levelsMax: u32, isPrefix: bool): bool {
  if (isLongText(ptr) && outputBytes == 0) return addInPlace(ptr, length, levelsMax, isPrefix);
  const gapBytesMax = GAP_BYTES_MIN + <u64>length * GAP_FACTOR_MAX;
  let gapBytes = gapBytesFor(<u64>length);
  for (; !addBehindGap(ptr, length, levelsMax, isPrefix, gapBytes); gapBytes = min(gapBytes << 3, gapBytesMax)) {
    if (!isGapClosed || gapBytes == gapBytesMax) return false;
  }
  return true;
}

/** Empties the output, and returns the rope of what it had; 0 when out of memory. */
export function outputTake(): u32 {
  const text = output == staticOutput ? jsonTextOf(output, outputBytes) : jsonTextOfBlock(output, outputBytes);
  output = staticOutput;
  outputReset();
  return text;
}

/** Why the last text was declined, and the offset of the offending byte, which may be its length. */
export function jsonProblem(): u32 {
  return problem;
}

export function jsonProblemOffset(): u32 {
  return problemOffset;
}
