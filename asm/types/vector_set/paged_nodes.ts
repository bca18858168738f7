/**
 * The nodes of a paged graph: records of the first tree of a paged value, by number.
 *
 *   record   the node, as in a chunk | links of each layer from 1 on | the owner's bytes
 *
 * `Node.item` is the number of the owner's bytes, and `Node.layers` is 0.
 * The links that were read last stay valid until others are. A node stays valid for the
 * next few reads (paged/cursor.ts). Adding or removing a record ends both.
 *
 * The global functions are the hooks of structures/hnsw, which the search module leaves undefined.
 */
import { allocBuffer } from "../../base/memory";
import { undoReserve } from "../../keyspace/undo";
import { CURSOR_BYTES, cursorValue, cursorValueLength, treeSeek } from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { treeInsert, treeUpdate } from "../../paged/insert";
import { pagedTree, TREE_KEY_32 } from "../../paged/layout";
import { treeRemove } from "../../paged/remove";
import { treeInit } from "../../paged/value";
import { Graph, layerBytes, LEVEL_MAX, linksRoom, Node, NODE_LINKS, workHold } from "../../structures/hnsw/layout";
import { markRoom, putField } from "../../structures/hnsw/nodes";

const LEAF_SHIFT: u32 = 12;
const INNER_SHIFT: u32 = 11;

const nodeCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const linksCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
const changeCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** Prepares the first tree of a new head. */
export function pagedGraphInit(paged: u32): void {
  treeInit(pagedTree(paged, 0), TREE_KEY_32, LEAF_SHIFT, INNER_SHIFT);
}

function ownersOffset(graph: Graph, level: u32): u32 {
  return graph.nodeBytes + level * layerBytes(graph);
}

function seek(cursor: u32, graph: Graph, number: u32): Node {
  if (!treeSeek(cursor, pagedTree(graph.pages, 0), number, 0, 0)) hostPageFailed(PAGE_CORRUPT);
  const node = changetype<Node>(cursorValue(cursor));
  const length = cursorValueLength(cursor);
  if (length < graph.nodeBytes || node.level > LEVEL_MAX || <u64>ownersOffset(graph, node.level) + node.item > <u64>length) {
    hostPageFailed(PAGE_CORRUPT);
  }
  return node;
}

// @ts-ignore: decorator
@global
export function pagedNodeAt(graph: Graph, number: u32): Node {
  return seek(nodeCursor, graph, number);
}

// @ts-ignore: decorator
@global
export function pagedNodeToChange(graph: Graph, number: u32): Node {
  seek(changeCursor, graph, number);
  return changetype<Node>(treeUpdate(changeCursor, cursorValueLength(changeCursor)));
}

// @ts-ignore: decorator
@global
export function pagedLinksOf(graph: Graph, number: u32, layer: u32, isForChange: bool): u32 {
  const node = isForChange ? pagedNodeToChange(graph, number) : seek(linksCursor, graph, number);
  const links = changetype<u32>(node) + (layer == 0 ? NODE_LINKS : ownersOffset(graph, layer - 1));
  if (layer > node.level || load<u32>(links) > linksRoom(graph, layer)) hostPageFailed(PAGE_CORRUPT);
  return links;
}

/** The new node can be changed without `nodeToChange` until the next write. */
// @ts-ignore: decorator
@global
export function pagedNodeNew(graph: Graph, item: u32, level: u32): bool {
  if (!undoReserve(4) || !markRoom(graph, graph.count + 1)) return false;
  if (treeSeek(changeCursor, pagedTree(graph.pages, 0), graph.count, 0, 0)) hostPageFailed(PAGE_CORRUPT);
  const bytes = ownersOffset(graph, level) + item;
  const node = changetype<Node>(treeInsert(changeCursor, graph.count, 0, 0, bytes));
  memory.fill(changetype<u32>(node), 0, bytes);
  node.item = item;
  node.level = level;
  putField(graph, offsetof<Graph>("count"), graph.count + 1);
  return true;
}

/** Removes the record of the last node, which first replaces that of `number`. */
// @ts-ignore: decorator
@global
export function pagedNodeMove(graph: Graph, last: u32, number: u32): bool {
  if (number != last) {
    const node = seek(nodeCursor, graph, last);
    const bytes = cursorValueLength(nodeCursor);
    const copy = workHold(graph, allocBuffer(bytes));
    if (copy == 0) return false;
    memory.copy(copy, changetype<u32>(node), bytes);
    seek(changeCursor, graph, number);
    memory.copy(treeUpdate(changeCursor, bytes), copy, bytes);
    workHold(graph, 0);
  }
  seek(changeCursor, graph, last);
  treeRemove(changeCursor);
  return true;
}

/** The address of the owner's bytes of a node. */
export function ownersBytes(graph: Graph, number: u32, isForChange: bool): u32 {
  const node = isForChange ? pagedNodeToChange(graph, number) : pagedNodeAt(graph, number);
  return changetype<u32>(node) + ownersOffset(graph, node.level);
}

/** Appends a copy of a whole graph's node with its links; false when out of memory. */
export function pagedNodeCopy(graph: Graph, node: Node, item: u32): bool {
  if (!pagedNodeNew(graph, item, node.level)) return false;
  const copy = cursorValue(changeCursor);
  const from = <u32>offsetof<Node>("level");
  memory.copy(copy + from, changetype<u32>(node) + from, graph.nodeBytes - from);
  memory.copy(copy + graph.nodeBytes, node.layers, node.level * layerBytes(graph));
  return true;
}
