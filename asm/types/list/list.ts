/**
 * Commands' operations on lists that are values of keys. Each function either
 * happens whole or returns its out-of-memory code, as all primitives. On a paged
 * list it throws instead (paged.ts).
 */
import { allocCopy } from "../../base/blocks";
import { free } from "../../base/memory";
import { collectionAdopt } from "../../keyspace/collection";
import { ENCODING_PAGED, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import {
  undoOpen,
  undoReserve,
  undoResume,
  undoSuspend,
} from "../../keyspace/undo";
import { treeLength } from "../../paged/layout";
import { argLength, argPtr } from "../../resp/frame";
import {
  lpFirst,
  lpLast,
  lpLength,
  lpPtr,
  lpView,
} from "../../structures/listpack";
import { isPacked, staysPacked } from "./limits";
import {
  finishedEncoding,
  listBegin,
  listEnd,
  listFinish,
  listOf,
  listPack,
  listStart,
} from "./forms";
import {
  listCount,
  listHead,
  listSettleEnd,
  listTail,
  nodeBytes,
  nodeData,
  nodeIsPlain,
  nodeUnpack,
  VIEW_LIST,
} from "./node";
import {
  elementLength,
  elementPtr,
  elementSeek,
  elementTree,
  isBuiltPaged,
  pagedDelete,
  pagedInsert,
  pagedListNew,
  pagedPush,
  pagedRemove,
  pagedSet,
  pagedTrim,
} from "./paged";
import {
  addedNodes,
  deleted,
  FIND_OUT_OF_MEMORY,
  FOUND,
  guardBegin,
  guardEnd,
  listDeleteEnd,
  listDeleteEqual,
  listDeleteRange,
  listFind,
  listInsertAt,
  listPushEnd,
  listReplaceAt,
  resetAddedNodes,
  seekNode,
  seekOffset,
  STEP_RECORDS,
} from "./quicklist";
import { TYPE_LIST } from "./tag";

/** Index of an argument that stands for the element held. */
const HELD: u32 = 0;

/** An element on its way from one list to another. */
let held: u32 = 0;
let heldLength: u32 = 0;

/** Elements of a list. */
export function listLengthOf(entry: u32): u32 {
  return entryIsPaged(entry) ? treeLength(elementTree(entry)) : listCount(listOf(entry));
}

// -------------------------------------------------------------------- pushing

/** Bytes of the elements that `pushAll` is to push. */
function bytesToPush(first: u32, count: u32): u64 {
  if (first == HELD) return heldLength;
  let bytes: u64 = 0;
  for (let i: u32 = 0; i < count; i++) bytes += argLength(first + i);
  return bytes;
}

/** Pushes `count` arguments from `first` on; false when out of memory. */
function pushAll(list: u32, atHead: bool, first: u32, count: u32): bool {
  const before = listCount(list);
  resetAddedNodes();
  for (let i: u32 = 0; i < count; i++) {
    const isHeld = first == HELD;
    const ptr = isHeld ? held : argPtr(first + i);
    const length = isHeld ? heldLength : argLength(first + i);
    if (
      !undoReserve(STEP_RECORDS) || !listPushEnd(list, atHead, ptr, length)
    ) {
      if (!undoOpen) listDeleteRange(list, atHead ? 0 : before, i);
      return false;
    }
  }
  listSettleEnd(list, atHead, addedNodes);
  return true;
}

/** `pushAll` onto a paged list. */
function pushPaged(paged: u32, atHead: bool, first: u32, count: u32): void {
  if (first == HELD) return pagedPush(paged, atHead, held, heldLength);
  for (let i = first; i < first + count; i++) pagedPush(paged, atHead, argPtr(i), argLength(i));
}

/**
 * Pushes `count` arguments from `first` on (0 is the element held) onto an
 * existing list. Returns its length, 0 when out of memory.
 */
export function listPush(
  db: u32,
  entry: u32,
  atHead: bool,
  first: u32,
  count: u32,
): u32 {
  if (entryIsPaged(entry)) {
    pushPaged(valuePtr(entry), atHead, first, count);
    touched(db, entry, first == HELD ? 0 : count);
    return treeLength(elementTree(entry));
  }
  if (!undoReserve(STEP_RECORDS)) return 0;
  const list = listBegin(entry, bytesToPush(first, count), count);
  if (list == 0) return 0;
  const ok = pushAll(list, atHead, first, count);
  const length = listCount(list);
  if (!listEnd(entry, list, false) || !ok) return 0;
  touched(db, entry, first == HELD ? 0 : count);
  return length;
}

/** `listPush` onto a key that is not there. Returns the entry, 0 when out of memory. */
export function listCreate(
  db: u32,
  key: u32,
  keyLength: u32,
  atHead: bool,
  first: u32,
  count: u32,
): u32 {
  const isPacked = staysPacked(0, bytesToPush(first, count), count);
  return create(db, key, keyLength, atHead, first, count, isPacked);
}

/**
 * A new key with a list of `count` arguments from `first` on, in the form that
 * fits it when it is whole. Returns the entry, 0 when out of memory.
 */
export function listStore(
  db: u32,
  key: u32,
  keyLength: u32,
  first: u32,
  count: u32,
): u32 {
  return create(db, key, keyLength, false, first, count, false);
}

function create(
  db: u32,
  key: u32,
  keyLength: u32,
  atHead: bool,
  first: u32,
  count: u32,
  isPacked: bool,
): u32 {
  const wasOpen = undoSuspend();
  const isPaged = !isPacked && isBuiltPaged(bytesToPush(first, count));
  let value: u32 = 0;
  if (isPaged) {
    value = pagedListNew();
    pushPaged(value, atHead, first, count);
  } else if (listStart(isPacked) != 0 && pushAll(VIEW_LIST, atHead, first, count)) {
    if (!isPacked) listPack(false);
    value = listFinish();
  }
  undoResume(wasOpen);
  const entry = collectionAdopt(db, key, keyLength, TYPE_LIST, isPaged ? ENCODING_PAGED : finishedEncoding, value);
  if (entry != 0) touched(db, entry, first == HELD ? 0 : count);
  return entry;
}

// -------------------------------------------------------------------- popping

/** Deletes `count` elements at an end; false when out of memory. */
export function listDrop(
  db: u32,
  entry: u32,
  atHead: bool,
  count: u32,
): bool {
  if (entryIsPaged(entry)) return pagedDelete(db, entry, atHead ? 0 : listLengthOf(entry) - count, count);
  if (!undoReserve(STEP_RECORDS)) return false;
  const list = listOf(entry);
  const start = atHead ? 0 : listCount(list) - count;
  const ok = count == 1
    ? listDeleteEnd(list, atHead)
    : listDeleteRange(list, start, count);
  if (!listEnd(entry, list, true) || !ok) return false;
  touched(db, entry, count);
  return true;
}

/**
 * Copies the element at an end, to be pushed elsewhere and then dropped, which
 * will not fail for lack of memory unless an undo log is open. `listRelease`
 * must follow. False when out of memory.
 */
export function listHold(entry: u32, atHead: bool): bool {
  listRelease();
  if (entryIsPaged(entry)) {
    elementSeek(entry, atHead ? 0 : listLengthOf(entry) - 1);
    return hold(elementPtr(), elementLength());
  }
  const list = listOf(entry);
  const node = atHead ? listHead(list) : listTail(list);
  if (!nodeUnpack(node)) return false;
  const data = nodeData(node);
  if (nodeIsPlain(node)) return hold(data, nodeBytes(node));
  lpView(atHead ? lpFirst(data) : lpLast(data));
  return hold(lpPtr, lpLength);
}

function hold(ptr: u32, length: u32): bool {
  heldLength = length;
  held = allocCopy(ptr, length);
  return held != 0;
}

export function listHeld(): u32 {
  return held;
}

export function listHeldLength(): u32 {
  return heldLength;
}

export function listRelease(): void {
  free(held);
  held = 0;
}

// -------------------------------------------------------------------- editing

/**
 * Has a listpack become a list of nodes if it could not take another element of
 * this length; false when out of memory.
 */
export function listExpect(entry: u32, length: u32): bool {
  if (entryIsPaged(entry)) return true;
  const list = listBegin(entry, length, 1);
  return list != 0 && (isPacked(list) || listEnd(entry, list, false));
}

/**
 * Puts another element at an index, which must be there; false when out of memory.
 * `listExpect` has been asked before.
 */
export function listSet(
  db: u32,
  entry: u32,
  index: u32,
  ptr: u32,
  length: u32,
): bool {
  if (entryIsPaged(entry)) return pagedSet(db, entry, index, ptr, length);
  if (!undoReserve(STEP_RECORDS)) return false;
  const list = listOf(entry);
  const ok = listReplaceAt(list, index, ptr, length);
  if (!listEnd(entry, list, true) || !ok) return false;
  touched(db, entry, 1);
  return true;
}

/**
 * Inserts an element beside the first one that equals `pivot`. Returns the
 * length of the list plus one, 1 if there is no such element, 0 when out of
 * memory.
 */
export function listInsert(
  db: u32,
  entry: u32,
  after: bool,
  pivot: u32,
  pivotLength: u32,
  ptr: u32,
  length: u32,
): u32 {
  if (entryIsPaged(entry)) return pagedInsert(db, entry, after, pivot, pivotLength, ptr, length);
  if (!undoReserve(STEP_RECORDS)) return 0;
  if (!listExpect(entry, length)) return 0;
  const list = listOf(entry);
  const found = listFind(list, pivot, pivotLength);
  if (found != FOUND) return found == FIND_OUT_OF_MEMORY ? 0 : 1;
  const ok = listInsertAt(list, seekNode, seekOffset, after, ptr, length);
  const count = listCount(list);
  if (!listEnd(entry, list, false) || !ok) return 0;
  touched(db, entry, 1);
  return count + 1;
}

/**
 * Deletes elements equal to a string, `limit` at most. Returns how many plus
 * one, 0 when out of memory.
 */
export function listRemove(
  db: u32,
  entry: u32,
  fromTail: bool,
  limit: u32,
  ptr: u32,
  length: u32,
): u32 {
  if (entryIsPaged(entry)) return pagedRemove(db, entry, fromTail, limit, ptr, length);
  if (!undoReserve(STEP_RECORDS)) return 0;
  const list = listOf(entry);
  const ok = listDeleteEqual(list, fromTail, limit, ptr, length);
  const removed = deleted;
  if (!listEnd(entry, list, true) || !ok) return 0;
  if (removed != 0) touched(db, entry, removed);
  return removed + 1;
}

/** Keeps `count` elements from `start` on, at least one; false when out of memory. */
export function listTrim(
  db: u32,
  entry: u32,
  start: u32,
  count: u32,
): bool {
  if (entryIsPaged(entry)) return pagedTrim(db, entry, start, count);
  if (!undoReserve(STEP_RECORDS)) return false;
  const list = listOf(entry);
  const behind = listCount(list) - start - count;
  const guards = guardBegin(list);
  const ok = guardEnd(
    guards,
    listDeleteRange(list, start + count, behind) &&
      undoReserve(STEP_RECORDS) && listDeleteRange(list, 0, start),
  );
  if (!listEnd(entry, list, true) || !ok) return false;
  touched(db, entry, start + behind);
  return true;
}
