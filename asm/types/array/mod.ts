/**
 * Values of type array: what values of every type have to offer (types/table.ts).
 * A slice that was taken out of an array while an undo log was open is one, too.
 */
import { alloc, free, usableSize } from "../../base/memory";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import {
  idAdd,
  idCount,
  idFirst,
  idNext,
  idTakeLast,
  idUsage,
} from "../../structures/id_tree";
import { arrayEnd, arrayNew } from "./array";
import {
  ARRAY_CURSOR,
  ARRAY_BYTES,
  arrayCount,
  LONE_SLICE,
  NO_PLACE,
  SLICE_BLOCK,
  SLICE_BYTES,
  SLICE_COUNT,
  sliceBlock,
  sliceCount,
  sliceIsSparse,
  sliceFirst,
  PAIR_BYTES,
} from "./layout";
import {
  placeFrom,
  sliceBlockBytes,
  sliceFree,
  sliceGet,
} from "./slice";
import { blockPtr, wordCopy, wordIsBlock } from "./word";

/** Slices, and values outside of their words, that are measured; the others are taken to be as large. */
const SLICES_MEASURED: u32 = 64;
const VALUES_MEASURED: u32 = 1024;

/** Values that are there. */
export function arrayLengthOf(encoding: u32, ptr: u32): u32 {
  return encoding == LONE_SLICE ? sliceCount(ptr) : arrayCount(ptr);
}

// ------------------------------------------------------------------ measuring

/** Bytes of the blocks of a slice's values, as far as the first of them tell. */
function outsideBytes(slice: u32): f64 {
  let bytes: f64 = 0;
  let seen: u32 = 0;
  let place = placeFrom(slice, 0);
  while (place != NO_PLACE && seen < VALUES_MEASURED) {
    const word = sliceGet(slice, place);
    if (wordIsBlock(word)) bytes += <f64>usableSize(blockPtr(word));
    seen++;
    place = placeFrom(slice, place + 1);
  }
  return seen == 0 ? 0 : bytes * <f64>sliceCount(slice) / <f64>seen;
}

/** Bytes of all blocks of the array; about, if it is large. */
export function arrayUsage(_encoding: u32, ptr: u32): f64 {
  let bytes: f64 = 0;
  let measured: u32 = 0;
  let slice = idFirst(ptr);
  while (slice != 0 && measured < SLICES_MEASURED) {
    bytes += <f64>(usableSize(slice) + usableSize(sliceBlock(slice))) +
      outsideBytes(slice);
    measured++;
    slice = idNext(ptr, slice);
  }
  if (measured != 0) bytes *= <f64>idCount(ptr) / <f64>measured;
  return <f64>usableSize(ptr) + idUsage(ptr) + bytes;
}

// -------------------------------------------------------------------- copying

/** Address of the word of a position in a slice's block. */
// @ts-ignore: decorator
@inline
function wordAt(slice: u32, place: u32, position: u32): u32 {
  return sliceIsSparse(slice)
    ? sliceBlock(slice) + position * PAIR_BYTES + 2
    : sliceBlock(slice) + (place - sliceFirst(slice) << 3);
}

/** A slice that shares nothing with this one; 0 when out of memory. */
function sliceCopy(slice: u32): u32 {
  const copy = alloc(SLICE_BYTES);
  const block = alloc(sliceBlockBytes(slice));
  if (copy == 0 || block == 0) {
    free(copy);
    free(block);
    return 0;
  }
  memory.copy(copy, slice, SLICE_BYTES);
  memory.copy(block, sliceBlock(slice), sliceBlockBytes(slice));
  store<u32>(copy, block, SLICE_BLOCK);
  let position: u32 = 0;
  for (let place = placeFrom(slice, 0); place != NO_PLACE; position++) {
    const at = wordAt(copy, place, position);
    const word = wordCopy(load<u64>(at));
    if (word == 0) {
      giveUp(copy, place, position);
      return 0;
    }
    store<u64>(at, word);
    place = placeFrom(slice, place + 1);
  }
  return copy;
}

/** Frees a copy that is its own only as far as before a place. */
function giveUp(copy: u32, from: u32, position: u32): void {
  if (sliceIsSparse(copy)) store<u32>(copy, position, SLICE_COUNT);
  else {
    for (let place = from; place != NO_PLACE;) {
      store<u64>(wordAt(copy, place, 0), 0);
      place = placeFrom(copy, place);
    }
  }
  sliceFree(copy);
}

/** A deep copy; 0 when out of memory. */
export function arrayCopy(encoding: u32, ptr: u32): u32 {
  const wasOpen = undoSuspend();
  let copy = arrayNew();
  let slice = copy == 0 ? 0 : idFirst(ptr);
  while (slice != 0) {
    const own = sliceCopy(slice);
    if (own == 0 || !idAdd(copy, own)) {
      if (own != 0) sliceFree(own);
      while (arrayFreeSome(encoding, copy, 1 << 30));
      copy = 0;
      break;
    }
    slice = idNext(ptr, slice);
  }
  if (copy != 0) {
    memory.copy(copy + ARRAY_CURSOR, ptr + ARRAY_CURSOR, ARRAY_BYTES - ARRAY_CURSOR);
  }
  undoResume(wasOpen);
  return copy;
}

// -------------------------------------------------------------------- freeing

/** Frees about `limit` values; true while more remain. */
export function arrayFreeSome(encoding: u32, ptr: u32, limit: u32): bool {
  if (encoding == LONE_SLICE) {
    sliceFree(ptr);
    return false;
  }
  while (limit > 0) {
    const slice = idTakeLast(ptr);
    if (slice == 0) {
      arrayEnd(ptr);
      return false;
    }
    limit -= min<u32>(limit, sliceCount(slice) + 1);
    sliceFree(slice);
  }
  return true;
}
