/** The primitives of the `CMS.*` commands. A write ends with `touched`. */
import { undoReserve } from "../../keyspace/undo";
import { flatPagesFor } from "../../paged/flat";
import { argLength, argPtr } from "../../resp/frame";
import { flatStore } from "../flat_type";
import { addRecords, cellsAdd, cellsQuery } from "./cells";
import { COUNT_MIN_NO_MEMORY } from "./constants";
import { sketchMerge } from "./merge";
import { cellBytes, incrementRecords, sketchIncrement, sketchNew, sketchOf } from "./sketch";
import { TYPE_COUNT_MIN } from "./tag";

export { countMinTotal } from "./sketch";

/**
 * Creates a sketch of valid dimensions under the absent key at argument 1. Returns its
 * entry, or 0 when out of memory.
 */
export function countMinCreate(db: u32, width: u32, depth: u32, cellSize: u32): u32 {
  const pages = flatPagesFor(TYPE_COUNT_MIN, <f64>width * <f64>depth * <f64>cellBytes(cellSize));
  return flatStore(db, TYPE_COUNT_MIN, pages, changetype<u32>(sketchNew(width, depth, cellSize, 0, pages)));
}

/** Adds to the count of the item at an argument. Returns its estimate, or a negative COUNT_MIN_*. */
export function countMinIncrement(entry: u32, argument: u32, increment: i64): i64 {
  const sketch = sketchOf(entry);
  const saturates = sketch.cellSize == 0 && increment >= 0;
  if (!undoReserve(saturates ? incrementRecords(sketch) : addRecords(sketch))) return COUNT_MIN_NO_MEMORY;
  return saturates
    ? <i64>sketchIncrement(sketch, argPtr(argument), argLength(argument), <u64>increment)
    : cellsAdd(sketch, argPtr(argument), argLength(argument), increment);
}

/** The estimate for the item at an argument. */
export function countMinQuery(entry: u32, argument: u32): i64 {
  return cellsQuery(sketchOf(entry), argPtr(argument), argLength(argument));
}

/** Sets a sketch to the sum of an array of terms (merge.ts). Returns COUNT_MIN_*. */
export function countMinMerge(entry: u32, terms: u32, termCount: u32): i32 {
  return sketchMerge(sketchOf(entry), terms, termCount);
}

export function countMinWidth(entry: u32): u32 {
  return sketchOf(entry).width;
}

export function countMinDepth(entry: u32): u32 {
  return sketchOf(entry).depth;
}

/** The size of a counter in bytes, or 0 for a plain sketch. */
export function countMinCellSize(entry: u32): u32 {
  return sketchOf(entry).cellSize;
}

/** The sum of all increments, as the signed number that Redis replies. */
export function countMinCount(entry: u32): i64 {
  return <i64>sketchOf(entry).count;
}
