/**
 * Insertions and removals for a caller that knows whether a counted tree has the key. They
 * append to the chain of a clean leaf (chain.ts) while it has room, and otherwise change the
 * leaf. A seek for such a change may leave its cursor above the leaf, where it cannot read.
 */
import { chainIsCold, DELTA_INSERTS, DELTA_REMOVES, deltaAdded, hasManyDeltas } from "./chain";
import { frameIsDirty } from "./checkpoint";
import { cursorLeaf, cursorSeekLeaf, cursorTree, pathIndex, treeProbe, treeProbeChild, treeSeek, treeSeekChild } from "./cursor";
import { FRAME_DELTA, frameBlock, frameFind, frameFree, frameSet } from "./frame";
import { treeInsert } from "./insert";
import {
  CHAIN_PAGES,
  chainStart,
  HEAD_DELTAS,
  RECORDS_MAX,
  treeHeight,
  treeIsChained,
  treeKeyBytes,
  treeLength,
  treePageBytes,
  treeValue,
} from "./layout";
import { Child, childOf, EMPTY_PAGE_BYTES, keySize, keyWrite, pageInit, pageInsert, SLOT_BYTES } from "./page";
import { pathAddCount, pathBegin, pathWrite, treeAddBytes } from "./path";
import { pageNewAt } from "./pool";
import { treeRemove } from "./remove";

/** The purposes of a seek. */
export const TO_INSERT: u32 = 0;
export const TO_REMOVE: u32 = 1;
/** Repeats a seek TO_REMOVE after one insertion, and fetches nothing. */
export const TO_REMOVE_AGAIN: u32 = 2;

const PROBED_SLOTS: u32 = 4096;
/** The deltas that the probed command will append, u8 by chain. A collision only costs a read. */
const probed: u32 = <u32>memory.data(PROBED_SLOTS);

function hasChains(tree: u32): bool {
  return treeIsChained(tree) && treeHeight(tree) > 1;
}

/**
 * Whether a change becomes a delta, after so many others of the same leaf. A leaf that may be
 * due for a split or a merge takes none.
 */
function takesDelta(tree: u32, child: Child, nameLength: u32, purpose: u32, others: u32): bool {
  const leaf = frameFind(treeValue(tree), chainStart(child.link));
  if (leaf != 0 && frameIsDirty(leaf)) return false;
  if (purpose == TO_REMOVE_AGAIN && chainIsCold(tree, child.link)) return true;
  // The last number is kept for that case.
  if (child.link - chainStart(child.link) + others >= CHAIN_PAGES - 2) return false;
  const bytes = <i64>(SLOT_BYTES + keySize(treeKeyBytes(tree), nameLength));
  const leafBytes = <i64>treePageBytes(tree, 0);
  if (purpose != TO_INSERT) return bytes * (<i64>child.count - others - 1) >= leafBytes >> 2;
  return bytes * (<i64>child.count + others + 1) <= leafBytes << 1 && treeLength(tree) != RECORDS_MAX;
}

/** Seeks a key for a change. False if its leaf contradicts the purpose. */
export function blindSeek(cursor: u32, tree: u32, number: u64, name: u32, length: u32, purpose: u32): bool {
  const isExpected = purpose != TO_INSERT;
  if (!hasChains(tree)) return treeSeek(cursor, tree, number, name, length) == isExpected;
  const child = treeSeekChild(cursor, tree, number, name, length);
  return takesDelta(tree, child, length, purpose, 0) || cursorSeekLeaf(cursor, child, number, name, length) == isExpected;
}

/** The probes of a command begin. */
export function blindProbesBegin(): void {
  memory.fill(probed, 0, PROBED_SLOTS);
}

/** `treeProbe` of the pages that `blindSeek` would read. */
export function blindProbe(tree: u32, number: u64, name: u32, length: u32, purpose: u32): void {
  if (hasChains(tree)) {
    const child = treeProbeChild(tree, number, name, length);
    if (!child) return;
    const slot = probed + <u32>(child.link / CHAIN_PAGES) % PROBED_SLOTS;
    if (takesDelta(tree, child, length, purpose, load<u8>(slot))) {
      store<u8>(slot, load<u8>(slot) + 1);
      return;
    }
  }
  treeProbe(tree, number, name, length);
}

function isAboveLeaf(cursor: u32): bool {
  return cursorLeaf(cursor) == 0 && treeHeight(cursorTree(cursor)) != 0;
}

let isConsolidationDue: bool = false;

/** Whether a value has had many deltas since the last call. */
export function takeConsolidationDue(): bool {
  const wasDue = isConsolidationDue;
  isConsolidationDue = false;
  return wasDue;
}

function countDelta(value: u32): void {
  if (hasManyDeltas(value)) isConsolidationDue = true;
  else store<u32>(value, load<u32>(value, HEAD_DELTAS) + 1, HEAD_DELTAS);
}

/** Appends a delta to the chain below the cursor. */
function append(cursor: u32, kind: u8, number: u64, name: u32, length: u32, value: u32, valueLength: u32): void {
  const tree = cursorTree(cursor);
  pathBegin(cursor, 1);
  const child = childOf(frameBlock(pathWrite(cursor, 1)), pathIndex(cursor, 1));
  const link = child.link + 1;
  // An earlier chain may have left the frame of a tombstone, which was stored together with the leaf.
  const stale = frameFind(treeValue(tree), link);
  if (link == chainStart(link) || stale != 0 && frameIsDirty(stale)) unreachable();
  if (stale != 0) frameFree(stale);
  const bytes = keySize(treeKeyBytes(tree), length) + valueLength;
  const frame = pageNewAt(treeValue(tree), link, EMPTY_PAGE_BYTES + SLOT_BYTES + bytes + 1);
  frameSet(frame, FRAME_DELTA, true);
  pageInit(frameBlock(frame), 0);
  const to = keyWrite(pageInsert(frameBlock(frame), 0, bytes), treeKeyBytes(tree), number, name, length);
  memory.copy(to, value, valueLength);
  store<u8>(to + valueLength, kind);
  deltaAdded(tree, link, frame);
  countDelta(treeValue(tree));
  child.link = link;
  const sign = kind == DELTA_INSERTS ? 1 : -1;
  pathAddCount(cursor, 1, sign);
  treeAddBytes(tree, <i64>sign * <i64>(SLOT_BYTES + bytes));
}

/** Adds a record after `blindSeek` or `treeSeek`. */
export function blindInsert(cursor: u32, number: u64, name: u32, length: u32, value: u32, valueLength: u32): void {
  if (isAboveLeaf(cursor)) append(cursor, DELTA_INSERTS, number, name, length, value, valueLength);
  else {
    const to = treeInsert(cursor, number, name, length, valueLength);
    if (valueLength != 0) memory.copy(to, value, valueLength);
  }
}

/** `treeRemove` after `blindSeek`. */
export function blindRemove(cursor: u32, number: u64, name: u32, length: u32): void {
  if (isAboveLeaf(cursor)) append(cursor, DELTA_REMOVES, number, name, length, 0, 0);
  else treeRemove(cursor);
}
