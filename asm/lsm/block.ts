/**
 * Reads blocks (`block_writer.ts` draws them). A block has passed its checksum
 * when it comes here; still every length is checked, so that a block which is
 * not sound gives CORRUPT and nothing is read outside it.
 *
 * A cursor stands at an entry of a block:
 *
 *   +0 block +4 entriesEnd (addresses)  +8 at: the entry behind the current one
 *   +12 restarts  +16 restartCount  +20 key (buffer)  +24 value  +28 valueLength
 *   +32 deleted  +36 isExact  +37 isIndex  +40 handleEnd
 *
 * It owns the buffer of its key. The block must stay while the cursor is used.
 */
import { alloc, free } from "../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferSetLength,
} from "../base/buffer";
import { bytesCompare, bytesCopy, CACHE_LINE_BYTES, keepLoads } from "../base/bytes";
import { commonPrefix } from "./block_writer";
import {
  LSM_CORRUPT,
  LSM_END,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
} from "./status";
import { varintRead, varintValue } from "./varint";

@unmanaged
export class BlockCursor {
  block: u32;
  entriesEnd: u32;
  at: u32;
  restarts: u32;
  restartCount: u32;
  key: u32;
  value: u32;
  valueLength: u32;
  deleted: u32;
  /** Whether `blockCursorFind` found the key itself. */
  isExact: bool;
  /** Whether the values are handles. The cursor reads each that it passes, and ends with the current one. */
  isIndex: bool;
  /** The end of the block that the last of them names. */
  handleEnd: u32;
}

/** A cursor for the blocks of an index. */
export function indexCursorNew(): u32 {
  const ptr = blockCursorNew();
  if (ptr != 0) changetype<BlockCursor>(ptr).isIndex = true;
  return ptr;
}

export function blockCursorNew(): u32 {
  const ptr = alloc(offsetof<BlockCursor>());
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<BlockCursor>());
  const key = bufferNew();
  if (key == 0) {
    free(ptr);
    return 0;
  }
  changetype<BlockCursor>(ptr).key = key;
  return ptr;
}

export function blockCursorFree(ptr: u32): void {
  if (ptr == 0) return;
  bufferDelete(changetype<BlockCursor>(ptr).key);
  free(ptr);
}

// @ts-ignore: decorator
@inline
export function blockCursorKey(ptr: u32): u32 {
  return bufferData(changetype<BlockCursor>(ptr).key);
}

// @ts-ignore: decorator
@inline
export function blockCursorKeyLength(ptr: u32): u32 {
  return bufferLength(changetype<BlockCursor>(ptr).key);
}

/** Puts the cursor before the first entry; false when the block is not sound. */
export function blockCursorSet(ptr: u32, block: u32, bytes: u32): bool {
  const c = changetype<BlockCursor>(ptr);
  if (bytes < 8) return false;
  const count = load<u32>(block + bytes - 4);
  if (count == 0 || count > (bytes - 4) >> 2) return false;
  c.block = block;
  c.restartCount = count;
  c.restarts = block + bytes - 4 - (count << 2);
  c.entriesEnd = c.restarts;
  c.at = block;
  c.handleEnd = 0;
  bufferSetLength(c.key, 0);
  return true;
}

/**
 * Puts the cursor at the only entry of a block that has not been read, as the index cursor
 * and its last handle describe it. Only SUMMARY_BYTES of the value are there.
 */
export function blockCursorSetSummary(ptr: u32, index: u32): i32 {
  const c = changetype<BlockCursor>(ptr);
  const length = blockCursorKeyLength(index);
  bufferSetLength(c.key, 0);
  if (!bufferReserve(c.key, max<u32>(length, 1))) return LSM_OUT_OF_MEMORY;
  bytesCopy(bufferData(c.key), blockCursorKey(index), length);
  bufferSetLength(c.key, length);
  c.value = handleSummary;
  c.valueLength = handleValueLength;
  c.deleted = 0;
  c.at = c.entriesEnd;
  return LSM_FOUND;
}

/** The head of an entry that `readHead` read last. */
let shared: u32 = 0;
let rest: u32 = 0;
let valueBytes: u32 = 0;

/** Reads the three numbers of an entry; the address of its key, or 0 when not sound. */
// @ts-ignore: decorator
@inline
function readHead(at: u32, end: u32): u32 {
  if (end - at < 4) return readLongHead(at, end);
  // Most heads have one byte for each part of the key, and one or two for the value.
  const head = load<u32>(at);
  if (head & 0x8080 || (head & 0x80800000) == 0x80800000) return readLongHead(at, end);
  const more = head >> 23 & 1;
  shared = head & 0x7f;
  rest = head >> 8 & 0x7f;
  valueBytes = head >> 16 & 0x7f | (head >> 24 << 7) * more;
  const key = at + 3 + more;
  return rest + (valueBytes >> 1) > end - key ? 0 : key;
}

function readLongHead(at: u32, end: u32): u32 {
  at = varintRead(at, end);
  if (at == 0) return 0;
  shared = varintValue;
  at = varintRead(at, end);
  if (at == 0) return 0;
  rest = varintValue;
  at = varintRead(at, end);
  if (at == 0) return 0;
  valueBytes = varintValue;
  const room = end - at;
  if (rest > room || valueBytes >> 1 > room - rest) return 0;
  return at;
}

/** Goes to the next entry. */
export function blockCursorNext(ptr: u32): i32 {
  const c = changetype<BlockCursor>(ptr);
  if (c.at == c.entriesEnd) return LSM_END;
  const key = readHead(c.at, c.entriesEnd);
  if (key == 0) return LSM_CORRUPT;
  const had = bufferLength(c.key);
  if (shared > had) return LSM_CORRUPT;
  if (rest > 0) {
    bufferSetLength(c.key, shared);
    if (!bufferReserve(c.key, rest)) {
      bufferSetLength(c.key, had);
      return LSM_OUT_OF_MEMORY;
    }
    bytesCopy(bufferData(c.key) + shared, key, rest);
  }
  bufferSetLength(c.key, shared + rest);
  c.value = key + rest;
  c.valueLength = valueBytes >> 1;
  c.deleted = valueBytes & 1;
  c.at = c.value + c.valueLength;
  return c.isIndex && !handleRead(c, c.value, c.valueLength) ? LSM_CORRUPT : LSM_FOUND;
}

/**
 * Address of the first entry of the last group whose first key is not above
 * `key`; 0 when the block is not sound.
 */
function findGroup(c: BlockCursor, key: u32, keyLength: u32): u32 {
  let low: u32 = 0;
  let high = c.restartCount;
  // Invariant: the group `low` begins at or below the key, `high` above it.
  while (high - low > 1) {
    const middle = low + high >> 1;
    const offset = load<u32>(c.restarts + (middle << 2));
    if (offset >= c.entriesEnd - c.block) return 0;
    const at = readHead(c.block + offset, c.entriesEnd);
    if (at == 0 || shared != 0) return 0;
    if (bytesCompare(at, rest, key, keyLength) > 0) high = middle;
    else low = middle;
  }
  const offset = load<u32>(c.restarts + (low << 2));
  if (offset >= c.entriesEnd - c.block) return 0;
  return c.block + offset;
}

/** Goes to the first entry at or above a key. */
export function blockCursorSeek(ptr: u32, key: u32, keyLength: u32): i32 {
  const c = changetype<BlockCursor>(ptr);
  const group = findGroup(c, key, keyLength);
  if (group == 0) return LSM_CORRUPT;
  c.at = group;
  c.handleEnd = 0;
  bufferSetLength(c.key, 0);
  while (true) {
    const code = blockCursorNext(ptr);
    if (code != LSM_FOUND) return code;
    if (
      bytesCompare(bufferData(c.key), bufferLength(c.key), key, keyLength) >= 0
    ) return LSM_FOUND;
  }
}

/** Only so many restart points, and bytes of a group, are worth loading ahead. */
const TOUCHED_RESTARTS_MAX: u32 = 24;
const TOUCHED_BYTES_MAX: u32 = 1024;

/**
 * Loads the first byte of each group. WebAssembly has no prefetch instruction, but
 * the CPU overlaps the cache misses of independent loads, unlike those of a search.
 */
function touchGroups(c: BlockCursor): void {
  const last = c.entriesEnd - c.block;
  let sum: u32 = 0;
  for (let i: u32 = 0; i < c.restartCount; i++) {
    sum += load<u8>(c.block + min<u32>(load<u32>(c.restarts + (i << 2)), last));
  }
  keepLoads(sum);
}

/** Loads a byte of each cache line, for the same reason. */
function touchBytes(at: u32, length: u32): void {
  let sum: u32 = 0;
  for (let i = CACHE_LINE_BYTES; i < length; i += CACHE_LINE_BYTES) sum += load<u8>(at + i);
  keepLoads(sum);
}

/**
 * Finds the first entry at or above a key without assembling keys, by tracking
 * how much of `key` the previous entry matched. Only the cursor's `value`,
 * `valueLength`, `deleted` and `isExact` are valid afterwards.
 */
export function blockCursorFind(ptr: u32, key: u32, keyLength: u32): i32 {
  const c = changetype<BlockCursor>(ptr);
  const end = c.entriesEnd;
  if (c.restartCount <= TOUCHED_RESTARTS_MAX) touchGroups(c);
  let at = findGroup(c, key, keyLength);
  if (at == 0) return LSM_CORRUPT;
  const groupBytes = (end - c.block) / c.restartCount;
  if (groupBytes <= TOUCHED_BYTES_MAX) touchBytes(at, min<u32>(groupBytes, end - at));
  let matched: u32 = 0;
  let previousLength: u32 = 0;
  c.handleEnd = 0;
  while (at != end) {
    const suffix = readHead(at, end);
    if (suffix == 0 || shared > previousLength) return LSM_CORRUPT;
    if (c.isIndex && !handleRead(c, suffix + rest, valueBytes >> 1)) return LSM_CORRUPT;
    previousLength = shared + rest;
    // An entry that shares more has the byte that put the previous one below the key.
    if (shared <= matched) {
      const common = commonPrefix(suffix, rest, key + shared, keyLength - shared);
      matched = shared + common;
      if (
        matched == keyLength ||
        common < rest && load<u8>(suffix + common) > load<u8>(key + matched)
      ) {
        c.isExact = matched == keyLength && common == rest;
        c.value = suffix + rest;
        c.valueLength = valueBytes >> 1;
        c.deleted = valueBytes & 1;
        return LSM_FOUND;
      }
    }
    at = suffix + rest + (valueBytes >> 1);
  }
  return LSM_END;
}

/** The handle that `handleRead` read last: where a block is, and its stored bytes. */
export let handleOffset: u32 = 0;
export let handleStored: u32 = 0;
/** Address of the start of the block's only value, if the handle has a summary; else 0. */
export let handleSummary: u32 = 0;
/** With a summary: the length of that value. */
export let handleValueLength: u32 = 0;

/** Bytes of a value that a summary repeats. */
export const SUMMARY_BYTES: u32 = 32;

/** Reads the value of an index entry; false when it is not sound. An offset of 0 stands for the end of the block before. */
function handleRead(c: BlockCursor, ptr: u32, length: u32): bool {
  const end = ptr + length;
  const at = varintRead(ptr, end);
  if (at == 0) return false;
  handleOffset = varintValue == 0 ? c.handleEnd : varintValue;
  const rest = varintRead(at, end);
  if (rest == 0) return false;
  handleStored = varintValue;
  c.handleEnd = handleOffset + handleStored;
  handleSummary = 0;
  if (rest == end) return true;
  handleSummary = varintRead(rest, end);
  handleValueLength = varintValue;
  return handleSummary != 0 && end - handleSummary == SUMMARY_BYTES &&
    handleValueLength >= SUMMARY_BYTES;
}

/** Whether the last handle ends before `offset`, as it must before the block that holds it. */
export function handleIsBefore(offset: u32): bool {
  return <u64>handleOffset + handleStored <= offset;
}
