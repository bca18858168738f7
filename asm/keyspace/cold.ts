/**
 * Keys that are not in memory. With the LSM engine most keys are on disk only,
 * and the databases hold what is in use. Nobody above `find` knows: a look-up
 * that misses has the host fetch the key, so commands, scripts and the fast
 * lane see all keys, whatever is in memory (docs/internals/decisions/0022).
 *
 * Each database has a space in the store, numbered anew whenever it is emptied:
 * what the store has of it then is out of sight at once, and dropped later.
 *
 *   cold part of a database, 48 bytes
 *   +0  u32 space   +4 u32 1 once the store may hold keys of the space
 *   +8  u32 graves: dict of keys that are deleted, but may be in the store
 *   +12 u32 graves that the checkpoint under way has
 *   +16 f64 keys that are in the store only   +24 f64 of these, those that expire
 *   +32 u32 in a cluster, the address of how many of them each slot has, u32 each;
 *       0 until the store may hold some
 *   +36 u32 1 if these counts are estimates: see `coldDiscard`
 *
 * An entry has marks for it (MARKS of entry.ts):
 *
 *   bits 13-14  period in which it was changed last, 1 to 3; 0: it is in the
 *               store as it is here
 *   bit 15      the store has no key of this name
 *   bit 12      it has one, for certain
 *   bit 11      the last checkpoint that began has written the entry
 *
 * A checkpoint begins a new period and writes what was changed in those before.
 * What was changed in a period that no checkpoint has yet is dirty, and stays in
 * memory.
 *
 * Invariant: a key is in a database, or in its graves, or neither: then the
 * store knows.
 */
import { alloc, free, memoryUseReserve, reserveOpen } from "../base/memory";
import { keySlot, SLOT_COUNT } from "../base/crc16";
import { siphash } from "../base/siphash";
import { pagesArrived, pagesLeave } from "../paged/checkpoint";
import { pagedLeave } from "../paged/value";
import {
  databaseCold,
  databaseDict,
  databaseKeys,
  databaseSetCold,
  databasesCount,
  databasesVisit,
} from "./database";
import { keysFind } from "./database_keys";
import { dictAdd, dictCount, dictFind, dictNew, dictRemoveFound } from "../structures/dict/dict";
import {
  dictScan,
  emittedAt,
  emittedCount,
  emittedLost,
  emittedReset,
} from "../structures/dict/dict_scan";
import { walkFreeSome } from "../structures/dict/dict_walk";
import {
  KIND_MEMBER,
  memberHeaderBytes,
  memberKey,
  memberKeyLength,
  memberWrite,
} from "../structures/dict/element";
import {
  entryKey,
  entryKeyLength,
  entryMarks,
  entrySetMarks,
  newMarks,
  setNewMarks,
} from "./entry";
import { hasSlots, keyHash } from "./key_hash";

const COLD_BYTES: u32 = 48;

/** Mark of an entry whose name the store does not have. */
export const MARK_NEW: u32 = 0x8000;
const MARK_KNOWN: u32 = 0x1000;
const MARK_WRITTEN: u32 = 0x800;
const PERIOD_SHIFT: u32 = 13;
const PERIODS: u32 = 3 << PERIOD_SHIFT;

/** Whether there is a store below the databases. */
export let coldOn: bool = false;
let nextSpace: u32 = 1;
/** The period under way, and those that no checkpoint has: a bit each. */
let period: u32 = 1;
let dirtyPeriods: u32 = 0;
/** Of these, those that the checkpoint under way writes. */
let leavingPeriods: u32 = 0;
/** Whether the last checkpoint that ended has arrived. */
let hasArrived: bool = false;
/** Bytes of the graves, about. */
let gravesBytes: f64 = 0;
/** The graves of each database that the checkpoint under way has, u32 each. */
let leavingGraves: u32 = 0;
/** A deletion could not be remembered for lack of memory. */
let isLost: bool = false;

// ------------------------------------------------------------------- databases

export function coldNew(space: u32): u32 {
  const cold = alloc(COLD_BYTES);
  if (cold == 0) return 0;
  memory.fill(cold, 0, COLD_BYTES);
  store<u32>(cold, space);
  return cold;
}

/** The cold part of a database that is emptied: nothing is in its space yet. */
export function coldNext(): u32 {
  return coldNew(nextSpace++);
}

export function coldFree(cold: u32): void {
  if (cold == 0) return;
  gravesFree(load<u32>(cold, 8));
  free(load<u32>(cold, 32));
  free(cold);
}

function gravesFree(graves: u32): void {
  if (graves == 0) return;
  while (walkFreeSome(graves, 4096));
}

// @ts-ignore: decorator
@inline
export function spaceOf(cold: u32): u32 {
  return load<u32>(cold);
}

// @ts-ignore: decorator
@inline
export function isStored(cold: u32): bool {
  return load<u32>(cold, 4) != 0;
}

/**
 * A store is below the databases from now on, which must be empty; `spaces` is
 * the first space that none has had. False when out of memory.
 */
export function coldBegin(spaces: u32): bool {
  const count = databasesCount();
  leavingGraves = alloc(count << 2);
  if (leavingGraves == 0) return false;
  memory.fill(leavingGraves, 0, count << 2);
  nextSpace = spaces;
  for (let db: u32 = 0; db < count; db++) {
    const cold = coldNext();
    if (cold == 0) return false;
    databaseSetCold(db, cold);
  }
  period = 1;
  dirtyPeriods = 1 << 1;
  setNewMarks(1 << PERIOD_SHIFT);
  coldOn = true;
  return true;
}

/**
 * Gives all databases, which must be empty, spaces that nothing is in, and no
 * graves. Not while a checkpoint is under way. False when out of memory.
 */
export function coldReset(): bool {
  for (let db: u32 = 0; db < databasesCount(); db++) {
    const cold = coldNext();
    if (cold == 0) return false;
    coldFree(databaseCold(db));
    databaseSetCold(db, cold);
  }
  gravesBytes = 0;
  return true;
}

/** Space of a database; 0 without a store. */
export function coldSpace(db: u32): u32 {
  const cold = databaseCold(db);
  return cold == 0 ? 0 : spaceOf(cold);
}

/** Whether the store may have keys of a database. */
export function coldIsStored(db: u32): bool {
  const cold = databaseCold(db);
  return cold != 0 && isStored(cold);
}

/** The space that the next database to be emptied gets. */
export function coldNextSpace(): u32 {
  return nextSpace;
}

/** Keys of a database that are in the store only. */
export function coldKeys(db: u32): f64 {
  const cold = databaseCold(db);
  return cold == 0 ? 0 : load<f64>(cold, 16);
}

/** Of these, those that expire. */
export function coldVolatileKeys(db: u32): f64 {
  const cold = databaseCold(db);
  return cold == 0 ? 0 : load<f64>(cold, 24);
}

/** Whether the counts of a database's keys are estimates, which may be too low. */
export function coldIsEstimated(db: u32): bool {
  return load<u32>(databaseCold(db), 36) != 0;
}

export function coldSetEstimated(db: u32): void {
  store<u32>(databaseCold(db), 1, 36);
}

/** Tells, when the store is opened, how many keys of a database it has. */
export function coldHolds(
  db: u32,
  space: u32,
  keys: f64,
  volatileKeys: f64,
): void {
  const cold = databaseCold(db);
  store<u32>(cold, space);
  store<u32>(cold, 1, 4);
  store<f64>(cold, keys, 16);
  store<f64>(cold, volatileKeys, 24);
}

/** A key has come into memory (`change` -1), or gone out of it (1). */
export function coldCount(
  cold: u32,
  key: u32,
  length: u32,
  change: i32,
  expires: bool,
): void {
  // Only estimates can reach the bounds.
  const keys = max<f64>(load<f64>(cold, 16) + <f64>change, 0);
  const volatileKeys = load<f64>(cold, 24) + (expires ? <f64>change : 0);
  store<f64>(cold, keys, 16);
  store<f64>(cold, min<f64>(max<f64>(volatileKeys, 0), keys), 24);
  const slots = load<u32>(cold, 32);
  if (slots == 0) return;
  const at = slots + (keySlot(key, length) << 2);
  store<i32>(at, max<i32>(load<i32>(at) + change, 0));
}

/**
 * Where the keys of each slot are counted that are in the store only, u32 each; 0
 * when out of memory. Only in a cluster.
 */
export function coldSlots(db: u32): u32 {
  const cold = databaseCold(db);
  const have = load<u32>(cold, 32);
  if (have != 0) return have;
  const slots = alloc(SLOT_COUNT << 2);
  if (slots != 0) memory.fill(slots, 0, SLOT_COUNT << 2);
  store<u32>(cold, slots, 32);
  return slots;
}

/** Keys of a slot that are in the store only. */
export function coldSlotKeys(db: u32, slot: u32): u32 {
  const cold = databaseCold(db);
  const slots = cold == 0 ? 0 : load<u32>(cold, 32);
  return slots == 0 ? 0 : load<u32>(slots + (slot << 2));
}

// ---------------------------------------------------------------------- graves

// @ts-ignore: decorator
@inline
function lies(graves: u32, key: u32, length: u32, hash: u64): bool {
  return graves != 0 && dictCount(graves) != 0 &&
    dictFind(graves, key, length, hash) != 0;
}

/** Whether the key was deleted, and the store may not know yet. */
export function isBuried(cold: u32, key: u32, length: u32, hash: u64): bool {
  return lies(load<u32>(cold, 8), key, length, hash) ||
    lies(load<u32>(cold, 12), key, length, hash);
}

function dig(cold: u32, key: u32, length: u32): bool {
  let graves = load<u32>(cold, 8);
  if (graves == 0) {
    graves = dictNew(KIND_MEMBER);
    if (graves == 0) return false;
    store<u32>(cold, graves, 8);
  }
  const grave = alloc(memberHeaderBytes(length) + length);
  if (grave == 0) return false;
  memberWrite(grave, key, length);
  if (!dictAdd(graves, grave, siphash(key, length))) {
    free(grave);
    return false;
  }
  gravesBytes += <f64>(length + 24);
  return true;
}

/** An entry has left its database, for good as far as anybody knows. */
export function bury(db: u32, entry: u32): void {
  const cold = databaseCold(db);
  if (!isStored(cold) || (entryMarks(entry) & MARK_NEW) != 0) return;
  buryKey(cold, entryKey(entry), entryKeyLength(entry));
}

/** A key is deleted that the store may have. */
export function buryKey(cold: u32, key: u32, length: u32): void {
  if (dig(cold, key, length)) return;
  // Deleting gives memory back in the end, so it may take what is kept for that.
  const wasOpen = reserveOpen;
  memoryUseReserve(true);
  if (!dig(cold, key, length)) isLost = true;
  memoryUseReserve(wasOpen);
}

/** An entry has come into its database: the key is deleted no longer. */
export function unbury(db: u32, entry: u32): void {
  unburyKey(db, entryKey(entry), entryKeyLength(entry));
}

export function unburyKey(db: u32, key: u32, length: u32): void {
  const graves = load<u32>(databaseCold(db), 8);
  if (graves == 0 || dictCount(graves) == 0) return;
  const grave = dictFind(graves, key, length, siphash(key, length));
  if (grave == 0) return;
  dictRemoveFound(graves);
  free(grave);
  gravesBytes -= <f64>(length + 24);
}

/** Bytes that deleted keys take until the next checkpoint. */
export function coldGravesBytes(): f64 {
  return gravesBytes;
}

/** Whether a deletion was forgotten: what is in memory must not go on. */
export function coldIsLost(): bool {
  return isLost;
}

// --------------------------------------------------------------------- periods

/** Whether the store does not have the entry as it is here. */
// @ts-ignore: decorator
@inline
export function isDirty(entry: u32): bool {
  return (dirtyPeriods >> (entryMarks(entry) >> PERIOD_SHIFT & 3) & 1) != 0;
}

/**
 * Whether the store has a key of the entry's name for certain, however old. Where
 * this is wrongly false, SCAN returns the key twice; wrongly true, not at all.
 */
export function isKnown(entry: u32): bool {
  const marks = entryMarks(entry);
  return !isDirty(entry) || (marks & MARK_KNOWN) != 0 ||
    (marks & MARK_WRITTEN) != 0 && hasArrived && leavingPeriods == 0;
}

/** The store does not have the entry as it is now; it knows the name if it knows that of `old`. */
export function markChanged(entry: u32, old: u32): void {
  const kept = entryMarks(old) & (MARK_NEW | MARK_WRITTEN) |
    (isKnown(old) ? MARK_KNOWN : 0);
  entrySetMarks(entry, kept | newMarks);
}

/** A new entry has taken the place of a key that is in the store only, and does not expire. */
export function coldReplaced(db: u32, entry: u32): void {
  coldCount(databaseCold(db), entryKey(entry), entryKeyLength(entry), -1, false);
  entrySetMarks(entry, entryMarks(entry) | MARK_KNOWN);
}

/** Whether the checkpoint that is beginning, or under way, must write the entry; marks it so. */
export function leaves(entry: u32): bool {
  const marks = entryMarks(entry);
  const changed = marks >> PERIOD_SHIFT & 3;
  if ((leavingPeriods >> changed & 1) != 0) {
    // Not new to the store any more, and of one period, whatever it was before.
    const isKnown = (marks & MARK_KNOWN) != 0 ||
      (marks & MARK_WRITTEN) != 0 && hasArrived;
    entrySetMarks(
      entry,
      MARK_WRITTEN | (isKnown ? MARK_KNOWN : 0) |
        ctz(leavingPeriods) << PERIOD_SHIFT,
    );
    return true;
  }
  // A period's number is used again when every entry has been here meanwhile.
  if (!isDirty(entry)) entrySetMarks(entry, marks & MARK_NEW);
  return false;
}

/** The number after this period's that is not dirty; 0 if all are. */
function nextPeriod(): u32 {
  let next = period;
  for (let i = 0; i < 3; i++) {
    next = next == 3 ? 1 : next + 1;
    if ((dirtyPeriods >> next & 1) == 0) return next;
  }
  return 0;
}

/** Makes room to count what keys go to the store, by slot; false when out of memory. */
function slotsCounted(): bool {
  if (!hasSlots) return true;
  for (let db: u32 = 0; db < databasesCount(); db++) {
    if (databaseKeys(db) != 0 && coldSlots(db) == 0) return false;
  }
  return true;
}

/**
 * A checkpoint begins: what was changed up to now leaves for the store. The
 * graves of a database are at `coldLeavingGraves`. False if it cannot, since two
 * before it have failed: `coldMerge` must be called first.
 */
export function coldLeave(): bool {
  const next = nextPeriod();
  if (next == 0 || !slotsCounted()) return false;
  pagesLeave();
  pagedLeave();
  leavingPeriods = dirtyPeriods;
  period = next;
  dirtyPeriods |= 1 << next;
  setNewMarks(next << PERIOD_SHIFT);
  for (let db: u32 = 0; db < databasesCount(); db++) {
    const cold = databaseCold(db);
    store<u32>(cold, 1, 4);
    store<u32>(leavingGraves + (db << 2), load<u32>(cold, 8));
    store<u32>(cold, load<u32>(cold, 8), 12);
    store<u32>(cold, 0, 8);
  }
  gravesBytes = 0;
  return true;
}

function dirtyNow(entry: u32): void {
  if (!isDirty(entry)) return;
  entrySetMarks(entry, entryMarks(entry) & ~PERIODS | period << PERIOD_SHIFT);
}

/** Gives all dirty entries the period under way: after checkpoints that failed. */
export function coldMerge(): bool {
  if (!databasesVisit(dirtyNow)) return false;
  dirtyPeriods = 1 << period;
  return true;
}

/** Graves of a database that the checkpoint has; 0 if there are none. */
export function coldLeavingGraves(db: u32): u32 {
  return load<u32>(databaseCold(db), 12);
}

/** Digs the graves again whose keys have not come back since. */
function digAgain(cold: u32, keys: u32, graves: u32): void {
  let at: u32 = 0;
  do {
    emittedReset();
    at = dictScan(graves, at);
    if (emittedLost) isLost = true;
    for (let i: u32 = 0; i < emittedCount; i++) {
      const key = memberKey(emittedAt(i));
      const length = memberKeyLength(emittedAt(i));
      const hash = keyHash(key, length);
      if (
        keysFind(keys, key, length, hash) == 0 &&
        !lies(load<u32>(cold, 8), key, length, hash) && !dig(cold, key, length)
      ) isLost = true;
    }
  } while (at != 0);
  emittedReset();
}

/**
 * The checkpoint is in the store, or has failed: then everything is as dirty as
 * before. Not while an undo log is open.
 */
export function coldArrived(isWhole: bool): void {
  pagesArrived(isWhole);
  hasArrived = isWhole;
  if (isWhole) dirtyPeriods &= ~leavingPeriods;
  leavingPeriods = 0;
  const count = databasesCount();
  for (let i: u32 = 0; i < count; i++) {
    const graves = load<u32>(leavingGraves + (i << 2));
    store<u32>(leavingGraves + (i << 2), 0);
    if (graves != 0) gravesArrived(graves, isWhole);
  }
}

/** Where the database has been emptied meanwhile, nobody has the graves any more. */
function gravesArrived(graves: u32, isWhole: bool): void {
  for (let db: u32 = 0; db < databasesCount(); db++) {
    const cold = databaseCold(db);
    if (load<u32>(cold, 12) != graves) continue;
    store<u32>(cold, 0, 12);
    if (!isWhole) digAgain(cold, databaseDict(db), graves);
  }
  gravesFree(graves);
}
