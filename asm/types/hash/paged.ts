/**
 * Paged hashes and sets (paged/layout.ts). A member of a set is a field with an empty value.
 *
 *   tree 0, counted   key    u32 nameHash(field) | field
 *                     value  bytes | u8 0, or bytes | i64 expiry, ms | u8 1;
 *                            nothing at all if the bytes are empty and do not expire
 *   tree 1            key    u64 expiry << 16 | nameHash(field) >> 16, then the field; no value
 *   own bytes         +0 i64 the earliest expiry, or 0   +8 u32 1 once a field has had an expiry
 *
 * Tree 1 has the fields that expire. Those with one deadline are in about the order of
 * tree 0, so that expiring them reads each leaf once.
 *
 * A change that adds no expiry reads all of its pages first, so it needs no undo log.
 */
import { expiryMs } from "../../keyspace/clock";
import { put32, put64, undoReserve } from "../../keyspace/undo";
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorNumber,
  cursorTree,
  cursorValue,
  cursorValueLength,
  treeEdge,
  treeProbe,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT, PAGE_NO_MEMORY } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedOwn, pagedTree, TREE_COUNTED, TREE_KEY_32, TREE_KEY_64, treeLength, treeValue } from "../../paged/layout";
import { treeRemove } from "../../paged/remove";
import { nameHash, pagedNew, treeInit } from "../../paged/value";

const OWN_HAS_HAD_EXPIRY: u32 = 8;
const LEAF_SHIFT: u32 = 10;
const INNER_SHIFT: u32 = 11;
/** Bits of the name's hash in a key of tree 1. */
const HASH_BITS: u64 = 16;
/** Bytes behind the value of a field that expires. */
const EXPIRY_BYTES: u32 = 9;

/** The field that `pagedFind` looked for last, or its gap. */
export const foundCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
let foundHash: u64 = 0;
/** A record of tree 1 that is about to change. */
const expiryCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** The field that was selected by its rank or by its expiry. */
const pickCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

// @ts-ignore: decorator
@inline
export function fieldsTree(paged: u32): u32 {
  return pagedTree(paged, 0);
}

// @ts-ignore: decorator
@inline
export function expiriesTree(paged: u32): u32 {
  return pagedTree(paged, 1);
}

/** An empty paged hash or set. */
export function pagedFieldsNew(tag: u32): u32 {
  const paged = pagedNew(tag);
  treeInit(fieldsTree(paged), TREE_COUNTED | TREE_KEY_32, LEAF_SHIFT, INNER_SHIFT);
  treeInit(expiriesTree(paged), TREE_KEY_64, LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

/** The number of fields, including expired ones. */
// @ts-ignore: decorator
@inline
export function pagedCount(paged: u32): u32 {
  return treeLength(fieldsTree(paged));
}

/** When the next field expires; 0 if none does. */
// @ts-ignore: decorator
@inline
export function pagedNextExpiry(paged: u32): i64 {
  return load<i64>(pagedOwn(paged));
}

export function pagedHasHadExpiry(paged: u32): bool {
  return load<u32>(pagedOwn(paged), OWN_HAS_HAD_EXPIRY) != 0;
}

// --------------------------------------------------------------------- records

/** Bytes of the value of the field under a cursor. They begin at `cursorValue`. */
export function pagedValueLength(cursor: u32): u32 {
  const length = cursorValueLength(cursor);
  if (length == 0) return 0;
  const mark = load<u8>(cursorValue(cursor) + length - 1);
  if (mark == 0) return length - 1;
  if (mark != 1 || length < EXPIRY_BYTES) hostPageFailed(PAGE_CORRUPT);
  return length - EXPIRY_BYTES;
}

/** When the field under a cursor expires; 0 for never. */
export function pagedWhen(cursor: u32): i64 {
  const length = pagedValueLength(cursor);
  return cursorValueLength(cursor) - length == EXPIRY_BYTES ? load<i64>(cursorValue(cursor) + length) : 0;
}

/** Whether the field under a cursor has expired. While none of its hash has, the record is not read. */
export function pagedIsExpired(cursor: u32): bool {
  const nextMs = pagedNextExpiry(treeValue(cursorTree(cursor)));
  if (nextMs == 0 || nextMs >= expiryMs) return false;
  const whenMs = pagedWhen(cursor);
  return whenMs != 0 && whenMs < expiryMs;
}

function storedLength(length: u32, whenMs: i64): u32 {
  return length + (whenMs != 0 ? EXPIRY_BYTES : <u32>(length != 0));
}

/** Writes what follows the bytes of a value. */
function writeTrailer(value: u32, length: u32, whenMs: i64): void {
  if (whenMs != 0) {
    store<i64>(value + length, whenMs);
    store<u8>(value + length, 1, 8);
  } else if (length != 0) store<u8>(value + length, 0);
}

/** The number of a field's key in tree 1. */
export function expiryNumber(whenMs: i64, hash: u64): u64 {
  return <u64>whenMs << HASH_BITS | hash >> 32 - HASH_BITS;
}

/** The expiry of the record under a cursor of tree 1. */
export function expiryUnder(cursor: u32): i64 {
  return <i64>(cursorNumber(cursor) >> HASH_BITS);
}

// --------------------------------------------------------------------- finding

/** Moves `foundCursor` to a field, expired or not; false if there is none. */
export function pagedFind(paged: u32, name: u32, length: u32): bool {
  foundHash = nameHash(name, length);
  return treeSeek(foundCursor, fieldsTree(paged), foundHash, name, length);
}

/** The `probe` of hashes and sets. */
export function pagedFieldsProbe(paged: u32, name: u32, length: u32, _score: f64): void {
  treeProbe(fieldsTree(paged), nameHash(name, length), name, length);
}

/** A cursor on the field of a rank. It stays there while that field is looked up. */
export function pagedSelect(paged: u32, rank: u32): u32 {
  treeSelect(pickCursor, fieldsTree(paged), rank);
  return pickCursor;
}

/** A cursor on the name of the field that expires next. It stays there in the same way. */
export function pagedSoonest(paged: u32): u32 {
  const isSound = treeEdge(pickCursor, expiriesTree(paged), false) &&
    expiryUnder(pickCursor) == pagedNextExpiry(paged) &&
    pagedFind(paged, cursorName(pickCursor), cursorNameLength(pickCursor)) &&
    pagedWhen(foundCursor) == pagedNextExpiry(paged);
  if (!isSound) hostPageFailed(PAGE_CORRUPT);
  return pickCursor;
}

// -------------------------------------------------------------------- changing
//
// These follow `pagedFind` of the same field.

function setNextExpiry(paged: u32, whenMs: i64): void {
  if (!undoReserve(2)) hostPageFailed(PAGE_NO_MEMORY);
  put64(pagedOwn(paged), <u64>whenMs);
  if (!pagedHasHadExpiry(paged)) put32(pagedOwn(paged) + OWN_HAS_HAD_EXPIRY, 1);
}

/** Removes the found field from tree 1. */
function unindex(paged: u32, whenMs: i64): void {
  const tree = expiriesTree(paged);
  const isSoonest = whenMs == pagedNextExpiry(paged);
  // Whichever of the soonest fields goes, the second record has the next expiry.
  const hasSecond = isSoonest && treeEdge(expiryCursor, tree, false) && cursorNext(expiryCursor);
  const nextMs = hasSecond ? expiryUnder(expiryCursor) : 0;
  const number = expiryNumber(whenMs, foundHash);
  if (!treeSeek(expiryCursor, tree, number, cursorName(foundCursor), cursorNameLength(foundCursor))) {
    hostPageFailed(PAGE_CORRUPT);
  }
  treeRemove(expiryCursor);
  if (isSoonest) setNextExpiry(paged, nextMs);
}

/** Adds the found field to tree 1. */
function index(paged: u32, whenMs: i64): void {
  if (<u64>whenMs >> 64 - HASH_BITS != 0) unreachable();
  const number = expiryNumber(whenMs, foundHash);
  const name = cursorName(foundCursor);
  const length = cursorNameLength(foundCursor);
  if (treeSeek(expiryCursor, expiriesTree(paged), number, name, length)) hostPageFailed(PAGE_CORRUPT);
  treeInsert(expiryCursor, number, name, length, 0);
  const nextMs = pagedNextExpiry(paged);
  if (nextMs == 0 || whenMs < nextMs) setNextExpiry(paged, whenMs);
}

/** Adds the field that was not found. */
export function pagedInsert(paged: u32, name: u32, nameLength: u32, value: u32, length: u32, whenMs: i64): void {
  const at = treeInsert(foundCursor, foundHash, name, nameLength, storedLength(length, whenMs));
  memory.copy(at, value, length);
  writeTrailer(at, length, whenMs);
  if (whenMs != 0) index(paged, whenMs);
}

/** Gives the found field another value. Its expiry goes unless it is kept. */
export function pagedReplace(paged: u32, value: u32, length: u32, keepExpiry: bool): void {
  const oldMs = pagedWhen(foundCursor);
  const whenMs = keepExpiry ? oldMs : 0;
  if (whenMs != oldMs) unindex(paged, oldMs);
  const at = treeUpdate(foundCursor, storedLength(length, whenMs));
  memory.copy(at, value, length);
  writeTrailer(at, length, whenMs);
}

/** Sets when the found field expires; 0 for never. */
export function pagedExpire(paged: u32, whenMs: i64): void {
  const oldMs = pagedWhen(foundCursor);
  if (whenMs == oldMs) return;
  if (oldMs != 0) unindex(paged, oldMs);
  const length = pagedValueLength(foundCursor);
  writeTrailer(treeUpdate(foundCursor, storedLength(length, whenMs)), length, whenMs);
  if (whenMs != 0) index(paged, whenMs);
}

/** Removes the found field. */
export function pagedRemove(paged: u32): void {
  const whenMs = pagedWhen(foundCursor);
  if (whenMs != 0) unindex(paged, whenMs);
  treeRemove(foundCursor);
}

/** `pagedFind` and `pagedInsert`; false, with no change, if the field is there. */
export function pagedAdd(paged: u32, name: u32, nameLength: u32, value: u32, length: u32, whenMs: i64): bool {
  if (pagedFind(paged, name, nameLength)) return false;
  pagedInsert(paged, name, nameLength, value, length, whenMs);
  return true;
}
