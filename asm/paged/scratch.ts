/**
 * Blocks for work that reads or changes pages. Such work can throw at any point, so it owns
 * no memory: a block stays in its slot until the next replaces it, or until the cron frees it.
 */
import { free } from "../base/memory";
import { resizeTemporary } from "../base/temporary";
import { hostPageFailed, PAGE_NO_MEMORY } from "./host";
/** Slots 0 and 1 are for commands. A value may be saved in the middle of one. */
export const SAVING_SLOT: u32 = 2;
const SLOTS: u32 = 3;

const blocks: u32 = <u32>memory.data(SLOTS * 4, 4);

/** A block that replaces the one in a slot. It throws when out of memory. */
export function scratchTake(slot: u32, bytes: u32): u32 {
  scratchFree(slot);
  const block = resizeTemporary(0, bytes);
  if (block == 0) hostPageFailed(PAGE_NO_MEMORY);
  store<u32>(blocks + (slot << 2), block);
  return block;
}

export function scratchFree(slot: u32): void {
  free(load<u32>(blocks + (slot << 2)));
  store<u32>(blocks + (slot << 2), 0);
}

/** Frees all blocks, which ends the views of paged strings. */
export function scratchFreeAll(): void {
  for (let slot: u32 = 0; slot < SLOTS; slot++) scratchFree(slot);
}
