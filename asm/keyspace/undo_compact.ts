/**
 * Compaction of the undo log. Between two commands of a script, the only possible rollback
 * is to the start, so the states in between need not be kept. One pass removes:
 *
 * 1. Saved bytes that an earlier record has saved too, or that lie in a new block.
 * 2. Blocks, elements, entries and JSON documents that were created and then discarded.
 *    They are freed, and the record of the discard takes over what the creation replaced.
 *
 * The pass takes time and temporary memory in proportion to the log. If memory runs out, it
 * stops early.
 *
 * A rollback of the compacted log passes through states that never existed. That is safe
 * because an inverse reads a value only as it was created (to free it) or as it was removed
 * (to put it back), and both are exact. The exception is a hash or set with field expiries
 * that moves to another entry: nothing is merged across such a record.
 */
import { bufferData, bufferLength, bufferSetLength } from "../base/buffer";
import { allocBuffer, free, resize, usableSize } from "../base/memory";
import { pageRecordMoved } from "../paged/pool";
import { INTEGER_MAP_BYTES, integerHash, IntegerMap, mapClear, mapGet, mapPut, mapReserve } from "../structures/integer_map";
import { entryIsHash } from "../types/hash/tag";
import { isDocumentTag } from "../types/json/tag";
import { entryIsTimedSet } from "../types/set/tag";
import { valueFree } from "../types/value";
import { ENCODING_LISTPACK, ENCODING_PAGED, entryEncoding, entryIsPaged, entryIsString } from "./entry";
import { entryFreeNow } from "./entry_value";
import {
  UNDO_ADDED,
  UNDO_BYTES,
  UNDO_COPIED,
  UNDO_DEFERRED,
  UNDO_DISCARDED,
  UNDO_ELEMENT_ADDED,
  UNDO_ELEMENT_REMOVED,
  UNDO_ELEMENT_REPLACED,
  UNDO_FIELD_EXPIRY,
  UNDO_FRESH,
  UNDO_GROWN,
  UNDO_INT,
  UNDO_LENGTH,
  UNDO_MOVED,
  UNDO_NOTHING,
  UNDO_PAGE,
  UNDO_RECORD_BYTES,
  UNDO_REMOVED,
  UNDO_REPLACED,
  UNDO_RESHAPED,
  UNDO_VALUE_DEFERRED,
  UNDO_VALUE_FRESH,
  UNDO_WHEN,
  UNDO_WORD,
  undoBarrier,
  undoBegin,
  undoClose,
  undoLog,
  UndoRecord,
} from "./undo";
import { undoRelease } from "./undo_apply";

// The high half of a key of `known`. For an element, it is the address of its dict.
const BLOCK: u32 = 1;
const ENTRY: u32 = 2;
const DOCUMENT: u32 = 3;
const FIELD_EXPIRY: u32 = 4;
/** Plus the kind of a record that restores one field of an entry. */
const ENTRY_FIELD: u32 = 5;

/** What the pass knows about an address: mostly the record that created it. */
const known = changetype<IntegerMap>(memory.data(INTEGER_MAP_BYTES, 4));
/** The bytes that are saved, as bitmaps of 64. */
const saved = changetype<IntegerMap>(memory.data(INTEGER_MAP_BYTES, 4));
/** The 8-byte words of new blocks, as bitmaps of 64. */
const fresh = changetype<IntegerMap>(memory.data(INTEGER_MAP_BYTES, 4));

/** A Bloom filter of the addresses that records discard. It keeps other creations out of `known`. */
let discarded: u32 = 0;
let discardedShift: u32 = 0;
/** The address of the latest record that may refer to the inside of a collection. */
let lastEdit: u32 = 0;

function keyOf(space: u32, address: u32): u64 {
  return <u64>space << 32 | <u64>address;
}

// ------------------------------------------------------------------ creations

/** The address of what a record discards, or 0. */
function discardOf(record: UndoRecord): u32 {
  switch (record.kind) {
    case UNDO_DEFERRED:
    case UNDO_REMOVED:
    case UNDO_REPLACED:
    case UNDO_RESHAPED:
      return record.a;
    case UNDO_ELEMENT_REMOVED:
    case UNDO_VALUE_DEFERRED:
      return record.b;
    case UNDO_ELEMENT_REPLACED:
      return <u32>record.c;
  }
  return 0;
}

function bitOf(address: u32): u32 {
  return integerHash(<u64>address) >> discardedShift;
}

/** Fills `discarded`, with 8 to 16 bits per record; false when out of memory. */
function findDiscards(start: u32, end: u32): bool {
  discardedShift = clz((end - start) / UNDO_RECORD_BYTES) - 3;
  const bytes: u32 = 1 << 29 - discardedShift;
  discarded = allocBuffer(bytes);
  if (discarded == 0) return false;
  memory.fill(discarded, 0, bytes);
  for (let at = start; at < end; at += UNDO_RECORD_BYTES) {
    const bit = bitOf(discardOf(changetype<UndoRecord>(at)));
    store<u8>(discarded + (bit >> 3), <u32>load<u8>(discarded + (bit >> 3)) | 1 << (bit & 7));
  }
  return true;
}

function noteCreation(space: u32, address: u32, record: UndoRecord): void {
  const bit = bitOf(address);
  if ((<u32>load<u8>(discarded + (bit >> 3)) >> (bit & 7) & 1) == 0) return;
  mapPut(known, keyOf(space, address), <u64>changetype<u32>(record));
}

/** The record that created something, or 0. */
function creationOf(space: u32, address: u32): u32 {
  return <u32>mapGet(known, keyOf(space, address));
}

/** Removes the record that created something, and returns the kind that it had. */
function dropCreation(space: u32, address: u32): u8 {
  const creation = changetype<UndoRecord>(<u32>mapPut(known, keyOf(space, address), 0));
  const kind = creation.kind;
  creation.kind = UNDO_NOTHING;
  return kind;
}

/** Removes a record that discards something, with that of its creation; false if there is none. */
function cancel(space: u32, address: u32, record: UndoRecord): bool {
  if (creationOf(space, address) == 0) return false;
  dropCreation(space, address);
  record.kind = UNDO_NOTHING;
  return true;
}

/** Merges the removal or replacement of an element with its creation. */
function mergeElement(record: UndoRecord): void {
  const isRemoval = record.kind == UNDO_ELEMENT_REMOVED;
  const element = discardOf(record);
  const creation = creationOf(record.a, element);
  if (creation == 0) return;
  const original = changetype<UndoRecord>(creation).c;
  if (dropCreation(record.a, element) == UNDO_ELEMENT_ADDED) {
    record.kind = isRemoval ? UNDO_NOTHING : UNDO_ELEMENT_ADDED;
  } else if (isRemoval) record.b = <u32>original;
  else record.c = original;
}

function isWholeString(entry: u32): bool {
  return entryIsString(entry) && !entryIsPaged(entry);
}

/** Merges the removal, replacement or reshaping of an entry with its creation. */
function mergeEntry(record: UndoRecord): void {
  const entry = record.a;
  const creation = creationOf(ENTRY, entry);
  if (creation == 0) return;
  // Records about a collection do not name its entry, so any of them may refer to this one.
  if (!isWholeString(entry) && (entryIsPaged(entry) || lastEdit > creation)) return;
  const isRemoval = record.kind == UNDO_REMOVED;
  if (record.kind == UNDO_RESHAPED) free(entry);
  else entryFreeNow(entry);
  if (dropCreation(ENTRY, entry) == UNDO_ADDED) {
    record.kind = isRemoval ? UNDO_NOTHING : UNDO_ADDED;
    record.a = record.b;
  } else {
    record.kind = isRemoval ? UNDO_REMOVED : UNDO_REPLACED;
    record.a = changetype<UndoRecord>(creation).a;
    // The flag of a removal describes the entry that was freed.
    record.c = 0;
  }
}

/** Whether putting an entry back into its database reads its value. */
function mayHaveFieldExpiries(entry: u32): bool {
  return entryIsHash(entry) ? entryEncoding(entry) != ENCODING_LISTPACK : entryIsTimedSet(entry);
}

function forgetAll(): void {
  mapClear(known);
  mapClear(saved);
  mapClear(fresh);
}

function compactEntry(record: UndoRecord): void {
  if (record.kind != UNDO_ADDED && record.kind != UNDO_MOVED) mergeEntry(record);
  if (record.kind == UNDO_ADDED) noteCreation(ENTRY, record.a, record);
  else if (record.kind == UNDO_REPLACED) noteCreation(ENTRY, record.b, record);
  else if (record.kind == UNDO_RESHAPED || record.kind == UNDO_MOVED) {
    if (mayHaveFieldExpiries(record.a)) forgetAll();
  }
}

// ---------------------------------------------------------------- saved bytes

/** The first bit that the last `cover` found clear, and the one after the last. */
let gapStart: u32 = 0;
let gapEnd: u32 = 0;

/** Whether all bits of a range are set in a map of bitmaps. With `sets`, they are afterwards. */
function cover(map: IntegerMap, space: u32, start: u32, length: u32, sets: bool): bool {
  let wasCovered = true;
  while (length != 0 && (sets || wasCovered)) {
    const bits = min<u32>(length, 64 - (start & 63));
    const mask = u64.MAX_VALUE >> <u64>(64 - bits) << <u64>(start & 63);
    const key = keyOf(space, start >> 6);
    const had = mapGet(map, key);
    const clear = mask & ~had;
    if (clear != 0) {
      if (wasCovered) gapStart = (start & ~63) + <u32>ctz(clear);
      gapEnd = (start & ~63) + 64 - <u32>clz(clear);
      wasCovered = false;
      if (sets) mapPut(map, key, had | mask);
    }
    start += bits;
    length -= bits;
  }
  return wasCovered;
}

/** Makes room for `cover` to set a range; false when out of memory. */
function reserveRange(map: IntegerMap, length: u32): bool {
  return mapReserve(map, (length >> 6) + 2);
}

function isInFreshBlock(address: u32, length: u32): bool {
  return cover(fresh, BLOCK, address >> 3, (address + length + 7 >> 3) - (address >> 3), false);
}

/** Keeps only `length` bytes of those that a record has saved, from an offset on. */
function trim(record: UndoRecord, offset: u32, length: u32): void {
  const block = record.b;
  if (length == load<u32>(block)) return;
  store<u32>(block, length);
  memory.copy(block + 4, block + 4 + offset, length);
  if (record.kind == UNDO_BYTES) record.c += <i64>offset;
  else record.a += offset;
  const smaller = resize(block, 4 + length);
  if (smaller != 0) record.b = smaller;
}

/** Removes a record of saved bytes, or its ends, if they are redundant; false when out of memory. */
function compactBytes(record: UndoRecord): bool {
  const isWord = record.kind == UNDO_WORD;
  const length = isWord ? record.b : load<u32>(record.b);
  const isOfString = record.kind == UNDO_BYTES;
  let isRedundant = isOfString ? creationOf(ENTRY, record.a) != 0 : isInFreshBlock(record.a, length);
  if (!isRedundant) {
    if (!reserveRange(saved, length)) return false;
    // A string's bytes move when it grows, so they are known by entry and offset.
    const start = isOfString ? <u32>record.c : record.a;
    isRedundant = cover(saved, isOfString ? record.a : BLOCK, start, length, true);
    if (!isRedundant && !isWord) trim(record, gapStart - start, gapEnd - gapStart);
  }
  if (!isRedundant) return true;
  if (!isWord) free(record.b);
  record.kind = UNDO_NOTHING;
  return true;
}

/** Keeps the first record of each kind about an entry, and none about a new one. */
function compactEntryField(record: UndoRecord): void {
  if (creationOf(ENTRY, record.a) != 0) record.kind = UNDO_NOTHING;
  else if (record.kind == UNDO_GROWN) return;
  else if (mapPut(known, keyOf(ENTRY_FIELD + <u32>record.kind, record.a), 1) != 0) record.kind = UNDO_NOTHING;
}

/** The index of field expiries keeps the earliest time that it is given. */
function compactFieldExpiry(record: UndoRecord): void {
  const key = keyOf(FIELD_EXPIRY, record.a);
  const earliestMs = <i64>mapGet(known, key);
  if (earliestMs != 0 && earliestMs <= record.c) record.kind = UNDO_NOTHING;
  else mapPut(known, key, <u64>record.c);
}

// ------------------------------------------------------------------- the pass

/** Compacts a record about the inside of a collection; false when out of memory. */
function compactEdit(record: UndoRecord): bool {
  lastEdit = changetype<u32>(record);
  const type = <u32>record.c >> 8;
  const encoding = <u32>record.c & 255;
  switch (record.kind) {
    case UNDO_WORD:
    case UNDO_COPIED:
      return compactBytes(record);
    case UNDO_FRESH: {
      const words = usableSize(record.a) >> 3;
      if (!reserveRange(fresh, words)) return false;
      cover(fresh, BLOCK, record.a >> 3, words, true);
      noteCreation(BLOCK, record.a, record);
      break;
    }
    case UNDO_DEFERRED:
      if (cancel(BLOCK, record.a, record)) free(record.a);
      break;
    case UNDO_ELEMENT_ADDED:
      noteCreation(record.a, record.b, record);
      break;
    case UNDO_ELEMENT_REMOVED:
      mergeElement(record);
      break;
    case UNDO_ELEMENT_REPLACED:
      mergeElement(record);
      noteCreation(record.a, record.b, record);
      break;
    case UNDO_FIELD_EXPIRY:
      compactFieldExpiry(record);
      break;
    case UNDO_VALUE_FRESH:
      if (isDocumentTag(type) && encoding != ENCODING_PAGED) noteCreation(DOCUMENT, record.b, record);
      break;
    case UNDO_VALUE_DEFERRED:
      if (cancel(DOCUMENT, record.b, record)) valueFree(type, encoding, record.b);
      break;
  }
  return true;
}

/** Compacts a record with those before it; false when out of memory. */
function compactRecord(record: UndoRecord): bool {
  if (!mapReserve(known, 1)) return false;
  switch (record.kind) {
    case UNDO_NOTHING:
    case UNDO_DISCARDED:
      return true;
    case UNDO_ADDED:
    case UNDO_REMOVED:
    case UNDO_REPLACED:
    case UNDO_RESHAPED:
    case UNDO_MOVED:
      compactEntry(record);
      return true;
    case UNDO_INT:
    case UNDO_LENGTH:
    case UNDO_GROWN:
    case UNDO_WHEN:
      compactEntryField(record);
      return true;
    case UNDO_BYTES:
      return compactBytes(record);
  }
  return compactEdit(record);
}

/** Closes the gaps that removed records have left, and returns the log's new length. */
function closeGaps(start: u32, end: u32): u32 {
  let length: u32 = 0;
  for (let at = start; at < end; at += UNDO_RECORD_BYTES) {
    const record = changetype<UndoRecord>(at);
    if (record.kind == UNDO_NOTHING) continue;
    if (record.kind == UNDO_PAGE) pageRecordMoved(record.a, at - start + 1, length + 1);
    memory.copy(start + length, at, UNDO_RECORD_BYTES);
    length += UNDO_RECORD_BYTES;
  }
  return length;
}

/** Compacts the open log. No mark may be in use, and no command may be running. */
export function undoCompact(): void {
  const start = bufferData(undoLog);
  const end = start + bufferLength(undoLog);
  if (start == end || !findDiscards(start, end)) return;
  undoClose();
  // This leaves one record per page.
  undoRelease(1);
  lastEdit = 0;
  let at = start;
  while (at < end && compactRecord(changetype<UndoRecord>(at))) at += UNDO_RECORD_BYTES;
  forgetAll();
  free(discarded);
  bufferSetLength(undoLog, closeGaps(start, end));
  undoBarrier();
  undoBegin();
}
