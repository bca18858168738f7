/**
 * The index of hashes by their fields' expiries, and of sets by their members'
 * (ENCODING_TABLE or paged), which count as hashes here: per database, a heap of
 * the hashes of which a field expires, by the time of the next one (expires.ts). It
 * is made when the first hash needs it.
 *
 * A hash may stand in it too early: unless its last expiring field is deleted, a field
 * that goes or expires later leaves it where it is. It never stands too late, but for a while where its
 * slot has to stay as it is (slot_states.ts) or its pages are unreadable. What comes up
 * too early is put right when its time comes (`fieldExpiresNext`). So undoing a change
 * needs only to see to it that the hash stands early enough again (UNDO_FIELD_EXPIRY).
 *
 * Hashes enter and leave it with their entries (`fieldExpiresArrive`,
 * `fieldExpiresLeave`), wherever these enter or leave a database.
 */
import { hashNextExpiry } from "../types/hash/mod";
import { expiryMs } from "./clock";
import { databaseExpires } from "./database";
import {
  entryEncoding,
  entryFieldPlace,
  entrySetFieldPlace,
  valuePtr,
} from "./entry";
import {
  expiresAddAt,
  expiresAt,
  expiresCount,
  expiresFields,
  expiresFieldsNew,
  expiresRelocateAt,
  expiresRemoveAt,
  expiresReserve,
  expiresUpdateAt,
  expiresWhenAt,
} from "./expires";
import { FEATURE_MEMBER_EXPIRY, featureNote, featureWasUsed } from "./features";
import { isStill, STILL_AT_ONCE, STILL_MS } from "./slot_states";
import { entryIsHash, isHashTag } from "../types/hash/tag";
import { entryIsSet, entryIsTimedSet, isTimedSetShape } from "../types/set/tag";

// @ts-ignore: decorator
@inline
function index(db: u32): u32 {
  return expiresFields(databaseExpires(db));
}

/** Hashes in the index. */
export function fieldExpiresCount(db: u32): u32 {
  const fields = index(db);
  return fields == 0 ? 0 : expiresCount(fields);
}

/** Makes room for one more hash; false when out of memory. */
export function fieldExpiresReserve(db: u32): bool {
  let fields = index(db);
  if (fields == 0) fields = expiresFieldsNew(databaseExpires(db));
  return fields != 0 && expiresReserve(fields);
}

/** Whether entries of this type may have a place in the index. */
// @ts-ignore: decorator
@inline
function hasPlace(entry: u32): bool {
  return entryIsHash(entry) || entryIsSet(entry);
}

/** When the next field or member of the entry expires; 0 for never, or if it has none that may. */
// @ts-ignore: decorator
@inline
export function fieldExpiresWhen(entry: u32): i64 {
  if (!entryIsHash(entry) && !entryIsTimedSet(entry)) return 0;
  return hashNextExpiry(entryEncoding(entry), valuePtr(entry));
}

/** `fieldExpiresWhen` of a value that is in no entry yet. */
export function valueFieldExpiry(type: u32, encoding: u32, value: u32): i64 {
  const mayExpire = isHashTag(type) || isTimedSetShape(type | encoding << 4);
  return mayExpire ? hashNextExpiry(encoding, value) : 0;
}

/** Whether a field or member of the entry is past its time. */
// @ts-ignore: decorator
@inline
export function fieldIsDue(entry: u32): bool {
  const whenMs = fieldExpiresWhen(entry);
  return whenMs != 0 && whenMs < expiryMs;
}

/** `fieldExpiresReserve` if the entry needs it. */
// @ts-ignore: decorator
@inline
export function fieldExpiresRoom(db: u32, entry: u32): bool {
  return fieldExpiresWhen(entry) == 0 || fieldExpiresReserve(db);
}

/** A field of the hash expires at this time; `fieldExpiresReserve` must have succeeded. */
export function fieldExpiresSchedule(db: u32, entry: u32, whenMs: i64): void {
  const fields = index(db);
  const place = entryFieldPlace(entry);
  if (entryIsSet(entry)) featureNote(FEATURE_MEMBER_EXPIRY);
  if (place == 0) expiresAddAt(fields, entry, whenMs);
  else if (whenMs < expiresWhenAt(fields, place - 1)) {
    expiresUpdateAt(fields, place - 1, entry, whenMs);
  }
}

/** An entry is in the database now; `fieldExpiresRoom` must have succeeded. */
// @ts-ignore: decorator
@inline
export function fieldExpiresArrive(db: u32, entry: u32): void {
  const whenMs = fieldExpiresWhen(entry);
  if (whenMs != 0) fieldExpiresSchedule(db, entry, whenMs);
}

/** An entry is in the database no longer. */
// @ts-ignore: decorator
@inline
export function fieldExpiresLeave(db: u32, entry: u32): void {
  if (hasPlace(entry)) leave(db, entry);
}

function leave(db: u32, entry: u32): void {
  const place = entryFieldPlace(entry);
  if (place == 0) return;
  expiresRemoveAt(index(db), place - 1);
  entrySetFieldPlace(entry, 0);
}

/** An entry has moved to another block, and taken its place along. */
export function fieldExpiresRelocate(db: u32, entry: u32): void {
  if (!hasPlace(entry)) return;
  const place = entryFieldPlace(entry);
  if (place != 0) expiresRelocateAt(index(db), place - 1, entry);
}

/** An entry that is in no database yet, but a copy of one that is. */
export function fieldExpiresForget(entry: u32): void {
  if (hasPlace(entry)) entrySetFieldPlace(entry, 0);
}

/** A set of which a member expires, 0 if there is none. O(hashes and sets that had one) at worst. */
export function memberExpiresAny(db: u32): u32 {
  if (!featureWasUsed(FEATURE_MEMBER_EXPIRY)) return 0;
  const count = fieldExpiresCount(db);
  for (let i: u32 = 0; i < count; i++) {
    const entry = expiresAt(index(db), i);
    if (entryIsSet(entry) && fieldExpiresWhen(entry) != 0) return entry;
  }
  return 0;
}

/** A hash or set of which a field expires, 0 if there is none. O(hashes that had one) at worst. */
export function fieldExpiresAny(db: u32): u32 {
  const count = fieldExpiresCount(db);
  for (let i: u32 = 0; i < count; i++) {
    const entry = expiresAt(index(db), i);
    if (fieldExpiresWhen(entry) != 0) return entry;
  }
  return 0;
}

/** A hash with a field past its time, 0 if there is none. Not while an undo log is open. */
export function fieldExpiresNext(db: u32): u32 {
  const fields = index(db);
  if (fields == 0) return 0;
  let passed: u32 = 0;
  while (expiresCount(fields) != 0 && passed < STILL_AT_ONCE) {
    if (expiresWhenAt(fields, 0) >= expiryMs) return 0;
    const entry = expiresAt(fields, 0);
    const whenMs = fieldExpiresWhen(entry);
    if (whenMs == 0) leave(db, entry);
    else if (whenMs >= expiryMs) expiresUpdateAt(fields, 0, entry, whenMs);
    else if (!isStill(entry)) return entry;
    else {
      passed++;
      expiresUpdateAt(fields, 0, entry, expiryMs + STILL_MS);
    }
  }
  return 0;
}

/** Skips the result of `fieldExpiresNext` for a while, so that other hashes get their turn. */
export function fieldExpiresPostpone(db: u32, entry: u32): void {
  expiresUpdateAt(index(db), entryFieldPlace(entry) - 1, entry, expiryMs + STILL_MS);
}
