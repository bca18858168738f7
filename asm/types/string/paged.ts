/**
 * Paged strings (paged/layout.ts). The string is cut into chunks that each fit a leaf, and
 * the first tree has a record for each chunk that was written. A record may be shorter
 * than its chunk. Bytes that no record has are zeros, so a sparse bitmap takes few pages.
 *
 *   own bytes   +0 u32 length of the string
 *   record      key: u32 number of the chunk, no name   value: the chunk's first bytes
 *   chunk       the bytes of a leaf, less CHUNK_SPARE_BYTES
 *
 * Every function seeks by offset and keeps no place, so one cursor serves all callers.
 */
import { allocBuffer, free } from "../../base/memory";
import { INLINE_VALUE_BYTES_MAX } from "../../keyspace/entry";
import { put32, undoReserve } from "../../keyspace/undo";
import { pagedCheck } from "../../paged/check";
import {
  CURSOR_BYTES,
  cursorNext,
  cursorNumber,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeSeek,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT, PAGE_NO_MEMORY } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedOwn, pagedTree, TREE_KEY_32, treePageBytes } from "../../paged/layout";
import { pagesInTier } from "../../paged/tier_swap";
import { pagedNew, pagingBytes, treeInit } from "../../paged/value";
import { TYPE_STRING } from "./tag";

const LEAF_SHIFT: u32 = 12;
const INNER_SHIFT: u32 = 11;
/** The part of a leaf that is left for its header and the record's key. */
const CHUNK_SPARE_BYTES: u32 = 64;
/** A string that is never edited in place stays whole below this length. */
export const UNEDITED_BYTES_MIN: u32 = 256 * 1024;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** Whether a string that one write extends from `have` to `length` bytes is paged by that write. */
// @ts-ignore: decorator
@inline
export function growsIntoPages(have: u32, length: u32): bool {
  return length > INLINE_VALUE_BYTES_MAX && <f64>length - <f64>have > pagingBytes && !pagesInTier;
}

/** An empty string. The undo log must be suspended. */
export function pagedStringNew(): u32 {
  const paged = pagedNew(TYPE_STRING);
  treeInit(pagedTree(paged, 0), TREE_KEY_32, LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

// @ts-ignore: decorator
@inline
export function pagedStringLength(paged: u32): u32 {
  return load<u32>(pagedOwn(paged));
}

function chunkBytesOf(paged: u32): u32 {
  const leafBytes = treePageBytes(pagedTree(paged, 0), 0);
  if (leafBytes <= CHUNK_SPARE_BYTES) hostPageFailed(PAGE_CORRUPT);
  return leafBytes - CHUNK_SPARE_BYTES;
}

/** Whether the record under the cursor lies within its chunk and within the string. */
function isRecordValid(paged: u32): bool {
  const chunkBytes = chunkBytesOf(paged);
  const bytes = cursorValueLength(cursor);
  return bytes != 0 && bytes <= chunkBytes &&
    cursorNumber(cursor) * chunkBytes + bytes <= <u64>pagedStringLength(paged);
}

/** Moves to a chunk, and returns the length of its record; 0 if it has none. */
function seekChunk(paged: u32, chunk: u32): u32 {
  if (!treeSeek(cursor, pagedTree(paged, 0), chunk, 0, 0)) return 0;
  if (!isRecordValid(paged)) hostPageFailed(PAGE_CORRUPT);
  return cursorValueLength(cursor);
}

// --------------------------------------------------------------------- reading

/** The bytes of the last span, valid until the next call into this file; 0 if they are zeros. */
export let spanPtr: u32 = 0;

/** Makes bytes that are not paged the last span. */
export function spanSet(ptr: u32): void {
  spanPtr = ptr;
}

/**
 * Finds the span that begins at an offset: contiguous bytes, or a run of zeros that no
 * record has. Returns its length, from 1 to `limit`. The string must have `limit` bytes there.
 */
export function pagedSpan(paged: u32, offset: u32, limit: u32): u32 {
  if (limit == 0 || <u64>offset + limit > <u64>pagedStringLength(paged)) unreachable();
  const chunkBytes = chunkBytesOf(paged);
  const within = offset % chunkBytes;
  const stored = seekChunk(paged, offset / chunkBytes);
  if (within < stored) {
    spanPtr = cursorValue(cursor) + within;
    return min<u32>(limit, stored - within);
  }
  spanPtr = 0;
  if (limit <= chunkBytes - within) return limit;
  if (!(stored != 0 ? cursorNext(cursor) : cursorSettle(cursor))) return limit;
  const next = cursorNumber(cursor) * chunkBytes;
  if (next <= <u64>offset) hostPageFailed(PAGE_CORRUPT);
  return <u32>min<u64>(<u64>limit, next - offset);
}

/** Copies bytes that the string has to `target`. */
export function pagedRead(paged: u32, offset: u32, length: u32, target: u32): void {
  for (let done: u32 = 0; done < length;) {
    const bytes = pagedSpan(paged, offset + done, length - done);
    if (spanPtr != 0) memory.copy(target + done, spanPtr, bytes);
    else memory.fill(target + done, 0, bytes);
    done += bytes;
  }
}

/** Slots for contiguous copies: 0 and 1 for views, and one for saving. */
export const SAVING_SLOT: u32 = 2;
const SLOTS: u32 = 3;
const copies: u32 = <u32>memory.data(SLOTS * 4, 4);

/** A contiguous copy of the string, which replaces the copy in a slot. */
export function pagedFlatten(paged: u32, slot: u32): u32 {
  pagedFlatFree(slot);
  const length = pagedStringLength(paged);
  const copy = allocBuffer(length);
  if (copy == 0) hostPageFailed(PAGE_NO_MEMORY);
  store<u32>(copies + (slot << 2), copy);
  pagedRead(paged, 0, length, copy);
  return copy;
}

export function pagedFlatFree(slot: u32): void {
  free(load<u32>(copies + (slot << 2)));
  store<u32>(copies + (slot << 2), 0);
}

/** Frees all contiguous copies, which ends the views of paged strings. */
export function stringCopiesFree(): void {
  for (let slot: u32 = 0; slot < SLOTS; slot++) pagedFlatFree(slot);
}

// --------------------------------------------------------------------- writing

/** Pads the string with zeros to at least `length` bytes. */
export function pagedExtend(paged: u32, length: u32): void {
  if (length <= pagedStringLength(paged)) return;
  if (!undoReserve(1)) hostPageFailed(PAGE_NO_MEMORY);
  put32(pagedOwn(paged), length);
}

function lengthWithoutTrailingZeros(ptr: u32, length: u32): u32 {
  while (length >= 8 && load<u64>(ptr + length - 8) == 0) length -= 8;
  while (length != 0 && load<u8>(ptr + length - 1) == 0) length--;
  return length;
}

/** Writes within one chunk. Zeros do not make its record longer. */
function writeChunk(paged: u32, chunk: u32, within: u32, source: u32, length: u32): void {
  const stored = seekChunk(paged, chunk);
  const significant = lengthWithoutTrailingZeros(source, length);
  const end = significant == 0 ? stored : max<u32>(stored, within + significant);
  if (end <= within) return;
  const bytes = stored == 0 ? treeInsert(cursor, chunk, 0, 0, end) : treeUpdate(cursor, end);
  if (within > stored) memory.fill(bytes + stored, 0, within - stored);
  memory.copy(bytes + within, source, min<u32>(length, end - within));
}

/**
 * Overwrites or adds bytes, which must not be a span of the same string. It can throw
 * halfway, so it needs an open undo log, or a string that nobody sees yet.
 */
export function pagedWrite(paged: u32, offset: u32, source: u32, length: u32): void {
  if (offset + length < offset) unreachable();
  pagedExtend(paged, offset + length);
  const chunkBytes = chunkBytesOf(paged);
  for (let done: u32 = 0; done < length;) {
    const within = (offset + done) % chunkBytes;
    const bytes = min<u32>(length - done, chunkBytes - within);
    writeChunk(paged, (offset + done) / chunkBytes, within, source + done, bytes);
    done += bytes;
  }
}

/** 0, or a code for the invariant that is violated. */
export function pagedStringCheck(paged: u32): u32 {
  for (let more = treeEdge(cursor, pagedTree(paged, 0), false); more; more = cursorNext(cursor)) {
    if (!isRecordValid(paged)) return 2;
  }
  return pagedCheck(paged);
}
