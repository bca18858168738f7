/**
 * Lists as the commands that recreate them.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { outFail } from "../../rdb/out";
import { item, items } from "../../rewrite/items";
import { bulk, bulkElement } from "../../rewrite/out";
import { goOnAt, PIECE, place } from "../../rewrite/progress";
import { elementBytes, LP_END, LP_HEADER_BYTES, lpCount } from "../../structures/listpack";
import {
  listHead,
  nodeBytes,
  nodeCount,
  nodeIsPlain,
  nodeNext,
  nodeUnview,
  nodeView,
} from "./node";
import { ENCODING_QUICKLIST } from "./tag";

function pushAll(lp: u32): void {
  for (let p = lp + LP_HEADER_BYTES; load<u8>(p) != LP_END; p += elementBytes(p)) {
    item("RPUSH", 1);
    bulkElement(p);
  }
}

export function writeList(encoding: u32, ptr: u32): bool {
  if (encoding != ENCODING_QUICKLIST) {
    items(lpCount(ptr));
    pushAll(ptr);
    return false;
  }
  const start = place == 0 ? listHead(ptr) : place;
  let count: u32 = 0;
  let end = start;
  for (; end != 0 && count < PIECE; end = nodeNext(end)) count += nodeCount(end);
  items(count);
  for (let node = start; node != end; node = nodeNext(node)) {
    const data = nodeView(node);
    if (data == 0) {
      outFail();
      return false;
    }
    if (nodeIsPlain(node)) {
      item("RPUSH", 1);
      bulk(data, nodeBytes(node));
    } else pushAll(data);
    nodeUnview(node, data);
  }
  goOnAt(0, end);
  return end != 0;
}
