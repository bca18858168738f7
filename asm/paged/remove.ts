/**
 * Removing records from a B+ tree. An empty page is deleted, and a sparse one is merged
 * with a neighbor if they fit into one. Afterwards the cursor must seek again.
 */
import { put64, undoReserve } from "../keyspace/undo";
import { consolidate, deltasDelete, linkedPage } from "./chain";
import {
  ANY_COUNT,
  cursorLeaf,
  cursorTree,
  pathFrame,
  pathIndex,
  pathPage,
  treePage,
  treeSelect,
} from "./cursor";
import { frameBlock, frameLength } from "./frame";
import { hostPageFailed, PAGE_NO_MEMORY } from "./host";
import {
  TREE_SIZE,
  treeHeight,
  treeLength,
  treePageBytes,
  treeRoot,
  treeValue,
} from "./layout";
import {
  CHILD_BYTES,
  childAt,
  childCount,
  childPage,
  pageAppend,
  pageCount,
  pageInsert,
  pageLength,
  pageRemove,
  recordAt,
  SLOT_BYTES,
  spanBytes,
} from "./page";
import { changeBegin, pathAddCount, pathWrite, treeAddBytes, treeSetRoot } from "./path";
import { pageDelete, pageResize, pageWrite } from "./pool";

/** Moves the records of the child at an index of the path's page at `level` + 1 to the child before it. */
function merge(cursor: u32, level: u32, index: u32, left: u32, right: u32): void {
  const parent = frameBlock(pathWrite(cursor, level + 1));
  const source = frameBlock(right);
  pageWrite(left);
  if (level != 0) {
    // The first record of an inner page has no separator of its own: the parent's is valid.
    const bytes = spanBytes(parent, index, index + 1) - SLOT_BYTES;
    const page = pageResize(left, frameLength(left) + SLOT_BYTES + bytes);
    const record = pageInsert(page, pageCount(page), bytes);
    memory.copy(record, recordAt(parent, index), bytes - CHILD_BYTES);
    memory.copy(record + bytes - CHILD_BYTES, childAt(source, 0), CHILD_BYTES);
  }
  const from = <u32>(level != 0);
  const more = spanBytes(source, from, pageCount(source));
  pageAppend(pageResize(left, frameLength(left) + more), source, from);
  store<u32>(childAt(parent, index - 1), childCount(parent, index - 1) + childCount(parent, index), 8);
  pageDelete(treeValue(cursorTree(cursor)), load<u64>(right));
  removeFromPage(cursor, level + 1, index, 1);
}

/** Merges the path's page at a level with the neighbor at an index, if they fit; true if so. */
function tryMerge(cursor: u32, level: u32, neighbor: u32): bool {
  const tree = cursorTree(cursor);
  const parent = frameBlock(pathFrame(cursor, level + 1));
  if (neighbor >= pageCount(parent)) return false;
  const other = treePage(tree, childPage(parent, neighbor), level, childCount(parent, neighbor), true);
  const own = pathFrame(cursor, level);
  const limit = treePageBytes(tree, level);
  if (other == 0 || frameLength(own) + frameLength(other) > limit - (limit >> 3)) return false;
  if (childPage(parent, neighbor) != load<u64>(other)) consolidate(tree, pathFrame(cursor, level + 1), neighbor, other);
  const index = pathIndex(cursor, level + 1);
  if (neighbor < index) merge(cursor, level, index, other, own);
  else merge(cursor, level, neighbor, own, other);
  return true;
}

/** Makes the only child of the root the root, as long as it can be read and has no deltas. */
function collapseRoot(tree: u32): void {
  for (let level = treeHeight(tree) - 1; level != 0; level--) {
    const root = treeRoot(tree);
    const frame = treePage(tree, root, level, ANY_COUNT, true);
    if (frame == 0 || pageCount(frameBlock(frame)) != 1) return;
    const link = childPage(frameBlock(frame), 0);
    if (linkedPage(tree, link, level - 1) != link) return;
    treeSetRoot(tree, link, level);
    pageDelete(treeValue(tree), root);
  }
}

/** Takes the path's page at a level, which has been deleted, out of its parent. */
function unlink(cursor: u32, level: u32): void {
  const tree = cursorTree(cursor);
  if (level + 1 < treeHeight(tree)) return removeFromPage(cursor, level + 1, pathIndex(cursor, level + 1), 1);
  treeSetRoot(tree, 0, 0);
  put64(tree + TREE_SIZE, 0);
}

/** Removes records of the path's page at a level. The counts above it are correct already. */
function removeFromPage(cursor: u32, level: u32, index: u32, count: u32): void {
  const tree = cursorTree(cursor);
  if (count == pageCount(frameBlock(pathFrame(cursor, level)))) {
    pageDelete(treeValue(tree), pathPage(cursor, level));
    return unlink(cursor, level);
  }
  const frame = pathWrite(cursor, level);
  const before = frameLength(frame);
  pageRemove(frameBlock(frame), index, index + count);
  const length = pageLength(frameBlock(frame));
  pageResize(frame, length);
  if (level + 1 == treeHeight(tree)) return collapseRoot(tree);
  // Neighbors are read only when the page falls below a quarter, an eighth and so on.
  const isSparse = length < treePageBytes(tree, level) >> 2 && clz(length) != clz(before);
  if (!isSparse && (level == 0 || pageCount(frameBlock(frame)) > 1)) return;
  const place = pathIndex(cursor, level + 1);
  if (!tryMerge(cursor, level, place - 1)) tryMerge(cursor, level, place + 1);
}

function removeFromLeaf(cursor: u32, count: u32): void {
  const index = pathIndex(cursor, 0);
  if (index + count > pageCount(cursorLeaf(cursor))) unreachable();
  treeAddBytes(cursorTree(cursor), -<i64>spanBytes(cursorLeaf(cursor), index, index + count));
  pathAddCount(cursor, 1, -<i32>count);
  removeFromPage(cursor, 0, index, count);
}

/** Removes the record under the cursor. A failure throws before the tree changes. */
export function treeRemove(cursor: u32): void {
  changeBegin(cursor);
  removeFromLeaf(cursor, 1);
}

/** Deletes a page and all below it. Leaves are not read. */
function deleteSubtree(tree: u32, link: u64, level: u32): void {
  if (level != 0) {
    const page = frameBlock(treePage(tree, link, level, ANY_COUNT, false));
    for (let i: u32 = 0; i < pageCount(page); i++) deleteSubtree(tree, childPage(page, i), level - 1);
  }
  pageDelete(treeValue(tree), deltasDelete(tree, link, level));
}

/** The records below the path's page at a level. */
function countAt(cursor: u32, level: u32): u32 {
  const tree = cursorTree(cursor);
  if (level + 1 == treeHeight(tree)) return treeLength(tree);
  return childCount(frameBlock(pathFrame(cursor, level + 1)), pathIndex(cursor, level + 1));
}

/**
 * Removes the path's page at a level, and as many of its next siblings as have at most
 * `most` records together with it. Returns the number of records.
 */
function removeSubtrees(cursor: u32, level: u32, most: u32): u32 {
  const tree = cursorTree(cursor);
  const isRoot = level + 1 == treeHeight(tree);
  const parent: u32 = isRoot ? 0 : frameBlock(pathFrame(cursor, level + 1));
  const first: u32 = isRoot ? 0 : pathIndex(cursor, level + 1);
  let taken = countAt(cursor, level);
  deleteSubtree(tree, pathPage(cursor, level), level);
  let end = first + 1;
  for (; !isRoot && end < pageCount(parent) && childCount(parent, end) <= most - taken; end++) {
    taken += childCount(parent, end);
    deleteSubtree(tree, childPage(parent, end), level);
  }
  if (!undoReserve(64)) hostPageFailed(PAGE_NO_MEMORY);
  treeAddBytes(tree, -<i64>(<f64>load<u64>(tree, TREE_SIZE) * <f64>taken / <f64>treeLength(tree)));
  pathAddCount(cursor, level + 1, -<i32>taken);
  if (isRoot) unlink(cursor, level);
  else removeFromPage(cursor, level + 1, first, end - first);
  return taken;
}

/**
 * Removes `count` records of a counted tree from a rank on, and reads few of their leaves.
 * It can throw halfway, so it needs an open undo log, or a value that nobody sees yet.
 */
export function treeRemoveRange(cursor: u32, tree: u32, rank: u32, count: u32): void {
  if (<u64>rank + count > <u64>treeLength(tree)) unreachable();
  while (count != 0) {
    treeSelect(cursor, tree, rank);
    changeBegin(cursor);
    // The pages of the path below this level lie within the range.
    let levels: u32 = 0;
    while (levels < treeHeight(tree) && pathIndex(cursor, levels) == 0 && countAt(cursor, levels) <= count) levels++;
    if (levels == 0) {
      const taken = min<u32>(count, pageCount(cursorLeaf(cursor)) - pathIndex(cursor, 0));
      removeFromLeaf(cursor, taken);
      count -= taken;
      continue;
    }
    count -= removeSubtrees(cursor, levels - 1, count);
  }
}
