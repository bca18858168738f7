/**
 * Filters as `LOADCHUNK` commands: a header, then chunks of their arrays. An offset counts
 * through the arrays as if they were laid end to end, and a chunk lies within one of them.
 * The iterator of a chunk is one more than the offset of its end.
 */
import { flatView } from "../paged/flat";
import { SAVING_SLOT, scratchFree } from "../paged/scratch";
import { replyBulk } from "../resp/reply";
import { bulk, bulkInteger, bulkKey, bulkWord, command } from "./out";
import { goOnAt, part, place } from "./progress";

/** The iterator of the header, which is also that of the first chunk's start. */
export const HEADER_ITERATOR: i64 = 1;
/** The longest chunk that `SCANDUMP` returns. */
export const SCAN_CHUNK_BYTES_MAX: u32 = 16 * 1024 * 1024;

const REWRITE_CHUNK_BYTES_MAX: u32 = 256 * 1024;
/** Whether the header of the filter is still to be written. */
export function isHeaderNext(): bool {
  return part == 0;
}

/** Writes one command, such as `BF.LOADCHUNK`. */
export function writeChunk(name: string, entry: u32, iterator: i64, data: u32, length: u32): void {
  command(4);
  bulkWord(name);
  bulkKey(entry);
  bulkInteger(iterator);
  bulk(data, length);
}

function isZero(data: u32, length: u32): bool {
  let i: u32 = 0;
  while (i + 8 <= length && load<u64>(data + i) == 0) i += 8;
  while (i < length && load<u8>(data + i) == 0) i++;
  return i == length;
}

/** The offset of the next chunk. The progress has its upper half, plus one, as the part. */
export function chunkOffset(): u64 {
  return part == 0 ? 0 : <u64>(part - 1) << 32 | place;
}

/**
 * Writes the chunk at `chunkOffset`, unless it is all zeros, and advances that. The chunk
 * starts at a place (paged/flat.ts) where `available` bytes of an array remain.
 */
export function writeNextChunk(name: string, entry: u32, pages: u32, at: u64, available: u32): void {
  const length = min<u32>(available, REWRITE_CHUNK_BYTES_MAX);
  const end = chunkOffset() + length;
  const data = flatView(pages, at, length, SAVING_SLOT);
  if (!isZero(data, length)) writeChunk(name, entry, HEADER_ITERATOR + <i64>end, data, length);
  scratchFree(SAVING_SLOT);
  goOnAt(1 + <u32>(end >> 32), <u32>end);
}

/** Replies with the bytes of a chunk of `SCANDUMP`. */
export function replyChunk(pages: u32, at: u64, length: u32): void {
  replyBulk(flatView(pages, at, length, 0), length);
  scratchFree(0);
}
