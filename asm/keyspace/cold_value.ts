/**
 * Keys and values as the LSM store has them (docs/internals/formats/lsm.md):
 *
 *   key     u32 space | u16 slot | u32 hash | name      numbers big-endian
 *   value   u8 type of RDB | u8 flags | u24 access | [i64 expiry, ms] | value
 *   flags   bit 0: it expires   bit 1: times behind the value
 *           bit 2: the value is the head of a paged one (paged/layout.ts)
 *           bits 4-7: encoding of a string
 *
 * The hash, seeded per store, puts the keys of a slot in an order that SCAN can
 * go on from with a number. A string's value are its bytes, or eight of an
 * integer; all others are as in RDB, uncompressed, as blocks are compressed. What
 * the form that Redis 7.0 reads has no place for, the times at which consumers of a
 * stream were active, comes behind: i64 each, and u64 bytes of them all.
 *
 * Beside the space of its database, a key that expires, or has a field that
 * does, has an entry without a value in a space of times:
 *
 *   key     u32 space | 2^31   u64 time, ms   name      numbers big-endian
 *
 * Records for a batch of the store are drawn in asm/lsm/batch.ts.
 */
import { keySlot } from "../base/crc16";
import { xxh64 } from "../base/xxh64";
import { putPageKey } from "../paged/checkpoint";
import { pagedId } from "../paged/layout";
import { pagedSaveHead } from "../paged/value";
import { encodeAs, rdbTypeOf } from "../rdb/encode";
import { encodeActiveTimes } from "../types/stream/rdb_consumer_times";
import { RDB_JSON, RDB_MODULE_2, RDB_STREAM_2 } from "../rdb/layout";
import { putText } from "../types/json/rdb_encode";
import { entryIsDocument } from "../types/json/tag";
import {
  outFailed,
  putLength,
  putRaw,
  rdbCompress,
  rdbCompresses,
  rdbOutData,
  rdbOutLength,
} from "../rdb/out";
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryExpires,
  entryFlags,
  entryInlineLength,
  entryIsPaged,
  entryIsString,
  entryKey,
  entryKeyLength,
  entryLru,
  entryWhen,
  valuePtr,
} from "./entry";
import { fieldExpiresWhen } from "./field_expires";
import { KEY_HEAD_BYTES, SPACE_OF_TIMES, VALUE_EXPIRES, VALUE_HEAD_BYTES, VALUE_PAGED, VALUE_TIMES } from "./stored_layout";
import { entryOperations, typeOfModuleName, typeOfRdbType } from "../types/table";

/** Lengths of key and value in front of a record. */
export const RECORD_HEAD_BYTES: u32 = 8;

let seed: u64 = 0;
const head: u32 = <u32>memory.data(16);

/** Seed of the order of keys; the same for the life of a store. */
export function coldSeed(value: u64): void {
  seed = value;
}

/** Writes what stands before the name in the key of a space. */
export function keyHead(to: u32, space: u32, name: u32, length: u32): void {
  store<u32>(to, bswap<u32>(space));
  store<u16>(to, bswap<u16>(<u16>keySlot(name, length)), 4);
  store<u32>(to, bswap<u32>(<u32>(xxh64(name, length, seed) >> 32)), 6);
}

/** The ID of a module's type, which also precedes the head of a paged value. */
export const MODULE_ID_BYTES: u32 = 9;
/** Bytes at the start of a value that tell its expiry and its type, with a module's ID. */
export const VALUE_START_BYTES: u32 = VALUE_HEAD_BYTES + 8 + MODULE_ID_BYTES;

/** The tag of a value as the store has it, or NO_TYPE. */
export function storedType(stored: u32): i32 {
  const rdbType = <u32>load<u8>(stored);
  if (rdbType != RDB_MODULE_2) return typeOfRdbType(rdbType);
  const expires = (load<u8>(stored, 1) & VALUE_EXPIRES) != 0;
  const id = stored + VALUE_HEAD_BYTES + (expires ? 8 : 0);
  // The ID is a length of 64 bits: one byte that says so, then the number, big-endian.
  return typeOfModuleName(bswap<u64>(load<u64>(id, 1)));
}

/** Whether a value as the store has it is the text of a whole document. */
export function storedIsDocument(stored: u32): bool {
  return <u32>load<u8>(stored) == RDB_JSON && (load<u8>(stored, 1) & VALUE_PAGED) == 0;
}

/** Begins a record: its lengths are written by `recordEnd`. */
function recordBegin(): u32 {
  const start = rdbOutLength();
  store<u64>(head, 0);
  putRaw(head, RECORD_HEAD_BYTES);
  return start;
}

function recordEnd(start: u32, keyLength: u32, isDeletion: u32): void {
  if (outFailed()) return;
  const at = rdbOutData() + start;
  const value = rdbOutLength() - start - RECORD_HEAD_BYTES - keyLength;
  store<u32>(at, keyLength);
  store<u32>(at, value << 1 | isDeletion, 4);
}

function putKey(space: u32, name: u32, length: u32): void {
  keyHead(head, space, name, length);
  putRaw(head, KEY_HEAD_BYTES);
  putRaw(name, length);
}

/** A record that deletes a key. */
export function coldWriteDeletion(space: u32, name: u32, length: u32): void {
  const start = recordBegin();
  putKey(space, name, length);
  recordEnd(start, KEY_HEAD_BYTES + length, 1);
}

/** `flags` are those that the value alone decides. */
function putValueHead(type: u32, flags: u32, access: u32, whenMs: i64): void {
  store<u8>(head, <u8>type);
  store<u32>(head, (whenMs != 0 ? VALUE_EXPIRES : 0) | flags | access << 8, 1);
  store<i64>(head, whenMs, VALUE_HEAD_BYTES);
  putRaw(head, VALUE_HEAD_BYTES + (whenMs != 0 ? 8 : 0));
}

/** A record that finds the key by the time at which something of it expires. */
function putTime(space: u32, whenMs: i64, name: u32, length: u32): void {
  const start = recordBegin();
  store<u32>(head, bswap<u32>(space | SPACE_OF_TIMES));
  store<u64>(head, bswap<u64>(<u64>max<i64>(whenMs, 0)), 4);
  putRaw(head, 12);
  putRaw(name, length);
  recordEnd(start, 12 + length, 0);
}

function putBytes(entry: u32): void {
  const body = entryBody(entry);
  if (entryEncoding(entry) == ENCODING_INT) putRaw(body, 8);
  else if (entryFlags(entry) & ENTRY_INLINE) {
    putRaw(body, entryInlineLength(entry));
  } else putRaw(load<u32>(body), load<u32>(body, 4));
}

/** The value of an entry, with its head. */
export function coldWriteValue(entry: u32): void {
  const isString = entryIsString(entry);
  const whenMs = entryExpires(entry) ? entryWhen(entry) : 0;
  const form = entryIsDocument(entry) ? RDB_JSON : rdbTypeOf(entry);
  const isPaged = entryIsPaged(entry);
  const hasTimes = form == RDB_STREAM_2 && !isPaged;
  const flags = isPaged ? VALUE_PAGED : isString
    ? entryEncoding(entry) << 4
    : hasTimes
    ? VALUE_TIMES
    : 0;
  putValueHead(form, flags, entryLru(entry), whenMs);
  if (isString && !isPaged) putBytes(entry);
  else if (entryIsDocument(entry)) putText(valuePtr(entry));
  else {
    const compresses = rdbCompresses();
    rdbCompress(false);
    if (isPaged && form == RDB_MODULE_2) putLength(entryOperations(entry).moduleId);
    if (isPaged) pagedSaveHead(valuePtr(entry));
    else encodeAs(entry, form);
    rdbCompress(compresses);
    if (hasTimes) encodeActiveTimes(valuePtr(entry));
  }
}

/** The records of an entry. */
export function coldWrite(space: u32, entry: u32): void {
  const name = entryKey(entry);
  const length = entryKeyLength(entry);
  const whenMs = entryExpires(entry) ? entryWhen(entry) : 0;
  const start = recordBegin();
  putKey(space, name, length);
  coldWriteValue(entry);
  recordEnd(start, KEY_HEAD_BYTES + length, 0);
  if (entryIsPaged(entry)) {
    // Page 0 names the value's owner, so that pages without one can be collected.
    putPageKey(pagedId(valuePtr(entry)), 0, KEY_HEAD_BYTES + length, false);
    putKey(space, name, length);
  }
  if (whenMs != 0) putTime(space, whenMs, name, length);
  const fieldMs = fieldExpiresWhen(entry);
  if (fieldMs != 0) putTime(space, fieldMs, name, length);
}
