/** Removing members from sorted sets. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { type RangeKind, readRange, spanOf } from "./_ranges.ts";
import { TYPE_ZSET } from "../../../core/mod.ts";

/** `ZREM` */
export const zrem: CommandSpec = {
  name: "zrem",
  summary: "Takes members out of a sorted set.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -3,
  flags: ["write", "fast"],
  history: [["2.4.0", "Takes several members."]],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("member", MULTIPLE)],
  handler: zremHandler,
};

const REMOVE_RANGE = {
  group: "sorted-set",
  complexity: "At most O(M log N) for M of N members",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
} as const;

/** `ZREMRANGEBYLEX` */
export const zremrangebylex: CommandSpec = {
  name: "zremrangebylex",
  summary: "Deletes the members between two names.",
  since: "2.8.9",
  ...REMOVE_RANGE,
  arguments: [key("key"), string("min"), string("max")],
  handler: (call) => removeRange(call, "lex"),
};

/** `ZREMRANGEBYRANK` */
export const zremrangebyrank: CommandSpec = {
  name: "zremrangebyrank",
  summary: "Deletes the members between two ranks.",
  since: "2.0.0",
  ...REMOVE_RANGE,
  arguments: [key("key"), integer("start"), integer("stop")],
  handler: (call) => removeRange(call, "rank"),
};

/** `ZREMRANGEBYSCORE` */
export const zremrangebyscore: CommandSpec = {
  name: "zremrangebyscore",
  summary: "Deletes the members between two scores.",
  since: "1.2.0",
  ...REMOVE_RANGE,
  arguments: [key("key"), double("min"), double("max")],
  handler: (call) => removeRange(call, "score"),
};

function zremHandler(call: Call): void {
  const { x } = call;
  const entry = call.lookupWriteOf(1, TYPE_ZSET);
  if (entry === WRONG) return;
  const removed = entry === 0 ? 0 : x.zremRun(call.db, entry);
  if (removed < 0) throw new OutOfMemory();
  if (removed > 0) {
    call.notify("zset", "zrem", 1);
    call.removeIfEmpty(entry, 1, x.zsetCount(entry));
  }
  call.reply.integer(removed);
}

function removeRange(call: Call, kind: RangeKind): void {
  const { x } = call;
  const range = readRange(call, kind, 2, 3);
  if (range === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_ZSET);
  if (entry === WRONG) return;
  if (entry === 0) {
    call.reply.integer(0);
    return;
  }
  const { start, count } = spanOf(call, entry, range, false);
  if (count > 0) {
    // With different scores, a range of members depends on the encoding, which a replica may not share.
    const isAmbiguous = kind === "lex" && x.zsetHasOneScore(entry) === 0;
    call.keyspace.need(x.zsetRemoveRange(call.db, entry, start, count));
    if (isAmbiguous) {
      call.rewrite([
        "ZREMRANGEBYRANK",
        call.effectArg(1),
        String(start),
        String(start + count - 1),
      ]);
    }
    call.notify("zset", call.entry.fullName, 1);
    call.removeIfEmpty(entry, 1, x.zsetCount(entry));
  }
  call.reply.integer(count);
}
