/** Copying and moving keys between names and databases. */

import { needRounded } from "../../framework/integers.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  token,
} from "../../framework/spec.ts";
import { breaksLink, typeOfEntry } from "../../types/derived.ts";
import {
  databasesAfter,
  databasesAt,
  withOwnDatabase,
} from "../../framework/database_positions.ts";

/** The range of C's int, which Redis keeps a database's number in. */
const INT32_MIN = -(2 ** 31);
const INT32_MAX = 2 ** 31 - 1;

/** `COPY` */
export const copy: CommandSpec = {
  name: "copy",
  summary: "Duplicates a key under another name or in another database.",
  since: "6.2.0",
  group: "generic",
  complexity: "O(N) for N bytes of value",
  arity: -3,
  flags: ["write", "denyoom"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RO", "access"), keyAt(2, "OW", "update")],
  arguments: [
    key("source"),
    key("destination", { keySpecIndex: 1 }),
    integer("destination-db", { token: "DB", optional: true }),
    token("replace", "REPLACE", OPTIONAL),
  ],
  traits: {
    copiesBlessing: true,
    databases: withOwnDatabase(databasesAfter("db", 3)),
    leavesDatabase: (argc: number) => argc > 4,
  },
  handler: copyHandler,
};

/** `MOVE` */
export const move: CommandSpec = {
  name: "move",
  summary: "Transfers a key to a database that does not have it.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(1)",
  arity: -3,
  flags: ["write", "fast"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [
    key("key"),
    integer("db"),
    token("replace", "REPLACE", { ...OPTIONAL, since: "9.2.0" }),
  ],
  traits: {
    databases: withOwnDatabase(databasesAt(2)),
    leavesDatabase: () => true,
  },
  handler: moveHandler,
};

/** The database an argument names; if there is none, replies and returns undefined. */
export function databaseOrReply(call: Call, index: number): number | undefined {
  const value = needRounded(call, index);
  if (value === undefined) return undefined;
  if (value < INT32_MIN || value > INT32_MAX) {
    return call.refuse(
      `ERR value is out of range, value must between ${INT32_MIN} and ${INT32_MAX}`,
    );
  }
  if (value < 0 || value >= call.keyspace.databases) {
    return call.refuse(errors.DB_OUT_OF_RANGE);
  }
  return value;
}

interface CopyOptions {
  readonly db: number;
  readonly replace: boolean;
}

function copyOptionsOrReply(call: Call): CopyOptions | undefined {
  let { db } = call;
  let replace = false;
  for (let index = 3; index < call.argc; index++) {
    if (call.argIs(index, "replace")) replace = true;
    else if (call.argIs(index, "db") && index + 1 < call.argc) {
      index++;
      const named = databaseOrReply(call, index);
      if (named === undefined) return undefined;
      db = named;
    } else return call.refuse(errors.SYNTAX);
  }
  return { db, replace };
}

function copyHandler(call: Call): void {
  const { keyspace, x } = call;
  const options = copyOptionsOrReply(call);
  if (options === undefined) return;
  const toPtr = call.argPtr(2);
  const toLength = call.argLength(2);
  if (
    options.db === call.db && call.argLength(1) === toLength &&
    x.bytesEqual(call.argPtr(1), toPtr, toLength) !== 0
  ) {
    call.reply.error(errors.SAME_OBJECT);
    return;
  }
  const source = call.lookupRead(1);
  if (source === 0) {
    call.reply.integer(0);
    return;
  }
  const old = keyspace.lookupWrite(options.db, toPtr, toLength);
  if (old !== 0 && !options.replace) {
    call.reply.integer(0);
    return;
  }
  const oldType = keyspace.typeOf(old);
  keyspace.need(copyEntry(call, source, options.db));
  keyspace.notify("new", "new", options.db, toPtr, toLength);
  keyspace.notify("generic", "copy_to", options.db, toPtr, toLength);
  keyspace.notifyReplaced(oldType, options.db, toPtr, toLength);
  call.reply.integer(1);
}

/** Copies the entry to the key at argument 2: the copy, or 0 when out of memory. */
function copyEntry(call: Call, source: number, toDb: number): number {
  const { x } = call;
  const isBlessed = x.isBlessed(call.db, call.argPtr(1), call.argLength(1));
  const copyInCore = (): number =>
    x.copyEntry(source, toDb, call.argPtr(2), call.argLength(2));
  const copy = typeOfEntry(x, source).copy?.(call, source, copyInCore) ??
    copyInCore();
  if (copy !== 0) {
    x.blessAs(isBlessed, toDb, call.argPtr(2), call.argLength(2));
  }
  return copy;
}

function moveHandler(call: Call): void {
  const { keyspace } = call;
  const replaces = call.argc === 4 && call.argIs(3, "replace");
  if (call.argc > 3 && !replaces) {
    return call.reply.error(errors.wrongArityOf(call.entry));
  }
  const toDb = databaseOrReply(call, 2);
  if (toDb === undefined) return;
  if (toDb === call.db) {
    call.reply.error(errors.SAME_OBJECT);
    return;
  }
  const keyPtr = call.argPtr(1);
  const keyLength = call.argLength(1);
  const source = call.lookupWrite(1);
  const old = source === 0 ? 0 : keyspace.lookupWrite(toDb, keyPtr, keyLength);
  if (source === 0 || old !== 0 && !replaces) {
    call.reply.integer(0);
    return;
  }
  if (breaksLink(call, source)) {
    return call.reply.error(
      "ERR The key has a compaction rule, which cannot span databases; delete the rule first",
    );
  }
  const oldType = keyspace.typeOf(old);
  keyspace.need(call.x.moveEntry(call.db, source, toDb, keyPtr, keyLength));
  keyspace.notify("new", "new", toDb, keyPtr, keyLength);
  call.notify("generic", "move_from", 1);
  keyspace.notify("generic", "move_to", toDb, keyPtr, keyLength);
  if (old !== 0) {
    keyspace.notifyReplaced(oldType, toDb, keyPtr, keyLength);
    call.services.effects.emit(toDb, ["DEL", call.effectArg(1)]);
  }
  // Only Valkey 9.2 knows REPLACE.
  if (replaces) call.rewrite(call.effectArgs(0, 3));
  call.reply.integer(1);
}
