/**
 * Keys that were fetched while memory was beyond its budget. Eviction runs between commands,
 * so a script, a transaction or a query that reads many keys drops these as it goes.
 *
 *   record, 24 bytes: u64 hash of the key, u32 entry, u32 database, u32 place of the undo log
 *
 * As in the eviction pool, an entry is followed only if its bucket still holds it.
 */
import { BUFFER_BYTES, bufferReserve, bufferTake } from "../base/buffer";
import { memoryIsOverBudget } from "../paged/evict";
import { undoPlace } from "./undo";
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
