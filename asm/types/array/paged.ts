/**
 * Paged arrays (paged/layout.ts). The first tree is counted, and has a record for each
 * value. Its key is the u64 index without a name. Its value is the u64 word (word.ts), or,
 * for a text that no word holds, a zero byte and that text of 8 bytes or more.
 *
 * The type's own bytes begin like an array in memory (layout.ts), and their address is the
 * `array` that functions take. Slices and directories are only counted, for ARINFO.
 *
 *   +0  u32 PAGED_MARK   +4 u32 slices   +8 u64 cursor
 *   +16 u32 values       +20 u8 bits     +24 u32 directories
 *
 * Functions throw when they cannot have a page or memory. Those that change an array need
 * an open undo log, or an array that nobody sees yet.
 */
import { put32, undoReserve } from "../../keyspace/undo";
import {
  CURSOR_BYTES,
  cursorNext,
  cursorNumber,
  cursorPrevious,
  cursorRank,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT, PAGE_NO_MEMORY } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedOwn, pagedTree, treeLength } from "../../paged/layout";
import { treeRemoveRange } from "../../paged/remove";
import { ARRAY_COUNT, arrayBits, DIRECTORY_BITS, NOWHERE, WORD_BYTES } from "./layout";
import { blockLength, blockPtr, wordIsBlock, wordOfView } from "./word";

export const PAGED_SLICES: u32 = 4;
export const PAGED_DIRECTORIES: u32 = 24;

/** Reads single values, walks, and changes: each may run while another's value is in use. */
const reader: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const walker: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const writer: u32 = <u32>memory.data(CURSOR_BYTES, 8);

// @ts-ignore: decorator
@inline
export function treeOf(array: u32): u32 {
  return pagedTree(array - pagedOwn(0), 0);
}

/** Bits of an index that are its place in a directory of slices. */
// @ts-ignore: decorator
@inline
export function directoryBits(array: u32): u64 {
  return <u64>arrayBits(array) + DIRECTORY_BITS;
}

/** The word in the record under a cursor; 0 if the record has a text instead. */
export function storedWord(cursor: u32): u64 {
  const length = cursorValueLength(cursor);
  if (length > WORD_BYTES) return 0;
  if (length < WORD_BYTES || wordIsBlock(load<u64>(cursorValue(cursor)))) hostPageFailed(PAGE_CORRUPT);
  return load<u64>(cursorValue(cursor));
}

/** The text in the record under a cursor. */
export function storedText(cursor: u32): u32 {
  return cursorValue(cursor) + 1;
}

export function storedTextLength(cursor: u32): u32 {
  return cursorValueLength(cursor) - 1;
}

function wordAt(cursor: u32): u64 {
  const word = storedWord(cursor);
  return word != 0 ? word : wordOfView(storedText(cursor), storedTextLength(cursor));
}

// --------------------------------------------------------------------- reading

/** `arrayGet` of a paged array. The word is valid until the next one is read. */
export function pagedGet(array: u32, index: u64): u64 {
  return treeSeek(reader, treeOf(array), index, 0, 0) ? wordAt(reader) : 0;
}

export function pagedLength(array: u32): u64 {
  return treeEdge(reader, treeOf(array), true) ? cursorNumber(reader) + 1 : 0;
}

/** Moves the walk to the first value from an index on, in its direction; false if there is none. */
export function pagedWalkFrom(array: u32, index: u64, isBack: bool): bool {
  return treeSeek(walker, treeOf(array), index, 0, 0) || (isBack ? cursorPrevious(walker) : cursorSettle(walker));
}

export function pagedWalkStep(isBack: bool): bool {
  return isBack ? cursorPrevious(walker) : cursorNext(walker);
}

export function pagedWalkIndex(): u64 {
  return cursorNumber(walker);
}

export function pagedWalkWord(): u64 {
  return wordAt(walker);
}

/** The rank of the first value from an index on. It moves the writer there. */
function rankFrom(tree: u32, index: u64): u32 {
  treeSeek(writer, tree, index, 0, 0);
  return cursorRank(writer);
}

/** The index of the value of a rank; NOWHERE if there is none. */
function indexOfRank(tree: u32, rank: u32): u64 {
  if (rank >= treeLength(tree)) return NOWHERE;
  treeSelect(writer, tree, rank);
  return cursorNumber(writer);
}

/** The rank after the last value whose index differs from that of a rank in its low `bits` only. */
export function groupEnd(tree: u32, rank: u32, bits: u64): u32 {
  const next = (indexOfRank(tree, rank) >> bits) + 1 << bits;
  const end = next == 0 ? treeLength(tree) : rankFrom(tree, next);
  if (end <= rank) hostPageFailed(PAGE_CORRUPT);
  return end;
}

/** The number of groups (slices or directories) with a value from one rank up to another. */
export function groupsBetween(tree: u32, rank: u32, end: u32, bits: u64): u32 {
  let groups: u32 = 0;
  for (; rank < end; groups++) rank = rank + 1 == end ? end : groupEnd(tree, rank, bits);
  return groups;
}

// -------------------------------------------------------------------- changing

// @ts-ignore: decorator
@inline
function sharesGroup(neighbor: u64, index: u64, bits: u64): bool {
  return neighbor != NOWHERE && (neighbor ^ index) >> bits == 0;
}

function addTo(address: u32, change: u32): void {
  if (!undoReserve(1)) hostPageFailed(PAGE_NO_MEMORY);
  if (change != 0) put32(address, load<u32>(address) + change);
}

/** Counts a value for the hole that the writer stands in, and returns the writer to it. */
function countAdded(array: u32, index: u64): void {
  const after = cursorSettle(writer) ? cursorNumber(writer) : NOWHERE;
  const before = cursorPrevious(writer) ? cursorNumber(writer) : NOWHERE;
  let bits = <u64>arrayBits(array);
  addTo(array + PAGED_SLICES, <u32>!(sharesGroup(before, index, bits) || sharesGroup(after, index, bits)));
  bits = directoryBits(array);
  addTo(array + PAGED_DIRECTORIES, <u32>!(sharesGroup(before, index, bits) || sharesGroup(after, index, bits)));
  addTo(array + ARRAY_COUNT, 1);
  treeSeek(writer, treeOf(array), index, 0, 0);
}

/** Puts a copy of a word's value at an index: 1 if that was a hole, otherwise 0. */
export function pagedPut(array: u32, index: u64, word: u64): i32 {
  const isText = wordIsBlock(word);
  if (word == 0 || isText && blockLength(word) < WORD_BYTES) unreachable();
  const length = isText ? 1 + blockLength(word) : WORD_BYTES;
  const isHole = !treeSeek(writer, treeOf(array), index, 0, 0);
  if (isHole) countAdded(array, index);
  const value = isHole ? treeInsert(writer, index, 0, 0, length) : treeUpdate(writer, length);
  if (isText) {
    store<u8>(value, 0);
    memory.copy(value + 1, blockPtr(word), length - 1);
  } else store<u64>(value, word);
  return <i32>isHole;
}

/** The number of groups that have no values but those from one rank up to another. */
function groupsWithin(tree: u32, rank: u32, end: u32, bits: u64): u32 {
  const keepsFirst = sharesGroup(indexOfRank(tree, rank - 1), indexOfRank(tree, rank), bits);
  const keepsLast = sharesGroup(indexOfRank(tree, end), indexOfRank(tree, end - 1), bits);
  const groups = groupsBetween(tree, rank, end, bits);
  return groups - min<u32>(groups, <u32>keepsFirst + <u32>keepsLast);
}

/** `arrayCut` of a paged array. It reads about one leaf for each slice in the range. */
export function pagedCut(array: u32, from: u64, to: u64): f64 {
  const tree = treeOf(array);
  const rank = rankFrom(tree, from);
  const end = rankFrom(tree, to + 1);
  if (end <= rank) return 0;
  const slices = groupsWithin(tree, rank, end, <u64>arrayBits(array));
  addTo(array + PAGED_SLICES, -slices);
  if (slices != 0) addTo(array + PAGED_DIRECTORIES, -groupsWithin(tree, rank, end, directoryBits(array)));
  addTo(array + ARRAY_COUNT, rank - end);
  treeRemoveRange(writer, tree, rank, end - rank);
  return <f64>(end - rank);
}
