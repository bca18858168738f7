/**
 * Keys that were fetched while memory was beyond its budget. Eviction runs between commands,
 * so a script, a transaction or a query that reads many keys drops these as it goes.
 *
 *   record, 24 bytes: u64 hash of the key, u32 entry, u32 database, u32 place of the undo log
 *
 * As in the eviction pool, an entry is followed only if its bucket still holds it.
 */
import { BUFFER_BYTES, bufferData, bufferLength, bufferReserve, bufferTake } from "../base/buffer";
import { memoryIsOverBudget } from "../paged/evict";
import { INTEGER_MAP_BYTES, IntegerMap, mapClear, mapGet, mapPut, mapReserve } from "../structures/integer_map";
import { ENTRY_INLINE, entryExpires, entryKey, entryKeyLength, entryNew, STRING_TAG } from "./entry";
import { entryFreeNow } from "./entry_value";
import { UNDO_DISCARDED, UNDO_RECORD_BYTES, UNDO_REMOVED, undoLog, undoPlace, UndoRecord } from "./undo";

export const SURPLUS_BYTES: u32 = 24;

export const surplus: u32 = <u32>memory.data(BUFFER_BYTES, 8);

/** Called for each entry that has been fetched. */
export function surplusNote(db: u32, entry: u32, hash: u64): void {
  if (!memoryIsOverBudget() || !bufferReserve(surplus, SURPLUS_BYTES)) return;
  const at = bufferTake(surplus, SURPLUS_BYTES);
  store<u64>(at, hash);
  store<u32>(at, entry, 8);
  store<u32>(at, db, 12);
  store<u32>(at, undoPlace(), 16);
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
  const name = entryNew(entryKey(entry), entryKeyLength(entry), STRING_TAG, ENTRY_INLINE, 0);
  if (name == 0) return;
  record.kind = UNDO_DISCARDED;
  record.a = name;
  record.b = <u32>entryExpires(entry);
  entryFreeNow(entry);
}

/**
 * Frees the noted entries that have been deleted under the undo log, which must be suspended.
 * An entry stays if any other kind of record follows its fetch, as that may refer to its value.
 */
export function surplusDropDeleted(): void {
  const start = bufferData(surplus);
  const runPlace = findRemovals(load<u32>(start, 16));
  for (let at = start; at < start + bufferLength(surplus); at += SURPLUS_BYTES) {
    const entry = <u64>load<u32>(at, 8);
    if (load<u32>(at, 16) < runPlace || mapGet(removals, entry) == 0) continue;
    keepName(changetype<UndoRecord>(<u32>mapPut(removals, entry, 0)));
  }
  mapClear(removals);
}
