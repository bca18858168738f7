/** Names of the elements of vector sets, and removing some. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { writeDraws } from "../../../framework/long_reply.ts";
import { needRounded } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import { TYPE_VECTOR_SET } from "../../../core/mod.ts";

/** `VREM` */
export const vrem: CommandSpec = {
  name: "vrem",
  summary: "Takes an element out of a vector set.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(log N) for N elements, plus relinking its neighbors",
  arity: 3,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("element")],
  handler: vremHandler,
};

/** `VISMEMBER` */
export const vismember: CommandSpec = {
  name: "vismember",
  summary: "Checks whether a vector set has an element.",
  since: "8.2.0",
  group: "vector_set",
  complexity: "O(log N) for N elements",
  arity: 3,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("element")],
  handler: vismemberHandler,
};

/** `VRANDMEMBER` */
export const vrandmember: CommandSpec = {
  name: "vrandmember",
  summary: "Picks elements of a vector set at random.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(M log N) for M of N elements",
  arity: -2,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("count", OPTIONAL)],
  traits: { drawsElements: true },
  handler: vrandmemberHandler,
};

/** `VRANGE` */
export const vrange: CommandSpec = {
  name: "vrange",
  summary: "Lists the element names between two bounds, in byte order.",
  since: "8.4.0",
  group: "vector_set",
  complexity: "O(log N + M) for M of N elements",
  arity: -4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("start"),
    string("end"),
    integer("count", OPTIONAL),
  ],
  handler: vrangeHandler,
};

function vremHandler(call: Call): void {
  const { db, keyspace, reply, x } = call;
  const entry = call.lookupWriteOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  const removed = entry === 0
    ? 0
    : allOrNone(call, () => x.vectorSetRemove(db, entry, 2));
  // Without an event, as in Redis.
  if (removed > 0 && x.vectorSetCount(entry) === 0) {
    keyspace.need(x.deleteEntry(db, entry));
  }
  reply.boolean(removed > 0);
}

function vismemberHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  call.reply.boolean(entry !== 0 && call.x.vectorSetHas(entry, 2) !== 0);
}

function vrandmemberHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc > 3) return reply.error(errors.wrongArityOf(call.entry));
  const count = argc === 3
    ? needRounded(call, 2, "ERR COUNT value is not an integer")
    : 1;
  if (count === undefined) return;
  if (count === 0) return reply.array(0);
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (argc === 2) {
    if (entry === 0) reply.null();
    else x.vectorSetRandomReply(entry);
  } else if (entry === 0) reply.array(0);
  else {
    writeDraws(call, Math.max(-count, 0), () => {
      x.vectorSetRandomManyReply(entry, count);
    });
  }
}

function vrangeHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc > 5) return reply.error(errors.wrongArityOf(call.entry));
  const limit = argc === 5
    ? needRounded(call, 4, "ERR invalid COUNT value")
    : -1;
  if (limit === undefined) return;
  if (!isBound(call, 2)) return reply.error("ERR invalid start range format");
  if (!isBound(call, 3)) return reply.error("ERR invalid end range format");
  if (call.argIs(2, "+") || call.argIs(3, "-")) {
    return reply.error(
      "ERR '-' can only be used as first argument, '+' only as second",
    );
  }
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) reply.array(0);
  else x.vectorSetRangeReply(entry, 2, 3, limit < 0 ? -1 : limit);
}

/** Whether an argument is `-`, `+`, or an element behind `[` or `(`. */
function isBound(call: Call, index: number): boolean {
  const text = call.argText(index);
  return /^[-+]$/.test(text) || /^[[(]./s.test(text);
}
