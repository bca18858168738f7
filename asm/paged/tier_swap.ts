/**
 * The swap space of the memory engine: blocks of the second tier. There are no checkpoints,
 * so every page is dirty, and it is either in the heap or in a block, never in both.
 *
 * A block is known by a handle that must not move, but the state of a frame moves to undo
 * images and back. So each handle is an allocation of its own.
 */
import { allocBuffer, free, tieredBytes } from "../base/memory";
import { blockFree, blockRenew, blockWrite, HANDLE_BYTES } from "../tier/blocks";

/** Whether the second tier is below the buffer pool, and not the LSM store. */
export let pagesInTier: bool = false;
let tierBytesMax: f64 = 0;

/** Puts the second tier below the pool. It takes no more pages once it has `bytesMax`. */
export function tierSwapConfigure(bytesMax: f64): void {
  pagesInTier = true;
  tierBytesMax = bytesMax;
}

/** The handle of a copy of a page; 0 if there is no room. */
export function tierSwapPut(page: u32, length: u32): u32 {
  const handle = tieredBytes() < tierBytesMax ? allocBuffer(HANDLE_BYTES) : 0;
  if (handle == 0) return 0;
  store<u64>(handle, 0);
  if (!blockRenew(handle, length)) {
    free(handle);
    return 0;
  }
  blockWrite(handle, 0, page, length);
  return handle;
}

export function tierSwapFree(handle: u32): void {
  blockFree(handle);
  free(handle);
}
