/** Counters of any cell size, and the increments of Redis 8.12, which apply wholly or not at all. */
import { put64 } from "../../keyspace/undo";
import { flatPeek, flatPut } from "../../paged/flat";
import { COUNT_MIN_OVERFLOW } from "./constants";
import { cellBytes, counterAt, Sketch } from "./sketch";

/** The largest value of a counter of so many bytes. It fits an integer reply. */
export function cellMax(bytes: u32): u64 {
  return bytes == 8 ? <u64>i64.MAX_VALUE : (<u64>1 << <u64>(bytes << 3)) - 1;
}

/** The counter of so many bytes at an address. */
// @ts-ignore: decorator
@inline
export function cellLoad(address: u32, bytes: u32): u64 {
  if (bytes == 4) return <u64>load<u32>(address);
  if (bytes == 8) return load<u64>(address);
  return bytes == 2 ? <u64>load<u16>(address) : <u64>load<u8>(address);
}

/** The counter at a place. Only a corrupt payload holds more than the maximum. */
function cellAt(sketch: Sketch, place: u64): u64 {
  const bytes = cellBytes(sketch.cellSize);
  return min<u64>(cellLoad(flatPeek(sketch.pages, place, bytes), bytes), cellMax(bytes));
}

function cellPut(sketch: Sketch, place: u64, value: u64): void {
  const bytes = cellBytes(sketch.cellSize);
  if (bytes == 8) flatPut<u64>(sketch.pages, place, value);
  else if (bytes == 4) flatPut<u32>(sketch.pages, place, <u32>value);
  else {
    flatPut<u8>(sketch.pages, place, <u8>value);
    if (bytes == 2) flatPut<u8>(sketch.pages, place + 1, <u8>(value >> 8));
  }
}

/** The estimate of an item's count. */
export function cellsQuery(sketch: Sketch, item: u32, length: u32): i64 {
  let estimate = i64.MAX_VALUE;
  for (let row: u32 = 0; row < sketch.depth; row++) {
    estimate = min<i64>(estimate, <i64>cellAt(sketch, counterAt(sketch, row, item, length)));
  }
  return estimate;
}

/** The most undo records of one `cellsAdd`. */
export function addRecords(sketch: Sketch): u32 {
  return 2 * sketch.depth + 1;
}

/** Adds a signed number to an item's count. Returns its new estimate, or COUNT_MIN_OVERFLOW. */
export function cellsAdd(sketch: Sketch, item: u32, length: u32, increment: i64): i64 {
  // A sum below zero wraps around, so one comparison checks both ends of the range.
  const count = sketch.count + <u64>increment;
  if (count > <u64>i64.MAX_VALUE) return COUNT_MIN_OVERFLOW;
  const sumMax = cellMax(cellBytes(sketch.cellSize));
  let estimate = sumMax;
  for (let row: u32 = 0; row < sketch.depth; row++) {
    const sum = cellAt(sketch, counterAt(sketch, row, item, length)) + <u64>increment;
    if (sum > sumMax) return COUNT_MIN_OVERFLOW;
    estimate = min<u64>(estimate, sum);
  }
  for (let row: u32 = 0; row < sketch.depth; row++) {
    const place = counterAt(sketch, row, item, length);
    cellPut(sketch, place, cellAt(sketch, place) + <u64>increment);
  }
  put64(changetype<u32>(sketch) + <u32>offsetof<Sketch>("count"), count);
  return <i64>estimate;
}
