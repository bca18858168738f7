/**
 * The log of observed keys: names of keys that may have changed, for the key
 * observers whose subscriptions match them (docs/internals/decisions/0060). The host
 * reads the log and looks each key up, so order and repetition do not matter.
 *
 *   record: u32 subscription ID, u32 key length, key bytes, padded to 4 bytes
 *
 * Records that are read while an undo log is open stay in the log, and a rollback
 * makes them unread again. A change of a whole database needs no memory: it sets
 * `Subscription.reset`, and so does a record that cannot be written.
 *
 * A complete rollback sets the flag OBSERVED_UNDONE in the IDs of its records.
 */
import {
  bufferData,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../base/buffer";
import { bytesCompare } from "../base/bytes";
import {
  firstPrefixOf,
  prefixAt,
  prefixesCount,
  Subscription,
} from "./subscriptions";
import { undoOpen } from "./undo";

export const RESET_NONE: u32 = 0;
/** The database was emptied, and the log names every key that it has had since. */
export const RESET_EMPTIED: u32 = 1;
/** Any key of the database may have changed. */
export const RESET_RESCAN: u32 = 2;

export const OBSERVED_HEAD_BYTES: u32 = 8;
/** The change was rolled back, so the key is as it was before. */
export const OBSERVED_UNDONE: u32 = 1 << 30;
const NO_OFFSET: u32 = u32.MAX_VALUE;
/** The most bytes that changes may add to the log between two drains. */
const LOG_BYTES_MAX: u32 = 64 << 20;

let log: u32 = 0;
/** Offset of the first unread record. */
let readAt: u32 = 0;
/** Offset of the first record of a change in the open undo log. */
let tentativeAt: u32 = NO_OFFSET;
/** Bytes that have been trimmed. With an offset added, a position that is never reused. */
let trimmedBytes: i64 = 0;
/** Whether any subscription has `wasReset` set. */
let wasAnyReset: bool = false;

export function observedInit(): bool {
  log = bufferNew();
  return log != 0;
}

// --------------------------------------------------------------------- writing

function recordBytes(keyLength: u32): u32 {
  return OBSERVED_HEAD_BYTES + (keyLength + 3 & ~3);
}

/** Whether the subscription's last record is unread and names this key. */
function isRepeated(subscription: Subscription, key: u32, length: u32): bool {
  const offset = subscription.lastPosition - trimmedBytes;
  if (offset < <i64>readAt) return false;
  const record = bufferData(log) + <u32>offset;
  const name = record + OBSERVED_HEAD_BYTES;
  return load<u32>(record) == subscription.id && bytesCompare(name, load<u32>(record, 4), key, length) == 0;
}

/** Logs a key for a subscription, without filtering; false when out of memory. */
export function observedAppend(address: u32, key: u32, length: u32): bool {
  const subscription = changetype<Subscription>(address);
  if (isRepeated(subscription, key, length)) return true;
  const bytes = recordBytes(length);
  if (!bufferReserve(log, bytes)) return false;
  subscription.lastPosition = trimmedBytes + <i64>bufferLength(log);
  const record = bufferTake(log, bytes);
  store<u32>(record, subscription.id);
  store<u32>(record, length, 4);
  memory.copy(record + OBSERVED_HEAD_BYTES, key, length);
  return true;
}

function reset(subscription: Subscription, kind: u32): void {
  subscription.reset = kind;
  subscription.wasReset = true;
  wasAnyReset = true;
}

function note(subscription: Subscription, key: u32, length: u32): void {
  if (undoOpen && tentativeAt == NO_OFFSET) tentativeAt = bufferLength(log);
  const isLogged = bufferLength(log) - readAt < LOG_BYTES_MAX &&
    observedAppend(changetype<u32>(subscription), key, length);
  if (!isLogged) reset(subscription, RESET_RESCAN);
}

/** Notes a change of a key that has one of these types before it, and the other after it. */
export function observedChange(
  db: u32,
  key: u32,
  length: u32,
  type: u32,
  otherType: u32,
): void {
  let prefix = firstPrefixOf(db, key, length);
  while (prefix) {
    const subscription = prefix.subscription;
    if (subscription.observes(type) || subscription.observes(otherType)) {
      note(subscription, key, length);
    }
    prefix = prefix.parent;
  }
}

/** Notes a change to the elements of a key, except for the subscriptions that skip those. */
export function observedElements(db: u32, key: u32, length: u32, type: u32): void {
  let prefix = firstPrefixOf(db, key, length);
  while (prefix) {
    const subscription = prefix.subscription;
    if (!subscription.skipsElements && subscription.observes(type)) note(subscription, key, length);
    prefix = prefix.parent;
  }
}

/** Notes the removal of a key whose type is not known. */
export function observedRemoval(db: u32, key: u32, length: u32): void {
  let prefix = firstPrefixOf(db, key, length);
  while (prefix) {
    note(prefix.subscription, key, length);
    prefix = prefix.parent;
  }
}

/** Notes a change of a whole database; `kind` is RESET_EMPTIED or RESET_RESCAN. */
export function observedReset(db: u32, kind: u32): void {
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    const subscription = prefixAt(i).subscription;
    if (subscription.db == db) reset(subscription, kind);
  }
}

/** A new subscription needs a scan, and another if earlier changes are rolled back. */
export function observedBegin(address: u32): void {
  reset(changetype<Subscription>(address), RESET_RESCAN);
}

/** The undo log has ended: its changes stay, or all of them have been rolled back. */
export function observedSettle(isUndone: bool): void {
  for (let at = tentativeAt; isUndone && at < bufferLength(log);) {
    const record = bufferData(log) + at;
    store<u32>(record, load<u32>(record) | OBSERVED_UNDONE);
    at += recordBytes(load<u32>(record, 4));
  }
  tentativeAt = NO_OFFSET;
}

/** After a rollback: everything that was reported since the last trim is reported again. */
export function observedRewind(): void {
  readAt = 0;
  if (!wasAnyReset) return;
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    const subscription = prefixAt(i).subscription;
    if (subscription.wasReset) subscription.reset = RESET_RESCAN;
  }
}

// --------------------------------------------------------------------- reading

/** Whether the host has anything to read or to trim. */
export function observedPending(): bool {
  return bufferLength(log) != 0 || wasAnyReset;
}

/** Whether `observedTakeReset` may have something for any subscription. */
export function observedHasResets(): bool {
  return wasAnyReset;
}

/** The subscription's RESET_*, which is cleared. */
export function observedTakeReset(address: u32): u32 {
  const subscription = changetype<Subscription>(address);
  const kind = subscription.reset;
  subscription.reset = RESET_NONE;
  return kind;
}

/** Address of the next unread record, valid until a key changes; 0 if there is none. */
export function observedNext(): u32 {
  if (readAt == bufferLength(log)) return 0;
  const record = bufferData(log) + readAt;
  readAt += recordBytes(load<u32>(record, 4));
  return record;
}

/** Whether the record that was read last may still be rolled back. */
export function observedIsTentative(): bool {
  return readAt > tentativeAt;
}

/** Empties the log, unless a rollback may need it. The resets must have been taken. */
export function observedTrim(): void {
  readAt = bufferLength(log);
  if (undoOpen) return;
  trimmedBytes += <i64>readAt;
  readAt = 0;
  tentativeAt = NO_OFFSET;
  bufferReset(log);
  if (!wasAnyReset) return;
  wasAnyReset = false;
  for (let i: u32 = 0; i < prefixesCount(); i++) {
    const subscription = prefixAt(i).subscription;
    if (INVARIANTS) if (subscription.reset != RESET_NONE) unreachable();
    subscription.wasReset = false;
  }
}
