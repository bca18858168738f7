/** Building an edited copy of a chunk. The batches before the edit are copied as bits. */
import { need } from "../../paged/host";
import { free } from "../../base/memory";
import { undoReserve } from "../../keyspace/undo";
import { NO_TIME } from "./accumulator";
import { noteFresh } from "./append";
import {
  Chunk,
  chunkAppend,
  chunkCapacity,
  chunkCopy,
  chunkNew,
  dataBytes,
  SAMPLE_BYTES,
  SAMPLE_BYTES_MAX,
} from "./chunk";
import {
  BATCH_SAMPLES,
  chunkEndAt,
  decode,
  Decoder,
  DECODER_BYTES,
  decoderBegin,
  decoderCopy,
  spareBatch,
  spareDecoder,
  timestampAt,
  valueBitsAt,
} from "./decoder";

/** The most that the samples of a batch and an inserted one add to a chunk. */
const STEP_BYTES: u32 = (BATCH_SAMPLES + 1) * SAMPLE_BYTES_MAX;

const beforeBatch: Decoder = changetype<Decoder>(memory.data(DECODER_BYTES, 8));
/** The chunk that is being built. One that a corrupt page has left is freed with the next. */
let draft: Chunk | null = null;

/** Makes a chunk the draft. For null, it frees the draft and throws. */
function replaceDraft(chunk: Chunk | null): Chunk {
  free(changetype<u32>(draft));
  draft = chunk;
  need(chunk != null);
  return changetype<Chunk>(chunk);
}

/** Moves the draft to a block of its size, which a rollback frees; null if it is empty. */
function finish(built: Chunk): Chunk | null {
  const isEmpty = built.count == 0;
  const chunk: Chunk | null = isEmpty || !undoReserve(1) ? null : chunkCopy(built, dataBytes(built));
  free(changetype<u32>(built));
  draft = null;
  need(isEmpty || chunk != null);
  if (chunk) noteFresh(changetype<u32>(chunk));
  return chunk;
}

/**
 * A copy of a chunk without the samples from `from` to `to`, and with one at `insertedTime`
 * in that range unless it is NO_TIME; null if it would be empty. Throws when out of memory.
 */
export function recode(chunk: Chunk, from: i64, to: i64, insertedTime: i64, insertedValue: u64): Chunk | null {
  const decoder = spareDecoder;
  decoderBegin(decoder, chunk);
  let end: u32 = 0;
  do {
    decoderCopy(beforeBatch, decoder);
    end = decode(decoder, chunk, spareBatch);
  } while (decoder.timestamp < from && decoder.index < chunk.count);
  const capacity = dataBytes(chunk) + STEP_BYTES;
  const keepsPrefix = beforeBatch.index != 0;
  let built = replaceDraft(keepsPrefix ? chunkCopy(chunk, capacity) : chunkNew(chunk.isUncompressed, capacity));
  if (keepsPrefix) chunkEndAt(built, beforeBatch);
  while (true) {
    for (let at = spareBatch; at < end; at += SAMPLE_BYTES) {
      const timestamp = timestampAt(at);
      if (timestamp >= from && insertedTime != NO_TIME) {
        chunkAppend(built, insertedTime, insertedValue);
        insertedTime = NO_TIME;
      }
      if (timestamp < from || timestamp > to) chunkAppend(built, timestamp, valueBitsAt(at));
    }
    if (decoder.index == chunk.count) break;
    if (dataBytes(built) + STEP_BYTES > chunkCapacity(built)) {
      built = replaceDraft(chunkCopy(built, dataBytes(built) * 2 + STEP_BYTES));
    }
    end = decode(decoder, chunk, spareBatch);
  }
  if (insertedTime != NO_TIME) chunkAppend(built, insertedTime, insertedValue);
  return finish(built);
}

/** The timestamp of the sample at an index of a chunk. */
export function timestampOfIndex(chunk: Chunk, index: u32): i64 {
  decoderBegin(spareDecoder, chunk);
  while (spareDecoder.index <= index) decode(spareDecoder, chunk, spareBatch);
  return timestampAt(spareBatch + index % BATCH_SAMPLES * SAMPLE_BYTES);
}

/** The index of the sample that `sampleReaching` has returned. */
export let reachedIndex: u32 = 0;

/** The first sample at or after a timestamp, which the chunk must have, in the spare batch. */
export function sampleReaching(chunk: Chunk, timestamp: i64): u32 {
  decoderBegin(spareDecoder, chunk);
  let end: u32 = 0;
  do end = decode(spareDecoder, chunk, spareBatch);
  while (spareDecoder.timestamp < timestamp && spareDecoder.index < chunk.count);
  let at = spareBatch;
  while (at + SAMPLE_BYTES < end && timestampAt(at) < timestamp) at += SAMPLE_BYTES;
  reachedIndex = spareDecoder.index - (end - at) / SAMPLE_BYTES;
  return at;
}
