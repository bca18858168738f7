/**
 * Dirty pages on their way into the store, in the same batch as the dirty entries.
 *
 * Periods are even numbers, and a checkpoint begins a new one. It writes the pages of
 * the periods before, in steps, from a copy if one has changed meanwhile. A page that it
 * has written gets the odd number in between. So the arrival of a checkpoint makes all
 * of its pages clean without visiting them.
 *
 *   key of a page   u32 SPACE_OF_PAGES | u64 ID of the value | u64 page number, big-endian
 */
import {
  outFail,
  outFailed,
  outReserve,
  outTruncate,
  putRaw,
  rdbOutLength,
} from "../rdb/out";
import {
  CHANGED,
  CLEAN,
  enqueue,
  FRAME_DELETED,
  FRAME_NEW,
  FRAME_PERIOD,
  FRAME_VALUE,
  frameBlock,
  frameClone,
  frameDropSwapped,
  frameFree,
  frameHas,
  frameId,
  frameLength,
  frameSet,
  LEAVING,
  PARKED,
  queueFirst,
  queueMove,
  queueMoveToFront,
  SPENT,
  swappedCount,
  UNUSED,
  WRITTEN,
} from "./frame";
import { swapRead } from "./swap";

/** No database has this space, nor the expiry index of one. */
export const SPACE_OF_PAGES: u32 = 0x80000000;
export const PAGE_KEY_BYTES: u32 = 20;

/** The lengths of a record of a batch (asm/lsm/batch.ts), and its key. */
const record: u32 = <u32>memory.data(32, 8);

export let period: u32 = 2;
/** The last period that the running checkpoint writes; 0 if none is running. */
export let leavingPeriod: u32 = 0;
/** The last period that the store has. */
let storedPeriod: u32 = 0;
/** Whether the running checkpoint still takes pages, and whether it has missed one. */
let isWriting: bool = false;
export let pagesAreLost: bool = false;
/** Bytes of the pages of this period, about: of all, and of those in the swap file only. */
export let changedBytes: i64 = 0;
export let parkedBytes: i64 = 0;
/** Pages that this period has deleted. */
export let deletedCount: u32 = 0;

// @ts-ignore: decorator
@inline
export function changedBytesAdd(bytes: i64): void {
  changedBytes += bytes;
}

/** Counts a dirty page that leaves memory (1), or comes back (-1). */
export function parkedAdd(frame: u32, sign: i64): void {
  if (load<u32>(frame, FRAME_PERIOD) == period) parkedBytes += sign * <i64>frameLength(frame);
}

export function deletedAdd(): void {
  deletedCount++;
}

export function pageKeyWrite(to: u32, id: u64, number: u64): void {
  store<u32>(to, bswap<u32>(SPACE_OF_PAGES));
  store<u64>(to, bswap<u64>(id), 4);
  store<u64>(to, bswap<u64>(number), 12);
}

/** The key of a page, valid until the next call. */
export function pageKey(id: u64, number: u64): u32 {
  pageKeyWrite(record + 8, id, number);
  return record + 8;
}

// @ts-ignore: decorator
@inline
export function frameIsDirty(frame: u32): bool {
  return load<u32>(frame, FRAME_PERIOD) > storedPeriod;
}

/** Whether the running checkpoint has yet to write the page. */
export function frameIsLeaving(frame: u32): bool {
  return isWriting && frameIsDirty(frame) &&
    load<u32>(frame, FRAME_PERIOD) <= leavingPeriod;
}

/** Moves a frame to the queue that its state belongs in. */
export function frameRequeue(frame: u32): void {
  if (frameIsLeaving(frame)) return;
  const hasBlock = frameBlock(frame) != 0;
  if (!frameIsDirty(frame)) enqueue(hasBlock ? CLEAN : UNUSED, frame);
  else if (load<u32>(frame, FRAME_PERIOD) == leavingPeriod + 1) {
    enqueue(hasBlock ? WRITTEN : SPENT, frame);
  } else enqueue(hasBlock ? CHANGED : PARKED, frame);
}

/** Adds the lengths and the key of a page's record to the batch. */
export function putPageKey(id: u64, number: u64, length: u32, isDeletion: bool): void {
  pageKey(id, number);
  store<u32>(record, PAGE_KEY_BYTES);
  store<u32>(record, length << 1 | <u32>isDeletion, 4);
  putRaw(record, 8 + PAGE_KEY_BYTES);
}

/** Adds a leaving page to the batch. An orphan is freed. */
function frameWrite(frame: u32): void {
  const start = rdbOutLength();
  const isDeleted = frameHas(frame, FRAME_DELETED);
  const length = isDeleted ? 0 : frameLength(frame);
  putPageKey(frameId(frame), load<u64>(frame), length, isDeleted);
  if (frameBlock(frame) != 0) putRaw(frameBlock(frame), length);
  else if (!isDeleted) {
    const to = outReserve(length);
    if (to != 0 && !swapRead(frame, to)) outFail();
  }
  if (outFailed()) {
    outTruncate(start);
    pagesAreLost = true;
  }
  if (load<u32>(frame, FRAME_VALUE) == 0) frameFree(frame);
  else markWritten(frame);
}

/** A leaving page is about to change: a copy waits for the checkpoint in its place. */
export function frameKeep(frame: u32): void {
  const clone = frameClone(frame);
  if (clone == 0) return frameWrite(frame);
  enqueue(LEAVING, clone);
  markWritten(frame);
}

function markWritten(frame: u32): void {
  frameSet(frame, FRAME_NEW, false);
  store<u32>(frame, leavingPeriod + 1, FRAME_PERIOD);
  frameRequeue(frame);
}

/** A checkpoint begins. Not while an undo log is open. */
export function pagesLeave(): void {
  if (leavingPeriod != 0) unreachable();
  leavingPeriod = period;
  period += 2;
  isWriting = true;
  pagesAreLost = false;
  changedBytes = parkedBytes = 0;
  deletedCount = 0;
  queueMove(PARKED, LEAVING);
  queueMove(CHANGED, LEAVING);
}

/** Writes about `bytes` of the leaving pages; true while more remain. */
export function pagesWriteSome(bytes: u32): bool {
  const start = rdbOutLength();
  for (let frame = queueFirst(LEAVING); frame != 0; frame = queueFirst(LEAVING)) {
    if (rdbOutLength() - start >= bytes || pagesAreLost) return true;
    frameWrite(frame);
  }
  return false;
}

/** The batch takes no more pages. Those that it has not got wait for the next one. */
export function pagesStopWriting(): void {
  isWriting = false;
  for (let frame = queueFirst(LEAVING); frame != 0; frame = queueFirst(LEAVING)) {
    if (load<u32>(frame, FRAME_VALUE) == 0) frameFree(frame);
    else frameRequeue(frame);
  }
}

/** The checkpoint is in the store, or has failed. Not while an undo log is open. */
export function pagesArrived(isWhole: bool): void {
  if (leavingPeriod == 0) return;
  if (isWhole && (queueFirst(LEAVING) != 0 || pagesAreLost)) unreachable();
  pagesStopWriting();
  if (isWhole) storedPeriod = leavingPeriod + 1;
  leavingPeriod = 0;
  // A clean page must not keep the swap file.
  while (isWhole && swappedCount != 0 && queueFirst(WRITTEN) != 0) {
    frameDropSwapped(queueFirst(WRITTEN));
    enqueue(CLEAN, queueFirst(WRITTEN));
  }
  // Most are leaves that were fetched for one change, and must not displace inner pages.
  if (isWhole) queueMoveToFront(WRITTEN, CLEAN);
  else queueMove(WRITTEN, CHANGED);
  queueMove(SPENT, isWhole ? UNUSED : PARKED);
}
