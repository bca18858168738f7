/**
 * Sorted sets as RDB.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK } from "../../keyspace/entry";
import { put64Bits, putLength, putString } from "../../rdb/out";
import {
  elementScore,
  leafBefore,
  leafElement,
  nodeCount,
  treeLast,
} from "../../structures/btree";
import { lpBytes } from "../../structures/listpack";
import {
  elementMember,
  elementMemberLength,
  largeLength,
  largeRoot,
} from "./large";

export function encodeScored(encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_LISTPACK) {
    putString(ptr, lpBytes(ptr));
    return;
  }
  putLength(largeLength(ptr));
  // The last one first: whoever loads it then always adds at the front.
  for (let leaf = treeLast(largeRoot(ptr)); leaf != 0; leaf = leafBefore(leaf)) {
    for (let i = nodeCount(leaf); i > 0; i--) {
      const element = leafElement(leaf, i - 1);
      putString(elementMember(element), elementMemberLength(element));
      put64Bits(reinterpret<u64>(elementScore(element)));
    }
  }
}
