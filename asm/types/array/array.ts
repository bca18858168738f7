/** Reading and changing an array by index. */
import { alloc, free } from "../../base/memory";
import {
  put32,
  undoFree,
  undoReserve,
  undoValueDefer,
} from "../../keyspace/undo";
import {
  idAdd,
  idAtOrAfter,
  idAtOrBefore,
  idFind,
  idLast,
  idNext,
  idPrevious,
  idRemove,
} from "../../structures/id_tree";
import {
  ARRAY_BITS,
  ARRAY_BYTES,
  ARRAY_COUNT,
  ARRAY_CURSOR,
  ARRAY_LONGEST,
  arrayBits,
  arrayCount,
  arrayIsPaged,
  indexOf,
  LONE_SLICE,
  newBits,
  NO_PLACE,
  NOWHERE,
  sliceBlock,
  sliceCount,
  sliceIsSparse,
  sliceNumber,
  SPARSE,
  sparseMax,
} from "./layout";
import {
  pagedCut,
  pagedGet,
  pagedLength,
  pagedPut,
  pagedWalkFrom,
  pagedWalkIndex,
  pagedWalkStep,
  pagedWalkWord,
} from "./paged";
import {
  placeFrom,
  placeUpTo,
  RECORDS,
  sliceCut,
  sliceFree,
  sliceGet,
  sliceMakeDense,
  sliceNew,
  slicePut,
} from "./slice";
import { blockLength, wordCopy, wordDrop, wordIsBlock, wordNew, wordOfView, wordWithin } from "./word";
import { TYPE_ARRAY } from "./tag";

/** Arrays that there are, with those that are being freed. */
let arrays: u32 = 0;

export function arrayTotal(): u32 {
  return arrays;
}

/** Counts heads of paged arrays that are made or freed. */
export function arraysAdd(change: i32): void {
  arrays += change;
}

/** An empty array, which nobody has; 0 when out of memory. `arrayEnd` frees it. */
export function arrayNew(): u32 {
  const array = alloc(ARRAY_BYTES);
  if (array == 0) return 0;
  arrays++;
  memory.fill(array, 0, ARRAY_BYTES);
  store<u64>(array, NOWHERE, ARRAY_CURSOR);
  store<u32>(array, newBits, ARRAY_BITS);
  return array;
}

/** Frees an array without slices. */
export function arrayEnd(array: u32): void {
  arrays--;
  free(array);
}

// @ts-ignore: decorator
@inline
export function numberOf(array: u32, index: u64): u64 {
  return index >> <u64>arrayBits(array);
}

// @ts-ignore: decorator
@inline
export function placeOf(array: u32, index: u64): u32 {
  return <u32>index & (1 << arrayBits(array)) - 1;
}

/** The word at an index; 0 if that is a hole. */
export function arrayGet(array: u32, index: u64): u64 {
  if (arrayIsPaged(array)) return pagedGet(array, index);
  const slice = idFind(array, numberOf(array, index), 0);
  return slice == 0 ? 0 : sliceGet(slice, placeOf(array, index));
}

/** The greatest index that has a value, and one; 0 of an empty array. */
export function arrayLength(array: u32): u64 {
  if (arrayIsPaged(array)) return pagedLength(array);
  const slice = idLast(array);
  if (slice == 0) return 0;
  return indexOf(array, slice, placeUpTo(slice, SPARSE - 1)) + 1;
}

function addCount(array: u32, more: i32): void {
  if (more != 0) put32(array + ARRAY_COUNT, arrayCount(array) + more);
}

// -------------------------------------------------------------------- putting

/** A new slice of the array, sparse or with a window from a place on; 0 when out of memory. */
function addSlice(array: u32, number: u64, dense: u32): u32 {
  const slice = sliceNew(number, arrayBits(array), dense);
  if (slice == 0 || idAdd(array, slice)) return slice;
  undoFree(sliceBlock(slice));
  undoFree(slice);
  return 0;
}

/**
 * Puts a text at an index: 1 if that was a hole, 0 if not, -1 when out of memory.
 * Then the array holds what it held, but may have an empty slice, unless an undo
 * log is open to take that back.
 */
export function arrayPut(array: u32, index: u64, ptr: u32, length: u32): i32 {
  if (arrayIsPaged(array)) {
    const within = wordWithin(ptr, length);
    return pagedPut(array, index, within != 0 ? within : wordOfView(ptr, length));
  }
  if (!undoReserve(RECORDS)) return -1;
  const word = wordNew(ptr, length);
  return word == 0 ? -1 : arrayPutWord(array, index, word);
}

/** `arrayPut` of the value of another array's word. */
export function arrayPutCopy(array: u32, index: u64, word: u64): i32 {
  if (arrayIsPaged(array)) return pagedPut(array, index, word);
  const copy = wordCopy(word);
  return copy == 0 ? -1 : arrayPutWord(array, index, copy);
}

/** `arrayPut` of a word, which is the array's then, or dropped. The array is not paged. */
export function arrayPutWord(array: u32, index: u64, word: u64): i32 {
  if (wordIsBlock(word)) {
    const longest = max<u32>(load<u8>(array, ARRAY_LONGEST), 31 - clz(blockLength(word)));
    store<u8>(array, <u8>longest, ARRAY_LONGEST);
  }
  const number = numberOf(array, index);
  const place = placeOf(array, index);
  let slice = idFind(array, number, 0);
  if (slice == 0) {
    slice = addSlice(array, number, sparseMax == 0 ? place : SPARSE);
  }
  const added = slice != 0 && undoReserve(RECORDS)
    ? slicePut(slice, arrayBits(array), place, word)
    : -1;
  if (added < 0) wordDrop(word);
  else addCount(array, added);
  return added;
}

/** Values of a slice from one place to another. */
function countBetween(slice: u32, from: u32, to: u32): u32 {
  let count: u32 = 0;
  for (let place = placeFrom(slice, from); place <= to;) {
    count++;
    if (place == to) break;
    place = placeFrom(slice, place + 1);
  }
  return count;
}

/**
 * Several neighbours are about to be put from one index to another: makes slices
 * dense that they would make dense one by one. False when out of memory.
 */
export function arrayExpect(array: u32, from: u64, to: u64): bool {
  if (sparseMax == 0 || arrayIsPaged(array)) return true;
  const bits = arrayBits(array);
  const last = numberOf(array, to);
  for (let number = numberOf(array, from); number <= last; number++) {
    if (!undoReserve(RECORDS)) return false;
    const start = number == numberOf(array, from) ? placeOf(array, from) : 0;
    const end = number == last ? placeOf(array, to) : (1 << bits) - 1;
    const places = end - start + 1;
    const slice = idFind(array, number, 0);
    if (slice == 0) {
      if (places > sparseMax && addSlice(array, number, start) == 0) return false;
    } else if (sliceIsSparse(slice)) {
      const count = sliceCount(slice) + places;
      const isTooMany = places > sparseMax ||
        count - countBetween(slice, start, end) > sparseMax;
      if (isTooMany && !sliceMakeDense(slice, bits)) return false;
    }
  }
  return true;
}

// ------------------------------------------------------------------- deleting

/** Takes a slice out of the array, with all values it still has. */
function removeSlice(array: u32, slice: u32): bool {
  if (!idRemove(array, sliceNumber(slice), 0) || !undoReserve(1)) return false;
  if (!undoValueDefer(TYPE_ARRAY, LONE_SLICE, slice)) sliceFree(slice);
  return true;
}

/**
 * Deletes the values from one index to another, both included. Returns how many
 * there were, or -1 when out of memory, which is only so while an undo log is open.
 */
export function arrayCut(array: u32, from: u64, to: u64): f64 {
  if (arrayIsPaged(array)) return pagedCut(array, from, to);
  const last = numberOf(array, to);
  let deleted: f64 = 0;
  let slice = idAtOrAfter(array, numberOf(array, from), 0);
  while (slice != 0 && sliceNumber(slice) <= last) {
    const number = sliceNumber(slice);
    const most: u32 = (1 << arrayBits(array)) - 1;
    const start = number == numberOf(array, from) ? placeOf(array, from) : 0;
    const end = number == last ? placeOf(array, to) : most;
    if (!undoReserve(RECORDS)) return -1;
    // A whole slice is given up at once.
    const isWhole = start == 0 && end == most;
    const cut = isWhole ? <i32>sliceCount(slice) : sliceCut(slice, start, end);
    if (cut < 0 || !undoReserve(RECORDS)) return -1;
    addCount(array, -cut);
    deleted += cut;
    if (isWhole || sliceCount(slice) == 0) {
      if (!removeSlice(array, slice)) return -1;
    }
    if (number == last) break;
    slice = idAtOrAfter(array, number + 1, 0);
  }
  return deleted;
}

// -------------------------------------------------------------------- walking

let walked: u32 = 0;
let walkedSlice: u32 = 0;
let nextPlace: u32 = 0;
let walkEnd: u64 = 0;
let walksBack: bool = false;
/** Whether a walk of a paged array stands on a value, and whether `walkNext` has yet to return that. */
let isOnPage: bool = false;
let isAhead: bool = false;

/** Where the walk has come to, and the word there. */
export let walkIndex: u64 = 0;
export let walkWord: u64 = 0;

/**
 * Begins a walk over the values from one index to another, which may be the
 * smaller one. The array must not change before its end.
 */
export function walkBegin(array: u32, from: u64, to: u64): void {
  walked = array;
  walkEnd = to;
  walksBack = from > to;
  isOnPage = false;
  if (!arrayIsPaged(array)) return enter(from);
  walkedSlice = 0;
  isAhead = true;
  isOnPage = pagedWalkFrom(array, from, walksBack);
}

function nextPaged(): bool {
  isOnPage = isAhead || walkIndex != walkEnd && pagedWalkStep(walksBack);
  isAhead = false;
  if (!isOnPage) return false;
  walkIndex = pagedWalkIndex();
  isOnPage = walksBack ? walkIndex >= walkEnd : walkIndex <= walkEnd;
  if (isOnPage) walkWord = pagedWalkWord();
  return isOnPage;
}

/** Goes on at an index, or, where no slice is, at the next one. */
function enter(index: u64): void {
  const number = numberOf(walked, index);
  walkedSlice = walksBack
    ? idAtOrBefore(walked, number, 0)
    : idAtOrAfter(walked, number, 0);
  if (walkedSlice == 0) return;
  const isThere = sliceNumber(walkedSlice) == number;
  nextPlace = isThere ? placeOf(walked, index) : walksBack ? SPARSE - 1 : 0;
}

/** Goes to the next value; false at the end. */
export function walkNext(): bool {
  while (walkedSlice != 0) {
    const place = walksBack
      ? placeUpTo(walkedSlice, nextPlace)
      : placeFrom(walkedSlice, nextPlace);
    if (place != NO_PLACE) {
      walkIndex = indexOf(walked, walkedSlice, place);
      if (walksBack ? walkIndex < walkEnd : walkIndex > walkEnd) break;
      walkWord = sliceGet(walkedSlice, place);
      nextPlace = place + (walksBack ? -1 : 1);
      if (walksBack && place == 0) leave();
      return true;
    }
    leave();
  }
  walkedSlice = 0;
  return isOnPage && nextPaged();
}

/** Goes on to the next slice. */
function leave(): void {
  walkedSlice = walksBack
    ? idPrevious(walked, walkedSlice)
    : idNext(walked, walkedSlice);
  nextPlace = walksBack ? SPARSE - 1 : 0;
}
