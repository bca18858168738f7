/** Kernels of the fast lane for strings. */
import { parsedI64, parseI64 } from "../../base/number";
import { touch } from "../../keyspace/clock";
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryFlags,
  entryInlineLength,
  entryIsString,
} from "../../keyspace/entry";
import { countLookup } from "../../keyspace/keyspace";
import {
  effectArgument,
  effectBegin,
  effectEnd,
  effectsRecording,
} from "../../keyspace/effects_log";
import { isExpired } from "../../keyspace/expiry";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import {
  replyArray,
  replyBulk,
  replyInteger,
  replyNull,
  replyOk,
} from "../../resp/reply";
import {
  stringAdd,
  stringLength,
  stringOverwriteRecord,
  stringPut,
  stringPutExpiring,
  stringSum,
} from "./string";
import {
  areShort,
  effectNumber,
  find,
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  laneKeyHash,
  peekOf,
  propagate,
  touchFound,
  VALUE_BYTES_MAX,
} from "../../commands/lane_common";
import { areLive, areLiveToWrite, timeAhead } from "../../commands/lane_keys";
import { argWord, WORD_EX, WORD_NX, WORD_PX } from "../../commands/lane_words";
import { stringReply } from "./commands/strings";
import { TYPE_STRING } from "./tag";
import { peekedStore, peekedTouch, tierPeek } from "../../tier/in_place";
import { tierOn } from "../../tier/state";

/** `stringReply`, without a call for a string in the entry's own block. */
// @ts-ignore: decorator
@inline
function replyString(entry: u32): void {
  if (entryFlags(entry) & ENTRY_INLINE) replyBulk(entryBody(entry), entryInlineLength(entry));
  else stringReply(entry);
}

/** GET of a short string that stays in the second tier; false if it is not one. */
function getInTier(): bool {
  const record = tierPeek(laneDb, argPtr(1), argLength(1), laneKeyHash());
  if (record == 0) return false;
  peekedTouch();
  countLookup(true);
  replyString(record);
  return true;
}

/** The same for a plain SET. */
function setInTier(): bool {
  const record = tierPeek(laneDb, argPtr(1), argLength(1), laneKeyHash());
  if (record == 0 || !stringOverwriteRecord(laneDb, record, argPtr(2), argLength(2))) return false;
  peekedStore();
  propagate();
  replyOk();
  return true;
}

export function laneGet(): bool {
  if (frameArgc != 2) return false;
  if (tierOn && getInTier()) return true;
  const entry = findToRead(TYPE_STRING);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) replyNull();
  else replyString(entry);
  return true;
}

export function laneStrlen(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_STRING);
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>stringLength(entry));
  return true;
}

export function laneMget(): bool {
  if (frameArgc < 2 || !areLive(1, 1)) return false;
  replyArray(frameArgc - 1);
  for (let i: u32 = 1; i < frameArgc; i++) {
    const entry = find(i);
    touchFound(entry);
    countLookup(entry != 0);
    if (entry == 0 || !entryIsString(entry)) replyNull();
    else replyString(entry);
  }
  return true;
}

/** When SET has the key expire, ms of Unix time; 0: never. */
let setWhenMs: i64 = 0;
/** Whether SET leaves a key as it is that is there. */
let isSetNx: bool = false;

/** Reads NX, EX and PX from argument 3 on; false if there is anything else. */
function readSetOptions(): bool {
  setWhenMs = 0;
  isSetNx = false;
  for (let i: u32 = 3; i < frameArgc; i++) {
    const word = argWord(i);
    if (word == WORD_NX) {
      isSetNx = true;
      continue;
    }
    if (word != WORD_EX && word != WORD_PX) return false;
    if (setWhenMs != 0 || ++i == frameArgc) return false;
    setWhenMs = timeAhead(i, word == WORD_EX ? 1000 : 1);
    if (setWhenMs == 0) return false;
  }
  return true;
}

export function laneSet(): bool {
  if (frameArgc < 3 || !hasMemory()) return false;
  const key = argPtr(1);
  const keyLength = argLength(1);
  const value = argPtr(2);
  const length = argLength(2);
  if (length > VALUE_BYTES_MAX || keyLength > VALUE_BYTES_MAX) return false;
  const isPlain = frameArgc == 3;
  if (!isPlain && !readSetOptions()) return false;
  if (tierOn && isPlain && setInTier()) return true;
  const old = find(1);
  if (old != 0) {
    if (isExpired(old)) return false;
    touch(old);
    if (!isPlain && isSetNx) {
      replyNull();
      return true;
    }
  }
  const entry = isPlain || setWhenMs == 0
    ? stringPut(laneDb, key, keyLength, value, length, false, old)
    : stringPutExpiring(laneDb, key, keyLength, value, length, setWhenMs, old);
  if (entry == 0) return false;
  if (isPlain || setWhenMs == 0) propagate();
  else if (effectsRecording()) recordExpiringSet();
  replyOk();
  return true;
}

const SET: u32 = <u32>memory.data<u8>([0x53, 0x45, 0x54]);
const PXAT: u32 = <u32>memory.data<u8>([0x50, 0x58, 0x41, 0x54]);

/** The effect names the time at which the key expires. */
function recordExpiringSet(): void {
  effectBegin(laneDb, 5);
  effectArgument(SET, 3);
  effectArgument(argPtr(1), argLength(1));
  effectArgument(argPtr(2), argLength(2));
  effectArgument(PXAT, 4);
  effectNumber(setWhenMs);
  effectEnd();
}

export function laneMset(): bool {
  if (frameArgc < 3 || (frameArgc & 1) == 0 || !hasMemory()) return false;
  if (!areShort() || !areLiveToWrite(2)) return false;
  for (let i: u32 = 1; i < frameArgc; i += 2) {
    const key = argPtr(i);
    const length = argLength(i);
    const old = find(i);
    if (old != 0) touch(old);
    // Memory cannot run out here: hasMemory leaves 64 MiB.
    stringPut(laneDb, key, length, argPtr(i + 1), argLength(i + 1), false, old);
  }
  propagate();
  replyOk();
  return true;
}

/** INCR, DECR and INCRBY. */
export function laneAddInteger(delta: i64): bool {
  if (!hasMemory() || argLength(1) > VALUE_BYTES_MAX) return false;
  const key = argPtr(1);
  const length = argLength(1);
  const entry = peekOf(TYPE_STRING);
  if (entry == KEY_OTHER) return false;
  // Other texts may be no integers, and their entries are replaced.
  if (entry != KEY_ABSENT && entryEncoding(entry) != ENCODING_INT) return false;
  if (stringAdd(laneDb, key, length, entry, delta) != 1) return false;
  touchFound(entry);
  propagate();
  replyInteger(stringSum);
  return true;
}

export function laneIncrby(): bool {
  if (frameArgc != 3 || !parseI64(argPtr(2), argLength(2))) return false;
  return laneAddInteger(parsedI64());
}
