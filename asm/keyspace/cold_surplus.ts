/**
 * Keys that were fetched while memory was beyond its budget. Eviction runs between commands,
 * so a script, a transaction or a query that reads many keys drops these as it goes.
 *
 * As in the eviction pool, an entry is followed only if its bucket still holds it.
 */
import { BUFFER_BYTES, bufferData, bufferLength, bufferReserve, bufferTake } from "../base/buffer";
import { memoryIsOverBudget } from "../paged/evict";
import { INTEGER_MAP_BYTES, IntegerMap, mapClear, mapGet, mapPut, mapReserve } from "../structures/integer_map";
import { entryExpires, entryKey, entryKeyLength } from "./entry";
import { entryFreeNow } from "./entry_value";
import { UNDO_DISCARDED, UNDO_RECORD_BYTES, UNDO_REMOVED, undoLog, undoPlace, UndoRecord } from "./undo";
import { nameBytes, nameNew, namesJoin } from "./undo_names";

/** A fetched entry, and the place of the undo log at that time. */
@unmanaged
export class Surplus {
  hash: u64;
  entry: u32;
  db: u32;
  place: u32;
}

export const SURPLUS_BYTES: u32 = 24;

export const surplus: u32 = <u32>memory.data(BUFFER_BYTES, 8);

/** Called for each entry that has been fetched. */
export function surplusNote(db: u32, entry: u32, hash: u64): void {
  if (!memoryIsOverBudget() || !bufferReserve(surplus, SURPLUS_BYTES)) return;
  const noted = changetype<Surplus>(bufferTake(surplus, SURPLUS_BYTES));
  noted.hash = hash;
  noted.entry = entry;
  noted.db = db;
  noted.place = undoPlace();
}

/** The records that remove entries which the store has, by entry. */
const removals = changetype<IntegerMap>(memory.data(INTEGER_MAP_BYTES, 4));

/** Fills `removals` from the run of removals that ends the undo log, back to a place at most. Returns where it begins. */
function findRemovals(firstPlace: u32): u32 {
  let place = undoPlace();
  while (place > firstPlace) {
    const at = bufferData(undoLog) + place - 1 - UNDO_RECORD_BYTES;
    const record = changetype<UndoRecord>(at);
    if (record.kind != UNDO_REMOVED || !mapReserve(removals, 1)) break;
    if (record.c != 0) mapPut(removals, <u64>record.a, <u64>at);
    place -= UNDO_RECORD_BYTES;
  }
  return place;
}

/** Frees a removed entry and keeps only its name: a rollback finds the key in the store again. */
function keepName(record: UndoRecord): void {
  const entry = record.a;
  const name = nameNew(entryKey(entry), entryKeyLength(entry), entryExpires(entry));
  if (name == 0) return;
  record.kind = UNDO_DISCARDED;
  record.a = name;
  record.b = nameBytes(entryKeyLength(entry));
  entryFreeNow(entry);
}

/**
 * Frees the noted entries that have been deleted under the undo log, which must be suspended.
 * An entry stays if any other kind of record follows its fetch, as that may refer to its value.
 */
export function surplusDropDeleted(): void {
  const start = bufferData(surplus);
  const runPlace = findRemovals(changetype<Surplus>(start).place);
  for (let at = start; at < start + bufferLength(surplus); at += SURPLUS_BYTES) {
    const entry = <u64>changetype<Surplus>(at).entry;
    if (changetype<Surplus>(at).place < runPlace || mapGet(removals, entry) == 0) continue;
    keepName(changetype<UndoRecord>(<u32>mapPut(removals, entry, 0)));
  }
  mapClear(removals);
  namesJoin();
}
