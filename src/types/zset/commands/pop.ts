/** Taking the members with the lowest or highest scores, and waiting for some. */

import {
  RANGE_BARE,
  RANGE_FLAT,
  RANGE_PAIRS,
  RANGE_REVERSE,
  RANGE_SCORES,
  TYPE_ZSET,
} from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  keyRange,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { secondsAt } from "../../../framework/blocking_timeout.ts";
import { countedKeys } from "../../_arguments.ts";
import {
  blockingMultiPop,
  blockingPop,
  multiPop,
  type PoppedType,
  readPopCount,
} from "../../_pops.ts";

/** `BZMPOP` */
export const bzmpop: CommandSpec = {
  name: "bzmpop",
  summary:
    "Pops the lowest or highest members of the first non-empty sorted set, waiting if all are empty.",
  since: "7.0.0",
  group: "sorted-set",
  complexity: "O(K + M log N) for K keys and M of N members",
  arity: -5,
  flags: ["write", "blocking"],
  keys: [countedKeys(2, "RW", "access", "delete")],
  arguments: [
    double("timeout"),
    integer("numkeys"),
    key("key", MULTIPLE),
    oneOf("where", [token("min", "MIN"), token("max", "MAX")]),
    integer("count", { token: "COUNT", optional: true }),
  ],
  traits: { timeoutMs: secondsAt(1), spanning: "first pop" },
  handler: (call) => blockingMultiPop(call, SORTED_SETS),
};

/** `BZPOPMAX` */
export const bzpopmax: CommandSpec = {
  name: "bzpopmax",
  summary:
    "Pops the highest member of the first non-empty sorted set, waiting if all are empty.",
  since: "5.0.0",
  group: "sorted-set",
  complexity: "O(K + log N) for K keys and N members",
  arity: -3,
  flags: ["write", "blocking", "fast"],
  history: [["6.0.0", "The timeout can have a fraction."]],
  keys: [keyRange(1, -2, 1, "RW", "access", "delete")],
  arguments: [key("key", MULTIPLE), double("timeout")],
  traits: { timeoutMs: secondsAt(-1), spanning: "first pop" },
  handler: (call) => blockingPop(call, SORTED_SETS, false),
};

/** `BZPOPMIN` */
export const bzpopmin: CommandSpec = {
  ...bzpopmax,
  name: "bzpopmin",
  summary:
    "Pops the lowest member of the first non-empty sorted set, waiting if all are empty.",
  handler: (call) => blockingPop(call, SORTED_SETS, true),
};

/** `ZMPOP` */
export const zmpop: CommandSpec = {
  name: "zmpop",
  summary:
    "Pops the lowest or highest members of the first non-empty sorted set.",
  since: "7.0.0",
  group: "sorted-set",
  complexity: "O(K + M log N) for K keys and M of N members",
  arity: -4,
  flags: ["write"],
  keys: [countedKeys(1, "RW", "access", "delete")],
  arguments: [
    integer("numkeys"),
    key("key", MULTIPLE),
    oneOf("where", [token("min", "MIN"), token("max", "MAX")]),
    integer("count", { token: "COUNT", optional: true }),
  ],
  traits: { spanning: "first pop" },
  handler: (call) => multiPop(call, SORTED_SETS),
};

/** `ZPOPMAX` */
export const zpopmax: CommandSpec = {
  name: "zpopmax",
  summary: "Takes the highest members out of a sorted set.",
  since: "5.0.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -2,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [key("key"), integer("count", OPTIONAL)],
  traits: { duration: "unbounded" },
  handler: (call) => popOne(call, true),
};

/** `ZPOPMIN` */
export const zpopmin: CommandSpec = {
  ...zpopmax,
  name: "zpopmin",
  summary: "Takes the lowest members out of a sorted set.",
  handler: (call) => popOne(call, false),
};

/** ZPOPMIN and ZPOPMAX. */
function popOne(call: Call, isMax: boolean): void {
  if (call.argc > 3) {
    call.refuse(errors.SYNTAX);
    return;
  }
  const hasCount = call.argc === 3;
  const count = hasCount ? readPopCount(call, 2) : 1;
  if (count === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_ZSET);
  if (entry === WRONG) return;
  if (entry === 0 || count === 0) {
    call.reply.array(0);
    return;
  }
  // One member without a count is no pair, whatever the protocol.
  take(
    call,
    entry,
    1,
    isMax,
    count,
    RANGE_SCORES | (hasCount ? 0 : RANGE_FLAT),
  );
}

/** Replies `count` members, removes them, and tells of it; how many there were. */
function take(
  call: Call,
  entry: number,
  keyIndex: number,
  isMax: boolean,
  count: number,
  flags: number,
): number {
  const { x } = call;
  const length = x.zsetCount(entry) >>> 0;
  const taken = Math.min(count, length);
  x.zrangeReply(entry, 0, taken, flags | (isMax ? RANGE_REVERSE : 0));
  const start = isMax ? length - taken : 0;
  call.keyspace.need(x.zsetRemoveRange(call.db, entry, start, taken));
  call.notify("zset", isMax ? "zpopmax" : "zpopmin", keyIndex);
  call.removeIfEmpty(entry, keyIndex, length - taken);
  return taken;
}

/** With a count, the key is followed by an array of pairs instead of one member and its score. */
const SORTED_SETS: PoppedType = {
  tag: TYPE_ZSET,
  front: "min",
  back: "max",
  pop(call, entry, index, isMin, count) {
    const { reply, x } = call;
    const isNested = count !== undefined;
    const flags = RANGE_SCORES |
      (isNested ? RANGE_PAIRS : RANGE_FLAT | RANGE_BARE);
    reply.array(isNested ? 2 : 3);
    reply.bulk(x.argPtr(index), x.argLength(index));
    const taken = take(call, entry, index, !isMin, count ?? 1, flags);
    const name = isMin ? "ZPOPMIN" : "ZPOPMAX";
    const key = call.effectArg(index);
    call.rewrite(isNested ? [name, key, String(taken)] : [name, key]);
  },
};
