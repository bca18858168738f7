/** Sorted sets from RDB. */
import { free } from "../../base/memory";
import { F64_ALLOW_RANGE, parsedF64, parseF64 } from "../../base/float_parse";
import { ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { pagingBytes } from "../../paged/value";
import {
  lpCount,
  lpFirst,
  lpGet,
  lpInt,
  lpLength,
  lpNext,
  lpPtr,
} from "../../structures/listpack";
import { loadBuilder } from "./builder";
import { belongsSmall } from "./limits";
import { largeFrom } from "./mod";
import { largeAddHashed, largeFind, lastHash } from "./large";
import { BY_SCORE } from "./paged";
import { memberCompareAt } from "./small";
import {
  read64,
  readByte,
  readCount,
  readRaw,
  readString,
  textLength,
  textPtr,
} from "../../rdb/input";
import { RDB_ZSET, RDB_ZSET_2, RDB_ZSET_ZIPLIST } from "../../rdb/layout";
import { isUnique, longestOf, refuse, takeListpack, takeZiplist } from "../../rdb/packs";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_MEMORY,
  PROBLEM_ZSET_DUPLICATE,
  PROBLEM_ZSET_LISTPACK,
  PROBLEM_ZSET_NAN,
  PROBLEM_ZSET_ZIPLIST,
  problemNote,
} from "../../rdb/problem";
import { ENCODING_SKIPLIST } from "./tag";

/** Lengths of a score's text that stand for a score. */
export const SCORE_NAN: u32 = 253;
const SCORE_INFINITE: u32 = 254;
const SCORE_MINUS_INFINITE: u32 = 255;

/** Encoding of the set that `decodeScored` made last. */
export let scoredEncoding: u32 = 0;

/** A score as text, as the oldest files have it. */
function readScoreText(): f64 {
  const length = readByte();
  if (length == SCORE_INFINITE) return f64.POSITIVE_INFINITY;
  if (length == SCORE_MINUS_INFINITE) return f64.NEGATIVE_INFINITY;
  if (length == SCORE_NAN) return NaN;
  const text = readRaw(length);
  if (problem != 0) return 0;
  return parseF64(text, length, F64_ALLOW_RANGE) ? parsedF64() : NaN;
}

/** Adds the member that was read last, or notes a problem. */
// @ts-ignore: decorator
@inline
function addRead(score: f64): void {
  const value = loadBuilder.value;
  if (loadBuilder.encoding == ENCODING_PAGED) {
    if (!loadBuilder.add(textPtr, textLength, score)) problemNote(PROBLEM_ZSET_DUPLICATE);
  } else if (largeFind(value, textPtr, textLength) != 0) {
    problemNote(PROBLEM_ZSET_DUPLICATE);
  } else if (!largeAddHashed(value, textPtr, textLength, score, lastHash) || !loadBuilder.noteAdded(textLength)) {
    problemNote(PROBLEM_MEMORY);
  }
}

function readElements(type: u32): u32 {
  const count = readCount();
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) return 0;
  if (!loadBuilder.begin(BY_SCORE, pagingBytes)) return refuse(0, PROBLEM_MEMORY);
  for (let i: u32 = 0; i < count; i++) {
    if (!readString()) break;
    const score = type == RDB_ZSET_2
      ? reinterpret<f64>(read64())
      : readScoreText();
    if (problem != 0) break;
    if (score != score) problemNote(PROBLEM_ZSET_NAN);
    else addRead(score);
    if (problem != 0) break;
  }
  if (problem == 0 && !loadBuilder.finish()) problemNote(PROBLEM_ZSET_DUPLICATE);
  if (problem != 0) {
    loadBuilder.discard();
    return 0;
  }
  const value = loadBuilder.take();
  if (value == 0) problemNote(PROBLEM_MEMORY);
  scoredEncoding = loadBuilder.encoding;
  return value;
}

/** Whether members and scores take turns, and are in order. */
function isOrdered(lp: u32): bool {
  let before: u32 = 0;
  let beforeScore: f64 = 0;
  let member = lpFirst(lp);
  while (member != 0) {
    const score = lpNext(lp, member);
    if (score == 0) return false;
    let value: f64;
    if (lpGet(score)) value = <f64>lpInt;
    else if (parseF64(lpPtr, lpLength, F64_ALLOW_RANGE)) value = parsedF64();
    else return false;
    if (value != value) return false;
    if (before != 0) {
      if (beforeScore > value) return false;
      if (beforeScore == value && memberCompareAt(before, member) >= 0) {
        return false;
      }
    }
    before = member;
    beforeScore = value;
    member = lpNext(lp, score);
  }
  return true;
}

function readPack(type: u32): u32 {
  if (!readString()) return 0;
  const isOld = type == RDB_ZSET_ZIPLIST;
  const code = isOld ? PROBLEM_ZSET_ZIPLIST : PROBLEM_ZSET_LISTPACK;
  const lp = isOld ? takeZiplist(code) : takeListpack(code);
  if (lp == 0) return 0;
  if (lpCount(lp) == 0) return refuse(lp, PROBLEM_EMPTY);
  if (!isOrdered(lp) || !isUnique(lp, 2)) return refuse(lp, code);
  const count = lpCount(lp) >> 1;
  scoredEncoding = ENCODING_LISTPACK;
  if (belongsSmall(count, isOld ? longestOf(lp) : 0)) return lp;
  scoredEncoding = ENCODING_SKIPLIST;
  const large = largeFrom(ENCODING_LISTPACK, lp, count);
  free(lp);
  if (large == 0) problemNote(PROBLEM_MEMORY);
  return large;
}

/** A sorted set; 0 if there is a problem. No undo log may be open. */
export function decodeScored(type: u32): u32 {
  return type == RDB_ZSET || type == RDB_ZSET_2
    ? readElements(type)
    : readPack(type);
}
