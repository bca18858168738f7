/** Steps that insertions and removals share, on the path of a cursor. */
import { put32, put64, put8, undoHasWord, undoOpen, undoReserve } from "../keyspace/undo";
import { consolidate } from "./chain";
import { cursorTree, pathFrame, pathIndex, pathPage } from "./cursor";
import { operationBegin } from "./evict";
import { frameBlock } from "./frame";
import { hostPageFailed, PAGE_NO_MEMORY } from "./host";
import {
  TREE_COUNT,
  TREE_HEIGHT,
  TREE_SIZE,
  treeHeight,
  treeIsChained,
  treeIsCounted,
  treeLength,
} from "./layout";
import { childAt, childPage } from "./page";
import { pageWrite } from "./pool";

/** Starts a change: brings the cursor's path from a level up into memory, so that nothing fails halfway. */
export function pathBegin(cursor: u32, level: u32): void {
  operationBegin();
  if (!undoReserve(64)) hostPageFailed(PAGE_NO_MEMORY);
  for (const height = treeHeight(cursorTree(cursor)); level < height; level++) pathFrame(cursor, level);
}

/** Starts a change of the cursor's leaf. */
export function changeBegin(cursor: u32): void {
  pathBegin(cursor, 0);
  const tree = cursorTree(cursor);
  if (!treeIsChained(tree) || treeHeight(tree) < 2) return;
  const index = pathIndex(cursor, 1);
  if (childPage(frameBlock(pathFrame(cursor, 1)), index) != pathPage(cursor, 0)) {
    consolidate(tree, pathFrame(cursor, 1), index, pathFrame(cursor, 0));
  }
}

/** The frame of the page on the path at a level, ready to be changed. */
export function pathWrite(cursor: u32, level: u32): u32 {
  const frame = pathFrame(cursor, level);
  pageWrite(frame);
  return frame;
}

export function treeSetRoot(tree: u32, number: u64, height: u32): void {
  put64(tree, number);
  put8(tree + TREE_HEIGHT, height);
}

/** Like the count, the size is logged about once per page, so the log does not grow with each record. */
export function treeAddBytes(tree: u32, bytes: i64): void {
  const size = <u64>max<i64>(load<i64>(tree, TREE_SIZE) + bytes, 0);
  if (undoOpen && !undoHasWord(tree + TREE_SIZE)) put64(tree + TREE_SIZE, size);
  else store<u64>(tree, size, TREE_SIZE);
}

/** Counts records that were added or removed below a level of the path. */
export function pathAddCount(cursor: u32, level: u32, change: i32): void {
  const tree = cursorTree(cursor);
  const count = treeLength(tree) + <u32>change;
  if (undoOpen && !undoHasWord(tree + TREE_COUNT)) put32(tree + TREE_COUNT, count);
  else store<u32>(tree, count, TREE_COUNT);
  if (!treeIsCounted(tree)) return;
  for (; level < treeHeight(tree); level++) {
    const child = childAt(frameBlock(pathWrite(cursor, level)), pathIndex(cursor, level));
    store<u32>(child, load<u32>(child, 8) + <u32>change, 8);
  }
}
