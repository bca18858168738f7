/**
 * Reading the B+ trees of paged values. A cursor stands on a record, or in the gap
 * before one. It is static memory of its user: `memory.data(CURSOR_BYTES, 8)`.
 *
 * - Any move may fetch a page, and so may throw (pool.ts).
 * - The name and value under a cursor stay valid until that cursor moves, or its tree
 *   changes. A change through one cursor invalidates the others of that tree.
 * - The pages of the last 16 operations (seeks, changes, moves to another leaf) stay in
 *   memory. So code that seeks all of its places first can change them without a throw.
 * - No cursor outlasts a command. Work in steps resumes by rank or by key.
 *
 *   cursor
 *   +0  u32 tree   +4 u32 frame of the leaf   +8 u32 its block   +12 u32 1 once registered
 *   +16 for each level from the leaf up: u64 page number, u32 index, u32 spare
 *
 * The spare words of the two lowest levels have the leaves crossed since the last seek, and
 * 1 if the last was crossed backwards.
 */
import { chainIsCold, consolidate, deltasApply, deltasRead, isConsolidatedByRead, linkedPage } from "./chain";
import { holderAdd, operationBegin } from "./evict";
import { FRAME_LONG_CHAIN, frameBlock, frameFree, frameLength, frameOnProbation, frameResize, frameSet } from "./frame";
import { hostPageFailed, PAGE_CORRUPT, PAGE_NO_MEMORY } from "./host";
import {
  HEIGHT_MAX,
  treeHeight,
  treeIsCounted,
  treeKeyBytes,
  treeLength,
  treeRoot,
  treeValue,
} from "./layout";
import {
  Child,
  childCount,
  childIndex,
  childOf,
  childPage,
  countBefore,
  isExact,
  pageCount,
  pageIsSound,
  pageLevel,
  pageSearch,
  recordAt,
  recordName,
  recordNameLength,
  recordNumber,
} from "./page";
import { pageIsFetched, pageRead } from "./pool";

export const CURSOR_BYTES: u32 = 16 + HEIGHT_MAX * 16;

const LEAVES_CROSSED: u32 = 28;
const MOVES_BACK: u32 = 44;
/** A single delta costs later reads less than its leaf costs to write. */
const LONG_CHAIN_DELTAS: u64 = 2;

// ------------------------------------------------------------ for this folder

/** The cursor that has last begun to move to another leaf. */
export let movingCursor: u32 = 0;

export function cursorLeavesCrossed(cursor: u32): u32 {
  return load<u32>(cursor, LEAVES_CROSSED);
}

export function cursorMovesBack(cursor: u32): bool {
  return load<bool>(cursor, MOVES_BACK);
}

// @ts-ignore: decorator
@inline
export function cursorTree(cursor: u32): u32 {
  return load<u32>(cursor);
}

/** The block of the leaf; 0 in an empty tree. */
// @ts-ignore: decorator
@inline
export function cursorLeaf(cursor: u32): u32 {
  return load<u32>(cursor, 8);
}

// @ts-ignore: decorator
@inline
export function pathPage(cursor: u32, level: u32): u64 {
  return load<u64>(cursor + (level << 4), 16);
}

// @ts-ignore: decorator
@inline
export function pathIndex(cursor: u32, level: u32): u32 {
  return load<u32>(cursor + (level << 4), 24);
}

// @ts-ignore: decorator
@inline
export function pathSetIndex(cursor: u32, level: u32, index: u32): void {
  store<u32>(cursor + (level << 4), index, 24);
}

/** Puts a page on the cursor's path; again whenever the block of its leaf has moved. */
// @ts-ignore: decorator
@inline
export function pathSet(cursor: u32, level: u32, frame: u32): void {
  store<u64>(cursor + (level << 4), load<u64>(frame), 16);
  if (level != 0) return;
  store<u32>(cursor, frame, 4);
  store<u32>(cursor, frameBlock(frame), 8);
}

/** Stands for the count of a page whose parent is not at hand. */
export const ANY_COUNT: u32 = 0;

function reject(frame: u32, code: u32, isOptional: bool): u32 {
  frameFree(frame);
  if (!isOptional) hostPageFailed(code);
  return 0;
}

function hasCount(tree: u32, page: u32, count: u32): bool {
  return count == ANY_COUNT || !treeIsCounted(tree) || countBefore(page, pageCount(page)) == count;
}

function validate(tree: u32, frame: u32, level: u32, count: u32, isOptional: bool): u32 {
  const page = frameBlock(frame);
  const isValid = pageIsSound(page, frameLength(frame), treeKeyBytes(tree)) && pageLevel(page) == level;
  if (!isValid || !hasCount(tree, page, count)) return reject(frame, PAGE_CORRUPT, isOptional);
  if (level == 0) frameOnProbation(frame);
  return frame;
}

/** The link of the chain that has last begun to be fetched. */
export let fetchedLink: u64 = 0;

/** Fetches a leaf that has deltas. The leaf comes last, so that no throw leaves it without them. */
function fetchChain(tree: u32, link: u64, count: u32, isOptional: bool): u32 {
  fetchedLink = link;
  const bytes = deltasRead(tree, link, isOptional);
  const frame = bytes == 0 ? 0 : treePage(tree, linkedPage(tree, link, 0), 0, ANY_COUNT, isOptional);
  if (frame == 0) return 0;
  if (!frameResize(frame, frameLength(frame) + bytes)) return reject(frame, PAGE_NO_MEMORY, isOptional);
  frameSet(frame, FRAME_LONG_CHAIN, link - load<u64>(frame) >= LONG_CHAIN_DELTAS);
  const isValid = deltasApply(tree, link, frame) && hasCount(tree, frameBlock(frame), count);
  return isValid ? frame : reject(frame, PAGE_CORRUPT, isOptional);
}

/** The frame of the page that a link leads to, with `count` records below it. One from the store is validated. */
export function treePage(tree: u32, link: u64, level: u32, count: u32, isOptional: bool): u32 {
  const number = linkedPage(tree, link, level);
  if (number != link && chainIsCold(tree, link)) return fetchChain(tree, link, count, isOptional);
  const frame = pageRead(treeValue(tree), number, isOptional);
  return pageIsFetched ? validate(tree, frame, level, count, isOptional) : frame;
}

/** The frame of the page on the cursor's path at a level. */
// @ts-ignore: decorator
@inline
export function pathFrame(cursor: u32, level: u32): u32 {
  return treePage(cursorTree(cursor), pathPage(cursor, level), level, ANY_COUNT, false);
}

/** Reads a page onto the cursor's path, and returns its block. */
// @ts-ignore: decorator
@inline
function enter(cursor: u32, level: u32, number: u64, count: u32): u32 {
  const frame = treePage(cursorTree(cursor), number, level, count, false);
  pathSet(cursor, level, frame);
  if (number != load<u64>(frame) && isConsolidatedByRead(cursorTree(cursor), frame)) {
    consolidate(cursorTree(cursor), pathFrame(cursor, 1), pathIndex(cursor, 1), frame);
  }
  return frameBlock(frame);
}

/** Starts a descent, and returns the block of the root; 0 if the tree is empty. */
function begin(cursor: u32, tree: u32): u32 {
  if (load<u32>(cursor, 12) == 0) {
    holderAdd(cursor + 4);
    store<u32>(cursor, 1, 12);
  }
  operationBegin();
  movingCursor = cursor;
  store<u32>(cursor, 0, LEAVES_CROSSED);
  store<u32>(cursor, tree);
  store<u64>(cursor, 0, 4);
  pathSetIndex(cursor, 0, 0);
  const height = treeHeight(tree);
  return height == 0 ? 0 : enter(cursor, height - 1, treeRoot(tree), treeLength(tree));
}

/** Goes down from the record at an index of an inner page, and returns the child's block. */
// @ts-ignore: decorator
@inline
function descend(cursor: u32, level: u32, page: u32, index: u32): u32 {
  pathSetIndex(cursor, level, index);
  return enter(cursor, level - 1, childPage(page, index), childCount(page, index));
}

// --------------------------------------------------------------------- seeking

/** The first part of `treeSeek` in a tree with inner pages: it stops above the leaf. */
export function treeSeekChild(cursor: u32, tree: u32, number: u64, name: u32, length: u32): Child {
  const keyBytes = treeKeyBytes(tree);
  let page = begin(cursor, tree);
  for (let level = treeHeight(tree) - 1; level != 1; level--) {
    page = descend(cursor, level, page, childIndex(page, keyBytes, number, name, length));
  }
  const index = childIndex(page, keyBytes, number, name, length);
  pathSetIndex(cursor, 1, index);
  return childOf(page, index);
}

// @ts-ignore: decorator
@inline
function searchLeaf(cursor: u32, leaf: u32, number: u64, name: u32, length: u32): bool {
  pathSetIndex(cursor, 0, pageSearch(leaf, 0, treeKeyBytes(cursorTree(cursor)), number, name, length));
  return isExact;
}

/** The rest of `treeSeek`. */
// @ts-ignore: decorator
@inline
export function cursorSeekLeaf(cursor: u32, child: Child, number: u64, name: u32, length: u32): bool {
  return searchLeaf(cursor, enter(cursor, 0, child.link, child.count), number, name, length);
}

/** Moves to the record of a key and returns true, or to the gap where it belongs. */
export function treeSeek(cursor: u32, tree: u32, number: u64, name: u32, length: u32): bool {
  if (INVARIANTS) if (treeKeyBytes(tree) == 0 || treeKeyBytes(tree) == 4 && number >> 32 != 0) unreachable();
  if (treeHeight(tree) > 1) {
    return cursorSeekLeaf(cursor, treeSeekChild(cursor, tree, number, name, length), number, name, length);
  }
  const root = begin(cursor, tree);
  return root != 0 && searchLeaf(cursor, root, number, name, length);
}

/** `treeSeekChild` with optional pages; null if one cannot be had. */
export function treeProbeChild(tree: u32, number: u64, name: u32, length: u32): Child | null {
  operationBegin();
  let level = treeHeight(tree) - 1;
  let frame = treePage(tree, treeRoot(tree), level, treeLength(tree), true);
  while (frame != 0) {
    const page = frameBlock(frame);
    const child = childOf(page, childIndex(page, treeKeyBytes(tree), number, name, length));
    if (--level == 0) return child;
    frame = treePage(tree, child.link, level, child.count, true);
  }
  return null;
}

/** Reads the pages that `treeSeek` would, as optional ones, so it does not throw; true if all are in memory. */
export function treeProbe(tree: u32, number: u64, name: u32, length: u32): bool {
  if (treeHeight(tree) > 1) {
    const child = treeProbeChild(tree, number, name, length);
    return child != null && treePage(tree, child.link, 0, child.count, true) != 0;
  }
  operationBegin();
  return treeHeight(tree) == 0 || treePage(tree, treeRoot(tree), 0, treeLength(tree), true) != 0;
}

/**
 * Moves to the record of a rank in a counted tree. In a tree without keys that is also
 * the gap before it, and the tree's length is the gap after the last record.
 */
export function treeSelect(cursor: u32, tree: u32, rank: u32): void {
  let total = treeLength(tree);
  if (rank > total || !treeIsCounted(tree)) unreachable();
  let page = begin(cursor, tree);
  if (page == 0) return;
  for (let level = treeHeight(tree) - 1; level != 0; level--) {
    let index: u32 = 0;
    if (rank < total >> 1) {
      while (rank >= childCount(page, index)) rank -= childCount(page, index++);
    } else {
      index = pageCount(page);
      do total -= childCount(page, --index);
      while (total > rank);
      rank -= total;
    }
    total = childCount(page, index);
    page = descend(cursor, level, page, index);
  }
  pathSetIndex(cursor, 0, rank);
}

/** Follows the first or the last records from a page at a level down to a leaf. */
function descendEdge(cursor: u32, level: u32, page: u32, isLast: bool): void {
  for (; level != 0; level--) page = descend(cursor, level, page, isLast ? pageCount(page) - 1 : 0);
  pathSetIndex(cursor, 0, isLast ? pageCount(page) - 1 : 0);
}

/** Moves to the first or the last record; false if the tree is empty. */
export function treeEdge(cursor: u32, tree: u32, isLast: bool): bool {
  const root = begin(cursor, tree);
  if (root != 0) descendEdge(cursor, treeHeight(tree) - 1, root, isLast);
  return root != 0;
}

// ---------------------------------------------------------------------- moving

/** Moves to the nearest record of the next or the previous leaf; false if there is none. */
function changeLeaf(cursor: u32, isBack: bool): bool {
  operationBegin();
  movingCursor = cursor;
  store<u32>(cursor, cursorLeavesCrossed(cursor) + 1, LEAVES_CROSSED);
  store<bool>(cursor, isBack, MOVES_BACK);
  const height = treeHeight(cursorTree(cursor));
  for (let level: u32 = 1; level < height; level++) {
    const page = frameBlock(pathFrame(cursor, level));
    const index = pathIndex(cursor, level) + (isBack ? <u32>-1 : 1);
    if (index >= pageCount(page)) continue;
    descendEdge(cursor, level - 1, descend(cursor, level, page, index), isBack);
    return true;
  }
  return false;
}

/** Moves from a gap to the record after it; false if there is none. It stays on a record. */
export function cursorSettle(cursor: u32): bool {
  const leaf = cursorLeaf(cursor);
  return leaf != 0 && (pathIndex(cursor, 0) < pageCount(leaf) || changeLeaf(cursor, false));
}

/** Moves from a record to the gap behind it, in the same leaf. */
export function cursorToGapAfter(cursor: u32): void {
  pathSetIndex(cursor, 0, pathIndex(cursor, 0) + 1);
}

/** Moves from a record to the next; false, and to the gap at the end, after the last. */
export function cursorNext(cursor: u32): bool {
  cursorToGapAfter(cursor);
  return cursorSettle(cursor);
}

/** Moves to the record before a record or a gap; false, without moving, if there is none. */
export function cursorPrevious(cursor: u32): bool {
  const index = pathIndex(cursor, 0);
  if (index == 0) return changeLeaf(cursor, true);
  pathSetIndex(cursor, 0, index - 1);
  return true;
}

/** The number of records before the cursor, in a counted tree. */
export function cursorRank(cursor: u32): u32 {
  const tree = cursorTree(cursor);
  if (!treeIsCounted(tree)) unreachable();
  let rank = pathIndex(cursor, 0);
  for (let level: u32 = 1; level < treeHeight(tree); level++) {
    rank += countBefore(frameBlock(pathFrame(cursor, level)), pathIndex(cursor, level));
  }
  return rank;
}

// ------------------------------------------------- the record under the cursor

// @ts-ignore: decorator
@inline
function record(cursor: u32): u32 {
  const leaf = cursorLeaf(cursor);
  if (INVARIANTS) {
    if (leaf == 0 || pageLevel(leaf) != 0 || pathIndex(cursor, 0) >= pageCount(leaf)) unreachable();
  }
  return recordAt(leaf, pathIndex(cursor, 0));
}

export function cursorNumber(cursor: u32): u64 {
  return recordNumber(record(cursor), treeKeyBytes(cursorTree(cursor)));
}

export function cursorName(cursor: u32): u32 {
  return recordName(record(cursor), treeKeyBytes(cursorTree(cursor)));
}

export function cursorNameLength(cursor: u32): u32 {
  return recordNameLength(record(cursor), treeKeyBytes(cursorTree(cursor)));
}

export function cursorValue(cursor: u32): u32 {
  const at = record(cursor);
  const keyBytes = treeKeyBytes(cursorTree(cursor));
  return recordName(at, keyBytes) + recordNameLength(at, keyBytes);
}

export function cursorValueLength(cursor: u32): u32 {
  return recordAt(cursorLeaf(cursor), pathIndex(cursor, 0) + 1) - cursorValue(cursor);
}
