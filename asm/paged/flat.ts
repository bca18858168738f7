/**
 * Flat arrays, such as the bits of a filter or the counters of a sketch. The arrays of a whole
 * value are blocks of the heap. Those of a paged value lie end to end in its bytes (bytes.ts).
 *
 * `pages` is the head of the value, or 0 if it is whole. A place is an address, or an offset
 * from FIRST_PLACE, so it is never 0. With pages, each function can throw.
 */
import { pieceClip } from "../base/digest_piece";
import { digestFeed, digestMixInput, digestOpen } from "../base/sha1";
import { put32, put64, put8, putBytes, undoReserve } from "../keyspace/undo";
import { pagedBytesNew, pagedCopyOut, pagedFeed, pagedOverwrite, pagedRead, pagedSpan, spanPtr } from "./bytes";
import { operationsJoin } from "./evict";
import { pagingBytes } from "./value";

export const FIRST_PLACE: u64 = 1;
/** The most bytes that `flatPeek` shows. */
export const PEEK_BYTES_MAX: u32 = 2048;
/** The longest array in pages, as for a string of RDB; and in the heap, which must have space to load it. */
export const FLAT_BYTES_MAX: u32 = 0xffe00000;
const WHOLE_BYTES_MAX: u32 = 3 << 29;

/** The most places of `flatKeep`, and the operations on each: two reads, a seek and a change. */
const KEPT_PLACES_MAX: u32 = 32;
const OPERATIONS_PER_PLACE: u32 = 4;

const peeked: u32 = <u32>memory.data(PEEK_BYTES_MAX, 16);

/** The longest array that a value can get now. */
export function flatBytesMax(): f64 {
  return <f64>(pagingBytes == Infinity ? WHOLE_BYTES_MAX : FLAT_BYTES_MAX);
}

/** A head for a new value of a type whose arrays have so many bytes; 0 if that is to be whole. */
export function flatPagesFor(tag: u32, bytes: f64): u32 {
  return bytes >= pagingBytes ? pagedBytesNew(tag) : 0;
}

/**
 * Prepares a change of several places without an undo log; false if they are too many. The caller
 * reads them all, which can throw. Their pages then stay while it reads each again and changes it.
 */
export function flatKeep(places: u32): bool {
  if (places > KEPT_PLACES_MAX) return false;
  operationsJoin(places * OPERATIONS_PER_PLACE);
  return true;
}

/** Copies bytes to an address. */
export function flatRead(pages: u32, at: u64, length: u32, to: u32): void {
  if (pages == 0) memory.copy(to, <u32>at, length);
  else pagedRead(pages, at - FIRST_PLACE, length, to);
}

function peekPages(pages: u32, at: u64, length: u32): u32 {
  if (length > PEEK_BYTES_MAX) unreachable();
  flatRead(pages, at, length, peeked);
  return peeked;
}

/** The address of a few bytes, or of a copy that holds until the next call into this file. */
// @ts-ignore: decorator
@inline
export function flatPeek(pages: u32, at: u64, length: u32): u32 {
  return pages == 0 ? <u32>at : peekPages(pages, at, length);
}

/** The address of any number of bytes, or of a copy in a slot of scratch.ts. */
export function flatView(pages: u32, at: u64, length: u32, slot: u32): u32 {
  return pages == 0 ? <u32>at : pagedCopyOut(pages, at - FIRST_PLACE, length, slot);
}

/** `peekPages` without the copy, for a number that is loaded at once. */
function numberInPages(pages: u32, at: u64, length: u32): u32 {
  if (pagedSpan(pages, at - FIRST_PLACE, length) != length) return peekPages(pages, at, length);
  if (spanPtr != 0) return spanPtr;
  store<u64>(peeked, 0);
  return peeked;
}

// @ts-ignore: decorator
@inline
export function flatLoad<T>(pages: u32, at: u64): T {
  return load<T>(pages == 0 ? <u32>at : numberInPages(pages, at, <u32>sizeof<T>()));
}

/** Changes an unsigned number of 1, 4 or 8 bytes. In the heap, that takes a reserved undo record. */
// @ts-ignore: decorator
@inline
export function flatPut<T>(pages: u32, at: u64, value: T): void {
  if (pages != 0) {
    store<T>(peeked, value);
    pagedOverwrite(pages, at - FIRST_PLACE, peeked, <u32>sizeof<T>());
  } else if (sizeof<T>() == 1) put8(<u32>at, <u32>value);
  else if (sizeof<T>() == 4) put32(<u32>at, <u32>value);
  else put64(<u32>at, <u64>value);
}

/** Overwrites bytes through the undo log; false when out of memory. */
export function flatWrite(pages: u32, at: u64, from: u32, length: u32): bool {
  if (pages == 0) return undoReserve(1) && putBytes(<u32>at, from, length);
  pagedOverwrite(pages, at - FIRST_PLACE, from, length);
  return true;
}

/** Feeds the bytes that are within the current piece to the input of a digest (base/sha1.ts). */
export function flatFeed(pages: u32, at: u64, length: u32): void {
  const span = pieceClip(length);
  at += span >> 32;
  if (pages == 0) digestFeed(<u32>at, <u32>span);
  else pagedFeed(pages, at - FIRST_PLACE, <u32>span);
}

/** `digestMix` of an array. */
export function flatDigest(digest: u32, pages: u32, at: u64, length: u32): void {
  digestOpen();
  flatFeed(pages, at, length);
  digestMixInput(digest);
}
