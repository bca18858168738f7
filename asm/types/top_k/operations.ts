/** The operations that every type has, for Top-K sketches (types/table.ts). */
import { usableSize } from "../../base/memory";
import { DefragCursor, relocateAt, workIsOver } from "../../base/relocation";
import { digestMix, digestMixNumber } from "../../base/sha1";
import { addKeepingKernel } from "../../commands/kernels";
import { ENCODING_RAW } from "../../keyspace/entry";
import { RDB_MODULE_2 } from "../../rdb/layout";
import { writeRestore } from "../../rewrite/restore";
import { loaded, registerModule, registerType } from "../table";
import { laneTopKAdd } from "./lane";
import {
  bucketBytesOf,
  bucketsOf,
  bytesFor,
  itemBytesFor,
  itemData,
  itemLength,
  Slot,
  slotAt,
  TopK,
  topKOf,
} from "./layout";
import { loadSketch, MODULE_TYPE, saveSketch, VERSIONS_READ } from "./rdb";
import { fillSlot, sketchFree, sketchFreeSome, sketchNew } from "./sketch";
import { TYPE_TOP_K } from "./tag";

/** Results of `check`. */
const CHECK_BLOCK: u32 = 1;
const CHECK_SLOT: u32 = 2;
const CHECK_ITEM_BYTES: u32 = 3;

/** A copy that shares nothing with the sketch; null when out of memory. */
function copySketch(sketch: TopK): TopK | null {
  const copy = sketchNew(sketch.k, sketch.width, sketch.depth, sketch.decay);
  if (!copy) return null;
  copy.draws = sketch.draws;
  memory.copy(bucketsOf(copy), bucketsOf(sketch), bucketBytesOf(sketch));
  for (let i: u32 = 0; i < sketch.k; i++) {
    const source = slotAt(sketch, i);
    const slot = slotAt(copy, i);
    slot.fingerprint = source.fingerprint;
    slot.count = source.count;
    if (source.item == 0 || fillSlot(copy, slot, itemData(source.item), itemLength(source.item))) continue;
    sketchFree(copy);
    return null;
  }
  return copy;
}

/** Relocates the items. The cursor's position is a slot. */
function defragSketch(_encoding: u32, value: u32, cursor: DefragCursor): bool {
  const sketch = changetype<TopK>(value);
  while (cursor.position < sketch.k) {
    relocateAt(changetype<u32>(slotAt(sketch, cursor.position++)) + <u32>offsetof<Slot>("item"));
    if (workIsOver()) return true;
  }
  return false;
}

@unmanaged
export class TopKOperations {
  length(_encoding: u32, value: u32): u32 {
    return changetype<TopK>(value).k;
  }

  memory(_encoding: u32, value: u32): f64 {
    return <f64>(changetype<TopK>(value).itemBytes + usableSize(value));
  }

  copy(_encoding: u32, value: u32): u32 {
    return changetype<u32>(copySketch(changetype<TopK>(value)));
  }

  freeSome(_encoding: u32, value: u32, limit: u32): bool {
    return sketchFreeSome(changetype<TopK>(value), limit);
  }

  rdbType(_entry: u32): u32 {
    return RDB_MODULE_2;
  }

  save(entry: u32, _rdbType: u32): void {
    saveSketch(topKOf(entry));
  }

  load(_rdbType: u32, _version: u32): u64 {
    return loaded(ENCODING_RAW, changetype<u32>(loadSketch()));
  }

  rewrite(entry: u32): bool {
    writeRestore(entry);
    return false;
  }

  digest(digest: u32, entry: u32): bool {
    const sketch = topKOf(entry);
    digestMix(digest, changetype<u32>(sketch), <u32>offsetof<TopK>("logDecay"));
    digestMix(digest, bucketsOf(sketch), bucketBytesOf(sketch));
    for (let i: u32 = 0; i < sketch.k; i++) {
      const slot = slotAt(sketch, i);
      if (slot.item == 0) continue;
      digestMixNumber(digest, i);
      digestMixNumber(digest, slot.count);
      digestMix(digest, itemData(slot.item), itemLength(slot.item));
    }
    return true;
  }

  check(_db: u32, entry: u32): u32 {
    const sketch = topKOf(entry);
    const bytes = bytesFor(sketch.k, sketch.width, sketch.depth);
    if (usableSize(changetype<u32>(sketch)) < bytes) return CHECK_BLOCK;
    let itemBytes: u64 = 0;
    for (let i: u32 = 0; i < sketch.k; i++) {
      const slot = slotAt(sketch, i);
      if (slot.item == 0) {
        if ((slot.count | slot.fingerprint) != 0) return CHECK_SLOT;
        continue;
      }
      if (usableSize(slot.item) < itemBytesFor(itemLength(slot.item))) return CHECK_SLOT;
      itemBytes += usableSize(slot.item);
    }
    return itemBytes == sketch.itemBytes ? 0 : CHECK_ITEM_BYTES;
  }
}

export function registerTopK(): void {
  const type = registerType<TopKOperations>(TYPE_TOP_K);
  type.defrag = defragSketch;
  registerModule(TYPE_TOP_K, MODULE_TYPE, VERSIONS_READ);
  addKeepingKernel("topk.add", laneTopKAdd);
}
