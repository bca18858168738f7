/** Setting and removing the time a field of a hash or a member of a set expires. */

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
  type ArgumentSpec,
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
  indexesOf,
  readFieldList,
  replyNoFields,
} from "./_field_list.ts";
import { readFieldTime } from "./_field_time.ts";
import { deleteIfEmpty, expireNamed, notifyFields } from "./_fields.ts";
import type { ElementKind } from "./_kinds.ts";
import { isLasting, replyLasting } from "./_lasting.ts";

/** On the expiry that a field or member has. */
const CONDITION = oneOf("condition", [
  token("nx", "NX"),
  token("xx", "XX"),
  token("gt", "GT"),
  token("lt", "LT"),
], OPTIONAL);

/** `HEXPIRE`, `HPEXPIRE`, `HEXPIREAT`, `HPEXPIREAT` and `HPERSIST`, or the same of sets. */
export function expireCommands(kind: ElementKind): CommandSpec[] {
  const { argument, eventClass: group, prefix, since, word } = kind;
  const common = {
    since,
    group,
    complexity: `O(log N) per ${word.slice(0, -1)}, for N ${word} with a TTL`,
    flags: ["write", "fast"],
    keys: [keyAt(1, "RW", "update")],
  } as const;
  const expiring = (time: ArgumentSpec, when: string) => ({
    ...common,
    summary: `Makes ${group} ${word} expire ${when}.`,
    arity: -6,
    arguments: [key("key"), time, CONDITION, argument],
  });
  return [{
    name: `${prefix}expire`,
    ...expiring(integer("seconds"), "after some seconds"),
    handler: (call) => expireElements(call, kind, call.nowMs, 1000),
  }, {
    name: `${prefix}pexpire`,
    ...expiring(integer("milliseconds"), "after some milliseconds"),
    handler: (call) => expireElements(call, kind, call.nowMs, 1),
  }, {
    name: `${prefix}expireat`,
    ...expiring(unixTime("unix-time-seconds"), "at a Unix time in seconds"),
    handler: (call) => expireElements(call, kind, 0, 1000),
  }, {
    name: `${prefix}pexpireat`,
    ...expiring(
      unixTime("unix-time-milliseconds"),
      "at a Unix time in milliseconds",
    ),
    traits: { inStream: { expiryAt: 2 } },
    handler: (call) => expireElements(call, kind, 0, 1),
  }, {
    ...common,
    name: `${prefix}persist`,
    summary: `Clears the TTLs of ${group} ${word}.`,
    arity: -5,
    arguments: [key("key"), argument],
    handler: (call) => persistElements(call, kind),
  }];
}

/** Conditions, as the core's `hashExpireField` takes them. */
const CONDITIONS: Readonly<Record<string, number>> = {
  nx: EXPIRE_IF_NONE,
  xx: EXPIRE_IF_ANY,
  gt: EXPIRE_IF_LATER,
  lt: EXPIRE_IF_SOONER,
};

/** Request of `expireElements`. */
interface Expiry extends ConditionedFields {
  readonly whenMs: number;
  /** Bits of CONDITIONS. */
  readonly conditions: number;
}

function expiryOrReply(
  call: Call,
  kind: ElementKind,
  baseMs: number,
  unitMs: number,
): Expiry | undefined {
  const whenMs = readFieldTime(call, 2, baseMs, unitMs);
  if (whenMs === undefined) return undefined;
  const request = readConditionedFields(call, kind);
  if (request === undefined) return undefined;
  const { condition, fields } = request;
  const conditions = condition === 0 ? 0 : CONDITIONS[call.argWord(condition)];
  return { fields, condition, whenMs, conditions };
}

/** HEXPIRE, SEXPIRE and their variants. Argument 2 counts units of `unitMs` from `baseMs` on. */
function expireElements(
  call: Call,
  kind: ElementKind,
  baseMs: number,
  unitMs: number,
): void {
  const { effects, events, type } = kind;
  const found = call.lookupWriteOf(1, type);
  if (found === WRONG) return;
  const expiry = expiryOrReply(call, kind, baseMs, unitMs);
  if (expiry === undefined) return;
  const entry = allowExpiry(call, kind, found, expiry.fields);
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
  if (updated.length > 0) propagate(call, kind, expiry, updated);
  // The time is over for all fields or for none.
  if (updated.length > 0) notifyFields(call, kind, events.expire, updated);
  if (deleted.length === 0) return;
  call.keyspace.stats.expiredFields += deleted.length;
  notifyFields(call, kind, events.remove, deleted);
  deleteIfEmpty(call, entry);
}

/**
 * Prepares the hash, or set, for expiries of these fields; 0 if there is none, or none
 * of the members. A field past its time that is still there gets another, as in
 * Redis; a member does not. Throws OutOfMemory.
 */
function allowExpiry(
  call: Call,
  kind: ElementKind,
  found: number,
  fields: FieldList,
): number {
  const { keyspace, x } = call;
  if (found === 0) return 0;
  if (kind.type === TYPE_HASH) {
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
  { effects, word }: ElementKind,
  { whenMs, condition }: Expiry,
  updated: readonly number[],
): void {
  if (!call.services.effects.isRecording) return;
  const words: EffectArgument[] = condition === 0
    ? []
    : [call.effectArg(condition)];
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
function persistElements(call: Call, kind: ElementKind): void {
  const { x } = call;
  const { events, type } = kind;
  const found = call.lookupWriteOf(1, type);
  if (found === WRONG) return;
  const fields = readFieldList(call, kind);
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
  notifyFields(call, kind, events.persist, changed);
}
