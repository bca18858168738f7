/** Appending to the tail of a series without sealing it. Nothing here throws, so kernels can use it. */
import { put64, undoFree, undoOpen, undoRecord, UNDO_FRESH } from "../../keyspace/undo";
import {
  bitsToAppend,
  Chunk,
  CHUNK_HEADER_BYTES,
  CHUNK_OVERHEAD_BYTES,
  chunkAppend,
  chunkCapacity,
  chunkCopy,
} from "./chunk";
import { remember, Series, SERIES_BYTES } from "./layout";

/** From this `CHUNK_SIZE` on, it includes the overhead, so that a full chunk fills its size class. */
const INCLUSIVE_SIZE_MIN: u32 = 1024;

/** The bytes of data at which the tail is full. */
// @ts-ignore: decorator
@inline
export function dataLimit(series: Series): u32 {
  return series.chunkSize < INCLUSIVE_SIZE_MIN ? series.chunkSize : series.chunkSize - CHUNK_OVERHEAD_BYTES;
}

/** Makes a rollback free a new block. A record must have been reserved. */
export function noteFresh(block: u32): void {
  if (undoOpen) undoRecord(UNDO_FRESH, 0, block, 0, 0);
}

/** Whether a sample is so close to the last one that `IGNORE` drops it, if duplicates overwrite. */
// @ts-ignore: decorator
@inline
export function isNegligible(series: Series, tail: Chunk, timestamp: i64, value: f64): bool {
  return <u64>(timestamp - tail.last) <= <u64>series.ignoreMs &&
    abs<f64>(value - reinterpret<f64>(tail.lastValue)) <= series.ignoreValue;
}

/** The bytes of data that the tail would have with another sample. */
// @ts-ignore: decorator
@inline
export function bytesWith(tail: Chunk, timestamp: i64, value: f64): u32 {
  return tail.bits + bitsToAppend(tail, timestamp, reinterpret<u64>(value)) + 7 >> 3;
}

/** Moves the tail to a block of twice the size, or at least `bytes` of data; false when out of memory. */
function growTail(series: Series, tail: Chunk, bytes: u32): bool {
  if (!remember(series, SERIES_BYTES)) return false;
  const doubled = chunkCapacity(tail) * 2 + CHUNK_OVERHEAD_BYTES;
  const grown = chunkCopy(tail, max<u32>(bytes, min<u32>(doubled, dataLimit(series))));
  if (!grown) return false;
  noteFresh(changetype<u32>(grown));
  undoFree(changetype<u32>(tail));
  series.tail = grown;
  return true;
}

/** Appends a sample that takes the tail to `bytes` (`bytesWith`); false, with the same samples, when out of memory. */
export function appendToTail(series: Series, timestamp: i64, value: f64, bytes: u32): bool {
  let tail = changetype<Chunk>(series.tail);
  if (bytes > chunkCapacity(tail)) {
    if (!growTail(series, tail, bytes)) return false;
    tail = changetype<Chunk>(series.tail);
  }
  if (undoOpen && !remember(tail, CHUNK_HEADER_BYTES)) return false;
  chunkAppend(tail, timestamp, reinterpret<u64>(value));
  put64(changetype<u32>(series) + <u32>offsetof<Series>("sampleCount"), series.sampleCount + 1);
  return true;
}
