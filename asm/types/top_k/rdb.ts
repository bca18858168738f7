/** Sketches as module values of the type `TopK-TYPE` (docs/internals/formats/rdb.md). */
import { allocBuffer, free } from "../../base/memory";
import { textLength, textPtr } from "../../rdb/input";
import { expect, expectMemory, readDouble, readText, readUnsigned } from "../../rdb/module_checks";
import { Loading } from "../../rdb/loading";
import { expectArray, loadingAdopt } from "../../rdb/module_loading";
import {
  putModuleDouble,
  putModuleEnd,
  putModuleId,
  putModuleString,
  putModuleUnsigned,
  readModuleEnd,
} from "../../rdb/module_value";
import { outFail } from "../../rdb/out";
import { PROBLEM_MODULE_CORRUPT } from "../../rdb/problem";
import { TOP_K_DEPTH_MAX, TOP_K_ITEMS_MAX, TOP_K_PAGED_BUCKETS_MAX } from "./constants";
import { BUCKET_BYTES, bucketsOf, itemData, itemLength, Slot, slotAt, TopK } from "./layout";
import { fillSlot, sketchNew } from "./sketch";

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

export function saveBeforeBuckets(sketch: TopK): void {
  putModuleId(MODULE_TYPE, VERSION);
  putModuleUnsigned(sketch.k);
  putModuleUnsigned(sketch.width);
  putModuleUnsigned(sketch.depth);
  putModuleDouble(sketch.decay);
}

export function saveHeap(sketch: TopK): void {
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

function loadHead(loading: Loading): void {
  const k = readDimension(TOP_K_ITEMS_MAX);
  const width = readDimension(TOP_K_PAGED_BUCKETS_MAX);
  const depth = readDimension(TOP_K_DEPTH_MAX);
  const decay = readDouble();
  expect(decay > 0 && decay <= 1 && <u64>width * <u64>depth <= <u64>TOP_K_PAGED_BUCKETS_MAX);
  if (!expectArray(loading, width * depth * BUCKET_BYTES)) return;
  if (!loadingAdopt(loading, changetype<u32>(sketchNew(k, width, depth, decay, loading.pages)))) return;
  loading.arrayAt = bucketsOf(changetype<TopK>(loading.value));
}

function loadSlots(sketch: TopK): void {
  if (!readText() || !expect(textLength == sketch.k * SAVED_SLOT_BYTES)) return;
  sketch.draws = savedSlotAt(textPtr, 0).draws;
  for (let i: u32 = 0; i < sketch.k; i++) {
    slotAt(sketch, i).fingerprint = savedSlotAt(textPtr, i).fingerprint;
    slotAt(sketch, i).count = savedSlotAt(textPtr, i).count;
  }
}

function loadItem(sketch: TopK, slot: Slot): void {
  if (!readText() || !expect(textLength != 0 && load<u8>(textPtr + textLength - 1) == 0)) return;
  // The saved length is ignored, because Redis cuts an item at its first zero byte.
  const length = textLength - 1;
  const isFree = length == 0 && slot.fingerprint == 0 && slot.count == 0;
  if (!isFree) expectMemory(fillSlot(sketch, slot, textPtr, length));
}

/** The parts are what stands before the buckets, the slots, each item, and the end. */
export function loadSketchPart(loading: Loading): bool {
  const sketch = changetype<TopK>(loading.value);
  const index = loading.index;
  if (index == 0) loadHead(loading);
  else if (index == 1) loadSlots(sketch);
  else if (index - 2 < sketch.k) loadItem(sketch, slotAt(sketch, index - 2));
  else {
    readModuleEnd(PROBLEM_MODULE_CORRUPT);
    return false;
  }
  return true;
}
