/** Fields of hashes as numbers. */

import {
  HASH_ADD_NOT_AN_INTEGER,
  HASH_ADD_OVERFLOW,
  TYPE_HASH,
} from "../../../core/mod.ts";
import { longDoubleAt, needSum } from "../../../framework/long_double.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { ONE_FIELD } from "./_field_list.ts";
import { FIELD_FOUND, findField, HASH_GONE, notifyHash } from "./_fields.ts";

/** `HINCRBY` */
export const hincrby: CommandSpec = {
  name: "hincrby",
  summary: "Adds an integer to a hash field; a missing one counts as 0.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(1)",
  arity: 4,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("field"), integer("increment")],
  handler: hincrbyHandler,
};

/** `HINCRBYFLOAT` */
export const hincrbyfloat: CommandSpec = {
  ...hincrby,
  name: "hincrbyfloat",
  summary:
    "Adds a floating-point number to a hash field; a missing one counts as 0.",
  since: "2.6.0",
  arguments: [key("key"), string("field"), double("increment")],
  handler: hincrbyfloatHandler,
};

function hincrbyHandler(call: Call): void {
  const { x } = call;
  const increment = call.needInteger(3);
  if (increment === undefined) return;
  const old = call.lookupWriteOf(1, TYPE_HASH);
  if (old === WRONG) return;
  const entry = findField(call, old, 2) === HASH_GONE ? 0 : old;
  const result = x.hashAdd(
    call.db,
    call.argPtr(1),
    call.argLength(1),
    entry,
    call.argPtr(2),
    call.argLength(2),
    increment,
  );
  if (result === HASH_ADD_NOT_AN_INTEGER) {
    call.reply.error("ERR hash value is not an integer");
    return;
  }
  if (result === HASH_ADD_OVERFLOW) {
    call.reply.error(errors.WOULD_OVERFLOW);
    return;
  }
  call.keyspace.need(result);
  notifyHash(call, entry === 0, "hincrby", ONE_FIELD);
  x.hashSumReply();
}

function hincrbyfloatHandler(call: Call): void {
  const { core, x } = call;
  if (x.isPlainNumber(call.argPtr(3), call.argLength(3)) === 0) {
    const increment = longDoubleAt(call, call.argPtr(3), call.argLength(3));
    if (increment === null) return call.reply.error(errors.NOT_A_FLOAT);
    if (increment.kind !== "finite") {
      return call.reply.error("ERR value is NaN or Infinity");
    }
  }
  const old = call.lookupWriteOf(1, TYPE_HASH);
  if (old === WRONG) return;
  const found = findField(call, old, 2);
  const entry = found === HASH_GONE ? 0 : old;
  const isFound = found === FIELD_FOUND;
  if (isFound) x.hashFoundView(entry);
  const ptr = isFound ? x.hashValuePtr() : core.putText("0");
  const length = isFound ? x.hashValueLength() >>> 0 : 1;
  const text = needSum(call, ptr, length, 3, "ERR hash value is not a float");
  if (text === undefined) return;
  const result = x.hashSet(
    call.db,
    call.argPtr(1),
    call.argLength(1),
    entry,
    call.argPtr(2),
    call.argLength(2),
    call.keyspace.need(core.putText(text)),
    text.length,
    1,
  );
  if (result < 0) call.keyspace.need(0);
  if (call.services.effects.isRecording) propagateSum(call, entry, text);
  notifyHash(call, entry === 0, "hincrbyfloat", ONE_FIELD);
  call.reply.text(text);
}

/**
 * Every replica must arrive at the same digits, however it counts; and at the
 * same expiry, which HSET takes away.
 */
function propagateSum(call: Call, entry: number, text: string): void {
  const key = call.effectArg(1);
  const field = call.effectArg(2);
  call.rewrite(["HSET", key, field, text]);
  if (entry === 0) return;
  const { x } = call;
  const whenMs = x.hashFieldExpiry(entry, call.argPtr(2), call.argLength(2));
  if (whenMs > 0n) {
    call.rewrite(["HPEXPIREAT", key, whenMs, "FIELDS", "1", field]);
  }
}
