/**
 * BITOP: a bitmap made of others. The result is made a chunk at a time from all
 * sources, while it is in the processor's cache.
 */
import { alloc, free } from "../../base/memory";
import { ENCODING_PAGED, ENCODING_RAW } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { spanPtr } from "../../paged/bytes";
import { growsIntoPages, pagedStringNew, pagedWrite } from "./paged";
import { stringLength, stringSpan } from "./string";
import { stringSetData } from "./string_edit";

export const BITOP_AND: u32 = 0;
export const BITOP_OR: u32 = 1;
export const BITOP_XOR: u32 = 2;
export const BITOP_NOT: u32 = 3;
/** Bits that the first has and none of the others. */
export const BITOP_DIFF: u32 = 4;
/** Bits that any of the others has and the first has not. */
export const BITOP_DIFF1: u32 = 5;
/** Bits that the first has and any of the others. */
export const BITOP_ANDOR: u32 = 6;
/** Bits that exactly one has. */
export const BITOP_ONE: u32 = 7;

/** Not one of BITOP: the source takes the place of what was there. */
const COPY: u32 = 8;
/** Not one of BITOP: the source is counted by `tally`. */
const TALLY: u32 = 9;

const CHUNK_BYTES: u32 = 16384;

/** The block of the result, or of one chunk of a paged result. */
let result: u32 = 0;
/** For ONE, the block of the chunk's bits that more than one source has. */
let several: u32 = 0;

// @ts-ignore: decorator
@inline
function wide(operation: u32, a: v128, b: v128): v128 {
  if (operation == BITOP_AND) return v128.and(a, b);
  if (operation == BITOP_OR) return v128.or(a, b);
  if (operation == BITOP_DIFF) return v128.andnot(a, b);
  return v128.xor(a, b);
}

// @ts-ignore: decorator
@inline
function narrow(operation: u32, a: u32, b: u32): u32 {
  if (operation == BITOP_AND) return a & b;
  if (operation == BITOP_OR) return a | b;
  if (operation == BITOP_DIFF) return a & ~b;
  return a ^ b;
}

/** Combines `length` bytes at `source` into those at `target`. */
// @ts-ignore: decorator
@inline
function combineBy(
  operation: u32,
  target: u32,
  source: u32,
  length: u32,
): void {
  let i: u32 = 0;
  while (length - i >= 16) {
    const at = target + i;
    v128.store(at, wide(operation, v128.load(at), v128.load(source + i)));
    i += 16;
  }
  for (; i < length; i++) {
    const byte = <u32>load<u8>(target + i);
    const other = <u32>load<u8>(source + i);
    store<u8>(target + i, <u8>narrow(operation, byte, other));
  }
}

function combine(
  operation: u32,
  target: u32,
  source: u32,
  length: u32,
): void {
  if (operation == COPY) memory.copy(target, source, length);
  else if (operation == BITOP_AND) combineBy(BITOP_AND, target, source, length);
  else if (operation == BITOP_OR) combineBy(BITOP_OR, target, source, length);
  else if (operation == BITOP_DIFF) {
    combineBy(BITOP_DIFF, target, source, length);
  } else combineBy(BITOP_XOR, target, source, length);
}

/** Turns all bits of `length` bytes over. */
function invert(target: u32, length: u32): void {
  let i: u32 = 0;
  while (length - i >= 16) {
    v128.store(target + i, v128.not(v128.load(target + i)));
    i += 16;
  }
  for (; i < length; i++) store<u8>(target + i, ~load<u8>(target + i));
}

/**
 * Counts the bits of a source: those of `target` say whether it is an odd
 * number of sources that has a bit, those of `several` whether it is more than
 * one.
 */
function tally(target: u32, several: u32, source: u32, length: u32): void {
  let i: u32 = 0;
  while (length - i >= 16) {
    const odd = v128.load(target + i);
    const bits = v128.load(source + i);
    const again = v128.and(odd, bits);
    v128.store(several + i, v128.or(v128.load(several + i), again));
    v128.store(target + i, v128.xor(odd, bits));
    i += 16;
  }
  for (; i < length; i++) {
    const odd = load<u8>(target + i);
    const bits = load<u8>(source + i);
    store<u8>(several + i, load<u8>(several + i) | odd & bits);
    store<u8>(target + i, odd ^ bits);
  }
}

/** The bytes that a string has from `at` on, `bytes` at most. */
function bytesFrom(entry: u32, at: u32, bytes: u32): u32 {
  const length: u32 = entry == 0 ? 0 : stringLength(entry);
  return length > at ? min<u32>(bytes, length - at) : 0;
}

/** Combines the `bytes` of a string from `at` on into those at `target`. */
function add(
  operation: u32,
  target: u32,
  entry: u32,
  at: u32,
  bytes: u32,
): void {
  const have = bytesFrom(entry, at, bytes);
  const zerosClear = operation == COPY || operation == BITOP_AND;
  for (let done: u32 = 0; done < have;) {
    const some = stringSpan(entry, at + done, have - done);
    if (spanPtr == 0) {
      if (zerosClear) memory.fill(target + done, 0, some);
    } else if (operation == TALLY) tally(target + done, several + done, spanPtr, some);
    else combine(operation, target + done, spanPtr, some);
    done += some;
  }
  if (have < bytes && zerosClear) memory.fill(target + have, 0, bytes - have);
}

/** Frees the blocks of the last operation, which are left if it has thrown. */
function freeBlocks(): void {
  free(result);
  free(several);
  result = several = 0;
}

/**
 * The key holds what the strings of `count` entries (an array of pointers, 0
 * for the empty string) give, whatever it held before. `length`, not 0, is the
 * length of the longest of them. Returns the entry, or 0 when out of memory,
 * nothing changed.
 */
export function bitmapOp(
  db: u32,
  key: u32,
  keyLength: u32,
  operation: u32,
  entries: u32,
  count: u32,
  length: u32,
): u32 {
  freeBlocks();
  const isPaged = growsIntoPages(0, length);
  result = alloc(isPaged ? CHUNK_BYTES : length);
  if (operation == BITOP_ONE) several = alloc(min<u32>(CHUNK_BYTES, length));
  if (result == 0 || operation == BITOP_ONE && several == 0) {
    freeBlocks();
    return 0;
  }
  const wasOpen = undoSuspend();
  const data = isPaged ? pagedStringNew() : result;
  for (let at: u32 = 0; at < length; at += CHUNK_BYTES) {
    const target = isPaged ? result : result + at;
    const bytes = min<u32>(CHUNK_BYTES, length - at);
    if (operation == BITOP_ONE) combineOne(target, entries, count, at, bytes);
    else combineAll(target, operation, entries, count, at, bytes);
    if (isPaged) pagedWrite(data, at, target, bytes);
  }
  undoResume(wasOpen);
  if (!isPaged) result = 0;
  freeBlocks();
  return stringSetData(db, key, keyLength, isPaged ? ENCODING_PAGED : ENCODING_RAW, data, length);
}

/** Makes a chunk of the result of every operation but ONE. */
function combineAll(
  target: u32,
  operation: u32,
  entries: u32,
  count: u32,
  at: u32,
  bytes: u32,
): void {
  // These two need what any of the others has before they look at the first.
  const isFirstLast = operation == BITOP_DIFF1 || operation == BITOP_ANDOR;
  const start: u32 = isFirstLast ? 1 : 0;
  const each = isFirstLast ? BITOP_OR : operation;
  for (let i = start; i < count; i++) {
    const entry = load<u32>(entries + (i << 2));
    add(i == start ? COPY : each, target, entry, at, bytes);
  }
  if (operation == BITOP_NOT) invert(target, bytes);
  if (isFirstLast) {
    const last = operation == BITOP_ANDOR ? BITOP_AND : BITOP_DIFF;
    add(last, target, load<u32>(entries), at, bytes);
  }
}

/** Makes a chunk of the result of ONE. */
function combineOne(
  target: u32,
  entries: u32,
  count: u32,
  at: u32,
  bytes: u32,
): void {
  add(COPY, target, load<u32>(entries), at, bytes);
  memory.fill(several, 0, bytes);
  for (let i: u32 = 1; i < count; i++) {
    add(TALLY, target, load<u32>(entries + (i << 2)), at, bytes);
  }
  combine(BITOP_DIFF, target, several, bytes);
}
