/**
 * The buffer pool: pages of paged values by their numbers, fetched on demand. The pool
 * does not know what a page contains. A page that cannot be had throws through the core.
 *
 * While the undo log is open, the first change of a page after each mark records its
 * before-image: a detached frame, or 0 if rolling back only has to forget the frame.
 */
import { allocBuffer, free } from "../base/memory";
import {
  UNDO_PAGE,
  undoLatestMark,
  undoOpen,
  undoPlace,
  undoRecord,
  undoReserve,
} from "../keyspace/undo";
import {
  changedBytesAdd,
  deletedAdd,
  frameIsDirty,
  frameIsLeaving,
  frameKeep,
  frameRequeue,
  pageKey,
  parkedAdd,
  period,
} from "./checkpoint";
import { frameUse, frameUseFirst, heapIsTight, pagesMakeRoom } from "./evict";
import {
  FRAME_BLOCK,
  FRAME_BYTES,
  FRAME_CRC,
  FRAME_DELETED,
  FRAME_DELTA,
  FRAME_LENGTH,
  FRAME_LOGGED,
  FRAME_NEW,
  FRAME_ON_PROBATION,
  FRAME_PERIOD,
  FRAME_REFERENCED,
  FRAME_SWAPPED,
  FRAME_VALUE,
  frameBlock,
  frameClear,
  frameDropBlock,
  frameDropSwapped,
  frameFind,
  frameFree,
  frameHas,
  frameLength,
  frameNew,
  frameResize,
  frameSet,
} from "./frame";
import { frozenKeep, frozenSource } from "./frozen";
import {
  hostFetchPage,
  hostPageFailed,
  PAGE_AWAITED,
  PAGE_CORRUPT,
  PAGE_NEEDED,
  PAGE_NO_MEMORY,
  PAGE_OPTIONAL,
  PAGE_PROBED,
} from "./host";
import { chainStart, HEAD_NEXT_PAGE, HEAD_READER, pagedId } from "./layout";
import { swapOut, swapRead } from "./swap";
import { pagesInTier } from "./tier_swap";

/** The frame that the host is filling. */
export let arriving: u32 = 0;
/** Whether the last read came from the store, so that its caller should validate the page. */
export let pageIsFetched: bool = false;

/** Whether optional pages that need the device are to be waited for, and whether one has been since. */
let mayAwait: bool = false;
export let pageIsAwaited: bool = false;

export function pagesAwait(isOn: bool): void {
  mayAwait = isOn;
  pageIsAwaited = false;
}

/** Where the host puts the page that it has found; 0 when out of memory. */
export function pageRoom(length: u32): u32 {
  return length != 0 && frameResize(arriving, length) ? frameBlock(arriving) : 0;
}

function fail(code: u32, isOptional: bool): u32 {
  if (!isOptional) hostPageFailed(code);
  return 0;
}

function bringIn(value: u32, number: u64, isOptional: bool): u32 {
  if (frozenSource(value) != 0 && frameFind(value, number) == 0) {
    value = frozenSource(value);
    const live = frameFind(value, number);
    if (live != 0 && frameBlock(live) != 0) {
      frameUseFirst(live);
      return live;
    }
  }
  pagesMakeRoom();
  let frame = frameFind(value, number);
  if (pagesInTier && frame == 0) unreachable();
  if (frame == 0) frame = frameNew(value, number);
  if (frame == 0) return fail(PAGE_NO_MEMORY, isOptional);
  if (frameHas(frame, FRAME_DELETED)) return fail(PAGE_CORRUPT, isOptional);
  if (frameIsDirty(frame)) {
    if (!frameResize(frame, frameLength(frame))) return fail(PAGE_NO_MEMORY, isOptional);
    if (!swapRead(frame, frameBlock(frame))) {
      frameDropBlock(frame);
      return fail(PAGE_CORRUPT, isOptional);
    }
    if (pagesInTier) frameDropSwapped(frame);
    parkedAdd(frame, -1);
    // Among the leaving pages, it could not be evicted again.
    if (frameIsLeaving(frame)) frameKeep(frame);
  } else {
    arriving = frame;
    const key = pageKey(pagedId(value), number);
    const urgency = !isOptional ? PAGE_NEEDED : mayAwait ? PAGE_PROBED : PAGE_OPTIONAL;
    const length = hostFetchPage(key, load<u32>(value, HEAD_READER), urgency);
    if (length == PAGE_AWAITED) pageIsAwaited = true;
    if (length < 0) return fail(PAGE_CORRUPT, isOptional);
    frameDropSwapped(frame);
    pageIsFetched = true;
  }
  frameUseFirst(frame);
  frameRequeue(frame);
  return frame;
}

/** The frame of a page, with its block. An optional page that cannot be had is 0. */
// @ts-ignore: decorator
@inline
export function pageRead(value: u32, number: u64, isOptional: bool): u32 {
  pageIsFetched = false;
  const frame = frameFind(value, number);
  if (frame == 0 || frameBlock(frame) == 0) return bringIn(value, number, isOptional);
  frameUse(frame);
  return frame;
}

/** Moves what a frame holds, and its state, to an undo image or back. */
function moveState(from: u32, to: u32): void {
  store<u64>(to, load<u64>(from, FRAME_BLOCK), FRAME_BLOCK);
  store<u32>(to, load<u32>(from, FRAME_PERIOD), FRAME_PERIOD);
  store<u32>(to, load<u32>(from, FRAME_LOGGED), FRAME_LOGGED);
  memory.copy(to + FRAME_CRC, from + FRAME_CRC, FRAME_BYTES - FRAME_CRC);
  store<u32>(from, 0, FRAME_BLOCK);
  frameSet(from, FRAME_SWAPPED, false);
}

/** The before-image of a dirty page. The frame keeps its block, unless it is to be deleted. */
function imageOf(frame: u32, keepsBlock: bool): u32 {
  const image = allocBuffer(FRAME_BYTES);
  if (image == 0) hostPageFailed(PAGE_NO_MEMORY);
  const block = frameBlock(frame);
  moveState(frame, image);
  if (!keepsBlock) return image;
  store<u32>(frame, block, FRAME_BLOCK);
  store<u32>(image, 0, FRAME_BLOCK);
  if (frameHas(image, FRAME_SWAPPED)) return image;
  if (!frameResize(image, frameLength(frame))) {
    free(image);
    hostPageFailed(PAGE_NO_MEMORY);
  }
  memory.copy(frameBlock(image), block, frameLength(frame));
  if (pagesInTier && heapIsTight()) swapOut(image);
  return image;
}

/** Lets the checkpoint and the undo log have a page as it is, and makes it dirty. */
function beforeChange(frame: u32, keepsBlock: bool): void {
  frozenKeep(frame);
  const isFirst = load<u32>(frame, FRAME_PERIOD) != period;
  if (isFirst && frameIsLeaving(frame)) frameKeep(frame);
  if (undoOpen && load<u32>(frame, FRAME_LOGGED) < undoLatestMark) {
    // The caller's own records must still fit.
    if (!undoReserve(64)) hostPageFailed(PAGE_NO_MEMORY);
    const image = frameIsDirty(frame) ? imageOf(frame, keepsBlock) : 0;
    store<u32>(frame, undoPlace(), FRAME_LOGGED);
    undoRecord(UNDO_PAGE, 0, frame, image, 0);
  }
  frameDropSwapped(frame);
  if (!isFirst) return;
  // A command that has waited for this leaf has used it more than once, which does not make it hot.
  if (frameHas(frame, FRAME_ON_PROBATION)) frameSet(frame, FRAME_REFERENCED, false);
  store<u32>(frame, period, FRAME_PERIOD);
  changedBytesAdd(<i64>frameLength(frame));
  frameRequeue(frame);
}

/** Must precede every change of a page, which `pageRead` has given. */
export function pageWrite(frame: u32): void {
  if (INVARIANTS) if (frameBlock(frame) == 0) unreachable();
  beforeChange(frame, true);
}

/** Changes the length of a page after `pageWrite`, and returns its block, which may have moved. */
export function pageResize(frame: u32, length: u32): u32 {
  const before = frameLength(frame);
  if (!frameResize(frame, length)) hostPageFailed(PAGE_NO_MEMORY);
  changedBytesAdd(<i64>length - <i64>before);
  return frameBlock(frame);
}

/** The frame of a new page with a number that neither the pool nor the store has. Its bytes are undefined. */
export function pageNewAt(value: u32, number: u64, length: u32): u32 {
  pagesMakeRoom();
  const frame = frameNew(value, number);
  if (frame == 0) hostPageFailed(PAGE_NO_MEMORY);
  if (!frameResize(frame, length) || !undoReserve(64)) {
    frameFree(frame);
    hostPageFailed(PAGE_NO_MEMORY);
  }
  frameSet(frame, FRAME_NEW, true);
  frameUseFirst(frame);
  beforeChange(frame, true);
  return frame;
}

/** `pageNewAt` the next number. Numbers are never reused, and a rollback does not return them. */
export function pageNew(value: u32, length: u32): u32 {
  const number = load<u64>(value, HEAD_NEXT_PAGE);
  store<u64>(value, number + 1, HEAD_NEXT_PAGE);
  return pageNewAt(value, number, length);
}

/** Deletes a page without reading it. */
export function pageDelete(value: u32, number: u64): void {
  let frame = frameFind(value, number);
  if (frame == 0) frame = frameNew(value, number);
  if (frame == 0) hostPageFailed(PAGE_NO_MEMORY);
  if (frameBlock(frame) == 0) parkedAdd(frame, -1);
  beforeChange(frame, false);
  deletedAdd();
  changedBytesAdd(-<i64>frameLength(frame));
  frameClear(frame);
  store<u32>(frame, 0, FRAME_LENGTH);
  frameSet(frame, FRAME_DELETED, true);
  frameRequeue(frame);
  freeIfNeedless(frame);
}

/** A deleted page that the store never had needs no tombstone. */
function freeIfNeedless(frame: u32): void {
  if (
    frameHas(frame, FRAME_DELETED) && frameHas(frame, FRAME_NEW) &&
    load<u32>(frame, FRAME_LOGGED) == 0
  ) frameFree(frame);
}

// ------------------------------------------------------- records of the undo log

function imageFree(image: u32): void {
  if (image == 0) return;
  frameClear(image);
  free(image);
}

/** Frees a frame, and with a new delta also the leaf that it has been applied to. */
function forget(frame: u32): void {
  if (frameHas(frame, FRAME_DELTA) && frameHas(frame, FRAME_NEW)) {
    const leaf = frameFind(load<u32>(frame, FRAME_VALUE), chainStart(load<u64>(frame)));
    if (leaf != 0 && frameIsDirty(leaf)) unreachable();
    if (leaf != 0) frameFree(leaf);
  }
  frameFree(frame);
}

/** Rolls a page back to its image. */
export function pageUndo(frame: u32, image: u32): void {
  if (image == 0) return forget(frame);
  frameClear(frame);
  moveState(image, frame);
  free(image);
  frameRequeue(frame);
}

/** Commits the record at `place` in the log. */
export function pageCommit(frame: u32, image: u32, place: u32): void {
  imageFree(image);
  if (load<u32>(frame, FRAME_LOGGED) != place) return;
  store<u32>(frame, 0, FRAME_LOGGED);
  freeIfNeedless(frame);
}

/** A page's only record has moved to another place in the log. */
export function pageRecordMoved(frame: u32, from: u32, to: u32): void {
  if (load<u32>(frame, FRAME_LOGGED) == from) store<u32>(frame, to, FRAME_LOGGED);
}

/** Frees the image of a page's last record if the page has an earlier one; true if it has. */
export function pageRelease(frame: u32, image: u32): bool {
  const earlier = image == 0 ? 0 : load<u32>(image, FRAME_LOGGED);
  if (earlier == 0) return false;
  store<u32>(frame, earlier, FRAME_LOGGED);
  imageFree(image);
  return true;
}
