/** Kernels of the fast lane for sorted sets. */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { countLookup, deleteEntry } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyInteger } from "../../resp/reply";
import { isPaged, zsetCount, zsetRemoveRange } from "./edit";
import { zsetBefore, zsetBeforeWithin } from "./range";
import { boundIsExclusive, boundParse, boundScore } from "./score";
import {
  areShort,
  countInRange,
  ELEMENTS_MAX,
  findOf,
  findToRead,
  hasMemory,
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
import {
  RANGE_FLAT,
  RANGE_REVERSE,
  RANGE_SCORES,
  RUN_DONE,
  zaddAdded,
  zaddRun,
  zaddScores,
  zaddUpdated,
  zrangeReply,
  zremRun,
  zscoreReply,
} from "./commands/zsets";
import { TYPE_ZSET } from "./tag";

/**
 * `findOf` for a write. Several members of a paged set are left to the handler, which
 * can roll back if a later one's page is unreadable.
 */
// @ts-ignore: decorator
@inline
function findToWrite(isSeveral: bool): u32 {
  const entry = peekOf(TYPE_ZSET);
  if (entry == KEY_OTHER || isSeveral && entry != KEY_ABSENT && isPaged(entry)) return KEY_OTHER;
  touchFound(entry);
  return entry;
}

/** ZADD without options. */
export function laneZadd(): bool {
  if (frameArgc < 4 || (frameArgc & 1) != 0) return false;
  if (!hasMemory() || !areShort()) return false;
  // An option is no number, so it is left to the handler.
  if (zaddScores(2) != 1) return false;
  const entry = findToWrite(frameArgc > 4);
  if (entry == KEY_OTHER) return false;
  if (zaddRun(laneDb, entry, 2, 0) != RUN_DONE) return false;
  if (zaddAdded() + zaddUpdated() != 0) propagate();
  replyInteger(<i64>zaddAdded());
  return true;
}

export function laneZrem(): bool {
  if (frameArgc < 3 || memoryNearLimit()) return false;
  const entry = findToWrite(frameArgc > 3);
  if (entry == KEY_OTHER) return false;
  // Memory cannot run out here.
  const removed = entry == KEY_ABSENT ? 0 : zremRun(laneDb, entry);
  if (removed != 0) {
    propagate();
    if (zsetCount(entry) == 0) deleteEntry(laneDb, entry);
  }
  replyInteger(removed);
  return true;
}

export function laneZscore(): bool {
  if (frameArgc != 3) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  zscoreReply(entry, 2);
  return true;
}

export function laneZcard(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>zsetCount(entry));
  return true;
}

/**
 * Replies members of consecutive ranks for a command that reads and has peeked at the set,
 * if they are not too many.
 */
function replyMembers(entry: u32, start: u32, count: i64): bool {
  if (count > <i64>ELEMENTS_MAX) return false;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  if (count <= 0) replyArray(0);
  else zrangeReply(entry, start, <u32>count, 0);
  return true;
}

/** ZRANGE by rank, without options. */
export function laneZrange(): bool {
  if (frameArgc != 4 || memoryNearLimit() || !readRange()) return false;
  const entry = peekOf(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  const length: i64 = entry == KEY_ABSENT ? 0 : <i64>zsetCount(entry);
  const count = countInRange(length);
  return replyMembers(entry, rangeStart, count);
}

/** ZRANGEBYSCORE, without options or with LIMIT. */
export function laneZrangebyscore(): bool {
  if (frameArgc != 4 && frameArgc != 7 || memoryNearLimit()) return false;
  let offset: i64 = 0;
  let limit: i64 = -1;
  if (frameArgc == 7) {
    if (argWord(4) != WORD_LIMIT) return false;
    if (!parseI64(argPtr(5), argLength(5))) return false;
    offset = parsedI64();
    if (!parseI64(argPtr(6), argLength(6))) return false;
    limit = parsedI64();
  }
  if (!boundParse(argPtr(2), argLength(2))) return false;
  const lowest = boundScore();
  const isLowestExcluded = boundIsExclusive();
  if (!boundParse(argPtr(3), argLength(3))) return false;
  const entry = peekOf(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) return replyMembers(entry, 0, 0);
  const start = <i64>zsetBefore(entry, lowest, isLowestExcluded);
  const enough = (offset | limit) < 0 ? u64.MAX_VALUE : <u64>start + <u64>min<i64>(offset, u32.MAX_VALUE) + <u64>limit;
  const end = <i64>zsetBeforeWithin(entry, boundScore(), !boundIsExclusive(), enough);
  let count = end - start;
  if (offset < 0 || offset >= count) return replyMembers(entry, 0, 0);
  count -= offset;
  if (limit >= 0) count = min<i64>(count, limit);
  return replyMembers(entry, <u32>(start + offset), count);
}

/** ZPOPMIN and ZPOPMAX of one member. */
export function laneZpop(isMax: bool): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = findOf(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) {
    replyArray(0);
    return true;
  }
  const last = zsetCount(entry) - 1;
  const end = isMax ? RANGE_REVERSE : 0;
  zrangeReply(entry, 0, 1, RANGE_SCORES | RANGE_FLAT | end);
  zsetRemoveRange(laneDb, entry, isMax ? last : 0, 1);
  if (last == 0) deleteEntry(laneDb, entry);
  propagate();
  return true;
}
