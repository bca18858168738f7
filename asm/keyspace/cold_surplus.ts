/**
 * Keys that were fetched, from the LSM store or the second tier, while memory was beyond its
 * budget. Eviction and demotion run between commands, so a script, a transaction, a query or a
 * command with many keys drops these as it goes (cold_surplus_drop.ts). A command that has to
 * hold too many is refused.
 *
 * As in the eviction pool, an entry is followed only if its bucket still holds it.
 */
import { BUFFER_BYTES, bufferData, bufferFree, bufferLength, bufferReserve, bufferTake } from "../base/buffer";
import { INTEGER_MAP_BYTES, IntegerMap, mapClear, mapGet, mapPut, mapReserve } from "../structures/integer_map";
import { hostFailed } from "../tier/host";
import { entryExpires, entryKey, entryKeyLength } from "./entry";
import { entryFreeNow } from "./entry_value";
import { dirty } from "./touched";
import { UNDO_DISCARDED, UNDO_RECORD_BYTES, UNDO_REMOVED, undoLog, undoOpen, undoPlace, UndoRecord } from "./undo";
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

/** What a command may hold of such keys. A few of any size are allowed, as `RENAME` or `BITOP` need them. */
const HELD_BYTES_MAX: f64 = 64 * 1024 * 1024;
const UNLIMITED_KEYS: u32 = 8;
/** The same for a kernel, which is then aborted. Its handler may drop them as it goes. */
const KERNEL_HELD_BYTES_MAX: f64 = 2 * 1024 * 1024;

/** What the running command may hold, and whether it holds no entry when it looks up the next. */
let heldBytesMax: f64 = Infinity;
export let holdsOneKey: bool = false;
let isRefused: bool = false;
/** The count of changes when it began, and what it has fetched and not dropped since. */
let startDirty: f64 = 0;
let heldBytes: f64 = 0;
let heldKeys: u32 = 0;

/** A handler begins. `surplusEnd` must follow. */
// @ts-ignore: decorator
@inline
export function surplusBegin(mayRefuse: bool, oneKey: bool): void {
  heldBytesMax = mayRefuse ? HELD_BYTES_MAX : Infinity;
  holdsOneKey = oneKey;
  startDirty = dirty;
  heldBytes = 0;
  heldKeys = 0;
}

/** The same for a kernel. */
// @ts-ignore: decorator
@inline
export function surplusBeginKernel(): void {
  surplusBegin(false, false);
  heldBytesMax = KERNEL_HELD_BYTES_MAX;
}

/** Returns whether a lookup has thrown because the command held too much. */
// @ts-ignore: decorator
@inline
export function surplusEnd(): bool {
  const wasRefused = isRefused;
  heldBytesMax = Infinity;
  holdsOneKey = isRefused = false;
  return wasRefused;
}

/** If the command may fetch no more, throws as a fetch does that finds no memory. */
export function surplusCheck(): void {
  if (heldKeys <= UNLIMITED_KEYS || heldBytes <= heldBytesMax) return;
  // A write that cannot be rolled back must run to its end.
  if (dirty != startDirty && !undoOpen) return;
  isRefused = true;
  hostFailed();
}

/** Notes an entry that has added `bytes` to the heap. */
export function surplusNote(db: u32, entry: u32, hash: u64, bytes: f64): void {
  if (!bufferReserve(surplus, SURPLUS_BYTES)) return;
  heldBytes += bytes;
  heldKeys++;
  const noted = changetype<Surplus>(bufferTake(surplus, SURPLUS_BYTES));
  noted.hash = hash;
  noted.entry = entry;
  noted.db = db;
  noted.place = undoPlace();
}

/** Empties the list, after a drop that has freed so many bytes. */
export function surplusForget(freedBytes: f64): void {
  // The undo log keeps the values that were replaced or deleted.
  heldBytes = undoOpen ? heldBytes - freedBytes : 0;
  bufferFree(surplus);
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
