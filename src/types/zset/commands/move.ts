/** Members moved from one sorted set to another, with their scores. */

import { TYPE_ZSET, ZSET_NX, ZSET_XX } from "../../../core/mod.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import { readTimeout } from "../../../framework/timeout.ts";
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
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import {
  limited,
  type Range,
  readRange,
  type Span,
  spanOf,
} from "./_ranges.ts";
import { secondsAt } from "../../../framework/blocking_timeout.ts";
import { readCountOption, waitToMove } from "../../_pops.ts";

const KEYS = [keyAt(1, "RW", "access", "delete"), keyAt(2, "RW", "update")];

const KEY_ARGUMENTS = [
  key("source"),
  key("destination", { keySpecIndex: 1 }),
];

const COUNT = integer("count", { token: "COUNT", optional: true });

/** `ZMOVE` */
export const zmove: CommandSpec = {
  name: "zmove",
  summary:
    "Transfers the lowest or highest members, or a range, to another sorted set.",
  since: "8.12.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    oneOf("selection", [
      token("min", "MIN"),
      token("max", "MAX"),
      block("score-range", [
        token("byscore", "BYSCORE"),
        double("score-min"),
        double("score-max"),
      ]),
    ]),
    COUNT,
  ],
  traits: { spanning: "sorted set move" },
  handler: zmoveHandler,
};

/** `BZMOVE` */
export const bzmove: CommandSpec = {
  name: "bzmove",
  summary:
    "Transfers the lowest or highest members to another sorted set, waiting if there are none.",
  since: "8.12.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -5,
  flags: ["write", "denyoom", "blocking"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    oneOf("where", [token("min", "MIN"), token("max", "MAX")]),
    double("timeout"),
    COUNT,
  ],
  traits: { timeoutMs: secondsAt(4), spanning: "sorted set move" },
  handler: bzmoveHandler,
};

/** `ZMOVEMEMBER` */
export const zmovemember: CommandSpec = {
  name: "zmovemember",
  summary:
    "Transfers the given members to another sorted set, with their scores.",
  since: "8.12.0",
  group: "sorted-set",
  complexity: "O(M log N) for M of N members",
  arity: -6,
  flags: ["write", "denyoom"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    oneOf("condition", [token("nx", "NX"), token("xx", "XX")], OPTIONAL),
    block("members", [
      integer("num-members"),
      string("member", MULTIPLE),
    ], { token: "MEMBERS" }),
  ],
  traits: { spanning: "member move" },
  handler: zmovememberHandler,
};

/** Members that ZMOVE is to move: from an end, or from the lowest of a range on. */
interface Selection {
  readonly isMax: boolean;
  readonly range: Range | undefined;
  /** At most so many. */
  readonly count: number;
}

/** Reads `[COUNT n]`, which ends the command; replies an error and returns undefined. */
function readCount(call: Call, index: number): number | undefined {
  if (call.argc === index) return Infinity;
  if (call.argc !== index + 2 || !call.argIs(index, "count")) {
    return call.refuse(errors.SYNTAX);
  }
  return readCountOption(call, index + 1);
}

/** Reads MIN or MAX, and the count from an argument on, which is 1 if there is none. */
function readEnd(call: Call, countIndex: number): Selection | undefined {
  const isMax = call.argIs(3, "max");
  if (!isMax && !call.argIs(3, "min")) return call.refuse(errors.SYNTAX);
  const count = readCount(call, countIndex);
  if (count === undefined) return undefined;
  return { isMax, range: undefined, count: count === Infinity ? 1 : count };
}

function zmoveHandler(call: Call): void {
  if (!call.argIs(3, "byscore")) {
    const selection = readEnd(call, 4);
    if (selection !== undefined) move(call, selection);
    return;
  }
  if (call.argc < 6) {
    call.refuse(errors.SYNTAX);
    return;
  }
  const range = readRange(call, "score", 4, 5);
  if (range === undefined) return;
  const count = readCount(call, 6);
  if (count !== undefined) move(call, { isMax: false, range, count });
}

function move(call: Call, selection: Selection): void {
  const source = call.lookupWriteOf(1, TYPE_ZSET);
  if (source === 0) call.reply.nullArray();
  else if (source !== WRONG) moveSelected(call, source, selection);
}

function bzmoveHandler(call: Call): void {
  const selection = readEnd(call, 5);
  if (selection === undefined) return;
  const timeoutMs = readTimeout(call, 4);
  if (timeoutMs === undefined) return;
  const source = call.lookupWriteOf(1, TYPE_ZSET);
  if (source === WRONG) return;
  if (source === 0) {
    if (call.argText(1) === call.argText(2)) return call.reply.nullArray();
    return waitToMove(call, TYPE_ZSET, timeoutMs);
  }
  if (!moveSelected(call, source, selection)) return;
  const indexes = call.argc === 7 ? [1, 2, 3, 5, 6] : [1, 2, 3];
  call.rewrite(["ZMOVE", ...indexes.map((index) => call.effectArg(index))]);
}

/** Ranks of the members selected, from the highest score down if they are that way. */
function selectedIn(
  call: Call,
  source: number,
  { range, count }: Selection,
): Span {
  if (range !== undefined) {
    return limited(spanOf(call, source, range, false), false, 0, count);
  }
  const length = call.x.zsetCount(source) >>> 0;
  return { start: 0, count: Math.min(count, length) };
}

/** False after replying that nothing has been moved, or why not. */
function moveSelected(
  call: Call,
  source: number,
  selection: Selection,
): boolean {
  const { db, x } = call;
  const { isMax, range } = selection;
  const event = range !== undefined ? "zrem" : isMax ? "zpopmax" : "zpopmin";
  return moveMembers(call, source, event, (target) => {
    const { start, count } = selectedIn(call, source, selection);
    if (count === 0) return 0;
    return x.zmoveRange(db, source, target, start, count, isMax ? 1 : 0);
  });
}

/**
 * Has members moved, replies them and tells of it. `run` is given the other set, 0
 * if there is none, and returns how many it has moved, -1 when out of memory. False
 * after replying that nothing has been moved, or why not.
 */
function moveMembers(
  call: Call,
  source: number,
  event: string,
  run: (target: number) => number,
): boolean {
  const { reply, x } = call;
  const target = call.lookupWriteOf(2, TYPE_ZSET);
  if (target === WRONG) return false;
  const count = source === target ? 0 : allOrNone(call, () => run(target));
  if (count === 0) {
    reply.nullArray();
    return false;
  }
  if (call.hasTranslator) tellMoved(call);
  x.zmoveReply();
  // Each member that was moved is one change, and nothing else.
  const changed = x.zmoveChanged() >>> 0;
  const left = x.zsetCount(source) >>> 0;
  call.addDirty(-changed - (left === 0 ? 1 : 0));
  call.notify("zset", event, 1);
  call.removeIfEmpty(source, 1, left);
  if (target === 0) call.notify("new", "new", 2);
  if (changed > 0) call.notify("zset", "zadd", 2);
  return true;
}

/** Has a Redis that follows told of each member that has been moved. */
function tellMoved(call: Call): void {
  const { core, x } = call;
  const members: Uint8Array[] = [];
  const pairs: EffectArgument[] = [];
  for (let more = x.zmoveNext(1); more !== 0; more = x.zmoveNext(0)) {
    const member = core.bytes(x.zmovePtr(), x.zmoveLength());
    members.push(member);
    pairs.push(x.zmoveScore(), member);
  }
  call.translate(() => {
    call.emit(["ZREM", call.effectArg(1), ...members]);
    call.emit(["ZADD", call.effectArg(2), ...pairs]);
  });
}

/** Request of ZMOVEMEMBER. */
interface Members {
  /** The argument that is the first of them. */
  readonly first: number;
  readonly count: number;
  /** ZSET_NX or ZSET_XX. */
  readonly condition: number;
}

/** Reads `[NX | XX] MEMBERS n member…`, in either order; replies errors. */
function readMembers(call: Call): Members | undefined {
  let condition = 0;
  let [first, count] = [0, 0];
  for (let i = 3; i < call.argc; i++) {
    const bit = call.argIs(i, "nx")
      ? ZSET_NX
      : call.argIs(i, "xx")
      ? ZSET_XX
      : 0;
    const isMembers = first === 0 && call.argIs(i, "members");
    if ((condition & bit) !== 0 || bit === 0 && !isMembers) {
      return call.refuse(errors.SYNTAX);
    }
    condition |= bit;
    if (!isMembers) continue;
    if (i + 1 === call.argc) return call.refuse(errors.SYNTAX);
    const given = call.needIntegerIn(
      i + 1,
      1,
      Infinity,
      "ERR Number of members must be a positive integer",
    );
    if (given === undefined) return undefined;
    [first, count] = [i + 2, given];
    if (first + count > call.argc) {
      return call.refuse(
        "ERR The `num-members` parameter must match the number of arguments",
      );
    }
    i += 1 + count;
  }
  if (first === 0) return call.refuse(errors.SYNTAX);
  if (condition === (ZSET_NX | ZSET_XX)) {
    return call.refuse(
      "ERR XX and NX options at the same time are not compatible",
    );
  }
  return { first, count, condition };
}

function zmovememberHandler(call: Call): void {
  const members = readMembers(call);
  if (members === undefined) return;
  const { first, count, condition } = members;
  const source = call.lookupWriteOf(1, TYPE_ZSET);
  if (source === WRONG) return;
  if (source === 0) {
    call.reply.nullArray();
    return;
  }
  moveMembers(
    call,
    source,
    "zrem",
    (target) =>
      call.x.zmoveMembers(call.db, source, target, first, count, condition),
  );
}
