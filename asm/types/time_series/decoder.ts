/**
 * Decoding chunks (chunk.ts) in batches. A batch is an array of samples of SAMPLE_BYTES:
 * an i64 timestamp and an f64 value. Corrupt data never make a decoder leave its chunk.
 */
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { Chunk, chunkData, deltaWidth, LONGEST_CODE, NO_WINDOW, SAMPLE_BITS, SAMPLE_BYTES, WINDOW_BITS } from "./chunk";

/** A place in a chunk, with the state after the last sample that was decoded. It can be copied. */
@unmanaged
export class Decoder {
  timestamp: i64;
  delta: i64;
  value: u64;
  /** The samples and the bits that have been decoded. */
  index: u32;
  position: u32;
  /** The XOR window: the zeros after it, and its width. */
  trailing: u32;
  width: u32;
}

export const DECODER_BYTES: u32 = 40;
export const BATCH_SAMPLES: u32 = 256;
export const BATCH_BYTES: u32 = BATCH_SAMPLES * SAMPLE_BYTES;

/** A decoder and a batch for work that calls nothing else that decodes. Scans have their own. */
export const spareDecoder: Decoder = changetype<Decoder>(memory.data(DECODER_BYTES, 8));
export const spareBatch: u32 = <u32>memory.data(BATCH_BYTES, 16);

// @ts-ignore: decorator
@inline
export function timestampAt(sample: u32): i64 {
  return load<i64>(sample);
}

// @ts-ignore: decorator
@inline
export function valueAt(sample: u32): f64 {
  return load<f64>(sample, 8);
}

// @ts-ignore: decorator
@inline
export function valueBitsAt(sample: u32): u64 {
  return load<u64>(sample, 8);
}

export function decoderBegin(decoder: Decoder, chunk: Chunk): void {
  decoder.timestamp = chunk.first;
  decoder.delta = 0;
  decoder.value = chunk.firstValue;
  decoder.index = decoder.position = decoder.width = 0;
  decoder.trailing = NO_WINDOW;
}

export function decoderCopy(target: Decoder, source: Decoder): void {
  memory.copy(changetype<u32>(target), changetype<u32>(source), DECODER_BYTES);
}

/** At least 57 bits from a position on. */
// @ts-ignore: decorator
@inline
function peek(data: u32, position: u32): u64 {
  return load<u64>(data + (position >> 3)) >> <u64>(position & 7);
}

// @ts-ignore: decorator
@inline
function peek64(data: u32, position: u32): u64 {
  return peek(data, position) | <u64>load<u8>(data + (position >> 3), 8) << 1 << <u64>(63 - (position & 7));
}

/** `peek` returns at least so many bits. */
const PEEKED_BITS: u32 = 57;

/** Applies a delta of deltas other than 0, and returns the position after it. */
function decodeDelta(decoder: Decoder, data: u32, position: u32): u32 {
  const word = peek(data, position);
  const ones = <u32>ctz<u64>(~word);
  if (ones >= LONGEST_CODE) {
    decoder.delta += <i64>peek64(data, position + LONGEST_CODE);
    return position + LONGEST_CODE + 64;
  }
  const length = ones + 1 + deltaWidth(ones);
  decoder.delta += <i64>(word << <u64>(64 - length)) >> <i64>(64 - deltaWidth(ones));
  return position + length;
}

/**
 * Fills a batch from `at` up to `end` from the bit stream; false if that is corrupt. The state
 * that seldom changes stays in the decoder, so that the rest fits in registers.
 */
function decodeStream(decoder: Decoder, chunk: Chunk, at: u32, end: u32): bool {
  const data = chunkData(chunk);
  let timestamp = decoder.timestamp;
  let value = decoder.value;
  let position = decoder.position;
  for (; at < end; at += SAMPLE_BYTES) {
    let word = <u32>peek(data, position);
    if (word & 1) {
      // The last bit of the delta takes the place of the single bit that stands for none.
      position = decodeDelta(decoder, data, position) - 1;
      word = <u32>peek(data, position);
    }
    position += 2;
    if (word & 2) {
      position++;
      if (word & 4) {
        decoder.width = (word >> 8 & 63) + 1;
        decoder.trailing = 64 - decoder.width - (word >> 3 & 31);
        if (decoder.trailing > 63) return false;
        position += WINDOW_BITS;
      }
      const width = decoder.width;
      let xor: u64;
      if (width - 1 < PEEKED_BITS) xor = peek(data, position);
      else if (width != 0) xor = peek64(data, position);
      else return false;
      value ^= (xor & u64.MAX_VALUE >> <u64>-width) << <u64>decoder.trailing;
      position += width;
    }
    if (position > chunk.bits) return false;
    timestamp += decoder.delta;
    store<i64>(at, timestamp);
    store<u64>(at, value, 8);
  }
  decoder.timestamp = timestamp;
  decoder.value = value;
  decoder.position = position;
  return true;
}

/** Decodes the next batch, which must have a sample, and returns its end; 0 if the chunk is corrupt. */
function tryDecode(decoder: Decoder, chunk: Chunk, batch: u32): u32 {
  const count = min<u32>(chunk.count - decoder.index, BATCH_SAMPLES);
  const end = batch + count * SAMPLE_BYTES;
  if (chunk.isUncompressed) {
    if (decoder.position + count * SAMPLE_BITS > chunk.bits) return 0;
    memory.copy(batch, chunkData(chunk) + (decoder.position >> 3), count * SAMPLE_BYTES);
    decoder.position += count * SAMPLE_BITS;
    decoder.timestamp = timestampAt(end - SAMPLE_BYTES);
    decoder.value = valueBitsAt(end - SAMPLE_BYTES);
  } else {
    if (decoder.index == 0) {
      store<i64>(batch, chunk.first);
      store<u64>(batch, chunk.firstValue, 8);
      batch += SAMPLE_BYTES;
    }
    if (!decodeStream(decoder, chunk, batch, end)) return 0;
  }
  decoder.index += count;
  return end;
}

/** Decodes the next batch, which must have a sample, and returns its end. Throws if a page was corrupt. */
export function decode(decoder: Decoder, chunk: Chunk, batch: u32): u32 {
  const end = tryDecode(decoder, chunk, batch);
  if (end == 0) hostPageFailed(PAGE_CORRUPT);
  return end;
}

/** Makes a chunk with the same beginning as the decoder's end where the decoder is. */
export function chunkEndAt(chunk: Chunk, decoder: Decoder): void {
  chunk.count = decoder.index;
  chunk.bits = decoder.position;
  chunk.last = decoder.timestamp;
  chunk.lastValue = decoder.value;
  chunk.lastDelta = decoder.delta;
  chunk.leading = <u8>(64 - decoder.width - decoder.trailing);
  chunk.trailing = <u8>decoder.trailing;
}

/** Whether the data are `count` samples in order, and the rest of the header agrees with them. */
export function chunkIsValid(chunk: Chunk): bool {
  const decoder = spareDecoder;
  decoderBegin(decoder, chunk);
  let previous: i64 = -1;
  while (decoder.index < chunk.count) {
    const end = tryDecode(decoder, chunk, spareBatch);
    if (end == 0) return false;
    if (previous < 0 && (timestampAt(spareBatch) != chunk.first || valueBitsAt(spareBatch) != chunk.firstValue)) return false;
    for (let at = spareBatch; at < end; at += SAMPLE_BYTES) {
      if (timestampAt(at) <= previous) return false;
      previous = timestampAt(at);
    }
  }
  return chunk.count != 0 && decoder.position == chunk.bits && decoder.timestamp == chunk.last &&
    decoder.value == chunk.lastValue && decoder.delta == chunk.lastDelta && decoder.trailing == <u32>chunk.trailing &&
    decoder.width + decoder.trailing + <u32>chunk.leading == 64;
}
