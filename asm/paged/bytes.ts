/**
 * A sparse array of bytes in the first tree of a paged value. It is cut into chunks that each
 * fit a leaf, and the tree has a record for each chunk that was written. A record may be
 * shorter than its chunk. Bytes that no record has are zeros. The type keeps the length.
 *
 *   record   key: u32 number of the chunk, no name   value: the chunk's first bytes
 *   chunk    the bytes of a leaf, less CHUNK_SPARE_BYTES
 *
 * Every function seeks by offset and keeps no place, so one cursor serves all callers.
 */
import { digestFeed } from "../base/sha1";
import { outReserve, putLength, putRaw, putString } from "../rdb/out";
import { pagedCheck } from "./check";
import {
  CURSOR_BYTES,
  cursorNext,
  cursorNumber,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeSeek,
} from "./cursor";
import { hostPageFailed, PAGE_CORRUPT } from "./host";
import { treeInsert, treeUpdate } from "./insert";
import { pagedTree, TREE_KEY_32, treePageBytes } from "./layout";
import { treeRemove } from "./remove";
import { SAVING_SLOT, scratchFree, scratchTake } from "./scratch";
import { pagedNew, treeInit } from "./value";
const LEAF_SHIFT: u32 = 12;
const INNER_SHIFT: u32 = 11;
/** The part of a leaf that is left for its header and the record's key. */
const CHUNK_SPARE_BYTES: u32 = 64;
/** Bytes of a piece of RDB. Longer strings are saved without compression. */
const SAVED_PIECE_BYTES: u32 = 256 * 1024;
const ZERO_BYTES: u32 = 256;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const zeros: u32 = <u32>memory.data(ZERO_BYTES, 16);

/** A value of a type whose bytes are all zeros. */
export function pagedBytesNew(tag: u32): u32 {
  const paged = pagedNew(tag);
  treeInit(pagedTree(paged, 0), TREE_KEY_32, LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

function chunkBytesOf(paged: u32): u32 {
  const leafBytes = treePageBytes(pagedTree(paged, 0), 0);
  if (leafBytes <= CHUNK_SPARE_BYTES) hostPageFailed(PAGE_CORRUPT);
  return leafBytes - CHUNK_SPARE_BYTES;
}

/** Moves to a chunk, and returns the length of its record; 0 if it has none. */
function seekChunk(paged: u32, chunk: u64): u32 {
  if (!treeSeek(cursor, pagedTree(paged, 0), chunk, 0, 0)) return 0;
  if (cursorValueLength(cursor) - 1 >= chunkBytesOf(paged)) hostPageFailed(PAGE_CORRUPT);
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
 * record has. Returns its length, from 1 to `limit`.
 */
export function pagedSpan(paged: u32, offset: u64, limit: u32): u32 {
  if (limit == 0) unreachable();
  const chunkBytes = chunkBytesOf(paged);
  const within = <u32>(offset % chunkBytes);
  const stored = seekChunk(paged, offset / chunkBytes);
  if (within < stored) {
    spanPtr = cursorValue(cursor) + within;
    return min<u32>(limit, stored - within);
  }
  spanPtr = 0;
  if (limit <= chunkBytes - within) return limit;
  if (!(stored != 0 ? cursorNext(cursor) : cursorSettle(cursor))) return limit;
  const next = cursorNumber(cursor) * chunkBytes;
  if (next <= offset) hostPageFailed(PAGE_CORRUPT);
  return <u32>min<u64>(<u64>limit, next - offset);
}

/** Copies bytes to `target`. */
export function pagedRead(paged: u32, offset: u64, length: u32, target: u32): void {
  for (let done: u32 = 0; done < length;) {
    const bytes = pagedSpan(paged, offset + done, length - done);
    if (spanPtr != 0) memory.copy(target + done, spanPtr, bytes);
    else memory.fill(target + done, 0, bytes);
    done += bytes;
  }
}

/** Feeds bytes to the input of a digest (base/sha1.ts). */
export function pagedFeed(paged: u32, offset: u64, length: u32): void {
  for (let done: u32 = 0; done < length;) {
    let bytes = pagedSpan(paged, offset + done, length - done);
    done += bytes;
    if (spanPtr != 0) digestFeed(spanPtr, bytes);
    else for (; bytes != 0; bytes -= min(bytes, ZERO_BYTES)) digestFeed(zeros, min(bytes, ZERO_BYTES));
  }
}

/** A contiguous copy of bytes, in a slot of scratch.ts. */
export function pagedCopyOut(paged: u32, offset: u64, length: u32, slot: u32): u32 {
  const copy = scratchTake(slot, length);
  pagedRead(paged, offset, length, copy);
  return copy;
}

/** Writes the next piece of bytes as a string of RDB, of which so many are `done`. Returns `done` for the next; 0 after the last. */
export function pagedSaveBytes(paged: u32, offset: u64, length: u32, done: u32): u32 {
  if (length <= SAVED_PIECE_BYTES) {
    putString(pagedCopyOut(paged, offset, length, SAVING_SLOT), length);
    scratchFree(SAVING_SLOT);
    return 0;
  }
  if (done >= length) unreachable();
  if (done == 0) putLength(length);
  const end = done + min<u32>(SAVED_PIECE_BYTES, length - done);
  while (done < end) {
    const bytes = pagedSpan(paged, offset + done, end - done);
    if (spanPtr != 0) putRaw(spanPtr, bytes);
    else {
      const to = outReserve(bytes);
      if (to != 0) memory.fill(to, 0, bytes);
    }
    done += bytes;
  }
  return end == length ? 0 : end;
}

// --------------------------------------------------------------------- writing

function lengthWithoutTrailingZeros(ptr: u32, length: u32): u32 {
  while (length >= 8 && load<u64>(ptr + length - 8) == 0) length -= 8;
  while (length != 0 && load<u8>(ptr + length - 1) == 0) length--;
  return length;
}

/** Writes within one chunk. Its record ends with the last byte that is not zero, so a filter that is emptied shrinks. */
function writeChunk(paged: u32, chunk: u64, within: u32, source: u32, length: u32): void {
  const stored = seekChunk(paged, chunk);
  const significant = lengthWithoutTrailingZeros(source, length);
  if (significant == 0 && within >= stored) return;
  if (significant == 0 && within + length >= stored) {
    const kept = lengthWithoutTrailingZeros(cursorValue(cursor), within);
    if (kept == 0) treeRemove(cursor);
    else treeUpdate(cursor, kept);
    return;
  }
  const end = within + length >= stored ? within + significant : stored;
  const bytes = stored == 0 ? treeInsert(cursor, chunk, 0, 0, end) : treeUpdate(cursor, end);
  if (within > stored) memory.fill(bytes + stored, 0, within - stored);
  memory.copy(bytes + within, source, min<u32>(length, end - within));
}

/**
 * Overwrites bytes with others that are no span of the same value. It can throw halfway,
 * so it needs an open undo log, or a value that nobody sees yet.
 */
export function pagedOverwrite(paged: u32, offset: u64, source: u32, length: u32): void {
  const chunkBytes = chunkBytesOf(paged);
  for (let done: u32 = 0; done < length;) {
    const within = <u32>((offset + done) % chunkBytes);
    const bytes = min<u32>(length - done, chunkBytes - within);
    writeChunk(paged, (offset + done) / chunkBytes, within, source + done, bytes);
    done += bytes;
  }
}

/** 0, or a code for the invariant that is violated. No record may end behind `length`. */
export function pagedBytesCheck(paged: u32, length: u64): u32 {
  const chunkBytes = chunkBytesOf(paged);
  for (let more = treeEdge(cursor, pagedTree(paged, 0), false); more; more = cursorNext(cursor)) {
    const bytes = cursorValueLength(cursor);
    if (bytes - 1 >= chunkBytes || cursorNumber(cursor) * chunkBytes + bytes > length) return 902;
  }
  return pagedCheck(paged);
}
