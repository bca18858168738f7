/** Kernels of the fast lane for ranges of sorted sets. Arguments 2 and 3 are the ends of a range. */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import {
  countInRange,
  ELEMENTS_MAX,
  findToRead,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  rangeStart,
  readRange,
  touchFound,
} from "../../commands/lane_common";
import { argWord, WORD_LIMIT } from "../../commands/lane_words";
import { addReadingKernel, addWritingKernel } from "../../commands/kernels";
import { countLookup, deleteEntry } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyInteger } from "../../resp/reply";
import { RANGE_REVERSE, RANGE_SCORES, zrangeReply } from "./commands/zsets";
import { isPaged, zsetCount, zsetRemoveRange } from "./edit";
import { lexParse, zsetBefore, zsetBeforeWithin, zsetLexRange, zsetRangeCount, zsetRangeStart } from "./range";
import { boundIsExclusive, boundParse, boundScore } from "./score";
import { TYPE_ZSET } from "./tag";
import { probeLowestScore } from "./lane_probes";

/** The bits of a form: what a range is given by (ranks, if neither), and its direction. */
const BY_SCORE: u32 = 1;
const BY_LEX: u32 = 2;
const REVERSE: u32 = 4;

const WORD_BYLEX: u64 = 0x78656c7962;
const WORD_BYSCORE: u64 = 0x65726f63737962;
const WORD_REV: u64 = 0x766572;
/** A `count` of `selectRange` that stands for all members. */
const ALL: u64 = u64.MAX_VALUE;

/** The range of scores that `readEnds` read last. */
let lowest: f64 = 0;
let highest: f64 = 0;
let isLowestExcluded: bool = false;
let isHighestExcluded: bool = false;
/** The rank of the first member that `selectRange` found, in the direction of its form. */
let firstRank: u32 = 0;

/** Whether an argument of 9 or 10 bytes is WITHSCORE or WITHSCORES. */
export function isWithscore(index: u32): bool {
  const ptr = argPtr(index);
  return (load<u64>(ptr) | 0x2020202020202020) == 0x726f637368746977 && (load<u8>(ptr, 8) | 0x20) == 0x65 &&
    (argLength(index) == 9 || (load<u8>(ptr, 9) | 0x20) == 0x73);
}

/** Reads the ends of a range; false if they are not valid. */
function readEnds(form: u32): bool {
  if (form & BY_LEX) return lexParse(argPtr(2), argLength(2)) && lexParse(argPtr(3), argLength(3));
  if ((form & BY_SCORE) == 0) return readRange();
  const low: u32 = form & REVERSE ? 3 : 2;
  if (!boundParse(argPtr(low), argLength(low))) return false;
  lowest = boundScore();
  isLowestExcluded = boundIsExclusive();
  if (!boundParse(argPtr(5 - low), argLength(5 - low))) return false;
  highest = boundScore();
  isHighestExcluded = boundIsExclusive();
  return true;
}

/** How many members are in the range that was read. The caller reads no more than `count` of them. */
function selectRange(entry: u32, form: u32, count: u64): u32 {
  if (entry == KEY_ABSENT) return 0;
  if ((form & (BY_SCORE | BY_LEX)) == 0) {
    const ranks = <u32>countInRange(<i64>zsetCount(entry));
    firstRank = rangeStart;
    return ranks;
  }
  const isReverse = (form & REVERSE) != 0;
  let start: u32;
  let end: u32;
  if (form & BY_LEX) {
    const low: u32 = isReverse ? 3 : 2;
    zsetLexRange(entry, argPtr(low), argLength(low), argPtr(5 - low), argLength(5 - low), isReverse);
    start = zsetRangeStart();
    end = start + zsetRangeCount();
  } else {
    start = zsetBefore(entry, lowest, isLowestExcluded);
    end = zsetBeforeWithin(entry, highest, !isHighestExcluded, isReverse || count == ALL ? ALL : <u64>start + count);
  }
  firstRank = isReverse ? zsetCount(entry) - end : start;
  return end > start ? end - start : 0;
}

/** ZRANGE, whose options give the form, or an older command, whose name does. */
function replyRange(form: u32, hasFormOptions: bool): bool {
  if (frameArgc < 4 || memoryNearLimit()) return false;
  let withScores = false;
  let hasLimit = false;
  let offset: i64 = 0;
  let limit: i64 = -1;
  for (let i: u32 = 4; i < frameArgc; i++) {
    const word = argWord(i);
    const isByRank = (form & (BY_SCORE | BY_LEX)) == 0;
    if (argLength(i) == 10 && isWithscore(i)) withScores = true;
    else if (word == WORD_LIMIT && i + 2 < frameArgc) {
      if (!parseI64(argPtr(i + 1), argLength(i + 1))) return false;
      offset = parsedI64();
      if (!parseI64(argPtr(i + 2), argLength(i + 2))) return false;
      limit = parsedI64();
      hasLimit = true;
      i += 2;
    } else if (!hasFormOptions) return false;
    else if (word == WORD_REV && (form & REVERSE) == 0) form |= REVERSE;
    else if (word == WORD_BYSCORE && isByRank) form |= BY_SCORE;
    else if (word == WORD_BYLEX && isByRank) form |= BY_LEX;
    else return false;
  }
  if (hasLimit && (form & (BY_SCORE | BY_LEX)) == 0 || withScores && (form & BY_LEX) != 0) return false;
  if (!readEnds(form)) return false;
  const entry = peekOf(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  const enough = (offset | limit) < 0 ? ALL : <u64>min<i64>(offset, u32.MAX_VALUE) + <u64>limit;
  let count: i64 = offset < 0 ? 0 : <i64>selectRange(entry, form, enough) - offset;
  if (limit >= 0) count = min<i64>(count, limit);
  if (count > <i64>ELEMENTS_MAX) return false;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  const flags = (form & REVERSE ? RANGE_REVERSE : 0) | (withScores ? RANGE_SCORES : 0);
  if (count <= 0) replyArray(0);
  else zrangeReply(entry, firstRank + <u32>offset, <u32>count, flags);
  return true;
}

function laneZrange(): bool {
  return replyRange(0, true);
}

function laneZrangebyscore(): bool {
  return replyRange(BY_SCORE, false);
}

/** ZCOUNT and ZLEXCOUNT. */
function countRange(form: u32): bool {
  if (frameArgc != 4 || !readEnds(form)) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  replyInteger(<i64>selectRange(entry, form, ALL));
  return true;
}

/** ZREMRANGEBYRANK and ZREMRANGEBYSCORE. A paged set needs the handler's undo log. */
function removeRange(form: u32): bool {
  if (frameArgc != 4 || memoryNearLimit() || !readEnds(form)) return false;
  const entry = peekOf(TYPE_ZSET);
  if (entry == KEY_OTHER || entry != KEY_ABSENT && isPaged(entry)) return false;
  const count = selectRange(entry, form, ALL);
  if (count > ELEMENTS_MAX) return false;
  touchFound(entry);
  if (count != 0) {
    // Memory cannot run out here.
    zsetRemoveRange(laneDb, entry, firstRank, count);
    propagate();
    if (zsetCount(entry) == 0) deleteEntry(laneDb, entry);
  }
  replyInteger(<i64>count);
  return true;
}

export function addRangeKernels(): void {
  addReadingKernel("zrange", laneZrange);
  addReadingKernel("zrangebyscore", laneZrangebyscore).probe = probeLowestScore;
  addReadingKernel("zcount", (): bool => countRange(BY_SCORE)).probe = probeLowestScore;
  addReadingKernel("zlexcount", (): bool => countRange(BY_LEX));
  addReadingKernel("zrangebylex", (): bool => replyRange(BY_LEX, false));
  addReadingKernel("zrevrange", (): bool => replyRange(REVERSE, false));
  addReadingKernel("zrevrangebylex", (): bool => replyRange(BY_LEX | REVERSE, false));
  addReadingKernel("zrevrangebyscore", (): bool => replyRange(BY_SCORE | REVERSE, false));
  addWritingKernel("zremrangebyrank", (): bool => removeRange(0));
  addWritingKernel("zremrangebyscore", (): bool => removeRange(BY_SCORE));
}
