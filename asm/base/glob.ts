/**
 * Glob patterns (KEYS, SCAN, PSUBSCRIBE): `*`, `?`, `[set]` with ranges and `^`, and `\`
 * before any of them.
 *
 * Stars divide a pattern into segments of atoms, and an atom matches one byte. Each
 * segment takes the earliest place at which it fits, so only the latest segment is ever
 * moved, and a match takes O(pattern * text) time and no memory.
 *
 * For compatibility with Redis, only the empty pattern matches the empty string, ranges
 * compare signed bytes, and a set may lack its `]`.
 */
import { lowerByte } from "./bytes";

/** A pattern with more segments after a star than this matches nothing. */
const SEGMENTS_MAX: u32 = 1000;

const STAR: u32 = 0x2a;
const DASH: u32 = 0x2d;
const QUESTION_MARK: u32 = 0x3f;
const SET_START: u32 = 0x5b;
const BACKSLASH: u32 = 0x5c;
const SET_END: u32 = 0x5d;
const CARET: u32 = 0x5e;

/** The result of an atom that does not match, instead of the address after it. */
const MISMATCH: u32 = 0;

// @ts-ignore: decorator
@inline
function byteAt(ptr: u32): u32 {
  return <u32>load<u8>(ptr);
}

/** The value by which ranges compare a byte. */
// @ts-ignore: decorator
@inline
function rankOf(byte: u32, ignoreCase: bool): i32 {
  return <i32><i8>(ignoreCase ? lowerByte(byte & 255) : byte);
}

/** `afterAtom` for the set whose content starts at `at`. A single member is a range of one. */
function afterSet(at: u32, end: u32, byte: u32, ignoreCase: bool): u32 {
  const isComplement = at < end && byteAt(at) == CARET;
  const rank = rankOf(byte, ignoreCase);
  let hits: u32 = 0;
  for (at += u32(isComplement); at < end && byteAt(at) != SET_END; at++) {
    if (byteAt(at) == BACKSLASH && at + 1 < end) {
      // An escaped member is always case-sensitive.
      hits |= u32(byteAt(++at) == byte);
      continue;
    }
    const first = <i32>load<i8>(at);
    if (at + 2 < end && byteAt(at + 1) == DASH) at += 2;
    const last = <i32>load<i8>(at);
    hits |= u32(rankOf(min(first, last), ignoreCase) <= rank) & u32(rank <= rankOf(max(first, last), ignoreCase));
  }
  return hits == u32(isComplement) ? MISMATCH : min(at + 1, end);
}

/** Returns the address after the atom at `at` if that matches the byte, or MISMATCH. */
// @ts-ignore: decorator
@inline
function afterAtom(at: u32, end: u32, byte: u32, ignoreCase: bool): u32 {
  let atom = byteAt(at++);
  if (atom == SET_START) return afterSet(at, end, byte, ignoreCase);
  if (atom == QUESTION_MARK) return at;
  if (atom == BACKSLASH && at < end) atom = byteAt(at++);
  return atom == byte || ignoreCase && lowerByte(atom) == lowerByte(byte) ? at : MISMATCH;
}

// @ts-ignore: decorator
@inline
function afterStars(at: u32, end: u32): u32 {
  while (at < end && byteAt(at) == STAR) at++;
  return at;
}

/** Whether the text matches the pattern. */
export function globMatch(pattern: u32, patternBytes: u32, text: u32, textBytes: u32, ignoreCase: bool): bool {
  if (textBytes == 0) return patternBytes == 0;
  const patternEnd = pattern + patternBytes;
  const textEnd = text + textBytes;
  // Most patterns begin with plain bytes, at which most texts fail.
  for (const end = pattern + (ignoreCase ? 0 : min(patternBytes, textBytes)); pattern < end; pattern++) {
    const atom = byteAt(pattern);
    if (atom == STAR || atom == QUESTION_MARK || atom == SET_START || atom == BACKSLASH) break;
    if (atom != byteAt(text++)) return false;
  }
  let segmentCount: u32 = 0;
  let segment: u32 = 0;
  let segmentPlace: u32 = 0;
  while (text < textEnd) {
    if (pattern < patternEnd && byteAt(pattern) == STAR) {
      segment = pattern = afterStars(pattern, patternEnd);
      segmentPlace = text;
      if (segment == patternEnd) break;
      if (++segmentCount > SEGMENTS_MAX) return false;
    }
    pattern = pattern < patternEnd ? afterAtom(pattern, patternEnd, byteAt(text++), ignoreCase) : MISMATCH;
    if (pattern != MISMATCH) continue;
    if (segmentCount == 0) return false;
    pattern = segment;
    text = ++segmentPlace;
  }
  return afterStars(pattern, patternEnd) == patternEnd;
}
