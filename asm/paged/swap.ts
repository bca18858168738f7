/**
 * The swap file takes dirty pages when one command changes more of them than memory
 * holds. It is no part of the store: after a crash, the log repeats the command.
 * The memory engine swaps to its second tier instead (tier_swap.ts).
 */
import { crc32c } from "../base/crc32c";
import {
  FRAME_CRC,
  FRAME_SWAPPED,
  frameBlock,
  frameDropBlock,
  frameHas,
  frameLength,
  frameSetSwapped,
  frameSwapOffset,
} from "./frame";
import { hostSwapIn, hostSwapOut } from "./host";
import { pagesInTier, tierSwapPut, tierSwapRead } from "./tier_swap";

/** Leaves a dirty page in the swap file only; false if the file cannot take it. */
export function swapOut(frame: u32): bool {
  if (frameBlock(frame) == 0) unreachable();
  if (pagesInTier) {
    if (frameHas(frame, FRAME_SWAPPED)) unreachable();
    const handle = tierSwapPut(frameBlock(frame), frameLength(frame));
    if (handle == 0) return false;
    frameSetSwapped(frame, 0, handle);
  } else if (!frameHas(frame, FRAME_SWAPPED)) {
    const offset = hostSwapOut(frameBlock(frame), frameLength(frame));
    if (offset < 0) return false;
    frameSetSwapped(frame, <u64>offset, crc32c(0, frameBlock(frame), frameLength(frame)));
  }
  frameDropBlock(frame);
  return true;
}

/** Copies a page from the swap file; false if it is unreadable or corrupt. */
export function swapRead(frame: u32, to: u32): bool {
  if (!frameHas(frame, FRAME_SWAPPED)) unreachable();
  const length = frameLength(frame);
  if (pagesInTier) {
    tierSwapRead(load<u32>(frame, FRAME_CRC), to);
    return true;
  }
  return hostSwapIn(to, length, <f64>frameSwapOffset(frame)) &&
    crc32c(0, to, length) == load<u32>(frame, FRAME_CRC);
}
