/**
 * The results of a search, in the order in which they were found. If only the nearest or
 * the farthest so many are wanted, the others are pruned, so memory does not grow with the area.
 *
 *   result, 24 bytes: f64 distance in metres, f64 score, u32 `walkAt`, u32 unused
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
