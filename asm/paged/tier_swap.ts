/**
 * The swap space of the memory engine: blocks of the second tier. There are no checkpoints,
 * so every page is dirty, and it is either in the heap or in a block, never in both.
 *
 * A block is known by a handle that must not move, but the state of a frame moves to undo
 * images and back. So each handle is an allocation of its own.
 */
import { free, tieredBytes } from "../base/memory";
import { blockFree, blockNew, blockRead } from "../tier/blocks";
import { compress, isCompressing, isProbing } from "../tier/learning";
import { labelBytes, labelRelease, labelRetain, packed, STAGE_BYTES, unpackBlock } from "../tier/packing";

@unmanaged
export class SwappedPage {
  handle: u64;
  /** That of tier/packing.ts, or 0 if the page is not compressed. */
  label: u32;
  length: u32;
}

/** Whether the second tier is below the buffer pool, and not the LSM store. */
export let pagesInTier: bool = false;
let tierBytesMax: f64 = 0;

/** Puts the second tier below the pool. It takes no more pages once it has `bytesMax`. */
export function tierSwapConfigure(bytesMax: f64): void {
  pagesInTier = true;
  tierBytesMax = bytesMax;
}

/** The handle of a copy of a page; 0 if there is no room, or pages are only being probed. */
export function tierSwapPut(page: u32, length: u32): u32 {
  if (tieredBytes() >= tierBytesMax) return 0;
  // Reading a page back must need no memory.
  const label = isCompressing && length <= STAGE_BYTES ? compress(page, length, 0, false) : 0;
  if (isProbing) return 0;
  const handle = blockNew(offsetof<SwappedPage>(), label == 0 ? page : packed, label == 0 ? length : labelBytes(label));
  if (handle == 0) return 0;
  changetype<SwappedPage>(handle).label = label;
  changetype<SwappedPage>(handle).length = length;
  if (label != 0) labelRetain(label, length);
  return handle;
}

/** Copies a page back. */
export function tierSwapRead(handle: u32, to: u32): void {
  const page = changetype<SwappedPage>(handle);
  if (page.label == 0) blockRead(handle, 0, to, page.length);
  else if (!unpackBlock(page.label, handle, to, page.length)) unreachable();
}

export function tierSwapFree(handle: u32): void {
  const page = changetype<SwappedPage>(handle);
  if (page.label != 0) labelRelease(page.label, page.length);
  blockFree(handle);
  free(handle);
}
