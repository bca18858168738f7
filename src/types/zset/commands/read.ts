/** Reading sorted sets: their size, and single members. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { wrongArity } from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { counting, reading } from "../../_handlers.ts";
import { type RangeKind, readRange, spanOf } from "./_ranges.ts";
import { TYPE_ZSET } from "../../../core/mod.ts";

/** `ZCARD` */
export const zcard: CommandSpec = {
  name: "zcard",
  summary: "Counts a sorted set's members.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(TYPE_ZSET, (x, entry) => x.zsetCount(entry) >>> 0),
};

/** `ZCOUNT` */
export const zcount: CommandSpec = {
  name: "zcount",
  summary: "Counts the members between two scores.",
  since: "2.0.0",
  group: "sorted-set",
  complexity: "O(log N) for N members",
  arity: 4,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), double("min"), double("max")],
  handler: (call) => countRange(call, "score"),
};

/** `ZLEXCOUNT` */
export const zlexcount: CommandSpec = {
  ...zcount,
  name: "zlexcount",
  summary: "Counts the members between two names.",
  since: "2.8.9",
  arguments: [key("key"), string("min"), string("max")],
  handler: (call) => countRange(call, "lex"),
};

/** `ZMSCORE` */
export const zmscore: CommandSpec = {
  name: "zmscore",
  summary: "Reads the scores of several members.",
  since: "6.2.0",
  group: "sorted-set",
  complexity: "O(N) for N members given",
  arity: -3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("member", MULTIPLE)],
  handler: reading(TYPE_ZSET, ({ x }, entry) => x.zmscoreReply(entry)),
};

/** `ZRANK` */
export const zrank: CommandSpec = {
  name: "zrank",
  summary: "Reports a member's position, counted from the lowest score.",
  since: "2.0.0",
  group: "sorted-set",
  complexity: "O(log N) for N members",
  arity: -3,
  flags: ["readonly", "fast"],
  history: [["7.2.0", "Accepts `WITHSCORE`."]],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("member"),
    token("withscore", "WITHSCORE", OPTIONAL),
  ],
  handler: (call) => replyRank(call, false),
};

/** `ZREVRANK` */
export const zrevrank: CommandSpec = {
  ...zrank,
  name: "zrevrank",
  summary: "Reports a member's position, counted from the highest score.",
  handler: (call) => replyRank(call, true),
};

/** `ZSCORE` */
export const zscore: CommandSpec = {
  name: "zscore",
  summary: "Reads a member's score.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(1)",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("member")],
  handler: reading(TYPE_ZSET, ({ x }, entry) => x.zscoreReply(entry, 2)),
};

function countRange(call: Call, kind: RangeKind): void {
  const range = readRange(call, kind, 2, 3);
  if (range === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_ZSET);
  if (entry === WRONG) return;
  const count = entry === 0 ? 0 : spanOf(call, entry, range, false).count;
  call.reply.integer(count);
}

function replyRank(call: Call, isReverse: boolean): void {
  const { reply, x } = call;
  if (call.argc > 4) {
    reply.error(wrongArity(call.entry.fullName));
    return;
  }
  const withScore = call.argc === 4;
  if (withScore && !call.argIs(3, "withscore")) {
    call.refuse(errors.SYNTAX);
    return;
  }
  const entry = call.lookupReadOf(1, TYPE_ZSET);
  if (entry !== WRONG) x.zrankReply(entry, isReverse, withScore);
}
