/**
 * Unions, intersections and differences of sets. The host names the sets one
 * after the other (`setOperand`), 0 for a key that is not there, and then asks
 * for a reply, a number, or a set to be stored.
 *
 * Results to be stored are built as the work (build.ts) while the undo log is
 * suspended, and so are complete before anything changes: a source may be the
 * destination.
 */
import { BUFFER_BYTES, bufferData, bufferReserve, bufferReset, bufferTake } from "../../base/buffer";
import { parseI64 } from "../../base/number";
import { collectionStore } from "../../keyspace/collection";
import {
  ENCODING_LISTPACK,
  entryEncoding,
  valuePtr,
} from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { replyDeferred, replyDeferredSet, replySet } from "../../resp/reply";
import { lpIndexFind, lpIndexForget } from "../../structures/listpack_index";
import { eachBegin, eachNext, setEachBegin } from "./each";
import {
  INTEGER_BYTES_MAX,
  memberCount,
  OUT_OF_MEMORY,
  setBelongsIntset,
  setFreeSome,
  viewIsIn,
  viewIsInteger,
  viewLength,
  viewPtr,
  workEncoding,
  workPtr,
} from "./member";
import { replyView } from "./random";
import { ENCODING_INTSET, TYPE_SET } from "./tag";
import { buildAdd, buildBegin, buildFree, buildKeep, buildRemove } from "./build";

/** Operands: entries, u32 each; and how many they are. */
const operands: u32 = <u32>memory.data(BUFFER_BYTES, 8);
export let count: u32 = 0;

/** More are not worth sorting. */
const SORTED_MAX: u32 = 64;
/** A union of more sets is gathered in a set, not found by look-ups. */
export const LOOKED_UP_MAX: u32 = 6;

/** Forgets the operands. */
export function setOperandsReset(): void {
  bufferReset(operands);
  lpIndexForget();
  count = 0;
}

/** Adds an operand: an entry with a set, or 0. False when out of memory. */
export function setOperand(entry: u32): bool {
  if (!bufferReserve(operands, 4)) return false;
  store<u32>(bufferTake(operands, 4), entry);
  count++;
  return true;
}

// @ts-ignore: decorator
@inline
export function operand(index: u32): u32 {
  return load<u32>(bufferData(operands) + (index << 2));
}

// @ts-ignore: decorator
@inline
function place(index: u32, entry: u32): void {
  store<u32>(bufferData(operands) + (index << 2), entry);
}

export function sizeOf(entry: u32): u32 {
  return entry == 0 ? 0 : memberCount(entryEncoding(entry), valuePtr(entry));
}

/** Whether the operand has the member in view. */
export function has(entry: u32): bool {
  return entryEncoding(entry) == ENCODING_LISTPACK && !viewIsInteger
    ? lpIndexFind(valuePtr(entry), viewPtr, viewLength, 0) != 0
    : viewIsIn(entryEncoding(entry), valuePtr(entry));
}

/** Sorts the operands from `first` on by size, if they are not very many. */
export function sortOperands(first: u32, descending: bool): void {
  if (count > SORTED_MAX) return;
  for (let i = first + 1; i < count; i++) {
    const entry = operand(i);
    const size = sizeOf(entry);
    let at = i;
    for (; at > first; at--) {
      const before = sizeOf(operand(at - 1));
      if (descending ? before >= size : before <= size) break;
      place(at, operand(at - 1));
    }
    place(at, entry);
  }
}

/** Brings the smallest of the operands to the front. */
function smallestFirst(): void {
  for (let i: u32 = 1; i < count; i++) {
    const entry = operand(i);
    if (sizeOf(entry) >= sizeOf(operand(0))) continue;
    place(i, operand(0));
    place(0, entry);
  }
}

// ---------------------------------------------------------------- intersection
//
// All operands are there: the host knows what the answer is otherwise.

function beginIntersection(): void {
  smallestFirst();
  sortOperands(1, false);
  setEachBegin(operand(0));
}

/** Has the next member of the intersection in view; false at the end. */
function nextInAll(): bool {
  while (eachNext()) {
    let i: u32 = 1;
    while (i < count && (operand(i) == operand(0) || has(operand(i)))) i++;
    if (i == count) return true;
  }
  return false;
}

/** Replies with the intersection. */
export function setInterReply(): void {
  const mark = replyDeferred();
  let found: u32 = 0;
  beginIntersection();
  while (nextInAll()) {
    replyView();
    found++;
  }
  replyDeferredSet(mark, found);
}

/** Members of the intersection, counted up to `limit`; 0 for no limit. */
export function setInterCount(limit: f64): f64 {
  let found: f64 = 0;
  beginIntersection();
  while (nextInAll()) {
    found++;
    if (found == limit) break;
  }
  return found;
}

/**
 * Makes the intersection the work; false when out of memory. That of other sets
 * than intsets keeps the order of the smallest, unless it has only integers.
 */
function buildIntersection(): bool {
  beginIntersection();
  const isIntset = entryEncoding(operand(0)) == ENCODING_INTSET;
  if (!buildBegin(isIntset ? ENCODING_INTSET : ENCODING_LISTPACK)) return false;
  let isNumeric = true;
  while (nextInAll()) {
    if (isNumeric && !viewIsInteger) {
      isNumeric = viewLength <= INTEGER_BYTES_MAX && parseI64(viewPtr, viewLength);
    }
    if (buildAdd() == OUT_OF_MEMORY) return false;
  }
  return !isNumeric || integersToIntset();
}

/** Makes the work, which has only integers, an intset if it may be one. */
function integersToIntset(): bool {
  const isOne = workEncoding == ENCODING_INTSET;
  if (isOne || !setBelongsIntset(memberCount(workEncoding, workPtr))) return true;
  const encoding = workEncoding;
  const ptr = workPtr;
  buildKeep();
  let ok = buildBegin(ENCODING_INTSET);
  eachBegin(encoding, ptr);
  while (ok && eachNext()) ok = buildAdd() != OUT_OF_MEMORY;
  while (setFreeSome(encoding, ptr, 1 << 30));
  return ok;
}

/** The key holds the intersection, if it has members: how many; -1 when out of memory. */
export function setInterStore(db: u32, key: u32, keyLength: u32): i32 {
  const wasOpen = undoSuspend();
  const ok = buildIntersection();
  undoResume(wasOpen);
  return storeWork(db, key, keyLength, ok);
}

/** Stores what has been built, if it is not empty; `ok` is false if memory ran out. */
function storeWork(db: u32, key: u32, keyLength: u32, ok: bool): i32 {
  const size = ok ? <i32>memberCount(workEncoding, workPtr) : OUT_OF_MEMORY;
  if (size > 0 && collectionStore(db, key, keyLength, TYPE_SET, workEncoding, workPtr) != 0) {
    buildKeep();
    return size;
  }
  buildFree();
  return size == 0 ? 0 : OUT_OF_MEMORY;
}

// ----------------------------------------------------------------------- union

/** Makes the union the work, or `limit` of its members (0: all); false when out of memory. */
export function buildUnion(limit: f64 = 0): bool {
  if (!buildBegin(ENCODING_INTSET)) return false;
  for (let i: u32 = 0; i < count; i++) {
    if (operand(i) == 0) continue;
    setEachBegin(operand(i));
    while (eachNext()) {
      if (buildAdd() == OUT_OF_MEMORY) return false;
      if (limit != 0 && <f64>memberCount(workEncoding, workPtr) == limit) return true;
    }
  }
  return true;
}

/** Replies with the members of the work. */
function replyWork(): void {
  replySet(memberCount(workEncoding, workPtr));
  eachBegin(workEncoding, workPtr);
  while (eachNext()) replyView();
}

/** Replies with the union; false when out of memory, nothing written. */
export function setUnionReply(): bool {
  if (count <= LOOKED_UP_MAX) {
    replyUnion();
    return true;
  }
  const wasOpen = undoSuspend();
  const ok = buildUnion();
  if (ok) replyWork();
  buildFree();
  undoResume(wasOpen);
  return ok;
}

/** Each member that no operand in front of its own has; the largest comes first. */
function replyUnion(): void {
  sortOperands(0, true);
  const mark = replyDeferred();
  let found: u32 = 0;
  for (let i: u32 = 0; i < count && operand(i) != 0; i++) {
    setEachBegin(operand(i));
    while (eachNext()) {
      let before: u32 = 0;
      while (before < i && !has(operand(before))) before++;
      if (before != i) continue;
      replyView();
      found++;
    }
  }
  replyDeferredSet(mark, found);
}

/** The key holds the union, if it has members: how many; -1 when out of memory. */
export function setUnionStore(db: u32, key: u32, keyLength: u32): i32 {
  const wasOpen = undoSuspend();
  const ok = buildUnion();
  undoResume(wasOpen);
  return storeWork(db, key, keyLength, ok);
}

// ------------------------------------------------------------------ difference

/**
 * Whether looking each member of the first operand up in the others is less work
 * than removing the members of all others. By Redis's figures: which way was
 * taken shows in the encoding of what is stored.
 */
export function shouldLookUp(): bool {
  let byLookUp: f64 = 0;
  let byRemoval: f64 = 0;
  for (let i: u32 = 0; i < count; i++) {
    if (operand(i) == 0) continue;
    byLookUp += <f64>sizeOf(operand(0));
    byRemoval += <f64>sizeOf(operand(i));
  }
  return <i64>byLookUp / 2 <= <i64>byRemoval;
}

/** Has the next member that only the first operand has in view; false at the end. */
export function nextInFirstOnly(): bool {
  while (eachNext()) {
    let i: u32 = 1;
    while (i < count) {
      const other = operand(i);
      if (other != 0 && (other == operand(0) || has(other))) break;
      i++;
    }
    if (i == count) return true;
  }
  return false;
}

export function beginDifference(): void {
  sortOperands(1, true);
  setEachBegin(operand(0));
}

/** Makes the difference the work; false when out of memory. */
export function buildDifference(): bool {
  if (!buildBegin(ENCODING_INTSET)) return false;
  if (operand(0) == 0) return true;
  if (shouldLookUp()) {
    beginDifference();
    while (nextInFirstOnly()) if (buildAdd() == OUT_OF_MEMORY) return false;
    return true;
  }
  setEachBegin(operand(0));
  while (eachNext()) if (buildAdd() == OUT_OF_MEMORY) return false;
  for (let i: u32 = 1; i < count; i++) {
    if (operand(i) == 0) continue;
    setEachBegin(operand(i));
    while (eachNext()) buildRemove();
    if (memberCount(workEncoding, workPtr) == 0) break;
  }
  return true;
}

/** Replies with the difference; false when out of memory, nothing written. */
export function setDiffReply(): bool {
  if (operand(0) == 0) {
    replySet(0);
    return true;
  }
  if (shouldLookUp()) {
    const mark = replyDeferred();
    let found: u32 = 0;
    beginDifference();
    while (nextInFirstOnly()) {
      replyView();
      found++;
    }
    replyDeferredSet(mark, found);
    return true;
  }
  const wasOpen = undoSuspend();
  const ok = buildDifference();
  if (ok) replyWork();
  buildFree();
  undoResume(wasOpen);
  return ok;
}

/** The key holds the difference, if it has members: how many; -1 when out of memory. */
export function setDiffStore(db: u32, key: u32, keyLength: u32): i32 {
  const wasOpen = undoSuspend();
  const ok = buildDifference();
  undoResume(wasOpen);
  return storeWork(db, key, keyLength, ok);
}
