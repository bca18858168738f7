/**
 * Paged values as a whole: making, copying, freeing and storing their heads. Functions
 * that need memory or a page throw when they cannot have it.
 */
import { bufferData, bufferLength, bufferNew, bufferReserve, bufferReset, bufferTake } from "../base/buffer";
import { allocBuffer, free } from "../base/memory";
import { xxh64 } from "../base/xxh64";
import { ENCODING_PAGED } from "../keyspace/entry";
import { undoOpen } from "../keyspace/undo";
import { readRaw } from "../rdb/input";
import { putRaw } from "../rdb/out";
import { problem, PROBLEM_LENGTH, PROBLEM_MEMORY, problemNote } from "../rdb/problem";
import { operationsOf } from "../types/table";
import { atOnce } from "./bulk_load";
import { linkedPage } from "./chain";
import { changedBytes, deletedCount, frameIsDirty, frameIsLeaving } from "./checkpoint";
import { ANY_COUNT, treePage } from "./cursor";
import { operationBegin } from "./evict";
import { FRAME_BYTES, FRAME_LOGGED, frameBlock, frameCount, frameFree, frameLength, frameOrphan, framesInit, swappedCount } from "./frame";
import { frozenLink } from "./frozen";
import { hostPageFailed, PAGE_NO_MEMORY } from "./host";
import {
  HEAD_BYTES,
  HEAD_FRAMES,
  HEAD_FROZEN,
  HEAD_IS_UNLOADED,
  HEAD_NEXT_PAGE,
  HEAD_READER,
  HEAD_REST,
  HEAD_TAG,
  HEIGHT_MAX,
  pagedId,
  pagedTree,
  recordBytes,
  RECORDS_MAX,
  STORED_BYTES,
  TREE_CHAINED,
  TREE_FLAGS,
  TREE_INNER_SHIFT,
  TREE_LEAF_SHIFT,
  TREE_SECOND,
  treeFlags,
  treeHeight,
  treeIndex,
  treeKeyBytes,
  treeLength,
  treeRoot,
  treesOf,
} from "./layout";
import { isPageable, pagedOperations } from "./operations";
import { childOf, childPage, pageCount } from "./page";
import { pageNewAt } from "./pool";
import { pagesInTier } from "./tier_swap";

/** With `lsm-churn`, pages have 128 bytes, so that small values have deep trees. */
const TEST_PAGE_SHIFT: u32 = 7;
/** The second tier moves 4 KiB nearly as fast as 1 KiB, and each page keeps a frame in the heap. */
const TIER_LEAF_SHIFT: u32 = 12;
const TIER_INNER_SHIFT: u32 = 11;
const BUILDING_MAX: u32 = 8;

let nextId: u64 = 1;
/** Values from this ID on are in no checkpoint. */
let firstUnstoredId: u64 = 1;
/** IDs of freed values that the store may have, u64 each. */
let freed: u32 = 0;
/** Bytes from which a value is paged; infinite while none is to be. */
export let pagingBytes: f64 = Infinity;
/** Whether values are paged, or may be. */
export let pagingIsOn: bool = false;
let headCount: u32 = 0;
/** Whether `pagedCopy` makes a frozen view. */
let copiesAreFrozen: bool = false;
let hasTestPages: bool = false;
/** Values that the running command has made, and no entry holds yet. */
const building: u32 = <u32>memory.data(BUILDING_MAX * 4, 4);
let buildingCount: u32 = 0;

/** Starts the pool above a store, whose values have IDs below `id`; false when out of memory. */
export function pagesBegin(id: f64): bool {
  nextId = firstUnstoredId = <u64>id;
  pagingIsOn = true;
  freed = bufferNew();
  return freed != 0 && framesInit();
}

export function pagesConfigure(bytes: f64, isTest: bool): void {
  pagingBytes = bytes;
  hasTestPages = isTest;
  if (pagesInTier) pagingIsOn = bytes != Infinity || headCount != 0;
}

/** Paged values in memory, those that wait to be freed included. */
export function pagedValues(): u32 {
  return headCount;
}

/** Keeps values that are built next from being paged; returns the argument for `pagingResume`. */
export function pagingSuspend(): f64 {
  const bytes = pagingBytes;
  pagingBytes = Infinity;
  return bytes;
}

export function pagingResume(bytes: f64): void {
  pagingBytes = bytes;
}

/** Whether `lsm-churn` is on: a type should then page whatever it can. */
export function pagingIsEager(): bool {
  return hasTestPages;
}

/** The ID of the next value; 1 if none was ever paged. */
export function pagedNextId(): f64 {
  return <f64>nextId;
}

/** Bytes that the next checkpoint has to write for pages, about. */
export function pagesChangedBytes(): f64 {
  return <f64>max<i64>(changedBytes, 0) + <f64>deletedCount * <f64>FRAME_BYTES;
}

export function pagesCount(): u32 {
  return frameCount;
}

export function pagesSwapped(): u32 {
  return swappedCount;
}

/**
 * The number of a name in a tree that is ordered by hash. The seed is fixed, so cursors
 * of HSCAN survive restarts, and a replica receives elements in its own order.
 */
// @ts-ignore: decorator
@inline
export function nameHash(name: u32, length: u32): u64 {
  return xxh64(name, length, 0) >> 32;
}

// ---------------------------------------------------------------------- making

function headNew(tag: u32): u32 {
  const paged = allocBuffer(HEAD_BYTES);
  if (paged == 0) return 0;
  memory.fill(paged, 0, HEAD_BYTES);
  store<u32>(paged, tag, HEAD_TAG);
  headCount++;
  return paged;
}

/**
 * An empty value of a type, whose trees `treeInit` prepares. It is filled while the undo
 * log is suspended. If the command throws before an entry holds it, it is freed.
 */
export function pagedNew(tag: u32): u32 {
  const paged = headNew(tag);
  if (paged == 0) hostPageFailed(PAGE_NO_MEMORY);
  store<u64>(paged, nextId++);
  // Page 0 is the record of the value's owner.
  store<u64>(paged, 1, HEAD_NEXT_PAGE);
  store<u8>(pagedTree(paged, 1), <u8>TREE_SECOND, TREE_FLAGS);
  // The oldest is forgotten: outside commands, nobody asks for these.
  if (buildingCount == BUILDING_MAX) pagedPlaced(load<u32>(building));
  store<u32>(building + (buildingCount++ << 2), paged);
  return paged;
}

/** Gives an empty tree its TREE_* flags, and the log2 of the bytes of its leaves and inner pages. */
export function treeInit(tree: u32, flags: u32, leafShift: u32, innerShift: u32): void {
  if (pagesInTier) {
    flags &= ~TREE_CHAINED;
    leafShift = TIER_LEAF_SHIFT;
    innerShift = max<u32>(innerShift, TIER_INNER_SHIFT);
  }
  store<u8>(tree, <u8>(treeFlags(tree) & TREE_SECOND | flags), TREE_FLAGS);
  store<u8>(tree, <u8>(hasTestPages ? TEST_PAGE_SHIFT : leafShift), TREE_LEAF_SHIFT);
  store<u8>(tree, <u8>(hasTestPages ? TEST_PAGE_SHIFT : innerShift), TREE_INNER_SHIFT);
}

/** The value has an owner, so `pagedAbort` leaves it alone. `touched` and `valueDrop` call this. */
export function pagedPlaced(paged: u32): void {
  for (let i: u32 = 0; i < buildingCount; i++) {
    const at = building + (i << 2);
    if (load<u32>(at) == paged) memory.copy(at, at + 4, --buildingCount - i << 2);
  }
}

/** Work begins whose unplaced values `pagedAbort` frees. */
export function pagedWorkBegin(): void {
  buildingCount = 0;
}

/** That work has thrown: frees the values that it was building. */
export function pagedAbort(): void {
  atOnce();
  while (buildingCount != 0) {
    const paged = load<u32>(building);
    const operations = operationsOf(load<u32>(paged, HEAD_TAG));
    while (operations.freeSome(ENCODING_PAGED, paged, u32.MAX_VALUE));
  }
}

function copySubtree(tree: u32, copy: u32, link: u64, level: u32): void {
  operationBegin();
  const frame = treePage(tree, link, level, ANY_COUNT, false);
  const number = linkedPage(tree, link, level);
  const length = frameLength(frame);
  const block = frameBlock(pageNewAt(copy, number, length));
  memory.copy(block, frameBlock(frame), length);
  const children: u32 = level == 0 ? 0 : pageCount(block);
  // Leaves are copied with their deltas applied.
  for (let i: u32 = 0; i < children; i++) childOf(block, i).link = linkedPage(tree, childPage(block, i), level - 1);
  for (let i: u32 = 0; i < children; i++) {
    // The page may have been evicted during the last child.
    const page = frameBlock(treePage(tree, number, level, ANY_COUNT, false));
    copySubtree(tree, copy, childPage(page, i), level - 1);
  }
}

/** Chooses whether the `copy` operation of a type makes a frozen view (frozen.ts) of a paged value. */
export function pagedCopyFrozen(isFrozen: bool): void {
  copiesAreFrozen = isFrozen;
}

/** A view is made in the midst of a command, and is not among the values that this builds. */
function viewOf(paged: u32): u32 {
  const view = headNew(load<u32>(paged, HEAD_TAG));
  if (view == 0) hostPageFailed(PAGE_NO_MEMORY);
  memory.copy(view, paged, STORED_BYTES);
  frozenLink(view, paged);
  return view;
}

/** A copy of a value, page by page, without its `rest`. The undo log must be suspended. */
export function pagedCopy(paged: u32): u32 {
  if (undoOpen) unreachable();
  if (copiesAreFrozen) return viewOf(paged);
  const copy = pagedNew(load<u32>(paged, HEAD_TAG));
  memory.copy(copy + HEAD_NEXT_PAGE, paged + HEAD_NEXT_PAGE, STORED_BYTES - HEAD_NEXT_PAGE);
  for (let i: u32 = 0; i < treesOf(load<u32>(paged, HEAD_TAG)); i++) {
    const tree = pagedTree(paged, i);
    if (treeRoot(tree) != 0) copySubtree(tree, copy, treeRoot(tree), treeHeight(tree) - 1);
  }
  return copy;
}

/** Bytes of the value's records, in memory or not, about. */
export function pagedUsage(paged: u32): f64 {
  return <f64>HEAD_BYTES + recordBytes(paged);
}

// --------------------------------------------------------------------- freeing

/** Freeing this head will not mean that the value is deleted. */
export function pagedUnload(paged: u32): void {
  store<u32>(paged, 1, HEAD_IS_UNLOADED);
}

/** Whether a page of the value is in memory, or dirty. */
export function pagedHasFrames(paged: u32): bool {
  return load<u32>(paged, HEAD_FRAMES) != 0;
}

/**
 * Frees about `limit` frames of a value, and the head with the last; true while more
 * remain. The type frees its `rest` first. The host deletes the pages in the store.
 */
export function pagedFreeSome(paged: u32, limit: u32): bool {
  pagedPlaced(paged);
  if (load<u32>(paged, HEAD_FROZEN) != 0) {
    // Its view still reads the pages.
    store<u32>(load<u32>(paged, HEAD_FROZEN), 1, HEAD_IS_UNLOADED);
    return false;
  }
  for (; pagedHasFrames(paged); limit--) {
    if (limit == 0) return true;
    const frame = load<u32>(paged, HEAD_FRAMES);
    if (load<u32>(frame, FRAME_LOGGED) != 0) unreachable();
    // A change of a page must have marked the entry, which then stays in memory.
    if (INVARIANTS) if (load<u32>(paged, HEAD_IS_UNLOADED) != 0 && frameIsDirty(frame)) unreachable();
    if (frameIsLeaving(frame)) frameOrphan(frame);
    else frameFree(frame);
  }
  const isStored = pagedId(paged) < firstUnstoredId && load<u32>(paged, HEAD_IS_UNLOADED) == 0;
  if (isStored && bufferReserve(freed, 8)) store<u64>(bufferTake(freed, 8), pagedId(paged));
  headFree(paged);
  return false;
}

function headFree(paged: u32): void {
  headCount--;
  free(paged);
}

/** The IDs of freed values that the store may have: a hint, since not all deletions pass here. */
export function pagedFreedData(): u32 {
  return bufferData(freed);
}

export function pagedFreedCount(): u32 {
  return bufferLength(freed) >> 3;
}

export function pagedFreedReset(): void {
  bufferReset(freed);
}

// --------------------------------------------------------------------- storing

/** A checkpoint begins, which may write any value there is. */
export function pagedLeave(): void {
  firstUnstoredId = nextId;
}

/** Writes a head as the store has it. */
export function pagedSaveHead(paged: u32): void {
  putRaw(paged, STORED_BYTES);
  const saveRest = pagedOperations(load<u32>(paged, HEAD_TAG)).saveRest;
  if (saveRest) saveRest(paged);
}

function isSound(tree: u32, index: u32): bool {
  const isEmpty = treeRoot(tree) == 0;
  // The third tree of a value that an earlier release has stored is all zeros.
  const isInPlace = treeIndex(tree) == index || index == 2 && isEmpty && treeFlags(tree) == 0;
  return isInPlace && treeKeyBytes(tree) <= 8 &&
    treeHeight(tree) <= HEIGHT_MAX && treeLength(tree) <= RECORDS_MAX &&
    isEmpty == (treeHeight(tree) == 0) && isEmpty == (treeLength(tree) == 0);
}

/** Reads a head of a type from the input; 0 after a problem. */
export function pagedLoadHead(tag: u32): u32 {
  const stored = readRaw(STORED_BYTES);
  if (problem != 0) return 0;
  let isValid = isPageable(tag) && pagedId(stored) < nextId;
  for (let i: u32 = 0; isValid && i < treesOf(tag); i++) isValid = isSound(pagedTree(stored, i), i);
  if (!isValid) {
    problemNote(PROBLEM_LENGTH);
    return 0;
  }
  const paged = headNew(tag);
  if (paged == 0) {
    problemNote(PROBLEM_MEMORY);
    return 0;
  }
  memory.copy(paged, stored, STORED_BYTES);
  const loadRest = pagedOperations(tag).loadRest;
  if (loadRest) store<u32>(paged, loadRest(paged), HEAD_REST);
  if (problem == 0) return paged;
  headFree(paged);
  return 0;
}

/**
 * Makes a head that was just loaded a private, read-only view: its pages come from the
 * version of the store that the host knows as `reader`, or from the current one for 0.
 */
export function pagedSetReader(paged: u32, reader: u32): void {
  if (pagedHasFrames(paged)) unreachable();
  store<u32>(paged, reader, HEAD_READER);
  pagedUnload(paged);
}
