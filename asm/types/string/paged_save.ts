/** Paged strings as RDB, and as the commands that recreate them. */
import { outReserve, putLength, putRaw, putString } from "../../rdb/out";
import { keyEntry } from "../../rewrite/items";
import { bulk, bulkInteger, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, part, place } from "../../rewrite/progress";
import {
  pagedFlatFree,
  pagedFlatten,
  pagedRead,
  pagedSpan,
  pagedStringLength,
  SAVING_SLOT,
  spanPtr,
} from "./paged";

/** Bytes of a piece. A string of several pieces is saved without compression. */
const PIECE_BYTES: u32 = 256 * 1024;
/** Commands in a piece of a rewrite. */
const PIECE_SPANS: u32 = 64;

const lastByte: u32 = <u32>memory.data(1);

/** Writes the piece at an offset as RDB, and returns the offset of the next; 0 after the last. */
export function pagedSaveFrom(paged: u32, offset: u32): u32 {
  const length = pagedStringLength(paged);
  if (length <= PIECE_BYTES) {
    putString(pagedFlatten(paged, SAVING_SLOT), length);
    pagedFlatFree(SAVING_SLOT);
    return 0;
  }
  if (offset >= length) unreachable();
  if (offset == 0) putLength(length);
  const end = offset + min<u32>(PIECE_BYTES, length - offset);
  while (offset < end) {
    const bytes = pagedSpan(paged, offset, end - offset);
    if (spanPtr != 0) putRaw(spanPtr, bytes);
    else {
      const zeros = outReserve(bytes);
      if (zeros != 0) memory.fill(zeros, 0, bytes);
    }
    offset += bytes;
  }
  return end == length ? 0 : end;
}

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
