/**
 * The results of a search, in the order in which they were found. If only the nearest or
 * the farthest so many are wanted, the others are pruned, so memory does not grow with the area.
 *
 *   result, 24 bytes: f64 distance in metres, f64 score, u32 `walkAt`, u32 index before sorting
 */
import { bufferData, bufferLength, bufferReserve, bufferReset, bufferSetLength, bufferTake } from "../../../base/buffer";
import { heapify, replaceAt, sortHeap } from "../../../base/priority_queue";

const RESULT_BYTES: u32 = 24;
/** Results beyond twice the wanted number at which they are pruned. */
const SPARE_RESULTS: f64 = 1024;

const results: u32 = <u32>memory.data(16, 8);
let wanted: f64 = 0;
let wantsFarthest: bool = false;
/** A result is kept only if its sort key is below this. */
let cutoff: u64 = 0;

/** Empties the results. Of the next search, the nearest or farthest `count` are wanted; 0 means all. */
export function geoResultsReset(count: f64, isFarthest: bool): void {
  bufferReset(results);
  wanted = count == 0 ? Infinity : count;
  wantsFarthest = isFarthest;
  cutoff = u64.MAX_VALUE;
}

/** How many results the last search has kept. */
export function geoResultCount(): u32 {
  return bufferLength(results) / RESULT_BYTES;
}

// @ts-ignore: decorator
@inline
function resultAt(index: u32): u32 {
  return bufferData(results) + index * RESULT_BYTES;
}

/** Metres from the centre to a result. */
export function geoResultDistance(index: u32): f64 {
  return load<f64>(resultAt(index));
}

export function geoResultScore(index: u32): f64 {
  return load<f64>(resultAt(index), 8);
}

/** Where the walk stood at a result (walk.ts). */
export function resultPlace(index: u32): u32 {
  return load<u32>(resultAt(index), 16);
}

/** A number of 63 bits that is lower for a better result. */
// @ts-ignore: decorator
@inline
function sortKey(distance: f64): u64 {
  const bits = reinterpret<u64>(distance);
  return (wantsFarthest ? ~bits : bits) & <u64>i64.MAX_VALUE;
}

function countBelow(key: u64): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < geoResultCount(); i++) count += <u32>(sortKey(geoResultDistance(i)) < key);
  return count;
}

/** Keeps the best `count` results, of equal ones the first. A radix selection finds the key of the worst. */
function prune(count: u32): void {
  cutoff = 0;
  for (let bit = <u64>1 << 62; bit != 0; bit >>= 1) {
    if (countBelow(cutoff | bit) < count) cutoff |= bit;
  }
  let ties = <i32>(count - countBelow(cutoff));
  let kept: u32 = 0;
  for (let i: u32 = 0; i < geoResultCount(); i++) {
    const key = sortKey(geoResultDistance(i));
    if (key < cutoff || key == cutoff && ties-- > 0) memory.copy(resultAt(kept++), resultAt(i), RESULT_BYTES);
  }
  bufferSetLength(results, kept * RESULT_BYTES);
}

/** Whether a result comes before another; of equal ones, that found first does. */
// @ts-ignore: decorator
@inline
function precedes(a: u32, b: u32): bool {
  const aKey = sortKey(load<f64>(a));
  const bKey = sortKey(load<f64>(b));
  return aKey < bKey || aKey == bKey && load<u32>(a, 20) < load<u32>(b, 20);
}

// @ts-ignore: decorator
@inline
function copyResult(to: u32, source: u32): void {
  v128.store(to, v128.load(source));
  store<u64>(to, load<u64>(source, 16), 16);
}

/** The result that the heapsort has taken out of the array. */
const taken: u32 = <u32>memory.data(RESULT_BYTES, 16);

/** The results as a heap of their addresses, with the worst at the root (base/priority_queue.ts). */
@unmanaged
export class ResultHeap {
  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): u32 {
    return resultAt(index);
  }

  @inline precedes(a: u32, b: u32): bool {
    return precedes(b, a);
  }

  @inline move(to: u32, source: u32): void {
    copyResult(resultAt(to), resultAt(source));
  }

  @inline take(index: u32): u32 {
    copyResult(taken, resultAt(index));
    return taken;
  }

  @inline put(index: u32, item: u32): void {
    copyResult(resultAt(index), item);
  }
}

/** Puts the wanted number of best results first and in order, with a partial heapsort. The others are lost. */
export function geoResultsSort(): void {
  const total = geoResultCount();
  const count = <u32>min<f64>(wanted, <f64>total);
  for (let i: u32 = 0; i < total; i++) store<u32>(resultAt(i), i, 20);
  const heap = changetype<ResultHeap>(results);
  heapify<ResultHeap, u32>(heap, count);
  for (let i = count; i < total; i++) {
    if (precedes(resultAt(i), resultAt(0))) replaceAt<ResultHeap, u32>(heap, 0, count, resultAt(i));
  }
  sortHeap<ResultHeap, u32>(heap, count);
}

/** Adds a result, unless enough better ones are known; false when out of memory. */
export function resultAdd(distance: f64, score: f64, place: u32): bool {
  if (sortKey(distance) >= cutoff) return true;
  if (!bufferReserve(results, RESULT_BYTES)) return false;
  const at = bufferTake(results, RESULT_BYTES);
  store<f64>(at, distance);
  store<f64>(at, score, 8);
  store<u32>(at, place, 16);
  if (<f64>geoResultCount() >= 2 * wanted + SPARE_RESULTS) prune(<u32>wanted);
  return true;
}
