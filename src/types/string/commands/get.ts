/** Reading whole strings, also while deleting, replacing or expiring them. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { expiryArgument } from "../../_arguments.ts";
import {
  EXAT,
  GETEX_WORDS,
  PERSIST,
  PXAT,
  readExpiry,
  readOptions,
} from "./_expiry_options.ts";
import {
  deleteAtOnce,
  needAfterReply,
  notifySet,
  replyMark,
  replyString,
} from "./_values.ts";
import { TYPE_STRING } from "../../../core/mod.ts";

/** `GET` */
export const get: CommandSpec = {
  name: "get",
  summary: "Reads a string.",
  since: "1.0.0",
  group: "string",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: (call) => replyString(call, call.lookupRead(1)),
};

/** `GETDEL` */
export const getdel: CommandSpec = {
  name: "getdel",
  summary: "Reads a string and deletes its key.",
  since: "6.2.0",
  group: "string",
  complexity: "O(1)",
  arity: 2,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [key("key")],
  handler: getdelHandler,
};

/** `GETEX` */
export const getex: CommandSpec = {
  name: "getex",
  summary: "Reads a string, and can set or clear its TTL.",
  since: "6.2.0",
  group: "string",
  complexity: "O(1); O(log N) to change one of N TTLs",
  arity: -2,
  flags: ["write", "fast"],
  keys: [{
    ...keyAt(1, "RW", "access", "update"),
    notes: "Changing the TTL is a write.",
  }],
  arguments: [key("key"), expiryArgument("persist")],
  handler: getexHandler,
};

/** `GETSET` */
export const getset: CommandSpec = {
  name: "getset",
  summary: "Writes a string and returns the old one.",
  since: "1.0.0",
  group: "string",
  complexity: "O(1)",
  arity: 3,
  flags: ["write", "denyoom", "fast"],
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`SET` with `GET`",
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), string("value")],
  handler: getsetHandler,
};

function getdelHandler(call: Call): void {
  const entry = call.lookupRead(1);
  const mark = replyMark(call);
  if (replyString(call, entry)) deleteAtOnce(call, entry, false, mark);
}

function getexHandler(call: Call): void {
  const options = readOptions(call, 2, GETEX_WORDS);
  if (options === undefined) return;
  const { bits, timeIndex } = options;
  const entry = call.lookupRead(1);
  if (entry === 0) {
    call.reply.null();
    return;
  }
  if (!call.checkType(entry, TYPE_STRING)) return;
  if (timeIndex !== 0) {
    const whenMs = readExpiry(call, timeIndex, bits);
    if (whenMs === undefined) return;
    if ((bits & (EXAT | PXAT)) !== 0 && whenMs <= call.nowMs) {
      const mark = replyMark(call);
      call.x.stringReply(entry);
      deleteAtOnce(call, entry, call.keyspace.lazyExpire, mark);
    } else expireAt(call, entry, whenMs);
  } else if ((bits & PERSIST) !== 0) persist(call, entry);
  else call.x.stringReply(entry);
}

function expireAt(call: Call, entry: number, whenMs: bigint): void {
  const { keyspace, x } = call;
  const current = keyspace.need(x.setExpiry(call.db, entry, whenMs));
  call.addDirty(1);
  x.stringReply(current);
  if (call.services.effects.isRecording) {
    call.rewrite(["PEXPIREAT", call.effectArg(1), whenMs]);
  }
  call.notify("generic", "expire", 1);
}

function persist(call: Call, entry: number): void {
  const { keyspace, x } = call;
  if (x.expiryOf(entry) < 0n) {
    x.stringReply(entry);
    return;
  }
  const current = keyspace.need(x.removeExpiry(call.db, entry));
  call.addDirty(1);
  x.stringReply(current);
  if (call.services.effects.isRecording) {
    call.rewrite(["PERSIST", call.effectArg(1)]);
  }
  call.notify("generic", "persist", 1);
}

function getsetHandler(call: Call): void {
  const { x } = call;
  const entry = call.lookupRead(1);
  const mark = replyMark(call);
  if (!replyString(call, entry)) return;
  const old = call.keyspace.typeOf(entry);
  const stored = x.stringSet(
    call.db,
    x.argPtr(1),
    x.argLength(1),
    x.argPtr(2),
    x.argLength(2),
    0,
  );
  needAfterReply(call, mark, stored);
  if (call.services.effects.isRecording) {
    call.rewrite(["SET", call.effectArg(1), call.effectArg(2)]);
  }
  notifySet(call, 1, old);
}
