/** Adding members to sorted sets, and changing their scores. */

import {
  RUN_NAN,
  TYPE_ZSET,
  ZSET_GT,
  ZSET_INCR,
  ZSET_LT,
  ZSET_NX,
  ZSET_XX,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { allOrNoneIfScarce } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  double,
  integer,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../../framework/spec.ts";

/** An option of the reply alone. */
const CH = 32;

interface OptionWord {
  readonly word: string;
  readonly bit: number;
}

const WORDS: readonly OptionWord[] = [
  { word: "nx", bit: ZSET_NX },
  { word: "xx", bit: ZSET_XX },
  { word: "gt", bit: ZSET_GT },
  { word: "lt", bit: ZSET_LT },
  { word: "ch", bit: CH },
  { word: "incr", bit: ZSET_INCR },
];

/** `ZADD` */
export const zadd: CommandSpec = {
  name: "zadd",
  summary: "Puts members in a sorted set, or rescores them.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -4,
  flags: ["write", "denyoom", "fast"],
  history: [
    ["2.4.0", "Takes several members."],
    ["3.0.2", "Accepts `CH`, `INCR`, `NX` and `XX`."],
    ["6.2.0", "Accepts `GT` and `LT`."],
  ],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    oneOf("condition", [token("nx", "NX"), token("xx", "XX")], {
      since: "3.0.2",
      optional: true,
    }),
    oneOf("comparison", [token("gt", "GT"), token("lt", "LT")], {
      since: "6.2.0",
      optional: true,
    }),
    token("change", "CH", { since: "3.0.2", optional: true }),
    token("increment", "INCR", { since: "3.0.2", optional: true }),
    block("data", [double("score"), string("member")], MULTIPLE),
  ],
  handler: (call) => add(call, 0),
};

/** `ZINCRBY` */
export const zincrby: CommandSpec = {
  name: "zincrby",
  summary: "Adds an amount to a member's score.",
  since: "1.2.0",
  group: "sorted-set",
  complexity: "O(log N) for N members",
  arity: 4,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key"), integer("increment"), string("member")],
  handler: (call) => add(call, ZSET_INCR),
};

const DIGIT_NINE = 0x39;

/** The option at an argument, 0 if it is none. */
function optionAt(call: Call, index: number): number {
  // Nearly all scores begin with a digit or a sign.
  if (call.core.u8[call.argPtr(index) >>> 0] <= DIGIT_NINE) return 0;
  return WORDS.find(({ word }) => call.argIs(index, word))?.bit ?? 0;
}

/** The error if the options and the number of arguments after them do not agree. */
function conflictOf(options: number, count: number): string | undefined {
  const has = (bits: number) => (options & bits) === bits;
  if (count === 0 || count % 2 !== 0) return errors.SYNTAX;
  if (has(ZSET_NX | ZSET_XX)) {
    return "ERR XX and NX options at the same time are not compatible";
  }
  if (
    has(ZSET_GT | ZSET_NX) || has(ZSET_LT | ZSET_NX) || has(ZSET_GT | ZSET_LT)
  ) {
    return "ERR GT, LT, and/or NX options at the same time are not compatible";
  }
  if (has(ZSET_INCR) && count > 2) {
    return "ERR INCR option supports a single increment-element pair";
  }
}

/** Adds several members, or none of them. Throws OutOfMemory. */
function addMany(
  call: Call,
  entry: number,
  first: number,
  options: number,
): number {
  return allOrNoneIfScarce(
    call,
    () => call.x.zaddRun(call.db, entry, first, options) || -1,
  );
}

function add(call: Call, given: number): void {
  const { reply, x } = call;
  let options = given;
  let first = 2;
  for (; first < call.argc; first++) {
    const bit = optionAt(call, first);
    if (bit === 0) break;
    options |= bit;
  }
  const conflict = conflictOf(options, call.argc - first);
  if (conflict !== undefined) return reply.error(conflict);
  const read = x.zaddScores(first);
  if (read < 0) throw new OutOfMemory();
  if (read === 0) {
    reply.error(errors.NOT_A_FLOAT);
    return;
  }
  const entry = call.lookupWriteOf(1, TYPE_ZSET);
  if (entry === WRONG) return;
  const result = call.argc - first === 2
    ? x.zaddRun(call.db, entry, first, options)
    : addMany(call, entry, first, options);
  if (result === RUN_NAN) {
    reply.error("ERR resulting score is not a number (NaN)");
    return;
  }
  call.keyspace.need(result);
  const added = x.zaddAdded() >>> 0;
  const changed = added + (x.zaddUpdated() >>> 0);
  if (changed > 0) {
    if (entry === 0) call.notify("new", "new", 1);
    call.notify("zset", (options & ZSET_INCR) !== 0 ? "zincr" : "zadd", 1);
  }
  if ((options & ZSET_INCR) === 0) {
    reply.integer((options & CH) !== 0 ? changed : added);
  } else if (x.zaddProcessed()) reply.double(x.zaddScore());
  else reply.null();
}
