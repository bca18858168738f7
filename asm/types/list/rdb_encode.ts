/**
 * Lists as RDB: always as a quicklist.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { CONTAINER_PACKED, CONTAINER_PLAIN } from "../../rdb/layout";
import { putCompressed, putLength, putString } from "../../rdb/out";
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
  putLength(listNodes(ptr));
  for (let node = listHead(ptr); node != 0; node = nodeNext(node)) {
    putLength(nodeIsPlain(node) ? CONTAINER_PLAIN : CONTAINER_PACKED);
    const data = nodeData(node);
    const bytes = nodeBytes(node);
    if (nodeIsCompressed(node)) putCompressed(data, nodePacked(node), bytes);
    else putString(data, bytes);
  }
}
