/** Defragmentation of an order-statistic B+ tree (btree.ts), a leaf at a time by rank. */
import { DefragCursor, relocate, relocateAt, workIsOver } from "../base/relocation";
import {
  entryAt,
  innerBelow,
  leafAfter,
  leafBefore,
  nodeCount,
  nodeLevel,
  refreshLeast,
  treeCount,
} from "./btree";

/** Offsets of the links in a leaf, and of the child in an inner node's entry. */
const BEFORE: u32 = 4;
const AFTER: u32 = 8;
const CHILD: u32 = 12;

/** Updates the owner's pointers to an element that has moved. The old block has been freed. */
type Moved = (owner: u32, old: u32, element: u32) => void;

function relocateLeaf(holder: u32, moved: Moved, owner: u32): u32 {
  const leaf = relocateAt(holder);
  if (leafBefore(leaf) != 0) store<u32>(leafBefore(leaf), leaf, AFTER);
  if (leafAfter(leaf) != 0) store<u32>(leafAfter(leaf), leaf, BEFORE);
  for (let i: u32 = 0; i < nodeCount(leaf); i++) {
    const slot = entryAt(leaf, 0, i);
    const old = load<u32>(slot);
    const element = relocate(old);
    if (element == old) continue;
    store<u32>(slot, element);
    moved(owner, old, element);
  }
  return leaf;
}

/**
 * Relocates the leaf that has a rank below the node at `holder`, and the inner nodes that
 * begin with it. Returns the number of elements from that rank to the end of the leaf.
 */
function relocatePath(holder: u32, rank: u32, moved: Moved, owner: u32): u32 {
  const level = nodeLevel(load<u32>(holder));
  if (level == 0) return nodeCount(relocateLeaf(holder, moved, owner)) - rank;
  const node = rank == 0 ? relocateAt(holder) : load<u32>(holder);
  let index: u32 = 0;
  for (; rank >= innerBelow(node, index); index++) rank -= innerBelow(node, index);
  const count = relocatePath(entryAt(node, level, index) + CHILD, rank, moved, owner);
  refreshLeast(node, index);
  return count;
}

/** Relocates nodes and elements from the rank in the cursor's position; true while more remain. */
export function treeDefrag(rootAddress: u32, cursor: DefragCursor, moved: Moved, owner: u32): bool {
  const count = treeCount(load<u32>(rootAddress));
  while (cursor.position < count) {
    cursor.position += relocatePath(rootAddress, cursor.position, moved, owner);
    if (workIsOver()) return true;
  }
  cursor.position = 0;
  return false;
}
