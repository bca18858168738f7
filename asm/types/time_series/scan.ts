/**
 * Reading a range of samples in batches, in either order of time. One scan runs at a time,
 * and the series does not change meanwhile.
 *
 * A chunk decodes only forwards. For a reverse scan, a first pass records the decoder at
 * regular intervals, and each batch is then decoded from the checkpoint before it.
 */
import { CURSOR_BYTES } from "../../paged/cursor";
import { Chunk, SAMPLE_BYTES } from "./chunk";
import { BATCH_BYTES, BATCH_SAMPLES, decode, Decoder, DECODER_BYTES, decoderBegin, decoderCopy, timestampAt } from "./decoder";
import { Series } from "./layout";
import { chunkAfter, chunkAtOrBefore, chunkReaching } from "./sealed";

/** Receives samples from `at` up to `end`, which it may overwrite; false ends the scan. */
export type BatchVisitor = (at: u32, end: u32) => bool;

const CHECKPOINTS_MAX: u32 = 512;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const decoder: Decoder = changetype<Decoder>(memory.data(DECODER_BYTES, 8));
const batch: u32 = <u32>memory.data(BATCH_BYTES, 16);
const checkpoints: u32 = <u32>memory.data(CHECKPOINTS_MAX * DECODER_BYTES, 8);

function checkpointAt(index: u32): Decoder {
  return changetype<Decoder>(checkpoints + index * DECODER_BYTES);
}

function reverse(at: u32, end: u32): void {
  for (end -= SAMPLE_BYTES; at < end; at += SAMPLE_BYTES, end -= SAMPLE_BYTES) {
    const sample = v128.load(at);
    v128.store(at, v128.load(end));
    v128.store(end, sample);
  }
}

/** Passes the part of the batch that is in the range to the visitor. */
function deliver(end: u32, from: i64, to: i64, isReverse: bool, visit: BatchVisitor): bool {
  if (decoder.timestamp < from) return true;
  let at = batch;
  while (timestampAt(at) < from) at += SAMPLE_BYTES;
  while (end > at && timestampAt(end - SAMPLE_BYTES) > to) end -= SAMPLE_BYTES;
  if (at == end) return true;
  if (isReverse) reverse(at, end);
  return visit(at, end);
}

function scanChunk(chunk: Chunk, from: i64, to: i64, visit: BatchVisitor): bool {
  decoderBegin(decoder, chunk);
  do if (!deliver(decode(decoder, chunk, batch), from, to, false, visit)) return false;
  while (decoder.index < chunk.count && decoder.timestamp < to);
  return true;
}

function scanChunkInReverse(chunk: Chunk, from: i64, to: i64, visit: BatchVisitor): bool {
  const stride = chunk.count / (BATCH_SAMPLES * CHECKPOINTS_MAX) + 1;
  let batches: u32 = 0;
  let end: u32 = 0;
  decoderBegin(decoder, chunk);
  do {
    if (batches % stride == 0) decoderCopy(checkpointAt(batches / stride), decoder);
    end = decode(decoder, chunk, batch);
    batches++;
  } while (decoder.index < chunk.count && decoder.timestamp < to);
  while (true) {
    const isLast = --batches == 0 || timestampAt(batch) <= from;
    if (!deliver(end, from, to, true, visit)) return false;
    if (isLast) return true;
    decoderCopy(decoder, checkpointAt((batches - 1) / stride));
    while (decoder.index < batches * BATCH_SAMPLES) end = decode(decoder, chunk, batch);
  }
}

/** Visits the samples from one timestamp to another; false if the visitor has ended the scan. */
export function scan(series: Series, from: i64, to: i64, isReverse: bool, visit: BatchVisitor): bool {
  if (from > to) return true;
  let chunk = isReverse ? chunkAtOrBefore(cursor, series, to) : chunkReaching(cursor, series, from);
  while (chunk && chunk.first <= to && chunk.last >= from) {
    const first = chunk.first;
    const isLast = isReverse ? first <= from : chunk.last >= to;
    if (!(isReverse ? scanChunkInReverse(chunk, from, to, visit) : scanChunk(chunk, from, to, visit))) return false;
    if (isLast) break;
    chunk = isReverse ? chunkAtOrBefore(cursor, series, first - 1) : chunkAfter(cursor, series, first);
  }
  return true;
}
