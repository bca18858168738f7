/**
 * Every primitive calls these functions when it changes a key. The change is counted, marked
 * for the LSM store and eviction, and recorded in the change log (change_log.ts) while somebody
 * listens. So no command handler has to say which keys it modified.
 */
import { pagingIsOn } from "../paged/value";
import { MARK_UNCHANGED, tierOn } from "../tier/state";
import { changeLogKey, listening, observedChange, observedRemoval, READER_KEYS, READER_OBSERVERS } from "./change_log";
import { touchChanged } from "./clock";
import { markChanged } from "./cold";
import { entryEpoch, entryKey, entryKeyLength, entryMarks, entrySetMarks, entryType, newEpoch, newMarks } from "./entry";
import { pagingNote } from "./paging_queue";
import { READER_VERSIONS, slotVersionsTouch } from "./slot_versions";
import { isReadingOnly } from "./snapshot_reading";
import { mayBeObserved } from "./subscriptions";

/** Bits of `listening`. */
const KEYS: u32 = 1 << READER_KEYS;
const OBSERVED: u32 = 1 << READER_OBSERVERS;
const VERSIONS: u32 = 1 << READER_VERSIONS;

/** Changes since start, as Redis's `server.dirty`. */
export let dirty: f64 = 0;

export function dirtyAdd(changes: f64): void {
  dirty += changes;
}

export function dirtyCount(): f64 {
  return dirty;
}

/** Notes a change of the key; `changes` is what it adds to `dirty`. */
// @ts-ignore: decorator
@inline
export function touched(db: u32, entry: u32, changes: u32): void {
  dirty += <f64>changes;
  changed(db, entry);
  if (listening) noteOver(db, entry, entry);
}

/** `touched` for a change to elements alone. A key observer may choose not to hear of it. */
// @ts-ignore: decorator
@inline
export function touchedElements(db: u32, entry: u32, changes: u32): void {
  dirty += <f64>changes;
  changed(db, entry);
  if (listening) noteElements(db, entry);
}

/** `touched`, as one change, of an entry that replaces `old`, which may have another type. */
// @ts-ignore: decorator
@inline
export function touchedOver(db: u32, entry: u32, old: u32): void {
  dirty++;
  changed(db, entry);
  if (listening) noteOver(db, entry, old);
}

/** Logs a key whose entry is about to get a value of `type`. It counts no change. */
// @ts-ignore: decorator
@inline
export function touchedBefore(db: u32, entry: u32, type: u32): void {
  if (listening) noteBefore(db, entry, type);
}

/** Logs a key for the observers only. */
// @ts-ignore: decorator
@inline
export function touchedForObservers(db: u32, entry: u32): void {
  if (listening & OBSERVED) observe(db, entry, entryType(entry), false);
}

/** Notes a change that concerns only the store and the order of eviction. */
// @ts-ignore: decorator
@inline
export function changed(db: u32, entry: u32): void {
  // A read that changes a key must have kept it for the snapshot.
  if (INVARIANTS) if (isReadingOnly && entryEpoch(entry) != newEpoch) unreachable();
  touchChanged(entry);
  if (pagingIsOn) changedAbovePool(db, entry);
}

function changedAbovePool(db: u32, entry: u32): void {
  if (newMarks != 0) markChanged(entry, entry);
  else if (tierOn && entryMarks(entry) == MARK_UNCHANGED) entrySetMarks(entry, 0);
  pagingNote(db, entry);
}

/** Notes a change that WATCH does not see, such as one to a stream's consumer groups. */
export function entryChanged(db: u32, entry: u32): void {
  changed(db, entry);
  touchedForObservers(db, entry);
  if (listening & VERSIONS) slotVersionsTouch(entryKey(entry), entryKeyLength(entry));
}

function noteElements(db: u32, entry: u32): void {
  note(db, entry, entryType(entry), true);
}

function noteBefore(db: u32, entry: u32, type: u32): void {
  note(db, entry, type, false);
}

function noteOver(db: u32, entry: u32, old: u32): void {
  note(db, entry, entryType(old), false);
}

// @ts-ignore: decorator
@inline
function note(db: u32, entry: u32, otherType: u32, isOfElements: bool): void {
  if (listening & KEYS) changeLogKey(db, entryKey(entry), entryKeyLength(entry));
  if (listening & OBSERVED) observe(db, entry, otherType, isOfElements);
  if (listening & VERSIONS) slotVersionsTouch(entryKey(entry), entryKeyLength(entry));
}

// @ts-ignore: decorator
@inline
function observe(db: u32, entry: u32, otherType: u32, isOfElements: bool): void {
  const key = entryKey(entry);
  const length = entryKeyLength(entry);
  const type = entryType(entry);
  if (mayBeObserved(key, length, type, otherType)) {
    observedChange(db, key, length, type, otherType, isOfElements);
  }
}

/** Notes that a key is deleted that is not in memory. */
export function touchedKey(db: u32, key: u32, length: u32): void {
  dirty++;
  if (listening & KEYS) changeLogKey(db, key, length);
  if (listening & OBSERVED) observedRemoval(db, key, length);
  if (listening & VERSIONS) slotVersionsTouch(key, length);
}
