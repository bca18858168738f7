/** Records (record.ts) made of entries, and entries made of records. */
import { alloc, allocBuffer, allocTight, free } from "../base/memory";
import { entryOfStored } from "../keyspace/cold_decode";
import { coldWriteValue } from "../keyspace/cold_value";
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
import { blockRead, blockRenew, blockWrite, HANDLE_BYTES } from "./blocks";
import { isFlat, MARK_BLOCK, MARK_TIMED, payloadOf } from "./record";
import { KEY_BYTES_MAX, MARK_RECORD } from "./state";

/** Whether an entry can become a record. */
export function hasRecordForm(entry: u32): bool {
  return entryKeyLength(entry) <= KEY_BYTES_MAX && !entryIsPaged(entry);
}

/** Writes the record of an entry to `record`, and returns its length; 0 when out of memory. */
export function recordMake(record: u32, entry: u32): u32 {
  const headBytes = entryBody(entry) - entry;
  if (isFlat(entry)) {
    const bytes = headBytes + entryBodyBytes(entry);
    memory.copy(record, entry, bytes);
    entrySetMarks(record, MARK_RECORD);
    return bytes;
  }
  memory.copy(record, entry, headBytes);
  const body = record + headBytes;
  const fieldMs = fieldExpiresWhen(entry);
  entrySetMarks(record, MARK_RECORD | (fieldMs != 0 ? MARK_TIMED : 0));
  store<u32>(body, entryLength(entry));
  store<i64>(body, fieldMs, 8);
  if (entryIsString(entry)) return putPayload(record, valuePtr(entry), load<u32>(entryBody(entry), 4));
  if (entryIsDocument(entry)) return putText(record, jsonText(entry));
  // A snapshot's pending output is in the same buffer.
  if (outFailed()) return 0;
  const start = rdbOutLength();
  coldWriteValue(entry);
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

function putPayload(record: u32, ptr: u32, length: u32): u32 {
  const payload = payloadOf(record);
  store<u32>(entryBody(record), length, 4);
  if (length <= INLINE_VALUE_BYTES_MAX) {
    memory.copy(payload, ptr, length);
    return payload + length - record;
  }
  const handle = allocBuffer(HANDLE_BYTES);
  if (handle == 0) return 0;
  store<u64>(handle, 0);
  if (!blockRenew(handle, length)) {
    free(handle);
    return 0;
  }
  blockWrite(handle, 0, ptr, length);
  store<u32>(payload, handle);
  entrySetMarks(record, entryMarks(record) | MARK_BLOCK);
  return payload + 4 - record;
}

function readPayload(record: u32, to: u32): void {
  const length = load<u32>(entryBody(record), 4);
  if (entryMarks(record) & MARK_BLOCK) blockRead(load<u32>(payloadOf(record)), 0, to, length);
  else memory.copy(to, payloadOf(record), length);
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
  memory.copy(entry, record, bytes);
  entrySetMarks(entry, 0);
  if (isFlat(record)) return entry;
  const length = load<u32>(record + headBytes, 4);
  let value = isDocument ? allocBuffer(length) : alloc(length);
  if (value != 0) readPayload(record, value);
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
  const isInBlock = (entryMarks(record) & MARK_BLOCK) != 0;
  const stored = isInBlock ? allocBuffer(length) : payloadOf(record);
  if (stored == 0) return 0;
  if (isInBlock) readPayload(record, stored);
  const entry = entryOfStored(entryKey(record), entryKeyLength(record), stored, length);
  if (isInBlock) free(stored);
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
