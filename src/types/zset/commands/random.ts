/** Members of sorted sets in no order: drawn at random, or a few at a time. */

import { RANGE_BARE, RANGE_SCORES, TYPE_ZSET } from "../../../core/mod.ts";
import { isReplyCut, writeDraws } from "../../../framework/long_reply.ts";
import { SCAN_NOSCORES } from "../../../framework/scan_options.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  pattern,
  token,
} from "../../../framework/spec.ts";
import { readRandomCount } from "../../_arguments.ts";
import { type ElementScan, scanElements } from "../../_scan.ts";

/** Members drawn between two looks at whether the reply still has room. */
const DRAWN_AT_ONCE = 1000;

/** Draws that hit a member drawn before are rare while so many times as many are left. */
const SPARSE = 3;
/** More draws are not remembered in a set, which would take 40 bytes of V8's heap for each. */
const DRAWN_SET_MAX = 250_000;

/** `ZRANDMEMBER` */
export const zrandmember: CommandSpec = {
  name: "zrandmember",
  summary: "Picks members of a sorted set at random.",
  since: "6.2.0",
  group: "sorted-set",
  complexity: "At most O(M log N) for M of N members",
  arity: -2,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    block("options", [
      integer("count"),
      token("withscores", "WITHSCORES", OPTIONAL),
    ], OPTIONAL),
  ],
  traits: { drawsElements: true },
  handler: zrandmemberHandler,
};

const MEMBER_SCAN: ElementScan = {
  type: TYPE_ZSET,
  optionFlags: SCAN_NOSCORES,
  run: (x, entry, cursor, count) => x.zscanRun(entry, cursor, count),
  reply: ({ reply, x }, entry, ptr, length, hasScores) => {
    const mark = reply.deferred();
    const count = x.zscanReply(entry, ptr, length, hasScores);
    reply.deferredArray(mark, count >>> 0);
  },
};

/** `ZSCAN` */
export const zscan: CommandSpec = {
  name: "zscan",
  summary: "Pages through a sorted set with a cursor.",
  since: "2.8.0",
  group: "sorted-set",
  complexity: "O(COUNT) per call",
  arity: -3,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("cursor"),
    pattern("pattern", { token: "MATCH", optional: true }),
    integer("count", { token: "COUNT", optional: true }),
    token("noscores", "NOSCORES", { since: "8.0.0", optional: true }),
  ],
  handler: (call) => scanElements(call, MEMBER_SCAN),
};

function zrandmemberHandler(call: Call): void {
  const { reply, x } = call;
  if (call.argc === 2) {
    const entry = call.lookupReadOf(1, TYPE_ZSET);
    if (entry === WRONG) return;
    if (entry === 0) reply.null();
    else {
      x.zrangeReply(
        entry,
        drawBelow(call, x.zsetCount(entry)),
        1,
        RANGE_BARE,
      );
    }
    return;
  }
  const count = readRandomCount(call, "withscores");
  if (count === undefined) return;
  const entry = call.lookupReadOf(1, TYPE_ZSET);
  if (entry === WRONG) return;
  if (entry === 0) {
    reply.array(0);
    return;
  }
  const flags = call.argc === 4 ? RANGE_SCORES : 0;
  if (count < 0n) {
    const draws = -Number(count);
    writeDraws(call, draws, () => replyDraws(call, entry, draws, flags));
  } else replyDistinct(call, entry, Number(count), flags);
}

/** A number from 0 to below a limit. */
function drawBelow(call: Call, limit: number): number {
  return Math.floor((call.x.random32() >>> 0) / 2 ** 32 * (limit >>> 0));
}

/** The header of that many members with what the flags ask for. */
function replyHeader(call: Call, count: number, flags: number): void {
  const isFlat = (flags & RANGE_SCORES) !== 0 && call.x.replyProtocol() === 2;
  call.reply.array(isFlat ? count * 2 : count);
}

/** Members that may come more than once. */
function replyDraws(
  call: Call,
  entry: number,
  count: number,
  flags: number,
): void {
  const { x } = call;
  const length = x.zsetCount(entry) >>> 0;
  replyHeader(call, count, flags);
  for (let i = 0; i < count; i++) {
    if (i % DRAWN_AT_ONCE === 0 && isReplyCut(call)) return;
    x.zrangeReply(entry, drawBelow(call, length), 1, flags | RANGE_BARE);
  }
}

/** Members none of which comes twice; all, if that many are asked for. */
function replyDistinct(
  call: Call,
  entry: number,
  count: number,
  flags: number,
): void {
  const { x } = call;
  const length = x.zsetCount(entry) >>> 0;
  if (count >= length) {
    x.zrangeReply(entry, 0, length, flags);
    return;
  }
  replyHeader(call, count, flags);
  if (count * SPARSE < length && count <= DRAWN_SET_MAX) {
    const drawn = new Set<number>();
    while (drawn.size < count) drawn.add(drawBelow(call, length));
    for (const rank of drawn) x.zrangeReply(entry, rank, 1, flags | RANGE_BARE);
    return;
  }
  // Of those left, each is as likely to be among those still wanted.
  let wanted = count;
  for (let rank = 0; wanted > 0; rank++) {
    if (drawBelow(call, length - rank) >= wanted) continue;
    x.zrangeReply(entry, rank, 1, flags | RANGE_BARE);
    wanted--;
  }
}
