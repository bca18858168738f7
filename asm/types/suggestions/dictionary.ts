/**
 * A suggestion dictionary is a large sorted set (zset/large.ts) whose scores are all 0, so
 * that its members are in the order of their texts. A member is
 *
 *   text   0   f32 score   payload   0
 *
 * Texts are distinct and contain no zero byte. Both zeros are part of the RDB form.
 */
import { bytesCopy, bytesEqual, bytesIndexOf } from "../../base/bytes";
import { allocBuffer, free } from "../../base/memory";
import { BY_MEMBER, treeBefore, treeSelect } from "../../structures/btree";
import {
  elementMember,
  elementMemberLength,
  largeAdd,
  largeFreeSome,
  largeLength,
  largeNew,
  largeRoot,
} from "../zset/large";

const SCORE_BYTES: u32 = 4;
/** The bytes of a member beside its text and payload. */
const FIXED_BYTES: u32 = SCORE_BYTES + 2;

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

export function suggestionText(element: u32): u32 {
  return elementMember(element);
}

export function suggestionTextLength(element: u32): u32 {
  return bytesIndexOf(elementMember(element), elementMemberLength(element), 0);
}

export function suggestionScore(element: u32): f32 {
  return load<f32>(elementMember(element) + suggestionTextLength(element) + 1);
}

export function suggestionPayload(element: u32): u32 {
  return elementMember(element) + suggestionTextLength(element) + 1 + SCORE_BYTES;
}

export function suggestionPayloadLength(element: u32): u32 {
  return elementMemberLength(element) - suggestionTextLength(element) - FIXED_BYTES;
}

/** The number of suggestions whose texts are less than the given one. */
export function rankOf(dictionary: u32, text: u32, length: u32): u32 {
  return treeBefore(largeRoot(dictionary), BY_MEMBER, 0, text, length, false);
}

/** The element with a text, or 0. */
export function dictionaryFind(dictionary: u32, text: u32, length: u32): u32 {
  const rank = rankOf(dictionary, text, length);
  if (rank == largeLength(dictionary)) return 0;
  const element = treeSelect(largeRoot(dictionary), rank);
  const isSame = suggestionTextLength(element) == length && bytesEqual(suggestionText(element), text, length);
  return isSame ? element : 0;
}

/** Adds a member that is not there; false when out of memory, with nothing changed. */
export function dictionaryAdd(
  dictionary: u32,
  text: u32,
  textLength: u32,
  score: f32,
  payload: u32,
  payloadLength: u32,
): bool {
  const length = textLength + payloadLength + FIXED_BYTES;
  const member = allocBuffer(length);
  if (member == 0) return false;
  bytesCopy(member, text, textLength);
  store<u8>(member + textLength, 0);
  store<f32>(member + textLength + 1, score);
  bytesCopy(member + textLength + 1 + SCORE_BYTES, payload, payloadLength);
  store<u8>(member + length - 1, 0);
  const isAdded = largeAdd(dictionary, member, length, 0);
  free(member);
  return isAdded;
}
