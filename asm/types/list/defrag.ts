/**
 * Defragmentation of lists (types/table.ts). It resumes at the list's bookmark (node.ts), or
 * at the head if that node has been removed. The cursor counts the nodes, so that a list
 * whose head keeps being removed comes to an end.
 */
import { DefragCursor, relocate, workIsOver } from "../../base/relocation";
import { LIST_BOOKMARK, listHead, listNodes, nodeBlock, nodeLead, nodeNext, nodePrev } from "./node";
import { ENCODING_QUICKLIST } from "./tag";

/** Offsets in a list and in a node. */
const HEAD: u32 = 0;
const TAIL: u32 = 4;
const PREV: u32 = 0;
const NEXT: u32 = 4;
const DATA: u32 = 8;

/** Relocates a node and its data, and returns the next node. */
function relocateNode(list: u32, old: u32): u32 {
  const node = relocate(old);
  const prev = nodePrev(node);
  const next = nodeNext(node);
  store<u32>(prev != 0 ? prev + NEXT : list + HEAD, node);
  store<u32>(next != 0 ? next + PREV : list + TAIL, node);
  store<u32>(node, relocate(nodeBlock(node)) + nodeLead(node), DATA);
  return next;
}

export function listDefrag(encoding: u32, list: u32, cursor: DefragCursor): bool {
  if (encoding != ENCODING_QUICKLIST) return false;
  let node = load<u32>(list, LIST_BOOKMARK);
  if (node == 0 || cursor.position == 0) node = listHead(list);
  while (node != 0) {
    node = relocateNode(list, node);
    if (++cursor.position >= listNodes(list)) node = 0;
    if (workIsOver()) break;
  }
  store<u32>(list, node, LIST_BOOKMARK);
  return node != 0;
}
