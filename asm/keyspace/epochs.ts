/**
 * Epochs of entries: numbers of snapshots (snapshot.ts). An entry has that of the last
 * one that has it, or that was under way when it was made. A new snapshot takes a
 * number that no entry has; there are 32.
 *
 * One that has walked over all entries has left none with another number than its
 * own. Those that were given up, or were of some slots only, leave the others
 * behind: when many numbers are in use, `epochsRenew` frees them a slice at a time.
 */
import {
  databaseDict,
  databasesAll,
  databasesArranged,
  databasesCount,
  databasesVisit,
  sparesExist,
} from "./database";
import { keysScan } from "./database_keys";
import { emittedAt, emittedCount, emittedLost, emittedReset } from "../structures/dict/dict_scan";
import {
  entryEpoch,
  EPOCHS,
  entrySetEpoch,
  newEpoch,
  setNewEpoch,
} from "./entry";
import { undoOpen } from "./undo";
import { tierVisit, VISIT_CHANGED, visitIsLost } from "../tier/scan";

/** With more numbers in use, they are freed. */
const EPOCHS_MANY: u32 = INVARIANTS ? 4 : 12;

/** Epochs that entries may have, a bit each. */
let inUse: u32 = 1;
/** Of these, those of entries in spare databases, which no snapshot walks over. */
let spare: u32 = 0;
/** A snapshot is under way. */
let isTaken: bool = false;

/** Of those in use, the ones that are being freed. */
let leaving: u32 = 0;
/** Where that is: database and cursor, and how databases were arranged meanwhile. */
let renewDb: u32 = 0;
let renewCursor: u64 = 0;
let isInSecondTier: bool = false;
let arranged: u32 = 0;

function renew(entry: u32): void {
  entrySetEpoch(entry, newEpoch);
}

function renewRecord(record: u32): u32 {
  if ((leaving >> entryEpoch(record) & 1) == 0) return 0;
  renew(record);
  return VISIT_CHANGED;
}

/** Renews an entry that changes tiers: the walk may have passed its new place and not yet its old one. */
export function epochKeep(entry: u32): void {
  if ((leaving >> entryEpoch(entry) & 1) != 0) renew(entry);
}

/** Gives all entries the same epoch at once; false when out of memory. */
function sweep(): bool {
  leaving = ~0;
  let isWhole = databasesVisit(renew);
  for (let db: u32 = 0; db < databasesAll() && isWhole; db++) {
    let cursor: u64 = 0;
    do cursor = tierVisit(databaseDict(db), cursor, 0, renewRecord);
    while (cursor != 0 && !visitIsLost);
    isWhole = !visitIsLost;
  }
  leaving = 0;
  if (!isWhole) return false;
  inUse = 1 << newEpoch;
  spare = 0;
  return true;
}

/** A snapshot begins: `newEpoch` is a number that no entry has. False when out of memory. */
export function epochBegin(): bool {
  if (~inUse == 0 && !sweep()) return false;
  const epoch = <u32>ctz(~inUse);
  if (INVARIANTS) if (epoch >= EPOCHS) unreachable();
  inUse |= 1 << epoch;
  spare = sparesExist() ? spare | 1 << newEpoch | 1 << epoch : 0;
  setNewEpoch(epoch);
  isTaken = true;
  return true;
}

/** The snapshot has all entries but those in spare databases. */
export function epochIsWhole(): void {
  inUse = 1 << newEpoch | spare;
  leaving = 0;
}

/** The snapshot has ended, whole or not. */
export function epochEnd(): void {
  isTaken = false;
}

/**
 * Frees numbers if many are in use: `positions` buckets more. True while there is
 * more to do. A snapshot that is under way would miss entries, so it waits for that.
 */
export function epochsRenew(positions: u32): bool {
  if (isTaken) return false;
  if (leaving == 0) {
    if (popcnt(inUse) < EPOCHS_MANY) return false;
    leaving = inUse & ~(1 << newEpoch);
    renewDb = 0;
    renewCursor = 0;
    isInSecondTier = false;
  }
  // Entries that an undo log puts back later must not have been passed over by then.
  if (undoOpen) return true;
  if (arranged != databasesArranged) {
    arranged = databasesArranged;
    renewDb = 0;
    renewCursor = 0;
    isInSecondTier = false;
  }
  const count: u32 = sparesExist() ? 2 * databasesCount() : databasesCount();
  for (; renewDb < count; renewDb++) {
    while (!isInSecondTier) {
      if (positions-- == 0) return true;
      emittedReset();
      const next = keysScan(databaseDict(renewDb), renewCursor);
      if (emittedLost) return true;
      for (let i: u32 = 0; i < emittedCount; i++) epochKeep(emittedAt(i));
      renewCursor = next;
      isInSecondTier = next == 0;
    }
    while (isInSecondTier) {
      renewCursor = tierVisit(databaseDict(renewDb), renewCursor, 0, renewRecord);
      if (visitIsLost) return true;
      isInSecondTier = renewCursor != 0;
      if (isInSecondTier && positions-- == 0) return true;
    }
  }
  emittedReset();
  inUse &= ~leaving;
  spare &= ~leaving;
  leaving = 0;
  return false;
}
