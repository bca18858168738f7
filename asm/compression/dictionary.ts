/**
 * A dictionary: sample content that matches may refer to, and the Huffman codes of its format.
 * Values carry no tables of their own, which is what makes short ones small and fast.
 *
 *   block     Dictionary | TABLES decoding tables | content | COPY_BYTES spare
 *   encoder   TABLES × SYMBOLS codes, u32 | buckets of long hashes, 4 × u16 | short hashes, u16
 *   decoding table   for the next CODE_BITS_MAX bits, u16: bits 0-3 the length of the code,
 *                    4-6 the next context, 7-15 the symbol
 *
 * The format is LZ77 with one alphabet for literals and match lengths, as in Deflate. Each
 * context, a class of the preceding literals, has its own code for it:
 *
 *   0-255     a literal
 *   256-287   a match of 4 to 35 bytes
 *   288-309   a longer match: two symbols a doubling, and extra bits
 *   310       16 to 79 lowercase hexadecimal digits: six bits for their number, and four for each
 *
 * A match is followed by its source, in the code of the table SOURCES:
 *
 *   0-255     a 256th of the content, and extra bits for the place in it
 *   256-271   the logarithm of a distance within the value, and extra bits
 *
 * A rare symbol is written as ESCAPE and nine bits. The format exists in memory only.
 */
import { CODE_BITS_MAX, CODE_LENGTH_SHIFT, huffmanBuild, SYMBOLS } from "../base/huffman";
import { allocBuffer, free, usableSize } from "../base/memory";

@unmanaged
export class Dictionary {
  contentBytes: u32;
  /** The number of extra bits of a place in the content. */
  placeBits: u32;
  /** What only compression needs; 0 once the dictionary is retired. */
  encoder: u32;
  /** The number of bits of a long hash. A short one has one more. */
  hashBits: u32;
}

export const CONTENT_BYTES_MAX: u32 = 65536;
export const MATCH_BYTES_MIN: u32 = 4;
export const FIRST_MATCH: u32 = 256;
export const FIRST_LONG_MATCH: u32 = 288;
export const LAST_MATCH: u32 = 309;
export const HEX_DIGITS: u32 = 310;
export const HEX_DIGITS_MIN: u32 = 16;
export const HEX_COUNT_BITS: u32 = 6;
export const FIRST_DISTANCE: u32 = 256;
export const LAST_DISTANCE: u32 = 271;
export const ESCAPE: u32 = SYMBOLS - 1;
export const ESCAPED_BITS: u32 = 9;

/** The contexts. The first is also that of a value's start, and behind HEX_DIGITS. */
export const AFTER_MATCH: u32 = 0;
const AFTER_DIGIT: u32 = 1;
const AFTER_HEX_PAIR: u32 = 2;
const AFTER_HEX_RUN: u32 = 3;
const AFTER_VOWEL: u32 = 4;
const AFTER_CONSONANT: u32 = 5;
const AFTER_CAPITAL: u32 = 6;
const AFTER_OTHER: u32 = 7;
export const SOURCES: u32 = 8;
export const TABLES: u32 = 9;

export const TABLE_SHIFT: u32 = CODE_BITS_MAX + 1;
export const SYMBOL_SHIFT: u32 = 7;
export const CONTEXT_SHIFT: u32 = 4;
const CODES_BYTES: u32 = TABLES * SYMBOLS * 4;
/** A match is copied in steps of so many bytes, so the last step may read behind the content. */
export const COPY_BYTES: u32 = 48;
/** The bits of the lowercase vowels, from "a" on. */
const VOWELS: u32 = 0x104111;

/** `contextAfter` of each context and literal, a byte each. */
export const transitions: u32 = <u32>memory.data(SOURCES * 256);

function contextAfter(context: u32, symbol: u32): u32 {
  if (symbol >= FIRST_MATCH) return AFTER_MATCH;
  const isDigit = symbol - 0x30 < 10;
  const letter = symbol - 0x61;
  if ((isDigit || letter < 6) && context - AFTER_DIGIT <= AFTER_HEX_RUN - AFTER_DIGIT) {
    return context == AFTER_DIGIT ? AFTER_HEX_PAIR : AFTER_HEX_RUN;
  }
  if (isDigit) return AFTER_DIGIT;
  if (letter < 26) return VOWELS >> letter & 1 ? AFTER_VOWEL : AFTER_CONSONANT;
  return symbol - 0x41 < 26 || symbol >= 0x80 ? AFTER_CAPITAL : AFTER_OTHER;
}

// @ts-ignore: decorator
@inline
export function tablesOf(dictionary: Dictionary): u32 {
  return changetype<u32>(dictionary) + offsetof<Dictionary>();
}

// @ts-ignore: decorator
@inline
export function contentOf(dictionary: Dictionary): u32 {
  return tablesOf(dictionary) + (TABLES << TABLE_SHIFT);
}

/** Where a symbol's code is, or its count until `dictionaryBuildTable`. */
// @ts-ignore: decorator
@inline
export function codeAt(encoder: u32, table: u32, symbol: u32): u32 {
  return encoder + (table * SYMBOLS + symbol << 2);
}

/** The four places of the content that may begin with these eight bytes. */
// @ts-ignore: decorator
@inline
export function longBucket(encoder: u32, hashBits: u32, word: u64): u32 {
  return encoder + CODES_BYTES + (<u32>(word * 0x9e3779b185ebca87 >> <u64>(64 - hashBits)) << 3);
}

/** The place that may begin with the first five of them. */
// @ts-ignore: decorator
@inline
export function shortBucket(encoder: u32, hashBits: u32, word: u64): u32 {
  const hash = <u32>((word << 24) * 0x9e3779b185ebca87 >> <u64>(63 - hashBits));
  return encoder + CODES_BYTES + (8 << hashBits) + (hash << 1);
}

/** A dictionary with room for so many bytes of content, all 0; at address 0 when out of memory. */
export function dictionaryNew(contentBytes: u32): Dictionary {
  if (contentBytes == 0 || contentBytes > CONTENT_BYTES_MAX) unreachable();
  const log = 32 - clz(contentBytes - 1 | 255);
  const blockBytes = contentOf(changetype<Dictionary>(0)) + contentBytes + COPY_BYTES;
  const encoderBytes = CODES_BYTES + (12 << log - 2);
  const block = allocBuffer(blockBytes);
  const encoder = allocBuffer(encoderBytes);
  if (block == 0 || encoder == 0) {
    free(block);
    free(encoder);
    return changetype<Dictionary>(0);
  }
  memory.fill(block, 0, blockBytes);
  memory.fill(encoder, 0, encoderBytes);
  if (load<u8>(transitions) == 0) {
    for (let i: u32 = 0; i < SOURCES * 256; i++) store<u8>(transitions + i, <u8>contextAfter(i >> 8, i & 255));
  }
  const dictionary = changetype<Dictionary>(block);
  dictionary.contentBytes = contentBytes;
  dictionary.placeBits = log - 8;
  dictionary.encoder = encoder;
  dictionary.hashBits = log - 2;
  return dictionary;
}

/** Lets matches begin at the places of the content from `start` to `end`. */
export function dictionaryIndex(dictionary: Dictionary, start: u32, end: u32): void {
  for (let place = start; place < end; place++) {
    const word = load<u64>(contentOf(dictionary) + place);
    const bucket = longBucket(dictionary.encoder, dictionary.hashBits, word);
    store<u64>(bucket, load<u64>(bucket) << 16 | <u64>place);
    store<u16>(shortBucket(dictionary.encoder, dictionary.hashBits, word), <u16>place);
  }
}

/** Turns the counts of a table's symbols into its codes and its decoding table. */
export function dictionaryBuildTable(dictionary: Dictionary, table: u32): void {
  const codes = codeAt(dictionary.encoder, table, 0);
  let total: u32 = 0;
  for (let symbol: u32 = 0; symbol < ESCAPE; symbol++) total += load<u32>(codes + (symbol << 2));
  let escaped: u32 = 1;
  for (let symbol: u32 = 0; symbol < ESCAPE; symbol++) {
    const count = load<u32>(codes + (symbol << 2));
    const isRare = count <= total >> CODE_BITS_MAX + 2;
    if (isRare) escaped += count;
    store<u32>(codes + (symbol << 2), isRare ? 0 : max<u32>(count, total >> CODE_BITS_MAX));
  }
  store<u32>(codes + (ESCAPE << 2), max<u32>(escaped, total >> CODE_BITS_MAX));
  huffmanBuild(codes);
  const escape = load<u32>(codes + (ESCAPE << 2));
  const entries = tablesOf(dictionary) + (table << TABLE_SHIFT);
  // A code of one symbol leaves half of the table to input that is not valid.
  for (let bits: u32 = 0; bits < 1 << CODE_BITS_MAX; bits++) store<u16>(entries + (bits << 1), <u16>(ESCAPE << SYMBOL_SHIFT));
  for (let symbol: u32 = 0; symbol < SYMBOLS; symbol++) {
    const code = load<u32>(codes + (symbol << 2));
    if (code == 0) {
      store<u32>(codes + (symbol << 2), (escape | symbol << (escape >> CODE_LENGTH_SHIFT)) + (ESCAPED_BITS << CODE_LENGTH_SHIFT));
      continue;
    }
    const length = code >> CODE_LENGTH_SHIFT;
    const entry = symbol << SYMBOL_SHIFT | contextAfter(table, symbol) << CONTEXT_SHIFT | length;
    for (let bits = code & 0xffff; bits < 1 << CODE_BITS_MAX; bits += 1 << length) store<u16>(entries + (bits << 1), <u16>entry);
  }
}

/** The bytes of the heap that a dictionary takes. */
export function dictionaryBytes(dictionary: Dictionary): u32 {
  return usableSize(changetype<u32>(dictionary)) + (dictionary.encoder == 0 ? 0 : usableSize(dictionary.encoder));
}

/** Frees what only compression needs. */
export function dictionaryRetire(dictionary: Dictionary): void {
  free(dictionary.encoder);
  dictionary.encoder = 0;
}

/** Frees a dictionary; that at address 0 is none. */
export function dictionaryFree(dictionary: Dictionary): void {
  free(dictionary.encoder);
  free(changetype<u32>(dictionary));
}
