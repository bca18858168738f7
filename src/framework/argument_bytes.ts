/** Reads option words and integers from an argument's bytes without allocating. */

import { lowerCase, untilNul } from "../base/byte_string.ts";
import { latin1FromBytes } from "../base/latin1.ts";

/** Longer words are not cached. */
const CACHED_BYTES_MAX = 24;
/** Slots of the cache; a power of two. */
const CACHE_SLOTS = 1024;
/** A number holds every integer of so many digits exactly. */
const EXACT_DIGITS_MAX = 15;
const MINUS = 45;
const ZERO = 48;

/** A direct-mapped cache of words in lower case, by a hash that ignores case. */
const words: string[] = new Array<string>(CACHE_SLOTS).fill("");

/** Whether the bytes, read as a C string, are this lower-case word in any case. */
export function isWordAt(
  bytes: Uint8Array,
  start: number,
  length: number,
  word: string,
): boolean {
  if (length < word.length) return false;
  if (length > word.length && bytes[start + word.length] !== 0) return false;
  for (let i = 0; i < word.length; i++) {
    let byte = bytes[start + i];
    if (byte >= 65 && byte <= 90) byte += 32;
    if (byte !== word.charCodeAt(i)) return false;
  }
  return true;
}

/** The bytes as a C string, in lower case (ASCII). */
export function wordAt(
  bytes: Uint8Array,
  start: number,
  length: number,
): string {
  if (length > CACHED_BYTES_MAX) return newWordAt(bytes, start, length);
  let hash = 0;
  for (let i = 0; i < length; i++) {
    hash = Math.imul(hash, 31) + (bytes[start + i] | 32) | 0;
  }
  const slot = hash & CACHE_SLOTS - 1;
  const cached = words[slot];
  if (isWordAt(bytes, start, length, cached)) return cached;
  return words[slot] = newWordAt(bytes, start, length);
}

function newWordAt(bytes: Uint8Array, start: number, length: number): string {
  return lowerCase(untilNul(latin1FromBytes(bytes, start, start + length)));
}

/** The bytes as an integer by Redis's strict rules; undefined if they are none, or more than 15 digits. */
export function shortIntegerAt(
  bytes: Uint8Array,
  start: number,
  length: number,
): number | undefined {
  const end = start + length;
  const first = length > 0 && bytes[start] === MINUS ? start + 1 : start;
  if (first === end || end - first > EXACT_DIGITS_MAX) return undefined;
  if (bytes[first] === ZERO && length > 1) return undefined;
  let value = 0;
  for (let i = first; i < end; i++) {
    const digit = bytes[i] - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }
  return first === start ? value : -value;
}
