/**
 * Arrays: values by their index, 0 to 2^64 - 2, with holes between them.
 *
 * Neighbouring indexes share a slice, of `array-slice-size` places; slices of
 * which no place holds a value do not exist. A slice with few values is sparse:
 * places and words in order. With more it is dense: words by place, of a window
 * that grows to where values are. Words are values, or tell where they are
 * (word.ts).
 *
 *   an array       +0  tree of its slices, by number (structures/id_tree.ts)
 *                  +8  u64 index that ARINSERT or ARRING wrote last, or NOWHERE
 *                  +16 u32 values   +20 u8 bits of an index that are the place
 *                  +21 u8 log2 of the longest text it has had, rounded down
 *   a slice        +0  u64 number, the index without those bits   +8 u64 0
 *                  +16 u32 block of its words   +20 u32 values
 *                  +24 u32 room: places of the window, or words of a sparse one
 *                  +28 u32 first place of the window, or SPARSE
 *   block, dense   u64 words, 0 for holes
 *   block, sparse  10 bytes each: u16 place, u64 word
 *
 * Invariants: no slice is empty but while a command fills it, and an array that
 * a key holds has a value. Finding a slice is O(log slices), a place in it O(1).
 * Slices change their encoding when Redis's do.
 */
import { entryIsPaged, valuePtr } from "../../keyspace/entry";
import { pagedOwn } from "../../paged/layout";

export const ARRAY_CURSOR: u32 = 8;
export const ARRAY_COUNT: u32 = 16;
export const ARRAY_BITS: u32 = 20;
export const ARRAY_LONGEST: u32 = 21;
export const ARRAY_BYTES: u32 = 24;
/** The word that a paged array (paged.ts) has in place of the root of its slices. No block has this address. */
export const PAGED_MARK: u32 = 1;
/** Slices that a directory has places for, and each entry of a directory of those. */
export const DIRECTORY_BITS: u64 = 11;

export const SLICE_BLOCK: u32 = 16;
export const SLICE_COUNT: u32 = 20;
export const SLICE_ROOM: u32 = 24;
export const SLICE_FIRST: u32 = 28;
export const SLICE_BYTES: u32 = 32;

/** Nothing has been inserted at the cursor yet; no index either. */
export const NOWHERE: u64 = u64.MAX_VALUE;
/** The greatest index. */
export const INDEX_MAX: u64 = NOWHERE - 1;
/** Instead of the first place of a window. */
export const SPARSE: u32 = 0xffffffff;
/** No place of a slice. */
export const NO_PLACE: u32 = 0xffffffff;

export const WORD_BYTES: u32 = 8;
export const PAIR_BYTES: u32 = 10;

/** Encoding of a value of type array that is a slice no array has any more. */
export const LONE_SLICE: u32 = 0;

/** Places of the slices of new arrays, as a power of two (`array-slice-size`). */
export let newBits: u32 = 12;
/** A sparse slice has no more values than this (`array-sparse-kmax`); 0: none is sparse. */
export let sparseMax: u32 = 10;
/** A dense slice with no more values than this may become sparse (`array-sparse-kmin`). */
export let sparseMin: u32 = 5;

/** Sets the size of new slices, and when slices change their encoding. */
export function arrayLimits(
  sliceSize: u32,
  sparseValuesMax: u32,
  sparseValuesMin: u32,
): void {
  newBits = 31 - clz(sliceSize);
  sparseMax = sparseValuesMax;
  sparseMin = sparseValuesMin;
}

/** The array of an entry, paged or not. */
// @ts-ignore: decorator
@inline
export function arrayOf(entry: u32): u32 {
  return entryIsPaged(entry) ? pagedOwn(valuePtr(entry)) : valuePtr(entry);
}

// @ts-ignore: decorator
@inline
export function arrayIsPaged(array: u32): bool {
  return load<u32>(array) == PAGED_MARK;
}

// @ts-ignore: decorator
@inline
export function arrayCount(array: u32): u32 {
  return load<u32>(array, ARRAY_COUNT);
}

// @ts-ignore: decorator
@inline
export function arrayBits(array: u32): u32 {
  return <u32>load<u8>(array, ARRAY_BITS);
}

// @ts-ignore: decorator
@inline
export function sliceNumber(slice: u32): u64 {
  return load<u64>(slice);
}

// @ts-ignore: decorator
@inline
export function sliceBlock(slice: u32): u32 {
  return load<u32>(slice, SLICE_BLOCK);
}

// @ts-ignore: decorator
@inline
export function sliceCount(slice: u32): u32 {
  return load<u32>(slice, SLICE_COUNT);
}

// @ts-ignore: decorator
@inline
export function sliceRoom(slice: u32): u32 {
  return load<u32>(slice, SLICE_ROOM);
}

// @ts-ignore: decorator
@inline
export function sliceFirst(slice: u32): u32 {
  return load<u32>(slice, SLICE_FIRST);
}

// @ts-ignore: decorator
@inline
export function sliceIsSparse(slice: u32): bool {
  return load<u32>(slice, SLICE_FIRST) == SPARSE;
}

/** Index of a place of a slice. */
// @ts-ignore: decorator
@inline
export function indexOf(array: u32, slice: u32, place: u32): u64 {
  return sliceNumber(slice) << <u64>arrayBits(array) | <u64>place;
}

/** The next power of two that is not below a number. */
// @ts-ignore: decorator
@inline
export function powerFrom(value: u32): u32 {
  return value <= 1 ? 1 : 1 << 32 - clz(value - 1);
}

/** Address of a pair of a sparse slice. */
// @ts-ignore: decorator
@inline
export function pairAt(slice: u32, position: u32): u32 {
  return sliceBlock(slice) + position * PAIR_BYTES;
}
