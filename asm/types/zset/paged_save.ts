/**
 * Paged sorted sets as RDB and as commands.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { CURSOR_BYTES, cursorName, cursorNameLength, cursorNext, cursorPrevious, treeSelect } from "../../paged/cursor";
import { pagedTree } from "../../paged/layout";
import { put64Bits, putLength, putString } from "../../rdb/out";
import { item, items } from "../../rewrite/items";
import { bulk, bulkDouble } from "../../rewrite/out";
import { goOnAt, PIECE, PIECE_BYTES, place } from "../../rewrite/progress";
import { BY_SCORE, pagedLength, scoreUnder } from "./paged";

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** Writes a piece after `done` elements, from the highest score down, and returns how many are done then. */
function savePieceAfter(paged: u32, done: u32): u32 {
  const length = pagedLength(paged);
  if (done >= length) unreachable();
  if (done == 0) putLength(length);
  const end = min<u32>(length, done + PIECE);
  treeSelect(cursor, pagedTree(paged, BY_SCORE), length - 1 - done);
  let bytes: u32 = 0;
  do {
    putString(cursorName(cursor), cursorNameLength(cursor));
    put64Bits(reinterpret<u64>(scoreUnder(cursor, BY_SCORE)));
    bytes += cursorNameLength(cursor);
  } while (++done < end && bytes < PIECE_BYTES && cursorPrevious(cursor));
  return done;
}

/** Writes the whole set, and leaves the progress of another value alone. */
export function pagedSave(paged: u32): void {
  for (let done: u32 = 0; done < pagedLength(paged);) done = savePieceAfter(paged, done);
}

/** Writes the next piece of RDB; true while more remain. */
export function pagedSavePiece(paged: u32): bool {
  goOnAt(0, savePieceAfter(paged, place));
  return place < pagedLength(paged);
}

/** Writes the next commands; true while more remain. */
export function pagedRewrite(paged: u32): bool {
  // A command begins with the number of its arguments, so the piece is measured first.
  let count: u32 = 0;
  let bytes: u32 = 0;
  treeSelect(cursor, pagedTree(paged, BY_SCORE), place);
  do bytes += cursorNameLength(cursor);
  while (++count < PIECE && bytes < PIECE_BYTES && cursorNext(cursor));
  items(count);
  treeSelect(cursor, pagedTree(paged, BY_SCORE), place);
  for (let i: u32 = 0; i < count; i++) {
    if (i != 0) cursorNext(cursor);
    item("ZADD", 2);
    bulkDouble(scoreUnder(cursor, BY_SCORE));
    bulk(cursorName(cursor), cursorNameLength(cursor));
  }
  goOnAt(0, place + count);
  return place < pagedLength(paged);
}
