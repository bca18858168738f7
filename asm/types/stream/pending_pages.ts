/**
 * The pending entries of a group that has many, in the third tree of a paged stream. The group,
 * and each of its consumers that has any, takes a number, which begins the keys of its records.
 *
 *   number        name, big-endian                 value
 *   group's       ID                               i64 time, u64 deliveries, u64 consumer's number or 0, u32 turn
 *   group's + 1   i64 time, u32 turn, ID           none: the order of deliveries (deliveries.ts)
 *   consumer's    ID                               none
 *
 * A pending entry is read into a view with the layout of one in memory, so only one can be held
 * at a time. As in sealed.ts, everything can throw, and changes can do so halfway.
 */
import { put32, put64, undoReserve } from "../../keyspace/undo";
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorNumber,
  cursorPrevious,
  cursorRank,
  cursorSettle,
  cursorValue,
  cursorValueLength,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, need, PAGE_CORRUPT } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedOwn, pagedTree, TREE_COUNTED, TREE_KEY_64, TREE_THIRD, treeLength } from "../../paged/layout";
import { treeRemove, treeRemoveRange } from "../../paged/remove";
import { treeInit } from "../../paged/value";
import { idAdd, idDiscard, idFind, idFirst, idNext, idRemove, thingMs, thingSeq } from "../../structures/id_tree";
import {
  GROUP_HEAD,
  GROUP_NUMBERED,
  OWNER_NUMBER,
  OWNER_PAGED,
  PENDING_BYTES,
  PENDING_CONSUMER,
  PENDING_DELIVERIES,
  PENDING_TIME,
  PENDING_TURN,
} from "./layout";

const TREE: u32 = 2;
/** In the head's own bytes, behind the tree: u64 the last number that was taken. */
const LAST_NUMBER: u32 = 24;
const ID_BYTES: u32 = 16;
const DELIVERY_BYTES: u32 = 28;
const VALUE_BYTES: u32 = 28;
const UNDO_RECORDS: u32 = 4;

const VIEW: u32 = <u32>memory.data(PENDING_BYTES, 8);
/** The name of a delivery, which ends with that of the other records. */
const DELIVERY: u32 = <u32>memory.data(DELIVERY_BYTES, 8);
const ID: u32 = DELIVERY + DELIVERY_BYTES - ID_BYTES;

/** A walk goes through the records of one number. Lookups and changes have their own cursor. */
const walk: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const lookup: u32 = <u32>memory.data(CURSOR_BYTES, 8);
let walkNumber: u64 = 0;
let walkIsWhole: bool = false;

export function pagesInit(paged: u32): void {
  treeInit(pagedTree(paged, TREE), TREE_THIRD | TREE_COUNTED | TREE_KEY_64, 11, 11);
}

/** The records of all groups. */
export function pagesLength(paged: u32): u32 {
  return treeLength(pagedTree(paged, TREE));
}

/** The number of a group or a consumer; 0 if it has no entries in pages. */
// @ts-ignore: decorator
@inline
export function numberOf(owner: u32): u64 {
  return load<u64>(owner, OWNER_NUMBER);
}

// @ts-ignore: decorator
@inline
export function isInPages(group: u32): bool {
  return numberOf(group) != 0;
}

export function deliveriesNumber(group: u32): u64 {
  return numberOf(group) + 1;
}

function treeOf(group: u32): u32 {
  return pagedTree(load<u32>(group, GROUP_HEAD), TREE);
}

// --------------------------------------------------------------------- reading

function nameId(ms: u64, seq: u64): void {
  store<u64>(ID, bswap<u64>(ms));
  store<u64>(ID, bswap<u64>(seq), 8);
}

function nameDelivery(pending: u32): void {
  store<u64>(DELIVERY, bswap<u64>(load<u64>(pending, PENDING_TIME)));
  store<u32>(DELIVERY, bswap<u32>(load<u32>(pending, PENDING_TURN)), 8);
  nameId(thingMs(pending), thingSeq(pending));
}

function nameBytes(group: u32, number: u64): u32 {
  return number == deliveriesNumber(group) ? DELIVERY_BYTES : ID_BYTES;
}

/** Seeks the record of a number that has the name which was written last. */
function seek(cursor: u32, group: u32, number: u64): bool {
  const length = nameBytes(group, number);
  return treeSeek(cursor, treeOf(group), number, ID + ID_BYTES - length, length);
}

function seekExisting(group: u32, number: u64): void {
  if (!seek(lookup, group, number)) hostPageFailed(PAGE_CORRUPT);
}

/** Moves the walk to the gap before the records of a number. */
function seekStart(group: u32, number: u64): void {
  treeSeek(walk, treeOf(group), number, ID, 0);
}

/** Fills the view, which has the ID, from the group's record under a cursor. */
function fill(group: u32, cursor: u32): u32 {
  if (cursorValueLength(cursor) != VALUE_BYTES) hostPageFailed(PAGE_CORRUPT);
  const value = cursorValue(cursor);
  const number = load<u64>(value, 16);
  const numbered: u32 = number == 0 ? 0 : idFind(group + GROUP_NUMBERED, number, 0);
  if (number != 0 && numbered == 0) hostPageFailed(PAGE_CORRUPT);
  store<i64>(VIEW, load<i64>(value), PENDING_TIME);
  store<u64>(VIEW, load<u64>(value, 8), PENDING_DELIVERIES);
  store<u32>(VIEW, numbered == 0 ? 0 : numbered - OWNER_NUMBER, PENDING_CONSUMER);
  store<u32>(VIEW, load<u32>(value, 24), PENDING_TURN);
  return VIEW;
}

/** The view of the record that the walk has come to; 0 if it has left those of its number. */
function show(group: u32, isOnRecord: bool): u32 {
  if (!isOnRecord || cursorNumber(walk) != walkNumber) return 0;
  const length = nameBytes(group, walkNumber);
  if (cursorNameLength(walk) != length) hostPageFailed(PAGE_CORRUPT);
  memory.copy(ID, cursorName(walk) + length - ID_BYTES, ID_BYTES);
  store<u64>(VIEW, bswap<u64>(load<u64>(ID)));
  store<u64>(VIEW, bswap<u64>(load<u64>(ID, 8)), 8);
  if (!walkIsWhole) return VIEW;
  if (walkNumber == numberOf(group)) return fill(group, walk);
  seekExisting(group, numberOf(group));
  return fill(group, lookup);
}

function beginWalk(number: u64, isWhole: bool): void {
  walkNumber = number;
  walkIsWhole = isWhole;
}

export function pagesFind(group: u32, ms: u64, seq: u64): u32 {
  nameId(ms, seq);
  store<u64>(VIEW, ms);
  store<u64>(VIEW, seq, 8);
  return seek(lookup, group, numberOf(group)) ? fill(group, lookup) : 0;
}

/** Begins a walk at its start (0), or at a `pagesPlace`. Unless `isWhole`, views have only their IDs. */
export function pagesAt(group: u32, number: u64, place: u32, isWhole: bool): u32 {
  beginWalk(number, isWhole);
  if (place == 0) seekStart(group, number);
  else treeSelect(walk, treeOf(group), place - 1);
  return show(group, cursorSettle(walk));
}

/** Where the walk is. It is never 0, and valid while the stream does not change. */
export function pagesPlace(): u32 {
  return cursorRank(walk) + 1;
}

function walkFromName(group: u32, number: u64, isAfter: bool): u32 {
  beginWalk(number, true);
  return show(group, seek(walk, group, number) && isAfter ? cursorNext(walk) : cursorSettle(walk));
}

/** Begins a walk at or after an ID. */
export function pagesFrom(group: u32, owner: u32, ms: u64, seq: u64, isAfter: bool): u32 {
  nameId(ms, seq);
  return walkFromName(group, numberOf(owner), isAfter);
}

/** Begins a walk after a delivery, which need not be there any more. */
export function pagesDeliveredAfter(group: u32, pending: u32): u32 {
  nameDelivery(pending);
  return walkFromName(group, deliveriesNumber(group), true);
}

/** Goes on with the walk, since whose last step nothing may have changed. */
export function pagesNext(group: u32): u32 {
  return show(group, cursorNext(walk));
}

export function pagesLast(group: u32): u32 {
  beginWalk(numberOf(group), true);
  seekStart(group, deliveriesNumber(group));
  return show(group, cursorPrevious(walk));
}

// -------------------------------------------------------------------- changing

/** Gives a group or one of its consumers a number; false when out of memory. */
export function pagesNumber(group: u32, owner: u32, number: u64): bool {
  if (!undoReserve(UNDO_RECORDS)) return false;
  put64(owner + OWNER_NUMBER, number);
  return owner == group || idAdd(group + GROUP_NUMBERED, owner + OWNER_NUMBER);
}

/** Gives it one that has never been used. */
export function pagesOpen(group: u32, owner: u32): void {
  const last = pagedOwn(load<u32>(group, GROUP_HEAD)) + LAST_NUMBER;
  need(undoReserve(UNDO_RECORDS));
  put64(last, load<u64>(last) + 2);
  need(pagesNumber(group, owner, load<u64>(last)));
}

/** Counts the entries of a group or a consumer, whose number goes with the last. */
function count(group: u32, owner: u32, change: i32): void {
  const left = load<u32>(owner, OWNER_PAGED) + <u32>change;
  if (left == 0 && owner != group) need(idRemove(group + GROUP_NUMBERED, numberOf(owner), 0));
  need(undoReserve(UNDO_RECORDS));
  put32(owner + OWNER_PAGED, left);
  if (left == 0) put64(owner + OWNER_NUMBER, 0);
}

/** Adds the record of a number with the name that was written last, and returns its value. */
function insert(group: u32, number: u64, valueBytes: u32): u32 {
  if (seek(lookup, group, number)) hostPageFailed(PAGE_CORRUPT);
  const length = nameBytes(group, number);
  return treeInsert(lookup, number, ID + ID_BYTES - length, length, valueBytes);
}

function remove(group: u32, number: u64): void {
  seekExisting(group, number);
  treeRemove(lookup);
}

function link(group: u32, consumer: u32): void {
  if (consumer == 0) return;
  if (numberOf(consumer) == 0) pagesOpen(group, consumer);
  insert(group, numberOf(consumer), 0);
  count(group, consumer, 1);
}

function unlink(group: u32, consumer: u32): void {
  if (consumer == 0) return;
  remove(group, numberOf(consumer));
  count(group, consumer, -1);
}

function setView(consumer: u32, timeMs: i64, turn: u32, deliveries: u64): void {
  store<u32>(VIEW, consumer, PENDING_CONSUMER);
  store<i64>(VIEW, timeMs, PENDING_TIME);
  store<u32>(VIEW, turn, PENDING_TURN);
  store<u64>(VIEW, deliveries, PENDING_DELIVERIES);
}

function storeView(value: u32): void {
  const consumer = load<u32>(VIEW, PENDING_CONSUMER);
  store<i64>(value, load<i64>(VIEW, PENDING_TIME));
  store<u64>(value, load<u64>(VIEW, PENDING_DELIVERIES), 8);
  store<u64>(value, consumer == 0 ? 0 : numberOf(consumer), 16);
  store<u32>(value, load<u32>(VIEW, PENDING_TURN), 24);
}

/** Adds an entry that is not pending yet, and returns its view. */
export function pagesAdd(group: u32, consumer: u32, ms: u64, seq: u64, timeMs: i64, turn: u32, deliveries: u64): u32 {
  store<u64>(VIEW, ms);
  store<u64>(VIEW, seq, 8);
  setView(consumer, timeMs, turn, deliveries);
  nameDelivery(VIEW);
  link(group, consumer);
  insert(group, deliveriesNumber(group), 0);
  storeView(insert(group, numberOf(group), VALUE_BYTES));
  count(group, group, 1);
  return VIEW;
}

/** Removes the entry in the view. After its last one, the group is not in pages any more. */
export function pagesRemove(group: u32): void {
  nameDelivery(VIEW);
  unlink(group, load<u32>(VIEW, PENDING_CONSUMER));
  remove(group, deliveriesNumber(group));
  remove(group, numberOf(group));
  count(group, group, -1);
}

/** Changes the entry in the view. */
export function pagesChange(group: u32, consumer: u32, timeMs: i64, turn: u32, deliveries: u64): void {
  const before = load<u32>(VIEW, PENDING_CONSUMER);
  const isReordered = timeMs != load<i64>(VIEW, PENDING_TIME) || turn != load<u32>(VIEW, PENDING_TURN);
  nameDelivery(VIEW);
  if (isReordered) remove(group, deliveriesNumber(group));
  if (consumer != before) {
    unlink(group, before);
    link(group, consumer);
  }
  setView(consumer, timeMs, turn, deliveries);
  nameDelivery(VIEW);
  if (isReordered) insert(group, deliveriesNumber(group), 0);
  seekExisting(group, numberOf(group));
  storeView(treeUpdate(lookup, VALUE_BYTES));
}

function removeAll(group: u32, number: u64, records: u32): void {
  seekStart(group, number);
  const rank = cursorRank(walk);
  if (records > treeLength(treeOf(group)) - rank) hostPageFailed(PAGE_CORRUPT);
  treeRemoveRange(lookup, treeOf(group), rank, records);
}

/** Removes the records of a group that is about to be freed, and reads few of them. */
export function pagesDiscard(group: u32): void {
  const numbered = group + GROUP_NUMBERED;
  for (let one = idFirst(numbered); one != 0; one = idNext(numbered, one)) {
    removeAll(group, thingMs(one), load<u32>(one - OWNER_NUMBER, OWNER_PAGED));
  }
  removeAll(group, numberOf(group), load<u32>(group, OWNER_PAGED) << 1);
  need(idDiscard(numbered, false));
}
