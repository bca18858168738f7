/** Sorted sets from RDB. */
import { free } from "../../base/memory";
import { F64_ALLOW_RANGE, parsedF64, parseF64 } from "../../base/float_parse";
import { ENCODING_LISTPACK } from "../../keyspace/entry";
import {
  lpCount,
  lpFirst,
  lpGet,
  lpInt,
  lpLength,
  lpNext,
  lpPtr,
} from "../../structures/listpack";
import { belongsSmall } from "./limits";
import { largeFrom, listpackOf } from "./mod";
import {
  largeAddHashed,
  largeFind,
  largeFreeSome,
  largeLength,
  largeNew,
  lastHash,
} from "./large";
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

function readElements(type: u32): u32 {
  const count = readCount();
  if (problem == 0 && count == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) return 0;
  const large = largeNew();
  if (large == 0) return refuse(0, PROBLEM_MEMORY);
  let longest: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    if (!readString()) break;
    const score = type == RDB_ZSET_2
      ? reinterpret<f64>(read64())
      : readScoreText();
    if (problem != 0) break;
    if (score != score) problemNote(PROBLEM_ZSET_NAN);
    else if (largeFind(large, textPtr, textLength) != 0) {
      problemNote(PROBLEM_ZSET_DUPLICATE);
    } else if (!largeAddHashed(large, textPtr, textLength, score, lastHash)) {
      problemNote(PROBLEM_MEMORY);
    }
    if (problem != 0) break;
    longest = max<u32>(longest, textLength);
  }
  return problem == 0 ? finish(large, longest) : drop(large);
}

function drop(large: u32): u32 {
  while (largeFreeSome(large, 1024));
  return 0;
}

/** The large set, made small where it belongs. */
function finish(large: u32, longest: u32): u32 {
  scoredEncoding = ENCODING_SKIPLIST;
  const count = largeLength(large);
  if (!belongsSmall(count, longest)) return large;
  const lp = listpackOf(ENCODING_SKIPLIST, large, 0, count);
  drop(large);
  if (lp == 0) problemNote(PROBLEM_MEMORY);
  scoredEncoding = ENCODING_LISTPACK;
  return lp;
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
