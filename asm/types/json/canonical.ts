/**
 * Validates a JSON text and makes it canonical, in place and without a tree: it removes white
 * space, needless escapes and the zeros that end a fraction.
 *
 * It declines invalid texts, for which the host's parser has the messages, and a few valid
 * ones: those that may repeat a name, or that exceed one of the two lists below.
 *
 *   | padding | input .................... | padding, starting with a zero byte |
 *   ^ output, which never gains on the input, so 16 bytes can be copied at once
 */
import { JSON_PADDING_BYTES } from "./constants";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  LETTER_A,
  LETTER_E,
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
const LETTER_U: u32 = 0x75;
const WORD_ZEROS: u32 = 0x30303030;
const WORD_CONTROL_ESCAPE: u32 = 0x3030755c;
/** The letters that escape the characters 8 to 13, the first one lowest: b, t, n, none, f, r. */
const ESCAPE_LETTERS: u64 = 0x7266006e7462;

/** So many digits fit 64 bits, and so many survive the way through a double. */
const INTEGER_DIGITS_MAX: u32 = 18;
const DOUBLE_DIGITS_MAX: u32 = 15;

/** The hashes of the names of the open objects. */
const NAMES_MAX: u32 = 1024;
const nameHashes: u32 = <u32>memory.data(NAMES_MAX * 4 + 16, 16);

/** A number of the output that is canonical only if the host prints its value alike. */
@unmanaged
export class Unchecked {
  ptr: u32;
  length: u32;
}

const UNCHECKED_MAX: u32 = 128;
const uncheckedNumbers: u32 = <u32>memory.data(UNCHECKED_MAX * 8, 8);
let uncheckedCount: u32 = 0;

function uncheckedAt(index: u32): Unchecked {
  return changetype<Unchecked>(uncheckedNumbers + index * <u32>offsetof<Unchecked>());
}

export function jsonUncheckedCount(): u32 {
  return uncheckedCount;
}

export function jsonUncheckedPtr(index: u32): u32 {
  return uncheckedAt(index).ptr;
}

export function jsonUncheckedLength(index: u32): u32 {
  return uncheckedAt(index).length;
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

/** The value of a `\uXXXX`; negative if it is none. */
function codeUnitAt(at: Cursor): i32 {
  if (peek(at) != BACKSLASH || peek(at + 1) != LETTER_U) return -1;
  let unit: u32 = 0;
  for (let i: u64 = 2; i < 6; i++) {
    const digit = peek(at + i) - ZERO;
    const letter = (peek(at + i) | LOWER_CASE) - LETTER_A;
    if (digit > 9 && letter > 5) return -1;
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
    return isKnown && letter != 0 ? copy(at, 2) : DECLINED;
  }
  const first = codeUnitAt(at);
  if (first < 0) return DECLINED;
  const high = <u32>first - 0xd800;
  if (high >= 0x800) return putCharacter(at + 6, <u32>first);
  const low = <u32>codeUnitAt(at + 6) - 0xdc00;
  return (high | low) < 0x400 ? putCharacter(at + 12, 0x10000 + (high << 10 | low)) : DECLINED;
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
  at = put(at + 1, QUOTE);
  while (at != DECLINED) {
    const bytes = v128.load(<u32>at);
    const isSyntax = v128.or(i8x16.eq(bytes, i8x16.splat(<i8>QUOTE)), i8x16.eq(bytes, i8x16.splat(<i8>BACKSLASH)));
    // The signed comparison finds control characters and all beyond ASCII.
    const special = i8x16.bitmask(v128.or(isSyntax, i8x16.lt_s(bytes, i8x16.splat(<i8>SPACE))));
    at = copy(at, <u32>ctz(special | 1 << 16));
    if (special == 0) continue;
    if (peek(at) == QUOTE) return at + BOTH;
    if (peek(at) == BACKSLASH) at = copyEscape(at);
    else {
      do {
        const length = sequenceBytes(at);
        if (length == 0) return DECLINED;
        at = copy(at, length);
      } while (peek(at) >= 0x80);
    }
  }
  return DECLINED;
}

// -------------------------------------------------------------------- numbers

/** Copies one or more digits. */
// @ts-ignore: decorator
@inline
function copyDigits(start: Cursor): Cursor {
  let at = start;
  while (peek(at) - ZERO <= 9) at = put(at + 1, peek(at));
  return at == start ? DECLINED : at;
}

function copyNumber(start: Cursor): Cursor {
  const first = peek(start) == MINUS ? copy(start, 1) : start;
  const isBelowOne = peek(first) == ZERO;
  let at = isBelowOne ? copy(first, 1) : copyDigits(first);
  if (at == DECLINED) return DECLINED;
  // `-0` is a double.
  let isCanonical = isBelowOne ? first == start : <u32>(at - first) <= INTEGER_DIGITS_MAX;
  if (peek(at) == POINT) {
    const fraction = targetOf(at) + 1;
    at = copyDigits(copy(at, 1));
    if (at == DECLINED) return DECLINED;
    while (targetOf(at) > fraction + 1 && <u32>load<u8>(targetOf(at) - 1) == ZERO) at -= <u64>1 << 32;
    const mayNeedExponent = isBelowOne && targetOf(at) > fraction + 4 && load<u32>(fraction) == WORD_ZEROS;
    isCanonical = targetOf(at) - targetOf(first) - 1 <= DOUBLE_DIGITS_MAX && !mayNeedExponent;
  }
  if ((peek(at) | LOWER_CASE) == LETTER_E) {
    const sign = peek(at + 1);
    at = copyDigits(copy(at, sign == PLUS || sign == MINUS ? 2 : 1));
  } else if (isCanonical) return at;
  if (at == DECLINED || uncheckedCount == UNCHECKED_MAX) return DECLINED;
  const number = uncheckedAt(uncheckedCount++);
  number.ptr = targetOf(start);
  number.length = targetOf(at) - targetOf(start);
  return at;
}

// ----------------------------------------------------------------- containers

/** Multiplicative hashing. A collision only makes the host parse the text. */
// @ts-ignore: decorator
@inline
function hashName(start: u32, end: u32): u32 {
  let hash: u64 = 0;
  for (; end - start > 8; start += 8) hash = rotl<u64>((hash ^ load<u64>(start)) * 0x9e3779b97f4a7c15, 32);
  const last = load<u64>(start) & u64.MAX_VALUE >> <u64>(64 - (end - start << 3));
  return <u32>((hash ^ last) * 0x9e3779b97f4a7c15 >> 32);
}

/** Puts a hash at `index` of the list; false if it stands between `first` and there too. */
// @ts-ignore: decorator
@inline
function addName(hash: u32, first: u32, index: u32): bool {
  let isNew = true;
  for (let i = first; i < index; i += 4) {
    const equal = i32x4.bitmask(i32x4.eq(v128.load(nameHashes + (i << 2)), i32x4.splat(hash)));
    if (equal != 0 && i + <u32>ctz(equal) < index) isNew = false;
  }
  store<u32>(nameHashes + (index << 2), hash);
  return isNew;
}

/** @param outerNames the names of the objects around the container */
function copyContainer(at: Cursor, levelsLeft: u32, outerNames: u32): Cursor {
  if (levelsLeft == 0) return DECLINED;
  const closing = peek(at) == OPEN_BRACE ? CLOSE_BRACE : CLOSE_BRACKET;
  at = skipSpace(put(at + 1, peek(at)));
  if (peek(at) == closing) return put(at + 1, closing);
  let names = outerNames;
  while (true) {
    if (closing == CLOSE_BRACE) {
      if (peek(at) != QUOTE || names == NAMES_MAX) return DECLINED;
      const name = targetOf(at) + 1;
      at = copyString(at);
      if (at == DECLINED || !addName(hashName(name, targetOf(at)), outerNames, names++)) return DECLINED;
      at = skipSpace(at);
      if (peek(at) != COLON) return DECLINED;
      at = skipSpace(put(at + 1, COLON));
    }
    at = isContainer(at) ? copyContainer(at, levelsLeft - 1, names) : copyScalar(at);
    if (at == DECLINED) return DECLINED;
    at = skipSpace(at);
    if (peek(at) != COMMA) return peek(at) == closing ? put(at + 1, closing) : DECLINED;
    at = skipSpace(put(at + 1, COMMA));
  }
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
  return word == WORD_FALS && peek(at + 4) == LETTER_E ? copy(at, 5) : DECLINED;
}

/** Rewrites the padded text in a block to the block's start. Returns its new length, or 0 if it is declined. */
export function jsonCanonicalize(block: u32, length: u32, levelsMax: u32): u32 {
  const input = block + JSON_PADDING_BYTES;
  store<u8>(input + length, 0);
  uncheckedCount = 0;
  const start = skipSpace(<u64>block << 32 | <u64>input);
  const at = isContainer(start) ? copyContainer(start, levelsMax, 0) : copyScalar(start);
  return at != DECLINED && <u32>skipSpace(at) == input + length ? targetOf(at) - block : 0;
}
