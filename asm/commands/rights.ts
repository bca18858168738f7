/**
 * The permissions of one ACL user, compiled by src/acl/compiled.ts. They can only allow a
 * command: for whatever they do not, the host makes the complete check.
 *
 *   rights:   | selector | … | u32 0 |
 *   selector: | u32 its bytes | u32 databases | bitmap of commands | pattern | … |
 *   pattern:  | u8 permissions | u8 length | bytes |
 *
 * A pattern with PATTERN_PREFIX among its permissions stands without its final star, and
 * has no other special character. The last bit of `databases` stands for all further ones.
 */
import { bytesEqual } from "../base/bytes";
import { globMatch } from "../base/glob";
import { parsedI64, parseI64 } from "../base/number";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { COMMAND_IDS_MAX, SHAPE_COUNTED, SHAPE_NO_KEYS, SHAPE_STREAMS, SHAPE_UNKNOWN, shapeOf } from "./shapes";

export const RIGHTS_BYTES_MAX: u32 = 4096;
/** The offsets of a selector's parts. */
export const SELECTOR_DATABASES: u32 = 4;
export const SELECTOR_COMMANDS: u32 = 8;
export const SELECTOR_PATTERNS: u32 = SELECTOR_COMMANDS + (COMMAND_IDS_MAX >> 3);
export const PATTERN_PREFIX: u32 = 128;

const WORD_STREAMS: u64 = 0x736d6165727473;

const rights: u32 = <u32>memory.data(RIGHTS_BYTES_MAX, 4);

/** Where the host puts the rights of the user whose commands are next. */
export function rightsRoom(): u32 {
  return rights;
}

/** The argument that is the word STREAMS, read as a C string; 0 unless exactly one is. */
function placeOfStreams(): u32 {
  let place: u32 = 0;
  for (let i: u32 = 1; i < frameArgc; i++) {
    const length = argLength(i);
    if (length < 7 || length > 7 && load<u8>(argPtr(i), 7) != 0) continue;
    if (((load<u64>(argPtr(i)) | 0x20202020202020) << 8 >> 8) != WORD_STREAMS) continue;
    if (place != 0) return 0;
    place = i;
  }
  return place;
}

/** Whether one of the patterns from `at` to `end` matches an argument, and has the permissions. */
function isMatched(at: u32, end: u32, index: u32, permissions: u32): bool {
  while (at != end) {
    const length = <u32>load<u8>(at, 1);
    const given = <u32>load<u8>(at);
    const isMatch = (given & permissions) == permissions && (given & PATTERN_PREFIX
      ? argLength(index) > length && bytesEqual(at + 2, argPtr(index), length)
      : globMatch(at + 2, length, argPtr(index), argLength(index), false));
    if (isMatch) return true;
    at += 2 + length;
  }
  return false;
}

/** Whether the user may certainly run the command in the frame in a database. */
export function rightsAllow(id: u32, db: u32): bool {
  const shape = shapeOf(id);
  const kind = <u32>shape.kind;
  if (kind == SHAPE_UNKNOWN) return false;
  let first = <u32>shape.first;
  let end = min<u32>(shape.last < 0 ? frameArgc + 1 + <i32>shape.last : <u32>shape.last + 1, frameArgc);
  if (kind == SHAPE_NO_KEYS) end = 0;
  else if (kind == SHAPE_COUNTED) {
    if (first >= frameArgc || !parseI64(argPtr(first), argLength(first))) return false;
    first++;
    if (<u64>parsedI64() > <u64>(frameArgc - first)) return false;
    end = first + <u32>parsedI64();
  } else if (kind == SHAPE_STREAMS) {
    first = placeOfStreams() + 1;
    if (first == 1) return false;
    end = first + (frameArgc - first >> 1);
  }
  for (let selector = rights; load<u32>(selector) != 0; selector += load<u32>(selector)) {
    if ((load<u32>(selector + SELECTOR_DATABASES) >> min<u32>(db, 31) & 1) == 0) continue;
    if ((<u32>load<u8>(selector + SELECTOR_COMMANDS + (id >> 3)) >> (id & 7) & 1) == 0) continue;
    const patternsEnd = selector + load<u32>(selector);
    let index = first;
    while (index < end && isMatched(selector + SELECTOR_PATTERNS, patternsEnd, index, shape.permissions)) {
      index += <u32>shape.step;
    }
    if (index >= end) return true;
  }
  return false;
}
