/** Dictionaries as module values of the type `trietype0` (docs/internals/formats/rdb.md). */
import { bytesCopy, bytesIndexOf } from "../../base/bytes";
import { ENCODING_PAGED, ENCODING_RAW, entryEncoding, valuePtr } from "../../keyspace/entry";
import { textLength, textPtr } from "../../rdb/input";
import { expectMemory, readUnsigned } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { loadingAdopt } from "../../rdb/module_loading";
import {
  putModuleDouble,
  putModuleEnd,
  putModuleId,
  putModuleString,
  putModuleUnsigned,
  readModuleDouble,
  readModuleEnd,
  readModuleString,
} from "../../rdb/module_value";
import { problem, PROBLEM_EMPTY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";
import { SUGGESTION_BYTES_MAX } from "./constants";
import {
  dictionaryAdd,
  dictionaryFind,
  dictionaryLength,
  dictionaryNew,
  memberFree,
  memberNew,
  suggestionPayload,
  suggestionPayloadLength,
  suggestionScore,
  suggestionText,
  suggestionTextLength,
} from "./dictionary";
import { walkPiece } from "./walk";

export const MODULE_TYPE: string = "trietype0";
/** The encoding version that is written. Version 0 has no payloads. */
const VERSION: u32 = 1;
/** This version adds a count of documents to each entry, which suggestions do not use. */
const VERSION_WITH_COUNTS: u32 = 2;
/** One bit for each version that is read: all of them. */
export const VERSIONS_READ: u32 = (2 << VERSION_WITH_COUNTS) - 1;

/** Holds a text while its payload is read. */
const TEXT: u32 = <u32>memory.data(SUGGESTION_BYTES_MAX, 16);

function saveMember(member: u64, _context: u32): void {
  putModuleString(suggestionText(member), suggestionTextLength(member) + 1);
  putModuleDouble(<f64>suggestionScore(member));
  putModuleString(suggestionPayload(member), suggestionPayloadLength(member) + 1);
}

/** Writes the piece at a place (walk.ts), and returns the next. */
export function savePieceAt(entry: u32, from: u32): u32 {
  if (from == 0) {
    putModuleId(MODULE_TYPE, VERSION);
    putModuleUnsigned(dictionaryLength(entryEncoding(entry), valuePtr(entry)));
  }
  const next = walkPiece(entry, from, saveMember, 0);
  if (next == 0) putModuleEnd();
  return next;
}

function loadSuggestion(encoding: u32, dictionary: u32, version: u32): void {
  if (!readModuleString(PROBLEM_MODULE_CORRUPT)) return;
  const length = bytesIndexOf(textPtr, textLength, 0);
  if (length == 0 || length > SUGGESTION_BYTES_MAX || length + 1 != textLength) {
    return problemNote(PROBLEM_MODULE_CORRUPT);
  }
  bytesCopy(TEXT, textPtr, length);
  const score = <f32>readModuleDouble(PROBLEM_MODULE_CORRUPT);
  if (version > 0) readModuleString(PROBLEM_MODULE_CORRUPT);
  if (version >= VERSION_WITH_COUNTS) readUnsigned();
  if (problem != 0) return;
  if (isNaN(score) || textLength == 0 || dictionaryFind(encoding, dictionary, TEXT, length) != 0) {
    return problemNote(PROBLEM_MODULE_CORRUPT);
  }
  const payloadLength = version > 0 ? textLength - 1 : 0;
  const member = memberNew(TEXT, length, score, textPtr, payloadLength);
  expectMemory(member != 0 && dictionaryAdd(encoding, dictionary, member));
  memberFree();
}

/** The parts are the count, each suggestion, and the end. */
export function loadDictionaryPart(loading: Loading): bool {
  const isPaged = loading.pages != 0;
  if (loading.index == 0) {
    loading.remaining = readUnsigned();
    return isPaged || problem == 0 && loadingAdopt(loading, dictionaryNew());
  }
  if (loading.remaining == 0) {
    readModuleEnd(PROBLEM_MODULE_CORRUPT);
    // RediSearch 2 keeps the key of a dictionary that has been emptied.
    if (loading.index == 1) problemNote(PROBLEM_EMPTY);
    return false;
  }
  loadSuggestion(isPaged ? ENCODING_PAGED : ENCODING_RAW, isPaged ? loading.pages : loading.value, loading.version);
  if (problem == 0) loading.remaining--;
  return true;
}
