/** The operations of Top-K sketches (types/flat_type.ts). */
import { pieceClip } from "../../base/digest_piece";
import { usableSize } from "../../base/memory";
import { DefragCursor, relocateAt, workIsOver } from "../../base/relocation";
import { digestMix, digestMixNumber } from "../../base/sha1";
import { addKeepingKernel } from "../../commands/kernels";
import { flatDigest } from "../../paged/flat";
import { Loading } from "../../rdb/loading";
import { writePayload } from "../../rewrite/restore";
import { registerFlatType } from "../flat_type";
import { registerModule } from "../table";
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
import { loadSketchPart, MODULE_TYPE, saveBeforeBuckets, saveHeap, VERSIONS_READ } from "./rdb";
import { fillSlot, sketchFree, sketchFreeSome, sketchNew } from "./sketch";
import { TYPE_TOP_K } from "./tag";

/** Results of `check`. */
const CHECK_BLOCK: u32 = 1;
const CHECK_SLOT: u32 = 2;
const CHECK_ITEM_BYTES: u32 = 3;

/** A copy of all but the buckets, for a head or 0; null when out of memory. */
function copySketch(sketch: TopK, pages: u32): TopK | null {
  const copy = sketchNew(sketch.k, sketch.width, sketch.depth, sketch.decay, pages);
  if (!copy) return null;
  copy.draws = sketch.draws;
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
  tag(): u32 {
    return TYPE_TOP_K;
  }

  pages(value: u32): u32 {
    return changetype<TopK>(value).pages;
  }

  arrayCount(_value: u32): u32 {
    return 1;
  }

  arrayAt(value: u32, _index: u32): u64 {
    return bucketsOf(changetype<TopK>(value));
  }

  arrayBytes(value: u32, _index: u32): u32 {
    return bucketBytesOf(changetype<TopK>(value));
  }

  shell(value: u32, pages: u32): u32 {
    return changetype<u32>(copySketch(changetype<TopK>(value), pages));
  }

  saveBefore(value: u32, index: u32): void {
    if (index == 0) saveBeforeBuckets(changetype<TopK>(value));
    else saveHeap(changetype<TopK>(value));
  }

  loadPart(loading: Loading): bool {
    return loadSketchPart(loading);
  }

  length(value: u32): u32 {
    return changetype<TopK>(value).k;
  }

  memory(value: u32): f64 {
    return <f64>(changetype<TopK>(value).itemBytes + usableSize(value));
  }

  freeSome(value: u32, limit: u32): bool {
    return sketchFreeSome(changetype<TopK>(value), limit);
  }

  rewrite(entry: u32): bool {
    return writePayload(entry, <f64>(topKOf(entry).itemBytes + bucketBytesOf(topKOf(entry))));
  }

  digest(digest: u32, value: u32): bool {
    const sketch = changetype<TopK>(value);
    digestMix(digest, changetype<u32>(sketch), <u32>offsetof<TopK>("logDecay"));
    flatDigest(digest, sketch.pages, bucketsOf(sketch), bucketBytesOf(sketch));
    // In a piece, a slot counts as the six blocks that are hashed for it.
    const slotBytes: u32 = 6 * 64;
    for (let i: u32 = 0; i < sketch.k; i++) {
      if (pieceClip(slotBytes) == 0) continue;
      const slot = slotAt(sketch, i);
      if (slot.item == 0) continue;
      digestMixNumber(digest, i);
      digestMixNumber(digest, slot.count);
      digestMix(digest, itemData(slot.item), itemLength(slot.item));
    }
    return true;
  }

  check(value: u32): u32 {
    const sketch = changetype<TopK>(value);
    const bytes = bytesFor(sketch.k, sketch.width, sketch.pages == 0 ? sketch.depth : 0);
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
  const type = registerFlatType<TopKOperations>();
  type.defrag = defragSketch;
  registerModule(TYPE_TOP_K, MODULE_TYPE, VERSIONS_READ);
  addKeepingKernel("topk.add", laneTopKAdd);
}
