/**
 * A Count-Min sketch (Cormode and Muthukrishnan, "An Improved Data Stream Summary", 2005):
 * `depth` rows of `width` counters. An item has one counter in each row, and the smallest of
 * them is the estimate of its count. A whole sketch is one block, which the entry of a key
 * owns. The counters of a paged one are a flat array (paged/flat.ts).
 *
 *   | Sketch, 24 bytes | row 0: u32 u32 ... | row 1: u32 u32 ... | ...
 *
 * A plain sketch has the u32 counters of Redis 8.8, which saturate. One with a cell size has
 * the counters of Redis 8.12, of 1, 2, 4 or 8 bytes, and changes only through cells.ts.
 *
 * Complexity: an update or a query hashes the item once for each row.
 * Invariants: the dimensions are valid (`areValid`) and never change.
 */
import { alloc, free } from "../../base/memory";
import { murmurHash2 } from "../../base/murmur";
import { put64 } from "../../keyspace/undo";
import { FIRST_PLACE, flatLoad, flatPut } from "../../paged/flat";
import { entryRest } from "../../paged/layout";
import { COUNT_MIN_COUNTER_BYTES, COUNT_MIN_DEPTH_MAX, COUNT_MIN_PAGED_COUNTERS_MAX } from "./constants";

/** The value of a saturated counter. */
export const COUNTER_MAX: u32 = u32.MAX_VALUE;

@unmanaged
export class Sketch {
  /** The sum of all increments, modulo `2 ** 64`. */
  count: u64;
  width: u32;
  depth: u32;
  /** The head of a paged sketch, or 0. */
  pages: u32;
  /** The size of a counter in bytes, or 0 for a plain sketch. */
  cellSize: u32;
}

let total: u32 = 0;

/** The number of sketches in memory. */
export function countMinTotal(): u32 {
  return total;
}

// @ts-ignore: decorator
@inline
export function sketchOf(entry: u32): Sketch {
  return changetype<Sketch>(entryRest(entry));
}

/** The place of the first counter. */
// @ts-ignore: decorator
@inline
export function countersOf(sketch: Sketch): u64 {
  return sketch.pages == 0 ? <u64>changetype<u32>(sketch) + offsetof<Sketch>() : FIRST_PLACE;
}

/** The length of one counter, for a cell size that may be 0. */
export function cellBytes(cellSize: u32): u32 {
  return cellSize == 0 ? COUNT_MIN_COUNTER_BYTES : cellSize;
}

/** The length of all counters. */
export function counterBytes(sketch: Sketch): u32 {
  return sketch.width * sketch.depth * cellBytes(sketch.cellSize);
}

/** The length of the sketch's block. */
export function blockBytes(sketch: Sketch): u32 {
  return <u32>offsetof<Sketch>() + (sketch.pages == 0 ? counterBytes(sketch) : 0);
}

export function areValid(width: u32, depth: u32, cellSize: u32): bool {
  return width != 0 && depth != 0 && depth <= COUNT_MIN_DEPTH_MAX && cellSize <= 8 && popcnt(cellSize) <= 1 &&
    <u64>width * <u64>depth * <u64>cellBytes(cellSize) <= <u64>COUNT_MIN_PAGED_COUNTERS_MAX * COUNT_MIN_COUNTER_BYTES;
}

/** A sketch of valid dimensions whose counters are zeros, for a head or 0. Null when out of memory. */
export function sketchNew(width: u32, depth: u32, cellSize: u32, count: u64, pages: u32): Sketch | null {
  if (!areValid(width, depth, cellSize)) unreachable();
  const bytes = pages == 0 ? width * depth * cellBytes(cellSize) : 0;
  const sketch = changetype<Sketch | null>(alloc(<u32>offsetof<Sketch>() + bytes));
  if (!sketch) return null;
  sketch.count = count;
  sketch.width = width;
  sketch.depth = depth;
  sketch.pages = pages;
  sketch.cellSize = cellSize;
  memory.fill(changetype<u32>(sketch) + offsetof<Sketch>(), 0, bytes);
  total++;
  return sketch;
}

export function sketchFree(sketch: Sketch): void {
  free(changetype<u32>(sketch));
  total--;
}

/** The place of an item's counter in a row, whose index is the seed of the hash. */
// @ts-ignore: decorator
@inline
export function counterAt(sketch: Sketch, row: u32, item: u32, length: u32): u64 {
  const column = murmurHash2(item, length, row) % sketch.width;
  return countersOf(sketch) + <u64>((row * sketch.width + column) * cellBytes(sketch.cellSize));
}

/** A bound on an item's estimate that takes one hash: its counter in the first row. */
export function upperBound(sketch: Sketch, item: u32, length: u32): u32 {
  return flatLoad<u32>(sketch.pages, counterAt(sketch, 0, item, length));
}

/** The estimate of an item's count in a plain sketch. */
export function sketchQuery(sketch: Sketch, item: u32, length: u32): u32 {
  let estimate = COUNTER_MAX;
  for (let row: u32 = 0; row < sketch.depth; row++) {
    estimate = min<u32>(estimate, flatLoad<u32>(sketch.pages, counterAt(sketch, row, item, length)));
  }
  return estimate;
}

/** The undo records of one `sketchIncrement`. */
// @ts-ignore: decorator
@inline
export function incrementRecords(sketch: Sketch): u32 {
  return sketch.depth + 1;
}

/** Adds less than `2 ** 63` to an item's count in a plain sketch, and returns its new estimate. */
export function sketchIncrement(sketch: Sketch, item: u32, length: u32, increment: u64): u32 {
  let estimate = COUNTER_MAX;
  for (let row: u32 = 0; row < sketch.depth; row++) {
    const counter = counterAt(sketch, row, item, length);
    const sum = <u32>min<u64>(<u64>flatLoad<u32>(sketch.pages, counter) + increment, <u64>COUNTER_MAX);
    flatPut<u32>(sketch.pages, counter, sum);
    estimate = min<u32>(estimate, sum);
  }
  put64(changetype<u32>(sketch) + <u32>offsetof<Sketch>("count"), sketch.count + increment);
  return estimate;
}
