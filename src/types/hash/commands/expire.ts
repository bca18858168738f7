/** Setting and removing the time a field of a hash expires. */

import {
  EXPIRE_DELETED,
  EXPIRE_DONE,
  EXPIRE_IF_ANY,
  EXPIRE_IF_LATER,
  EXPIRE_IF_NONE,
  EXPIRE_IF_SOONER,
  EXPIRE_OUT_OF_MEMORY,
  TYPE_HASH,
} from "../../../core/mod.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import { allOrNoneIfScarce } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  token,
  unixTime,
} from "../../../framework/spec.ts";
import {
  type ConditionedFields,
  readConditionedFields,
} from "./_conditioned_fields.ts";
import {
  type FieldList,
  FIELDS_ARGUMENT,
  indexesOf,
  noElement,
  readFieldList,
  replyNoFields,
} from "./_field_list.ts";
import { readFieldTime } from "./_field_time.ts";
import { deleteIfEmpty, expireNamed, notifyFields } from "./_fields.ts";
import { kindOf } from "./_kinds.ts";
import { isLasting, replyLasting } from "./_lasting.ts";

/** On the expiry that a field or member has. */
export const CONDITION = oneOf("condition", [
  token("nx", "NX"),
  token("xx", "XX"),
  token("gt", "GT"),
  token("lt", "LT"),
], OPTIONAL);

/** `HEXPIRE` */
export const hexpire: CommandSpec = {
  name: "hexpire",
  summary: "Set expiry for hash field using relative time to expire (seconds)",
  since: "7.4.0",
  group: "hash",
  complexity: "O(N) where N is the number of specified fields",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["hash"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("seconds"), CONDITION, FIELDS_ARGUMENT],
  handler: hexpireHandler,
};

/** `HPEXPIRE` */
export const hpexpire: CommandSpec = {
  name: "hpexpire",
  summary:
    "Set expiry for hash field using relative time to expire (milliseconds)",
  since: "7.4.0",
  group: "hash",
  complexity: "O(N) where N is the number of specified fields",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["hash"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("milliseconds"), CONDITION, FIELDS_ARGUMENT],
  handler: hpexpireHandler,
};

/** `HEXPIREAT` */
export const hexpireat: CommandSpec = {
  name: "hexpireat",
  summary:
    "Set expiry for hash field using an absolute Unix timestamp (seconds)",
  since: "7.4.0",
  group: "hash",
  complexity: "O(N) where N is the number of specified fields",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["hash"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    unixTime("unix-time-seconds"),
    CONDITION,
    FIELDS_ARGUMENT,
  ],
  handler: hexpireatHandler,
};

/** `HPEXPIREAT` */
export const hpexpireat: CommandSpec = {
  name: "hpexpireat",
  summary:
    "Set expiry for hash field using an absolute Unix timestamp (milliseconds)",
  since: "7.4.0",
  group: "hash",
  complexity: "O(N) where N is the number of specified fields",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["hash"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    unixTime("unix-time-milliseconds"),
    CONDITION,
    FIELDS_ARGUMENT,
  ],
  traits: { inStream: { expiryAt: 2 } },
  handler: hpexpireatHandler,
};

/** `HPERSIST` */
export const hpersist: CommandSpec = {
  name: "hpersist",
  summary: "Removes the expiration time for each specified field",
  since: "7.4.0",
  group: "hash",
  complexity: "O(N) where N is the number of specified fields",
  arity: -5,
  flags: ["write", "fast"],
  acl: ["hash"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), FIELDS_ARGUMENT],
  handler: hpersistHandler,
};

/** Conditions, as the core's `hashExpireField` takes them. */
const CONDITIONS: Readonly<Record<string, number>> = {
  nx: EXPIRE_IF_NONE,
  xx: EXPIRE_IF_ANY,
  gt: EXPIRE_IF_LATER,
  lt: EXPIRE_IF_SOONER,
};

/** Request of `hexpireGeneric`. */
interface Expiry extends ConditionedFields {
  readonly whenMs: number;
  /** Bits of CONDITIONS. */
  readonly conditions: number;
}

/** `HEXPIRE` and `SEXPIRE` */
export function hexpireHandler(call: Call): void {
  hexpireGeneric(call, call.nowMs, 1000);
}

/** `HPEXPIRE` and `SPEXPIRE` */
export function hpexpireHandler(call: Call): void {
  hexpireGeneric(call, call.nowMs, 1);
}

/** `HEXPIREAT` and `SEXPIREAT` */
export function hexpireatHandler(call: Call): void {
  hexpireGeneric(call, 0, 1000);
}

/** `HPEXPIREAT` and `SPEXPIREAT` */
export function hpexpireatHandler(call: Call): void {
  hexpireGeneric(call, 0, 1);
}

function expiryOrReply(
  call: Call,
  baseMs: number,
  unitMs: number,
): Expiry | undefined {
  const whenMs = readFieldTime(call, 2, baseMs, unitMs);
  if (whenMs === undefined) return undefined;
  const request = readConditionedFields(
    call,
    kindOf(call).word === "members"
      ? "ERR Parameter `numMembers` should be greater than 0"
      : "ERR Parameter `numFields` should be greater than 0",
  );
  if (request === undefined) return undefined;
  const { condition, fields } = request;
  const conditions = condition === 0 ? 0 : CONDITIONS[call.argWord(condition)];
  return { fields, condition, whenMs, conditions };
}

/** HEXPIRE and its kind: argument 2 counts `unitMs` milliseconds each from `baseMs` on. */
function hexpireGeneric(call: Call, baseMs: number, unitMs: number): void {
  const { effects, events, type } = kindOf(call);
  const found = call.lookupWriteOf(1, type);
  if (found === WRONG) return;
  const expiry = expiryOrReply(call, baseMs, unitMs);
  if (expiry === undefined) return;
  const entry = allowExpiry(call, found, expiry.fields);
  if (entry === 0) return replyNoFields(call, expiry.fields);
  call.reply.array(expiry.fields.count);
  const updated: number[] = [];
  const deleted: number[] = [];
  allOrNoneIfScarce(call, () => {
    for (const index of indexesOf(expiry.fields)) {
      const result = expireField(call, entry, index, expiry);
      if (result === EXPIRE_OUT_OF_MEMORY) return -1;
      if (result === EXPIRE_DONE) updated.push(index);
      else if (result === EXPIRE_DELETED) deleted.push(index);
      call.reply.integer(result);
    }
    return 0;
  });
  for (const index of deleted) {
    call.rewrite([effects.remove, call.effectArg(1), call.effectArg(index)]);
  }
  if (updated.length > 0) propagate(call, expiry, updated);
  // The time is over for all fields or for none.
  if (updated.length > 0) notifyFields(call, events.expire, updated);
  if (deleted.length === 0) return;
  call.keyspace.stats.expiredFields += deleted.length;
  notifyFields(call, events.remove, deleted);
  deleteIfEmpty(call, entry);
}

/**
 * Prepares the hash, or set, for expiries of these fields; 0 if there is none, or none
 * of the members. A field past its time that is still there gets another, as in
 * Redis; a member does not. Throws OutOfMemory.
 */
function allowExpiry(call: Call, found: number, fields: FieldList): number {
  const { keyspace, x } = call;
  if (found === 0) return 0;
  if (kindOf(call).type === TYPE_HASH) {
    keyspace.need(x.hashAllowExpiry(found));
    return found;
  }
  const entry = expireNamed(call, found, fields);
  if (entry === 0 || !hasAny(call, entry, fields)) return 0;
  keyspace.need(x.setAllowExpiry(entry));
  return entry;
}

/** Whether a set has any of the members. */
function hasAny(call: Call, entry: number, fields: FieldList): boolean {
  for (const index of indexesOf(fields)) {
    const ptr = call.argPtr(index);
    if (call.x.setHas(entry, ptr, call.argLength(index))) return true;
  }
  return false;
}

function expireField(
  call: Call,
  entry: number,
  index: number,
  { whenMs, conditions }: Expiry,
): number {
  return call.x.hashExpireField(
    call.db,
    entry,
    call.argPtr(index),
    call.argLength(index),
    whenMs,
    conditions,
  );
}

/** The time goes out absolute, for the fields it was set for. */
function propagate(
  call: Call,
  { whenMs, condition }: Expiry,
  updated: readonly number[],
): void {
  if (!call.services.effects.isRecording) return;
  const words: EffectArgument[] = condition === 0
    ? []
    : [call.effectArg(condition)];
  const { effects, word } = kindOf(call);
  call.rewrite([
    effects.expire,
    call.effectArg(1),
    whenMs,
    ...words,
    word.toUpperCase(),
    updated.length,
    ...updated.map((index) => call.effectArg(index)),
  ]);
}

/** `HPERSIST` and `SPERSIST` */
export function hpersistHandler(call: Call): void {
  const { x } = call;
  const { events, type } = kindOf(call);
  const found = call.lookupWriteOf(1, type);
  if (found === WRONG) return;
  const fields = readFieldList(call, 2, noElement(call));
  if (fields === undefined) return;
  // Replicas take nothing for past its time, and would persist it.
  const entry = expireNamed(call, found, fields);
  if (entry === 0) return replyNoFields(call, fields);
  if (isLasting(call, entry)) return replyLasting(call, entry, fields);
  call.reply.array(fields.count);
  const changed: number[] = [];
  for (let index = fields.first; index < call.argc; index++) {
    const ptr = call.argPtr(index);
    const length = call.argLength(index);
    const result = x.hashPersistField(call.db, entry, ptr, length);
    if (result === EXPIRE_OUT_OF_MEMORY) call.keyspace.need(0);
    if (result === EXPIRE_DONE) changed.push(index);
    call.reply.integer(result);
  }
  if (changed.length === 0) return;
  call.addDirty(1);
  notifyFields(call, events.persist, changed);
}
