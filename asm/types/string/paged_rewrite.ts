/** Paged strings as the commands that recreate them. */
import { pagedRead, pagedSpan, spanPtr } from "../../paged/bytes";
import { keyEntry } from "../../rewrite/items";
import { bulk, bulkInteger, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, part, place } from "../../rewrite/progress";
import { pagedStringLength } from "./paged";

/** Commands in a piece of a rewrite. */
const PIECE_SPANS: u32 = 64;

const lastByte: u32 = <u32>memory.data(1);

function writeRange(offset: u32, ptr: u32, length: u32): void {
  command(4);
  bulkWord("SETRANGE");
  bulkKey(keyEntry);
  bulkInteger(offset);
  bulk(ptr, length);
}

/** Writes the next commands; true while more remain. The last byte comes first, and sets the length. */
export function pagedRewrite(paged: u32): bool {
  const last = pagedStringLength(paged) - 1;
  if (part == 0) {
    pagedRead(paged, last, 1, lastByte);
    writeRange(last, lastByte, 1);
  }
  let offset = place;
  for (let i: u32 = 0; i < PIECE_SPANS && offset < last; i++) {
    const bytes = pagedSpan(paged, offset, last - offset);
    if (spanPtr != 0) writeRange(offset, spanPtr, bytes);
    offset += bytes;
  }
  goOnAt(1, offset);
  return offset < last;
}
