/** Elements found by what they are, and changed where they are. */

import {
  needRounded,
  needRoundedNegatable,
} from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";
import { COUNT_MAX, magnitude, removeIfEmptied } from "./_lists.ts";
import { indexIn } from "./range.ts";
import { TYPE_LIST } from "../../../core/mod.ts";

/** `LSET` */
export const lset: CommandSpec = {
  name: "lset",
  summary: "Overwrites the list element at an index.",
  since: "1.0.0",
  group: "list",
  complexity: "O(N) for N elements in the list; O(1) at its ends",
  arity: 4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("index"), string("element")],
  handler: lsetHandler,
};

/** `LINSERT` */
export const linsert: CommandSpec = {
  name: "linsert",
  summary: "Puts an element next to the first occurrence of a pivot.",
  since: "2.2.0",
  group: "list",
  complexity: "O(N) for N elements up to the pivot",
  arity: 5,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [
    key("key"),
    oneOf("where", [token("before", "BEFORE"), token("after", "AFTER")]),
    string("pivot"),
    string("element"),
  ],
  handler: linsertHandler,
};

/** `LREM` */
export const lrem: CommandSpec = {
  name: "lrem",
  summary: "Deletes occurrences of a value from a list.",
  since: "1.0.0",
  group: "list",
  complexity: "O(N) for N elements in the list",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), integer("count"), string("element")],
  handler: lremHandler,
};

function lsetHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) return reply.error(errors.NO_SUCH_KEY);
  const given = needRounded(call, 2);
  if (given === undefined) return;
  // As in Redis, a list may change its form for an element that is not set then.
  keyspace.need(x.listExpect(entry, x.argLength(3)));
  const index = indexIn(given, x.listLengthOf(entry) >>> 0);
  if (index < 0) return reply.error(errors.OUT_OF_RANGE);
  keyspace.need(
    x.listSet(call.db, entry, index, x.argPtr(3), x.argLength(3)),
  );
  call.notify("list", "lset", 1);
  reply.ok();
}

function linsertHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  const isAfter = call.argIs(2, "after");
  if (!isAfter && !call.argIs(2, "before")) return reply.error(errors.SYNTAX);
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) return reply.integer(0);
  const result = keyspace.need(
    x.listInsert(
      call.db,
      entry,
      isAfter ? 1 : 0,
      x.argPtr(3),
      x.argLength(3),
      x.argPtr(4),
      x.argLength(4),
    ),
  ) >>> 0;
  if (result === 1) return reply.integer(-1);
  call.notify("list", "linsert", 1);
  reply.integer(result - 1);
}

function lremHandler(call: Call): void {
  const { keyspace, reply, x } = call;
  // Redis 7.0 and AiKv's first release take the least integer, too.
  const count = call.isReplay
    ? needRounded(call, 2)
    : needRoundedNegatable(call, 2);
  if (count === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) return reply.integer(0);
  const length = x.listLengthOf(entry) >>> 0;
  const removed = (keyspace.need(
    x.listRemove(
      call.db,
      entry,
      count < 0 ? 1 : 0,
      count === 0 ? COUNT_MAX : magnitude(count),
      x.argPtr(3),
      x.argLength(3),
    ),
  ) >>> 0) - 1;
  if (removed > 0) call.notify("list", "lrem", 1);
  removeIfEmptied(call, entry, 1, length - removed);
  reply.integer(removed);
}
