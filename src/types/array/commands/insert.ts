/** Putting values into arrays one behind the other: at a cursor that each array has. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { reading } from "../../_handlers.ts";
import { changeArray, INVALID_INDEX } from "./_array.ts";
import { TYPE_ARRAY } from "../../../core/mod.ts";

/** `ARINSERT` */
export const arinsert: CommandSpec = {
  name: "arinsert",
  summary: "Writes values at an array's cursor, and advances it.",
  since: "8.8.0",
  group: "array",
  complexity: "O(N log S) for N values and S slices",
  arity: -3,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), string("value", MULTIPLE)],
  handler: arinsertHandler,
};

/** `ARRING` */
export const arring: CommandSpec = {
  name: "arring",
  summary:
    "Writes values at an array's cursor, wrapping around at a given size.",
  since: "8.8.0",
  group: "array",
  complexity: "O(N log S) for N values written or moved and S slices",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("size"), string("value", MULTIPLE)],
  handler: arringHandler,
};

/** `ARSEEK` */
export const arseek: CommandSpec = {
  name: "arseek",
  summary: "Moves an array's cursor.",
  since: "8.8.0",
  group: "array",
  complexity: "O(1)",
  arity: 3,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("index")],
  handler: arseekHandler,
};

/** `ARNEXT` */
export const arnext: CommandSpec = {
  name: "arnext",
  summary: "Reports where ARINSERT will write next.",
  since: "8.8.0",
  group: "array",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: reading(TYPE_ARRAY, ({ x }, entry) => x.arrayNextReply(entry, 1)),
};

function arinsertHandler(call: Call): void {
  const { db, reply, x } = call;
  const found = call.lookupWriteOf(1, TYPE_ARRAY);
  if (found === WRONG) return;
  if (found !== 0 && !x.arrayInsertFits(found)) {
    return reply.error("ERR insert index overflow");
  }
  insertAndReply(call, found, (entry) => x.arrayInsert(db, entry) !== 0);
}

function arringHandler(call: Call): void {
  const { db, reply, x } = call;
  const size = call.needInteger(2, "ERR invalid size");
  if (size === undefined) return;
  if (size <= 0n) return reply.error("ERR size must be positive");
  const found = call.lookupWriteOf(1, TYPE_ARRAY);
  if (found === WRONG) return;
  insertAndReply(call, found, (entry) => x.arrayRing(db, entry, size) !== 0);
}

/** Replies with the index that was written last; `insert` is false when memory runs out. */
function insertAndReply(
  call: Call,
  found: number,
  insert: (entry: number) => boolean,
): void {
  let array = found;
  changeArray(call, found, (entry) => {
    array = entry;
    return insert(entry) ? 0 : -1;
  });
  call.notify("array", call.entry.fullName, 1);
  call.x.arrayCursorReply(array);
}

function arseekHandler(call: Call): void {
  const { db, keyspace, reply, x } = call;
  if (!x.arrayCursorIsValid(2)) return reply.error(INVALID_INDEX);
  const entry = call.lookupWriteOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (entry === 0) return reply.integer(0);
  keyspace.need(x.arraySeek(db, entry, 2));
  call.notify("array", "arseek", 1);
  reply.integer(1);
}
