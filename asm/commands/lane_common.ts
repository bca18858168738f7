/**
 * State and checks that kernels of the fast lane share: which database they work in, whether
 * there is memory for what they add, and how they look at keys.
 */
import { memoryNearLimit } from "../base/memory";
import { countedBytes, temporarySetDataMax } from "../base/temporary";
import { parsedI64, parseI64, writeI64 } from "../base/number";
import { keyHash } from "../keyspace/key_hash";
import { countLookup, findHashed } from "../keyspace/keyspace";
import { isExpired } from "../keyspace/expiry";
import { touch } from "../keyspace/clock";
import { coldOn, coldVolatileKeys } from "../keyspace/cold";
import { databaseVolatileKeys } from "../keyspace/database";
import { entryIs } from "../keyspace/entry";
import { fieldIsDue } from "../keyspace/field_expires";
import {
  effectArgument,
  effectFrame,
  effectResp,
  effectsRecording,
} from "../keyspace/effects_log";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { tierVolatileKeys } from "../tier/keys";
import { tierOn } from "../tier/state";

/** Longest argument a kernel takes: longer ones may take a noticeable time. */
export const VALUE_BYTES_MAX: u32 = 65536;

/** Most bytes of all arguments of a kernel that takes any number of them. */
const COMMAND_BYTES_MAX: u32 = VALUE_BYTES_MAX << 4;

/** Most elements that a kernel replies or looks through. */
export const ELEMENTS_MAX: u32 = 1024;

/** Database of the client being served. */
export let laneDb: u32 = 0;
export let memoryMax: u64 = 0;

export function laneDbSet(db: u32): void {
  laneDb = db;
}

/** The command being run as it came: RESP, or an inline command. */
let commandPtr: u32 = 0;
let commandLength: u32 = 0;

// @ts-ignore: decorator
@inline
export function laneCommandSet(ptr: u32, length: u32): void {
  commandPtr = ptr;
  commandLength = length;
}

/** Bytes of the command that was taken last. */
export function laneCommandLength(): u32 {
  return commandLength;
}

/** `maxmemory` in bytes, 0 for none. */
export function laneMemoryMax(bytes: u64): void {
  memoryMax = bytes;
  temporarySetDataMax(bytes == 0 ? Infinity : <f64>bytes);
}

/** Whether somebody listens to generic keyspace events, such as that of an expiry being set. */
export let isExpiryHeard: bool = false;

export function laneExpiryHeard(isHeard: bool): void {
  isExpiryHeard = isHeard;
}

/** Results of `findOf`. */
export const KEY_ABSENT: u32 = 0;
/** The handler's: of another type, or past its time. */
export const KEY_OTHER: u32 = 1;

/** Whether the hash of argument 1 is known, and that. */
let isHashed: bool = false;
let knownHash: u64 = 0;

/** For the next kernel only: `laneHashForget` must follow. */
// @ts-ignore: decorator
@inline
export function laneHashSet(hash: u64): void {
  isHashed = true;
  knownHash = hash;
}

// @ts-ignore: decorator
@inline
export function laneHashForget(): void {
  isHashed = false;
}

/** Hash of the key at argument 1, which the next kernel need not make again. */
// @ts-ignore: decorator
@inline
export function laneKeyHash(): u64 {
  if (!isHashed) laneHashSet(keyHash(argPtr(1), argLength(1)));
  return knownHash;
}

/** Hash of the key at this argument. */
// @ts-ignore: decorator
@inline
export function hashAt(index: u32): u64 {
  return index == 1 && isHashed
    ? knownHash
    : keyHash(argPtr(index), argLength(index));
}

/** The entry of the key at this argument, expired or not; 0 if there is none. */
// @ts-ignore: decorator
@inline
export function find(index: u32): u32 {
  return findHashed(laneDb, argPtr(index), argLength(index), hashAt(index));
}

/**
 * The entry of the key at argument 1 if it is of this type; KEY_ABSENT or KEY_OTHER. The
 * kernel marks the access (`touchFound`) once nothing leaves the command to its handler,
 * which would mark it again.
 */
// @ts-ignore: decorator
@inline
export function peekOf(type: u32): u32 {
  const entry = find(1);
  if (entry == 0) return KEY_ABSENT;
  return !entryIs(entry, type) || isExpired(entry) ? KEY_OTHER : entry;
}

/** `peekOf` that is the handler's also if a field or member is past its time. */
// @ts-ignore: decorator
@inline
export function peekLive(type: u32): u32 {
  const entry = peekOf(type);
  return entry > KEY_OTHER && fieldIsDue(entry) ? KEY_OTHER : entry;
}

/** Marks the access to an entry that was peeked at, if there is one. */
// @ts-ignore: decorator
@inline
export function touchFound(entry: u32): void {
  if (entry != KEY_ABSENT) touch(entry);
}

/** `peekOf` that marks the access. */
// @ts-ignore: decorator
@inline
export function findOf(type: u32): u32 {
  const entry = peekOf(type);
  if (entry != KEY_OTHER) touchFound(entry);
  return entry;
}

/** `findOf` for a command that reads, which counts as a hit or a miss. */
// @ts-ignore: decorator
@inline
export function findToRead(type: u32): u32 {
  const entry = findOf(type);
  if (entry != KEY_OTHER) countLookup(entry != KEY_ABSENT);
  return entry;
}

/** Whether any of the keys at arguments `first`, `first + step`… has expired. */
export function anyExpired(first: u32, step: u32): bool {
  if (
    databaseVolatileKeys(laneDb) == 0 &&
    (!coldOn || coldVolatileKeys(laneDb) == 0) &&
    (!tierOn || tierVolatileKeys(laneDb) == 0)
  ) return false;
  for (let i = first; i < frameArgc; i += step) {
    const entry = find(i);
    if (entry != 0 && isExpired(entry)) return true;
  }
  return false;
}

/** Whether there is memory for a command that may add data. */
// @ts-ignore: decorator
@inline
export function hasMemory(): bool {
  return !memoryNearLimit() && (memoryMax == 0 || countedBytes() <= memoryMax);
}

/** Whether keys fetched from the LSM store exceed the limit by 1/32: a handler has to evict. */
// @ts-ignore: decorator
@inline
export function hasFetchedTooMuch(): bool {
  return coldOn && countedBytes() > memoryMax + (memoryMax >> 5);
}

/** Whether no argument, nor all together, are longer than a kernel takes. */
export function areShort(): bool {
  let bytes: u32 = 0;
  for (let i: u32 = 1; i < frameArgc; i++) {
    if (argLength(i) > VALUE_BYTES_MAX) return false;
    bytes += argLength(i);
  }
  return bytes <= COMMAND_BYTES_MAX;
}

/** First and last element that a command names; counted from the end if negative. */
let rangeFirst: i64 = 0;
let rangeLast: i64 = 0;
/** Place of the first element in range, after `countInRange`. */
export let rangeStart: u32 = 0;

/** Reads the range at arguments 2 and 3; false if they are no integers. */
export function readRange(): bool {
  if (!parseI64(argPtr(2), argLength(2))) return false;
  rangeFirst = parsedI64();
  if (!parseI64(argPtr(3), argLength(3))) return false;
  rangeLast = parsedI64();
  return true;
}

/** How many of `length` elements are in the range that was read. */
export function countInRange(length: i64): i64 {
  const start = rangeFirst < 0 ? max<i64>(rangeFirst + length, 0) : rangeFirst;
  const end = min<i64>(rangeLast < 0 ? rangeLast + length : rangeLast, length - 1);
  rangeStart = <u32>start;
  return start > end ? 0 : end - start + 1;
}

const digits: u32 = <u32>memory.data(24);

/** Adds a number to an effect that has begun. */
export function effectNumber(value: i64): void {
  effectArgument(digits, writeI64(digits, value));
}

/** The command as it came is an effect. */
export function propagate(): void {
  if (!effectsRecording()) return;
  // The command came as the RESP that would be written: one copy does it.
  if (commandLength != 0 && load<u8>(commandPtr) == 0x2a) {
    effectResp(laneDb, commandPtr, commandLength);
  } else effectFrame(laneDb);
}
