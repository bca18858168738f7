/** Parts of strings and their length. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { counting } from "../../_handlers.ts";
import { isTooLong, notifyStored } from "./_values.ts";
import { TYPE_STRING } from "../../../core/mod.ts";

/** No string can be longer, whatever `proto-max-bulk-len` says. */
const STRING_BYTES_MAX = 0xffffffff;

/** `GETRANGE` */
export const getrange: CommandSpec = {
  name: "getrange",
  summary: "Reads a byte range of a string.",
  since: "2.4.0",
  group: "string",
  complexity: "O(N) for N bytes read",
  arity: 4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("start"), integer("end")],
  traits: { duration: "bounded" },
  handler: getrangeHandler,
};

/** `SETRANGE` */
export const setrange: CommandSpec = {
  name: "setrange",
  summary: "Writes bytes at an offset of a string, padding any gap with zeros.",
  since: "2.2.0",
  group: "string",
  complexity: "O(N) for N bytes written, amortized",
  arity: 4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("offset"), string("value")],
  handler: setrangeHandler,
};

/** `SUBSTR` */
export const substr: CommandSpec = {
  ...getrange,
  name: "substr",
  summary: "Is the older name of GETRANGE.",
  since: "1.0.0",
  docFlags: ["deprecated"],
  deprecatedSince: "2.0.0",
  replacedBy: "`GETRANGE`",
};

/** `APPEND` */
export const append: CommandSpec = {
  name: "append",
  summary: "Adds bytes to the end of a string.",
  since: "2.0.0",
  group: "string",
  complexity: "O(N) for N bytes added, amortized",
  arity: 3,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), string("value")],
  handler: appendHandler,
};

/** `STRLEN` */
export const strlen: CommandSpec = {
  name: "strlen",
  summary: "Measures a string in bytes.",
  since: "2.2.0",
  group: "string",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(TYPE_STRING, (x, entry) => x.stringLength(entry) >>> 0),
};

function getrangeHandler(call: Call): void {
  const { reply, x } = call;
  const first = call.needInteger(2);
  if (first === undefined) return;
  const last = call.needInteger(3);
  if (last === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (entry === 0 || last < first && first < 0n) return reply.text("");
  const length = x.stringLength(entry) >>> 0;
  const start = position(first, length);
  const end = Math.min(position(last, length), length - 1);
  if (start > end) reply.text("");
  else x.stringRangeReply(entry, start, end - start + 1);
}

/** A position counted from the end if negative, at least 0. */
function position(index: bigint, length: number): number {
  const value = Number(index);
  return Math.max(0, value < 0 ? length + value : value);
}

function setrangeHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const offset = call.needInteger(2);
  if (offset === undefined) return;
  if (offset < 0n) {
    reply.error("ERR offset is out of range");
    return;
  }
  const valueLength = call.argLength(3);
  const entry = call.lookupWrite(1);
  if (entry !== 0 && !call.checkType(entry, TYPE_STRING)) return;
  const length = entry === 0 ? 0 : x.stringLength(entry) >>> 0;
  if (valueLength === 0) {
    reply.integer(length);
    return;
  }
  if (isTooLong(call, offset + BigInt(valueLength))) return;
  const end = Number(offset) + valueLength;
  if (end > STRING_BYTES_MAX) throw new OutOfMemory();
  const start = Number(offset);
  keyspace.need(
    entry === 0
      ? x.stringSetPadded(
        call.db,
        x.argPtr(1),
        x.argLength(1),
        start,
        x.argPtr(3),
        valueLength,
      )
      : x.stringSetRange(call.db, entry, start, x.argPtr(3), valueLength),
  );
  notifyStored(call, 1, entry === 0, "setrange");
  reply.integer(Math.max(length, end));
}

function appendHandler(call: Call): void {
  const { db, keyspace, x } = call;
  const valueLength = call.argLength(2);
  const entry = call.lookupWrite(1);
  let length = 0;
  if (entry === 0) {
    keyspace.need(
      x.stringSet(
        db,
        x.argPtr(1),
        x.argLength(1),
        x.argPtr(2),
        valueLength,
        0,
      ),
    );
  } else {
    if (!call.checkType(entry, TYPE_STRING)) return;
    length = x.stringLength(entry) >>> 0;
    if (isTooLong(call, length + valueLength)) return;
    keyspace.need(x.stringAppend(db, entry, x.argPtr(2), valueLength));
  }
  notifyStored(call, 1, entry === 0, "append");
  call.reply.integer(length + valueLength);
}
