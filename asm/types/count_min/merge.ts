/** Replacing a sketch with a weighted sum of sketches of its dimensions, which may include itself. */
import { put64, undoBytes, undoReserve } from "../../keyspace/undo";
import { flatPeek, flatWrite } from "../../paged/flat";
import { cellLoad, cellMax } from "./cells";
import {
  COUNT_MIN_DONE,
  COUNT_MIN_NO_MEMORY,
  COUNT_MIN_OVERFLOW,
  COUNT_MIN_TERM_BYTES,
  COUNT_MIN_TERM_WEIGHT,
} from "./constants";
import { cellBytes, counterBytes, countersOf, Sketch, sketchOf } from "./sketch";

/** Counters are summed a batch at a time, so that each source is read sequentially. */
const BATCH_COUNTERS: u32 = 256;
/** An i64 for each counter of a batch. */
const SUMS: u32 = <u32>memory.data(BATCH_COUNTERS * 8, 8);

/** A term is a u32 entry, and an i64 weight at COUNT_MIN_TERM_WEIGHT. */
// @ts-ignore: decorator
@inline
function sourceOf(term: u32): Sketch {
  return sketchOf(load<u32>(term));
}

/** Adds `weight` times each of the numbers of so many bytes at `values` to SUMS; false if i64 overflows. */
function accumulate(values: u32, bytes: u32, count: u32, weight: i64): bool {
  if (weight == 0) return true;
  const valueMax = (<u64>i64.MAX_VALUE + <u64>(weight < 0)) / <u64>abs<i64>(weight);
  for (let i: u32 = 0; i < count; i++) {
    const value = cellLoad(values + i * bytes, bytes);
    const product = <i64>value * weight;
    const sum = load<i64>(SUMS + (i << 3));
    const next = sum + product;
    if (value > valueMax || ((sum ^ next) & (product ^ next)) < 0) return false;
    store<i64>(SUMS + (i << 3), next);
  }
  return true;
}

/** Sets SUMS to the weighted sums of `count` counters from the `first` on; false if i64 overflows. */
function sumBatch(terms: u32, end: u32, first: u32, count: u32): bool {
  memory.fill(SUMS, 0, count << 3);
  for (let term = terms; term != end; term += COUNT_MIN_TERM_BYTES) {
    const source = sourceOf(term);
    const bytes = cellBytes(source.cellSize);
    const values = flatPeek(source.pages, countersOf(source) + <u64>(first * bytes), count * bytes);
    if (!accumulate(values, bytes, count, load<i64>(term, COUNT_MIN_TERM_WEIGHT))) return false;
  }
  return true;
}

/** Computes all counters, and stores them if `isStored`; false if one is negative or too large. */
function sumCounters(target: Sketch, terms: u32, end: u32, isStored: bool): bool {
  const bytes = cellBytes(target.cellSize);
  const sumMax = cellMax(bytes);
  const total = target.width * target.depth;
  for (let first: u32 = 0; first < total; first += BATCH_COUNTERS) {
    const count = min<u32>(total - first, BATCH_COUNTERS);
    if (!sumBatch(terms, end, first, count)) return false;
    for (let i: u32 = 0; i < count; i++) {
      const sum = load<u64>(SUMS + (i << 3));
      if (sum > sumMax) return false;
      // The next counter overwrites the high bytes, which are zeros.
      store<u64>(SUMS + i * bytes, sum);
    }
    if (!isStored) continue;
    const at = countersOf(target) + <u64>(first * bytes);
    if (target.pages == 0) memory.copy(<u32>at, SUMS, count * bytes);
    else flatWrite(target.pages, at, SUMS, count * bytes);
  }
  return true;
}

/** Sets `target` to the sum of an array of terms. Returns COUNT_MIN_*. */
export function sketchMerge(target: Sketch, terms: u32, termCount: u32): i32 {
  const end = terms + termCount * COUNT_MIN_TERM_BYTES;
  const countOffset = <u32>offsetof<Sketch>("count");
  store<i64>(SUMS, 0);
  for (let term = terms; term != end; term += COUNT_MIN_TERM_BYTES) {
    const source = sourceOf(term);
    if (source.width != target.width || source.depth != target.depth) unreachable();
    const weight = load<i64>(term, COUNT_MIN_TERM_WEIGHT);
    if (!accumulate(changetype<u32>(source) + countOffset, <u32>sizeof<u64>(), 1, weight)) return COUNT_MIN_OVERFLOW;
  }
  const count = load<i64>(SUMS);
  if (count < 0 || !sumCounters(target, terms, end, false)) return COUNT_MIN_OVERFLOW;
  if (!undoReserve(2) || target.pages == 0 && !undoBytes(<u32>countersOf(target), counterBytes(target))) {
    return COUNT_MIN_NO_MEMORY;
  }
  sumCounters(target, terms, end, true);
  put64(changetype<u32>(target) + countOffset, <u64>count);
  return COUNT_MIN_DONE;
}
