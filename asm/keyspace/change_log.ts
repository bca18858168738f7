/**
 * The change log (docs/internals/decisions/0060): the keys that have changed and their
 * keyspace events, in order, until the host has read them. Primitives record keys through
 * touched.ts; handlers and kernels record events with `changeLogEvent`.
 *
 *   record: | Change | key | name of the event | fields | padding to 4 bytes |
 *   field:  | u32 length | bytes |
 *
 * Each record is for one of three readers, which read at different times. So each reader
 * has a cursor, and the log ends behind the last record that some reader has not released.
 * A write never fails for the log: what a reader does about a missing record is said below.
 */
import { bufferData, bufferLength, bufferReserve, bufferReset, bufferSetLength, bufferTake } from "../base/buffer";
import { bytesCompare } from "../base/bytes";
import { isOfInterest } from "./interest";
import {
  firstPrefixOf,
  RESET_RESCAN,
  Subscription,
  subscriptionsRepeatResets,
  subscriptionsSettleResets,
  wasAnyReset,
} from "./subscriptions";
import { undoOpen } from "./undo";

/** WATCH, blocked clients and tracking read the changed keys of interest.ts. After a loss, they assume that all have changed. */
export const READER_KEYS: u32 = 0;
/** Key observers read the keys that match a subscription. A loss resets the subscription. */
export const READER_OBSERVERS: u32 = 1;
/** Keyspace notifications read the events. Whoever cannot record one must deliver it. */
export const READER_EVENTS: u32 = 2;
const READER_COUNT: u32 = 3;

/** The header of a record. */
@unmanaged
export class Change {
  /** The database; for the observers the ID of the subscription, which has one database. */
  owner: u32;
  keyLength: u32;
  fieldsLength: u32;
  nameLength: u8;
  /** The event's index in EVENT_CLASSES (src/keyspace/type_traits.ts). */
  eventClass: u8;
  /** Whether the change was rolled back, so that the key is as it was before. */
  isUndone: bool;
  reader: u8;
}

/** The offsets of a record's parts, for the host. The owner is first. */
export const CHANGE_KEY_LENGTH: u32 = <u32>offsetof<Change>("keyLength");
export const CHANGE_FIELDS_LENGTH: u32 = <u32>offsetof<Change>("fieldsLength");
export const CHANGE_NAME_LENGTH: u32 = <u32>offsetof<Change>("nameLength");
export const CHANGE_EVENT_CLASS: u32 = <u32>offsetof<Change>("eventClass");
export const CHANGE_IS_UNDONE: u32 = <u32>offsetof<Change>("isUndone");
export const CHANGE_KEY: u32 = <u32>offsetof<Change>();

/** The span of the log that holds a reader's records, as offsets. All are 0 if it has none. */
@unmanaged
export class Cursor {
  start: u32;
  /** The records from here on are unread. */
  readAt: u32;
  end: u32;
}

const NO_OFFSET: u32 = u32.MAX_VALUE;
/** Stands for the type of a key that is not in memory. */
const ANY_TYPE: u32 = u32.MAX_VALUE;
/** The most bytes that changes may add for the observers between two of their drains. */
const OBSERVED_BYTES_MAX: u32 = 64 << 20;

const log: u32 = <u32>memory.data(16, 8);
const cursors: u32 = <u32>memory.data(READER_COUNT * offsetof<Cursor>(), 4);
/** A bit for each reader that listens. It is one word, so that a write tests for all with one branch. */
export let listening: u32 = 0;
/** Whether a record for READER_KEYS has found no memory. */
let hasLostKeys: bool = false;
/** Bytes of the observers' records since their last drain. */
let observedBytes: u32 = 0;
/** The number of those records. */
export let observedCount: u32 = 0;
/** Bytes that the observers have released. With an offset added, a position that is never reused. */
let releasedBytes: i64 = 0;
/** The observers' records from this offset on are of changes in the open undo log. */
let tentativeAt: u32 = NO_OFFSET;

// @ts-ignore: decorator
@inline
function cursorOf(reader: u32): Cursor {
  return changetype<Cursor>(cursors + reader * <u32>offsetof<Cursor>());
}

// @ts-ignore: decorator
@inline
function changeAt(offset: u32): Change {
  return changetype<Change>(bufferData(log) + offset);
}

// @ts-ignore: decorator
@inline
function bytesOf(change: Change): u32 {
  return CHANGE_KEY + (change.keyLength + <u32>change.nameLength + change.fieldsLength + 3 & ~3);
}

/** Starts or stops recording for a reader. */
export function changeLogListen(reader: u32, isOn: bool): void {
  listening = listening & ~(1 << reader) | <u32>isOn << reader;
}

/** Replaces `listening`, to suspend all recording or to resume it. */
export function changeLogSetListening(bits: u32): void {
  listening = bits;
}

// --------------------------------------------------------------------- writing

/** Adds a record with `extraBytes` behind its key, for which the caller must account; null when out of memory. */
function append(reader: u32, owner: u32, key: u32, length: u32, extraBytes: u32): Change | null {
  const bytes = CHANGE_KEY + (length + extraBytes + 3 & ~3);
  if (!bufferReserve(log, bytes)) return null;
  const cursor = cursorOf(reader);
  if (cursor.end == 0) cursor.start = cursor.readAt = bufferLength(log);
  const record = bufferTake(log, bytes);
  cursor.end = bufferLength(log);
  v128.store(record, i32x4.splat(0));
  memory.copy(record + CHANGE_KEY, key, length);
  const change = changetype<Change>(record);
  change.reader = <u8>reader;
  change.owner = owner;
  change.keyLength = length;
  return change;
}

/** Records a changed key for READER_KEYS, if it may be of interest. */
export function changeLogKey(db: u32, key: u32, length: u32): void {
  if (isOfInterest(key, length) && !append(READER_KEYS, db, key, length, 0)) hasLostKeys = true;
}

/**
 * Records a keyspace event, and returns the address of the name's copy; 0 if nobody listens or
 * memory has run out. The caller writes `fieldsLength` bytes of fields behind the name, and
 * the name itself if `name` is 0.
 */
export function changeLogEvent(
  db: u32,
  key: u32,
  length: u32,
  eventClass: u32,
  name: u32,
  nameLength: u32,
  fieldsLength: u32,
): u32 {
  if ((listening & 1 << READER_EVENTS) == 0) return 0;
  const change = append(READER_EVENTS, db, key, length, nameLength + fieldsLength);
  if (!change) return 0;
  change.eventClass = <u8>eventClass;
  change.nameLength = <u8>nameLength;
  change.fieldsLength = fieldsLength;
  const copy = changetype<u32>(change) + CHANGE_KEY + length;
  if (name != 0) memory.copy(copy, name, nameLength);
  return copy;
}

/** Whether the subscription's last record is unread and names this key. */
function isRepeated(subscription: Subscription, key: u32, length: u32): bool {
  const offset = subscription.lastPosition - releasedBytes;
  if (offset < <i64>cursorOf(READER_OBSERVERS).readAt) return false;
  const last = changeAt(<u32>offset);
  return !last.isUndone && bytesCompare(changetype<u32>(last) + CHANGE_KEY, last.keyLength, key, length) == 0;
}

/** Records a key for a subscription, without filtering; false when out of memory. */
export function observedAppend(address: u32, key: u32, length: u32): bool {
  const subscription = changetype<Subscription>(address);
  if (isRepeated(subscription, key, length)) return true;
  const offset = bufferLength(log);
  if (!append(READER_OBSERVERS, subscription.id, key, length, 0)) return false;
  subscription.lastPosition = releasedBytes + <i64>offset;
  observedBytes += bufferLength(log) - offset;
  observedCount++;
  return true;
}

/**
 * Records a changed key for the subscriptions that match it. It had one of the two types before
 * the change and the other after it. Some subscriptions skip a change to elements alone.
 */
export function observedChange(db: u32, key: u32, length: u32, type: u32, otherType: u32, isOfElements: bool): void {
  let prefix = firstPrefixOf(db, key, length);
  while (prefix) {
    const subscription = prefix.subscription;
    prefix = prefix.parent;
    if (isOfElements && subscription.skipsElements) continue;
    if (type != ANY_TYPE && !subscription.observes(type) && !subscription.observes(otherType)) continue;
    if (undoOpen && tentativeAt == NO_OFFSET) tentativeAt = cursorOf(READER_OBSERVERS).end;
    const isLogged = observedBytes < OBSERVED_BYTES_MAX && observedAppend(changetype<u32>(subscription), key, length);
    if (!isLogged) subscription.requestReset(RESET_RESCAN);
  }
}

/** Records the removal of a key whose type is not known. */
export function observedRemoval(db: u32, key: u32, length: u32): void {
  observedChange(db, key, length, ANY_TYPE, ANY_TYPE, false);
}

// -------------------------------------------------------------------- rollback

/** The undo log has ended, so none of the records can be rolled back any more. */
export function changeLogCommit(): void {
  tentativeAt = NO_OFFSET;
}

/**
 * The undo log has been rolled back, completely or to a mark. The observers may have seen
 * the changes, so all that they have not released becomes unread again.
 */
export function changeLogRollback(isComplete: bool): void {
  const cursor = cursorOf(READER_OBSERVERS);
  cursor.readAt = cursor.start;
  subscriptionsRepeatResets();
  if (!isComplete) return;
  for (let at = tentativeAt; at < cursor.end; at += bytesOf(changeAt(at))) changeAt(at).isUndone = true;
  changeLogCommit();
}

// --------------------------------------------------------------------- reading

/** The address of a reader's next unread record, valid until something is recorded; 0 if there is none. */
export function changeLogNext(reader: u32): u32 {
  const cursor = cursorOf(reader);
  while (cursor.readAt != cursor.end) {
    const change = changeAt(cursor.readAt);
    cursor.readAt += bytesOf(change);
    if (<u32>change.reader == reader) return changetype<u32>(change);
  }
  return 0;
}

/** Whether a reader has anything to read, to release or to make up for. */
export function changeLogIsPending(reader: u32): bool {
  return cursorOf(reader).end != 0 || (reader == READER_OBSERVERS ? wasAnyReset : reader == READER_KEYS && hasLostKeys);
}

/** `changeLogIsPending` for READER_KEYS. */
// @ts-ignore: decorator
@inline
export function hasChangedKeys(): bool {
  return cursorOf(READER_KEYS).end != 0 || hasLostKeys;
}

export function changeLogHasLostKeys(): bool {
  return hasLostKeys;
}

/** Whether the observers' record that was read last may still be rolled back. */
export function observedIsTentative(): bool {
  return cursorOf(READER_OBSERVERS).readAt > tentativeAt;
}

/**
 * Drops a reader's records, read or not. The observers must have taken their resets, and their
 * records stay while a rollback may need them.
 */
export function changeLogRelease(reader: u32): void {
  const cursor = cursorOf(reader);
  if (reader == READER_KEYS) hasLostKeys = false;
  else if (reader == READER_OBSERVERS) {
    cursor.readAt = cursor.end;
    observedBytes = observedCount = 0;
    if (undoOpen) return;
    releasedBytes += <i64>cursor.end;
    tentativeAt = NO_OFFSET;
    subscriptionsSettleResets();
  }
  cursor.start = cursor.readAt = cursor.end = 0;
  const end = max(cursorOf(READER_KEYS).end, max(cursorOf(READER_OBSERVERS).end, cursorOf(READER_EVENTS).end));
  if (end == 0) bufferReset(log);
  else bufferSetLength(log, end);
}
