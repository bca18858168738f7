/** Replacing a sketch with a weighted sum of sketches of its dimensions, which may include itself. */
import { put64, undoBytes, undoReserve } from "../../keyspace/undo";
import {
  COUNT_MIN_COUNTER_BYTES,
  COUNT_MIN_DONE,
  COUNT_MIN_NO_MEMORY,
  COUNT_MIN_OVERFLOW,
  COUNT_MIN_TERM_BYTES,
  COUNT_MIN_TERM_WEIGHT,
} from "./constants";
import { COUNTER_MAX, counterBytes, countersOf, Sketch, sketchOf } from "./sketch";

/** Stands for a sum that has left the range of i64. Like any negative sum, it is refused. */
const OUT_OF_RANGE: i64 = -1;

/** A term is a u32 entry, and an i64 weight at COUNT_MIN_TERM_WEIGHT. */
// @ts-ignore: decorator
@inline
function sourceOf(term: u32): Sketch {
  return sketchOf(load<u32>(term));
}

function productOverflows(value: u64, weight: i64): bool {
  const magnitude = <u64>abs<i64>(weight);
  if (magnitude == 0 || clz<u64>(value) + clz<u64>(magnitude) > 64) return false;
  return value > (<u64>i64.MAX_VALUE + <u64>(weight < 0)) / magnitude;
}

/** The weighted sum of the counters at an offset, or of the total counts if `T` is u64. */
function weightedSum<T>(terms: u32, end: u32, offset: u32): i64 {
  let sum: i64 = 0;
  for (let term = terms; term != end; term += COUNT_MIN_TERM_BYTES) {
    const source = sourceOf(term);
    const value = sizeof<T>() == 8 ? source.count : <u64>load<u32>(countersOf(source) + offset);
    const weight = load<i64>(term, COUNT_MIN_TERM_WEIGHT);
    if (productOverflows(value, weight)) return OUT_OF_RANGE;
    const product = <i64>value * weight;
    const next = sum + product;
    if (((sum ^ next) & (product ^ next)) < 0) return OUT_OF_RANGE;
    sum = next;
  }
  return sum;
}

/** Sets `target` to the sum of an array of terms. Returns COUNT_MIN_*. */
export function sketchMerge(target: Sketch, terms: u32, termCount: u32): i32 {
  const end = terms + termCount * COUNT_MIN_TERM_BYTES;
  for (let term = terms; term != end; term += COUNT_MIN_TERM_BYTES) {
    if (sourceOf(term).width != target.width || sourceOf(term).depth != target.depth) unreachable();
  }
  const count = weightedSum<u64>(terms, end, 0);
  if (count < 0) return COUNT_MIN_OVERFLOW;
  const bytes = counterBytes(target);
  for (let offset: u32 = 0; offset < bytes; offset += COUNT_MIN_COUNTER_BYTES) {
    if (<u64>weightedSum<u32>(terms, end, offset) > <u64>COUNTER_MAX) return COUNT_MIN_OVERFLOW;
  }
  if (!undoReserve(2) || !undoBytes(countersOf(target), bytes)) return COUNT_MIN_NO_MEMORY;
  for (let offset: u32 = 0; offset < bytes; offset += COUNT_MIN_COUNTER_BYTES) {
    store<u32>(countersOf(target) + offset, <u32>weightedSum<u32>(terms, end, offset));
  }
  put64(changetype<u32>(target) + <u32>offsetof<Sketch>("count"), <u64>count);
  return COUNT_MIN_DONE;
}
