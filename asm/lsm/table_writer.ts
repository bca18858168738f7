/**
 * Writes a table: entries in, bytes of the file out. The host takes the bytes
 * from the buffer when there are enough, and when the table is finished.
 *
 *   table   data blocks | filter partitions | fingerprint partitions |
 *           index partitions | top-level index | properties | footer
 *   index partition  a block: a key at or above all of a data block and below
 *           all of the next -> varint offset, varint stored bytes, [summary].
 *           The offset is 0 between restart points: the block follows the one before
 *   summary of a block with one large value, whose key is then the index's:
 *           varint value bytes, the first SUMMARY_BYTES of the value
 *   top-level index  a block: the last key of a partition -> the same of it
 *   properties  PROPERTIES_BYTES fixed, then the first key and the last key:
 *           u32 table number, u32 drops applied, u64 epoch from, u64 epoch to,
 *           u64 entries, u64 tombstones, u64 key bytes, u64 value bytes,
 *           u32 data blocks, u32 first key bytes, u32 last key bytes,
 *           u32 fingerprint partitions
 *   footer  FOOTER_BYTES: u32 filter offset, u32 filter stored bytes, the same
 *           of top-level index and properties, u32 table number, u32 format
 *           version, u32 filter probes, u32 crc32c of what is before, u64 magic
 *
 * Each part but the footer is stored as `stored.ts` draws it. Everything is
 * little-endian. docs/internals/formats/lsm.md says the same.
 */
import { alloc, free } from "../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferFree,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferSetLength,
  bufferTake,
} from "../base/buffer";
import { bytesCompare, bytesCopy } from "../base/bytes";
import { crc32c } from "../base/crc32c";
import {
  BlockCursor,
  blockCursorFree,
  blockCursorKey,
  blockCursorKeyLength,
  blockCursorNew,
  blockCursorNext,
  blockCursorSet,
  SUMMARY_BYTES,
} from "./block";
import {
  BlockWriter,
  blockWriterAdd,
  blockWriterBytes,
  blockWriterFinish,
  blockWriterFree,
  blockWriterNew,
  blockWriterReset,
  blockWriteSingle,
  commonPrefix,
  SINGLE_BLOCK_OVERHEAD_BYTES,
} from "./block_writer";
import {
  FILTER_HEADER_BYTES,
  FILTER_SEED,
  filterBuild,
  filterBytes,
  filterProbes,
  PARTITION_BYTES,
} from "./filter";
import { fingerprintOf, fingerprintPartitions, fingerprintsBuild, hasFingerprint, NOTE_BYTES } from "./fingerprints";
import {
  LSM_DISORDER,
  LSM_END,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
  LSM_TOO_LARGE,
} from "./status";
import { COMPRESS_BYTES_MAX, storedAppend, TRAILER_BYTES } from "./stored";
import { varintRead, varintWrite } from "./varint";
import { xxh64 } from "../base/xxh64";

export const FORMAT_VERSION: u32 = 3;
/** "AiKvLSM" and the kind of file, as bytes. */
export const TABLE_MAGIC: u64 = 0x544d534c764b6941;
export const FOOTER_BYTES: u32 = 48;
export const PROPERTIES_BYTES: u32 = 72;

const DATA_RESTART_INTERVAL: u32 = 16;
const INDEX_RESTART_INTERVAL: u32 = 16;
const TOP_LEVEL_RESTART_INTERVAL: u32 = 1;
/** With the cache's header, an index partition fits in 1 KiB. */
const INDEX_PARTITION_BYTES: u32 = 992;
/** So that long keys do not all reach the top level. */
const INDEX_PARTITION_ENTRIES_MIN: u32 = 4;
/** Key and value of an entry; larger ones would not leave room for offsets of 32 bits. */
export const ENTRY_BYTES_MAX: u32 = 1 << 30;
/** A table ends before this even if asked to go on. */
const TABLE_BYTES_MAX: u32 = 0x60000000;
const PER_ENTRY_BYTES: u32 = 16;
/** An entry is small up to the size of a block, shifted right by this. */
const SMALL_SHIFT: u32 = 4;
/** An entry gets a summary if its value is larger than this, and its key at most that long. */
const SUMMARIZED_VALUE_BYTES: u32 = 16 << 10;
const SUMMARIZED_KEY_BYTES_MAX: u32 = 1024;
/** After so many data blocks that do not compress, one in each period is tried, and all large ones. */
const PLAIN_BLOCKS_TRIED: u32 = 16;
const SAMPLE_PERIOD: u32 = 16;

@unmanaged
class TableWriter {
  number: u32;
  blockBytes: u32;
  /** The limit of the present block for small entries with the next keys. After a large one, as a leaf before its deltas, it is higher. */
  followerBytes: u32;
  compress: bool;
  bitsPerKey: u32;
  data: u32;
  /** The entries of all index partitions, which are cut when the table is finished. */
  index: u32;
  /** Bytes of the file that have not been taken. */
  out: u32;
  /** Bytes of the file, those taken included. */
  fileBytes: u32;
  /** u64 each. */
  hashes: u32;
  /** The notes of fingerprints.ts. */
  notes: u32;
  firstKey: u32;
  lastKey: u32;
  /** The last data block, which is not in the index yet; stored bytes 0 is none. */
  pendingOffset: u32;
  pendingStored: u32;
  /** The summary of the last entry; empty if it has none. */
  summary: u32;
  blocks: u32;
  /** The last data blocks, so many in a row, have not been compressed. */
  plainBlocks: u32;
  /** Of the fingerprints; 0 leaves them out. */
  seed: u64;
  entries: u64;
  tombstones: u64;
  keyBytes: u64;
  valueBytes: u64;
  indexOffset: u32;
  indexStored: u32;
  filterOffset: u32;
  filterStored: u32;
}

/**
 * A writer of table `number`, or 0 when out of memory. A block is usually ended before
 * it is larger than `blockBytes`; `bitsPerKey` of 0 leaves the filter out.
 */
export function tableWriterNew(
  number: u32,
  blockBytes: u32,
  compress: bool,
  bitsPerKey: u32,
  seed: u64,
): u32 {
  const ptr = alloc(offsetof<TableWriter>());
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<TableWriter>());
  const w = changetype<TableWriter>(ptr);
  w.number = number;
  w.blockBytes = blockBytes;
  w.compress = compress;
  w.bitsPerKey = bitsPerKey;
  w.seed = seed;
  w.data = blockWriterNew(DATA_RESTART_INTERVAL);
  w.index = blockWriterNew(INDEX_RESTART_INTERVAL);
  w.out = bufferNew();
  w.hashes = bufferNew();
  w.notes = bufferNew();
  w.firstKey = bufferNew();
  w.lastKey = bufferNew();
  w.summary = bufferNew();
  if (
    w.data == 0 || w.index == 0 || w.out == 0 || w.hashes == 0 || w.notes == 0 ||
    w.firstKey == 0 || w.lastKey == 0 || w.summary == 0
  ) {
    tableWriterFree(ptr);
    return 0;
  }
  return ptr;
}

export function tableWriterFree(ptr: u32): void {
  const w = changetype<TableWriter>(ptr);
  blockWriterFree(w.data);
  blockWriterFree(w.index);
  bufferDelete(w.out);
  bufferDelete(w.hashes);
  bufferDelete(w.notes);
  bufferDelete(w.firstKey);
  bufferDelete(w.lastKey);
  bufferDelete(w.summary);
  free(ptr);
}

/** Adds an entry: FOUND, or why not. After OUT_OF_MEMORY the writer can only be freed. */
export function tableWriterAdd(
  ptr: u32,
  key: u32,
  keyLength: u32,
  value: u32,
  valueLength: u32,
  deleted: bool,
): i32 {
  const w = changetype<TableWriter>(ptr);
  if (
    keyLength > ENTRY_BYTES_MAX || valueLength > ENTRY_BYTES_MAX - keyLength
  ) return LSM_TOO_LARGE;
  const last = bufferData(w.lastKey);
  const lastLength = bufferLength(w.lastKey);
  if (w.entries == 0) {
    if (!copyTo(w.firstKey, key, keyLength)) return LSM_OUT_OF_MEMORY;
  } else if (bytesCompare(last, lastLength, key, keyLength) >= 0) {
    return LSM_DISORDER;
  }
  const more = keyLength + valueLength + PER_ENTRY_BYTES;
  const isFollower = more <= w.blockBytes >> SMALL_SHIFT && keyLength == lastLength &&
    commonPrefix(last, lastLength, key, keyLength) == keyLength - 1;
  if (
    changetype<BlockWriter>(w.data).count != 0 &&
    blockWriterBytes(w.data) + more > (isFollower ? w.followerBytes : w.blockBytes) && !endBlock(w)
  ) return LSM_OUT_OF_MEMORY;
  if (changetype<BlockWriter>(w.data).count == 0) {
    const keepsFollowers = more > w.blockBytes >> 1 && valueLength <= SUMMARIZED_VALUE_BYTES;
    w.followerBytes = keepsFollowers ? more + (w.blockBytes >> 1) : w.blockBytes;
  }
  if (w.pendingStored != 0 && !indexPending(w, key, keyLength)) {
    return LSM_OUT_OF_MEMORY;
  }
  const isAdded = valueLength > max<u32>(w.blockBytes, COMPRESS_BYTES_MAX)
    ? storeHuge(w, key, keyLength, value, valueLength)
    : blockWriterAdd(w.data, key, keyLength, value, valueLength, deleted);
  if (
    !isAdded || !copyTo(w.lastKey, key, keyLength) ||
    !summarize(w, keyLength, value, valueLength)
  ) return LSM_OUT_OF_MEMORY;
  if (w.bitsPerKey != 0) {
    if (!bufferReserve(w.hashes, 8)) return LSM_OUT_OF_MEMORY;
    const hash = xxh64(key, keyLength, FILTER_SEED);
    store<u64>(bufferTake(w.hashes, 8), hash);
    if (w.seed != 0 && !deleted && hasFingerprint(key, keyLength, value, valueLength)) {
      if (!bufferReserve(w.notes, NOTE_BYTES)) return LSM_OUT_OF_MEMORY;
      const note = bufferTake(w.notes, NOTE_BYTES);
      store<u64>(note, hash);
      store<u64>(note, fingerprintOf(w.seed, key, keyLength), 8);
    }
  }
  w.entries++;
  if (deleted) w.tombstones++;
  w.keyBytes += keyLength;
  w.valueBytes += valueLength;
  return LSM_FOUND;
}

/** Notes the summary of an entry, if it is large and therefore alone in its block. */
function summarize(w: TableWriter, keyLength: u32, value: u32, valueLength: u32): bool {
  bufferSetLength(w.summary, 0);
  if (
    valueLength <= max<u32>(w.blockBytes, SUMMARIZED_VALUE_BYTES) ||
    keyLength > SUMMARIZED_KEY_BYTES_MAX
  ) return true;
  if (changetype<BlockWriter>(w.data).count > 1) unreachable();
  if (!bufferReserve(w.summary, PER_ENTRY_BYTES + SUMMARY_BYTES)) return false;
  const start = bufferData(w.summary);
  const at = varintWrite(start, valueLength);
  bytesCopy(at, value, SUMMARY_BYTES);
  bufferSetLength(w.summary, at - start + SUMMARY_BYTES);
  return true;
}

function copyTo(buffer: u32, bytes: u32, length: u32): bool {
  bufferSetLength(buffer, 0);
  if (!bufferReserve(buffer, max<u32>(length, 1))) return false;
  bytesCopy(bufferData(buffer), bytes, length);
  bufferSetLength(buffer, length);
  return true;
}

/** Stores a part of the file; its stored bytes, or 0 when out of memory. */
function storePart(w: TableWriter, data: u32, bytes: u32, compress: bool): u32 {
  const stored = storedAppend(
    w.out,
    w.number,
    w.fileBytes,
    data,
    bytes,
    compress,
  );
  w.fileBytes += stored;
  return stored;
}

function storeBlock(w: TableWriter, block: u32, mayCompress: bool = true): u32 {
  if (!blockWriterFinish(block)) return 0;
  const data = changetype<BlockWriter>(block).data;
  const stored = storePart(w, bufferData(data), bufferLength(data), w.compress && mayCompress);
  blockWriterReset(block);
  return stored;
}

/** Ends a data block. To compress in vain is half of a merge's work, so after many failures only samples are tried. */
function endBlock(w: TableWriter): bool {
  const bytes = blockWriterBytes(w.data);
  const isTried = w.plainBlocks < PLAIN_BLOCKS_TRIED || w.plainBlocks % SAMPLE_PERIOD == 0 || bytes > w.blockBytes << 2;
  const stored = storeBlock(w, w.data, isTried);
  w.plainBlocks = stored < bytes ? 0 : w.plainBlocks + 1;
  return notePending(w, stored);
}

/** Builds the block of a huge value in the output, which saves a copy of it. */
function storeHuge(w: TableWriter, key: u32, keyLength: u32, value: u32, valueLength: u32): bool {
  const storedMax = keyLength + valueLength + SINGLE_BLOCK_OVERHEAD_BYTES + TRAILER_BYTES;
  if (!bufferReserve(w.out, storedMax)) return false;
  const block = bufferData(w.out) + bufferLength(w.out);
  const bytes = blockWriteSingle(block, key, keyLength, value, valueLength);
  return notePending(w, storePart(w, block, bytes, false));
}

/** Notes the data block that was stored last; false if `stored` is 0. */
function notePending(w: TableWriter, stored: u32): bool {
  if (stored == 0) return false;
  w.pendingOffset = w.fileBytes - stored;
  w.pendingStored = stored;
  w.blocks++;
  return true;
}

/** Puts the last data block into the index, by a key as short as may be below `next`. */
function indexPending(w: TableWriter, next: u32, nextLength: u32): bool {
  let key = bufferData(w.lastKey);
  let length = bufferLength(w.lastKey);
  if (next != 0 && bufferLength(w.summary) == 0) {
    // One byte beyond what they share tells them apart, and is above the last.
    const shared = commonPrefix(key, length, next, nextLength);
    if (shared + 1 < nextLength) {
      key = next;
      length = shared + 1;
    }
  }
  const stored = w.pendingStored;
  w.pendingStored = 0;
  return addHandle(w.index, key, length, w.pendingOffset, stored, w.summary);
}

/** `summary` is a buffer, or 0. */
function addHandle(
  index: u32,
  key: u32,
  keyLength: u32,
  offset: u32,
  stored: u32,
  summary: u32,
): bool {
  const handle = <u32>memory.data(64);
  let end = varintWrite(varintWrite(handle, offset), stored);
  if (summary != 0) {
    bytesCopy(end, bufferData(summary), bufferLength(summary));
    end += bufferLength(summary);
  }
  return blockWriterAdd(index, key, keyLength, handle, end - handle, false);
}

/** Completes the file; false when out of memory. It must hold an entry. */
export function tableWriterFinish(ptr: u32, epochFrom: f64, epochTo: f64, dropsApplied: u32): bool {
  const w = changetype<TableWriter>(ptr);
  if (changetype<BlockWriter>(w.data).count != 0 && !endBlock(w)) return false;
  if (w.pendingStored != 0 && !indexPending(w, 0, 0)) return false;
  w.filterOffset = w.fileBytes;
  if (w.bitsPerKey != 0 && !(storeFilter(w) && storeFingerprints(w))) return false;
  const cursor = blockCursorNew();
  const partition = blockWriterNew(INDEX_RESTART_INTERVAL);
  const top = blockWriterNew(TOP_LEVEL_RESTART_INTERVAL);
  const isStored = cursor != 0 && partition != 0 && top != 0 &&
    storeIndex(w, cursor, partition, top);
  blockCursorFree(cursor);
  blockWriterFree(partition);
  blockWriterFree(top);
  if (!isStored) return false;
  return storeProperties(w, <u64>epochFrom, <u64>epochTo, dropsApplied);
}

function storeFilter(w: TableWriter): bool {
  const keys = <u32>w.entries;
  const bytes = filterBytes(keys, w.bitsPerKey);
  const filter = alloc(bytes);
  if (filter == 0) return false;
  filterBuild(filter, bufferData(w.hashes), keys, w.bitsPerKey, FILTER_SEED);
  const isStored = storePartitions(w, filter + FILTER_HEADER_BYTES, bytes - FILTER_HEADER_BYTES);
  free(filter);
  w.filterStored = w.fileBytes - w.filterOffset;
  return isStored;
}

function storeFingerprints(w: TableWriter): bool {
  const count = bufferLength(w.notes) / NOTE_BYTES;
  if (count == 0) return true;
  const bytes = fingerprintPartitions(count) * PARTITION_BYTES;
  const partitions = alloc(bytes);
  if (partitions == 0) return false;
  fingerprintsBuild(partitions, bufferData(w.notes), count, w.seed);
  const isStored = storePartitions(w, partitions, bytes);
  free(partitions);
  return isStored;
}

function storePartitions(w: TableWriter, data: u32, bytes: u32): bool {
  for (let at: u32 = 0; at < bytes; at += PARTITION_BYTES) {
    if (storePart(w, data + at, min<u32>(bytes - at, PARTITION_BYTES), false) == 0) return false;
  }
  return true;
}

/** Cuts the index into partitions, and stores them and the top-level index. */
function storeIndex(w: TableWriter, cursor: u32, partition: u32, top: u32): bool {
  if (!blockWriterFinish(w.index)) return false;
  const all = changetype<BlockWriter>(w.index).data;
  if (!blockCursorSet(cursor, bufferData(all), bufferLength(all))) unreachable();
  const bytesMax = min<u32>(w.blockBytes >> 2, INDEX_PARTITION_BYTES);
  const entry = changetype<BlockCursor>(cursor);
  for (let i: u32 = 0; i < w.blocks; i++) {
    const code = blockCursorNext(cursor);
    if (code == LSM_OUT_OF_MEMORY) return false;
    if (code != LSM_FOUND) unreachable();
    const length = blockCursorKeyLength(cursor);
    const more = length + PER_ENTRY_BYTES + (entry.valueLength > SUMMARY_BYTES ? entry.valueLength : 0);
    if (
      changetype<BlockWriter>(partition).count >= INDEX_PARTITION_ENTRIES_MIN &&
      blockWriterBytes(partition) + more > bytesMax &&
      !storePartition(w, partition, top)
    ) return false;
    const end = entry.value + entry.valueLength;
    let handle = entry.value;
    if (changetype<BlockWriter>(partition).count % INDEX_RESTART_INTERVAL != 0) {
      // The offset's last byte becomes the whole offset.
      handle = varintRead(handle, end) - 1;
      store<u8>(handle, 0);
    }
    if (!blockWriterAdd(partition, blockCursorKey(cursor), length, handle, end - handle, false)) return false;
  }
  if (blockCursorNext(cursor) != LSM_END) unreachable();
  if (!storePartition(w, partition, top)) return false;
  w.indexOffset = w.fileBytes;
  w.indexStored = storeBlock(w, top);
  return w.indexStored != 0;
}

/** Stores an index partition, and adds it to the top-level index by its last key. */
function storePartition(w: TableWriter, partition: u32, top: u32): bool {
  if (!blockWriterFinish(partition)) return false;
  const p = changetype<BlockWriter>(partition);
  const offset = w.fileBytes;
  const stored = storePart(w, bufferData(p.data), bufferLength(p.data), w.compress);
  if (
    stored == 0 || !addHandle(top, bufferData(p.lastKey), bufferLength(p.lastKey), offset, stored, 0)
  ) return false;
  blockWriterReset(partition);
  return true;
}

function storeProperties(
  w: TableWriter,
  epochFrom: u64,
  epochTo: u64,
  dropsApplied: u32,
): bool {
  const firstLength = bufferLength(w.firstKey);
  const lastLength = bufferLength(w.lastKey);
  const bytes = PROPERTIES_BYTES + firstLength + lastLength;
  const p = alloc(bytes);
  if (p == 0) return false;
  store<u32>(p, w.number);
  store<u32>(p, dropsApplied, 4);
  store<u64>(p, epochFrom, 8);
  store<u64>(p, epochTo, 16);
  store<u64>(p, w.entries, 24);
  store<u64>(p, w.tombstones, 32);
  store<u64>(p, w.keyBytes, 40);
  store<u64>(p, w.valueBytes, 48);
  store<u32>(p, w.blocks, 56);
  store<u32>(p, firstLength, 60);
  store<u32>(p, lastLength, 64);
  store<u32>(p, fingerprintPartitions(bufferLength(w.notes) / NOTE_BYTES), 68);
  bytesCopy(p + PROPERTIES_BYTES, bufferData(w.firstKey), firstLength);
  bytesCopy(p + PROPERTIES_BYTES + firstLength, bufferData(w.lastKey), lastLength);
  const offset = w.fileBytes;
  const stored = storePart(w, p, bytes, false);
  free(p);
  if (stored == 0 || !bufferReserve(w.out, FOOTER_BYTES)) return false;
  const f = bufferTake(w.out, FOOTER_BYTES);
  w.fileBytes += FOOTER_BYTES;
  store<u32>(f, w.filterOffset);
  store<u32>(f, w.filterStored, 4);
  store<u32>(f, w.indexOffset, 8);
  store<u32>(f, w.indexStored, 12);
  store<u32>(f, offset, 16);
  store<u32>(f, stored, 20);
  store<u32>(f, w.number, 24);
  store<u32>(f, FORMAT_VERSION, 28);
  store<u32>(f, w.bitsPerKey == 0 ? 0 : filterProbes(w.bitsPerKey), 32);
  store<u32>(f, crc32c(0, f, 36), 36);
  store<u64>(f, TABLE_MAGIC, 40);
  return true;
}

/** Whether the table has reached `bytes`, as far as that is known. */
export function tableWriterIsFull(ptr: u32, bytes: u32): bool {
  const w = changetype<TableWriter>(ptr);
  return w.fileBytes >= min<u32>(bytes, TABLE_BYTES_MAX);
}

export function tableWriterOut(ptr: u32): u32 {
  return bufferData(changetype<TableWriter>(ptr).out);
}

/** Bytes that wait to be taken. */
export function tableWriterOutLength(ptr: u32): u32 {
  return bufferLength(changetype<TableWriter>(ptr).out);
}

/** Forgets the bytes, which have been taken. */
export function tableWriterTaken(ptr: u32): void {
  const out = changetype<TableWriter>(ptr).out;
  if (bufferLength(out) > COMPRESS_BYTES_MAX) bufferFree(out);
  else bufferSetLength(out, 0);
}

export function tableWriterEntries(ptr: u32): f64 {
  return <f64>changetype<TableWriter>(ptr).entries;
}
