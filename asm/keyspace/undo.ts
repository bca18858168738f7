/**
 * The undo log. While it is open, each primitive that changes data records the
 * inverse of what it did, in O(change); blocks that would be freed are kept
 * until commit. Rolling back applies the inverses in reverse order, so every
 * pointer in a record is valid again when its turn comes.
 *
 *   record, 24 bytes
 *   +0 u8 kind  +4 u32 db  +8 u32 a  +12 u32 b  +16 i64 c
 *
 * Levels nest by marks: `undoMark()` gives the place to roll back to. Rolling
 * back to a mark leaves the log open, rolling back to 0 takes everything back
 * and closes it.
 *
 * Here records are made; undo_apply.ts applies them, and undo_compact.ts removes
 * those that a long script has made redundant.
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferTake,
} from "../base/buffer";
import { alloc, free, resize } from "../base/memory";

export const UNDO_ADDED: u8 = 1;
/** `c` is 1 if the LSM store has all of the entry `a`. */
export const UNDO_REMOVED: u8 = 2;
export const UNDO_REPLACED: u8 = 3;
export const UNDO_RESHAPED: u8 = 4;
export const UNDO_INT: u8 = 5;
export const UNDO_LENGTH: u8 = 6;
export const UNDO_BYTES: u8 = 7;
export const UNDO_WHEN: u8 = 8;
export const UNDO_FLUSHED: u8 = 9;
export const UNDO_SWAPPED: u8 = 10;
export const UNDO_MOVED: u8 = 12;
export const UNDO_GROWN: u8 = 13;
/** `b` bytes at address `a` were `c`. */
export const UNDO_WORD: u8 = 14;
/** The block `b` (u32 length, bytes) holds what was at address `a`. */
export const UNDO_COPIED: u8 = 15;
/** The block `a` is new. */
export const UNDO_FRESH: u8 = 16;
/** The block `a` is to be freed when the log is committed. */
export const UNDO_DEFERRED: u8 = 17;
export const UNDO_ELEMENT_ADDED: u8 = 18;
export const UNDO_ELEMENT_REMOVED: u8 = 19;
export const UNDO_ELEMENT_REPLACED: u8 = 20;
/** The value `b` of type and encoding `c` is new. */
export const UNDO_VALUE_FRESH: u8 = 21;
/** The value `b` of type and encoding `c` is to be freed at commit. */
export const UNDO_VALUE_DEFERRED: u8 = 22;

/** The hash `a` has a field that expires at `c` again. */
export const UNDO_FIELD_EXPIRY: u8 = 23;
/** The keys named in the `b` bytes of the block `a` were in the LSM store only (undo_names.ts). */
export const UNDO_DISCARDED: u8 = 25;
/** The frame `a` of a page had the before-image `b` (paged/pool.ts). */
export const UNDO_PAGE: u8 = 26;
/** A record that is no longer needed. */
export const UNDO_NOTHING: u8 = 27;

export const UNDO_RECORD_BYTES: u32 = 24;

/** A record, as drawn above. */
@unmanaged
export class UndoRecord {
  kind: u8;
  db: u32;
  a: u32;
  b: u32;
  c: i64;
}

/** The buffer of the records, for undo_apply.ts. */
export let undoLog: u32 = 0;
export let undoOpen: bool = false;

export function undoInit(): bool {
  undoLog = bufferNew();
  return undoLog != 0;
}

export function undoBegin(): void {
  undoOpen = true;
}

/** For undo_apply.ts: the log is being applied, which is recorded nowhere. */
export function undoClose(): void {
  undoOpen = false;
}

export function undoIsOpen(): bool {
  return undoOpen;
}

/** The highest place that a rollback may go to. A page needs one before-image after it. */
export let undoLatestMark: u32 = 1;

/** For undo_apply.ts: no later mark is in use. */
export function undoSetLatestMark(mark: u32): void {
  undoLatestMark = mark;
  barrier = min<u32>(barrier, undoPlace());
}

/** Changes do not rely on records before this place, even if no mark is as late. */
let barrier: u32 = 1;

/** Makes a rollback pass through the present state of every collection. */
export function undoBarrier(): void {
  barrier = undoPlace();
}

/** The place of the next record; never 0. */
// @ts-ignore: decorator
@inline
export function undoPlace(): u32 {
  return bufferLength(undoLog) + 1;
}

/** The place to roll back to; never 0. */
export function undoMark(): u32 {
  undoLatestMark = undoPlace();
  return undoLatestMark;
}

/** Makes sure the next records fit; call before changing anything. */
export function undoReserve(records: u32): bool {
  return !undoOpen || bufferReserve(undoLog, records * UNDO_RECORD_BYTES);
}

/** Adds a record; `undoReserve` must have succeeded. */
export function undoRecord(kind: u8, db: u32, a: u32, b: u32, c: i64): void {
  const at = bufferTake(undoLog, UNDO_RECORD_BYTES);
  store<u8>(at, kind);
  store<u32>(at, db, 4);
  store<u32>(at, a, 8);
  store<u32>(at, b, 12);
  store<i64>(at, c, 16);
  // The inverse of these reads the value's field expiries.
  if (kind == UNDO_RESHAPED || kind == UNDO_MOVED) undoBarrier();
}

const RECENT_BITS: u32 = 8;
/** A direct-mapped cache of the places of UNDO_FRESH and UNDO_COPIED records, by address. It may be stale. */
const recent: u32 = <u32>memory.data(4 << RECENT_BITS, 4);

function recentSlot(address: u32): u32 {
  return recent + (address * 0x9e3779b1 >> 32 - RECENT_BITS << 2);
}

/** Adds a record about an address that `findRecent` may find. */
function recordRecent(kind: u8, address: u32, b: u32): void {
  store<u32>(recentSlot(address), undoPlace());
  undoRecord(kind, 0, address, b, 0);
}

/** A record of a kind about an address that every possible rollback will apply; 0 if none is known. */
function findRecent(kind: u8, address: u32): u32 {
  const place = load<u32>(recentSlot(address));
  if (place < max<u32>(undoLatestMark, barrier) || place >= undoPlace()) return 0;
  const at = bufferData(undoLog) + place - 1;
  const record = changetype<UndoRecord>(at);
  return record.kind == kind && record.a == address ? at : 0;
}

/**
 * Closes the log for a while, so that a value nobody can see yet is built
 * without records; returns what `undoResume` wants. Whoever puts the value in
 * place records it as a whole.
 */
export function undoSuspend(): bool {
  const wasOpen = undoOpen;
  undoOpen = false;
  return wasOpen;
}

export function undoResume(wasOpen: bool): void {
  undoOpen = wasOpen;
}

// -------------------------------------------------- memory of collections
//
// Collections change through these, and so need no records of their own. Each
// takes a record: `undoReserve` must have succeeded.

// @ts-ignore: decorator
@inline
export function put8(address: u32, value: u32): void {
  if (undoOpen) undoRecord(UNDO_WORD, 0, address, 1, <i64>load<u8>(address));
  store<u8>(address, <u8>value);
}

// @ts-ignore: decorator
@inline
export function put16(address: u32, value: u32): void {
  if (undoOpen) undoRecord(UNDO_WORD, 0, address, 2, <i64>load<u16>(address));
  store<u16>(address, <u16>value);
}

// @ts-ignore: decorator
@inline
export function put32(address: u32, value: u32): void {
  if (undoOpen) undoRecord(UNDO_WORD, 0, address, 4, <i64>load<u32>(address));
  store<u32>(address, value);
}

// @ts-ignore: decorator
@inline
export function put64(address: u32, value: u64): void {
  if (undoOpen) undoRecord(UNDO_WORD, 0, address, 8, load<i64>(address));
  store<u64>(address, value);
}

/** Records that `undoHasWord` looks at: more than the words that one change of a paged value logs. */
const RECENT_RECORDS: u32 = 12;

/** Whether one of the last records, after the latest mark, has the word at an address. */
export function undoHasWord(address: u32): bool {
  let end = bufferLength(undoLog);
  for (let i: u32 = 0; i < RECENT_RECORDS && end >= undoLatestMark; i++) {
    end -= UNDO_RECORD_BYTES;
    const at = bufferData(undoLog) + end;
    if (load<u8>(at) == UNDO_WORD && load<u32>(at, 8) == address) return true;
  }
  return false;
}

/** Remembers the bytes at `address`, about to be changed; false when out of memory. */
export function undoBytes(address: u32, length: u32): bool {
  if (!undoOpen || length == 0 || undoIsFresh(address)) return true;
  const earlier = findRecent(UNDO_COPIED, address);
  if (earlier != 0 && load<u32>(changetype<UndoRecord>(earlier).b) >= length) return true;
  const saved = alloc(4 + length);
  if (saved == 0) return false;
  store<u32>(saved, length);
  memory.copy(saved + 4, address, length);
  recordRecent(UNDO_COPIED, address, saved);
  return true;
}

/** Copies bytes over others; false when out of memory, nothing changed. */
export function putBytes(address: u32, from: u32, length: u32): bool {
  if (!undoBytes(address, length)) return false;
  memory.copy(address, from, length);
  return true;
}

/** A block that rolling back frees; 0 when out of memory. */
export function undoAlloc(bytes: u32): u32 {
  const block = alloc(bytes);
  if (undoOpen && block != 0) recordRecent(UNDO_FRESH, block, 0);
  return block;
}

/** Whether every possible rollback is known to free a block, which may then be changed in place. */
export function undoIsFresh(block: u32): bool {
  return findRecent(UNDO_FRESH, block) != 0;
}

/**
 * `resize` of a block that no record points into. While the log is open, `undoIsFresh` must
 * hold for it, and still does afterwards.
 */
export function undoResize(block: u32, bytes: u32): u32 {
  const resized = resize(block, bytes);
  if (!undoOpen || resized == 0 || resized == block) return resized;
  const at = findRecent(UNDO_FRESH, block);
  if (at == 0) unreachable();
  changetype<UndoRecord>(at).a = resized;
  store<u32>(recentSlot(resized), at - bufferData(undoLog) + 1);
  return resized;
}

/** Frees a block; while the log is open, only when it is committed. */
export function undoFree(block: u32): void {
  if (block == 0) return;
  if (undoOpen) undoRecord(UNDO_DEFERRED, 0, block, 0, 0);
  else free(block);
}

/**
 * A value built while the log was suspended is in place now: rolling back frees
 * it whole.
 */
export function undoValueFresh(type: u32, encoding: u32, ptr: u32): void {
  if (!undoOpen) return;
  undoRecord(UNDO_VALUE_FRESH, 0, 0, ptr, <i64>(type << 8 | encoding));
}

/**
 * Has a value freed whole when the log is committed; false if no log is open:
 * the caller frees it then.
 */
export function undoValueDefer(type: u32, encoding: u32, ptr: u32): bool {
  if (!undoOpen) return false;
  undoRecord(UNDO_VALUE_DEFERRED, 0, 0, ptr, <i64>(type << 8 | encoding));
  return true;
}
