/** Reading fields of hashes that are deleted by it, or expire at another time. */

import {
  EXPIRE_DONE,
  EXPIRE_OUT_OF_MEMORY,
  TYPE_HASH,
} from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { type CommandSpec, key, keyAt } from "../../../framework/spec.ts";
import { expiryArgument } from "../../_arguments.ts";
import { type FieldList, readFieldList } from "./_field_list.ts";
import {
  expiryChoice,
  type FieldOptionRules,
  readFieldOptions,
} from "./_field_options.ts";
import {
  changeFields,
  deleteIfEmpty,
  expireNamed,
  FIELD_EXPIRED,
  FIELD_FOUND,
  notifyFields,
  presentFields,
  takeFields,
} from "./_fields.ts";
import { TimedFields } from "./_timed_fields.ts";
import { FIELDS } from "./_kinds.ts";

/** `HGETDEL` */
export const hgetdel: CommandSpec = {
  name: "hgetdel",
  summary: "Reads hash fields and removes them.",
  since: "8.0.0",
  group: "hash",
  complexity: "O(N) for N fields given",
  arity: -5,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [key("key"), FIELDS.argument],
  handler: hgetdelHandler,
};

/** `HGETEX` */
export const hgetex: CommandSpec = {
  name: "hgetex",
  summary: "Reads hash fields, and can set or clear their TTLs.",
  since: "8.0.0",
  group: "hash",
  complexity: "O(log N) per field, for N fields with a TTL",
  arity: -5,
  flags: ["write", "fast"],
  keys: [{
    ...keyAt(1, "RW", "access", "update"),
    notes: "Changing a TTL is a write.",
  }],
  arguments: [key("key"), expiryArgument("persist"), FIELDS.argument],
  handler: hgetexHandler,
};

const HGETEX_RULES: FieldOptionRules = {
  kind: FIELDS,
  choices: [expiryChoice("persist")],
  step: 1,
};

function replyNoValues(call: Call, { count }: FieldList): void {
  call.reply.array(count);
  for (let i = 0; i < count; i++) call.reply.null();
}

function hgetdelHandler(call: Call): void {
  const { db, x } = call;
  const found = call.lookupWriteOf(1, TYPE_HASH);
  if (found === WRONG) return;
  const fields = readFieldList(call, FIELDS);
  if (fields === undefined) return;
  const entry = expireNamed(call, found, fields);
  if (entry === 0) return replyNoValues(call, fields);
  call.reply.array(fields.count);
  const present = presentFields(call, entry, fields);
  const taken = takeFields(
    call,
    () => x.hashGetDelete(db, entry, fields.first, fields.count),
  );
  if (taken === 0) return;
  if (call.services.effects.isRecording) {
    const names = call.effectArgs(fields.first, fields.count);
    call.rewrite(["HDEL", call.effectArg(1), ...names]);
  }
  notifyFields(call, FIELDS, "hdel", present);
  deleteIfEmpty(call, entry);
}

function hgetexHandler(call: Call): void {
  const found = call.lookupWriteOf(1, TYPE_HASH);
  if (found === WRONG) return;
  const options = readFieldOptions(call, HGETEX_RULES);
  if (options === undefined) return;
  const { fields, whenMs, words } = options;
  const entry = expireNamed(call, found, fields);
  if (entry === 0) return replyNoValues(call, fields);
  call.reply.array(fields.count);
  if (whenMs !== undefined) getAndExpire(call, entry, fields, whenMs);
  else if (words.has("persist")) getAndPersist(call, entry, fields);
  else replyValues(call, entry, fields, () => true);
}

/**
 * Replies with the values, and does something with each field that is there.
 * Returns a negative number as soon as `then` returns false.
 */
function replyValues(
  call: Call,
  entry: number,
  { first, count }: FieldList,
  then: (index: number) => boolean,
): number {
  for (let index = first; index < first + count; index++) {
    const ptr = call.argPtr(index);
    const found = call.x.hashGetReply(entry, ptr, call.argLength(index));
    if (found === FIELD_EXPIRED) call.reply.null();
    if (found === FIELD_FOUND && !then(index)) return -1;
  }
  return 0;
}

function getAndExpire(
  call: Call,
  entry: number,
  fields: FieldList,
  whenMs: number,
): void {
  const timed = new TimedFields(call, FIELDS, whenMs);
  changeFields(call, entry, () => {
    if (!call.x.hashAllowExpiry(entry)) return -1;
    return replyValues(call, entry, fields, (index) => timed.add(entry, index));
  });
  const { isRecording } = call.services.effects;
  if (isRecording && !timed.isOver && timed.indexes.length > 0) {
    const names = timed.indexes.map((index) => call.effectArg(index));
    const key = call.effectArg(1);
    call.rewrite(["HPEXPIREAT", key, whenMs, "FIELDS", names.length, ...names]);
  }
  timed.finish(entry);
}

function getAndPersist(call: Call, entry: number, fields: FieldList): void {
  const { db, x } = call;
  const indexes: number[] = [];
  changeFields(call, entry, () =>
    replyValues(call, entry, fields, (index) => {
      const ptr = call.argPtr(index);
      const length = call.argLength(index);
      const result = x.hashPersistField(db, entry, ptr, length);
      if (result === EXPIRE_DONE) indexes.push(index);
      return result !== EXPIRE_OUT_OF_MEMORY;
    }));
  if (indexes.length === 0) return;
  call.addDirty(1);
  const names = indexes.map((index) => call.effectArg(index));
  call.rewrite([
    "HPERSIST",
    call.effectArg(1),
    "FIELDS",
    names.length,
    ...names,
  ]);
  notifyFields(call, FIELDS, "hpersist", indexes);
}
