/** Many strings at once. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  key,
  keyRange,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { storePairs } from "./_pairs.ts";
import { TYPE_STRING } from "../../../core/mod.ts";
import { inGroups, perKey } from "../../../framework/forwarding_policy.ts";

/** `MGET` */
export const mget: CommandSpec = {
  name: "mget",
  summary: "Reads several strings.",
  since: "1.0.0",
  group: "string",
  complexity: "O(N) for N keys",
  arity: -2,
  flags: ["readonly", "fast"],
  tips: ["request_policy:multi_shard"],
  keys: [keyRange(1, -1, 1, "RO", "access")],
  arguments: [key("key", MULTIPLE)],
  traits: { holdsOneKey: true, forwarding: inGroups(1, "places") },
  handler: mgetHandler,
};

/** `MSET` */
export const mset: CommandSpec = {
  name: "mset",
  summary: "Writes several strings at once.",
  since: "1.0.1",
  group: "string",
  complexity: "O(N) for N keys",
  arity: -3,
  flags: ["write", "denyoom"],
  tips: ["request_policy:multi_shard", "response_policy:all_succeeded"],
  keys: [keyRange(1, -1, 2, "OW", "update")],
  arguments: [block("data", [key("key"), string("value")], MULTIPLE)],
  traits: { holdsOneKey: true, ...perKey(2, "first"), isBlindWrite: true },
  handler: msetHandler,
};

/** `MSETNX` */
export const msetnx: CommandSpec = {
  name: "msetnx",
  summary: "Writes several strings, or none if any of the keys exists.",
  since: "1.0.1",
  group: "string",
  complexity: "O(N) for N keys",
  arity: -3,
  flags: ["write", "denyoom"],
  keys: [keyRange(1, -1, 2, "OW", "insert")],
  arguments: [block("data", [key("key"), string("value")], MULTIPLE)],
  traits: { holdsOneKey: true, argumentsPerKey: 2, spanning: "all or none" },
  handler: msetnxHandler,
};

function mgetHandler(call: Call): void {
  const { x } = call;
  x.lookForKeysIn(call.db, 1, 1);
  call.reply.array(call.argc - 1);
  for (let index = 1; index < call.argc; index++) {
    const entry = call.lookupRead(index);
    if (entry === 0 || x.entryType(entry) !== TYPE_STRING) call.reply.null();
    else x.stringReply(entry);
  }
}

function msetHandler(call: Call): void {
  if (!hasPairs(call)) return;
  const { x, db, keyspace } = call;
  x.lookForKeysIn(db, 1, 2);
  // Keys past their time go first: what an undo log holds is only what MSET did.
  for (let index = 1; index < call.argc; index += 2) {
    keyspace.expireToWrite(db, x.argPtr(index), x.argLength(index));
  }
  storePairs(call, 1, call.argc, 0);
  call.reply.ok();
}

function msetnxHandler(call: Call): void {
  if (!hasPairs(call)) return;
  for (let index = 1; index < call.argc; index += 2) {
    if (call.lookupWrite(index) !== 0) {
      call.reply.integer(0);
      return;
    }
  }
  storePairs(call, 1, call.argc, 0);
  call.reply.integer(1);
}

function hasPairs(call: Call): boolean {
  if (call.argc % 2 === 1) return true;
  call.reply.error(errors.wrongArity(call.entry.fullName));
  return false;
}
