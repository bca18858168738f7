/** Storing and deleting fields of hashes. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { ONE_FIELD } from "./_field_list.ts";
import {
  changeFields,
  deleteIfEmpty,
  FIELD_FOUND,
  findField,
  HASH_GONE,
  notifyFields,
  notifyHash,
  presentFields,
  takeFields,
} from "./_fields.ts";
import { TYPE_HASH } from "../../../core/mod.ts";
import { FIELDS } from "./_kinds.ts";

const PAIRS = block(
  "data",
  [string("field"), string("value")],
  MULTIPLE,
);

/** `HSET` */
export const hset: CommandSpec = {
  name: "hset",
  summary: "Writes hash fields, and counts the new ones.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(N) for N fields given",
  arity: -4,
  flags: ["write", "denyoom", "fast"],
  history: [["4.0.0", "Takes several fields."]],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), PAIRS],
  handler: hsetHandler,
};

/** `HMSET` */
export const hmset: CommandSpec = {
  name: "hmset",
  summary: "Writes hash fields, and replies OK.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(N) for N fields given",
  arity: -4,
  flags: ["write", "denyoom", "fast"],
  docFlags: ["deprecated"],
  deprecatedSince: "4.0.0",
  replacedBy: "`HSET`",
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), PAIRS],
  handler: hmsetHandler,
};

/** `HSETNX` */
export const hsetnx: CommandSpec = {
  name: "hsetnx",
  summary: "Writes a hash field unless it is present.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(1)",
  arity: 4,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), string("field"), string("value")],
  handler: hsetnxHandler,
};

/** `HDEL` */
export const hdel: CommandSpec = {
  name: "hdel",
  summary: "Removes hash fields.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(N) for N fields given",
  arity: -3,
  flags: ["write", "fast"],
  history: [["2.4.0", "Takes several fields."]],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("field", MULTIPLE)],
  handler: hdelHandler,
};

function hsetHandler(call: Call): void {
  const created = storePairs(call);
  if (created !== undefined) call.reply.integer(created);
}

function hmsetHandler(call: Call): void {
  if (storePairs(call) !== undefined) call.reply.ok();
}

/** How many of the fields stored are new; undefined if an error was replied. */
function storePairs(call: Call): number | undefined {
  if (call.argc % 2 === 1) {
    return call.refuse(errors.wrongArity(call.entry.fullName));
  }
  const entry = call.lookupWriteOf(1, TYPE_HASH);
  if (entry === WRONG) return undefined;
  const store = () => call.x.hashSetArguments(call.db, entry);
  // One pair is stored or not, and a new hash goes again.
  const isWhole = entry === 0 || call.argc === 4;
  const created = isWhole ? store() : changeFields(call, entry, store);
  if (created < 0) call.keyspace.need(0);
  const count = (call.argc - 2) / 2;
  notifyHash(call, entry === 0, "hset", { first: 2, count, step: 2 });
  return created;
}

function hsetnxHandler(call: Call): void {
  const { x } = call;
  const old = call.lookupWriteOf(1, TYPE_HASH);
  if (old === WRONG) return;
  const found = findField(call, old, 2);
  if (found === FIELD_FOUND) {
    call.reply.integer(0);
    return;
  }
  const entry = found === HASH_GONE ? 0 : old;
  const result = x.hashSet(
    call.db,
    call.argPtr(1),
    call.argLength(1),
    entry,
    call.argPtr(2),
    call.argLength(2),
    call.argPtr(3),
    call.argLength(3),
    0,
  );
  if (result < 0) call.keyspace.need(0);
  notifyHash(call, entry === 0, "hset", ONE_FIELD);
  call.reply.integer(1);
}

function hdelHandler(call: Call): void {
  const entry = call.lookupWriteOf(1, TYPE_HASH);
  if (entry === WRONG) return;
  if (entry === 0) {
    call.reply.integer(0);
    return;
  }
  const fields = { first: 2, count: call.argc - 2, step: 1 };
  const present = presentFields(call, entry, fields);
  const deleted = takeFields(
    call,
    () => call.x.hashDeleteArguments(call.db, entry),
  );
  if (deleted > 0) {
    notifyFields(call, FIELDS, "hdel", present);
    deleteIfEmpty(call, entry);
  }
  call.reply.integer(deleted);
}
