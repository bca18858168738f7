/**
 * Values of arrays in 64 bits each. Short ones are in the word itself, by the
 * same rules as in Redis, which the RDB format tells:
 *
 *   0             a hole
 *   … 01          an integer of 62 bits
 *   … 10          a double whose lowest two bits are 0
 *   … lll 11      a string of up to seven bytes, from the second byte on
 *   u32 length, u32 block    any other string; block 0 stands for the last `wordOfView`
 *
 * A value is a number only if that prints as the same text again. So a text has
 * one word, and texts in words are equal where the words are.
 */
import { bytesCopy, bytesEqual } from "../../base/bytes";
import { parsedF64, parseF64 } from "../../base/float_parse";
import { F64_TEXT_BYTES_MAX, writeF64 } from "../../base/float_print";
import { free } from "../../base/memory";
import { parsedI64, parseI64, writeI64 } from "../../base/number";
import { undoAlloc, undoFree } from "../../keyspace/undo";

const TAGS: u64 = 3;
const TAG_BLOCK: u64 = 0;
const TAG_INTEGER: u64 = 1;
const TAG_DOUBLE: u64 = 2;
const TAG_SHORT: u64 = 3;

const SHORT_BYTES_MAX: u32 = 7;
const INTEGER_TEXT_BYTES_MAX: u32 = 20;
const POINT: u32 = 0x2e;
const MINUS: u32 = 0x2d;

/** Longest text that is in a word: of a double, and `.0`. */
const WORD_TEXT_BYTES_MAX: u32 = F64_TEXT_BYTES_MAX + 2;

const PRINTED: u32 = <u32>memory.data(32, 16);
const VIEWED: u32 = <u32>memory.data(32, 16);

// @ts-ignore: decorator
@inline
export function wordIsBlock(word: u64): bool {
  return (word & TAGS) == TAG_BLOCK;
}

// @ts-ignore: decorator
@inline
export function wordIsInteger(word: u64): bool {
  return (word & TAGS) == TAG_INTEGER;
}

// @ts-ignore: decorator
@inline
export function wordIsDouble(word: u64): bool {
  return (word & TAGS) == TAG_DOUBLE;
}

// @ts-ignore: decorator
@inline
export function wordInteger(word: u64): i64 {
  return <i64>word >> 2;
}

// @ts-ignore: decorator
@inline
export function wordDouble(word: u64): f64 {
  return reinterpret<f64>(word & ~TAGS);
}

let viewedText: u32 = 0;

/** A word for a text at any address, such as in a page. It owns nothing, and lasts until the next one. */
export function wordOfView(ptr: u32, length: u32): u64 {
  viewedText = ptr;
  return <u64>length << 32;
}

/** The bytes of a word that `wordIsBlock`. */
// @ts-ignore: decorator
@inline
export function blockPtr(word: u64): u32 {
  return select<u32>(<u32>word, viewedText, <u32>word != 0);
}

// @ts-ignore: decorator
@inline
export function blockLength(word: u64): u32 {
  return <u32>(word >> 32);
}

/** The word of an integer, if it fits; 0 if not. */
function integerWord(value: i64): u64 {
  const word = <u64>value << 2 | TAG_INTEGER;
  return wordInteger(word) == value ? word : 0;
}

/** Prints a double as arrays do: whole numbers with `.0`. */
function writeDouble(to: u32, value: f64): u32 {
  const length = writeF64(to, value);
  if (value - value != 0) return length;
  for (let i: u32 = 0; i < length; i++) {
    const byte = <u32>load<u8>(to + i);
    if (byte == POINT || byte == 0x65) return length;
  }
  store<u16>(to + length, 0x302e);
  return length + 2;
}

/** Whether a text has only digits and one point, and perhaps a minus in front. */
function looksDouble(ptr: u32, length: u32): bool {
  let hasPoint = false;
  let i: u32 = <u32>load<u8>(ptr) == MINUS ? 1 : 0;
  for (; i < length; i++) {
    const byte = <u32>load<u8>(ptr + i);
    if (byte == POINT && !hasPoint) hasPoint = true;
    else if (byte - 48 > 9) return false;
  }
  return hasPoint;
}

/** The word of a text that a double prints as; 0 if there is none. */
function doubleWord(ptr: u32, length: u32): u64 {
  if (length > WORD_TEXT_BYTES_MAX || !looksDouble(ptr, length)) return 0;
  if (!parseF64(ptr, length, 0)) return 0;
  const bits = reinterpret<u64>(parsedF64()) & ~TAGS;
  const printed = writeDouble(PRINTED, reinterpret<f64>(bits));
  if (printed != length || !bytesEqual(PRINTED, ptr, length)) return 0;
  return bits | TAG_DOUBLE;
}

/** The word of a text that needs no block; 0 if it needs one. */
export function wordWithin(ptr: u32, length: u32): u64 {
  if (length == 0) return TAG_SHORT;
  if (length <= INTEGER_TEXT_BYTES_MAX && parseI64(ptr, length)) {
    const word = integerWord(parsedI64());
    if (word != 0) return word;
  }
  const word = doubleWord(ptr, length);
  if (word != 0 || length > SHORT_BYTES_MAX) return word;
  let text: u64 = 0;
  for (let i = length; i > 0; i--) {
    text = text << 8 | <u64>load<u8>(ptr + i - 1);
  }
  return text << 8 | <u64>length << 2 | TAG_SHORT;
}

/** The word of a text, of which it has a copy; 0 when out of memory. */
export function wordNew(ptr: u32, length: u32): u64 {
  const word = wordWithin(ptr, length);
  if (word != 0) return word;
  const block = undoAlloc(length);
  if (block == 0) return 0;
  bytesCopy(block, ptr, length);
  return <u64>length << 32 | <u64>block;
}

/** A word of its own for the same value; 0 when out of memory. */
export function wordCopy(word: u64): u64 {
  return wordIsBlock(word) ? wordNew(blockPtr(word), blockLength(word)) : word;
}

/** Gives up what a word has outside of it. */
export function wordDrop(word: u64): void {
  if (wordIsBlock(word)) undoFree(blockPtr(word));
}

/** `wordDrop` of a word of a value nobody can reach. */
export function wordFree(word: u64): void {
  if (wordIsBlock(word)) free(blockPtr(word));
}

/** Writes the text of a word that is no block; returns its length. */
export function wordWrite(to: u32, word: u64): u32 {
  if (wordIsInteger(word)) return writeI64(to, wordInteger(word));
  if (wordIsDouble(word)) return writeDouble(to, wordDouble(word));
  store<u64>(to, word >> 8);
  return <u32>(word >> 2) & 7;
}

/** The text of the word last looked at, until the next one is. */
export let textPtr: u32 = 0;
export let textLength: u32 = 0;

/** Has the text of a word at `textPtr`, which must not be 0. */
export function wordView(word: u64): void {
  const isBlock = wordIsBlock(word);
  textPtr = isBlock ? blockPtr(word) : VIEWED;
  textLength = isBlock ? blockLength(word) : wordWrite(VIEWED, word);
}

/** The word that an RDB file has as a double, by its text as every other. */
export function wordOfDouble(value: f64): u64 {
  const bits = reinterpret<u64>(value) & ~TAGS;
  const to = TEXT;
  return wordNew(to, writeDouble(to, reinterpret<f64>(bits)));
}

const TEXT: u32 = <u32>memory.data(32, 16);

/** The word that an RDB file has as an integer. */
export function wordOfInteger(value: i64): u64 {
  const word = integerWord(value);
  return word != 0 ? word : wordNew(TEXT, writeI64(TEXT, value));
}

/** Whether a word is of this text, whose own word is `within`, 0 if it needs a block. */
// @ts-ignore: decorator
@inline
export function wordEquals(
  word: u64,
  within: u64,
  ptr: u32,
  length: u32,
): bool {
  if (within != 0 || !wordIsBlock(word)) return word == within;
  return blockLength(word) == length && bytesEqual(blockPtr(word), ptr, length);
}
