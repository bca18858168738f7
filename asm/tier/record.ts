/**
 * A record: a key with its value as the second tier has it. It begins as the entry does
 * (keyspace/entry.ts), up to the end of the key, so whatever reads only those parts takes
 * either. The record of an integer or of an inline string is a copy of the whole entry.
 * The value part of all others is
 *
 *   u32 length of the value, as `entryLength`   u32 bytes of the payload
 *   [8 bytes]    with MARK_TIMED: i64 next expiry of a field
 *   the payload, or with MARK_BLOCK the u32 address of the handle of its block
 *
 * The payload is a string's bytes, a document's text, or a collection in the form of the
 * LSM store (keyspace/cold_value.ts).
 *
 * With MARK_PACKED, a payload or an inline string is compressed, and its label (packing.ts)
 * comes before its bytes or the address of its handle. All other lengths are those of the
 * plain value, so nothing that is reported of a key depends on how well it compresses.
 */
import { free } from "../base/memory";
import {
  entryBody,
  entryBodyBytes,
  entryExpires,
  entryIsString,
  entryKey,
  entryKeyLength,
  entryMarks,
  entryWhen,
  INLINE_VALUE_BYTES_MAX,
} from "../keyspace/entry";
import { entryLength, isLongString } from "../keyspace/entry_value";
import { keyHash } from "../keyspace/key_hash";
import { blockFree } from "./blocks";
import { LABEL_BYTES, labelRelease } from "./packing";
import { MARK_RECORD, tierOn } from "./state";

export const MARK_TIMED: u32 = 0x2000;
export const MARK_BLOCK: u32 = 0x1000;
export const MARK_PACKED: u32 = 0x0800;

/** Whether this is a record, and not an entry of the first tier. */
// @ts-ignore: decorator
@inline
export function isRecord(entry: u32): bool {
  return tierOn && (entryMarks(entry) & MARK_RECORD) != 0;
}

/** Whether the entry, or its record, is one block without pointers. */
// @ts-ignore: decorator
@inline
export function isFlat(entry: u32): bool {
  return entryIsString(entry) && !isLongString(entry);
}

// @ts-ignore: decorator
@inline
export function recordHash(record: u32): u64 {
  return keyHash(entryKey(record), entryKeyLength(record));
}

/** Whether fields or members of the value expire. */
// @ts-ignore: decorator
@inline
export function recordIsTimed(record: u32): bool {
  return (entryMarks(record) & MARK_TIMED) != 0;
}

/** When the key or a part of its value expires next; `i64.MAX_VALUE` for never. */
export function recordDue(record: u32): i64 {
  const whenMs = entryExpires(record) ? entryWhen(record) : i64.MAX_VALUE;
  return recordIsTimed(record) ? min<i64>(whenMs, load<i64>(entryBody(record), 8)) : whenMs;
}

/** `entryLength` of the value. */
export function recordValueLength(record: u32): u32 {
  return isFlat(record) ? entryLength(record) : load<u32>(entryBody(record));
}

/** The plain bytes of the payload, or of a flat record's value. */
export function payloadBytes(record: u32): u32 {
  return isFlat(record) ? entryBodyBytes(record) : load<u32>(entryBody(record), 4);
}

/** The plain bytes of a payload that has a block of its own; 0 for any other. */
export function recordBlockBytes(record: u32): u32 {
  return entryMarks(record) & MARK_BLOCK ? payloadBytes(record) : 0;
}

/** Where the payload or a flat record's value begins, with its label if it has one. */
export function payloadOf(record: u32): u32 {
  return entryBody(record) + (isFlat(record) ? 0 : recordIsTimed(record) ? 16 : 8);
}

/** The label of a compressed payload; 0 for any other. */
// @ts-ignore: decorator
@inline
export function recordLabel(record: u32): u32 {
  return entryMarks(record) & MARK_PACKED ? load<u32>(payloadOf(record)) : 0;
}

/** Where the stored bytes of the payload are, or the address of their handle. */
export function storedOf(record: u32): u32 {
  return payloadOf(record) + (entryMarks(record) & MARK_PACKED ? LABEL_BYTES : 0);
}

/** The bytes that a record and its block take without compression. */
export function recordPlainBytes(record: u32): u32 {
  const bytes = payloadBytes(record);
  return payloadOf(record) - record + bytes + (bytes > INLINE_VALUE_BYTES_MAX ? 4 : 0);
}

/** Releases the label and frees the block that a record may have. */
export function recordFree(record: u32): void {
  if (entryMarks(record) & MARK_PACKED) labelRelease(recordLabel(record), payloadBytes(record));
  if ((entryMarks(record) & MARK_BLOCK) == 0) return;
  const handle = load<u32>(storedOf(record));
  blockFree(handle);
  free(handle);
}
