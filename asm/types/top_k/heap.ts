/** The min-heap of the items with the highest counts. */
import { siftDown } from "../../base/priority_queue";
import { put32, put64 } from "../../keyspace/undo";
import { itemData, itemLength, Slot, SLOT_BYTES, slotAt, TopK } from "./layout";

export const NOT_IN_HEAP: i32 = -1;
/** The undo records of `replaceSlot`: two for each of at most 20 levels. */
export const SIFT_RECORDS: u32 = 40;

/** The index of an item's slot, or NOT_IN_HEAP. Frequent items are near the end. */
export function findSlot(sketch: TopK, fingerprint: u32, data: u32, length: u32): i32 {
  const slots = changetype<u32>(slotAt(sketch, 0));
  for (let index = <i32>sketch.k - 1; index >= 0; index--) {
    const slot = changetype<Slot>(slots + <u32>index * SLOT_BYTES);
    if (slot.fingerprint != fingerprint || slot.item == 0 || itemLength(slot.item) != length) continue;
    if (memory.compare(itemData(slot.item), data, length) == 0) return index;
  }
  return NOT_IN_HEAP;
}

// @ts-ignore: decorator
@inline
function putSlot(slot: Slot, fingerprint: u32, count: u32, item: u32): void {
  put64(changetype<u32>(slot), <u64>count << 32 | <u64>fingerprint);
  put32(changetype<u32>(slot) + <u32>offsetof<Slot>("item"), item);
}

/** The slots of a sketch as a heap, by their counts (base/priority_queue.ts). */
@unmanaged
export class SlotHeap {
  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): u64 {
    return <u64>slotAt(changetype<TopK>(this), index).count;
  }

  @inline precedes(a: u64, b: u64): bool {
    return a < b;
  }

  @inline move(to: u32, source: u32): void {
    const slot = slotAt(changetype<TopK>(this), source);
    putSlot(slotAt(changetype<TopK>(this), to), slot.fingerprint, slot.count, slot.item);
  }
}

/**
 * Overwrites the slot at `start`, and moves it down to its place. Ties decide which item is
 * expelled next: as in Redis, a slot passes an equal count on its first step only.
 */
export function replaceSlot(sketch: TopK, start: u32, fingerprint: u32, count: u32, item: u32): void {
  const heap = changetype<SlotHeap>(sketch);
  const childrenEnd = min<u32>(2 * start + 3, sketch.k);
  let hole = siftDown<SlotHeap, u64>(heap, start, childrenEnd, <u64>count + 1);
  if (hole != start) hole = siftDown<SlotHeap, u64>(heap, hole, sketch.k, <u64>count);
  putSlot(slotAt(sketch, hole), fingerprint, count, item);
}
