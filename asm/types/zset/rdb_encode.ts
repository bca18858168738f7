/**
 * Sorted sets as RDB.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK } from "../../keyspace/entry";
import { put64Bits, putLength, putString } from "../../rdb/out";
import { PIECE_BYTES } from "../../rewrite/progress";
import {
  elementScore,
  leafBefore,
  leafElement,
  nodeCount,
  treePlaceOf,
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
  let done: u32 = 0;
  do done = encodeLargeAfter(ptr, done);
  while (done != 0);
}

/** Writes a piece of a large set, of which so many elements are `done`. Returns `done` for the next; 0 after the last. */
export function encodeLargeAfter(large: u32, done: u32): u32 {
  const length = largeLength(large);
  if (done == 0) putLength(length);
  // The last one first: whoever loads it then always adds at the front.
  const start = treePlaceOf(largeRoot(large), length - 1 - done);
  let leaf = <u32>start;
  let index = <u32>(start >> 32);
  for (let bytes: u64 = 0; bytes < PIECE_BYTES; index--) {
    const element = leafElement(leaf, index);
    putString(elementMember(element), elementMemberLength(element));
    put64Bits(reinterpret<u64>(elementScore(element)));
    bytes += elementMemberLength(element) + sizeof<f64>();
    if (++done == length) return 0;
    if (index == 0) index = nodeCount(leaf = leafBefore(leaf));
  }
  return done;
}
