/**
 * Reading RDB from bytes in memory. Nothing is read outside the given range;
 * what is missing is a problem (problem.ts), after which everything reads as 0
 * or empty.
 *
 * A long record is paged: the host keeps its first segments, each of which ends
 * with a string, and the given range is the last one.
 */
import { alloc, allocBuffer, free, usableSize } from "../base/memory";
import { lzfDecompress } from "../base/lzf";
import { writeI64 } from "../base/number";
import { STRING_I16, STRING_I32, STRING_I8, STRING_LZF } from "./layout";
import {
  problem,
  PROBLEM_LENGTH,
  PROBLEM_LZF,
  PROBLEM_MEMORY,
  PROBLEM_SHORT,
  PROBLEM_STRING_ENCODING,
  problemNote,
} from "./problem";

/** Address of a segment's length (u32) and bytes; 0 when out of memory. */
// @ts-ignore: declared by the host
@external("host", "pageIn")
declare function hostPageIn(segment: u32): u32;

const UNPAGED: u32 = 0xffffffff;
/** Stands for `end` in a paused place, with the segment's number: no block ends there. */
const PAGED_MARK: u32 = 0xffff0000;

/** The segment being read and its start; the host's segments; the range behind them. */
let segment: u32 = UNPAGED;
let segmentStart: u32 = 0;
let segments: u32 = 0;
let tailPtr: u32 = 0;
let tailLength: u32 = 0;

/** Address up to which the input would have had to reach when it was last too short. */
export let wantedEnd: u64 = 0;
/** Address behind the string that was last passed over. */
export let passedEnd: u32 = 0;
/** The sum of the stated lengths of all compressed strings that were passed over. */
export let expandedBytes: u64 = 0;

/** Where reading has come to. */
export let at: u32 = 0;
let end: u32 = 0;

/** The string last read: in the input, or in a block until the next but one. */
export let textPtr: u32 = 0;
export let textLength: u32 = 0;

/** `readLength` met the encoding of a string. */
let isEncoding: bool = false;

/** Blocks for decompressed texts and digits, two at a time: a field and its value. */
let blockA: u32 = 0;
let blockB: u32 = 0;
/** Larger blocks are given back by `inputEnd`. */
const KEEP_BYTES: u32 = 65536;

/** The most that a byte of LZF stands for. */
const LZF_RATIO_MAX: u64 = 264;

export function inputBegin(ptr: u32, length: u32): void {
  at = ptr;
  end = ptr + length;
  segment = UNPAGED;
}

/** `inputBegin` behind so many segments that the host has; reading begins with those. */
export function inputBeginPaged(count: u32, ptr: u32, length: u32): void {
  segments = count;
  tailPtr = ptr;
  tailLength = length;
  enter(0);
}

function enter(index: u32): void {
  segment = index;
  let length = tailLength;
  segmentStart = tailPtr;
  if (index < segments) {
    const block = hostPageIn(index);
    if (block == 0) problemNote(PROBLEM_MEMORY);
    length = block == 0 ? 0 : load<u32>(block);
    segmentStart = block + 4;
  }
  at = segmentStart;
  end = at + length;
}

/** Bytes of the given range that have been read. */
export function inputRead(ptr: u32): u32 {
  return segment < segments ? 0 : at - ptr;
}

/** Where reading is, for `inputResume` after somebody else has read. */
export function inputPause(): u64 {
  if (segment == UNPAGED) return <u64>end << 32 | <u64>at;
  return <u64>(PAGED_MARK | segment) << 32 | <u64>(at - segmentStart);
}

export function inputResume(place: u64): void {
  const high = <u32>(place >> 32);
  if (high >= PAGED_MARK) {
    enter(high - PAGED_MARK);
    at = min<u32>(end, at + <u32>place);
  } else inputBegin(<u32>place, high - <u32>place);
}

/** Bytes that are left to read. */
export function inputLeft(): u32 {
  return end - at;
}

/** Gives back what reading long strings took. */
export function inputEnd(): void {
  if (blockA != 0 && usableSize(blockA) > KEEP_BYTES) {
    free(blockA);
    blockA = 0;
  }
  if (blockB != 0 && usableSize(blockB) > KEEP_BYTES) {
    free(blockB);
    blockB = 0;
  }
}

/** Bytes left, at most: a paged record has been measured, so its counts are true. */
// @ts-ignore: decorator
@inline
export function left(): u32 {
  return segment < segments ? 0xffffffff : end - at;
}

/** Whether so many bytes are there; if not, that is the problem. */
// @ts-ignore: decorator
@inline
function need(bytes: u64): bool {
  if (problem != 0) return false;
  return bytes <= <u64>(end - at) || needMore(bytes);
}

function needMore(bytes: u64): bool {
  if (segment < segments && at == end) {
    enter(segment + 1);
    if (problem != 0) return false;
    if (bytes <= <u64>(end - at)) return true;
  }
  wantedEnd = <u64>at + min<u64>(bytes, 0xffffffff);
  // A segment ends between two pieces, unless a length in it is wrong.
  problemNote(segment == UNPAGED ? PROBLEM_SHORT : PROBLEM_LENGTH);
  return false;
}

export function readByte(): u32 {
  if (!need(1)) return 0;
  return <u32>load<u8>(at++);
}

export function read32(): u32 {
  if (!need(4)) return 0;
  const value = load<u32>(at);
  at += 4;
  return value;
}

export function read64(): u64 {
  if (!need(8)) return 0;
  const value = load<u64>(at);
  at += 8;
  return value;
}

/** Eight bytes, the highest first: half of a stream's ID. */
export function read64Big(): u64 {
  return bswap<u64>(read64());
}

/** Skips bytes; returns where they begin. */
export function readRaw(length: u64): u32 {
  if (!need(length)) return 0;
  const start = at;
  at += <u32>length;
  return start;
}

function lengthOrEncoding(): u64 {
  isEncoding = false;
  const first = readByte();
  switch (first >> 6) {
    case 0:
      return first & 63;
    case 1:
      return (first & 63) << 8 | readByte();
    case 2:
      if (first == 0x80) return <u64>bswap<u32>(read32());
      if (first == 0x81) return read64Big();
      problemNote(PROBLEM_LENGTH);
      return 0;
  }
  isEncoding = true;
  return first & 63;
}

/** A length or count. */
export function readLength(): u64 {
  const value = lengthOrEncoding();
  if (!isEncoding) return value;
  problemNote(PROBLEM_LENGTH);
  return 0;
}

/** How many elements follow. It is not to be trusted: nothing is allocated by it. */
export function readCount(): u32 {
  const count = readLength();
  if (count <= 0x7fffffff) return <u32>count;
  problemNote(PROBLEM_LENGTH);
  return 0;
}

/** A block of at least so many bytes that holds until the next call but one; 0 when out of memory. */
function scratch(bytes: u32): u32 {
  const block = blockB;
  blockB = blockA;
  blockA = block;
  if (block != 0 && usableSize(block) >= bytes) return block;
  free(block);
  blockA = allocBuffer(bytes);
  if (blockA == 0) problemNote(PROBLEM_MEMORY);
  return blockA;
}

/**
 * Makes a block of so many bytes the string last read, for the caller to fill; false
 * when out of memory. The string that was read before stays valid.
 */
export function textReserve(length: u32): bool {
  textPtr = scratch(max<u32>(length, 1));
  textLength = length;
  return textPtr != 0;
}

/** Makes these bytes the string last read. */
export function textSet(ptr: u32, length: u32): void {
  textPtr = ptr;
  textLength = length;
}

function readInteger(bytes: u32): void {
  let value: i64 = 0;
  if (!need(bytes)) return;
  if (bytes == 1) value = <i64>load<i8>(at);
  else if (bytes == 2) value = <i64>load<i16>(at);
  else value = <i64>load<i32>(at);
  at += bytes;
  const block = scratch(24);
  if (block == 0) return;
  textPtr = block;
  textLength = writeI64(block, value);
}

function readCompressed(): void {
  const packed = readLength();
  const length = readLength();
  if (!need(packed)) return;
  const start = at;
  at += <u32>packed;
  if (length == 0 || length > packed * LZF_RATIO_MAX || length > 0xffe00000) {
    problemNote(PROBLEM_LZF);
    return;
  }
  const block = scratch(<u32>length);
  if (block == 0) return;
  const made = lzfDecompress(start, <u32>packed, block, <u32>length);
  if (made != <u32>length) {
    problemNote(PROBLEM_LZF);
    return;
  }
  textPtr = block;
  textLength = made;
}

/** Reads a string: `textPtr`, `textLength`; false if there is a problem. */
export function readString(): bool {
  textPtr = 0;
  textLength = 0;
  const value = lengthOrEncoding();
  if (problem != 0) return false;
  if (!isEncoding) {
    if (!need(value)) return false;
    textPtr = at;
    textLength = <u32>value;
    at += textLength;
    return true;
  }
  if (value == STRING_LZF) readCompressed();
  else if (value == STRING_I8) readInteger(1);
  else if (value == STRING_I16) readInteger(2);
  else if (value == STRING_I32) readInteger(4);
  else problemNote(PROBLEM_STRING_ENCODING);
  return problem == 0;
}

/** Passes over a string without making it a text. */
export function passString(): void {
  const value = lengthOrEncoding();
  if (!isEncoding) readRaw(value);
  else if (value == STRING_LZF) {
    const packed = readLength();
    expandedBytes += <u64><u32>readLength();
    readRaw(packed);
  } else if (value <= STRING_I32) readRaw(1 << value);
  else problemNote(PROBLEM_STRING_ENCODING);
  if (problem == 0) passedEnd = at;
}

/** A block of one's own with the bytes of the string last read; 0 when out of memory. */
export function copyText(): u32 {
  const block = alloc(textLength);
  if (block == 0) problemNote(PROBLEM_MEMORY);
  else memory.copy(block, textPtr, textLength);
  return block;
}
