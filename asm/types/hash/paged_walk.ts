/** Walks, scans and random samples of paged hashes and sets. There is one of each at a time. */
import { allocBuffer, free } from "../../base/memory";
import { random32 } from "../../keyspace/random";
import { CURSOR_BYTES, cursorNext, cursorNumber, cursorRank, cursorSettle, treeSeek, treeSelect } from "../../paged/cursor";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import { fieldsTree, pagedCount, pagedSelect } from "./paged";

/** The first number above all hashes of names. A cursor of HSCAN or SSCAN is this plus a hash. */
const HASH_END: u64 = 1 << 32;

/** The field that the walk has reached. */
export const walkCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
let isWalkStarted: bool = false;
let walkEnd: u64 = 0;

/** The hashes that the last `pagedScanRun` has covered, the end excluded. */
let scanStart: u64 = 0;
let scanEnd: u64 = 0;

function walkRange(paged: u32, start: u64, end: u64): void {
  treeSeek(walkCursor, fieldsTree(paged), start, 0, 0);
  isWalkStarted = false;
  walkEnd = end;
}

/** Starts a walk over all fields, including expired ones. */
export function pagedWalkBegin(paged: u32): void {
  walkRange(paged, 0, HASH_END);
}

/** Starts a walk over the fields that `pagedScanRun` has covered. */
export function pagedWalkScanned(paged: u32): void {
  walkRange(paged, scanStart, scanEnd);
}

/** Moves `walkCursor` to the next field; false after the last. */
export function pagedWalkNext(): bool {
  const hasField = isWalkStarted ? cursorNext(walkCursor) : cursorSettle(walkCursor);
  isWalkStarted = true;
  if (hasField && (walkEnd == HASH_END || cursorNumber(walkCursor) < walkEnd)) return true;
  isWalkStarted = false;
  return false;
}

/**
 * Covers `count` fields from a cursor on, and any others with the hash of the last. Returns
 * the next cursor, or 0 at the end. The cursor of another encoding starts the scan again.
 */
export function pagedScanRun(paged: u32, cursor: u64, count: f64): u64 {
  const tree = fieldsTree(paged);
  scanStart = cursor & HASH_END ? cursor & HASH_END - 1 : 0;
  scanEnd = HASH_END;
  treeSeek(walkCursor, tree, scanStart, 0, 0);
  const end = <f64>cursorRank(walkCursor) + count;
  if (end < <f64>pagedCount(paged)) {
    treeSelect(walkCursor, tree, <u32>end - 1);
    scanEnd = cursorNumber(walkCursor) + 1;
  }
  return scanEnd == HASH_END ? 0 : HASH_END + scanEnd;
}

// -------------------------------------------------------------------- sampling

/** A sample of at least this fraction of the fields is taken in the order of the pages. */
const DENSE_FRACTION: u64 = 32;

/** Ranks that remain to choose from, and how many of them are wanted. */
let left: u32 = 0;
let wanted: u32 = 0;
/** For a sparse sample: an open-addressing table of the ranks drawn, each plus one. */
let drawn: u32 = 0;
let drawnMask: u32 = 0;

/** A random number below `limit`. */
// @ts-ignore: decorator
@inline
export function below(limit: u32): u32 {
  return <u32>(<u64>random32() * <u64>limit >> 32);
}

/** A cursor on a random field. */
export function pagedRandom(paged: u32): u32 {
  return pagedSelect(paged, below(pagedCount(paged)));
}

/** Whether a sample of `count` fields is dense. Its fields may be removed as they are drawn. */
export function sampleIsDense(paged: u32, count: u32): bool {
  return <u64>count * DENSE_FRACTION >= <u64>pagedCount(paged);
}

/** Frees the table, which a failed command may also have left. */
function forgetDrawn(): void {
  free(drawn);
  drawn = 0;
}

/** Starts a uniform sample of `count` different fields. */
export function sampleBegin(paged: u32, count: u32): void {
  forgetDrawn();
  left = pagedCount(paged);
  wanted = count;
  if (count > left) unreachable();
  if (count == 0 || sampleIsDense(paged, count)) return;
  drawnMask = u32.MAX_VALUE >> clz(count) - 1;
  drawn = allocBuffer(drawnMask + 1 << 2);
  if (drawn == 0) hostPageFailed(PAGE_NO_MEMORY);
  memory.fill(drawn, 0, drawnMask + 1 << 2);
}

/** Adds a rank to the table; false if it is there. */
function noteDrawn(rank: u32): bool {
  for (let place = rank;; place++) {
    const slot = drawn + ((place & drawnMask) << 2);
    if (load<u32>(slot) == rank + 1) return false;
    if (load<u32>(slot) != 0) continue;
    store<u32>(slot, rank + 1);
    return true;
  }
}

/** A cursor on the next field of the sample. */
export function sampleNext(paged: u32): u32 {
  let rank: u32 = 0;
  if (drawn != 0) {
    do rank = below(left);
    while (!noteDrawn(rank));
  } else {
    // Selection sampling (Knuth's Algorithm S), from the last rank down.
    while (below(left--) >= wanted);
    rank = left;
  }
  if (--wanted == 0) forgetDrawn();
  return pagedSelect(paged, rank);
}
