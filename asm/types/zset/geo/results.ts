/**
 * The results of a search, in the order in which they were found. If only the nearest or
 * the farthest so many are wanted, the others are pruned, so memory does not grow with the area.
 *
 *   result, 24 bytes: f64 distance in metres, f64 score, u32 `walkAt`, u32 index before sorting
 */
import { bufferData, bufferLength, bufferReserve, bufferReset, bufferSetLength, bufferTake } from "../../../base/buffer";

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
function swap(a: u32, b: u32): void {
  const head = v128.load(a);
  const tail = load<u64>(a, 16);
  v128.store(a, v128.load(b));
  store<u64>(a, load<u64>(b, 16), 16);
  v128.store(b, head);
  store<u64>(b, tail, 16);
}

function siftDown(index: u32, count: u32): void {
  for (let child: u32 = 2 * index + 1; child < count; child = 2 * index + 1) {
    if (child + 1 < count && precedes(resultAt(child), resultAt(child + 1))) child++;
    if (!precedes(resultAt(index), resultAt(child))) return;
    swap(resultAt(index), resultAt(child));
    index = child;
  }
}

/** Puts the wanted number of best results first and in order, with a partial heapsort. */
export function geoResultsSort(): void {
  const total = geoResultCount();
  const count = <u32>min<f64>(wanted, <f64>total);
  for (let i: u32 = 0; i < total; i++) store<u32>(resultAt(i), i, 20);
  for (let i = count >> 1; i > 0; i--) siftDown(i - 1, count);
  for (let i = count; i < total; i++) {
    if (!precedes(resultAt(i), resultAt(0))) continue;
    swap(resultAt(0), resultAt(i));
    siftDown(0, count);
  }
  for (let end = count; end > 1; end--) {
    swap(resultAt(0), resultAt(end - 1));
    siftDown(0, end - 1);
  }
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
