/**
 * Decodes a whole bit-packed array of a block (`postings.ts`) at once. Eight values of
 * up to eight bits are one load. A swizzle gives each a 16-bit lane with its two bytes, and a
 * multiplication stands in for the shift by lane that WASM lacks.
 */
import { setWord } from "./arrays";
import { Block, BLOCK_POSTINGS, unpack } from "./postings";

const LANE_WIDTH_MAX: u32 = 8;
/** Four values of up to this many bits come with one scalar load. */
const QUARTET_WIDTH_MAX: u32 = 14;
const WORDS_BYTES: u32 = BLOCK_POSTINGS << 2;

// @ts-ignore: decorator
@inline
function firstBits(width: u32): v128 {
  return i16x8.mul(i16x8(0, 1, 2, 3, 4, 5, 6, 7), i16x8.splat(<i16>width));
}

/** The indexes of each lane's bytes. */
// @ts-ignore: decorator
@inline
function laneBytes(width: u32): v128 {
  return i16x8.add(i16x8.mul(i16x8.shr_u(firstBits(width), 3), i16x8.splat(0x101)), i16x8.splat(0x100));
}

/** The factors that move each lane's value to bit 7. */
// @ts-ignore: decorator
@inline
function laneFactors(width: u32): v128 {
  const powers = i8x16(-128, 64, 32, 16, 8, 4, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0);
  return i8x16.swizzle(powers, v128.or(v128.and(firstBits(width), i16x8.splat(7)), i16x8.splat(0x800)));
}

// @ts-ignore: decorator
@inline
function unpackEight(array: u32, bytes: v128, factors: v128, mask: v128): v128 {
  return v128.and(i16x8.shr_u(i16x8.mul(i8x16.swizzle(v128.load64_zero(array), bytes), factors), 7), mask);
}

/** Writes the running sums from `sum` on of the values, each increased by `base`. */
export function unpackSums(array: u32, width: u32, base: u32, sum: u32, target: u32): void {
  if (width > LANE_WIDTH_MAX || base > <u32>u8.MAX_VALUE) return unpackWideSums(array, width, base, sum, target);
  const bytes = laneBytes(width);
  const factors = laneFactors(width);
  const mask = i16x8.splat(<i16>((<u32>1 << width) - 1));
  const bases = i16x8.splat(<i16>base);
  let carry = i32x4.splat(sum);
  for (const end = target + WORDS_BYTES; target < end; target += 32, array += width) {
    let sums = i16x8.add(unpackEight(array, bytes, factors, mask), bases);
    sums = i16x8.add(sums, i64x2.shl(sums, 16));
    sums = i16x8.add(sums, i64x2.shl(sums, 32));
    const low = i32x4.add(i32x4.extend_low_i16x8_u(sums), carry);
    const high = i32x4.add(i32x4.extend_high_i16x8_u(sums), v128.shuffle<u32>(low, low, 3, 3, 3, 3));
    v128.store(target, low);
    v128.store(target, high, 16);
    carry = v128.shuffle<u32>(high, high, 3, 3, 3, 3);
  }
}

function unpackWideSums(array: u32, width: u32, base: u32, sum: u32, target: u32): void {
  if (width > QUARTET_WIDTH_MAX) {
    for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) setWord(target, i, sum += unpack(array, width, i) + base);
    return;
  }
  const mask = (<u32>1 << width) - 1;
  for (let i: u32 = 0, bit: u32 = 0; i < WORDS_BYTES; i += 16, bit += width << 2) {
    let word = load<u64>(array + (bit >> 3)) >> <u64>(bit & 7);
    store<u32>(target + i, sum += (<u32>word & mask) + base);
    store<u32>(target + i, sum += (<u32>(word >>= width) & mask) + base, 4);
    store<u32>(target + i, sum += (<u32>(word >>= width) & mask) + base, 8);
    store<u32>(target + i, sum += (<u32>(word >> width) & mask) + base, 12);
  }
}

/** Writes the frequencies of a block as u16. False if they may be too large for that. */
export function unpackFrequencies(block: Block, target: u32): bool {
  if (<u32>max(block.countWidth, block.surplusWidth) > LANE_WIDTH_MAX || block.countBase > <u32>u8.MAX_VALUE) return false;
  const end = target + (BLOCK_POSTINGS << 1);
  const bases = i16x8.splat(<i16>block.countBase);
  let width = <u32>block.countWidth;
  let bytes = laneBytes(width);
  let factors = laneFactors(width);
  let mask = i16x8.splat(<i16>((<u32>1 << width) - 1));
  for (let at = target, array = block.counts; at < end; at += 16, array += width) {
    v128.store(at, i16x8.max_u(i16x8.add(unpackEight(array, bytes, factors, mask), bases), i16x8.splat(1)));
  }
  if ((width = block.surplusWidth) == 0) return true;
  bytes = laneBytes(width);
  factors = laneFactors(width);
  mask = i16x8.splat(<i16>((<u32>1 << width) - 1));
  for (let at = target, array = block.surpluses; at < end; at += 16, array += width) {
    v128.store(at, i16x8.add(unpackEight(array, bytes, factors, mask), v128.load(at)));
  }
  return true;
}
