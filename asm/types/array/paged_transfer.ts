/** Paged arrays as RDB and as the commands that recreate them, in pieces that resume by rank. */
import { CURSOR_BYTES, cursorNext, cursorNumber, cursorValueLength, treeSelect } from "../../paged/cursor";
import { putLength } from "../../rdb/out";
import { bulk } from "../../rewrite/out";
import { goOnAt, PIECE_BYTES, place } from "../../rewrite/progress";
import { arrayCount, arrayOf } from "./layout";
import { storedText, storedTextLength, storedWord, treeOf } from "./paged";
import { encodeHead, encodeText, encodeWord } from "./rdb_encode";
import { beginPairs, bulkIndex, bulkValue, PAIRS_MAX, writeCursor } from "./rewrite";

/** An array may be saved in the middle of a command, so this is not a cursor of the commands. */
const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** Writes a piece of RDB from a rank on; returns the next rank, or 0 after the last. */
export function pagedSaveFrom(entry: u32, rank: u32): u32 {
  const array = arrayOf(entry);
  if (rank == 0) encodeHead(array);
  if (rank >= arrayCount(array)) return 0;
  treeSelect(cursor, treeOf(array), rank);
  for (let bytes: u32 = 0; bytes < PIECE_BYTES; rank++) {
    const word = storedWord(cursor);
    putLength(cursorNumber(cursor));
    if (word != 0) encodeWord(word);
    else encodeText(storedText(cursor), storedTextLength(cursor));
    bytes += cursorValueLength(cursor);
    if (!cursorNext(cursor)) return 0;
  }
  return rank;
}

/** Writes the next command that recreates a paged array; true while more remain. */
export function pagedRewrite(entry: u32): bool {
  const array = arrayOf(entry);
  if (place >= arrayCount(array)) {
    writeCursor(entry, array);
    return false;
  }
  // A command begins with the number of its arguments, so the piece is measured first.
  let count: u32 = 0;
  let bytes: u32 = 0;
  treeSelect(cursor, treeOf(array), place);
  do bytes += cursorValueLength(cursor);
  while (++count < PAIRS_MAX && bytes < PIECE_BYTES && cursorNext(cursor));
  beginPairs(entry, count);
  treeSelect(cursor, treeOf(array), place);
  for (let i: u32 = 0; i < count; i++) {
    if (i != 0) cursorNext(cursor);
    const word = storedWord(cursor);
    bulkIndex(cursorNumber(cursor));
    if (word != 0) bulkValue(word);
    else bulk(storedText(cursor), storedTextLength(cursor));
  }
  goOnAt(0, place + count);
  return true;
}
