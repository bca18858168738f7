/** Sketches as module values of the type `TopK-TYPE` (docs/internals/formats/rdb.md). */
import { allocBuffer, free } from "../../base/memory";
import { textLength, textPtr } from "../../rdb/input";
import { expect, readUnsigned } from "../../rdb/module_checks";
import {
  putModuleDouble,
  putModuleEnd,
  putModuleId,
  putModuleString,
  putModuleUnsigned,
  readModuleDouble,
  readModuleEnd,
  readModuleString,
} from "../../rdb/module_value";
import { outFail } from "../../rdb/out";
import { problem, PROBLEM_MEMORY, PROBLEM_MODULE_CORRUPT, problemNote } from "../../rdb/problem";
import { TOP_K_BUCKETS_MAX, TOP_K_DEPTH_MAX, TOP_K_ITEMS_MAX } from "./constants";
import { BUCKET_BYTES, bucketBytesOf, bucketsOf, itemData, itemLength, slotAt, TopK } from "./layout";
import { fillSlot, sketchFree, sketchNew } from "./sketch";

export const MODULE_TYPE: string = "TopK-TYPE";
const VERSION: u32 = 0;
export const VERSIONS_READ: u32 = 1 << VERSION;

/** A slot of the heap in RDB. */
@unmanaged
export class SavedSlot {
  fingerprint: u32;
  length: u32;
  /** An address in the memory of the Redis that saved it, or 0. It is never read. */
  address: u64;
  count: u32;
  /** Padding to Redis. In the first slot, AiKv keeps `TopK.draws` here. */
  draws: u32;
}

const SAVED_SLOT_BYTES: u32 = <u32>offsetof<SavedSlot>();
/** The string that is saved for a slot without an item: one zero byte. */
const NO_ITEM: u32 = <u32>memory.data(8);

// @ts-ignore: decorator
@inline
function savedSlotAt(slots: u32, index: u32): SavedSlot {
  return changetype<SavedSlot>(slots + index * SAVED_SLOT_BYTES);
}

function saveSlots(sketch: TopK): void {
  const bytes = sketch.k * SAVED_SLOT_BYTES;
  const slots = allocBuffer(bytes);
  if (slots == 0) return outFail();
  memory.fill(slots, 0, bytes);
  for (let i: u32 = 0; i < sketch.k; i++) {
    const slot = slotAt(sketch, i);
    const saved = savedSlotAt(slots, i);
    saved.fingerprint = slot.fingerprint;
    saved.count = slot.count;
    if (slot.item != 0) saved.length = itemLength(slot.item);
  }
  savedSlotAt(slots, 0).draws = sketch.draws;
  putModuleString(slots, bytes);
  free(slots);
}

export function saveSketch(sketch: TopK): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(sketch.k);
  putModuleUnsigned(sketch.width);
  putModuleUnsigned(sketch.depth);
  putModuleDouble(sketch.decay);
  putModuleString(bucketsOf(sketch), bucketBytesOf(sketch));
  saveSlots(sketch);
  for (let i: u32 = 0; i < sketch.k; i++) {
    const item = slotAt(sketch, i).item;
    if (item == 0) putModuleString(NO_ITEM, 1);
    else putModuleString(itemData(item), itemLength(item) + 1);
  }
  putModuleEnd();
}

/** Reads a number from 1 to `limit`. */
function readDimension(limit: u32): u32 {
  const value = readUnsigned();
  expect(value != 0 && value <= <u64>limit);
  return <u32>value;
}

/** Reads a string that must have a length; false if there is a problem. */
function readArray(bytes: u32): bool {
  if (readModuleString(PROBLEM_MODULE_CORRUPT)) expect(textLength == bytes);
  return problem == 0;
}

function loadHeap(sketch: TopK): void {
  if (!readArray(sketch.k * SAVED_SLOT_BYTES)) return;
  sketch.draws = savedSlotAt(textPtr, 0).draws;
  for (let i: u32 = 0; i < sketch.k; i++) {
    slotAt(sketch, i).fingerprint = savedSlotAt(textPtr, i).fingerprint;
    slotAt(sketch, i).count = savedSlotAt(textPtr, i).count;
  }
  for (let i: u32 = 0; i < sketch.k; i++) {
    if (!readModuleString(PROBLEM_MODULE_CORRUPT)) return;
    expect(textLength != 0 && load<u8>(textPtr + textLength - 1) == 0);
    if (problem != 0) return;
    // The saved length is ignored, because Redis cuts an item at its first zero byte.
    const length = textLength - 1;
    const slot = slotAt(sketch, i);
    const isFree = length == 0 && slot.fingerprint == 0 && slot.count == 0;
    if (!isFree && !fillSlot(sketch, slot, textPtr, length)) return problemNote(PROBLEM_MEMORY);
  }
  readModuleEnd(PROBLEM_MODULE_CORRUPT);
}

/** Reads what follows the module ID; null if there is a problem. */
export function loadSketch(): TopK | null {
  const k = readDimension(TOP_K_ITEMS_MAX);
  const width = readDimension(TOP_K_BUCKETS_MAX);
  const depth = readDimension(TOP_K_DEPTH_MAX);
  const decay = readModuleDouble(PROBLEM_MODULE_CORRUPT);
  expect(decay > 0 && decay <= 1 && <u64>width * <u64>depth <= <u64>TOP_K_BUCKETS_MAX);
  if (problem != 0 || !readArray(width * depth * BUCKET_BYTES)) return null;
  const sketch = sketchNew(k, width, depth, decay);
  if (!sketch) {
    problemNote(PROBLEM_MEMORY);
    return null;
  }
  memory.copy(bucketsOf(sketch), textPtr, textLength);
  loadHeap(sketch);
  if (problem == 0) return sketch;
  sketchFree(sketch);
  return null;
}
