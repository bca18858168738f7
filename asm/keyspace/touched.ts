/**
 * The log of touched keys: while somebody listens (WATCH, client tracking,
 * blocked clients), every primitive that changes a key notes it here, and the
 * host drains the log after each command. So no command handler has to say
 * which keys it modified. The same calls feed the key observers (observed.ts).
 *
 *   record: u32 database, u32 key length, key bytes, padded to 4 bytes
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../base/buffer";
import { pagingIsOn } from "../paged/value";
import { touchChanged } from "./clock";
import { markChanged } from "./cold";
import { entryKey, entryKeyLength, entryType, newMarks } from "./entry";
import { observedChange, observedElements, observedRemoval } from "./observed";
import { pagingNote } from "./paging_queue";
import { mayBeObserved } from "./subscriptions";

/** Bits of `listening`: this log, and that of the key observers. */
const TOUCHED: u32 = 1;
const OBSERVED: u32 = 2;

let log: u32 = 0;
/** The logs that are kept. One word, so that a write tests for both with one branch. */
let listening: u32 = 0;
let lost: bool = false;
/** Changes since start, as Redis's `server.dirty`. */
export let dirty: f64 = 0;

export function touchedInit(): bool {
  log = bufferNew();
  return log != 0;
}

export function touchedListen(value: bool): void {
  listening = value ? listening | TOUCHED : listening & ~TOUCHED;
}

export function touchedObserve(value: bool): void {
  listening = value ? listening | OBSERVED : listening & ~OBSERVED;
}

/** Stops both logs; returns the argument for `touchedResume`. */
export function touchedSuspend(): u32 {
  const before = listening;
  listening = 0;
  return before;
}

export function touchedResume(before: u32): void {
  listening = before;
}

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
  if (listening & OBSERVED) observe(db, entry, entryType(entry));
}

/** Notes a change that concerns only the store and the order of eviction. */
// @ts-ignore: decorator
@inline
export function changed(db: u32, entry: u32): void {
  touchChanged(entry);
  if (pagingIsOn) changedAbovePool(db, entry);
}

function changedAbovePool(db: u32, entry: u32): void {
  if (newMarks != 0) markChanged(entry, entry);
  pagingNote(db, entry);
}

/** Notes a change that WATCH does not see, such as one to a stream's consumer groups. */
export function entryChanged(db: u32, entry: u32): void {
  changed(db, entry);
  touchedForObservers(db, entry);
}

function noteElements(db: u32, entry: u32): void {
  const key = entryKey(entry);
  const length = entryKeyLength(entry);
  const type = entryType(entry);
  if (listening & TOUCHED) noteKey(db, key, length);
  if (listening & OBSERVED && mayBeObserved(key, length, type, type)) observedElements(db, key, length, type);
}

function noteBefore(db: u32, entry: u32, type: u32): void {
  note(db, entry, type);
}

function noteOver(db: u32, entry: u32, old: u32): void {
  note(db, entry, entryType(old));
}

// @ts-ignore: decorator
@inline
function note(db: u32, entry: u32, otherType: u32): void {
  if (listening & TOUCHED) noteKey(db, entryKey(entry), entryKeyLength(entry));
  if (listening & OBSERVED) observe(db, entry, otherType);
}

// @ts-ignore: decorator
@inline
function observe(db: u32, entry: u32, otherType: u32): void {
  const key = entryKey(entry);
  const length = entryKeyLength(entry);
  const type = entryType(entry);
  if (mayBeObserved(key, length, type, otherType)) {
    observedChange(db, key, length, type, otherType);
  }
}

/** Notes that a key is deleted that is not in memory. */
export function touchedKey(db: u32, key: u32, length: u32): void {
  dirty++;
  if (listening & TOUCHED) noteKey(db, key, length);
  if (listening & OBSERVED) observedRemoval(db, key, length);
}

function noteKey(db: u32, key: u32, length: u32): void {
  const bytes = 8 + (length + 3 & ~3);
  if (!bufferReserve(log, bytes)) {
    // Listeners must assume that anything changed.
    lost = true;
    return;
  }
  const at = bufferTake(log, bytes);
  store<u32>(at, db);
  store<u32>(at, length, 4);
  memory.copy(at + 8, key, length);
}

export function touchedData(): u32 {
  return bufferData(log);
}

export function touchedLength(): u32 {
  return bufferLength(log);
}

/** True once a note was lost for lack of memory; cleared by the reset. */
export function touchedLost(): bool {
  return lost;
}

export function touchedReset(): void {
  bufferReset(log);
  lost = false;
}
