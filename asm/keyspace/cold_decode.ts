/** Entries of values in the form of the LSM store (cold_value.ts). */
import { alloc, free } from "../base/memory";
import { pagedLoadHead, pagedUnload, pagingResume, pagingSuspend } from "../paged/value";
import { decodedEntry, decodeValue } from "../rdb/decode";
import { inputBegin, inputEnd, inputPause, inputResume } from "../rdb/input";
import { RDB_MODULE_2, RDB_STRING } from "../rdb/layout";
import { PROBLEM_LENGTH, problemNote, problemReset } from "../rdb/problem";
import { readActiveTimes } from "../types/stream/rdb_consumer_times";
import { NO_TYPE } from "../types/table";
import { valueFree } from "../types/value";
import { MODULE_ID_BYTES, storedType } from "./cold_value";
import { VALUE_EXPIRES, VALUE_HEAD_BYTES, VALUE_PAGED, VALUE_TIMES } from "./stored_layout";
import {
  ENCODING_INT,
  ENCODING_PAGED,
  ENTRY_EXPIRES,
  ENTRY_INLINE,
  entryBody,
  entryNew,
  entrySetWhen,
  INLINE_VALUE_BYTES_MAX,
  entryShape,
  STRING_TAG,
  valuePtr,
} from "./entry";

/**
 * An entry, which belongs to no database, of a value as the store has it that is no
 * document; 0 if that cannot be.
 */
export function entryOfStored(
  key: u32,
  length: u32,
  stored: u32,
  bytes: u32,
): u32 {
  const type = <u32>load<u8>(stored);
  const flags = <u32>load<u8>(stored, 1);
  const expires = (flags & VALUE_EXPIRES) != 0;
  const head = VALUE_HEAD_BYTES + (expires ? 8 : 0);
  const value = stored + head;
  const valueLength = bytes - head;
  const idBytes: u32 = type == RDB_MODULE_2 ? min<u32>(MODULE_ID_BYTES, valueLength) : 0;
  const entry = flags & VALUE_PAGED
    ? pagedEntry(storedType(stored), key, length, value + idBytes, valueLength - idBytes, expires)
    : type == RDB_STRING
    ? textEntry(key, length, value, valueLength, flags >> 4, expires)
    : collectionEntry(type, key, length, value, valueLength, flags);
  if (entry != 0 && expires) {
    entrySetWhen(entry, load<i64>(stored, VALUE_HEAD_BYTES));
  }
  return entry;
}

function textEntry(
  key: u32,
  length: u32,
  value: u32,
  valueLength: u32,
  encoding: u32,
  expires: bool,
): u32 {
  const isInt = encoding == ENCODING_INT;
  const isInline = !isInt && valueLength <= INLINE_VALUE_BYTES_MAX;
  const entry = entryNew(
    key,
    length,
    STRING_TAG | encoding << 4,
    (isInline ? ENTRY_INLINE : 0) | (expires ? ENTRY_EXPIRES : 0),
    isInline ? valueLength : 8,
  );
  if (entry == 0) return 0;
  const body = entryBody(entry);
  if (isInline || isInt) {
    memory.copy(body, value, valueLength);
    return entry;
  }
  const data = alloc(valueLength);
  if (data == 0) {
    free(entry);
    return 0;
  }
  memory.copy(data, value, valueLength);
  store<u32>(body, data);
  store<u32>(body, valueLength, 4);
  return entry;
}

function pagedEntry(
  tag: i32,
  key: u32,
  length: u32,
  value: u32,
  valueLength: u32,
  expires: bool,
): u32 {
  problemReset();
  if (tag == NO_TYPE) problemNote(PROBLEM_LENGTH);
  const place = inputPause();
  inputBegin(value, valueLength);
  const paged = pagedLoadHead(<u32>tag);
  inputEnd();
  inputResume(place);
  if (paged == 0) return 0;
  const entry = entryNew(key, length, entryShape(<u32>tag, ENCODING_PAGED), expires ? ENTRY_EXPIRES : 0, 8);
  if (entry == 0) {
    pagedUnload(paged);
    valueFree(<u32>tag, ENCODING_PAGED, paged);
  } else store<u64>(entryBody(entry), <u64>paged);
  return entry;
}

function collectionEntry(
  type: u32,
  key: u32,
  length: u32,
  value: u32,
  valueLength: u32,
  flags: u32,
): u32 {
  problemReset();
  const place = inputPause();
  inputBegin(value, valueLength);
  const expires = (flags & VALUE_EXPIRES) != 0;
  // The entry arrives clean, so no checkpoint would write the head of a new paged value.
  const pagingBytes = pagingSuspend();
  const entry = decodeValue(type) ? decodedEntry(key, length, expires) : 0;
  pagingResume(pagingBytes);
  if (entry != 0 && (flags & VALUE_TIMES) != 0) readActiveTimes(valuePtr(entry));
  inputEnd();
  inputResume(place);
  return entry;
}
