/**
 * Lists as RDB: always as a quicklist.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { CONTAINER_PACKED, CONTAINER_PLAIN } from "../../rdb/layout";
import { putCompressed, putLength, putString } from "../../rdb/out";
import { PIECE_BYTES } from "../../rewrite/progress";
import { lpBytes } from "../../structures/listpack";
import {
  listHead,
  listNodes,
  nodeBytes,
  nodeData,
  nodeIsCompressed,
  nodeIsPlain,
  nodeNext,
  nodePacked,
} from "./node";
import { ENCODING_QUICKLIST } from "./tag";

export function encodeList(encoding: u32, ptr: u32): void {
  if (encoding != ENCODING_QUICKLIST) {
    putLength(1);
    putLength(CONTAINER_PACKED);
    putString(ptr, lpBytes(ptr));
    return;
  }
  let node: u32 = 0;
  do node = encodeNodesFrom(ptr, node);
  while (node != 0);
}

/** Writes a piece of a quicklist from a node on, which is 0 at first. Returns the next node, or 0 after the last. */
export function encodeNodesFrom(list: u32, node: u32): u32 {
  if (node == 0) {
    putLength(listNodes(list));
    node = listHead(list);
  }
  for (let written: u32 = 0; node != 0 && written < PIECE_BYTES; node = nodeNext(node)) {
    putLength(nodeIsPlain(node) ? CONTAINER_PLAIN : CONTAINER_PACKED);
    const data = nodeData(node);
    const bytes = nodeBytes(node);
    if (nodeIsCompressed(node)) putCompressed(data, nodePacked(node), bytes);
    else putString(data, bytes);
    written += bytes;
  }
  return node;
}
