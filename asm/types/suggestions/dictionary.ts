/**
 * A suggestion dictionary is a large sorted set (zset/large.ts) whose scores are all 0, so
 * that its members are in the order of their texts. A member is
 *
 *   text   0   f32 score   payload   0
 *
 * Texts are distinct and contain no zero byte. Both zeros are part of the RDB form.
 *
 * A paged dictionary has one counted tree, whose records are the same bytes:
 *
 *   record   key: u32 0, the text and its 0   value: f32 score, payload, 0
 */
import { treeInsert } from "../../paged/insert";
import { bytesCopy, bytesEqual, bytesIndexOf } from "../../base/bytes";
import { allocBuffer, free } from "../../base/memory";
import { ENCODING_PAGED } from "../../keyspace/entry";
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorRank,
  cursorValue,
  cursorValueLength,
  treeSeek,
  treeSelect as pagedSelect,
} from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { HEAD_REST, pagedRest, pagedTree, TREE_COUNTED, TREE_KEY_32, treeLength } from "../../paged/layout";
import { treeRemove } from "../../paged/remove";
import { pagedFreeSome, pagedNew, treeInit } from "../../paged/value";
import { BY_MEMBER, foundIndex, foundLeaf, leafAfter, leafElement, nodeCount, treeBefore, treeSelect } from "../../structures/btree";
import {
  elementMember,
  elementMemberLength,
  largeAdd,
  largeFind,
  largeFreeSome,
  largeLength,
  largeNew,
  largeRemove,
  largeRoot,
} from "../zset/large";
import { TYPE_SUGGESTIONS } from "./tag";

const SCORE_BYTES: u32 = 4;
/** The bytes of a member beside its text and payload. */
const FIXED_BYTES: u32 = SCORE_BYTES + 2;

const LEAF_SHIFT: u32 = 11;
const INNER_SHIFT: u32 = 11;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
let total: u32 = 0;

/** The number of dictionaries in the heap. */
export function suggestionsTotal(): u32 {
  return total;
}

/** Counts a set as a dictionary, unless it is 0. */
export function adopt(large: u32): u32 {
  if (large != 0) total++;
  return large;
}

/** An empty dictionary; 0 when out of memory. */
export function dictionaryNew(): u32 {
  return adopt(largeNew());
}

/** Frees about `limit` suggestions; true while more remain. */
export function dictionaryFreeSome(dictionary: u32, limit: u32): bool {
  if (largeFreeSome(dictionary, limit)) return true;
  total--;
  return false;
}

export function dictionaryFree(dictionary: u32): void {
  while (dictionaryFreeSome(dictionary, u16.MAX_VALUE));
}

/** An empty paged dictionary. */
export function pagedDictionaryNew(): u32 {
  const paged = pagedNew(TYPE_SUGGESTIONS);
  treeInit(pagedTree(paged, 0), TREE_KEY_32 | TREE_COUNTED, LEAF_SHIFT, INNER_SHIFT);
  return adoptPaged(paged);
}

/** The `rest` of a paged dictionary is 1 while it is counted. */
export function adoptPaged(paged: u32): u32 {
  store<u32>(paged, adopt(1), HEAD_REST);
  return paged;
}

export function pagedDictionaryFreeSome(paged: u32, limit: u32): bool {
  total -= pagedRest(paged);
  store<u32>(paged, 0, HEAD_REST);
  return pagedFreeSome(paged, limit);
}

export function dictionaryLength(encoding: u32, value: u32): u32 {
  return encoding == ENCODING_PAGED ? treeLength(pagedTree(value, 0)) : largeLength(value);
}

// A member is given as its length << 32 | its address. One from pages holds until its cursor moves.

export function memberOfElement(element: u32): u64 {
  return <u64>elementMemberLength(element) << 32 | elementMember(element);
}

export function memberOfRecord(cursor: u32): u64 {
  const length = cursorNameLength(cursor) + cursorValueLength(cursor);
  if (cursorNameLength(cursor) < 2 || load<u8>(cursorValue(cursor) - 1) != 0 || cursorValueLength(cursor) <= SCORE_BYTES) {
    hostPageFailed(PAGE_CORRUPT);
  }
  return <u64>length << 32 | cursorName(cursor);
}

export function suggestionText(member: u64): u32 {
  return <u32>member;
}

export function suggestionTextLength(member: u64): u32 {
  return bytesIndexOf(<u32>member, <u32>(member >> 32), 0);
}

export function suggestionScore(member: u64): f32 {
  return load<f32>(<u32>member + suggestionTextLength(member) + 1);
}

export function suggestionPayload(member: u64): u32 {
  return <u32>member + suggestionTextLength(member) + 1 + SCORE_BYTES;
}

export function suggestionPayloadLength(member: u64): u32 {
  return <u32>(member >> 32) - suggestionTextLength(member) - FIXED_BYTES;
}

/** The number of suggestions whose texts are less than the given one. */
export function rankOf(encoding: u32, value: u32, text: u32, length: u32): u32 {
  if (encoding != ENCODING_PAGED) return treeBefore(largeRoot(value), BY_MEMBER, 0, text, length, false);
  treeSeek(cursor, pagedTree(value, 0), 0, text, length);
  return cursorRank(cursor);
}

/** The leaf and the index of `memberAt` in a whole dictionary. */
let leaf: u32 = 0;
let index: u32 = 0;

/** The member at a rank below the length. */
export function memberAt(encoding: u32, value: u32, rank: u32): u64 {
  if (encoding == ENCODING_PAGED) {
    pagedSelect(cursor, pagedTree(value, 0), rank);
    return memberOfRecord(cursor);
  }
  const element = treeSelect(largeRoot(value), rank);
  leaf = foundLeaf;
  index = foundIndex;
  return memberOfElement(element);
}

/** The member after the one that `memberAt` or this has returned, which must not be the last. */
export function memberNext(encoding: u32): u64 {
  if (encoding == ENCODING_PAGED) {
    if (!cursorNext(cursor)) hostPageFailed(PAGE_CORRUPT);
    return memberOfRecord(cursor);
  }
  if (++index == nodeCount(leaf)) {
    leaf = leafAfter(leaf);
    index = 0;
  }
  return memberOfElement(leafElement(leaf, index));
}

/** The member with a text, or 0. */
export function dictionaryFind(encoding: u32, value: u32, text: u32, length: u32): u64 {
  const rank = rankOf(encoding, value, text, length);
  if (rank == dictionaryLength(encoding, value)) return 0;
  const member = memberAt(encoding, value, rank);
  return suggestionTextLength(member) == length && bytesEqual(suggestionText(member), text, length) ? member : 0;
}

/** Removes the member that `dictionaryFind` has just returned; false when out of memory. */
export function dictionaryRemove(encoding: u32, value: u32, member: u64): bool {
  if (encoding != ENCODING_PAGED) return largeRemove(value, largeFind(value, <u32>member, <u32>(member >> 32)));
  treeRemove(cursor);
  return true;
}

/** Adds a member whose text is not there; false when out of memory, with nothing changed. */
export function dictionaryAdd(encoding: u32, value: u32, member: u64): bool {
  const length = <u32>(member >> 32);
  if (encoding != ENCODING_PAGED) return largeAdd(value, <u32>member, length, 0);
  const nameLength = suggestionTextLength(member) + 1;
  if (treeSeek(cursor, pagedTree(value, 0), 0, <u32>member, nameLength)) hostPageFailed(PAGE_CORRUPT);
  memory.copy(treeInsert(cursor, 0, <u32>member, nameLength, length - nameLength), <u32>member + nameLength, length - nameLength);
  return true;
}

/** The block of `memberNew`. It stays here if a page throws. */
let made: u32 = 0;

/** A member in a block that `memberFree` frees; 0 when out of memory. */
export function memberNew(text: u32, textLength: u32, score: f32, payload: u32, payloadLength: u32): u64 {
  memberFree();
  const length = textLength + payloadLength + FIXED_BYTES;
  made = allocBuffer(length);
  if (made == 0) return 0;
  bytesCopy(made, text, textLength);
  store<u8>(made + textLength, 0);
  store<f32>(made + textLength + 1, score);
  bytesCopy(made + textLength + 1 + SCORE_BYTES, payload, payloadLength);
  store<u8>(made + length - 1, 0);
  return <u64>length << 32 | made;
}

export function memberFree(): void {
  free(made);
  made = 0;
}
