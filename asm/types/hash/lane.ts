/**
 * Kernels of the fast lane for hashes. Where a field is past its time, the handler
 * removes it.
 */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { nowMs } from "../../keyspace/clock";
import { entryIsPaged } from "../../keyspace/entry";
import { countLookup, dropEntry } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import {
  replyArray,
  replyInteger,
  replyNull,
  replyOk,
} from "../../resp/reply";
import {
  FIELD_FOUND,
  hashAdd,
  hashCount,
  hashFind,
  hashFoundView,
  valueLength,
} from "./hash";
import { hashAllInTier, hashGetInTier } from "./in_tier";
import { hashEntriesMax } from "./limits";
import {
  hashAllReply,
  hashDeleteArguments,
  hashGetArguments,
  hashGetReply,
  hashRandomReply,
  hashSetArguments,
  hashSumReply,
  hashTimesReply,
  REPLY_FIELDS,
  REPLY_VALUES,
} from "./commands/hashes";
import {
  areShort,
  ELEMENTS_MAX,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekLive,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { argWord } from "../../commands/lane_words";
import { addKeepingKernel, addReadingKernel, addWritingKernel } from "../../commands/kernels";
import { compressionPays } from "../../tier/learning";
import { TYPE_HASH } from "./tag";
import { probeElement } from "../../keyspace/paging_probe";

/** `peekLive` for a command that reads: it is accessed, which counts as a hit or a miss. */
// @ts-ignore: decorator
@inline
function findHashToRead(): u32 {
  const entry = peekLive(TYPE_HASH);
  if (entry != KEY_OTHER) {
    touchFound(entry);
    countLookup(entry != KEY_ABSENT);
  }
  return entry;
}

function laneHget(): bool {
  if (frameArgc != 3) return false;
  if (compressionPays && hashGetInTier()) return true;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) replyNull();
  else hashGetReply(entry, argPtr(2), argLength(2));
  return true;
}

function laneHmget(): bool {
  if (frameArgc < 3) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  replyArray(frameArgc - 2);
  if (entry != KEY_ABSENT) hashGetArguments(entry, 2);
  else for (let i: u32 = 2; i < frameArgc; i++) replyNull();
  return true;
}

function laneHgetall(): bool {
  return compressionPays && frameArgc == 2 && hashAllInTier() || laneAll(REPLY_FIELDS | REPLY_VALUES);
}

/** HGETALL, HKEYS and HVALS; `what` is as for `hashAllReply`. */
function laneAll(what: u32): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = peekLive(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  if (entry != KEY_ABSENT && hashCount(entry) > ELEMENTS_MAX) return false;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  hashAllReply(entry, what);
  return true;
}

/** HEXISTS and HSTRLEN. */
function laneHasField(repliesLength: bool): bool {
  if (frameArgc != 3) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  const isThere = entry != KEY_ABSENT && hashFind(entry, argPtr(2), argLength(2)) == FIELD_FOUND;
  if (isThere && repliesLength) hashFoundView(entry);
  replyInteger(isThere && repliesLength ? <i64>valueLength : <i64>isThere);
  return true;
}

function laneHlen(): bool {
  if (frameArgc != 2) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>hashCount(entry));
  return true;
}

/** Fields up to which a table that doubles fits into the memory that kernels keep clear of. */
const DOUBLING_FIELDS_MAX: u32 = 1 << 18;

/** HSET and HMSET; of several fields only where none of them can fail. */
function laneHset(isHmset: bool): bool {
  if (frameArgc < 4 || (frameArgc & 1) != 0) return false;
  if (!hasMemory() || !areShort()) return false;
  const entry = peekOf(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  if (frameArgc != 4) {
    if (<u32>frameArgc - 2 >> 1 > hashEntriesMax) return false;
    if (entry != KEY_ABSENT && (entryIsPaged(entry) || hashCount(entry) > DOUBLING_FIELDS_MAX)) return false;
  }
  touchFound(entry);
  const created = hashSetArguments(laneDb, entry);
  if (created < 0) return false;
  propagate();
  if (isHmset) replyOk();
  else replyInteger(<i64>created);
  return true;
}

function laneHincrby(): bool {
  if (frameArgc != 4 || !hasMemory() || !areShort()) return false;
  if (!parseI64(argPtr(3), argLength(3))) return false;
  const delta = parsedI64();
  const entry = peekLive(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  const key = argPtr(1);
  const field = argPtr(2);
  const result = hashAdd(
    laneDb,
    key,
    argLength(1),
    entry,
    field,
    argLength(2),
    delta,
  );
  if (result != 1) return false;
  touchFound(entry);
  propagate();
  hashSumReply();
  return true;
}

function laneHdel(): bool {
  if (frameArgc < 3 || memoryNearLimit()) return false;
  const entry = peekLive(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  // The page of a later field may be unreadable, so the handler's undo log is needed.
  if (frameArgc != 3 && entry != KEY_ABSENT && entryIsPaged(entry)) return false;
  touchFound(entry);
  // Memory cannot run out here.
  const deleted = entry == KEY_ABSENT ? 0 : hashDeleteArguments(laneDb, entry);
  if (deleted != 0) {
    propagate();
    if (hashCount(entry) == 0) dropEntry(laneDb, entry);
  }
  replyInteger(deleted);
  return true;
}

function laneHsetnx(): bool {
  if (frameArgc != 4 || !hasMemory() || !areShort()) return false;
  const entry = peekLive(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  touchFound(entry);
  const isThere = entry != KEY_ABSENT && hashFind(entry, argPtr(2), argLength(2)) == FIELD_FOUND;
  if (!isThere) {
    if (hashSetArguments(laneDb, entry) < 0) return false;
    propagate();
  }
  replyInteger(isThere ? 0 : 1);
  return true;
}

const WORD_FIELDS: u64 = 0x73646c656966;

/** HTTL and related commands, for a hash that exists. */
function laneHttl(baseMs: i64, unitMs: u32): bool {
  if (frameArgc < 5 || argWord(2) != WORD_FIELDS) return false;
  if (!parseI64(argPtr(3), argLength(3)) || parsedI64() != <i64>(frameArgc - 4)) return false;
  const entry = peekLive(TYPE_HASH);
  if (entry <= KEY_OTHER) return false;
  touchFound(entry);
  countLookup(true);
  hashTimesReply(entry, <f64>baseMs, unitMs);
  return true;
}

/** HRANDFIELD of one field. */
function laneHrandfield(): bool {
  if (frameArgc != 2) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) replyNull();
  else hashRandomReply(entry);
  return true;
}

export function addHashKernels(): void {
  addReadingKernel("hget", laneHget).probe = probeElement;
  addKeepingKernel("hset", (): bool => laneHset(false)).probe = probeElement;
  addKeepingKernel("hmset", (): bool => laneHset(true)).probe = probeElement;
  addReadingKernel("hmget", laneHmget);
  addReadingKernel("hgetall", laneHgetall);
  addKeepingKernel("hincrby", laneHincrby).probe = probeElement;
  addWritingKernel("hdel", laneHdel).probe = probeElement;
  addReadingKernel("hexists", (): bool => laneHasField(false)).probe = probeElement;
  addReadingKernel("hlen", laneHlen);
  addReadingKernel("hexpiretime", (): bool => laneHttl(0, 1000));
  addReadingKernel("hpexpiretime", (): bool => laneHttl(0, 1));
  addReadingKernel("hpttl", (): bool => laneHttl(nowMs, 1));
  addReadingKernel("httl", (): bool => laneHttl(nowMs, 1000));
  addReadingKernel("hkeys", (): bool => laneAll(REPLY_FIELDS));
  addReadingKernel("hvals", (): bool => laneAll(REPLY_VALUES));
  addReadingKernel("hrandfield", laneHrandfield);
  addKeepingKernel("hsetnx", laneHsetnx);
  addReadingKernel("hstrlen", (): bool => laneHasField(true));
}
