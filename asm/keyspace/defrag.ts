/**
 * Active defragmentation: a pass walks over all keys in steps, and moves the blocks that
 * lie in the slabs chosen at its start (base/evacuation.ts, docs/internals/decisions/0006).
 * A move is not a change: an entry keeps its epoch, its marks and its access bits.
 *
 *   holder of an address                   when the block moves
 *   hash table, both expiry indexes        it is updated here
 *   eviction pool, probation queue         it misses the entry in its bucket and skips it
 *   undo log, snapshot, paging queue,      nothing moves while it is in use
 *   conversion to pages
 *
 * Everything else that outlives a command knows a key by its name.
 */
import { bufferData, bufferFree, bufferLength, bufferReserve, bufferSetLength, bufferTake } from "../base/buffer";
import { SLOT_COUNT } from "../base/crc16";
import { evacuationPlan } from "../base/evacuation";
import {
  DefragCursor,
  keptBlocks,
  movedBlocks,
  relocate,
  relocateAt,
  relocationCountsReset,
  relocationMoveAll,
  workAllow,
  workCount,
  workDone,
} from "../base/relocation";
import { dictDefragAt } from "../structures/dict/dict_defrag";
import { converting } from "../tier/state";
import { nodeOf } from "../types/json/piece";
import { entryIsDocument } from "../types/json/tag";
import { entryOperations } from "../types/table";
import { databaseDict, databaseExpires, databaseKeys, databasesCount } from "./database";
import { keysLocate } from "./database_keys";
import { entryBody, entryEncoding, entryExpires, entryIsPaged, entryIsString, entryKey, entryKeyLength } from "./entry";
import { isLongString } from "./entry_value";
import { expiresRelocate } from "./expires";
import { fieldExpiresRelocate } from "./field_expires";
import { hasSlots, keyHash } from "./key_hash";
import { pagingQueue } from "./paging_queue";
import { follow, slotDict } from "./slot_keys";
import { snapshotOn } from "./snapshot";
import { undoOpen } from "./undo";

/** Results of `defragStep`. */
export const DEFRAG_DONE: u32 = 0;
export const DEFRAG_MORE: u32 = 1;
const DEFRAG_PAUSED: u32 = 2;

/** A large value that the walk has left unfinished. Its cursor follows it. */
@unmanaged
export class Deferred {
  /** The hash of the key. The entry is followed only if its bucket still holds it. */
  hash: u64;
  entry: u32;
  db: u32;
}

const CURSOR_BYTES: u32 = <u32>offsetof<DefragCursor>();
const DEFERRED_BYTES: u32 = <u32>offsetof<Deferred>() + CURSOR_BYTES;

/** A stack of deferred values (base/buffer.ts), which is emptied before the walk continues. */
const deferred: u32 = <u32>memory.data(16, 8);
/** The cursor of the value that the walk is at. */
const firstCursor: u32 = <u32>memory.data(offsetof<DefragCursor>(), 8);

/** The place of the walk: database, slot in a cluster, and position in that dict. */
let walkDb: u32 = u32.MAX_VALUE;
let walkSlot: u32 = 0;
let walkPosition: u32 = 0;
/** The units of work that a value gets before it is deferred. */
let valueWork: u32 = 0;
/** Keys of which a block was moved, and keys of which none was. */
let movedKeys: f64 = 0;
let keptKeys: f64 = 0;

export function defragHits(): f64 {
  return movedBlocks;
}

export function defragMisses(): f64 {
  return keptBlocks;
}

export function defragKeyHits(): f64 {
  return movedKeys;
}

export function defragKeyMisses(): f64 {
  return keptKeys;
}

export function defragStatsReset(): void {
  relocationCountsReset();
  movedKeys = 0;
  keptKeys = 0;
}

/** Relocates what an entry owns outside its block; true while more remains. */
function defragValue(entry: u32, cursor: u32): bool {
  if (entryIsPaged(entry)) return false;
  if (entryIsString(entry)) {
    if (isLongString(entry)) relocateAt(entryBody(entry));
    return false;
  }
  // Another version of a document may share even its root.
  if (entryIsDocument(entry) && nodeOf(load<u32>(entryBody(entry))).references != 1) return false;
  const defrag = entryOperations(entry).defrag;
  if (!defrag) return false;
  return defrag(entryEncoding(entry), relocateAt(entryBody(entry)), changetype<DefragCursor>(cursor));
}

/** Without memory for the record, the rest of the value waits for the next pass. */
function defer(db: u32, entry: u32): void {
  if (!bufferReserve(deferred, DEFERRED_BYTES)) return;
  const at = bufferTake(deferred, DEFERRED_BYTES);
  const record = changetype<Deferred>(at);
  record.hash = keyHash(entryKey(entry), entryKeyLength(entry));
  record.entry = entry;
  record.db = db;
  memory.copy(at + <u32>offsetof<Deferred>(), firstCursor, CURSOR_BYTES);
}

function defragKey(holder: u32, db: u32): void {
  const movedBefore = movedBlocks;
  const entry = relocate(load<u32>(holder));
  if (entry != load<u32>(holder)) {
    store<u32>(holder, entry);
    if (entryExpires(entry)) expiresRelocate(databaseExpires(db), entry);
    fieldExpiresRelocate(db, entry);
  }
  memory.fill(firstCursor, 0, CURSOR_BYTES);
  workAllow(valueWork);
  if (defragValue(entry, firstCursor)) defer(db, entry);
  if (movedBlocks != movedBefore) movedKeys++;
  else keptKeys++;
}

function resumeDeferred(work: u32): void {
  const length = bufferLength(deferred) - DEFERRED_BYTES;
  const at = bufferData(deferred) + length;
  const record = changetype<Deferred>(at);
  workAllow(work);
  const hasMore = keysLocate(databaseDict(record.db), record.entry, record.hash) &&
    defragValue(record.entry, at + <u32>offsetof<Deferred>());
  if (!hasMore) bufferSetLength(deferred, length);
}

/** Defragments the keys of one position, and advances the walk. */
function walk(): void {
  const keys = databaseDict(walkDb);
  const isEmpty = databaseKeys(walkDb) == 0;
  const dict = hasSlots ? slotDict(keys, walkSlot) : keys;
  walkPosition = isEmpty || dict == 0 ? 0 : dictDefragAt(dict, walkPosition, defragKey, walkDb);
  if (hasSlots && dict != 0) follow(keys, walkSlot, dict);
  if (walkPosition != 0) return;
  if (hasSlots && !isEmpty && ++walkSlot < SLOT_COUNT) return;
  walkSlot = 0;
  walkDb++;
}

/**
 * Begins a pass; false if it could free no slab. With `movesAll`, which is for tests, it
 * moves every block that it knows how to move.
 */
export function defragBegin(movesAll: bool): bool {
  defragEnd();
  if (!evacuationPlan() && !movesAll) return false;
  relocationMoveAll(movesAll);
  walkDb = 0;
  walkSlot = 0;
  walkPosition = 0;
  return true;
}

/**
 * Continues the pass for about `work` blocks, and returns DEFRAG_*. A value of more than
 * about `fieldsMax` blocks is finished in steps of its own.
 */
export function defragStep(work: u32, fieldsMax: u32): u32 {
  if (undoOpen || snapshotOn || converting != 0 || bufferLength(pagingQueue) != 0) return DEFRAG_PAUSED;
  valueWork = fieldsMax;
  const end = workDone + <u64>work;
  while (workDone < end) {
    if (bufferLength(deferred) != 0) resumeDeferred(<u32>(end - workDone));
    else if (walkDb < databasesCount()) walk();
    else {
      defragEnd();
      return DEFRAG_DONE;
    }
    workCount();
  }
  return DEFRAG_MORE;
}

/** Ends the pass, finished or not. */
export function defragEnd(): void {
  walkDb = u32.MAX_VALUE;
  bufferFree(deferred);
}
