/** Helpers that the hash commands share. */

import { FIELD_ABSENT, FIELD_EXPIRED, FIELD_FOUND } from "../../../core/mod.ts";
import {
  allOrNone,
  allOrNoneIfScarce,
} from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import { type FieldList, indexesOf } from "./_field_list.ts";
import { type ElementKind, FIELDS } from "./_kinds.ts";

export { FIELD_ABSENT, FIELD_EXPIRED, FIELD_FOUND };
/** It was past its time, and the hash has gone with it. */
export const HASH_GONE = 2;

/**
 * Looks the field at an argument up in a hash (0: none): FIELD_FOUND,
 * FIELD_ABSENT or HASH_GONE. A field past its time is removed.
 */
export function findField(call: Call, entry: number, index: number): number {
  if (entry === 0) return FIELD_ABSENT;
  const ptr = call.argPtr(index);
  const length = call.argLength(index);
  const found = call.x.hashFind(entry, ptr, length);
  if (found !== FIELD_EXPIRED) return found;
  return call.keyspace.expireField(call.db, entry, ptr, length)
    ? HASH_GONE
    : FIELD_ABSENT;
}

/**
 * Removes those of the fields named that are past their time, so that whoever
 * changes them meets none. Returns the hash, 0 if it has gone with them.
 */
export function expireNamed(
  call: Call,
  entry: number,
  fields: FieldList,
): number {
  const { db, keyspace, x } = call;
  if (entry === 0 || !x.hashDueField(entry) || !keyspace.mayExpire(entry)) {
    return entry;
  }
  let isAnyDropped = false;
  for (const index of indexesOf(fields)) {
    const ptr = call.argPtr(index);
    const length = call.argLength(index);
    if (x.hashFind(entry, ptr, length) !== FIELD_EXPIRED) continue;
    keyspace.dropField(db, entry, ptr, length);
    isAnyDropped = true;
  }
  return isAnyDropped && keyspace.afterDrop(db, entry) ? 0 : entry;
}

/**
 * Changes fields of a hash (0: a new one), all of them or, when memory runs out,
 * none: `change` returns a negative number then, and OutOfMemory is thrown.
 */
export function changeFields(
  call: Call,
  entry: number,
  change: () => number,
): number {
  return allOrNoneIfScarce(call, change, call.x.hashPackedBytes(entry));
}

/**
 * The same for taking fields out, which needs memory only where it is noted how
 * to undo it.
 */
export function takeFields(call: Call, take: () => number): number {
  return call.x.undoIsOpen() === 0 ? take() : allOrNone(call, take);
}

/** Tells of a change of fields of the hash at argument 1, which may be new. */
export function notifyHash(
  call: Call,
  isNew: boolean,
  event: string,
  fields: FieldList,
): void {
  if (isNew) call.notify("new", "new", 1);
  notifyFields(
    call,
    FIELDS,
    event,
    call.keyspace.wantsFields ? indexesOf(fields) : [],
  );
}

/** Tells of a change of fields, which these arguments name. */
export function notifyFields(
  call: Call,
  { eventClass }: ElementKind,
  event: string,
  indexes: Iterable<number>,
): void {
  const fields = call.keyspace.wantsFields
    ? Array.from(indexes, (index) => call.argText(index))
    : undefined;
  call.notify(eventClass, event, 1, fields);
}

/** Those of the fields named that are there, each once; none if nobody wants to know. */
export function presentFields(
  call: Call,
  entry: number,
  fields: FieldList,
): number[] {
  if (!call.keyspace.wantsFields) return [];
  const byName = new Map<string, number>();
  for (const index of indexesOf(fields)) {
    const length = call.argLength(index);
    const found = call.x.hashFind(entry, call.argPtr(index), length);
    const name = call.argText(index);
    if (found !== FIELD_ABSENT && !byName.has(name)) byName.set(name, index);
  }
  return [...byName.values()];
}

/** Deletes the hash, or set, at argument 1 if it is empty now, and tells of it. */
export function deleteIfEmpty(call: Call, entry: number): void {
  const { x } = call;
  if (x.hashCount(entry) !== 0) return;
  // The fields have been counted as changes, and the key is not one more.
  call.keyspace.need(x.dropEntry(call.db, entry));
  call.notify("generic", "del", 1);
}
