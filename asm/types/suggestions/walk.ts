/** Walking a dictionary in pieces, apart from the walks of commands: a value may be saved in the middle of one. */
import { entryIsPaged, valuePtr } from "../../keyspace/entry";
import { CURSOR_BYTES, cursorNext, treeSelect } from "../../paged/cursor";
import { pagedTree } from "../../paged/layout";
import { PIECE_BYTES } from "../../rewrite/progress";
import { leafAfter, leafElement, nodeCount, treeFirst } from "../../structures/btree";
import { largeRoot } from "../zset/large";
import { memberOfElement, memberOfRecord } from "./dictionary";

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/**
 * Calls `visit` with some members from a place on, which is 0 at first. Returns the next
 * place, a leaf or a rank, or 0 after the last member.
 */
export function walkPiece(entry: u32, from: u32, visit: (member: u64, context: u32) => void, context: u32): u32 {
  if (!entryIsPaged(entry)) {
    const leaf = from == 0 ? treeFirst(largeRoot(valuePtr(entry))) : from;
    for (let i: u32 = 0; i < nodeCount(leaf); i++) visit(memberOfElement(leafElement(leaf, i)), context);
    return leafAfter(leaf);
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
