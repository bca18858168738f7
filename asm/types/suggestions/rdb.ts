/** Dictionaries as module values of the type `trietype0` (docs/internals/formats/rdb.md). */
import { bytesCopy, bytesIndexOf } from "../../base/bytes";
import { textLength, textPtr } from "../../rdb/input";
import {
  putModuleDouble,
  putModuleEnd,
  putModuleId,
  putModuleString,
  putModuleUnsigned,
  readModuleDouble,
  readModuleEnd,
  readModuleString,
  readModuleUnsigned,
} from "../../rdb/module_value";
import { problem, PROBLEM_EMPTY, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";
import { leafAfter, leafElement, nodeCount, treeFirst } from "../../structures/btree";
import { largeLength, largeRoot } from "../zset/large";
import { SUGGESTION_BYTES_MAX } from "./constants";
import {
  dictionaryAdd,
  dictionaryFind,
  dictionaryFree,
  dictionaryNew,
  suggestionPayload,
  suggestionPayloadLength,
  suggestionScore,
  suggestionText,
  suggestionTextLength,
} from "./dictionary";

export const MODULE_TYPE: string = "trietype0";
/** The encoding version that is written. Version 0 has no payloads. */
const VERSION: u32 = 1;
/** One bit for each version that is read: all of them. */
export const VERSIONS_READ: u32 = (2 << VERSION) - 1;

/** Holds a text while its payload is read. */
const TEXT: u32 = <u32>memory.data(SUGGESTION_BYTES_MAX, 16);

export function saveDictionary(dictionary: u32): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(largeLength(dictionary));
  for (let leaf = treeFirst(largeRoot(dictionary)); leaf != 0; leaf = leafAfter(leaf)) {
    for (let i: u32 = 0; i < nodeCount(leaf); i++) {
      const element = leafElement(leaf, i);
      putModuleString(suggestionText(element), suggestionTextLength(element) + 1);
      putModuleDouble(<f64>suggestionScore(element));
      putModuleString(suggestionPayload(element), suggestionPayloadLength(element) + 1);
    }
  }
  putModuleEnd();
}

function loadSuggestion(dictionary: u32, version: u32): void {
  if (!readModuleString(PROBLEM_MODULE_CORRUPT)) return;
  const length = bytesIndexOf(textPtr, textLength, 0);
  if (length == 0 || length > SUGGESTION_BYTES_MAX || length + 1 != textLength) {
    return problemNote(PROBLEM_MODULE_CORRUPT);
  }
  bytesCopy(TEXT, textPtr, length);
  const score = <f32>readModuleDouble(PROBLEM_MODULE_CORRUPT);
  if (version > 0) readModuleString(PROBLEM_MODULE_CORRUPT);
  if (problem != 0) return;
  if (isNaN(score) || textLength == 0 || dictionaryFind(dictionary, TEXT, length) != 0) {
    return problemNote(PROBLEM_MODULE_CORRUPT);
  }
  const payloadLength = version > 0 ? textLength - 1 : 0;
  if (!dictionaryAdd(dictionary, TEXT, length, score, textPtr, payloadLength)) problemNote(PROBLEM_MEMORY);
}

/** Reads what follows the module ID; 0 if there is a problem. No undo log may be open. */
export function loadDictionary(version: u32): u32 {
  const count = readModuleUnsigned(PROBLEM_MODULE_CORRUPT);
  const dictionary = dictionaryNew();
  if (dictionary == 0) {
    problemNote(PROBLEM_MEMORY);
    return 0;
  }
  for (let i: u64 = 0; i < count && problem == 0; i++) loadSuggestion(dictionary, version);
  readModuleEnd(PROBLEM_MODULE_CORRUPT);
  // RediSearch 2 keeps the key of a dictionary that has been emptied.
  if (count == 0) problemNote(PROBLEM_EMPTY);
  if (problem == 0) return dictionary;
  dictionaryFree(dictionary);
  return 0;
}
