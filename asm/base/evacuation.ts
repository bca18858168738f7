/**
 * The choice of slabs that defragmentation empties (docs/internals/decisions/0006).
 *
 * If the free slots of a size class add up to n slabs, its n emptiest slabs are marked as
 * sources: their blocks fit into the free slots of the others. The class's list is sorted
 * with the fullest slab first, so `alloc` fills the others before it takes from a source.
 *
 * The mark is the `back` field of a slab's first page (memory.ts), which a new slab has clear.
 */
import { CLASS_COUNT, classBytes, classHeads, info, slabCapacity, slabListPush } from "./memory";

/** Offsets in an entry of the page table. */
const CLASS: u32 = 1;
const USED: u32 = 2;
const NEXT: u32 = 8;
const IS_SOURCE: u32 = 14;

/** The bins of a bucket sort by the share of slots in use: the first page of each, u16. */
const BIN_COUNT: u32 = 64;
const bins: u32 = <u32>memory.data(BIN_COUNT * 2, 2);

// @ts-ignore: decorator
@inline
function usedSlots(page: u32): u32 {
  return <u32>load<u16>(info(page), USED);
}

// @ts-ignore: decorator
@inline
function nextSlab(page: u32): u32 {
  return <u32>load<u16>(info(page), NEXT);
}

// @ts-ignore: decorator
@inline
function setSource(page: u32, isSource: bool): void {
  store<u16>(info(page), <u16>isSource, IS_SOURCE);
}

/** Moves the slabs of a class's list into the bins; returns their free slots. */
function fillBins(cls: u32, capacity: u32): u32 {
  memory.fill(bins, 0, BIN_COUNT * 2);
  let freeSlots: u32 = 0;
  let page = load<u32>(classHeads + (cls << 2));
  while (page != 0) {
    const next = nextSlab(page);
    const bin = bins + (usedSlots(page) * BIN_COUNT / capacity << 1);
    store<u16>(info(page), load<u16>(bin), NEXT);
    store<u16>(bin, <u16>page);
    freeSlots += capacity - usedSlots(page);
    page = next;
  }
  store<u32>(classHeads + (cls << 2), 0);
  return freeSlots;
}

/** Sorts a class's list and marks its sources; true if any of them has a block. */
function planClass(cls: u32): bool {
  const capacity = slabCapacity(classBytes(cls));
  let sources = fillBins(cls, capacity) / capacity;
  let hasWork = false;
  for (let bin: u32 = 0; bin < BIN_COUNT; bin++) {
    let page = <u32>load<u16>(bins + (bin << 1));
    while (page != 0) {
      const next = nextSlab(page);
      slabListPush(cls, page);
      setSource(page, sources != 0);
      if (sources != 0) {
        sources--;
        if (usedSlots(page) != 0) hasWork = true;
      }
      page = next;
    }
  }
  return hasWork;
}

/** Chooses the sources of all classes, in O(slabs); false if moving blocks can free no slab. */
export function evacuationPlan(): bool {
  let hasWork = false;
  for (let cls: u32 = 0; cls < CLASS_COUNT; cls++) {
    if (planClass(cls)) hasWork = true;
  }
  return hasWork;
}

/**
 * Whether a block should leave the slab that begins at a page. If so, the next allocation
 * of its class takes a free slot of a slab that is no source.
 */
export function evacuationWants(page: u32): bool {
  if (load<u16>(info(page), IS_SOURCE) == 0) return false;
  const cls = <u32>load<u8>(info(page), CLASS);
  // Commands may have filled the other slabs since the plan was made, or even this one.
  if (usedSlots(page) == slabCapacity(classBytes(cls))) {
    setSource(page, false);
    return false;
  }
  const target = load<u32>(classHeads + (cls << 2));
  setSource(target, false);
  return target != page;
}
