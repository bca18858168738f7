/** The primitives of the `TOPK.*` commands. */
import { dirtyAdd } from "../../keyspace/touched";
import { undoFree } from "../../keyspace/undo";
import { flatPagesFor } from "../../paged/flat";
import { argLength, argPtr } from "../../resp/frame";
import { flatStore } from "../flat_type";
import { bytesFor, itemData, itemLength, slotAt, topKOf } from "./layout";
import { sketchAdd, sketchCount, sketchHas, sketchNew } from "./sketch";
import { TYPE_TOP_K } from "./tag";

export { topKTotal } from "./sketch";

/** Creates an empty sketch under the absent key at argument 1; false when out of memory. */
export function topKCreate(db: u32, k: u32, width: u32, depth: u32, decay: f64): bool {
  const pages = flatPagesFor(TYPE_TOP_K, topKBytes(k, width, depth));
  const entry = flatStore(db, TYPE_TOP_K, pages, changetype<u32>(sketchNew(k, width, depth, decay, pages)));
  if (entry != 0) dirtyAdd(1);
  return entry != 0;
}

/** The size of an empty sketch with dimensions within the limits. */
export function topKBytes(k: u32, width: u32, depth: u32): f64 {
  return <f64>bytesFor(k, width, depth);
}

/** Counts the item at an argument. Returns TOP_K_*, or an item for `topKItemFree`. `touched` must follow. */
export function topKAdd(entry: u32, argument: u32, increment: u32): u32 {
  return sketchAdd(topKOf(entry), argPtr(argument), argLength(argument), increment);
}

/** Frees the item that the last addition expelled. */
export function topKItemFree(item: u32): void {
  undoFree(item);
}

export function topKItemData(item: u32): u32 {
  return itemData(item);
}

export function topKItemLength(item: u32): u32 {
  return itemLength(item);
}

/** Whether the item at an argument is in the heap. */
export function topKHas(entry: u32, argument: u32): bool {
  return sketchHas(topKOf(entry), argPtr(argument), argLength(argument));
}

/** The estimated count of the item at an argument. */
export function topKCount(entry: u32, argument: u32): f64 {
  return <f64>sketchCount(topKOf(entry), argPtr(argument), argLength(argument));
}

/** The item in a slot of the heap, or 0. */
export function topKSlotItem(entry: u32, index: u32): u32 {
  return slotAt(topKOf(entry), index).item;
}

export function topKSlotCount(entry: u32, index: u32): f64 {
  return <f64>slotAt(topKOf(entry), index).count;
}

export function topKSlots(entry: u32): u32 {
  return topKOf(entry).k;
}

export function topKWidth(entry: u32): u32 {
  return topKOf(entry).width;
}

export function topKDepth(entry: u32): u32 {
  return topKOf(entry).depth;
}

export function topKDecay(entry: u32): f64 {
  return topKOf(entry).decay;
}

/** The size of a sketch with its items, and without what is in pages. */
export function topKSize(entry: u32): f64 {
  const sketch = topKOf(entry);
  return <f64>(sketch.itemBytes + bytesFor(sketch.k, sketch.width, sketch.pages == 0 ? sketch.depth : 0));
}
