/**
 * Paged hashes and sets as RDB, in the forms of their tables, and as the commands that
 * recreate them. Both continue by rank, with a cursor that no command uses.
 */
import { valuePtr } from "../../keyspace/entry";
import { CURSOR_BYTES, cursorName, cursorNameLength, cursorNext, cursorValue, treeSelect } from "../../paged/cursor";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import { RDB_HASH_METADATA, RDB_HASH_VALKEY, RDB_SET, RDB_SET_METADATA } from "../../rdb/layout";
import { put64Bits, putLength, putString } from "../../rdb/out";
import { item, items } from "../../rewrite/items";
import { bulk } from "../../rewrite/out";
import { goOnAt, part, PIECE, PIECE_BYTES, place } from "../../rewrite/progress";
import { entryIsSet } from "../set/tag";
import { fieldsTree, pagedCount, pagedNextExpiry, pagedValueLength, pagedWhen } from "./paged";
import { putExpiry } from "./rdb_pairs";
import { fieldExpiry } from "./rewrite";

export const saveCursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** Moves to the field of a rank: the first of a piece, or the one after the cursor's. */
function moveTo(paged: u32, rank: u32, start: u32): void {
  if (rank == start) treeSelect(saveCursor, fieldsTree(paged), rank);
  else if (!cursorNext(saveCursor)) hostPageFailed(PAGE_CORRUPT);
}

/** The rank at which the piece that begins at a rank ends. */
function endOfPiece(paged: u32, start: u32): u32 {
  const end = min<u32>(start + PIECE, pagedCount(paged));
  let rank = start;
  for (let bytes: u64 = 0; rank < end && bytes < PIECE_BYTES; rank++) {
    moveTo(paged, rank, start);
    bytes += <u64>cursorNameLength(saveCursor) + pagedValueLength(saveCursor);
  }
  return rank;
}

/** Writes the fields of the ranks from `start` on, before `end`, after the header if `start` is 0. */
function saveRanks(paged: u32, rdbType: u32, start: u32, end: u32): void {
  const hasMetadata = rdbType == RDB_HASH_METADATA || rdbType == RDB_SET_METADATA;
  const firstMs = pagedNextExpiry(paged);
  if (start == 0) {
    if (hasMetadata) put64Bits(<u64>firstMs);
    putLength(pagedCount(paged));
  }
  for (let rank = start; rank < end; rank++) {
    moveTo(paged, rank, start);
    const whenMs = pagedWhen(saveCursor);
    if (hasMetadata) putLength(whenMs == 0 ? 0 : <u64>(whenMs - firstMs + 1));
    putString(cursorName(saveCursor), cursorNameLength(saveCursor));
    if (rdbType != RDB_SET) putString(cursorValue(saveCursor), pagedValueLength(saveCursor));
    if (rdbType == RDB_HASH_VALKEY) putExpiry(whenMs);
  }
}

/** `save` of the table of types. */
export function pagedFieldsSave(paged: u32, rdbType: u32): void {
  saveRanks(paged, rdbType, 0, pagedCount(paged));
}

/** `savePiece` of paged/operations.ts. */
export function pagedFieldsSavePiece(entry: u32, rdbType: u32): bool {
  const paged = valuePtr(entry);
  const end = endOfPiece(paged, place);
  saveRanks(paged, rdbType, place, end);
  goOnAt(0, end);
  return end < pagedCount(paged);
}

/** `rewrite` of the table of types. Part 0 has the fields, and part 1 their expiries. */
export function pagedFieldsRewrite(entry: u32): bool {
  const paged = valuePtr(entry);
  const isSet = entryIsSet(entry);
  const end = endOfPiece(paged, place);
  items(end - place);
  for (let rank = place; rank < end; rank++) {
    moveTo(paged, rank, place);
    if (part == 0) item(isSet ? "SADD" : "HMSET", isSet ? 1 : 2);
    else if (pagedWhen(saveCursor) != 0) fieldExpiry(pagedWhen(saveCursor));
    else continue;
    bulk(cursorName(saveCursor), cursorNameLength(saveCursor));
    if (part == 0 && !isSet) bulk(cursorValue(saveCursor), pagedValueLength(saveCursor));
  }
  if (end < pagedCount(paged)) {
    goOnAt(part, end);
    return true;
  }
  goOnAt(part + 1, 0);
  return part == 1 && pagedNextExpiry(paged) != 0;
}
