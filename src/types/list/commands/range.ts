/** Parts of lists, and their length. */

import { needRounded } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import { TYPE_LIST } from "../../../core/mod.ts";
import { counting } from "../../_handlers.ts";

/** `LLEN` */
export const llen: CommandSpec = {
  name: "llen",
  summary: "Counts a list's elements.",
  since: "1.0.0",
  group: "list",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(TYPE_LIST, (x, entry) => x.listLengthOf(entry) >>> 0),
};

/** `LINDEX` */
export const lindex: CommandSpec = {
  name: "lindex",
  summary: "Reads the list element at an index.",
  since: "1.0.0",
  group: "list",
  complexity: "O(N) for N elements in the list; O(1) at its ends",
  arity: 3,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("index")],
  handler: lindexHandler,
};

/** `LRANGE` */
export const lrange: CommandSpec = {
  name: "lrange",
  summary: "Reads an index range of a list.",
  since: "1.0.0",
  group: "list",
  complexity: "O(S+N) for S nodes skipped and N elements read",
  arity: 4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("start"), integer("stop")],
  handler: lrangeHandler,
};

/** `LTRIM` */
export const ltrim: CommandSpec = {
  name: "ltrim",
  summary: "Cuts a list down to an index range.",
  since: "1.0.0",
  group: "list",
  complexity: "O(N) for N elements removed",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), integer("start"), integer("stop")],
  handler: ltrimHandler,
};

/** An index of a list, counted from the end if negative, or -1 if it is outside. */
export function indexIn(index: number, length: number): number {
  const value = index < 0 ? index + length : index;
  return value < 0 || value >= length ? -1 : value;
}

/** A range of a list. */
interface Range {
  readonly start: number;
  /** 0 if no element is in it. */
  readonly count: number;
}

/** The part of a range of indexes that there is. */
function rangeIn(first: number, last: number, length: number): Range {
  const start = first < 0 ? Math.max(first + length, 0) : first;
  const end = Math.min(last < 0 ? last + length : last, length - 1);
  return start > end
    ? { start: 0, count: 0 }
    : { start, count: end - start + 1 };
}

function lindexHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const entry = call.lookupReadOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) return reply.null();
  const given = needRounded(call, 2);
  if (given === undefined) return;
  const index = indexIn(given, x.listLengthOf(entry) >>> 0);
  if (index < 0) reply.null();
  else keyspace.need(x.listReply(entry, index, 1, 0));
}

function lrangeHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const first = needRounded(call, 2);
  if (first === undefined) return;
  const last = needRounded(call, 3);
  if (last === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) return reply.array(0);
  const { start, count } = rangeIn(first, last, x.listLengthOf(entry) >>> 0);
  reply.array(count);
  keyspace.need(x.listReply(entry, start, count, 0));
}

function ltrimHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const first = needRounded(call, 2);
  if (first === undefined) return;
  const last = needRounded(call, 3);
  if (last === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) return reply.ok();
  const length = x.listLengthOf(entry) >>> 0;
  const { start, count } = rangeIn(first, last, length);
  if (count > 0) {
    keyspace.need(x.listTrim(call.db, entry, start, count));
    call.notify("list", "ltrim", 1);
  } else {
    call.notify("list", "ltrim", 1);
    call.removeIfEmpty(entry, 1, 0);
    call.addDirty(length - 1);
  }
  reply.ok();
}
