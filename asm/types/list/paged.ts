/**
 * Paged lists (paged/layout.ts). The first tree is counted and has no keys. It has a
 * record for each element, in order, whose value is the element's bytes. The second tree
 * and the type's own bytes are unused.
 *
 * Functions throw when they cannot have a page or memory. Those that change a list need
 * an open undo log, unless they say otherwise.
 */
import { bufferData, bufferFree, bufferLength, bufferReserve, bufferTake } from "../../base/buffer";
import { bytesCopy, bytesEqual } from "../../base/bytes";
import { alloc } from "../../base/memory";
import { ENCODING_LISTPACK, valuePtr } from "../../keyspace/entry";
import { replaceValue } from "../../keyspace/entry_value";
import { touched } from "../../keyspace/touched";
import { undoReserve } from "../../keyspace/undo";
import {
  CURSOR_BYTES,
  cursorNext,
  cursorPrevious,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeSelect,
} from "../../paged/cursor";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedTree, RECORDS_MAX, TREE_COUNTED, TREE_SIZE, treeLength } from "../../paged/layout";
import { keySize, SLOT_BYTES } from "../../paged/page";
import { treeRemove, treeRemoveRange } from "../../paged/remove";
import { pagedNew, pagingBytes, treeInit } from "../../paged/value";
import { LP_END, LP_HEADER_BYTES, lpPrepare, lpPut, lpPutHeader } from "../../structures/listpack";
import { exceeds, newListOptions, shrinksToListpack } from "./limits";
import { TYPE_LIST } from "./tag";

const LEAF_SHIFT: u32 = 12;
const INNER_SHIFT: u32 = 11;
/** Elements of so many bytes together fit no listpack, whatever the options. */
const UNPACKABLE_BYTES: f64 = 262144;
/** Bytes of a short element in a listpack beside its own. */
const PACKED_OVERHEAD_BYTES: u32 = 2;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** The buffer in which a listpack is built. */
const packing: u32 = <u32>memory.data(16, 8);

/** The tree of an entry's paged list. */
// @ts-ignore: decorator
@inline
export function elementTree(entry: u32): u32 {
  return pagedTree(valuePtr(entry), 0);
}

export function pagedListNew(): u32 {
  const paged = pagedNew(TYPE_LIST);
  treeInit(pagedTree(paged, 0), TREE_COUNTED, LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

/** Whether a list that is built in one go is paged from the start, by the bytes of its elements. */
export function isBuiltPaged(bytes: u64): bool {
  return <f64>bytes >= max<f64>(pagingBytes, UNPACKABLE_BYTES);
}

/** The bytes of a tree's elements, about. */
export function elementsBytes(tree: u32): u64 {
  const overhead = <u64>treeLength(tree) * (SLOT_BYTES + keySize(0, 0));
  return <u64>max<i64>(load<i64>(tree, TREE_SIZE) - <i64>overhead, 0);
}

/** The number of leaves that a tree's elements fill, about. */
export function leavesOf(tree: u32): u32 {
  return <u32>min<u64>((load<u64>(tree, TREE_SIZE) >> LEAF_SHIFT) + 1, treeLength(tree));
}

// --------------------------------------------------------------------- reading

/** Moves to the element of an index, which must exist. */
export function elementSeek(entry: u32, index: u32): void {
  if (index >= treeLength(elementTree(entry))) unreachable();
  treeSelect(cursor, elementTree(entry), index);
}

/** Moves to the next or the previous element; false if there is none. */
export function elementStep(backwards: bool): bool {
  return backwards ? cursorPrevious(cursor) : cursorNext(cursor);
}

/** The bytes of the current element, valid until the next call of this file. */
export function elementPtr(): u32 {
  return cursorValue(cursor);
}

export function elementLength(): u32 {
  return cursorValueLength(cursor);
}

export function elementEquals(ptr: u32, length: u32): bool {
  return elementLength() == length && bytesEqual(elementPtr(), ptr, length);
}

// ----------------------------------------------------------------- for kernels

/** Moves to the element at an end; true if reading and dropping it next cannot throw. */
export function pagedPinEnd(entry: u32, atHead: bool): bool {
  const tree = elementTree(entry);
  treeEdge(cursor, tree, !atHead);
  const left = <u64>max<i64>(<i64>elementsBytes(tree) - <i64>elementLength(), 0);
  return !seemsPackable(left, treeLength(tree) - 1);
}

/** Deletes the element that `pagedPinEnd` has just accepted. It needs no undo log. */
export function pagedDropPinned(db: u32, entry: u32): void {
  treeRemove(cursor);
  touched(db, entry, 1);
}

/** Whether so many elements can be added. If so, only the first push at an end can throw. */
export function pagedHasRoom(entry: u32, count: u32): bool {
  return count <= RECORDS_MAX - treeLength(elementTree(entry));
}

// -------------------------------------------------------------------- changing

function insertAt(tree: u32, index: u32, ptr: u32, length: u32): void {
  treeSelect(cursor, tree, index);
  bytesCopy(treeInsert(cursor, 0, 0, 0, length), ptr, length);
}

/** Adds an element at an end. A failure throws before the list changes. */
export function pagedPush(paged: u32, atHead: bool, ptr: u32, length: u32): void {
  const tree = pagedTree(paged, 0);
  insertAt(tree, atHead ? 0 : treeLength(tree), ptr, length);
}

// @ts-ignore: decorator
@inline
function seemsPackable(bytes: u64, count: u32): bool {
  return count != 0 &&
    shrinksToListpack(LP_HEADER_BYTES + 1 + bytes + <u64>count * PACKED_OVERHEAD_BYTES, count);
}

/** A listpack of a tree's elements; 0 if they do not fit one, or when out of memory. */
function listpackOf(tree: u32): u32 {
  bufferFree(packing);
  for (let more = treeEdge(cursor, tree, false); more; more = cursorNext(cursor)) {
    const bytes = lpPrepare(elementPtr(), elementLength());
    const total = <u64>bufferLength(packing) + bytes + LP_HEADER_BYTES + 1;
    if (exceeds(newListOptions, total, treeLength(tree)) || !bufferReserve(packing, bytes)) return 0;
    lpPut(bufferTake(packing, bytes));
  }
  const bytes = LP_HEADER_BYTES + bufferLength(packing) + 1;
  const lp = alloc(bytes);
  if (lp == 0) return 0;
  lpPutHeader(lp, bytes, treeLength(tree));
  memory.copy(lp + LP_HEADER_BYTES, bufferData(packing), bufferLength(packing));
  store<u8>(lp + bytes - 1, LP_END);
  return lp;
}

/** Notes changes that may have shrunk a list, which becomes a listpack if it is small enough. */
function shrunk(db: u32, entry: u32, changes: u32): void {
  const tree = elementTree(entry);
  if (seemsPackable(elementsBytes(tree), treeLength(tree)) && undoReserve(8)) {
    const lp = listpackOf(tree);
    bufferFree(packing);
    if (lp != 0) replaceValue(entry, ENCODING_LISTPACK, lp);
  }
  touched(db, entry, changes);
}

/** Deletes `count` elements from `start` on. One at an end needs no undo log after `pagedPinEnd`. */
export function pagedDelete(db: u32, entry: u32, start: u32, count: u32): bool {
  if (count == 1) {
    elementSeek(entry, start);
    treeRemove(cursor);
  } else treeRemoveRange(cursor, elementTree(entry), start, count);
  shrunk(db, entry, count);
  return true;
}

/** `listTrim` of a paged list. */
export function pagedTrim(db: u32, entry: u32, start: u32, count: u32): bool {
  const tree = elementTree(entry);
  const behind = treeLength(tree) - start - count;
  treeRemoveRange(cursor, tree, start + count, behind);
  treeRemoveRange(cursor, tree, 0, start);
  shrunk(db, entry, start + behind);
  return true;
}

/** `listSet` of a paged list. */
export function pagedSet(db: u32, entry: u32, index: u32, ptr: u32, length: u32): bool {
  elementSeek(entry, index);
  bytesCopy(treeUpdate(cursor, length), ptr, length);
  shrunk(db, entry, 1);
  return true;
}

/** `listInsert` into a paged list. */
export function pagedInsert(
  db: u32,
  entry: u32,
  after: bool,
  pivot: u32,
  pivotLength: u32,
  ptr: u32,
  length: u32,
): u32 {
  const tree = elementTree(entry);
  let index: u32 = 0;
  for (elementSeek(entry, 0); !elementEquals(pivot, pivotLength); index++) {
    if (!cursorNext(cursor)) return 1;
  }
  insertAt(tree, index + <u32>after, ptr, length);
  touched(db, entry, 1);
  return treeLength(tree) + 1;
}

/** `listRemove` from a paged list. Adjacent matches are deleted as one range. */
export function pagedRemove(db: u32, entry: u32, fromTail: bool, limit: u32, ptr: u32, length: u32): u32 {
  const tree = elementTree(entry);
  let removed: u32 = 0;
  // The elements that stay, between the end and the cursor.
  let kept: u32 = 0;
  while (removed < limit && kept < treeLength(tree)) {
    elementSeek(entry, fromTail ? treeLength(tree) - 1 - kept : kept);
    let run: u32 = 0;
    do {
      if (elementEquals(ptr, length)) run++;
      else if (run != 0) break;
      else kept++;
    } while (removed + run < limit && elementStep(fromTail));
    treeRemoveRange(cursor, tree, fromTail ? treeLength(tree) - kept - run : kept, run);
    removed += run;
  }
  if (removed != 0) shrunk(db, entry, removed);
  return removed + 1;
}
