/** Walking a dictionary in pieces, apart from the walks of commands: a value may be saved in the middle of one. */
import { entryIsPaged, valuePtr } from "../../keyspace/entry";
import { CURSOR_BYTES, cursorNext, treeSelect } from "../../paged/cursor";
import { pagedTree } from "../../paged/layout";
import { PIECE_BYTES } from "../../rewrite/progress";
import { leafAfter, leafElement, nodeCount, treePlaceOf } from "../../structures/btree";
import { largeLength, largeRoot } from "../zset/large";
import { memberOfElement, memberOfRecord } from "./dictionary";

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/**
 * Calls `visit` with some members from a rank on. Returns the next rank, or 0 after the
 * last member.
 */
export function walkPiece(entry: u32, from: u32, visit: (member: u64, context: u32) => void, context: u32): u32 {
  if (!entryIsPaged(entry)) {
    const large = valuePtr(entry);
    if (largeLength(large) == 0) return 0;
    const start = treePlaceOf(largeRoot(large), from);
    let leaf = <u32>start;
    for (let index = <u32>(start >> 32), bytes: u32 = 0; bytes < PIECE_BYTES; index++) {
      if (index == nodeCount(leaf)) {
        leaf = leafAfter(leaf);
        index = 0;
      }
      const member = memberOfElement(leafElement(leaf, index));
      visit(member, context);
      bytes += <u32>(member >> 32);
      if (++from == largeLength(large)) return 0;
    }
    return from;
  }
  treeSelect(cursor, pagedTree(valuePtr(entry), 0), from);
  for (let bytes: u32 = 0; bytes < PIECE_BYTES; from++) {
    const member = memberOfRecord(cursor);
    visit(member, context);
    bytes += <u32>(member >> 32);
    if (!cursorNext(cursor)) return 0;
  }
  return from;
}

/** Calls `visit` with all members. */
export function walkAll(entry: u32, visit: (member: u64, context: u32) => void, context: u32): void {
  for (let next = walkPiece(entry, 0, visit, context); next != 0;) next = walkPiece(entry, next, visit, context);
}
