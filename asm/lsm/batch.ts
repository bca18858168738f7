/**
 * Entries in any order, to be written as tables: chunks of them are handed
 * over, sorted by key, and of several with the same key the last one counts.
 *
 *   chunk   entries: u32 key bytes, u32 value bytes << 1 | deleted, key, value
 *   order   buffer of 16 bytes an entry: u64 eight bytes of its key, behind those
 *           that it is known to share with its neighbors, u32 address in the chunk, u32 its number
 *
 * Complexity: O(n log n) comparisons, most of them of the eight bytes.
 */
import { alloc, free } from "../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferTake,
} from "../base/buffer";
import { bytesCompare } from "../base/bytes";
import { OUTPUT_BYTES, SLICE_ENTRIES } from "./compact";
import {
  LSM_BUDGET,
  LSM_CORRUPT,
  LSM_END,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
  LSM_OUTPUT,
  LSM_SPLIT,
} from "./status";
import {
  tableWriterAdd,
  tableWriterIsFull,
  tableWriterOutLength,
} from "./table_writer";

const ITEM_BYTES: u32 = 16;
export const HEAD_BYTES: u32 = 8;

@unmanaged
class Batch {
  chunks: u32;
  order: u32;
  /** The next item to write. */
  next: u32;
}

/** An empty batch; 0 when out of memory. */
export function batchNew(): u32 {
  const ptr = alloc(offsetof<Batch>());
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<Batch>());
  const b = changetype<Batch>(ptr);
  b.chunks = bufferNew();
  b.order = bufferNew();
  if (b.chunks == 0 || b.order == 0) {
    batchFree(ptr);
    return 0;
  }
  return ptr;
}

/** Frees a batch and its chunks. */
export function batchFree(ptr: u32): void {
  const b = changetype<Batch>(ptr);
  if (b.chunks != 0) {
    const chunks = bufferData(b.chunks);
    for (let i: u32 = 0; i < bufferLength(b.chunks); i += 4) {
      free(load<u32>(chunks + i));
    }
  }
  bufferDelete(b.chunks);
  bufferDelete(b.order);
  free(ptr);
}

/**
 * Hands a block of the allocator over, with entries; it belongs to the batch,
 * whatever is returned: FOUND, CORRUPT or OUT_OF_MEMORY.
 */
export function batchAddChunk(ptr: u32, chunk: u32, length: u32): i32 {
  const b = changetype<Batch>(ptr);
  if (!bufferReserve(b.chunks, 4)) {
    free(chunk);
    return LSM_OUT_OF_MEMORY;
  }
  store<u32>(bufferTake(b.chunks, 4), chunk);
  const end = chunk + length;
  let at = chunk;
  while (at != end) {
    if (end - at < HEAD_BYTES) return LSM_CORRUPT;
    const keyLength = load<u32>(at);
    const valueLength = load<u32>(at, 4) >> 1;
    const room = end - at - HEAD_BYTES;
    if (keyLength > room || valueLength > room - keyLength) return LSM_CORRUPT;
    if (!bufferReserve(b.order, ITEM_BYTES)) return LSM_OUT_OF_MEMORY;
    const number = bufferLength(b.order) / ITEM_BYTES;
    const item = bufferTake(b.order, ITEM_BYTES);
    store<u32>(item, at, 8);
    store<u32>(item, number, 12);
    at += HEAD_BYTES + keyLength + valueLength;
  }
  return LSM_FOUND;
}

/** Eight bytes of a key in their order, zeroes behind its end. */
function prefixOf(entry: u32, shared: u32): u64 {
  const length = load<u32>(entry) - min<u32>(load<u32>(entry), shared);
  const ptr = entry + HEAD_BYTES + shared;
  if (length >= 8) return bswap<u64>(load<u64>(ptr));
  let prefix: u64 = 0;
  for (let i: u32 = 0; i < length; i++) {
    prefix |= <u64>load<u8>(ptr + i) << <u64>(56 - (i << 3));
  }
  return prefix;
}

/** Whether item `a` comes before `b`, both addresses: by their eight bytes, or by their whole keys. */
// @ts-ignore: decorator
@inline
function isBefore(a: u32, b: u32, isWhole: bool): bool {
  const left = load<u64>(a);
  const right = load<u64>(b);
  if (left != right || !isWhole) return left < right;
  const leftEntry = load<u32>(a, 8);
  const rightEntry = load<u32>(b, 8);
  const order = bytesCompare(
    leftEntry + HEAD_BYTES,
    load<u32>(leftEntry),
    rightEntry + HEAD_BYTES,
    load<u32>(rightEntry),
  );
  return order != 0 ? order < 0 : load<u32>(a, 12) < load<u32>(b, 12);
}

/** Keys of the store differ within so many bytes, but for a few, which are compared whole. */
const RADIX_BYTES: u32 = 24;
/** So are those of a run of at most so many bytes of items. */
const SHORT_RUN_BYTES: u32 = 4 * ITEM_BYTES;

/** Sorts what was added; false when out of memory. */
export function batchSort(ptr: u32): bool {
  const b = changetype<Batch>(ptr);
  const spare = alloc(bufferLength(b.order));
  if (spare == 0) return false;
  sortFrom(bufferData(b.order), bufferLength(b.order), 0, spare);
  free(spare);
  b.next = 0;
  return true;
}

/** A stable radix sort from the most significant digit, with digits of eight bytes. The keys share `depth` bytes. */
function sortFrom(items: u32, bytes: u32, depth: u32, spare: u32): void {
  const end = items + bytes;
  for (let at = items; at < end; at += ITEM_BYTES) store<u64>(at, prefixOf(load<u32>(at, 8), depth));
  const isWhole = depth + 8 == RADIX_BYTES || bytes <= SHORT_RUN_BYTES;
  mergeSort(items, bytes, spare, isWhole);
  for (let run = items; run < end && !isWhole;) {
    let next = run + ITEM_BYTES;
    while (next < end && load<u64>(next) == load<u64>(run)) next += ITEM_BYTES;
    if (next - run > ITEM_BYTES) sortFrom(run, next - run, depth + 8, spare);
    run = next;
  }
}

function mergeSort(items: u32, bytes: u32, spare: u32, isWhole: bool): void {
  let from = items;
  let to = spare;
  for (let width: u32 = ITEM_BYTES; width < bytes; width <<= 1) {
    let start: u32 = 0;
    while (start < bytes) {
      const middle = min<u32>(start + width, bytes);
      const end = min<u32>(middle + width, bytes);
      mergeHalves(from, start, middle, end, to, isWhole);
      start = end;
    }
    const swap = from;
    from = to;
    to = swap;
  }
  if (from == spare) memory.copy(items, spare, bytes);
}

function mergeHalves(
  from: u32,
  start: u32,
  middle: u32,
  end: u32,
  to: u32,
  isWhole: bool,
): void {
  let left = from + start;
  let right = from + middle;
  const leftEnd = right;
  const rightEnd = from + end;
  let out = to + start;
  while (left != leftEnd && right != rightEnd) {
    // Without a branch, which the CPU could not predict.
    const isRight = isBefore(right, left, isWhole);
    v128.store(out, v128.load(select<u32>(right, left, isRight)));
    right += <u32>isRight * ITEM_BYTES;
    left += <u32>!isRight * ITEM_BYTES;
    out += ITEM_BYTES;
  }
  memory.copy(out, left, leftEnd - left);
  memory.copy(out + (leftEnd - left), right, rightEnd - right);
}

/** Goes on writing the entries: OUTPUT, SPLIT, BUDGET, END, or a failure. */
export function batchRun(ptr: u32, writer: u32, tableBytes: u32): i32 {
  const b = changetype<Batch>(ptr);
  const items = bufferData(b.order);
  const count = bufferLength(b.order) / ITEM_BYTES;
  for (let i: u32 = 0; i < SLICE_ENTRIES; i++) {
    if (b.next == count) return LSM_END;
    const entry = load<u32>(items + b.next * ITEM_BYTES, 8);
    if (b.next + 1 != count) {
      const after = load<u32>(items + (b.next + 1) * ITEM_BYTES, 8);
      if (
        bytesCompare(
          entry + HEAD_BYTES,
          load<u32>(entry),
          after + HEAD_BYTES,
          load<u32>(after),
        ) == 0
      ) {
        b.next++;
        continue;
      }
    }
    if (tableWriterIsFull(writer, tableBytes)) return LSM_SPLIT;
    const keyLength = load<u32>(entry);
    const value = load<u32>(entry, 4);
    const code = tableWriterAdd(
      writer,
      entry + HEAD_BYTES,
      keyLength,
      entry + HEAD_BYTES + keyLength,
      value >> 1,
      (value & 1) != 0,
    );
    if (code != LSM_FOUND) return code;
    b.next++;
    if (tableWriterOutLength(writer) >= OUTPUT_BYTES) return LSM_OUTPUT;
  }
  return LSM_BUDGET;
}
