/** Elements moved from one list to another. */

import { type Call, WRONG } from "../../../framework/call.ts";
import { areApart } from "../../../framework/effects_by_slot.ts";
import { readTimeout } from "../../../framework/timeout.ts";
import {
  type CommandSpec,
  double,
  key,
  keyAt,
} from "../../../framework/spec.ts";
import { readIsLeft, removeIfEmptied, whereArgument } from "./_lists.ts";
import { TYPE_LIST } from "../../../core/mod.ts";
import { secondsAt } from "../../../framework/blocking_timeout.ts";
import { waitToMove } from "../../_pops.ts";

/** Keys of the commands that move elements. */
export const KEYS = [
  keyAt(1, "RW", "access", "delete"),
  keyAt(2, "RW", "insert"),
];

export const KEY_ARGUMENTS = [
  key("source"),
  key("destination", { keySpecIndex: 1 }),
];

/** `LMOVE` */
export const lmove: CommandSpec = {
  name: "lmove",
  summary: "Transfers an element from an end of one list to an end of another.",
  since: "6.2.0",
  group: "list",
  complexity: "O(1)",
  arity: 5,
  flags: ["write", "denyoom"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    whereArgument("wherefrom"),
    whereArgument("whereto"),
  ],
  traits: { duration: "bounded", spanning: "list move" },
  handler: lmoveHandler,
};

/** `RPOPLPUSH` */
export const rpoplpush: CommandSpec = {
  ...lmove,
  name: "rpoplpush",
  summary: "Transfers one list's tail to another's head.",
  since: "1.2.0",
  arity: 3,
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`LMOVE` with `RIGHT` and `LEFT`",
  arguments: KEY_ARGUMENTS,
  handler: (call) => move(call, false, true),
};

/** `BLMOVE` */
export const blmove: CommandSpec = {
  name: "blmove",
  summary:
    "Transfers an element from an end of one list to an end of another, waiting if there is none.",
  since: "6.2.0",
  group: "list",
  complexity: "O(1)",
  arity: 6,
  flags: ["write", "denyoom", "blocking"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    whereArgument("wherefrom"),
    whereArgument("whereto"),
    double("timeout"),
  ],
  traits: {
    duration: "bounded",
    timeoutMs: secondsAt(-1),
    spanning: "list move",
  },
  handler: blmoveHandler,
};

/** `BRPOPLPUSH` */
export const brpoplpush: CommandSpec = {
  ...blmove,
  name: "brpoplpush",
  summary:
    "Transfers one list's tail to another's head, waiting if there is none.",
  since: "2.2.0",
  arity: 4,
  docFlags: ["deprecated"],
  deprecatedSince: "6.2.0",
  replacedBy: "`BLMOVE` with `RIGHT` and `LEFT`",
  history: [["6.0.0", "The timeout can have a fraction."]],
  arguments: [...KEY_ARGUMENTS, double("timeout")],
  handler: brpoplpushHandler,
};

function lmoveHandler(call: Call): void {
  const fromLeft = readIsLeft(call, 3);
  if (fromLeft === undefined) return;
  const toLeft = readIsLeft(call, 4);
  if (toLeft !== undefined) move(call, fromLeft, toLeft);
}

function move(call: Call, fromLeft: boolean, toLeft: boolean): void {
  const source = call.lookupWriteOf(1, TYPE_LIST);
  if (source === 0) call.reply.null();
  else if (source !== WRONG) moveElement(call, source, fromLeft, toLeft);
}

/** False after replying that the destination is no list. */
function moveElement(
  call: Call,
  source: number,
  fromLeft: boolean,
  toLeft: boolean,
): boolean {
  const { core, db, keyspace, x } = call;
  const target = call.lookupWriteOf(2, TYPE_LIST);
  if (target === WRONG) return false;
  const toHead = toLeft ? 1 : 0;
  const fromHead = fromLeft ? 1 : 0;
  try {
    keyspace.need(x.listHold(source, fromHead));
    keyspace.need(
      target === 0
        ? x.listCreate(db, x.argPtr(2), x.argLength(2), toHead, 0, 1)
        : x.listPush(db, target, toHead, 0, 1),
    );
    keyspace.need(x.listDrop(db, source, fromHead, 1));
    if (areApart(call, 1, 2)) {
      const element = core.bytes(x.listHeld(), x.listHeldLength());
      call.rewrite([fromLeft ? "LPOP" : "RPOP", call.effectArg(1)]);
      call.rewrite([toLeft ? "LPUSH" : "RPUSH", call.effectArg(2), element]);
    }
    call.reply.bulk(x.listHeld(), x.listHeldLength());
  } finally {
    x.listRelease();
  }
  if (target === 0) call.notify("new", "new", 2);
  call.notify("list", toLeft ? "lpush" : "rpush", 2);
  call.notify("list", fromLeft ? "lpop" : "rpop", 1);
  removeIfEmptied(call, source, 1, x.listLengthOf(source) >>> 0);
  return true;
}

function blmoveHandler(call: Call): void {
  const fromLeft = readIsLeft(call, 3);
  if (fromLeft === undefined) return;
  const toLeft = readIsLeft(call, 4);
  if (toLeft === undefined) return;
  if (!blockingMove(call, 5, fromLeft, toLeft) || call.isRewritten) return;
  call.rewrite(["LMOVE", ...call.effectArgs(1, 4)]);
}

function brpoplpushHandler(call: Call): void {
  if (!blockingMove(call, 3, false, true) || call.isRewritten) return;
  call.rewrite(["RPOPLPUSH", call.effectArg(1), call.effectArg(2)]);
}

/** True if an element has been moved. */
function blockingMove(
  call: Call,
  timeoutIndex: number,
  fromLeft: boolean,
  toLeft: boolean,
): boolean {
  const timeoutMs = readTimeout(call, timeoutIndex);
  if (timeoutMs === undefined) return false;
  const source = call.lookupWriteOf(1, TYPE_LIST);
  if (source === WRONG) return false;
  if (source !== 0) return moveElement(call, source, fromLeft, toLeft);
  if (call.canBlock) waitToMove(call, TYPE_LIST, timeoutMs);
  else call.reply.null();
  return false;
}
