/** Reading fields of hashes. */

import { REPLY_FIELDS, REPLY_VALUES, TYPE_HASH } from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { counting } from "../../_handlers.ts";
import { FIELD_FOUND, findField } from "./_fields.ts";

/** `HGET` */
export const hget: CommandSpec = {
  name: "hget",
  summary: "Reads one hash field.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(1)",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("field")],
  handler: (call) => getFields(call, false),
};

/** `HMGET` */
export const hmget: CommandSpec = {
  name: "hmget",
  summary: "Reads several hash fields.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(N) for N fields given",
  arity: -3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("field", MULTIPLE)],
  handler: (call) => getFields(call, true),
};

/** `HEXISTS` */
export const hexists: CommandSpec = {
  name: "hexists",
  summary: "Checks whether a hash has a field.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(1)",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key"), string("field")],
  handler: hexistsHandler,
};

/** `HLEN` */
export const hlen: CommandSpec = {
  name: "hlen",
  summary: "Counts a hash's fields.",
  since: "2.0.0",
  group: "hash",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(TYPE_HASH, (x, entry) => x.hashCount(entry)),
};

/** `HSTRLEN` */
export const hstrlen: CommandSpec = {
  ...hexists,
  name: "hstrlen",
  summary: "Measures a hash field's value in bytes.",
  since: "3.2.0",
  handler: hstrlenHandler,
};

const GET_ALL = {
  group: "hash",
  complexity: "O(N) for N fields",
  arity: 2,
  flags: ["readonly"],
  tips: ["nondeterministic_output_order"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
} as const;

/** `HKEYS` */
export const hkeys: CommandSpec = {
  name: "hkeys",
  summary: "Lists a hash's field names.",
  since: "2.0.0",
  ...GET_ALL,
  handler: (call) => getAll(call, REPLY_FIELDS),
};

/** `HVALS` */
export const hvals: CommandSpec = {
  name: "hvals",
  summary: "Lists a hash's values.",
  since: "2.0.0",
  ...GET_ALL,
  handler: (call) => getAll(call, REPLY_VALUES),
};

/** `HGETALL` */
export const hgetall: CommandSpec = {
  name: "hgetall",
  summary: "Lists a hash's fields with their values.",
  since: "2.0.0",
  ...GET_ALL,
  handler: (call) => getAll(call, REPLY_FIELDS | REPLY_VALUES),
};

/** `HGET` is `HMGET` of one field without the array. */
function getFields(call: Call, isArray: boolean): void {
  const entry = call.lookupReadOf(1, TYPE_HASH);
  if (entry === WRONG) return;
  if (isArray) call.reply.array(call.argc - 2);
  const next = entry === 0 ? 2 : replyUntilGone(call, entry);
  for (let index = next; index < call.argc; index++) call.reply.null();
}

/**
 * Replies with values, and removes the fields that are past their time. Returns
 * the argument from which on there is no hash any more.
 */
function replyUntilGone(call: Call, entry: number): number {
  const { keyspace, x } = call;
  let isAnyDropped = false;
  let index = 2;
  while (true) {
    index = x.hashGetArguments(entry, index);
    if (index === call.argc) break;
    call.reply.null();
    if (keyspace.mayExpire(entry)) {
      const ptr = call.argPtr(index);
      keyspace.dropField(call.db, entry, ptr, call.argLength(index));
      isAnyDropped = true;
    }
    index++;
    if (x.hashCount(entry) === 0) break;
  }
  if (isAnyDropped) keyspace.afterDrop(call.db, entry);
  return index;
}

function hexistsHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_HASH);
  if (entry === WRONG) return;
  call.reply.flag(findField(call, entry, 2) === FIELD_FOUND);
}

function hstrlenHandler(call: Call): void {
  const { x } = call;
  const entry = call.lookupReadOf(1, TYPE_HASH);
  if (entry === WRONG) return;
  if (findField(call, entry, 2) === FIELD_FOUND) {
    x.hashFoundView(entry);
    call.reply.integer(x.hashValueLength() >>> 0);
  } else call.reply.integer(0);
}

/** `what` has the bits REPLY_FIELDS and REPLY_VALUES. */
function getAll(call: Call, what: number): void {
  const entry = call.lookupReadOf(1, TYPE_HASH);
  if (entry !== WRONG) call.x.hashAllReply(entry, what);
}
