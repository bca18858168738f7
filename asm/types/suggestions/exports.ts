/**
 * The primitives of the `FT.SUG*` commands. Those that write take the key at argument 1 and
 * the text at argument 2, and need an open undo log.
 */
import { collectionNew } from "../../keyspace/collection";
import { ENCODING_RAW, valuePtr } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { argLength, argPtr } from "../../resp/frame";
import { foundIndex, foundLeaf, leafAfter, leafElement, nodeCount, treeSelect } from "../../structures/btree";
import {
  elementMember,
  elementMemberLength,
  largeFind,
  largeLength,
  largeRemove,
  largeRoot,
  largeWeight,
} from "../zset/large";
import {
  dictionaryAdd,
  dictionaryFind,
  dictionaryFree,
  dictionaryNew,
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
  if (dictionary == 0) return 0;
  const entry = collectionNew(db, argPtr(1), argLength(1), TYPE_SUGGESTIONS, ENCODING_RAW, dictionary);
  if (entry == 0) dictionaryFree(dictionary);
  return entry;
}

export function suggestionsCount(entry: u32): u32 {
  return largeLength(valuePtr(entry));
}

/** An estimate of the dictionary's bytes. */
export function suggestionsSize(entry: u32): f64 {
  return largeWeight(valuePtr(entry));
}

/** The element with the text at argument 2, or 0. */
export function suggestionFind(entry: u32): u32 {
  return dictionaryFind(valuePtr(entry), argPtr(2), argLength(2));
}

/** False when out of memory. The undo log keeps the element readable until the command ends. */
export function suggestionRemove(db: u32, entry: u32, element: u32): bool {
  const dictionary = valuePtr(entry);
  if (largeFind(dictionary, elementMember(element), elementMemberLength(element)) != element) unreachable();
  if (!largeRemove(dictionary, element)) return false;
  touched(db, entry, 1);
  return true;
}

/** Adds a text that is not there; false when out of memory. */
export function suggestionAdd(db: u32, entry: u32, score: f32, payload: u32, payloadLength: u32): bool {
  if (!dictionaryAdd(valuePtr(entry), argPtr(2), argLength(2), score, payload, payloadLength)) return false;
  touched(db, entry, 1);
  return true;
}

export function suggestionRank(entry: u32, text: u32, length: u32): u32 {
  return rankOf(valuePtr(entry), text, length);
}

/** The element at a rank below the count. */
export function suggestionAt(entry: u32, rank: u32): u32 {
  return treeSelect(largeRoot(valuePtr(entry)), rank);
}

/** The score, lowered by the number of characters that the text has more or fewer than a prefix. */
export function suggestionRelevance(element: u32, prefixCharacters: i32): f64 {
  const text = suggestionText(element);
  let characters: i32 = 0;
  for (let at = text; load<u8>(at) != 0; at++) characters += <i32>((load<u8>(at) & 0xc0) != 0x80);
  return <f64>suggestionScore(element) / sqrt<f64>(<f64>(1 + abs<i32>(characters - prefixCharacters)));
}

/** The first rank from `rank` to `end` whose relevance is not below `least`, or `end`. */
export function suggestionNextRelevant(entry: u32, rank: u32, end: u32, prefixCharacters: i32, least: f64): u32 {
  if (rank == end) return end;
  suggestionAt(entry, rank);
  let leaf = foundLeaf;
  for (let index = foundIndex; rank < end; rank++, index++) {
    if (index == nodeCount(leaf)) {
      leaf = leafAfter(leaf);
      index = 0;
    }
    if (suggestionRelevance(leafElement(leaf, index), prefixCharacters) >= least) break;
  }
  return rank;
}
