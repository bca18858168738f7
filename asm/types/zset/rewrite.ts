/**
 * Sorted sets as the commands that recreate them.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK } from "../../keyspace/entry";
import { item, items } from "../../rewrite/items";
import { bulk, bulkDouble, bulkElement } from "../../rewrite/out";
import { goOnAt, PIECE, place } from "../../rewrite/progress";
import {
  elementScore,
  leafAfter,
  leafElement,
  nodeCount as leafCount,
  treeFirst,
} from "../../structures/btree";
import { elementBytes, LP_END, LP_HEADER_BYTES, lpCount } from "../../structures/listpack";
import { elementMember, elementMemberLength, largeRoot } from "./large";

export function writeScored(encoding: u32, ptr: u32): bool {
  if (encoding == ENCODING_LISTPACK) {
    items(lpCount(ptr) >> 1);
    let member = ptr + LP_HEADER_BYTES;
    while (load<u8>(member) != LP_END) {
      const score = member + elementBytes(member);
      item("ZADD", 2);
      bulkElement(score);
      bulkElement(member);
      member = score + elementBytes(score);
    }
    return false;
  }
  const start = place == 0 ? treeFirst(largeRoot(ptr)) : place;
  let total: u32 = 0;
  let end = start;
  for (; end != 0 && total < PIECE; end = leafAfter(end)) total += leafCount(end);
  items(total);
  for (let leaf = start; leaf != end; leaf = leafAfter(leaf)) {
    const count = leafCount(leaf);
    for (let i: u32 = 0; i < count; i++) {
      const element = leafElement(leaf, i);
      item("ZADD", 2);
      bulkDouble(elementScore(element));
      bulk(elementMember(element), elementMemberLength(element));
    }
  }
  goOnAt(0, end);
  return end != 0;
}
