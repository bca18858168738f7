/**
 * HyperLogLogs: strings in Redis's own layout, byte for byte, so that they may
 * come from a Redis by SET and go to one by GET.
 *
 *   +0  "HYLL"
 *   +4  u8   0 dense, 1 sparse
 *   +5  3 bytes, zero
 *   +8  u64  cached cardinality; its highest bit says that it is out of date
 *   +16 16384 registers
 *         dense: 6 bits each, the first in the lowest bits
 *         sparse: runs, of one byte but for XZERO
 *           ZERO  00llllll           l+1 registers (1-64) are 0
 *           XZERO 01llllll llllllll  l+1 registers (1-16384) are 0
 *           VAL   1vvvvvll           l+1 registers (1-4) are v+1 (1-32)
 *
 * A register holds the longest run of zeros, plus one, that the hashes of the
 * elements it stands for began with. Anyone may SET any bytes, so nothing here
 * trusts them: runs are followed no further than the string goes, and registers
 * no further than there are.
 */
import { murmurHash64A } from "../base/murmur";

export const REGISTERS: u32 = 16384;
const REGISTER_BITS: u32 = 6;
const INDEX_BITS: u64 = 14;
/** Bits of the hash that are looked through for the first one set. */
const PATTERN_BITS: u64 = 50;

export const HEADER_BYTES: u32 = 16;
export const DENSE_BYTES: u32 = HEADER_BYTES + REGISTERS * REGISTER_BITS / 8;
/** Bytes of a new one: a single XZERO. */
export const EMPTY_BYTES: u32 = HEADER_BYTES + 2;

/** "HYLL", the first byte lowest. */
const MAGIC: u32 = 0x4c4c5948;
export const DENSE: u32 = 0;
const SPARSE: u32 = 1;

const HASH_SEED: u64 = 0xadc83b19;

// ------------------------------------------------------------------- header

/** Whether a string looks like one: what Redis checks before it goes on. */
export function hllLooksRight(ptr: u32, length: u32): bool {
  if (length < HEADER_BYTES || load<u32>(ptr) != MAGIC) return false;
  const encoding = <u32>load<u8>(ptr, 4);
  return encoding == SPARSE || encoding == DENSE && length == DENSE_BYTES;
}

// @ts-ignore: decorator
@inline
export function isDense(ptr: u32): bool {
  return load<u8>(ptr, 4) == DENSE;
}

/** Writes the EMPTY_BYTES of one without elements. */
export function writeEmpty(ptr: u32): void {
  memory.fill(ptr, 0, EMPTY_BYTES);
  store<u32>(ptr, MAGIC);
  store<u8>(ptr, SPARSE, 4);
  store<u16>(ptr, 0xff7f, HEADER_BYTES);
}

/** Offset of the byte that says whether the cached cardinality is out of date. */
export const CACHE_FLAG: u32 = 15;

// @ts-ignore: decorator
@inline
export function isCached(ptr: u32): bool {
  return (load<u8>(ptr, CACHE_FLAG) & 0x80) == 0;
}

// @ts-ignore: decorator
@inline
export function dropCached(ptr: u32): void {
  store<u8>(ptr, load<u8>(ptr, CACHE_FLAG) | 0x80, CACHE_FLAG);
}

// --------------------------------------------------------------------- hash

/** The register of the last element looked at, and what it would hold. */
export let elementIndex: u32 = 0;
export let elementValue: u32 = 0;

/** Sets `elementIndex` and `elementValue`. */
export function lookAt(ptr: u32, length: u32): void {
  const hash = murmurHash64A(ptr, length, HASH_SEED);
  elementIndex = <u32>hash & REGISTERS - 1;
  const pattern = hash >> INDEX_BITS | <u64>1 << PATTERN_BITS;
  elementValue = <u32>ctz(pattern) + 1;
}

// ---------------------------------------------------------- dense registers

/** The first of the one or two bytes that hold a register. */
// @ts-ignore: decorator
@inline
export function registerByte(index: u32): u32 {
  return index * REGISTER_BITS >> 3;
}

/** A register of the dense ones at `registers`. */
export function denseGet(registers: u32, index: u32): u32 {
  const at = registers + registerByte(index);
  const shift = index * REGISTER_BITS & 7;
  // The last register ends with its byte: the one behind is never read.
  const bytes = shift > 2 ? <u32>load<u16>(at) : <u32>load<u8>(at);
  return bytes >> shift & 63;
}

/** Sets a register of the dense ones at `registers`. */
export function denseSet(registers: u32, index: u32, value: u32): void {
  const at = registers + registerByte(index);
  const shift = index * REGISTER_BITS & 7;
  if (shift > 2) {
    const bytes = <u32>load<u16>(at);
    store<u16>(at, <u16>(bytes & ~(63 << shift) | value << shift));
  } else {
    const byte = <u32>load<u8>(at);
    store<u8>(at, <u8>(byte & ~(63 << shift) | value << shift));
  }
}

/** Sixteen dense registers (12 bytes) are read by loads of 16 bytes. */
const PACKED_BYTES: u32 = 12;

/**
 * The masks of `unpackMax` and `packAll`. V8 keeps a loaded vector in a register, whereas it
 * builds a constant one again at each use.
 */
const MASKS: u32 = <u32>memory.data<u32>([0x00000fff, 0x0fff0000, 0x003f003f, 0x3f003f00], 16);

// @ts-ignore: decorator
@inline
function maskAt(index: u32): v128 {
  return v128.load32_splat(MASKS + (index << 2));
}

/** The shuffles that give each three bytes a lane of four, and that close the gaps again. */
const SPREAD: u32 = <u32>memory.data<i8>([0, 1, 2, -1, 3, 4, 5, -1, 6, 7, 8, -1, 9, 10, 11, -1], 16);
const GATHER: u32 = <u32>memory.data<i8>([0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, -1, -1, -1, -1], 16);

/** Raises registers of a byte each to the dense ones at `packed`; `count` is a multiple of 16. */
function unpackMax(bytes: u32, packed: u32, count: u32): void {
  const spread = v128.load(SPREAD);
  const lowPair = maskAt(0);
  const highPair = maskAt(1);
  const lowOne = maskAt(2);
  const highOne = maskAt(3);
  for (const end = bytes + count; bytes < end; bytes += 16) {
    const words = i8x16.swizzle(v128.load(packed), spread);
    const pairs = v128.or(v128.and(words, lowPair), v128.and(i32x4.shl(words, 4), highPair));
    const values = v128.or(v128.and(pairs, lowOne), v128.and(i32x4.shl(pairs, 2), highOne));
    v128.store(bytes, i8x16.max_u(v128.load(bytes), values));
    packed += PACKED_BYTES;
  }
}

/** Dense registers from REGISTERS bytes. */
export function packAll(registers: u32, bytes: u32): void {
  const gather = v128.load(GATHER);
  const lowPair = maskAt(0);
  const highPair = maskAt(1);
  const lowOne = maskAt(2);
  const highOne = maskAt(3);
  for (const end = bytes + REGISTERS; bytes < end; bytes += 16) {
    const values = v128.load(bytes);
    const pairs = v128.or(v128.and(values, lowOne), i32x4.shr_u(v128.and(values, highOne), 2));
    const words = v128.or(v128.and(pairs, lowPair), i32x4.shr_u(v128.and(pairs, highPair), 4));
    const packed = i8x16.swizzle(words, gather);
    v128.store64_lane(registers, packed, 0);
    v128.store32_lane(registers, packed, 2, 8);
    registers += PACKED_BYTES;
  }
}

// ----------------------------------------------------------- sparse registers

/** The run that `readRun` read last: its bytes, its registers, their value. */
export let runBytes: u32 = 0;
export let runLength: u32 = 0;
export let runValue: u32 = 0;

/** Looks at the run at `at`; the string goes up to `end`, which is behind it. */
// @ts-ignore: decorator
@inline
export function readRun(at: u32, end: u32): void {
  const byte = <u32>load<u8>(at);
  runBytes = 1;
  runValue = 0;
  if (byte & 0x80) {
    runLength = (byte & 3) + 1;
    runValue = (byte >> 2 & 31) + 1;
  } else if (byte & 0x40) {
    // A second byte that is not there counts as 0, as Redis reads it.
    const low = at + 1 < end ? <u32>load<u8>(at, 1) : 0;
    runLength = ((byte & 63) << 8 | low) + 1;
    runBytes = 2;
  } else runLength = byte + 1;
}

/** The registers of the runs that `skipRuns` skipped, and the last of those runs, or 0. */
export let skippedRegisters: u32 = 0;
export let skippedLast: u32 = 0;

/**
 * Skips runs from `at` on, sixteen bytes at a time, as long as they hold at most `limit`
 * registers in all. Returns the first run that was not skipped.
 */
export function skipRuns(at: u32, end: u32, limit: u32): u32 {
  let registers: u32 = 0;
  let last: u32 = 0;
  while (end - at > 16) {
    const bytes = v128.load(at);
    const likeXzero = i8x16.gt_s(bytes, i8x16.splat(0x3f));
    const seconds = secondBytes(<u32>i8x16.bitmask(likeXzero));
    const overhang = seconds >> 16;
    const total = registers + registersIn(bytes, likeXzero, seconds) +
      <u32>load<u8>(at, 16) * overhang;
    if (total > limit) break;
    registers = total;
    last = at + 15 - (seconds >> 15 & 1);
    at += 16 + overhang;
  }
  skippedRegisters = registers;
  skippedLast = last;
  return at;
}

/**
 * A bit for each second byte of an XZERO, from a bit for each byte that looks like a first
 * one. In a row of those every other one is, so a carry marks the rows that begin at odd bits.
 */
// @ts-ignore: decorator
@inline
function secondBytes(likeXzero: u32): u32 {
  const even: u32 = 0x15555;
  const following = likeXzero << 1;
  const oddStarts = likeXzero & ~even & ~following;
  return (even ^ oddStarts + likeXzero << 1) & following;
}

/** The registers that sixteen bytes of runs account for. */
// @ts-ignore: decorator
@inline
function registersIn(bytes: v128, likeXzero: v128, seconds: u32): u32 {
  const bits = i8x16(1, 2, 4, 8, 16, 32, 64, -128, 1, 2, 4, 8, 16, 32, 64, -128);
  const spread = i8x16.swizzle(
    i32x4.splat(seconds),
    i8x16(0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 1, 1, 1, 1),
  );
  const isSecond = i8x16.eq(v128.and(spread, bits), bits);
  const isVal = i8x16.lt_s(bytes, i8x16.splat(0));
  const lengthBits = v128.bitselect(i8x16.splat(3), i8x16.splat(63), isVal);
  const lengths = v128.and(bytes, lengthBits);
  const ofFirst = i8x16.add(v128.andnot(lengths, likeXzero), i8x16.splat(1));
  const low = i16x8.extadd_pairwise_i8x16_u(v128.bitselect(bytes, ofFirst, isSecond));
  const high = i16x8.extadd_pairwise_i8x16_u(v128.and(lengths, v128.andnot(likeXzero, isSecond)));
  const sums = i32x4.extadd_pairwise_i16x8_u(i16x8.add(low, i16x8.shl(high, 8)));
  const pairs = <u64>i64x2.extract_lane(sums, 0) + <u64>i64x2.extract_lane(sums, 1);
  return <u32>pairs + <u32>(pairs >> 32);
}

/** Whether the runs of a sparse one stand for all registers and no more. */
export function sparseIsWhole(ptr: u32, length: u32): bool {
  const end = ptr + length;
  let at = skipRuns(ptr + HEADER_BYTES, end, REGISTERS);
  let index = skippedRegisters;
  for (; at < end; at += runBytes) {
    readRun(at, end);
    index += runLength;
    if (index > REGISTERS) return false;
  }
  return index == REGISTERS;
}

/**
 * Writes the DENSE_BYTES that a sparse one amounts to; false when it is
 * corrupt.
 */
export function sparseToDense(ptr: u32, length: u32, target: u32): bool {
  memory.copy(target, ptr, HEADER_BYTES);
  store<u8>(target, <u8>DENSE, 4);
  const registers = target + HEADER_BYTES;
  memory.fill(registers, 0, DENSE_BYTES - HEADER_BYTES);
  const end = ptr + length;
  let index: u32 = 0;
  for (let at = ptr + HEADER_BYTES; at < end; at += runBytes) {
    readRun(at, end);
    if (index + runLength > REGISTERS) return false;
    if (runValue == 0) {
      index += runLength;
      continue;
    }
    for (const stop = index + runLength; index < stop; index++) {
      denseSet(registers, index, runValue);
    }
  }
  return index == REGISTERS;
}

// -------------------------------------------------------------------- union

/** Registers of a byte each: the greatest of all that were merged. */
export const union: u32 = <u32>memory.data(REGISTERS, 16);

/** Forgets what was merged. */
export function unionClear(): void {
  memory.fill(union, 0, REGISTERS);
}

/** A copy of the last sixteen dense registers, behind which nothing may be read. */
const lastPacked: u32 = <u32>memory.data(16, 16);

function mergeDense(registers: u32): void {
  const last = REGISTERS - 16;
  unpackMax(union, registers, last);
  memory.copy(lastPacked, registers + registerByte(last), PACKED_BYTES);
  unpackMax(union + last, lastPacked, 16);
}

/** Merges one that looks right into the union; false when it is corrupt. */
export function unionMerge(ptr: u32, length: u32): bool {
  if (isDense(ptr)) {
    mergeDense(ptr + HEADER_BYTES);
    return true;
  }
  const end = ptr + length;
  let index: u32 = 0;
  for (let at = ptr + HEADER_BYTES; at < end; at += runBytes) {
    readRun(at, end);
    if (index + runLength > REGISTERS) return false;
    if (runValue == 0) {
      index += runLength;
      continue;
    }
    for (const stop = index + runLength; index < stop; index++) {
      if (<u32>load<u8>(union + index) < runValue) {
        store<u8>(union + index, <u8>runValue);
      }
    }
  }
  return index == REGISTERS;
}

// -------------------------------------------------------------- cardinality

/** How many registers hold each value; 64, though only 52 can come from a hash. */
const histogram: u32 = <u32>memory.data(64 * 4, 16);

// @ts-ignore: decorator
@inline
function tally(value: u32, registers: u32): void {
  const at = histogram + (value << 2);
  store<u32>(at, load<u32>(at) + registers);
}

/** Bytes whose matches fit counters of one byte: 128 vectors. */
const TALLY_BYTES: u32 = 2048;

/** Adds sixteen counters of one byte to the histogram. */
// @ts-ignore: decorator
@inline
function tallyLanes(value: u32, counts: v128): void {
  const sums = i32x4.extadd_pairwise_i16x8_u(i16x8.extadd_pairwise_i8x16_u(counts));
  const pairs = <u64>i64x2.extract_lane(sums, 0) + <u64>i64x2.extract_lane(sums, 1);
  tally(value, <u32>pairs + <u32>(pairs >> 32));
}

/** Counts which of TALLY_BYTES registers hold `value` and each of the three values above it. */
function tallyFour(from: u32, value: u32): void {
  const first = i8x16.splat(<i8>value);
  const second = i8x16.splat(<i8>(value + 1));
  const third = i8x16.splat(<i8>(value + 2));
  const fourth = i8x16.splat(<i8>(value + 3));
  let firsts = i8x16.splat(0);
  let seconds = firsts;
  let thirds = firsts;
  let fourths = firsts;
  for (let at = from; at < from + TALLY_BYTES; at += 16) {
    const bytes = v128.load(at);
    firsts = i8x16.sub(firsts, i8x16.eq(bytes, first));
    seconds = i8x16.sub(seconds, i8x16.eq(bytes, second));
    thirds = i8x16.sub(thirds, i8x16.eq(bytes, third));
    fourths = i8x16.sub(fourths, i8x16.eq(bytes, fourth));
  }
  tallyLanes(value, firsts);
  tallyLanes(value + 1, seconds);
  tallyLanes(value + 2, thirds);
  tallyLanes(value + 3, fourths);
}

/** Counts the registers of the union, four values at a time, until all are accounted for. */
function tallyUnion(): void {
  let counted: u32 = 0;
  for (let value: u32 = 0; value < 64 && counted < REGISTERS; value += 4) {
    for (let from = union; from < union + REGISTERS; from += TALLY_BYTES) tallyFour(from, value);
    for (let i = value; i < value + 4; i++) counted += load<u32>(histogram + (i << 2));
  }
}

function tallySparse(ptr: u32, length: u32): bool {
  const end = ptr + length;
  let index: u32 = 0;
  for (let at = ptr + HEADER_BYTES; at < end; at += runBytes) {
    readRun(at, end);
    index += runLength;
    if (index > REGISTERS) return false;
    tally(runValue, runLength);
  }
  return index == REGISTERS;
}

/** 1 / (2 ln 2) */
const ALPHA: f64 = 0.721347520444481703680;

/** Sigma and tau as Ertl defines them (arXiv:1702.01284). */
function sigma(x: f64): f64 {
  if (x == 1) return Infinity;
  let before: f64;
  let y: f64 = 1;
  let z = x;
  do {
    x *= x;
    before = z;
    z += x * y;
    y += y;
  } while (before != z);
  return z;
}

function tau(x: f64): f64 {
  if (x == 0 || x == 1) return 0;
  let before: f64;
  let y: f64 = 1;
  let z = 1 - x;
  do {
    x = sqrt<f64>(x);
    before = z;
    y *= 0.5;
    z -= (1 - x) * (1 - x) * y;
  } while (before != z);
  return z / 3;
}

/** The nearest integer, halves away from 0; what C makes of one out of range. */
function rounded(value: f64): i64 {
  if (!(value < 9223372036854775808.0)) return i64.MIN_VALUE;
  const whole = floor<f64>(value);
  return <i64>(value - whole >= 0.5 ? whole + 1 : whole);
}

/** The cardinality that the histogram speaks for. */
function estimate(): i64 {
  const registers = <f64>REGISTERS;
  const highest = PATTERN_BITS + 1;
  const full = <f64>load<u32>(histogram + (<u32>highest << 2));
  let z = registers * tau((registers - full) / registers);
  for (let value = <u32>PATTERN_BITS; value != 0; value--) {
    z = (z + <f64>load<u32>(histogram + (value << 2))) * 0.5;
  }
  const empty = <f64>load<u32>(histogram);
  z += registers * sigma(empty / registers);
  return rounded(ALPHA * registers * registers / z);
}

/** The last cardinality that was computed. */
export let cardinality: i64 = 0;

/** Computes the cardinality of one that looks right; false when it is corrupt. It may overwrite the union. */
export function countOf(ptr: u32, length: u32): bool {
  if (isDense(ptr)) {
    unionClear();
    mergeDense(ptr + HEADER_BYTES);
    countUnion();
    return true;
  }
  memory.fill(histogram, 0, 64 * 4);
  if (!tallySparse(ptr, length)) return false;
  cardinality = estimate();
  return true;
}

/** Computes the cardinality of the union. */
export function countUnion(): void {
  memory.fill(histogram, 0, 64 * 4);
  tallyUnion();
  cardinality = estimate();
}
