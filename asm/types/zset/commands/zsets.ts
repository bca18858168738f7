/**
 * Commands on sorted sets that take or give many elements: their loops over
 * arguments and replies, so that a command costs its handler few calls.
 */
import { BUFFER_BYTES, bufferData, bufferReserve, bufferReset, bufferTake } from "../../../base/buffer";
import { parsedF64, parseF64 } from "../../../base/float_parse";
import { writeF64 } from "../../../base/float_print";
import { globMatch } from "../../../base/glob";
import {
  dictScanSome,
  emittedAt,
  emittedCount,
  emittedReset,
} from "../../../structures/dict/dict_scan";
import { entryEncoding, valuePtr } from "../../../keyspace/entry";
import { argLength, argPtr, frameCount } from "../../../resp/frame";
import {
  replyArray,
  replyBulk,
  replyDouble,
  replyInteger,
  replyNull,
  replyNullArray,
  replyProto,
} from "../../../resp/reply";
import { lpFirst, lpLength, lpNext, lpPtr, lpView } from "../../../structures/listpack";
import { resultBuilder } from "../builder";
import { combineLength } from "../combine";
import {
  ADD_ADDED,
  ADD_NAN,
  ADD_NEW,
  ADD_NOTHING,
  ADD_OUT_OF_MEMORY,
  ADD_UPDATED,
  addedEntry,
  addedScore,
  foundScore,
  isPaged,
  isSmall,
  zsetAdd,
  zsetExpect,
  zsetCount,
  zsetFind,
  zsetRemove,
} from "../edit";
import { geoEncode, geoIsValid } from "../geo/hash";
import {
  elementMember,
  elementMemberLength,
  largeDict,
} from "../large";
import { zsetEntriesMax } from "../limits";
import { areNewNames } from "../../new_names";
import { zsetRank } from "../range";
import { elementScore } from "../../../structures/btree";
import {
  walkByHash,
  walkFrom,
  walkHash,
  walkLength,
  walkNext,
  walkNextMember,
  walkPtr,
  walkScore,
} from "../walk";

/** Results of `zaddRun`. */
export const RUN_OUT_OF_MEMORY: i32 = 0;
export const RUN_DONE: i32 = 1;
export const RUN_NAN: i32 = 2;

/** Scores of the command under way, read before anything is changed. */
const scores: u32 = <u32>memory.data(BUFFER_BYTES, 8);
/** Arguments per member: its score or its coordinates, then the member. */
let step: u32 = 2;

let added: u32 = 0;
let updated: u32 = 0;
let isProcessed: bool = false;

/** Members the last `zaddRun` added. */
export function zaddAdded(): u32 {
  return added;
}

/** Members whose score it changed. */
export function zaddUpdated(): u32 {
  return updated;
}

/** Whether the options let it do anything. */
export function zaddProcessed(): bool {
  return isProcessed;
}

/** The score it arrived at last. */
export function zaddScore(): f64 {
  return addedScore;
}

/** The score that was read for the member of an index. */
export function zaddScoreAt(index: u32): f64 {
  return load<f64>(bufferData(scores) + (index << 3));
}

/** Makes room for the scores of the members from an argument on; false when out of memory. */
function beginScores(first: u32, memberStep: u32): bool {
  bufferReset(scores);
  step = memberStep;
  return bufferReserve(scores, (frameCount() - first) << 2);
}

/** `zaddScores` for triples of longitude, latitude and member; 0 if one is no valid place. */
export function geoaddScores(first: u32): i32 {
  if (!beginScores(first, 3)) return -1;
  for (let i = first; i < frameCount(); i += 3) {
    if (!parseF64(argPtr(i), argLength(i), 0)) return 0;
    const x = parsedF64();
    if (!parseF64(argPtr(i + 1), argLength(i + 1), 0) || !geoIsValid(x, parsedF64())) return 0;
    store<f64>(bufferTake(scores, 8), geoEncode(x, parsedF64()));
  }
  return 1;
}

/**
 * Reads the scores of pairs of score and member from an argument on: 1, 0 if one
 * is no number, -1 when out of memory.
 */
export function zaddScores(first: u32): i32 {
  if (!beginScores(first, 2)) return -1;
  const end = frameCount();
  for (let i = first; i < end; i += 2) {
    if (!parseF64(argPtr(i), argLength(i), 0)) return 0;
    store<f64>(bufferTake(scores, 8), parsedF64());
  }
  return 1;
}

/**
 * Adds the members from an argument on with the scores `zaddScores` read; the
 * key is argument 1, `entry` its set or 0. Returns RUN_*.
 */
export function zaddRun(
  db: u32,
  entry: u32,
  first: u32,
  options: u32,
): i32 {
  added = 0;
  updated = 0;
  isProcessed = false;
  const end = frameCount();
  const count = (end - first) / step;
  if (!zsetExpect(entry, count)) return RUN_OUT_OF_MEMORY;
  const isPacked = entry == 0 ? count <= zsetEntriesMax : isSmall(entry);
  if (isPacked && areNewNames(entry == 0 ? 0 : valuePtr(entry), 2, first + step - 1, step, count)) options |= ADD_NEW;
  let at: u32 = 0;
  for (let i = first + step - 1; i < end; i += step) {
    const score = zaddScoreAt(at++);
    const result = zsetAdd(
      db,
      argPtr(1),
      argLength(1),
      entry,
      argPtr(i),
      argLength(i),
      score,
      options,
    );
    if (result == ADD_OUT_OF_MEMORY) return RUN_OUT_OF_MEMORY;
    if (result == ADD_NAN) return RUN_NAN;
    if (result == ADD_ADDED) added++;
    else if (result == ADD_UPDATED) updated++;
    if (result != ADD_NOTHING) isProcessed = true;
    entry = addedEntry;
  }
  return RUN_DONE;
}

/** Removes the members from argument 2 on; how many were there, -1 when out of memory. */
export function zremRun(db: u32, entry: u32): i32 {
  const end = frameCount();
  let removed: i32 = 0;
  for (let i: u32 = 2; i < end; i++) {
    const result = zsetRemove(db, entry, argPtr(i), argLength(i));
    if (result < 0) return -1;
    removed += result;
    if (result == 1 && zsetCount(entry) == 0) break;
  }
  return removed;
}

// ------------------------------------------------------------------- replies

/** Replies the score of the member at an argument, null if it is not there. */
export function zscoreReply(entry: u32, index: u32): void {
  if (entry != 0 && zsetFind(entry, argPtr(index), argLength(index))) {
    replyDouble(foundScore);
  } else replyNull();
}

/** Replies the scores of the members from argument 2 on. */
export function zmscoreReply(entry: u32): void {
  replyArray(frameCount() - 2);
  for (let i: u32 = 2; i < frameCount(); i++) zscoreReply(entry, i);
}

/** Replies the rank of the member at argument 2, null if it is not there. */
export function zrankReply(entry: u32, isReverse: bool, withScore: bool): void {
  const rank = entry == 0 ? -1 : zsetRank(entry, argPtr(2), argLength(2));
  if (rank < 0) {
    if (withScore) replyNullArray();
    else replyNull();
    return;
  }
  if (withScore) replyArray(2);
  replyInteger(isReverse ? <i64>zsetCount(entry) - 1 - rank : <i64>rank);
  if (withScore) replyDouble(foundScore);
}

/** Flags of `zrangeReply`. */
export const RANGE_REVERSE: u32 = 1;
export const RANGE_SCORES: u32 = 2;
/** A pair of member and score is an array, whatever the protocol. */
export const RANGE_PAIRS: u32 = 4;
/** Member and score follow each other, whatever the protocol. */
export const RANGE_FLAT: u32 = 8;
/** The header has been written. */
export const RANGE_BARE: u32 = 16;

// @ts-ignore: decorator
@inline
function isPaired(flags: u32): bool {
  if (flags & RANGE_PAIRS) return true;
  return (flags & RANGE_SCORES) != 0 && (flags & RANGE_FLAT) == 0 &&
    replyProto > 2;
}

/** Replies the element the walk is at. */
function replyWalked(flags: u32): void {
  if (isPaired(flags)) replyArray(2);
  replyBulk(walkPtr, walkLength);
  if (flags & RANGE_SCORES) replyDouble(walkScore);
}

/**
 * Replies `count` elements of a value from a rank on, counted from the end with
 * RANGE_REVERSE.
 */
function replyRange(
  encoding: u32,
  value: u32,
  start: u32,
  count: u32,
  flags: u32,
): void {
  const isFlat = (flags & RANGE_SCORES) != 0 && !isPaired(flags);
  if ((flags & RANGE_BARE) == 0) replyArray(isFlat ? count << 1 : count);
  if (count == 0) return;
  walkFrom(encoding, value, start, (flags & RANGE_REVERSE) != 0);
  for (let i: u32 = 0; i < count; i++) {
    if (flags & RANGE_SCORES) walkNext();
    else walkNextMember();
    replyWalked(flags);
  }
}

/** `replyRange` of the set of an entry. */
export function zrangeReply(
  entry: u32,
  start: u32,
  count: u32,
  flags: u32,
): void {
  replyRange(entryEncoding(entry), valuePtr(entry), start, count, flags);
}

/** Replies all of the result of `combineRun`. */
export function combineReply(flags: u32): void {
  replyRange(resultBuilder.encoding, resultBuilder.value, 0, combineLength(), flags);
}

// ---------------------------------------------------------------------- ZSCAN

const scoreDigits: u32 = <u32>memory.data(32);

/** Replies the members of a listpack that match, with their scores; how many strings. */
function scanSmall(
  lp: u32,
  pattern: u32,
  length: i32,
  withScores: bool,
): u32 {
  let count: u32 = 0;
  for (let at = lpFirst(lp); at != 0; at = lpNext(lp, lpNext(lp, at))) {
    lpView(at);
    if (length >= 0 && !globMatch(pattern, <u32>length, lpPtr, lpLength, false)) continue;
    replyBulk(lpPtr, lpLength);
    count += withScores ? 2 : 1;
    if (!withScores) continue;
    lpView(lpNext(lp, at));
    replyBulk(lpPtr, lpLength);
  }
  return count;
}

/** The cursor of a paged set is this plus the hash to continue at. Any other starts the scan. */
const PAGED_CURSOR: u64 = <u64>1 << 32;

/** The first hash and the number of the members that the last `scanPaged` has chosen. */
let scanHash: u32 = 0;
let scanCount: u32 = 0;

/** Chooses `count` members, and all others with the hash of the last; returns the next cursor. */
function scanPaged(paged: u32, cursor: u64, count: f64): u64 {
  scanHash = cursor >= PAGED_CURSOR ? <u32>cursor : 0;
  scanCount = 0;
  walkByHash(paged, scanHash);
  for (let last: u32 = 0; walkNext(); last = walkHash()) {
    if (<f64>scanCount >= count && walkHash() != last) return PAGED_CURSOR + <u64>walkHash();
    scanCount++;
  }
  return 0;
}

/**
 * Chooses the members of one reply, and returns the next cursor, which has 33 bits. A
 * large set emits them (`dictScanSome`), and a small one is walked at once.
 */
export function zscanRun(entry: u32, cursor: f64, count: f64): f64 {
  emittedReset();
  if (isSmall(entry)) return 0;
  if (isPaged(entry)) return <f64>scanPaged(valuePtr(entry), <u64>cursor, count);
  return <f64>dictScanSome(largeDict(valuePtr(entry)), <u32><u64>cursor, count);
}

/**
 * Replies what `zscanRun` chose, or all of a small set, as members and, if they are
 * wanted, scores in turn, where the member matches (`length` -1: any). Returns how
 * many strings.
 */
export function zscanReply(
  entry: u32,
  pattern: u32,
  length: i32,
  withScores: bool,
): u32 {
  if (isSmall(entry)) {
    return scanSmall(valuePtr(entry), pattern, length, withScores);
  }
  let count: u32 = 0;
  if (isPaged(entry)) {
    walkByHash(valuePtr(entry), scanHash);
    for (let i: u32 = 0; i < scanCount && walkNext(); i++) {
      count += replyScanned(walkPtr, walkLength, walkScore, pattern, length, withScores);
    }
    return count;
  }
  for (let i: u32 = 0; i < emittedCount; i++) {
    const element = emittedAt(i);
    const size = elementMemberLength(element);
    count += replyScanned(elementMember(element), size, elementScore(element), pattern, length, withScores);
  }
  return count;
}

/** Replies an element if its member matches; how many strings. */
// @ts-ignore: decorator
@inline
function replyScanned(member: u32, size: u32, score: f64, pattern: u32, length: i32, withScores: bool): u32 {
  if (length >= 0 && !globMatch(pattern, <u32>length, member, size, false)) return 0;
  replyBulk(member, size);
  if (!withScores) return 1;
  replyBulk(scoreDigits, writeF64(scoreDigits, score));
  return 2;
}
