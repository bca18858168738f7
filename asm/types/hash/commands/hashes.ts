/** Hash commands that would cost their handlers several calls, and their replies. */
import { globMatch } from "../../../base/glob";
import { free } from "../../../base/memory";
import { dropEntry } from "../../../keyspace/keyspace";
import { dictDrawDistinct, dictRandom } from "../../../structures/dict/dict_random";
import { dictScanSome, emittedReset } from "../../../structures/dict/dict_scan";
import {
  ENCODING_HASHTABLE,
  ENCODING_PAGED,
  entryEncoding,
  entryIsPaged,
  valuePtr,
} from "../../../keyspace/entry";
import { random32 } from "../../../keyspace/random";
import { touched } from "../../../keyspace/touched";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import {
  replyArray,
  replyBulk,
  replyDeferred,
  replyDeferredArray,
  replyDeferredMap,
  replyInteger,
  replyMap,
  replyNull,
  replyProto,
} from "../../../resp/reply";
import {
  FIELD_EXPIRED,
  FIELD_FOUND,
  hashCount,
  hashEnsure,
  hashFieldExpiry,
  hashFind,
  hashFoundView,
  hashPut,
  hashSum,
  hashTake,
  stepOf,
  valueLength,
  valueText,
  viewValue,
} from "../hash";
import { areNewNames } from "../../new_names";
import { hashNextExpiry } from "../mod";
import { lpBytes, lpSeek } from "../../../structures/listpack";
import { tableDict } from "../../../structures/field_table/table";
import {
  nameLength,
  nameText,
  viewName,
  eachAt,
  eachEmitted,
  eachIsExpired,
  hashEachName,
  hashEachNext,
  hashEachBegin,
  hashEachValue,
} from "../each";
import { isLargeEncoding } from "../limits";
import { pagedRandom, pagedScanRun, sampleBegin, sampleNext } from "../paged_walk";

/** Parts of a hash that are replied, as bits. */
export const REPLY_FIELDS: u32 = 1;
export const REPLY_VALUES: u32 = 2;

// ------------------------------------------------------------------ changing

/** HSET of the pairs in the frame from argument 2 on: `hashSetPairs` of them all. */
export function hashSetArguments(db: u32, old: u32): i32 {
  return hashSetPairs(db, old, 2, frameArgc - 2 >> 1, false);
}

/**
 * Stores `count` pairs in the frame from argument `first` on; argument 1 is the
 * key, of the hash `old` (0 if there is none). Fields that are there lose their
 * expiry unless it is kept. Returns how many fields are new, or -1 when out of
 * memory: some pairs may have been stored then, if there are several and `old` is
 * not 0 and no undo log is open.
 */
export function hashSetPairs(
  db: u32,
  old: u32,
  first: u32,
  count: u32,
  keepExpiry: bool,
): i32 {
  const entry = hashEnsure(
    db,
    argPtr(1),
    argLength(1),
    old,
    argLength(first),
    argLength(first + 1),
    count,
  );
  if (entry == 0) return -1;
  const encoding = entryEncoding(entry);
  const areNew = !isLargeEncoding(encoding) && areNewNames(valuePtr(entry), stepOf(encoding), first, 2, count);
  let created: i32 = 0;
  const end = first + (count << 1);
  for (let i = first; i < end; i += 2) {
    const result = hashPut(db, entry, argPtr(i), argLength(i), argPtr(i + 1), argLength(i + 1), keepExpiry, areNew);
    if (result < 0) {
      if (old == 0) dropEntry(db, entry);
      return -1;
    }
    created += result;
  }
  touched(db, entry, count);
  return created;
}

/** Bytes that a write may have to convert to a hash table; `entry` is 0 for a new hash. */
export function hashPackedBytes(entry: u32): u32 {
  return entry == 0 || isLargeEncoding(entryEncoding(entry)) ? 0 : lpBytes(valuePtr(entry));
}

/**
 * HDEL of the fields in the frame from argument 2 on, until the hash is empty.
 * Returns how many there were, or -1 when out of memory (only while an undo log
 * is open).
 */
export function hashDeleteArguments(db: u32, entry: u32): i32 {
  let deleted: i32 = 0;
  for (let i: u32 = 2; i < frameArgc; i++) {
    const result = hashTake(db, entry, argPtr(i), argLength(i));
    if (result < 0) return -1;
    deleted += result;
    if (result != 0 && hashCount(entry) == 0) break;
  }
  if (deleted != 0) touched(db, entry, <u32>deleted);
  return deleted;
}

// ------------------------------------------------------------------- replies

/** Replies with what the last successful `hashAdd` arrived at. */
export function hashSumReply(): void {
  replyInteger(hashSum);
}

/**
 * Replies with the value of a field, or null if it is not there; returns
 * FIELD_EXPIRED, and replies nothing, if it is past its time.
 */
export function hashGetReply(entry: u32, name: u32, length: u32): i32 {
  const result = hashFind(entry, name, length);
  if (result == FIELD_FOUND) {
    hashFoundView(entry);
    replyBulk(valueText, valueLength);
  } else if (result != FIELD_EXPIRED) replyNull();
  return result;
}

/**
 * Replies with the values of the fields in the frame from an argument on. Stops
 * at one that is past its time, and returns its index, the number of arguments
 * if there is none.
 */
export function hashGetArguments(entry: u32, first: u32): u32 {
  for (let i = first; i < frameArgc; i++) {
    if (hashGetReply(entry, argPtr(i), argLength(i)) == FIELD_EXPIRED) return i;
  }
  return frameArgc;
}

/**
 * Replies with the time from `baseMs` until each field from argument 4 on expires, in units
 * rounded up: -1 if it does not expire, -2 if it is not there.
 */
export function hashTimesReply(entry: u32, baseMs: f64, unitMs: u32): void {
  replyArray(frameArgc - 4);
  for (let i: u32 = 4; i < frameArgc; i++) {
    const whenMs = hashFieldExpiry(entry, argPtr(i), argLength(i));
    replyInteger(whenMs < 0 ? whenMs : (whenMs - <i64>baseMs + <i64>unitMs - 1) / <i64>unitMs);
  }
}

/** The field of the walk as `what` (REPLY_FIELDS, REPLY_VALUES or both) says. */
// @ts-ignore: decorator
@inline
function replyWalked(what: u32): void {
  if (what & REPLY_FIELDS) {
    hashEachName();
    replyBulk(nameText, nameLength);
  }
  if (what & REPLY_VALUES) {
    hashEachValue();
    replyBulk(valueText, valueLength);
  }
}

/** Whether no field of the hash is past its time. */
// @ts-ignore: decorator
@inline
function isSteady(entry: u32): bool {
  return hashNextExpiry(entryEncoding(entry), valuePtr(entry)) == 0;
}

/** Replies with all fields, values, or both as a map; `entry` is 0 for a missing key. */
export function hashAllReply(entry: u32, what: u32): void {
  const both = what == (REPLY_FIELDS | REPLY_VALUES);
  if (entry == 0) return both ? replyMap(0) : replyArray(0);
  const steady = isSteady(entry);
  let handle: u32 = 0;
  if (!steady) handle = replyDeferred();
  else if (both) replyMap(hashCount(entry));
  else replyArray(hashCount(entry));
  let replied: u32 = 0;
  hashEachBegin(entry);
  while (hashEachNext()) {
    if (!steady && eachIsExpired()) continue;
    replyWalked(what);
    replied++;
  }
  if (steady) return;
  if (both) replyDeferredMap(handle, replied);
  else replyDeferredArray(handle, replied);
}

// -------------------------------------------------------------------- random

/** A random field: an element, a place in the listpack, or a cursor. */
function randomField(entry: u32): u32 {
  const encoding = entryEncoding(entry);
  const value = valuePtr(entry);
  if (encoding == ENCODING_HASHTABLE) return dictRandom(tableDict(value));
  if (encoding == ENCODING_PAGED) return pagedRandom(value);
  return lpSeek(value, <i32>(random32() % hashCount(entry) * stepOf(encoding)));
}

/** One field, with its value if asked for: as a pair of its own in RESP3. */
function replyPair(entry: u32, at: u32, withValues: bool): void {
  if (withValues && replyProto > 2) replyArray(2);
  viewName(entryEncoding(entry), at);
  replyBulk(nameText, nameLength);
  if (!withValues) return;
  viewValue(entryEncoding(entry), valuePtr(entry), at);
  replyBulk(valueText, valueLength);
}

/** Replies with a random field. */
export function hashRandomReply(entry: u32): void {
  replyPair(entry, randomField(entry), false);
}

/** Replies with `count` random fields, the same ones several times perhaps; no header. */
export function hashRandomMany(
  entry: u32,
  count: u32,
  withValues: bool,
): void {
  for (; count > 0; count--) replyPair(entry, randomField(entry), withValues);
}

/** Draws so many times as many fields that it is better to look at them all. */
const FEW_FACTOR: u32 = 3;

/**
 * Replies with `count` different fields, no more than there are; no header.
 * False when out of memory, nothing replied.
 */
export function hashRandomDistinct(
  entry: u32,
  count: u32,
  withValues: bool,
): bool {
  if (entryIsPaged(entry)) {
    sampleBegin(valuePtr(entry), count);
    for (; count > 0; count--) replyPair(entry, sampleNext(valuePtr(entry)), withValues);
    return true;
  }
  const total = hashCount(entry);
  if (
    entryEncoding(entry) == ENCODING_HASHTABLE &&
    <u64>count * FEW_FACTOR <= <u64>total
  ) return replyFew(entry, count, withValues);
  let left = total;
  let wanted = count;
  hashEachBegin(entry);
  while (wanted != 0 && hashEachNext()) {
    // Each of those left is as likely as any other to be among those wanted.
    if (wanted == left || random32() % left < wanted) {
      replyPair(entry, eachAt, withValues);
      wanted--;
    }
    left--;
  }
  return true;
}

/** A few different fields of many. */
function replyFew(entry: u32, count: u32, withValues: bool): bool {
  const drawn = dictDrawDistinct(tableDict(valuePtr(entry)), count);
  if (drawn == 0) return false;
  for (let i: u32 = 0; i < count; i++) replyPair(entry, load<u32>(drawn + (i << 2)), withValues);
  free(drawn);
  return true;
}

// ---------------------------------------------------------------------- scan

/**
 * HSCAN: walks on from `cursor` until `count` fields have been emitted, or ten
 * times as many buckets read; returns the next cursor, 0 at the end. A small
 * hash is replied as a whole, and emits nothing.
 */
export function hashScanRun(entry: u32, cursor: f64, count: f64): f64 {
  emittedReset();
  if (entryIsPaged(entry)) return <f64>pagedScanRun(valuePtr(entry), <u64>cursor, count);
  if (entryEncoding(entry) != ENCODING_HASHTABLE) return 0;
  const dict = tableDict(valuePtr(entry));
  return <f64>dictScanSome(dict, <u32><u64>cursor, count);
}

/**
 * Replies with the fields that `hashScanRun` came by, those that match a pattern
 * (`length` -1: any) and are not past their time, as an array.
 */
export function hashScanReply(
  entry: u32,
  pattern: u32,
  length: i32,
  withValues: bool,
): void {
  const handle = replyDeferred();
  const what = withValues ? REPLY_FIELDS | REPLY_VALUES : REPLY_FIELDS;
  let replied: u32 = 0;
  if (isLargeEncoding(entryEncoding(entry))) eachEmitted(entry);
  else hashEachBegin(entry);
  while (hashEachNext()) {
    if (eachIsExpired()) continue;
    hashEachName();
    if (
      length >= 0 &&
      !globMatch(pattern, <u32>length, nameText, nameLength, false)
    ) continue;
    replyWalked(what);
    replied += withValues ? 2 : 1;
  }
  replyDeferredArray(handle, replied);
}
