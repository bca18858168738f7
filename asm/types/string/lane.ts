/** Kernels of the fast lane for strings. */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { PLAIN_BYTES_MAX, plainSum, plainSumPtr } from "../../base/plain_sum";
import { touch } from "../../keyspace/clock";
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryFlags,
  entryInlineLength,
  entryIsPaged,
  entryIsString,
} from "../../keyspace/entry";
import { coldReplaced } from "../../keyspace/cold";
import { countLookup, deleteEntry, KEY_AWAITED, KEY_PRESENT } from "../../keyspace/keyspace";
import {
  effectArgument,
  effectBegin,
  effectEnd,
  effectsRecording,
} from "../../keyspace/effects_log";
import { isExpired, setExpiry } from "../../keyspace/expiry";
import { dirtyAdd } from "../../keyspace/touched";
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
  stringPutText,
  stringSum,
  stringView,
} from "./string";
import { stringAppend, stringSetRange, writesToPages } from "./string_edit";
import {
  areShort,
  countInRange,
  effectNumber,
  find,
  findOf,
  findToRead,
  hasMemory,
  isExpiryHeard,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  laneKeyHash,
  peekOf,
  propagate,
  rangeStart,
  readRange,
  touchFound,
  VALUE_BYTES_MAX,
} from "../../commands/lane_common";
import { areLive, areLiveToWrite, recordExpiry, timeAhead, unixTimeAhead } from "../../commands/lane_keys";
import { findToReplace } from "../../commands/lane_misses";
import { argWord, WORD_EX, WORD_KEEPTTL, WORD_NX, WORD_PX, WORD_PXAT, WORD_XX } from "../../commands/lane_words";
import { stringRangeReply, stringReply } from "./commands/strings";
import { TYPE_STRING } from "./tag";
import { peekedPayload, peekedStore, peekedTouch, tierPeek } from "../../tier/in_place";
import { payloadBytes, recordLabel } from "../../tier/record";
import { tierOn } from "../../tier/state";

/** `stringReply`, without a call for a string in the entry's own block. */
// @ts-ignore: decorator
@inline
function replyString(entry: u32): void {
  if (entryFlags(entry) & ENTRY_INLINE) replyBulk(entryBody(entry), entryInlineLength(entry));
  else stringReply(entry);
}

/** GET of a short or compressed string that stays in the second tier; false if it is not one. */
function getInTier(): bool {
  const record = tierPeek(laneDb, argPtr(1), argLength(1), laneKeyHash(), TYPE_STRING, false);
  if (record == 0) return false;
  peekedTouch();
  countLookup(true);
  if (recordLabel(record) == 0) replyString(record);
  else replyBulk(peekedPayload(), payloadBytes(record));
  return true;
}

/** The same for a plain SET. */
function setInTier(): bool {
  const record = tierPeek(laneDb, argPtr(1), argLength(1), laneKeyHash(), TYPE_STRING, true);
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
/** WORD_NX or WORD_XX, if SET depends on whether the key is there; or 0. */
let setCondition: u64 = 0;
let setKeepsExpiry: bool = false;

/** Reads NX, XX, KEEPTTL, EX, PX and PXAT from argument 3 on; false if there is anything else, or a conflict. */
function readSetOptions(): bool {
  setWhenMs = 0;
  setCondition = 0;
  setKeepsExpiry = false;
  for (let i: u32 = 3; i < frameArgc; i++) {
    const word = argWord(i);
    if ((word == WORD_NX || word == WORD_XX) && setCondition == 0) {
      setCondition = word;
      continue;
    }
    if (word == WORD_KEEPTTL) {
      setKeepsExpiry = true;
      continue;
    }
    if (word != WORD_EX && word != WORD_PX && word != WORD_PXAT) return false;
    if (setWhenMs != 0 || ++i == frameArgc || isExpiryHeard) return false;
    setWhenMs = word == WORD_PXAT ? unixTimeAhead(i) : timeAhead(i, word == WORD_EX ? 1000 : 1);
    if (setWhenMs == 0) return false;
  }
  return !setKeepsExpiry || setWhenMs == 0;
}

/** Whether a kernel may go on with the result of `findToReplace`; then it marks the access. */
// @ts-ignore: decorator
@inline
function mayReplace(found: u32): bool {
  if (found <= KEY_AWAITED) return found != KEY_AWAITED;
  if (isExpired(found)) return false;
  touch(found);
  return true;
}

export function laneSet(): bool {
  if (frameArgc < 3 || !hasMemory()) return false;
  if (argLength(2) > VALUE_BYTES_MAX || argLength(1) > VALUE_BYTES_MAX) return false;
  const isPlain = frameArgc == 3;
  if (!isPlain && !readSetOptions()) return false;
  if (tierOn && isPlain && setInTier()) return true;
  const found = findToReplace();
  if (!mayReplace(found)) return false;
  if (isPlain) return replace(found, 2, 0, false);
  if (setCondition != (found != 0 ? WORD_NX : WORD_XX)) return replace(found, 2, setWhenMs, setKeepsExpiry);
  replyNull();
  return true;
}

/** Puts an argument in the place of what `findToReplace` has found, and replies. A time of 0 is none. */
// @ts-ignore: decorator
@inline
function replace(found: u32, index: u32, whenMs: i64, keepsExpiry: bool): bool {
  const old = found == KEY_PRESENT ? 0 : found;
  const entry = whenMs == 0
    ? stringPut(laneDb, argPtr(1), argLength(1), argPtr(index), argLength(index), keepsExpiry, old)
    : stringPutExpiring(laneDb, argPtr(1), argLength(1), argPtr(index), argLength(index), whenMs, old);
  if (entry == 0) return false;
  if (found == KEY_PRESENT) coldReplaced(laneDb, entry);
  if (whenMs == 0) propagate();
  else if (effectsRecording()) recordExpiringSet(index, whenMs);
  replyOk();
  return true;
}

/** SETEX and PSETEX. */
export function laneSetex(unitMs: i64): bool {
  if (frameArgc != 4 || !hasMemory() || !areShort()) return false;
  const whenMs = timeAhead(2, unitMs);
  if (whenMs == 0) return false;
  const found = findToReplace();
  if (found > KEY_AWAITED && !entryIsString(found) || !mayReplace(found)) return false;
  return replace(found, 3, whenMs, false);
}

export function laneSetnx(): bool {
  if (frameArgc != 3 || !hasMemory() || !areShort()) return false;
  const old = findOf(TYPE_STRING);
  if (old == KEY_OTHER) return false;
  if (old == KEY_ABSENT) {
    const key = argPtr(1);
    if (stringPut(laneDb, key, argLength(1), argPtr(2), argLength(2), false, 0) == 0) return false;
    propagate();
  }
  replyInteger(old == KEY_ABSENT ? 1 : 0);
  return true;
}

/** `peekOf` a string that is the handler's also if it is paged, or longer than `bytesMax`. */
export function peekString(bytesMax: u32): u32 {
  const entry = peekOf(TYPE_STRING);
  const isOther = entry > KEY_OTHER && (entryIsPaged(entry) || stringLength(entry) > bytesMax);
  return isOther ? KEY_OTHER : entry;
}

/** `peekString` for a command that reads: marks the access, and counts a hit or a miss. */
export function findStringToRead(bytesMax: u32): u32 {
  const entry = peekString(bytesMax);
  if (entry == KEY_OTHER) return entry;
  touchFound(entry);
  countLookup(entry != KEY_ABSENT);
  return entry;
}

const DEL: u32 = <u32>memory.data<u8>([0x44, 0x45, 0x4c]);

export function laneGetdel(): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = findStringToRead(VALUE_BYTES_MAX);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) {
    replyNull();
    return true;
  }
  replyString(entry);
  // Memory cannot run out here.
  deleteEntry(laneDb, entry);
  if (effectsRecording()) {
    effectBegin(laneDb, 2);
    effectArgument(DEL, 3);
    effectArgument(argPtr(1), argLength(1));
    effectEnd();
  }
  return true;
}

/** GETEX with EX or PX. */
export function laneGetex(): bool {
  if (frameArgc != 4 || memoryNearLimit()) return false;
  const word = argWord(2);
  if (word != WORD_EX && word != WORD_PX) return false;
  const whenMs = timeAhead(3, word == WORD_EX ? 1000 : 1);
  if (whenMs == 0) return false;
  const entry = peekString(VALUE_BYTES_MAX);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) replyNull();
  else {
    touch(entry);
    const current = setExpiry(laneDb, entry, whenMs);
    if (current == 0) return false;
    dirtyAdd(1);
    recordExpiry(whenMs, false);
    replyString(current);
  }
  countLookup(entry != KEY_ABSENT);
  return true;
}

/** The least value of `proto-max-bulk-len`: a string may always be so long. */
const ALLOWED_BYTES: u32 = 1 << 20;

/** APPEND to a string that exists. */
export function laneAppend(): bool {
  if (frameArgc != 3 || !hasMemory() || !areShort()) return false;
  const entry = peekString(ALLOWED_BYTES - argLength(2));
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const have = stringLength(entry);
  const length = have + argLength(2);
  if (writesToPages(entry, have, length)) return false;
  touch(entry);
  if (stringAppend(laneDb, entry, argPtr(2), argLength(2)) == 0) return false;
  propagate();
  replyInteger(<i64>length);
  return true;
}

/** SETRANGE within a string. */
export function laneSetrange(): bool {
  if (frameArgc != 4 || !hasMemory() || !areShort()) return false;
  if (argLength(3) == 0 || !parseI64(argPtr(2), argLength(2))) return false;
  const offset = parsedI64();
  const entry = peekString(ALLOWED_BYTES);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const length = <i64>stringLength(entry);
  if (offset < 0 || offset > length - <i64>argLength(3)) return false;
  touch(entry);
  if (stringSetRange(laneDb, entry, <u32>offset, argPtr(3), argLength(3)) == 0) return false;
  propagate();
  replyInteger(length);
  return true;
}

/** GETRANGE of a range that is not empty. */
export function laneGetrange(): bool {
  if (frameArgc != 4 || !readRange()) return false;
  const entry = peekString(u32.MAX_VALUE);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const count = <u32>countInRange(<i64>stringLength(entry));
  if (count == 0 || count > VALUE_BYTES_MAX) return false;
  touch(entry);
  countLookup(true);
  stringRangeReply(entry, rangeStart, count);
  return true;
}

const SET: u32 = <u32>memory.data<u8>([0x53, 0x45, 0x54]);
const PXAT: u32 = <u32>memory.data<u8>([0x50, 0x58, 0x41, 0x54]);

/** The effect names the time at which the key expires. */
function recordExpiringSet(valueIndex: u32, whenMs: i64): void {
  effectBegin(laneDb, 5);
  effectArgument(SET, 3);
  effectArgument(argPtr(1), argLength(1));
  effectArgument(argPtr(valueIndex), argLength(valueIndex));
  effectArgument(PXAT, 4);
  effectNumber(whenMs);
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

/** INCR, DECR, INCRBY and DECRBY. */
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

export function laneDecrby(): bool {
  if (frameArgc != 3 || !parseI64(argPtr(2), argLength(2))) return false;
  return parsedI64() != i64.MIN_VALUE && laneAddInteger(-parsedI64());
}

const ZERO: u32 = <u32>memory.data<u8>([0x30]);
const KEEPTTL: u32 = <u32>memory.data<u8>([0x4b, 0x45, 0x45, 0x50, 0x54, 0x54, 0x4c]);

/** INCRBYFLOAT of plain numbers. */
export function laneIncrbyfloat(): bool {
  if (frameArgc != 3 || !hasMemory() || !areShort()) return false;
  const entry = peekString(PLAIN_BYTES_MAX);
  if (entry == KEY_OTHER) return false;
  const length = entry == KEY_ABSENT
    ? plainSum(ZERO, 1, argPtr(2), argLength(2))
    : plainSum(stringView(entry), stringLength(entry), argPtr(2), argLength(2));
  if (length == 0) return false;
  touchFound(entry);
  const sum = plainSumPtr();
  if (stringPutText(laneDb, argPtr(1), argLength(1), sum, length, entry) == 0) return false;
  if (effectsRecording()) {
    effectBegin(laneDb, 4);
    effectArgument(SET, 3);
    effectArgument(argPtr(1), argLength(1));
    effectArgument(sum, length);
    effectArgument(KEEPTTL, 7);
    effectEnd();
  }
  replyBulk(sum, length);
  return true;
}
