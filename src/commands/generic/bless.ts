/** Keys that eviction passes over. */

import { SLOT_COUNT } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { readScanCursor } from "../../framework/scan_options.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { helpSpec } from "../../framework/help.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  token,
} from "../../framework/spec.ts";
import { NOTHING } from "../../framework/translation.ts";
import { FORBIDDEN_KEY } from "./scan.ts";

const blessClear: CommandSpec = {
  name: "clear",
  summary: "Makes a key evictable again.",
  since: "8.12.0",
  group: "generic",
  complexity: "O(1)",
  arity: 4,
  flags: ["write", "fast"],
  acl: ["dangerous"],
  keys: [keyAt(2, "RW", "update")],
  arguments: [key("key"), token("no-evict", "NO-EVICT")],
  handler: blessClearHandler,
};

const blessGet: CommandSpec = {
  name: "get",
  summary: "Lists a key's protections.",
  since: "8.12.0",
  group: "generic",
  complexity: "O(1)",
  arity: 3,
  flags: ["fast"],
  acl: ["keyspace"],
  keys: [keyAt(2, "RO")],
  arguments: [key("key")],
  handler: blessGetHandler,
};

const blessScan: CommandSpec = {
  name: "scan",
  summary: "Pages through the protected keys.",
  since: "8.12.0",
  group: "generic",
  complexity: "O(COUNT) per call",
  arity: -4,
  flags: [],
  acl: ["keyspace"],
  arguments: [
    integer("cursor"),
    token("no-evict", "NO-EVICT"),
    integer("count", { token: "COUNT", optional: true }),
  ],
  traits: {
    scope: "cluster",
    forwarding: { kind: "scan", isBlessed: true },
    usesAllKeys: true,
  },
  handler: blessScanHandler,
};

const blessSet: CommandSpec = {
  ...blessClear,
  name: "set",
  summary: "Exempts a key from eviction.",
  flags: ["write", "denyoom", "fast"],
  handler: blessSetHandler,
};

/** `BLESS` */
export const bless: CommandSpec = {
  name: "bless",
  summary: "Protects keys from eviction.",
  since: "8.12.0",
  group: "generic",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    blessClear,
    blessGet,
    helpSpec("8.12.0", "generic", { acl: ["keyspace"] }),
    blessScan,
    blessSet,
  ],
};

const FLAG = "NO-EVICT";

/** Names that BLESS SCAN aims at when it is not told. */
const SCAN_COUNT = 1024;

/** The entry of argument 2, to be changed as the flag behind it says; 0 after an error. */
function changedOrReply(call: Call): number {
  if (!call.argIs(3, "no-evict")) {
    call.reply.error(errors.SYNTAX);
    return 0;
  }
  const entry = call.lookupWrite(2);
  if (entry === 0) call.reply.error(errors.NO_SUCH_KEY);
  return entry;
}

function blessSetHandler(call: Call): void {
  const entry = changedOrReply(call);
  if (entry === 0) return;
  const result = call.x.blessEntry(call.db, entry);
  if (result < 0) throw new OutOfMemory();
  if (result === 1) call.notify("generic", "bless", 2);
  call.translate(NOTHING);
  call.reply.integer(result);
}

function blessClearHandler(call: Call): void {
  const entry = changedOrReply(call);
  if (entry === 0) return;
  const result = call.x.unblessEntry(call.db, entry);
  if (result === 1) call.notify("generic", "unbless", 2);
  call.translate(NOTHING);
  call.reply.integer(result);
}

function blessGetHandler(call: Call): void {
  const { db, reply, x } = call;
  const ptr = call.argPtr(2);
  const length = call.argLength(2);
  if (call.keyspace.inspect(db, ptr, length) === 0) {
    reply.error(errors.NO_SUCH_KEY);
    return;
  }
  const isBlessed = x.isBlessed(db, ptr, length) !== 0;
  reply.array(isBlessed ? 1 : 0);
  if (isBlessed) reply.text(FLAG);
}

/** The count that a BLESS SCAN asks for, whose flag is at `index`; undefined after an error. */
export function blessScanCountOrReply(
  call: Call,
  index: number,
): number | undefined {
  const hasCount = call.argc === index + 3 && call.argIs(index + 1, "count");
  const isValid = (hasCount || call.argc === index + 1) &&
    call.argIs(index, "no-evict");
  const count = isValid && hasCount ? call.needInteger(index + 2) : SCAN_COUNT;
  if (count === undefined) return undefined;
  if (!isValid || count <= 0) call.reply.error(errors.SYNTAX);
  else if (call.client.user.visibleKeys(call.db) !== undefined) {
    call.reply.error(FORBIDDEN_KEY);
  } else return Number(count);
  return undefined;
}

/** Has the core emit names for `blessedReply`, and returns the next cursor. */
export function emitBlessed(call: Call, cursor: number, count: number): number {
  const next = call.x.blessedScan(call.db, cursor, count) >>> 0;
  // A name left out would break the promise of a complete scan.
  if (call.x.emittedWasLost() !== 0) throw new OutOfMemory();
  return next;
}

function blessScanHandler(call: Call): void {
  const { reply, x } = call;
  const cursor = readScanCursor(call, 2);
  if (cursor === undefined) return;
  const count = blessScanCountOrReply(call, 3);
  if (count === undefined) return;
  const next = emitBlessed(call, cursor, count);
  reply.array(2);
  reply.text(String(next));
  const mark = reply.deferred();
  reply.deferredArray(mark, x.blessedReply(0, SLOT_COUNT - 1));
}
