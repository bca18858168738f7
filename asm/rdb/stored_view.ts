/**
 * Paged values of the LSM store on their way out, piece by piece. A view is a private,
 * read-only copy of a stored head, whose pages come from a fixed version of the store.
 * Several views can be open, and anything may happen between two pieces.
 *
 * Pieces are written between `storedRecordsBegin` and `storedRecordsLength`
 * (stored_record.ts). Reading a page may throw; the view then stays at the same piece.
 */
import { alloc, free } from "../base/memory";
import { frequency, idleSeconds } from "../keyspace/clock";
import { entryOfStored } from "../keyspace/cold_decode";
import { VALUE_PAGED } from "../keyspace/stored_layout";
import {
  ENCODING_PAGED,
  entryExpires,
  entryKey,
  entryKeyLength,
  entrySetLru,
  entryType,
  entryWhen,
  valuePtr,
} from "../keyspace/entry";
import { frameFree } from "../paged/frame";
import { HEAD_FRAMES } from "../paged/layout";
import { pagedOperations } from "../paged/operations";
import { pagedHasFrames, pagedSetReader } from "../paged/value";
import { goOnAt, part, place } from "../rewrite/progress";
import { commandsPiece } from "../rewrite/record";
import { entryOperations } from "../types/table";
import { valueFree } from "../types/value";
import { outFailed, rdbOutLength } from "./out";
import { ACCESS_IDLE, keyHead, typeFor } from "./record";
import { fits } from "./stored_record";

@unmanaged
export class View {
  /** An entry that belongs to no database. */
  entry!: u32;
  /** The RDB type that the value is written as, or AS_COMMANDS. */
  rdbType!: u32;
  /** The progress (rewrite/progress.ts). */
  part!: u32;
  place!: u32;
  /** The progress of whoever is interrupted by a write. */
  partBefore!: u32;
  placeBefore!: u32;
}

const AS_COMMANDS: u32 = u32.MAX_VALUE;

/**
 * A view of a stored head, with the host's `reader` of pages; 0 when out of memory or
 * after a problem. It is written as commands unless `storedViewRecord` is called.
 */
export function storedViewOpen(reader: u32, key: u32, keyLength: u32, value: u32, valueLength: u32): u32 {
  if ((load<u8>(value, 1) & VALUE_PAGED) == 0) unreachable();
  const entry = entryOfStored(key, keyLength, value, valueLength);
  if (entry == 0) return 0;
  pagedSetReader(valuePtr(entry), reader);
  entrySetLru(entry, load<u32>(value, 1) >> 8);
  const view: View = changetype<View>(alloc(<u32>offsetof<View>()));
  if (changetype<usize>(view) == 0) {
    entryClose(entry);
    return 0;
  }
  view.entry = entry;
  view.rdbType = AS_COMMANDS;
  view.part = 0;
  view.place = 0;
  return <u32>changetype<usize>(view);
}

/**
 * Writes the key's RDB record up to its value; `access` and `form` as in record.ts. False,
 * and nothing is written, if that form has no place for the value.
 */
export function storedViewRecord(address: u32, access: u32, form: u32): bool {
  const view = changetype<View>(address);
  const entry = view.entry;
  const operations = entryOperations(entry);
  if (!fits(operations, operations.rdbType(entry), valuePtr(entry), form)) return false;
  view.rdbType = typeFor(entry, form);
  const saveAux = operations.saveAux;
  if (saveAux) saveAux(entry, view.rdbType);
  keyHead(
    access,
    entryExpires(entry) ? entryWhen(entry) : 0,
    access == ACCESS_IDLE ? idleSeconds(entry) : frequency(entry),
    view.rdbType,
    entryKey(entry),
    entryKeyLength(entry),
  );
  return true;
}

/** Writes the next pieces, about `bytes` of them, for a key of `db`; true while more remain. */
export function storedViewWrite(address: u32, db: u32, bytes: u32): bool {
  const view = changetype<View>(address);
  const entry = view.entry;
  view.partBefore = part;
  view.placeBefore = place;
  const start = rdbOutLength();
  const paged = valuePtr(entry);
  goOnAt(view.part, view.place);
  let hasMore = true;
  // Pieces that compress well take time, too.
  for (let pieces = 0; hasMore && !outFailed() && rdbOutLength() - start < bytes && pieces < 16; pieces++) {
    hasMore = view.rdbType == AS_COMMANDS
      ? commandsPiece(db, entry)
      : pagedOperations(entryType(entry)).savePiece(entry, view.rdbType);
  }
  view.part = part;
  view.place = place;
  // Nobody else can use these pages, so they must not displace those of clients.
  while (pagedHasFrames(paged)) frameFree(load<u32>(paged, HEAD_FRAMES));
  return hasMore;
}

/** Must follow each `storedViewWrite`, also one that has thrown. */
export function storedViewLeave(address: u32): void {
  const view = changetype<View>(address);
  goOnAt(view.partBefore, view.placeBefore);
}

function entryClose(entry: u32): void {
  valueFree(entryType(entry), ENCODING_PAGED, valuePtr(entry));
  free(entry);
}

/** Frees a view, whether all of it was written or not. */
export function storedViewClose(address: u32): void {
  entryClose(changetype<View>(address).entry);
  free(address);
}
