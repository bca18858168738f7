/** Records (record.ts) made of entries, and entries made of records. */
import { alloc, allocBuffer, allocTight, free } from "../base/memory";
import { entryOfStored } from "../keyspace/cold_decode";
import { coldWriteValue } from "../keyspace/cold_value";
import { VALUE_ACCESS, VALUE_HEAD_BYTES } from "../keyspace/stored_layout";
import {
  entryBody,
  entryBodyBytes,
  entryEncoding,
  entryEpoch,
  entryIsPaged,
  entryIsString,
  entryKey,
  entryKeyLength,
  entryLru,
  entryMarks,
  entrySetEpoch,
  entrySetLru,
  entrySetMarks,
  entryType,
  INLINE_VALUE_BYTES_MAX,
  valuePtr,
} from "../keyspace/entry";
import { entryFree, entryLength } from "../keyspace/entry_value";
import { fieldExpiresWhen } from "../keyspace/field_expires";
import { outFailed, outTruncate, rdbOutData, rdbOutLength, rdbOutReset } from "../rdb/out";
import { problem, PROBLEM_MEMORY } from "../rdb/problem";
import { documentOf, jsonText } from "../types/json/json";
import { jsonTextLength, jsonTextOf, jsonTextRead } from "../types/json/rope";
import { entryIsDocument } from "../types/json/tag";
import { valueFree } from "../types/value";
import { blockNew, blockRead, HANDLE_BYTES } from "./blocks";
import { compress, isCompressing, isProbing } from "./learning";
import {
  LABEL_BYTES,
  labelBytes,
  labelRetain,
  memoOf,
  memoStart,
  packed,
  packingTidy,
  unpackAndRemember,
  unpackBlock,
} from "./packing";
import { isFlat, MARK_BLOCK, MARK_PACKED, MARK_TIMED, payloadBytes, payloadOf, recordLabel, storedOf } from "./record";
import { KEY_BYTES_MAX, MARK_RECORD, MARK_UNCHANGED } from "./state";

/** Whether the entry of `recordMake` has only been read since its promotion. */
let isReturning: bool = false;

/** Whether an entry can become a record. */
export function hasRecordForm(entry: u32): bool {
  return entryKeyLength(entry) <= KEY_BYTES_MAX && !entryIsPaged(entry);
}

/** Writes the record of an entry to `record`, and returns its length; 0 when out of memory, or while `isProbing`. */
export function recordMake(record: u32, entry: u32, hash: u64): u32 {
  const headBytes = entryBody(entry) - entry;
  isReturning = (entryMarks(entry) & MARK_UNCHANGED) != 0;
  const isPlain = isFlat(entry) && !isCompressing;
  const copiedBytes = isPlain ? headBytes + entryBodyBytes(entry) : headBytes;
  memory.copy(record, entry, copiedBytes);
  if (isFlat(entry)) {
    entrySetMarks(record, MARK_RECORD);
    return isPlain ? copiedBytes : putPayload(record, entryBody(entry), entryBodyBytes(entry));
  }
  const body = record + headBytes;
  const fieldMs = fieldExpiresWhen(entry);
  entrySetMarks(record, MARK_RECORD | (fieldMs != 0 ? MARK_TIMED : 0));
  store<u32>(body, entryLength(entry));
  store<i64>(body, fieldMs, 8);
  if (isReturning) {
    const memo = memoOf(entry, hash);
    if (changetype<u32>(memo) != 0) return putPayload(record, memoStart(memo), memo.plainBytes);
  }
  if (entryIsString(entry)) return putPayload(record, valuePtr(entry), load<u32>(entryBody(entry), 4));
  if (entryIsDocument(entry)) return putText(record, jsonText(entry));
  // A snapshot's pending output is in the same buffer.
  if (outFailed()) return 0;
  const start = rdbOutLength();
  coldWriteValue(entry);
  // The head of the record has the time of access. Without it, a value that was only read has the same payload.
  if (!outFailed()) memory.fill(rdbOutData() + start + VALUE_ACCESS, 0, VALUE_HEAD_BYTES - VALUE_ACCESS);
  const bytes = outFailed() ? 0 : putPayload(record, rdbOutData() + start, rdbOutLength() - start);
  if (start == 0) rdbOutReset();
  else outTruncate(start);
  return bytes;
}

function putText(record: u32, text: u32): u32 {
  const length = jsonTextLength(text);
  const ptr = allocBuffer(length);
  if (ptr == 0) return 0;
  jsonTextRead(text, 0, length, ptr);
  const bytes = putPayload(record, ptr, length);
  free(ptr);
  return bytes;
}

/** Completes a record whose head is written, and returns its length, or 0. */
function putPayload(record: u32, ptr: u32, length: u32): u32 {
  let at = payloadOf(record);
  if (!isFlat(record)) store<u32>(entryBody(record), length, 4);
  const label = isCompressing ? compress(ptr, length, at - record, isReturning) : 0;
  if (isProbing) return 0;
  if (label != 0) {
    entrySetMarks(record, entryMarks(record) | MARK_PACKED);
    store<u32>(at, label);
    at += LABEL_BYTES;
  }
  const end = label == 0 ? putStored(record, at, ptr, length) : putStored(record, at, packed, labelBytes(label));
  if (isCompressing) packingTidy();
  if (end == 0) return 0;
  if (label != 0) labelRetain(label, length);
  return end - record;
}

/** Writes bytes to `at` or to a block, and returns the end of the record; 0 when out of memory. */
function putStored(record: u32, at: u32, ptr: u32, length: u32): u32 {
  if (length <= INLINE_VALUE_BYTES_MAX) {
    memory.copy(at, ptr, length);
    return at + length;
  }
  const handle = blockNew(HANDLE_BYTES, ptr, length);
  if (handle == 0) return 0;
  store<u32>(at, handle);
  entrySetMarks(record, entryMarks(record) | MARK_BLOCK);
  return at + 4;
}

/** Copies the plain payload; false when out of memory. */
function readPayload(record: u32, to: u32): bool {
  const length = payloadBytes(record);
  const label = recordLabel(record);
  const stored = storedOf(record);
  if (entryMarks(record) & MARK_BLOCK) {
    if (label != 0) return unpackBlock(label, load<u32>(stored), to, length);
    blockRead(load<u32>(stored), 0, to, length);
  } else if (label != 0) unpackAndRemember(label, stored, to, length);
  else memory.copy(to, stored, length);
  return true;
}

/**
 * The entry of a record, in no database; 0 when out of memory. The record keeps its block.
 * The undo log must be suspended.
 */
export function recordEntry(record: u32): u32 {
  const isDocument = entryIsDocument(record);
  if (!entryIsString(record) && !isDocument) return collectionEntry(record);
  const headBytes = entryBody(record) - record;
  const bytes = headBytes + entryBodyBytes(record);
  const entry = allocTight(bytes);
  if (entry == 0) return 0;
  const isPackedInline = isFlat(record) && recordLabel(record) != 0;
  memory.copy(entry, record, isPackedInline ? headBytes : bytes);
  entrySetMarks(entry, 0);
  if (isPackedInline) readPayload(record, entry + headBytes);
  if (isFlat(record)) return entry;
  const length = load<u32>(record + headBytes, 4);
  let value = isDocument ? allocBuffer(length) : alloc(length);
  if (value != 0 && !readPayload(record, value)) {
    free(value);
    value = 0;
  }
  if (value != 0 && isDocument) {
    const ptr = value;
    value = documentOf(jsonTextOf(ptr, length));
    free(ptr);
  }
  if (value == 0) {
    free(entry);
    return 0;
  }
  store<u32>(entry + headBytes, value);
  if (isDocument) store<u32>(entry + headBytes, 0, 4);
  return entry;
}

function collectionEntry(record: u32): u32 {
  const length = load<u32>(entryBody(record), 4);
  const isCopied = (entryMarks(record) & (MARK_BLOCK | MARK_PACKED)) != 0;
  const stored = isCopied ? allocBuffer(length) : payloadOf(record);
  if (stored == 0) return 0;
  if (isCopied && !readPayload(record, stored)) {
    free(stored);
    return 0;
  }
  const entry = entryOfStored(entryKey(record), entryKeyLength(record), stored, length);
  if (isCopied) free(stored);
  if (entry == 0) {
    if (INVARIANTS) if (problem != 0 && problem != PROBLEM_MEMORY) unreachable();
    return 0;
  }
  entrySetLru(entry, entryLru(record));
  entrySetEpoch(entry, entryEpoch(record));
  return entry;
}

/** `entryFree` that frees a large collection at once, too. */
export function entryFreeNow(entry: u32): void {
  if (entryIsString(entry) || entryIsDocument(entry)) return entryFree(entry);
  valueFree(entryType(entry), entryEncoding(entry), valuePtr(entry));
  free(entry);
}
