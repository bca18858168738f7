/**
 * The nodes of a stream in the order of their IDs: the sealed ones, if the stream is
 * paged, and then those in memory. A sealed node is the view of commands (sealed.ts), so
 * only one can be held at a time. A search that finds no node returns 0.
 */
import { put8, undoReserve } from "../../keyspace/undo";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import {
  idAdd,
  idAfter,
  idAtOrBefore,
  idCount,
  idFirst,
  idNext,
  idPrevious,
  idRemove,
  thingMs,
  thingSeq,
} from "../../structures/id_tree";
import { NODE_TREE, pagesOf } from "./layout";
import { nodeCopy, nodeCountDeleted, nodeFree } from "./node";
import {
  COMMAND_VIEW,
  sealedAdd,
  sealedAfter,
  sealedAtOrBefore,
  sealedCount,
  sealedCountDeleted,
  sealedEdge,
  sealedNext,
  sealedPrevious,
  sealedPut,
  sealedRemove,
} from "./sealed";

// @ts-ignore: decorator
@inline
export function nodeIsSealed(node: u32): bool {
  return load<u32>(node, NODE_TREE) != 0;
}

export function nodesCount(stream: u32): u32 {
  return sealedCount(stream) + idCount(stream);
}

export function nodeFirst(stream: u32): u32 {
  return pagesOf(stream) != 0 && sealedCount(stream) != 0
    ? sealedEdge(COMMAND_VIEW, stream, false)
    : idFirst(stream);
}

export function nodeAtOrBefore(stream: u32, ms: u64, seq: u64): u32 {
  const node = idAtOrBefore(stream, ms, seq);
  return node != 0 || pagesOf(stream) == 0 ? node : sealedAtOrBefore(COMMAND_VIEW, stream, ms, seq);
}

export function nodeAfter(stream: u32, ms: u64, seq: u64): u32 {
  const node = pagesOf(stream) == 0 ? 0 : sealedAfter(COMMAND_VIEW, stream, ms, seq);
  return node != 0 ? node : idAfter(stream, ms, seq);
}

export function nodeNext(stream: u32, node: u32): u32 {
  if (!nodeIsSealed(node)) return idNext(stream, node);
  return sealedNext(node) != 0 ? node : idFirst(stream);
}

export function nodePrevious(stream: u32, node: u32): u32 {
  if (nodeIsSealed(node)) return sealedPrevious(node);
  const previous = idPrevious(stream, node);
  return previous != 0 || pagesOf(stream) == 0 ? previous : sealedEdge(COMMAND_VIEW, stream, true);
}

// -------------------------------------------------------------------- deleting

/** Sets the flags of the entry at an address in a node. It takes an undo record. */
// @ts-ignore: decorator
@inline
export function setEntryFlags(node: u32, at: u32, flags: u32): void {
  if (nodeIsSealed(node)) sealedPut(node, at, flags);
  else put8(at, flags);
}

/** `nodeCountDeleted` of any node. */
// @ts-ignore: decorator
@inline
export function countDeleted(stream: u32, node: u32, entries: i64): i32 {
  return nodeIsSealed(node) ? sealedCountDeleted(stream, node, entries) : nodeCountDeleted(node, entries);
}

/** Frees a node whose entries are all deleted, or are to be. */
export function removeNode(stream: u32, node: u32): bool {
  if (nodeIsSealed(node)) {
    sealedRemove(stream, node);
    return true;
  }
  if (!idRemove(stream, thingMs(node), thingSeq(node))) return false;
  if (!undoReserve(2)) return false;
  nodeFree(node);
  return true;
}

// --------------------------------------------------------------------- sealing

/** Seals the nodes of a paged stream, except the last; false if two have the same ID. */
export function nodesSeal(stream: u32): bool {
  while (idCount(stream) > 1) {
    const node = idFirst(stream);
    if (!sealedAdd(stream, node)) return false;
    if (!removeNode(stream, node)) hostPageFailed(PAGE_NO_MEMORY);
  }
  return true;
}

/** Adds a copy of a node to those in memory, and returns it; 0 when out of memory. */
export function nodeAddCopy(stream: u32, node: u32): u32 {
  const copy = nodeCopy(node);
  if (copy == 0 || idAdd(stream, copy)) return copy;
  nodeFree(copy);
  return 0;
}

/** Moves the last sealed node into memory, where a paged stream has none, and returns it. */
export function nodeUnseal(stream: u32): u32 {
  const view = sealedEdge(COMMAND_VIEW, stream, true);
  if (view == 0) return 0;
  const node = nodeAddCopy(stream, view);
  if (node == 0) hostPageFailed(PAGE_NO_MEMORY);
  sealedRemove(stream, view);
  return node;
}
