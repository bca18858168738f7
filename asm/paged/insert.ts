/**
 * Adding and changing records of a B+ tree. A page that outgrows its size is split. A
 * record that is larger than a page has one to itself, so no overflow pages are needed.
 *
 * Each function leaves the cursor on the record and returns the address of its value,
 * which the caller fills before its next operation. No argument may point into the same
 * tree. A failure throws before the tree changes, unless the heap itself is exhausted.
 */
import { treePageNew } from "./chain";
import {
  cursorLeaf,
  cursorTree,
  cursorValue,
  cursorValueLength,
  pathFrame,
  pathIndex,
  pathPage,
  pathSet,
  pathSetIndex,
} from "./cursor";
import { frameBlock, frameLength } from "./frame";
import { hostPageFailed, PAGE_TOO_MANY } from "./host";
import {
  HEIGHT_MAX,
  RECORDS_MAX,
  treeHeight,
  treeKeyBytes,
  treeLength,
  treePageBytes,
  treeRoot,
} from "./layout";
import {
  CHILD_BYTES,
  childAt,
  countBefore,
  EMPTY_PAGE_BYTES,
  keySize,
  keyWrite,
  pageAppend,
  pageCount,
  pageInit,
  pageInsert,
  pageLength,
  pageRemove,
  pageResizeRecord,
  recordAt,
  recordName,
  recordNameLength,
  recordNumber,
  SLOT_BYTES,
  spanBytes,
} from "./page";
import { changeBegin, pathAddCount, pathWrite, treeAddBytes, treeSetRoot } from "./path";
import { pageResize } from "./pool";

/** A new page with one record, of which the value is not filled. */
function pageOfOne(tree: u32, level: u32, number: u64, name: u32, length: u32, valueLength: u32): u32 {
  const bytes = keySize(treeKeyBytes(tree), length) + valueLength;
  const frame = treePageNew(tree, level, EMPTY_PAGE_BYTES + SLOT_BYTES + bytes);
  pageInit(frameBlock(frame), level);
  keyWrite(pageInsert(frameBlock(frame), 0, bytes), treeKeyBytes(tree), number, name, length);
  return frame;
}

/** Gives the page at a level a parent, if it is the root. */
function ensureParent(cursor: u32, level: u32): void {
  const tree = cursorTree(cursor);
  if (level + 1 < treeHeight(tree)) return;
  const frame = pageOfOne(tree, level + 1, 0, 0, 0, CHILD_BYTES);
  const child = childAt(frameBlock(frame), 0);
  store<u64>(child, treeRoot(tree));
  store<u32>(child, treeLength(tree), 8);
  treeSetRoot(tree, load<u64>(frame), level + 2);
  pathSet(cursor, level + 1, frame);
  pathSetIndex(cursor, level + 1, 0);
}

/** The length of the shortest prefix of a record's name that is above the record before it. */
function separatorLength(before: u32, record: u32, keyBytes: u32): u32 {
  if (keyBytes == 0 || recordNumber(before, keyBytes) != recordNumber(record, keyBytes)) return 0;
  const a = recordName(before, keyBytes);
  const b = recordName(record, keyBytes);
  const length = recordNameLength(record, keyBytes);
  const shared = min<u32>(recordNameLength(before, keyBytes), length);
  let i: u32 = 0;
  while (i < shared && load<u8>(a + i) == load<u8>(b + i)) i++;
  return min<u32>(i + 1, length);
}

/**
 * Replaces the path's child at a level with two pages that have its records, or one more,
 * and puts one of them on the path. `count` of the child's counted records are in the right one.
 */
function linkPair(cursor: u32, level: u32, left: u32, right: u32, count: u32, isOnRight: bool): void {
  const keyBytes = treeKeyBytes(cursorTree(cursor));
  ensureParent(cursor, level);
  const first = recordAt(frameBlock(right), 0);
  const last = recordAt(frameBlock(left), pageCount(frameBlock(left)) - 1);
  const length = level == 0
    ? separatorLength(last, first, keyBytes)
    : recordNameLength(first, keyBytes);
  const bytes = keySize(keyBytes, length) + CHILD_BYTES;
  const frame = pathWrite(cursor, level + 1);
  const parent = pageResize(frame, frameLength(frame) + SLOT_BYTES + bytes);
  const index = pathIndex(cursor, level + 1);
  const record = pageInsert(parent, index + 1, bytes);
  const added = keyWrite(record, keyBytes, recordNumber(first, keyBytes), recordName(first, keyBytes), length);
  store<u64>(added, load<u64>(right));
  store<u32>(added, count, 8);
  const kept = childAt(parent, index);
  store<u64>(kept, load<u64>(left));
  store<u32>(kept, load<u32>(kept, 8) - count, 8);
  pathSet(cursor, level, isOnRight ? right : left);
  pathSetIndex(cursor, level + 1, index + <u32>isOnRight);
}

/** Whether the path takes the first, or the last, record of every page above a level. */
function isOnEdge(cursor: u32, level: u32, isLast: bool): bool {
  for (level++; level < treeHeight(cursorTree(cursor)); level++) {
    const edge = isLast ? pageCount(frameBlock(pathFrame(cursor, level))) - 1 : 0;
    if (pathIndex(cursor, level) != edge) return false;
  }
  return true;
}

/** The first index of a page's right half. Growth at an end of the tree leaves full pages behind. */
function cutOf(cursor: u32, level: u32, page: u32): u32 {
  const count = pageCount(page);
  const index = pathIndex(cursor, level);
  if (level != 0 && index == count - 1 && isOnEdge(cursor, level, true)) return count - 1;
  if (level != 0 && index == 0 && isOnEdge(cursor, level, false)) return 1;
  const least: u32 = level == 0 ? 1 : 2;
  const total = spanBytes(page, 0, count);
  let cut = least;
  while (cut < count - least && spanBytes(page, 0, cut) < total - spanBytes(page, 0, cut + 1)) cut++;
  return cut;
}

function split(cursor: u32, level: u32): void {
  const left = pathWrite(cursor, level);
  const page = frameBlock(left);
  const count = pageCount(page);
  const cut = cutOf(cursor, level, page);
  const right = treePageNew(cursorTree(cursor), level, EMPTY_PAGE_BYTES + spanBytes(page, cut, count));
  pageInit(frameBlock(right), level);
  pageAppend(frameBlock(right), page, cut);
  pageRemove(page, cut, count);
  pageResize(left, pageLength(page));
  const index = pathIndex(cursor, level);
  linkPair(cursor, level, left, right, countBefore(frameBlock(right), count - cut), index >= cut);
  if (index >= cut) pathSetIndex(cursor, level, index - cut);
}

/** Splits the pages on the path that are too large, from a level up. */
function splitOversized(cursor: u32, level: u32): void {
  const tree = cursorTree(cursor);
  for (let hasSplit = true; hasSplit; level++) {
    hasSplit = false;
    while (true) {
      const frame = pathFrame(cursor, level);
      const least: u32 = level == 0 ? 2 : 4;
      if (frameLength(frame) <= treePageBytes(tree, level) || pageCount(frameBlock(frame)) < least) break;
      split(cursor, level);
      hasSplit = true;
    }
  }
}

/** Whether a record that does not fit into the leaf gets a new leaf beside it. */
function goesBeside(cursor: u32, bytes: u32): bool {
  const count = pageCount(cursorLeaf(cursor));
  const index = pathIndex(cursor, 0);
  if (index != 0 && index != count) return false;
  return count == 1 || bytes > treePageBytes(cursorTree(cursor), 0) >> 1 ||
    isOnEdge(cursor, 0, index == count);
}

function begin(cursor: u32): void {
  // One change can add a level for each split of the leaf, and there are at most three.
  if (treeHeight(cursorTree(cursor)) > HEIGHT_MAX - 4) hostPageFailed(PAGE_TOO_MANY);
  changeBegin(cursor);
}

/**
 * Adds a record in the cursor's gap: that of its key, after `treeSeek`. In a tree without
 * keys, it goes before the rank of `treeSelect`, and its key is 0, 0, 0.
 */
export function treeInsert(cursor: u32, number: u64, name: u32, length: u32, valueLength: u32): u32 {
  const tree = cursorTree(cursor);
  if (treeLength(tree) == RECORDS_MAX) hostPageFailed(PAGE_TOO_MANY);
  begin(cursor);
  const bytes = keySize(treeKeyBytes(tree), length) + valueLength;
  const leaf = cursorLeaf(cursor);
  const isFull = leaf != 0 && pageLength(leaf) + SLOT_BYTES + bytes > treePageBytes(tree, 0);
  const isBeside = isFull && goesBeside(cursor, bytes);
  if (leaf == 0) {
    const frame = pageOfOne(tree, 0, number, name, length, valueLength);
    treeSetRoot(tree, load<u64>(frame), 1);
    pathSet(cursor, 0, frame);
  } else if (isBeside) {
    const old = pathFrame(cursor, 0);
    const frame = pageOfOne(tree, 0, number, name, length, valueLength);
    if (pathIndex(cursor, 0) == 0) linkPair(cursor, 0, frame, old, pageCount(leaf), false);
    else linkPair(cursor, 0, old, frame, 0, true);
    pathSetIndex(cursor, 0, 0);
  } else {
    const frame = pathWrite(cursor, 0);
    const page = pageResize(frame, frameLength(frame) + SLOT_BYTES + bytes);
    keyWrite(pageInsert(page, pathIndex(cursor, 0), bytes), treeKeyBytes(tree), number, name, length);
    pathSet(cursor, 0, frame);
  }
  pathAddCount(cursor, 1, 1);
  treeAddBytes(tree, <i64>(SLOT_BYTES + bytes));
  if (isFull) splitOversized(cursor, <u32>isBeside);
  if (INVARIANTS) if (pathPage(cursor, treeHeight(tree) - 1) != treeRoot(tree)) unreachable();
  return cursorValue(cursor);
}

/**
 * Makes the value of the record under the cursor writable, with a length. The bytes that
 * it had stay, up to that length.
 */
export function treeUpdate(cursor: u32, valueLength: u32): u32 {
  const change = <i32>(valueLength - cursorValueLength(cursor));
  begin(cursor);
  const frame = pathWrite(cursor, 0);
  if (change == 0) return cursorValue(cursor);
  const length = frameLength(frame) + <u32>change;
  if (change > 0) pageResize(frame, length);
  pageResizeRecord(frameBlock(frame), pathIndex(cursor, 0), change);
  if (change < 0) pageResize(frame, length);
  pathSet(cursor, 0, frame);
  treeAddBytes(cursorTree(cursor), <i64>change);
  if (change > 0) splitOversized(cursor, 0);
  return cursorValue(cursor);
}
