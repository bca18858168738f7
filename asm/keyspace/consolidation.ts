/**
 * The pass of an idle server over the sorted sets that have taken many deltas (paged/chain.ts).
 * It only reads their leaves, one in each step, and reading consolidates them.
 */
import { takeConsolidationDue } from "../paged/blind";
import { CURSOR_BYTES, cursorLeaf, pathFrame, pathIndex, treePage, treeSelect } from "../paged/cursor";
import { consolidateReadsOf, hasManyDeltas } from "../paged/chain";
import { hasRoomForChanges, operationBegin } from "../paged/evict";
import { frameBlock } from "../paged/frame";
import { HEAD_CONSOLIDATED, HEAD_DELTAS, pagedTree, treeHeight, treeLength } from "../paged/layout";
import { childCount, childPage, pageCount } from "../paged/page";
import { pagesAwait } from "../paged/pool";
import { dictCount } from "../structures/dict/dict";
import { emittedAt, emittedCount, emittedReset } from "../structures/dict/dict_scan";
import { databaseDict, databasesCount } from "./database";
import { keysScan } from "./database_keys";
import { entryIsPaged, valuePtr } from "./entry";

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
let isPassing: bool = false;
let db: u32 = 0;
let bucket: u64 = 0;
/** The value of the running step. */
let value: u32 = 0;

/** A value with many deltas in the present bucket. If there is none, the pass moves on, and this is 0. */
function findInBucket(): u32 {
  let found: u32 = 0;
  emittedReset();
  const next = dictCount(databaseDict(db)) == 0 ? 0 : keysScan(databaseDict(db), bucket);
  for (let i: u32 = 0; i < emittedCount && found == 0; i++) {
    const entry = emittedAt(i);
    if (entryIsPaged(entry) && hasManyDeltas(valuePtr(entry))) found = valuePtr(entry);
  }
  emittedReset();
  if (found != 0) return found;
  bucket = next;
  if (next == 0) db = (db + 1) % databasesCount();
  isPassing = next != 0 || db != 0;
  return 0;
}

/** Only between commands; true if another step can follow at once. A fetch may throw: see `consolidationAbort`. */
export function consolidationStep(): bool {
  if (!isPassing) isPassing = takeConsolidationDue();
  if (!isPassing || !hasRoomForChanges()) return false;
  value = findInBucket();
  if (value == 0) return true;
  const tree = pagedTree(value, 0);
  const rank = load<u32>(value, HEAD_CONSOLIDATED);
  if (rank >= treeLength(tree)) {
    consolidationAbort(true);
    return true;
  }
  consolidateReadsOf(value);
  treeSelect(cursor, tree, rank);
  consolidateReadsOf(0);
  store<u32>(value, rank + pageCount(cursorLeaf(cursor)) - pathIndex(cursor, 0), HEAD_CONSOLIDATED);
  if (treeHeight(tree) > 1 && pathIndex(cursor, 1) == 0) readSiblings(tree);
  return true;
}

/** Begins to read the other leaves below the cursor's parent, so that the pass waits once for all. */
function readSiblings(tree: u32): void {
  pagesAwait(true);
  for (let i: u32 = 1;; i++) {
    operationBegin();
    const parent = frameBlock(pathFrame(cursor, 1));
    if (i == pageCount(parent)) break;
    treePage(tree, childPage(parent, i), 0, childCount(parent, i), true);
  }
  pagesAwait(false);
}

/** Must follow a throw at once. Unless the value is given up, the next step tries again. */
export function consolidationAbort(givesUp: bool): void {
  consolidateReadsOf(0);
  pagesAwait(false);
  if (!givesUp) return;
  store<u32>(value, 0, HEAD_DELTAS);
  store<u32>(value, 0, HEAD_CONSOLIDATED);
}
