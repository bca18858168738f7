/**
 * Kernels of the fast lane for hashes. Where a field is past its time, the handler
 * removes it.
 */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { entryEncoding, entryIsPaged } from "../../keyspace/entry";
import { countLookup, dropEntry } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import {
  replyArray,
  replyInteger,
  replyMap,
  replyNull,
  replyOk,
} from "../../resp/reply";
import {
  FIELD_FOUND,
  hashAdd,
  hashCount,
  hashFind,
} from "./hash";
import { hashEntriesMax, isLargeEncoding } from "./limits";
import {
  hashAllReply,
  hashDeleteArguments,
  hashGetArguments,
  hashGetReply,
  hashSetArguments,
  hashSumReply,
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
import { TYPE_HASH } from "./tag";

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

export function laneHget(): bool {
  if (frameArgc != 3) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) replyNull();
  else hashGetReply(entry, argPtr(2), argLength(2));
  return true;
}

export function laneHmget(): bool {
  if (frameArgc < 3) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  replyArray(frameArgc - 2);
  if (entry != KEY_ABSENT) hashGetArguments(entry, 2);
  else for (let i: u32 = 2; i < frameArgc; i++) replyNull();
  return true;
}

export function laneHgetall(): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = peekLive(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  if (entry != KEY_ABSENT && hashCount(entry) > ELEMENTS_MAX) return false;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  if (entry == KEY_ABSENT) replyMap(0);
  else hashAllReply(entry, REPLY_FIELDS | REPLY_VALUES);
  return true;
}

export function laneHexists(): bool {
  if (frameArgc != 3) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  const isThere = entry != KEY_ABSENT &&
    hashFind(entry, argPtr(2), argLength(2)) == FIELD_FOUND;
  replyInteger(isThere ? 1 : 0);
  return true;
}

export function laneHlen(): bool {
  if (frameArgc != 2) return false;
  const entry = findHashToRead();
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>hashCount(entry));
  return true;
}

/** HSET and HMSET; of several fields only into small hashes, which always have room. */
export function laneHset(isHmset: bool): bool {
  if (frameArgc < 4 || (frameArgc & 1) != 0) return false;
  if (!hasMemory() || !areShort()) return false;
  const entry = peekOf(TYPE_HASH);
  if (entry == KEY_OTHER) return false;
  const isLarge = <u32>frameArgc - 2 >> 1 > hashEntriesMax ||
    entry != KEY_ABSENT && isLargeEncoding(entryEncoding(entry));
  if (isLarge && frameArgc != 4) return false;
  touchFound(entry);
  const created = hashSetArguments(laneDb, entry);
  if (created < 0) return false;
  propagate();
  if (isHmset) replyOk();
  else replyInteger(<i64>created);
  return true;
}

export function laneHincrby(): bool {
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

export function laneHdel(): bool {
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
