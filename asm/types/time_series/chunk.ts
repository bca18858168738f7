/**
 * A chunk: consecutive samples of a series, in one heap block or one record of a page.
 * It is never empty, except while it is being built.
 *
 *   header, 56 bytes (`Chunk`) | data | 32 bytes of padding, which a word access may touch
 *
 * The data of an uncompressed chunk are its samples: an i64 timestamp and an f64 value each.
 * A compressed chunk has its first sample in the header, and the others in a bit stream with
 * the Gorilla encoding, least significant bit first (docs/internals/formats/rdb.md):
 *
 *   timestamp   the delta of deltas in two's complement, after a unary code of its width:
 *               0 | 10 + 5 bits | 110 + 8 | 1110 + 11 | 11110 + 15 | 111110 + 32 | 111111 + 64
 *   value       its XOR with the previous one: 0 if they are equal | 10 + the bits in the
 *               previous window | 11 + 5 bits of leading zeros + 6 of width - 1 + the bits
 *
 * Bits after the end of the stream are arbitrary, so a rollback restores only the header.
 */
import { alloc, usableSize } from "../../base/memory";

@unmanaged
export class Chunk {
  /** The first timestamp. With the next two fields, it is the chunk's ID in a tree. */
  first: i64;
  count: u32;
  /** The length of the data. */
  bits: u32;
  last: i64;
  /** Values are kept as the bits of their doubles. */
  firstValue: u64;
  lastValue: u64;
  /** The difference between the last two timestamps, or 0. */
  lastDelta: i64;
  /** The zeros on both sides of the current XOR window. */
  leading: u8;
  trailing: u8;
  isUncompressed: bool;
}

export const CHUNK_HEADER_BYTES: u32 = 56;
export const CHUNK_PADDING_BYTES: u32 = 32;
export const CHUNK_OVERHEAD_BYTES: u32 = CHUNK_HEADER_BYTES + CHUNK_PADDING_BYTES;
export const SAMPLE_BYTES: u32 = 16;
export const SAMPLE_BITS: u32 = SAMPLE_BYTES * 8;
/** The most bytes that one sample adds to the data. */
export const SAMPLE_BYTES_MAX: u32 = 19;
/** The most data in a chunk that is loaded. Out-of-order samples take a chunk beyond `CHUNK_SIZE`. */
export const CHUNK_DATA_BYTES_MAX: u32 = 4 * 1024 * 1024;
/** `leading` and `trailing` of the empty window that a stream starts with. */
export const NO_WINDOW: u32 = 32;
/** The number of ones in the longest unary code, which has no final zero. */
export const LONGEST_CODE: u32 = 6;
/** The bits that describe a new XOR window. */
export const WINDOW_BITS: u32 = 11;

/** The width of a delta of deltas whose code has so many ones: one byte each. */
// @ts-ignore: decorator
@inline
export function deltaWidth(ones: u32): u32 {
  return <u32>(0x40_20_0f_0b_08_05_00 >> <u64>(ones << 3)) & 255;
}

// @ts-ignore: decorator
@inline
export function chunkData(chunk: Chunk): u32 {
  return changetype<u32>(chunk) + CHUNK_HEADER_BYTES;
}

// @ts-ignore: decorator
@inline
export function dataBytes(chunk: Chunk): u32 {
  return chunk.bits + 7 >> 3;
}

/** The size of a block or record that is just large enough for the chunk. */
// @ts-ignore: decorator
@inline
export function chunkBytes(chunk: Chunk): u32 {
  return CHUNK_OVERHEAD_BYTES + dataBytes(chunk);
}

/** The bytes of data that fit into a chunk's heap block. */
// @ts-ignore: decorator
@inline
export function chunkCapacity(chunk: Chunk): u32 {
  return usableSize(changetype<u32>(chunk)) - CHUNK_OVERHEAD_BYTES;
}

/** An empty chunk with room for so many bytes of data; null when out of memory. */
export function chunkNew(isUncompressed: bool, capacity: u32): Chunk | null {
  const block = alloc(CHUNK_OVERHEAD_BYTES + capacity);
  if (block == 0) return null;
  memory.fill(block, 0, CHUNK_HEADER_BYTES);
  const chunk = changetype<Chunk>(block);
  chunk.leading = chunk.trailing = <u8>NO_WINDOW;
  chunk.isUncompressed = isUncompressed;
  return chunk;
}

/** A copy with room for so many bytes of data, which must be enough; null when out of memory. */
export function chunkCopy(chunk: Chunk, capacity: u32): Chunk | null {
  const block = alloc(CHUNK_OVERHEAD_BYTES + capacity);
  if (block != 0) memory.copy(block, changetype<u32>(chunk), CHUNK_HEADER_BYTES + dataBytes(chunk));
  return changetype<Chunk | null>(block);
}

/** Writes a chunk's data with zeros after the last bit, up to `bytes`. */
export function writeData(chunk: Chunk, target: u32, bytes: u32): void {
  const whole = chunk.bits >> 3;
  memory.copy(target, chunkData(chunk), whole);
  memory.fill(target + whole, 0, bytes - whole);
  const rest = chunk.bits & 7;
  if (rest != 0) store<u8>(target + whole, <u32>load<u8>(chunkData(chunk) + whole) & (1 << rest) - 1);
}

/** Writes a chunk as a record of `chunkBytes`, whose bytes depend only on the samples. */
export function writeRecord(chunk: Chunk, target: u32): void {
  memory.copy(target, changetype<u32>(chunk), CHUNK_HEADER_BYTES);
  writeData(chunk, target + CHUNK_HEADER_BYTES, dataBytes(chunk) + CHUNK_PADDING_BYTES);
}

/** Whether bytes have the length that their header states. The data are not looked at. */
export function isRecord(record: u32, length: u32): bool {
  if (length < CHUNK_OVERHEAD_BYTES) return false;
  const chunk = changetype<Chunk>(record);
  return chunk.bits <= CHUNK_DATA_BYTES_MAX * 8 && chunkBytes(chunk) == length && chunk.count != 0 &&
    chunk.count - 1 <= chunk.bits >> 1 && chunk.first >= 0 && chunk.first <= chunk.last &&
    load<u8>(record, offsetof<Chunk>("isUncompressed")) <= 1;
}

// -------------------------------------------------------------------- encoding

/** The number of ones in the code of a delta of deltas. */
// @ts-ignore: decorator
@inline
function codeOf(delta: i64): u32 {
  if (delta == 0) return 0;
  const width: u32 = 65 - <u32>clz<i64>(delta ^ delta >> 63);
  let ones: u32 = 1;
  while (deltaWidth(ones) < width) ones++;
  return ones;
}

// @ts-ignore: decorator
@inline
function leadingOf(xor: u64): u32 {
  return min<u32>(<u32>clz<u64>(xor), 31);
}

/** Whether an XOR fits the current window, and a new one would not be shorter. */
// @ts-ignore: decorator
@inline
function keepsWindow(chunk: Chunk, leading: u32, trailing: u32): bool {
  return leading >= <u32>chunk.leading && trailing >= <u32>chunk.trailing &&
    leading + trailing < WINDOW_BITS + <u32>chunk.leading + <u32>chunk.trailing;
}

/** The bits that appending a sample would add. */
export function bitsToAppend(chunk: Chunk, timestamp: i64, value: u64): u32 {
  if (chunk.isUncompressed) return SAMPLE_BITS;
  if (chunk.count == 0) return 0;
  const ones = codeOf(timestamp - chunk.last - chunk.lastDelta);
  const timeBits = min<u32>(ones + 1, LONGEST_CODE) + deltaWidth(ones);
  const xor = value ^ chunk.lastValue;
  if (xor == 0) return timeBits + 1;
  const leading = leadingOf(xor);
  const trailing = <u32>ctz<u64>(xor);
  return timeBits + 2 + (keepsWindow(chunk, leading, trailing)
    ? 64 - <u32>chunk.leading - <u32>chunk.trailing
    : WINDOW_BITS + 64 - leading - trailing);
}

/** Appends the low `width` bits of a word. The others land after the end of the stream. */
// @ts-ignore: decorator
@inline
function putBits(chunk: Chunk, word: u64, width: u32): void {
  const at = chunkData(chunk) + (chunk.bits >> 3);
  const shift = <u64>(chunk.bits & 7);
  store<u64>(at, <u64>load<u8>(at) & (<u64>1 << shift) - 1 | word << shift);
  store<u8>(at, <u8>(word >> 1 >> 63 - shift), 8);
  chunk.bits += width;
}

function putTimestamp(chunk: Chunk, timestamp: i64): void {
  const delta = timestamp - chunk.last;
  const ones = codeOf(delta - chunk.lastDelta);
  putBits(chunk, (<u64>1 << <u64>ones) - 1, min<u32>(ones + 1, LONGEST_CODE));
  if (ones != 0) putBits(chunk, <u64>(delta - chunk.lastDelta), deltaWidth(ones));
  chunk.lastDelta = delta;
}

function putValue(chunk: Chunk, value: u64): void {
  const xor = value ^ chunk.lastValue;
  if (xor == 0) return putBits(chunk, 0, 1);
  const leading = leadingOf(xor);
  const trailing = <u32>ctz<u64>(xor);
  if (keepsWindow(chunk, leading, trailing)) putBits(chunk, 1, 2);
  else {
    putBits(chunk, <u64>(3 | leading << 2 | 63 - leading - trailing << 7), 2 + WINDOW_BITS);
    chunk.leading = <u8>leading;
    chunk.trailing = <u8>trailing;
  }
  putBits(chunk, xor >> <u64>chunk.trailing, 64 - <u32>chunk.leading - <u32>chunk.trailing);
}

/** Appends a sample that is later than all others. The block must have room for `bitsToAppend`. */
export function chunkAppend(chunk: Chunk, timestamp: i64, value: u64): void {
  if (chunk.count == 0) {
    chunk.first = timestamp;
    chunk.firstValue = value;
  }
  if (chunk.isUncompressed) {
    const at = chunkData(chunk) + dataBytes(chunk);
    store<i64>(at, timestamp);
    store<u64>(at, value, 8);
    chunk.bits += SAMPLE_BITS;
  } else if (chunk.count != 0) {
    putTimestamp(chunk, timestamp);
    putValue(chunk, value);
  }
  chunk.last = timestamp;
  chunk.lastValue = value;
  chunk.count++;
}
