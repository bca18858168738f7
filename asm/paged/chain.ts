/**
 * Delta chains, as in the Bw-tree. In a tree with TREE_CHAINED, a leaf can be changed without
 * being read or rewritten (blind.ts): the change becomes a small page, a delta.
 *
 *   delta    a leaf with one record | u8 DELTA_*
 *
 * 1. A leaf's number is a multiple of CHAIN_PAGES, and its deltas take the numbers after it,
 *    so compaction brings them together. Its parent has a link: the last number of the chain.
 * 2. The counts of inner pages include the deltas.
 * 3. A leaf in memory has its deltas applied. It is still clean, since it can be built again.
 * 4. A dirty leaf has no deltas, and neither has a root.
 */
import { memoryNearLimit } from "../base/memory";
import { frameIsDirty } from "./checkpoint";
import { hasRoomForChanges } from "./evict";
import { FRAME_LONG_CHAIN, frameBlock, frameFind, frameFree, frameHas, frameLength, frameResize, frameSet } from "./frame";
import { CHAIN_PAGES, chainStart, HEAD_DELTAS, HEAD_NEXT_PAGE, pagedTree, TREE_SIZE, treeIsChained, treeKeyBytes, treePageBytes, treeValue } from "./layout";
import {
  childOf,
  isExact,
  pageInsert,
  pageIsSound,
  pageLength,
  pageRemove,
  pageSearch,
  recordAt,
  recordName,
  recordNameLength,
  recordNumber,
} from "./page";
import { pageDelete, pageNew, pageNewAt, pageRead, pageWrite } from "./pool";

export const DELTA_REMOVES: u8 = 0;
export const DELTA_INSERTS: u8 = 1;

/** The number of the page at a level that a link leads to. */
// @ts-ignore: decorator
@inline
export function linkedPage(tree: u32, link: u64, level: u32): u64 {
  return level == 0 && treeIsChained(tree) ? chainStart(link) : link;
}

/** `pageNew` for a level of a tree. */
export function treePageNew(tree: u32, level: u32, length: u32): u32 {
  const value = treeValue(tree);
  if (level != 0 || !treeIsChained(tree)) return pageNew(value, length);
  const number = chainStart(load<u64>(value, HEAD_NEXT_PAGE) + CHAIN_PAGES - 1);
  store<u64>(value, number + CHAIN_PAGES, HEAD_NEXT_PAGE);
  return pageNewAt(value, number, length);
}

/** Whether a value has taken about two deltas for each leaf of its first tree. */
export function hasManyDeltas(value: u32): bool {
  const tree = pagedTree(value, 0);
  return <u64>load<u32>(value, HEAD_DELTAS) * treePageBytes(tree, 0) > load<u64>(tree, TREE_SIZE) << 1;
}

/** Whether a page would have to be fetched from the store. */
export function pageIsCold(value: u32, number: u64): bool {
  const frame = frameFind(value, number);
  return frame == 0 || frameBlock(frame) == 0 && !frameIsDirty(frame);
}

/** The same for the leaf of a link. */
export function chainIsCold(tree: u32, link: u64): bool {
  return pageIsCold(treeValue(tree), chainStart(link));
}

/** Brings the deltas of a link into memory, and returns their bytes; 0 if optional ones cannot be had. */
export function deltasRead(tree: u32, link: u64, isOptional: bool): u32 {
  let bytes: u32 = 0;
  for (let number = link; number != chainStart(link); number--) {
    const frame = pageRead(treeValue(tree), number, isOptional);
    if (frame == 0) return 0;
    bytes += frameLength(frame);
  }
  return bytes;
}

function apply(leaf: u32, keyBytes: u32, frame: u32): bool {
  const delta = frameBlock(frame);
  const length = frameLength(frame) - 1;
  if (!pageIsSound(delta, length, keyBytes)) return false;
  const record = recordAt(delta, 0);
  const name = recordName(record, keyBytes);
  const index = pageSearch(leaf, 0, keyBytes, recordNumber(record, keyBytes), name, recordNameLength(record, keyBytes));
  if (load<u8>(delta + length) != (isExact ? DELTA_REMOVES : DELTA_INSERTS)) return false;
  const bytes = recordAt(delta, 1) - record;
  if (isExact) pageRemove(leaf, index, index + 1);
  else memory.copy(pageInsert(leaf, index, bytes), record, bytes);
  return true;
}

/** After `deltasRead`: applies them to a leaf whose block has room for them. False if they contradict it. */
export function deltasApply(tree: u32, link: u64, leaf: u32): bool {
  let isValid = true;
  for (let number = chainStart(link) + 1; number <= link; number++) {
    const frame = frameFind(treeValue(tree), number);
    isValid = isValid && apply(frameBlock(leaf), treeKeyBytes(tree), frame);
    if (!frameIsDirty(frame)) frameFree(frame);
  }
  frameResize(leaf, pageLength(frameBlock(leaf)));
  return isValid;
}

/** Applies a new delta to its leaf, if that is in memory. If this fails, the leaf is dropped. */
export function deltaAdded(tree: u32, link: u64, delta: u32): void {
  const leaf = frameFind(treeValue(tree), chainStart(link));
  if (leaf == 0 || frameBlock(leaf) == 0) return;
  if (frameResize(leaf, frameLength(leaf) + frameLength(delta)) && apply(frameBlock(leaf), treeKeyBytes(tree), delta)) {
    frameResize(leaf, pageLength(frameBlock(leaf)));
  } else frameFree(leaf);
}

/** Deletes the deltas of a link to a level, and returns the number of its page. */
export function deltasDelete(tree: u32, link: u64, level: u32): u64 {
  const page = linkedPage(tree, link, level);
  for (; link != page; link--) pageDelete(treeValue(tree), link);
  return page;
}

/** Replaces the chain at an index of an inner page with its leaf, which is in memory. */
export function consolidate(tree: u32, parent: u32, index: u32, leaf: u32): void {
  pageWrite(parent);
  const child = childOf(frameBlock(parent), index);
  const link = child.link;
  pageWrite(leaf);
  frameSet(leaf, FRAME_LONG_CHAIN, false);
  child.link = load<u64>(leaf);
  deltasDelete(tree, link, 0);
}

/** The value whose reads consolidate long chains, or 0. A key of a database must hold it, and no undo log be open. */
let consolidated: u32 = 0;

export function consolidateReadsOf(value: u32): void {
  consolidated = value;
}

/** Whether a cursor that enters a leaf is to consolidate it. The records stay as they are, so that is no change of the key. */
export function isConsolidatedByRead(tree: u32, leaf: u32): bool {
  return frameHas(leaf, FRAME_LONG_CHAIN) && treeValue(tree) == consolidated && hasRoomForChanges() && !memoryNearLimit();
}
