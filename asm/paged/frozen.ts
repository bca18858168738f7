/**
 * Frozen views of paged values, for snapshots of the memory engine: copy-on-write by page.
 * A view is a copy of the head. It has frames only for the pages that the live value has
 * changed or deleted since, and reads all others from that. A value has at most one view.
 */
import { frameRequeue, period } from "./checkpoint";
import { FRAME_PERIOD, FRAME_VALUE, frameBlock, frameFind, frameFree, frameLength, frameNew, frameResize } from "./frame";
import { HEAD_FROZEN, HEAD_NEXT_PAGE, HEAD_READER } from "./layout";
import { swapOut, swapRead } from "./swap";
import { pagesInTier } from "./tier_swap";

/** Whether a page could not be copied for lack of memory, so that a view is incomplete. */
export let frozenIsLost: bool = false;
/** Bytes of the pages that have been copied. */
export let frozenBytes: f64 = 0;

export function frozenReset(): void {
  frozenIsLost = false;
  frozenBytes = 0;
}

/** The live value of a view; 0 for any other head. */
// @ts-ignore: decorator
@inline
export function frozenSource(paged: u32): u32 {
  return pagesInTier ? load<u32>(paged, HEAD_READER) : 0;
}

export function frozenLink(view: u32, paged: u32): void {
  if (load<u32>(paged, HEAD_FROZEN) != 0) unreachable();
  store<u32>(view, paged, HEAD_READER);
  store<u32>(paged, view, HEAD_FROZEN);
}

export function frozenUnlink(view: u32): void {
  store<u32>(frozenSource(view), 0, HEAD_FROZEN);
  store<u32>(view, 0, HEAD_READER);
}

/** Must precede every change of a page. It never throws, and evicts no other page. */
// @ts-ignore: decorator
@inline
export function frozenKeep(frame: u32): void {
  const view = load<u32>(load<u32>(frame, FRAME_VALUE), HEAD_FROZEN);
  if (view != 0 && !frozenIsLost) copyTo(view, frame);
}

function copyTo(view: u32, frame: u32): void {
  const number = load<u64>(frame);
  if (number >= load<u64>(view, HEAD_NEXT_PAGE) || frameFind(view, number) != 0) return;
  const length = frameLength(frame);
  const copy = frameNew(view, number);
  if (copy == 0 || !frameResize(copy, length)) {
    if (copy != 0) frameFree(copy);
    frozenIsLost = true;
    return;
  }
  if (frameBlock(frame) != 0) memory.copy(frameBlock(copy), frameBlock(frame), length);
  else swapRead(frame, frameBlock(copy));
  store<u32>(copy, period, FRAME_PERIOD);
  swapOut(copy);
  frameRequeue(copy);
  frozenBytes += <f64>length;
}
