/**
 * Redis 8.12's compressed bitmaps, expanded to the strings that they stand for: the
 * length in bytes, then a string in the portable format of 64-bit Roaring bitmaps.
 *
 *   u64 buckets, and for each: u32 high bits of its offsets, a 32-bit bitmap
 *   bitmap      u32 COOKIE_PLAIN, u32 containers; or u16 COOKIE_RUNS,
 *               u16 containers - 1, a bit for each that says whether it has runs
 *               for each container: u16 high bits, u16 set bits - 1
 *               for each container: u32 position (left out for a few with runs)
 *               the containers
 *   container   u16 runs, and for each: u16 start, u16 length - 1;
 *               or a u16 for each set bit, up to ARRAY_BITS_MAX; or 65,536 bits
 */
import {
  inputBegin,
  inputLeft,
  inputPause,
  inputResume,
  read32,
  read64,
  readByte,
  readLength,
  readRaw,
  readString,
  textLength,
  textPtr,
  textReserve,
} from "../../rdb/input";
import {
  problem,
  PROBLEM_BITMAP,
  PROBLEM_BITMAP_LENGTH,
  problemNote,
  problemReset,
} from "../../rdb/problem";

/** The longest string that SETBIT makes. */
const BYTES_MAX: u64 = 512 * 1024 * 1024;
const COOKIE_PLAIN: u32 = 12346;
const COOKIE_RUNS: u32 = 12347;
const POSITIONED_CONTAINERS_MIN: u32 = 4;
const CONTAINER_BITS: u32 = 65536;
const ARRAY_BITS_MAX: u32 = 4096;

function read16(): u32 {
  const low = readByte();
  return low | readByte() << 8;
}

/** Sets `count` bits of the string from an offset on; bit 0 is the highest of byte 0. */
function setBits(offset: u64, count: u32): void {
  const end = offset + <u64>count;
  if (end > <u64>textLength << 3) problemNote(PROBLEM_BITMAP);
  if (problem != 0) return;
  while (offset < end) {
    const at = textPtr + <u32>(offset >> 3);
    const bytes = (offset & 7) == 0 ? <u32>(end - offset >> 3) : 0;
    if (bytes != 0) memory.fill(at, 0xff, bytes);
    else store<u8>(at, load<u8>(at) | <u8>0x80 >> <u8>(offset & 7));
    offset += bytes != 0 ? <u64>bytes << 3 : 1;
  }
}

/** Reads runs, or single bits, which must ascend; returns how many bits they set. */
function readRanges(base: u64, ranges: u32, areRuns: bool): u32 {
  let bits: u32 = 0;
  let end: u32 = 0;
  for (; ranges > 0 && problem == 0; ranges--) {
    const start = read16();
    const count = areRuns ? read16() + 1 : 1;
    if (start < end || start + count > CONTAINER_BITS) problemNote(PROBLEM_BITMAP);
    setBits(base + start, count);
    end = start + count;
    bits += count;
  }
  return bits;
}

/** Returns how many bits are set. */
function readBitset(base: u64): u32 {
  let bits: u32 = 0;
  for (let start: u32 = 0; start < CONTAINER_BITS; start += 64) {
    for (let word = read64(); word != 0; word &= word - 1) {
      setBits(base + start + ctz(word), 1);
      bits++;
    }
  }
  return bits;
}

function readBucket(base: u64): void {
  const cookie = read32();
  const hasRuns = (cookie & 0xffff) == COOKIE_RUNS;
  if (!hasRuns && cookie != COOKIE_PLAIN) problemNote(PROBLEM_BITMAP);
  const count = hasRuns ? (cookie >> 16) + 1 : read32();
  const runFlags = hasRuns ? readRaw(count + 7 >> 3) : 0;
  const headers = readRaw(<u64>count << 2);
  if (!hasRuns || count >= POSITIONED_CONTAINERS_MIN) readRaw(<u64>count << 2);
  for (let i: u32 = 0; i < count && problem == 0; i++) {
    const header = headers + (i << 2);
    if (i > 0 && load<u16>(header) <= load<u16>(header - 4)) {
      problemNote(PROBLEM_BITMAP);
    }
    const start = base | <u64>load<u16>(header) << 16;
    const stated = <u32>load<u16>(header, 2) + 1;
    const isRuns = hasRuns && (load<u8>(runFlags + (i >> 3)) >> <u8>(i & 7) & 1) != 0;
    const bits = isRuns
      ? readRanges(start, read16(), true)
      : stated > ARRAY_BITS_MAX
      ? readBitset(start)
      : readRanges(start, stated, false);
    if (bits != stated) problemNote(PROBLEM_BITMAP);
  }
}

function readBuckets(): void {
  let lowest: u64 = 0;
  for (let left = read64(); left > 0 && problem == 0; left--) {
    const high = <u64>read32();
    // No string is long enough for more than the first bucket to have bits.
    if (high < lowest || high > <u64>i32.MAX_VALUE) problemNote(PROBLEM_BITMAP);
    readBucket(high << 32);
    lowest = high + 1;
  }
  if (inputLeft() != 0) problemNote(PROBLEM_BITMAP);
}

/** Reads a bitmap, which is the string last read then; false if there is a problem. */
export function decodeBitmap(): bool {
  const length = readLength();
  if (!readString()) return false;
  if (length > BYTES_MAX) {
    problemNote(PROBLEM_BITMAP_LENGTH);
    return false;
  }
  const place = inputPause();
  inputBegin(textPtr, textLength);
  if (textReserve(<u32>length)) {
    memory.fill(textPtr, 0, textLength);
    readBuckets();
    if (problem != 0) {
      // Where the bitmap ends too early, more of the file would not help.
      problemReset();
      problemNote(PROBLEM_BITMAP);
    }
  }
  inputResume(place);
  return problem == 0;
}
