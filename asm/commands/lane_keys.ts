/** Kernels of the fast lane for the commands that belong to no type. */
import { bytesEqual } from "../base/bytes";
import { memoryNearLimit } from "../base/memory";
import { parsedI64, parseI64 } from "../base/number";
import { nowMs } from "../keyspace/clock";
import { coldOn } from "../keyspace/cold";
import {
  effectArgument,
  effectBegin,
  effectEnd,
  effectsAreLarge,
  effectsRecording,
} from "../keyspace/effects_log";
import { expiryOf, isExpired, removeExpiry, setExpiry } from "../keyspace/expiry";
import { countLookup, deleteHashed } from "../keyspace/keyspace";
import { dirtyAdd } from "../keyspace/touched";
import { undoOpen } from "../keyspace/undo";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { replyBulk, replyInteger, replyPong } from "../resp/reply";
import { lookForKeys } from "./lane_ahead";
import {
  anyExpired,
  areShort,
  effectNumber,
  find,
  hashAt,
  laneDb,
  propagate,
  touchFound,
} from "./lane_common";
import { addTransactionKernels } from "./lane_transaction";
import { argWord, WORD_GT, WORD_LT, WORD_NX, WORD_XX } from "./lane_words";
import { addReadingKernel, addWritingKernel, Keys } from "./kernels";
import { tierOn } from "../tier/state";

/** Delivers the message in the frame. Returns the count of receivers, or -1 to leave it to the handler. */
// @ts-ignore: declared by the host
@external("host", "publish")
declare function hostPublish(db: u32, channel: u32, channelLength: u32, message: u32, length: u32): i32;

/** Whether none of the keys at arguments `first`, `first + step`… has expired; they are near then. */
export function areLive(first: u32, step: u32): bool {
  lookForKeys(first, step);
  return !anyExpired(first, step);
}

/**
 * `areLive` from argument 1 on, for a kernel that changes keys. Above a lower tier
 * several are all fetched before the first is changed, since a fetch may throw.
 */
export function areLiveToWrite(step: u32): bool {
  if (!coldOn && !tierOn || frameArgc <= 1 + step) return areLive(1, step);
  for (let i: u32 = 1; i < frameArgc; i += step) {
    const entry = find(i);
    if (entry != 0 && isExpired(entry)) return false;
  }
  return true;
}

function laneExists(): bool {
  if (frameArgc < 2 || !areLive(1, 1)) return false;
  let found: i64 = 0;
  for (let i: u32 = 1; i < frameArgc; i++) {
    const entry = find(i);
    countLookup(entry != 0);
    if (entry != 0) found++;
  }
  replyInteger(found);
  return true;
}

/** More keys are not compared with each other. */
const COMPARED_KEYS_MAX: u32 = 32;

function mayRepeatKey(): bool {
  if (frameArgc > COMPARED_KEYS_MAX + 1) return true;
  for (let i: u32 = 2; i < frameArgc; i++) {
    for (let j: u32 = 1; j < i; j++) {
      if (argLength(i) == argLength(j) && bytesEqual(argPtr(i), argPtr(j), argLength(i))) return true;
    }
  }
  return false;
}

function laneDel(): bool {
  if (frameArgc < 2 || memoryNearLimit()) return false;
  // The handler leaves absent keys out of a script's effect.
  if (frameArgc > 2 && undoOpen && effectsAreLarge()) return false;
  // A key that comes again would be sought in the store after its deletion, when it is too late to give up.
  if (coldOn && mayRepeatKey() || !areLiveToWrite(1)) return false;
  let deleted: i64 = 0;
  for (let i: u32 = 1; i < frameArgc; i++) {
    const key = argPtr(i);
    if (deleteHashed(laneDb, key, argLength(i), hashAt(i)) == 1) deleted++;
  }
  if (deleted != 0) propagate();
  replyInteger(deleted);
  return true;
}

/** More units from now on than anybody means. */
const UNITS_MAX: i64 = 1 << 48;

/**
 * The time, ms of Unix time, that is so many units from now as an argument says; 0 if it
 * is no number, too large, or not ahead.
 */
export function timeAhead(index: u32, unitMs: i64): i64 {
  if (!parseI64(argPtr(index), argLength(index))) return 0;
  const units = parsedI64();
  return units <= 0 || units > UNITS_MAX ? 0 : nowMs + units * unitMs;
}

/** The same for an argument that is such a time itself. */
export function unixTimeAhead(index: u32): i64 {
  if (!parseI64(argPtr(index), argLength(index))) return 0;
  const whenMs = parsedI64();
  return whenMs <= nowMs || whenMs > nowMs + UNITS_MAX ? 0 : whenMs;
}

const PEXPIREAT: u32 = <u32>memory.data<u8>(
  [0x50, 0x45, 0x58, 0x50, 0x49, 0x52, 0x45, 0x41, 0x54],
);

/** EXPIRE and PEXPIRE, with one condition at most. */
function laneExpire(unitMs: i64): bool {
  if (frameArgc != 3 && frameArgc != 4) return false;
  const whenMs = timeAhead(2, unitMs);
  return whenMs != 0 && expireKey(whenMs, false);
}

/** The same for EXPIREAT and PEXPIREAT, of a time that is ahead. */
function laneExpireAt(unitMs: i64): bool {
  if (frameArgc != 3 && frameArgc != 4 || !parseI64(argPtr(2), argLength(2))) return false;
  const units = parsedI64();
  if (units <= 0 || units > UNITS_MAX || units * unitMs <= nowMs) return false;
  return expireKey(units * unitMs, unitMs == 1);
}

/** Whether a condition lets an expiry (-1: none) become another. */
function allows(condition: u64, fromMs: i64, toMs: i64): bool {
  if (fromMs == -1) return condition == WORD_NX || condition == WORD_LT;
  return condition == WORD_XX || condition == WORD_GT && toMs > fromMs ||
    condition == WORD_LT && toMs < fromMs;
}

/** Sets the expiry of the key; `isOwnEffect` if the command is a PEXPIREAT. */
function expireKey(whenMs: i64, isOwnEffect: bool): bool {
  if (memoryNearLimit()) return false;
  const hasCondition = frameArgc == 4;
  const word = hasCondition ? argWord(3) : WORD_NX;
  if (word != WORD_NX && word != WORD_XX && word != WORD_GT && word != WORD_LT) return false;
  const entry = find(1);
  if (entry != 0 && isExpired(entry)) return false;
  touchFound(entry);
  if (entry == 0 || hasCondition && !allows(word, expiryOf(entry), whenMs)) {
    replyInteger(0);
    return true;
  }
  if (setExpiry(laneDb, entry, whenMs) == 0) return false;
  dirtyAdd(1);
  if (isOwnEffect) propagate();
  else recordExpiry(whenMs, hasCondition);
  replyInteger(1);
  return true;
}

/** The effect is a PEXPIREAT of the key, perhaps with the condition at argument 3. */
export function recordExpiry(whenMs: i64, hasCondition: bool): void {
  if (!effectsRecording()) return;
  effectBegin(laneDb, hasCondition ? 4 : 3);
  effectArgument(PEXPIREAT, 9);
  effectArgument(argPtr(1), argLength(1));
  effectNumber(whenMs);
  if (hasCondition) effectArgument(argPtr(3), argLength(3));
  effectEnd();
}

function lanePersist(): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = find(1);
  if (entry != 0 && isExpired(entry)) return false;
  touchFound(entry);
  const expires = entry != 0 && expiryOf(entry) != -1;
  if (expires) {
    if (removeExpiry(laneDb, entry) == 0) return false;
    dirtyAdd(1);
    propagate();
  }
  replyInteger(expires ? 1 : 0);
  return true;
}

/** TTL and PTTL. */
function laneTtl(unitMs: i64): bool {
  return laneExpiry(nowMs, unitMs);
}

/** Replies the time from `baseMs` until the key expires, in units, rounded. */
function laneExpiry(baseMs: i64, unitMs: i64): bool {
  if (frameArgc != 2) return false;
  const entry = find(1);
  if (entry != 0 && isExpired(entry)) return false;
  countLookup(entry != 0);
  if (entry == 0) replyInteger(-2);
  else {
    const whenMs = expiryOf(entry);
    const leftMs = <u64>max<i64>(whenMs - baseMs, 0);
    replyInteger(whenMs == -1 ? -1 : <i64>((leftMs + <u64>unitMs / 2) / <u64>unitMs));
  }
  return true;
}

/** ECHO, and PING with a message. */
function laneEcho(): bool {
  if (frameArgc != 2) return false;
  replyBulk(argPtr(1), argLength(1));
  return true;
}

function lanePing(): bool {
  if (frameArgc != 1) return laneEcho();
  replyPong();
  return true;
}

function lanePublish(): bool {
  if (frameArgc != 3 || !areShort() || memoryNearLimit()) return false;
  const receivers = hostPublish(laneDb, argPtr(1), argLength(1), argPtr(2), argLength(2));
  if (receivers >= 0) replyInteger(receivers);
  return receivers >= 0;
}

export function addGenericKernels(): void {
  addReadingKernel("publish", lanePublish, Keys.None);
  addReadingKernel("ping", lanePing, Keys.None);
  addReadingKernel("echo", laneEcho, Keys.None);
  addReadingKernel("exists", laneExists, Keys.All);
  addWritingKernel("del", laneDel, Keys.All);
  addWritingKernel("unlink", laneDel, Keys.All);
  addReadingKernel("ttl", (): bool => laneTtl(1000));
  addReadingKernel("pttl", (): bool => laneTtl(1));
  addWritingKernel("expire", (): bool => laneExpire(1000));
  addWritingKernel("pexpire", (): bool => laneExpire(1));
  addWritingKernel("expireat", (): bool => laneExpireAt(1000));
  addWritingKernel("pexpireat", (): bool => laneExpireAt(1));
  addReadingKernel("expiretime", (): bool => laneExpiry(0, 1000));
  addReadingKernel("pexpiretime", (): bool => laneExpiry(0, 1));
  addWritingKernel("persist", lanePersist);
  addTransactionKernels();
}
