/** The score of one posting, and for BM25STD the postings of a block that can exceed a score. */
import { SCORER_BM25, SCORER_BM25STD } from "../constants";
import { Cursor } from "../cursor";
import { addEffort } from "../effort";
import { unpackFrequencies } from "../packed";
import { BLOCK_POSTINGS, SPARSITY_SCALE, Term } from "../postings";
import { Segment } from "../segment";
import { Query } from "./plan";

/** The parameters of BM25, rounded to 32 bits as in RediSearch. */
const K1: f64 = <f32>1.2;
const K1_PLUS_1: f64 = <f32>2.2;
const B: f64 = 0.75;
const LEGACY_B: f64 = 0.5;

/** Covers the rounding errors of a bound. */
export const BOUND_MARGIN: f64 = 1 + 1e-9;

/** An upper bound of BM25STD's `leafScore` for a frequency of 1. */
export const SINGLE_BOUND: f64 = K1_PLUS_1 / (1 + K1 * (1 - B));

/** The result of `leastFrequency` for a block in which no posting is enough. */
export const NO_FREQUENCY: u32 = u32.MAX_VALUE;

/** A posting that may exceed a score. */
@unmanaged
export class Contender {
  /** Its index in the block. */
  posting: u32;
  frequency: u32;
}

export const CONTENDER_BYTES: u32 = offsetof<Contender>();
export const CONTENDERS = <u32>memory.data(BLOCK_POSTINGS * CONTENDER_BYTES, 8);
const FREQUENCIES = <u32>memory.data(BLOCK_POSTINGS << 1, 16);

/** The score of a leaf of weight 1. */
// @ts-ignore: decorator
@inline
export function leafScore(query: Query, frequency: f64, doc: u32): f64 {
  if (frequency > query.frequencyMax) frequency = query.frequencyMax;
  if (query.scorer == SCORER_BM25STD) {
    const length = <f64>query.segment.lengthOf(doc);
    return frequency * K1_PLUS_1 / (frequency + K1 * (1 - B) + query.lengthFactor * length);
  }
  if (query.scorer != SCORER_BM25) return frequency;
  return frequency / (frequency + K1 * (1 - LEGACY_B + LEGACY_B * query.averageLength));
}

export function setAverageLength(query: Query, length: f64): void {
  query.averageLength = length;
  query.lengthFactor = length == 0 ? 0 : K1 * B / length;
}

const WILDCARD = changetype<Query>(memory.data(offsetof<Query>(), 8));

/** A document's score by BM25STD for the query `*` with a weight. */
export function wildcardScore(segment: u32, doc: u32, weight: f64, averageLength: f64): f64 {
  WILDCARD.segment = changetype<Segment>(segment);
  WILDCARD.scorer = SCORER_BM25STD;
  WILDCARD.frequencyMax = 1;
  setAverageLength(WILDCARD, averageLength);
  return weight * leafScore(WILDCARD, 1, doc) * WILDCARD.segment.score(doc);
}

/** The highest frequency in a block or the tail. */
// @ts-ignore: decorator
@inline
function highestFrequency(term: Term, block: u32): f64 {
  const frequency = block == term.blockCount ? term.frequencyMax : term.skip(block).frequencyMax;
  return frequency == u16.MAX_VALUE ? Infinity : <f64>frequency;
}

/** The least denominator of its scores per frequency, without the part that falls as that grows. */
// @ts-ignore: decorator
@inline
function leastNorm(query: Query, term: Term, block: u32): f64 {
  const sparsity = block == term.blockCount ? term.sparsityMin : term.skip(block).sparsityMin;
  return 1 + query.lengthFactor * (<f64>sparsity / SPARSITY_SCALE);
}

/** An upper bound of BM25STD's `leafScore` in a block or the tail. */
export function blockBound(query: Query, term: Term, block: u32): f64 {
  return K1_PLUS_1 / (leastNorm(query, term, block) + K1 * (1 - B) / highestFrequency(term, block));
}

/** The `leafScore` that a term of this weight must exceed to make a hit on its own. Negative if any will do. */
export function neededScore(query: Query, factor: f64): f64 {
  const threshold = query.hits.threshold;
  const scale = factor * query.segment.scoreMax * BOUND_MARGIN;
  if (!(threshold >= 0) || !isFinite(scale)) return -1;
  return scale == 0 ? Infinity : threshold / scale;
}

/** The frequency that a posting of a block needs at least to exceed a `leafScore`. */
export function leastFrequency(query: Query, term: Term, block: u32, score: f64): u32 {
  if (score < 0) return 1;
  const slack = K1_PLUS_1 - score * leastNorm(query, term, block);
  const saturation = score * (K1 * (1 - B));
  if (!(slack * highestFrequency(term, block) > saturation)) return NO_FREQUENCY;
  return saturation < slack * i16.MAX_VALUE ? <i32>(saturation / slack) + 1 : <i32>i16.MAX_VALUE;
}

/**
 * Writes the loaded postings that may exceed a `leafScore` to `CONTENDERS`, and returns their
 * end. They are filtered by their frequency, and then by the length of their document.
 */
export function listContenders(query: Query, cursor: Cursor, frequencyMin: u32, score: f64): u32 {
  const end = listFrequent(cursor, frequencyMin);
  addEffort(32 + (end - CONTENDERS >> 2));
  if (query.scorer != SCORER_BM25STD) return end;
  const segment = query.segment;
  const gain = K1_PLUS_1 - score;
  const saturation = score * (K1 * (1 - B));
  const lengthCost = score * query.lengthFactor;
  let kept = CONTENDERS;
  // The loop has neither a division nor a branch on a length, so its cache misses overlap.
  for (let at = CONTENDERS; at < end; at += CONTENDER_BYTES) {
    const posting = changetype<Contender>(at).posting;
    const frequency = changetype<Contender>(at).frequency;
    const length = segment.lengthOf(cursor.doc(posting));
    putContender(kept, posting, frequency);
    kept += <u32>(gain * <f64>frequency > saturation + lengthCost * <f64>length) * CONTENDER_BYTES;
  }
  return kept;
}

// @ts-ignore: decorator
@inline
function putContender(at: u32, posting: u32, frequency: u32): void {
  changetype<Contender>(at).posting = posting;
  changetype<Contender>(at).frequency = frequency;
}

/** Writes the loaded postings with at least this frequency to `CONTENDERS`, and returns their end. */
function listFrequent(cursor: Cursor, frequencyMin: u32): u32 {
  let end = CONTENDERS;
  if (!cursor.block || !unpackFrequencies(cursor.block, FREQUENCIES)) {
    for (let posting: u32 = 0; posting < cursor.count; posting++) {
      const frequency = cursor.frequencyAt(posting);
      putContender(end, posting, frequency);
      end += <u32>(frequency >= frequencyMin) * CONTENDER_BYTES;
    }
    return end;
  }
  const below = i16x8.splat(<i16>(frequencyMin - 1));
  for (let first: u32 = 0; first < BLOCK_POSTINGS; first += 64) {
    let bits: u64 = 0;
    for (let i: u32 = 0; i < 64; i += 16) {
      const at = FREQUENCIES + (first + i << 1);
      const areFrequent = i8x16.narrow_i16x8_s(i16x8.gt_s(v128.load(at), below), i16x8.gt_s(v128.load(at, 16), below));
      bits |= <u64>i8x16.bitmask(areFrequent) << i;
    }
    for (; bits != 0; bits &= bits - 1, end += CONTENDER_BYTES) {
      const posting = first + <u32>ctz(bits);
      putContender(end, posting, load<u16>(FREQUENCIES + (posting << 1)));
    }
  }
  return end;
}
