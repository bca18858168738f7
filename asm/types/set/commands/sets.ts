/** Replies of set commands: all members, membership, SSCAN. */
import { globMatch } from "../../../base/glob";
import {
  dictScanSome,
  emittedAt,
  emittedCount,
  emittedReset,
} from "../../../structures/dict/dict_scan";
import {
  ENCODING_HASHTABLE,
  ENCODING_TABLE,
  entryEncoding,
  entryIsPaged,
  valuePtr,
} from "../../../keyspace/entry";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import { replyArray, replyInteger, replySet } from "../../../resp/reply";
import { tableDict } from "../../../structures/field_table/table";
import { eachBegin, eachNext, liveCount, nextPaged } from "../each";
import {
  isPast,
  memberFind,
  viewAsText,
  viewElement,
  viewField,
  viewLength,
  viewPtr,
} from "../member";
import { replyView } from "../random";
import { pagedScanRun, pagedWalkScanned } from "../../hash/paged_walk";

/** Replies with all members of an entry's set, as a set or as an array. */
export function setMembersReply(entry: u32, asArray: bool): void {
  const count = liveCount(entry);
  if (asArray) replyArray(count);
  else replySet(count);
  eachBegin(entryEncoding(entry), valuePtr(entry));
  while (eachNext()) replyView();
}

/** Replies for each argument from `first` on whether the entry's set has it. */
export function setHasReply(entry: u32, first: u32): void {
  const encoding = entryEncoding(entry);
  const ptr = valuePtr(entry);
  replyArray(frameArgc - first);
  for (let i = first; i < frameArgc; i++) {
    replyInteger(memberFind(encoding, ptr, argPtr(i), argLength(i)) ? 1 : 0);
  }
}

/** The dict of an entry's members; 0 if they are in none. */
function dictOf(entry: u32): u32 {
  const encoding = entryEncoding(entry);
  if (encoding == ENCODING_TABLE) return tableDict(valuePtr(entry));
  return encoding == ENCODING_HASHTABLE ? valuePtr(entry) : 0;
}

/**
 * Walks over a set from `cursor` on until at least `count` members have been
 * emitted, or ten times as many buckets read; fewer where memory does not suffice
 * for their list. Returns the next cursor; 0 at the end. A small set is
 * walked at once, and nothing emitted.
 */
export function setScanRun(entry: u32, cursor: f64, count: f64): f64 {
  emittedReset();
  if (entryIsPaged(entry)) return <f64>pagedScanRun(valuePtr(entry), <u64>cursor, count);
  const dict = dictOf(entry);
  if (dict == 0) return 0;
  return <f64>dictScanSome(dict, <u32><u64>cursor, count);
}

/**
 * Writes the members that the last `setScanRun` has walked over and that match
 * (`length` -1: all), and returns how many.
 */
export function setScanReply(entry: u32, pattern: u32, length: i32): u32 {
  let found: u32 = 0;
  if (entryIsPaged(entry)) {
    pagedWalkScanned(valuePtr(entry));
    while (nextPaged()) if (replyIfMatching(pattern, length)) found++;
    return found;
  }
  const isTimed = entryEncoding(entry) == ENCODING_TABLE;
  if (dictOf(entry) != 0) {
    for (let i: u32 = 0; i < emittedCount; i++) {
      if (isTimed && isPast(valuePtr(entry), emittedAt(i))) continue;
      if (isTimed) viewField(emittedAt(i));
      else viewElement(emittedAt(i));
      if (replyIfMatching(pattern, length)) found++;
    }
    return found;
  }
  eachBegin(entryEncoding(entry), valuePtr(entry));
  while (eachNext()) if (replyIfMatching(pattern, length)) found++;
  return found;
}

function replyIfMatching(pattern: u32, length: i32): bool {
  if (length >= 0) {
    viewAsText();
    if (!globMatch(pattern, <u32>length, viewPtr, viewLength, false)) {
      return false;
    }
  }
  replyView();
  return true;
}
