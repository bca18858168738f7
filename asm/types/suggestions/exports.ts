/**
 * The primitives of the `FT.SUG*` commands. Those that write take the key at argument 1 and
 * the text at argument 2, and need an open undo log.
 */
import { collectionAdopt } from "../../keyspace/collection";
import { ENCODING_RAW, entryEncoding, valuePtr } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { argLength, argPtr } from "../../resp/frame";
import {
  dictionaryAdd,
  dictionaryFind,
  dictionaryLength,
  dictionaryNew,
  dictionaryRemove,
  memberAt,
  memberFree,
  memberNew,
  memberNext,
  rankOf,
  suggestionScore,
  suggestionText,
} from "./dictionary";
import { TYPE_SUGGESTIONS } from "./tag";

export {
  suggestionPayload,
  suggestionPayloadLength,
  suggestionScore,
  suggestionsTotal,
  suggestionText,
  suggestionTextLength,
} from "./dictionary";

/** Stores an empty dictionary under the absent key, and returns its entry; 0 when out of memory. */
export function suggestionsCreate(db: u32): u32 {
  const wasOpen = undoSuspend();
  const dictionary = dictionaryNew();
  undoResume(wasOpen);
  return collectionAdopt(db, argPtr(1), argLength(1), TYPE_SUGGESTIONS, ENCODING_RAW, dictionary);
}

export function suggestionsCount(entry: u32): u32 {
  return dictionaryLength(entryEncoding(entry), valuePtr(entry));
}

/** The member (dictionary.ts) with the text at argument 2, or 0. */
export function suggestionFind(entry: u32): u64 {
  return dictionaryFind(entryEncoding(entry), valuePtr(entry), argPtr(2), argLength(2));
}

/** Removes the text at argument 2 if it is there; false when out of memory. */
export function suggestionRemove(db: u32, entry: u32): bool {
  const member = suggestionFind(entry);
  if (member == 0) return true;
  if (!dictionaryRemove(entryEncoding(entry), valuePtr(entry), member)) return false;
  touched(db, entry, 1);
  return true;
}

/** Adds or replaces the text at argument 2; false when out of memory. The payload may be the old one. */
export function suggestionPut(db: u32, entry: u32, score: f32, payload: u32, payloadLength: u32): bool {
  const member = memberNew(argPtr(2), argLength(2), score, payload, payloadLength);
  const isDone = member != 0 && suggestionRemove(db, entry) && dictionaryAdd(entryEncoding(entry), valuePtr(entry), member);
  memberFree();
  if (isDone) touched(db, entry, 1);
  return isDone;
}

export function suggestionRank(entry: u32, text: u32, length: u32): u32 {
  return rankOf(entryEncoding(entry), valuePtr(entry), text, length);
}

/** The member at a rank below the count. */
export function suggestionAt(entry: u32, rank: u32): u64 {
  return memberAt(entryEncoding(entry), valuePtr(entry), rank);
}

/** The score, lowered by the number of characters that the text has more or fewer than a prefix. */
export function suggestionRelevance(member: u64, prefixCharacters: i32): f64 {
  const text = suggestionText(member);
  let characters: i32 = 0;
  for (let at = text; load<u8>(at) != 0; at++) characters += <i32>((load<u8>(at) & 0xc0) != 0x80);
  return <f64>suggestionScore(member) / sqrt<f64>(<f64>(1 + abs<i32>(characters - prefixCharacters)));
}

/** The first rank from `rank` to `end` whose relevance is not below `least`, or `end`. */
export function suggestionNextRelevant(entry: u32, rank: u32, end: u32, prefixCharacters: i32, least: f64): u32 {
  if (rank == end) return end;
  let member = suggestionAt(entry, rank);
  while (suggestionRelevance(member, prefixCharacters) < least && ++rank < end) member = memberNext(entryEncoding(entry));
  return rank;
}
