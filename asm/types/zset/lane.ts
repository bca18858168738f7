/** Kernels of the fast lane for sorted sets. */
import { parsedF64 } from "../../base/float_parse";
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { effectArgument, effectBegin, effectEnd, effectsRecording } from "../../keyspace/effects_log";
import { deleteEntry } from "../../keyspace/keyspace";
import { random32 } from "../../keyspace/random";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyArray, replyBulk, replyDouble, replyInteger, replyNull } from "../../resp/reply";
import { ADD_GT, ADD_INCR, ADD_LT, ADD_NX, ADD_XX, isPaged, zsetCount, zsetRemoveRange } from "./edit";
import {
  areShort,
  ELEMENTS_MAX,
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { argWord, isTimeout, WORD_GT, WORD_LT, WORD_NX, WORD_XX } from "../../commands/lane_words";
import { addKeepingKernel, addReadingKernel, addWritingKernel } from "../../commands/kernels";
import {
  RANGE_BARE,
  RANGE_FLAT,
  RANGE_REVERSE,
  RANGE_SCORES,
  RUN_DONE,
  zaddAdded,
  zaddProcessed,
  zaddRun,
  zaddScore,
  zaddScores,
  zaddUpdated,
  zmscoreReply,
  zrangeReply,
  zrankReply,
  zremRun,
  zscoreReply,
} from "./commands/zsets";
import { isWithscore } from "./lane_range";
import { TYPE_ZSET } from "./tag";
import { probeElement } from "../../keyspace/paging_probe";
import { probeAddition, probeIncrement, probeMember, probeRank } from "./lane_probes";

const WORD_CH: u64 = 0x6863;
const WORD_INCR: u64 = 0x72636e69;

/** An option of the reply alone, beside those of `zsetAdd`. */
const ADD_CH: u32 = 32;

/**
 * `findOf` for a write. Several members of a paged set are left to the handler, which
 * can roll back if a later one's page is unreadable.
 */
// @ts-ignore: decorator
@inline
export function findToWrite(isSeveral: bool): u32 {
  const entry = peekOf(TYPE_ZSET);
  if (entry == KEY_OTHER || isSeveral && entry != KEY_ABSENT && isPaged(entry)) return KEY_OTHER;
  touchFound(entry);
  return entry;
}

/** The option of ZADD at an argument, 0 if it is none. */
function optionAt(index: u32): u32 {
  const word = argWord(index);
  if (word == WORD_NX) return ADD_NX;
  if (word == WORD_XX) return ADD_XX;
  if (word == WORD_GT) return ADD_GT;
  if (word == WORD_LT) return ADD_LT;
  if (word == WORD_CH) return ADD_CH;
  return word == WORD_INCR ? ADD_INCR : 0;
}

function laneZadd(): bool {
  let options: u32 = 0;
  let first: u32 = 2;
  // Nearly all scores begin with a digit or a sign.
  for (; first < frameArgc && load<u8>(argPtr(first)) > 0x39; first++) {
    const option = optionAt(first);
    if (option == 0) break;
    options |= option;
  }
  if (popcnt(options & (ADD_NX | ADD_XX)) > 1 || popcnt(options & (ADD_NX | ADD_GT | ADD_LT)) > 1) return false;
  return addPairs(first, options);
}

/** Adds the pairs of score and member from an argument on. */
function addPairs(first: u32, options: u32): bool {
  if (frameArgc < first + 2 || (frameArgc - first & 1) != 0) return false;
  if (!hasMemory() || !areShort() || zaddScores(first) != 1) return false;
  const isSeveral = frameArgc > first + 2;
  const isIncrement = (options & ADD_INCR) != 0;
  // Only an infinite increment can give a sum that is not a number.
  if (isIncrement && (isSeveral || !isFinite<f64>(parsedF64()))) return false;
  const entry = findToWrite(isSeveral);
  if (entry == KEY_OTHER) return false;
  if (zaddRun(laneDb, entry, first, options) != RUN_DONE) return false;
  const changed = zaddAdded() + zaddUpdated();
  if (changed != 0) propagate();
  if (!isIncrement) replyInteger(<i64>(options & ADD_CH ? changed : zaddAdded()));
  else if (zaddProcessed()) replyDouble(zaddScore());
  else replyNull();
  return true;
}

function laneZrem(): bool {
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

function laneZscore(): bool {
  if (frameArgc != 3) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  zscoreReply(entry, 2);
  return true;
}

function laneZcard(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>zsetCount(entry));
  return true;
}

function laneZmscore(): bool {
  if (frameArgc < 3) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  zmscoreReply(entry);
  return true;
}

/** ZRANK and ZREVRANK. */
function laneZrank(isReverse: bool): bool {
  const withScore = frameArgc == 4 && argLength(3) == 9 && isWithscore(3);
  if (frameArgc != 3 && !withScore) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  zrankReply(entry, isReverse, withScore);
  return true;
}

/** ZRANDMEMBER of one member. */
function laneZrandmember(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) replyNull();
  else zrangeReply(entry, <u32>(<u64>random32() * <u64>zsetCount(entry) >> 32), 1, RANGE_BARE);
  return true;
}

/** ZPOPMIN and ZPOPMAX. */
function laneZpop(isMax: bool): bool {
  if (frameArgc != 2 && frameArgc != 3 || memoryNearLimit()) return false;
  const hasCount = frameArgc == 3;
  if (hasCount && (!parseI64(argPtr(2), argLength(2)) || <u64>(parsedI64() - 1) >= <u64>ELEMENTS_MAX)) return false;
  const wanted = hasCount ? <u32>parsedI64() : 1;
  const entry = findToWrite(hasCount);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) {
    replyArray(0);
    return true;
  }
  const count = min<u32>(wanted, zsetCount(entry));
  pop(entry, count, isMax, hasCount ? 0 : RANGE_FLAT);
  propagate();
  return true;
}

/** Replies members from one end with their scores, and removes them. */
function pop(entry: u32, count: u32, isMax: bool, flags: u32): void {
  const left = zsetCount(entry) - count;
  zrangeReply(entry, 0, count, RANGE_SCORES | flags | (isMax ? RANGE_REVERSE : 0));
  zsetRemoveRange(laneDb, entry, isMax ? left : 0, count);
  if (left == 0) deleteEntry(laneDb, entry);
}

const ZPOPMIN: u32 = <u32>memory.data<u8>([0x5a, 0x50, 0x4f, 0x50, 0x4d, 0x49, 0x4e]);
const ZPOPMAX: u32 = <u32>memory.data<u8>([0x5a, 0x50, 0x4f, 0x50, 0x4d, 0x41, 0x58]);

/** BZPOPMIN and BZPOPMAX of one key that exists. The effect is the command that does not block. */
function laneBzpop(isMax: bool): bool {
  if (frameArgc != 3 || memoryNearLimit() || !isTimeout(2)) return false;
  const entry = findToWrite(false);
  if (entry <= KEY_OTHER) return false;
  replyArray(3);
  replyBulk(argPtr(1), argLength(1));
  pop(entry, 1, isMax, RANGE_FLAT | RANGE_BARE);
  if (effectsRecording()) {
    effectBegin(laneDb, 2);
    effectArgument(isMax ? ZPOPMAX : ZPOPMIN, 7);
    effectArgument(argPtr(1), argLength(1));
    effectEnd();
  }
  return true;
}

export function addMemberKernels(): void {
  addKeepingKernel("zadd", laneZadd).probe = probeAddition;
  addWritingKernel("zrem", laneZrem).probe = probeElement;
  addReadingKernel("zscore", laneZscore).probe = probeMember;
  addReadingKernel("zcard", laneZcard);
  addWritingKernel("zpopmax", (): bool => laneZpop(true));
  addWritingKernel("zpopmin", (): bool => laneZpop(false));
  addWritingKernel("bzpopmax", (): bool => laneBzpop(true));
  addWritingKernel("bzpopmin", (): bool => laneBzpop(false));
  addKeepingKernel("zincrby", (): bool => frameArgc == 4 && addPairs(2, ADD_INCR)).probe = probeIncrement;
  addReadingKernel("zmscore", laneZmscore);
  addReadingKernel("zrandmember", laneZrandmember);
  addReadingKernel("zrank", (): bool => laneZrank(false)).probe = probeRank;
  addReadingKernel("zrevrank", (): bool => laneZrank(true)).probe = probeRank;
}
