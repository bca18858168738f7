/**
 * Paged documents (docs/internals/decisions/0092-every-type-is-paged.md). A large array or object
 * is a numbered container, with a record for each member. A member is another container, or a
 * fragment: the canonical text of a small value. Container 0 has the root as its only member.
 * A long string is a container too, whose members are chunks of the text between its quotes.
 *
 *   tree 0   key: u64 container, and u8 1 in an array or the big-endian u64 serial in an object
 *            value: u8 JSON_* kind | u32 length of the key | the key as JSON | text, or f64 container
 *                   and for a string the f64 bytes of its characters
 *   tree 1   key: u64 container, the key as JSON   value: the serial
 *   own      +0 i64 length of the document's text   +8 u64 last container or serial
 *
 * The host addresses a member by its rank in tree 0. A change can throw halfway, so it needs
 * an open undo log, or a document that nobody sees yet.
 */
import { coldOn } from "../../keyspace/cold";
import { collectionStore } from "../../keyspace/collection";
import { ENCODING_PAGED, entryIsPaged, valuePtr } from "../../keyspace/entry";
import { replaceValue } from "../../keyspace/entry_value";
import { touched } from "../../keyspace/touched";
import { put64, undoHasWord, undoOpen, undoReserve } from "../../keyspace/undo";
import {
  CURSOR_BYTES,
  cursorNumber,
  cursorRank,
  cursorSettle,
  cursorToGapAfter,
  cursorValue,
  cursorValueLength,
  treeSeek,
  treeSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT, PAGE_NO_MEMORY } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedOwn, pagedTree, TREE_COUNTED, TREE_KEY_64, TREE_REPEATS, treeLength } from "../../paged/layout";
import { treeRemove, treeRemoveRange } from "../../paged/remove";
import { pagedNew, pagingBytes, pagingIsEager, treeInit } from "../../paged/value";
import { valueDrop } from "../value";
import { JSON_CHUNK, JSON_FRAGMENT, JSON_MEMBER_HEAD_BYTES, JSON_STRING } from "./constants";
import { jsonTextLength, jsonTextRead } from "./rope";
import { TYPE_JSON } from "./tag";

const MEMBERS_LEAF_SHIFT: u32 = 12;
const KEYS_LEAF_SHIFT: u32 = 10;
const INNER_SHIFT: u32 = 11;
/** A text is read and written faster than pages, so a document stays whole for longer than other values. */
const THRESHOLD_FACTOR: f64 = 16;
/** The longest array, object or string that stays a fragment, and that with `lsm-churn`. */
const FRAGMENT_BYTES: u32 = 4000;
const EAGER_FRAGMENT_BYTES: u32 = 24;
const SERIAL_BYTES: u32 = 8;

const members: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const keys: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const serial: u32 = <u32>memory.data(SERIAL_BYTES, 8);
const IN_ARRAY: u32 = <u32>memory.data<u8>([1]);

/** The length of text from which a document is paged. The memory engine pages one only to load it (rdb/load_pieces.ts). */
export function jsonPagingBytes(): f64 {
  return coldOn ? pagingBytes * THRESHOLD_FACTOR : Infinity;
}

export function jsonFragmentBytes(): u32 {
  return pagingIsEager() ? EAGER_FRAGMENT_BYTES : FRAGMENT_BYTES;
}

/** A document without a root. */
export function jsonPagesNew(): u32 {
  const paged = pagedNew(TYPE_JSON);
  treeInit(pagedTree(paged, 0), TREE_KEY_64 | TREE_COUNTED | TREE_REPEATS, MEMBERS_LEAF_SHIFT, INNER_SHIFT);
  treeInit(pagedTree(paged, 1), TREE_KEY_64, KEYS_LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

/** The head of an entry's document; 0 if that is whole. */
export function jsonPages(entry: u32): u32 {
  return entryIsPaged(entry) ? valuePtr(entry) : 0;
}

export function jsonPagesTextLength(paged: u32): f64 {
  return <f64>load<i64>(pagedOwn(paged));
}

/** Adds to one of the own numbers, and returns it. It is logged about once per page. */
function addTo(address: u32, change: i64): u64 {
  const sum = load<u64>(address) + <u64>change;
  if (!undoReserve(1)) hostPageFailed(PAGE_NO_MEMORY);
  if (undoOpen && !undoHasWord(address)) put64(address, sum);
  else store<u64>(address, sum);
  return sum;
}

// --------------------------------------------------------------------- reading

export function memberKeyBytes(member: u32): u32 {
  return load<u32>(member, 1);
}

/** The number of the container that a member is. */
export function memberContainer(member: u32): u64 {
  return <u64>load<f64>(member + JSON_MEMBER_HEAD_BYTES + memberKeyBytes(member));
}

/** Whether a member has text, and no members of its own. */
export function memberHasText(member: u32): bool {
  return <u32>load<u8>(member) == JSON_FRAGMENT || <u32>load<u8>(member) == JSON_CHUNK;
}

/** The address of the length of a member that is a long string. */
export function stringLengthAt(member: u32): u32 {
  return member + JSON_MEMBER_HEAD_BYTES + memberKeyBytes(member) + 8;
}

/** The value of the record under a cursor. */
export function memberUnder(cursor: u32): u32 {
  const member = cursorValue(cursor);
  const rest = <i64>cursorValueLength(cursor) - JSON_MEMBER_HEAD_BYTES - memberKeyBytes(member);
  const kind = <u32>load<u8>(member);
  if (memberHasText(member) ? rest < 1 : kind > JSON_STRING || rest != (kind == JSON_STRING ? 16 : 8)) hostPageFailed(PAGE_CORRUPT);
  return member;
}

/** The rank of a container's first member, or where that would be. */
export function firstRank(cursor: u32, paged: u32, container: u64): u32 {
  treeSeek(cursor, pagedTree(paged, 0), container, 0, 0);
  return cursorRank(cursor);
}

export function jsonFirstRank(paged: u32, container: f64): u32 {
  return firstRank(members, paged, <u64>container);
}

/** The value of the record at a rank, whose length is `jsonMemberLength`. */
export function jsonMemberAt(paged: u32, rank: u32): u32 {
  if (rank >= treeLength(pagedTree(paged, 0))) hostPageFailed(PAGE_CORRUPT);
  treeSelect(members, pagedTree(paged, 0), rank);
  return memberUnder(members);
}

export function jsonMemberLength(): u32 {
  return cursorValueLength(members);
}

/** The rank of an object's member by its key as JSON; -1 if there is none. */
export function jsonFindRank(paged: u32, container: f64, key: u32, length: u32): i32 {
  if (!treeSeek(keys, pagedTree(paged, 1), <u64>container, key, length)) return -1;
  if (!treeSeek(members, pagedTree(paged, 0), <u64>container, cursorValue(keys), cursorValueLength(keys))) {
    hostPageFailed(PAGE_CORRUPT);
  }
  return <i32>cursorRank(members);
}

// --------------------------------------------------------------------- writing

function isEmpty(paged: u32, container: u64): bool {
  treeSeek(members, pagedTree(paged, 0), container, 0, 0);
  return !cursorSettle(members) || cursorNumber(members) != container;
}

/** The bytes of text that a member has, with a comma, and without those of its own members. */
function textBytesOf(member: u32, length: u32): i64 {
  const keyBytes = <i64>memberKeyBytes(member);
  const kind = <u32>load<u8>(member);
  if (kind == JSON_CHUNK) return <i64>(length - JSON_MEMBER_HEAD_BYTES);
  // A container loses a byte for the comma that its first member lacks. A string has no commas to lose.
  const valueBytes = kind == JSON_FRAGMENT ? <i64>(length - JSON_MEMBER_HEAD_BYTES) - keyBytes : kind == JSON_STRING ? 3 : 2;
  return keyBytes + <i64>(keyBytes != 0) + valueBytes + 1;
}

/** Counts a new member. If it is a container, it gets the next number, which is returned. */
function admit(paged: u32, member: u32, length: u32): f64 {
  addTo(pagedOwn(paged), textBytesOf(member, length));
  if (memberHasText(member)) return 0;
  const container = <f64>addTo(pagedOwn(paged) + 8, 1);
  store<f64>(member + JSON_MEMBER_HEAD_BYTES + memberKeyBytes(member), container);
  return container;
}

/**
 * Adds a member to an array at an index. Returns its number if it is a container, which is empty.
 * If it `isNext`, the last change has added the member before it, which spares the search.
 */
export function jsonInsertElement(paged: u32, container: f64, index: u32, member: u32, length: u32, isNext: bool): f64 {
  const id = <u64>container;
  if (!isNext) {
    if (index == 0 && isEmpty(paged, id)) addTo(pagedOwn(paged), -1);
    const rank = firstRank(members, paged, id) + index;
    if (index != 0) treeSelect(members, pagedTree(paged, 0), rank - 1);
  }
  if (index != 0) {
    if (cursorNumber(members) != id) unreachable();
    cursorToGapAfter(members);
  }
  const added = admit(paged, member, length);
  memory.copy(treeInsert(members, id, IN_ARRAY, 1, length), member, length);
  return added;
}

/** Replaces the value of the member with the same key in an object, or adds the member last. Otherwise as `jsonInsertElement`. */
export function jsonPutMember(paged: u32, container: f64, member: u32, length: u32, isNext: bool): f64 {
  const id = <u64>container;
  const key = member + JSON_MEMBER_HEAD_BYTES;
  const rank = jsonFindRank(paged, container, key, memberKeyBytes(member));
  if (rank >= 0) return jsonReplaceMember(paged, <u32>rank, member, length);
  store<u64>(serial, bswap<u64>(addTo(pagedOwn(paged) + 8, 1)));
  memory.copy(treeInsert(keys, id, key, memberKeyBytes(member), SERIAL_BYTES), serial, SERIAL_BYTES);
  if (!isNext && isEmpty(paged, id)) addTo(pagedOwn(paged), -1);
  const added = admit(paged, member, length);
  if (isNext) cursorToGapAfter(members);
  else treeSeek(members, pagedTree(paged, 0), id, serial, SERIAL_BYTES);
  memory.copy(treeInsert(members, id, serial, SERIAL_BYTES, length), member, length);
  return added;
}

/** Replaces the member at a rank with one of the same key. Returns as `jsonInsertElement`. */
export function jsonReplaceMember(paged: u32, rank: u32, member: u32, length: u32): f64 {
  release(paged, rank);
  const added = admit(paged, member, length);
  jsonMemberAt(paged, rank);
  memory.copy(treeUpdate(members, length), member, length);
  return added;
}

/**
 * Replaces a range of the fragment that `jsonMemberAt` has found last, of which `text` is a copy.
 * Its pages have been read, so it needs no undo log.
 */
export function fragmentSplice(paged: u32, text: u32, start: u32, end: u32, ptr: u32, length: u32): void {
  const headBytes = JSON_MEMBER_HEAD_BYTES + memberKeyBytes(cursorValue(members));
  const change = <i32>(length - (end - start));
  const fragment = treeUpdate(members, jsonMemberLength() + change) + headBytes;
  memory.copy(fragment + start, ptr, length);
  if (change == 0) return;
  jsonTextRead(text, end, jsonTextLength(text), fragment + start + length);
  addTo(pagedOwn(paged), change);
}

/**
 * Appends canonical bytes, which stand for so many, to the long string at a rank.
 * It reads its pages first, so it needs no undo log.
 */
export function stringExtend(paged: u32, rank: u32, ptr: u32, bytes: u32, characterBytes: u32): void {
  const container = memberContainer(jsonMemberAt(paged, rank));
  const last = firstRank(members, paged, container + 1) - 1;
  if (<u32>load<u8>(jsonMemberAt(paged, last)) != JSON_CHUNK || cursorNumber(members) != container) hostPageFailed(PAGE_CORRUPT);
  jsonMemberAt(paged, rank);
  const lengthAt = stringLengthAt(treeUpdate(members, jsonMemberLength()));
  store<f64>(lengthAt, load<f64>(lengthAt) + <f64>characterBytes);
  jsonMemberAt(paged, last);
  let head = jsonMemberLength();
  let chunk: u32;
  if (head + bytes <= jsonFragmentBytes()) chunk = treeUpdate(members, head + bytes);
  else {
    head = JSON_MEMBER_HEAD_BYTES;
    cursorToGapAfter(members);
    chunk = treeInsert(members, container, IN_ARRAY, 1, head + bytes);
    store<u8>(chunk, <u8>JSON_CHUNK);
    store<u32>(chunk, 0, 1);
  }
  memory.copy(chunk + head, ptr, bytes);
  addTo(pagedOwn(paged), bytes);
}

/** Stops counting the member at a rank, and removes its own members. They follow it, as a container is newer than its parent. */
function release(paged: u32, rank: u32): void {
  const member = jsonMemberAt(paged, rank);
  addTo(pagedOwn(paged), -textBytesOf(member, jsonMemberLength()));
  if (memberHasText(member)) return;
  const container = memberContainer(member);
  if (container <= cursorNumber(members)) hostPageFailed(PAGE_CORRUPT);
  const first = firstRank(members, paged, container);
  jsonRemoveMembers(paged, first, firstRank(members, paged, container + 1) - first);
}

/** Removes so many members of one container from a rank on, with all that they contain. */
export function jsonRemoveMembers(paged: u32, rank: u32, count: u32): void {
  if (count == 0) return;
  jsonMemberAt(paged, rank);
  const container = cursorNumber(members);
  for (let i: u32 = 0; i < count; i++) {
    const member = jsonMemberAt(paged, rank + i);
    if (memberKeyBytes(member) != 0) {
      if (!treeSeek(keys, pagedTree(paged, 1), container, member + JSON_MEMBER_HEAD_BYTES, memberKeyBytes(member))) {
        hostPageFailed(PAGE_CORRUPT);
      }
      treeRemove(keys);
    }
    release(paged, rank + i);
  }
  treeRemoveRange(members, pagedTree(paged, 0), rank, count);
  if (isEmpty(paged, container)) addTo(pagedOwn(paged), 1);
}

// ---------------------------------------------------------------------- entries

/** The key holds a new document, whatever it held before. Returns the entry, or frees the document when out of memory. */
export function jsonPagesStore(db: u32, key: u32, keyLength: u32, paged: u32): u32 {
  const entry = collectionStore(db, key, keyLength, TYPE_JSON, ENCODING_PAGED, paged);
  if (entry == 0) jsonPagesDrop(paged);
  return entry;
}

/** Replaces the document of an entry, as so many changes. False, and the new one is freed, when out of memory. */
export function jsonPagesReplace(db: u32, entry: u32, paged: u32, changes: u32): bool {
  if (!undoReserve(4)) {
    jsonPagesDrop(paged);
    return false;
  }
  replaceValue(entry, ENCODING_PAGED, paged);
  touched(db, entry, changes);
  return true;
}

export function jsonPagesDrop(paged: u32): void {
  valueDrop(TYPE_JSON, ENCODING_PAGED, paged);
}

/** Reports an edit. */
export function jsonPagesTouch(db: u32, entry: u32): void {
  touched(db, entry, 1);
}
