/** Several elements moved from one list to another at once. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { readTimeout } from "../../../framework/timeout.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type ArgumentSpec,
  block,
  type CommandSpec,
  double,
  integer,
  oneOf,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { readIsLeft, removeIfEmptied, whereArgument } from "./_lists.ts";
import { KEY_ARGUMENTS, KEYS } from "./move.ts";
import { TYPE_LIST } from "../../../core/mod.ts";
import { secondsAt } from "../../../framework/blocking_timeout.ts";
import { readCountOption, waitToMove } from "../../_pops.ts";

const HOW_MANY: ArgumentSpec = block("how-many", [
  oneOf("selector", [
    integer("count", { token: "COUNT" }),
    integer("exactly", { token: "EXACTLY" }),
  ]),
  oneOf("ordering", [token("obo", "OBO"), token("bulk", "BULK")]),
], OPTIONAL);

/** `LMOVEM` */
export const lmovem: CommandSpec = {
  name: "lmovem",
  summary: "Transfers several elements between the ends of lists.",
  since: "8.10.0",
  group: "list",
  complexity: "O(N) for N elements moved",
  arity: -5,
  flags: ["write", "denyoom"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    whereArgument("wherefrom"),
    whereArgument("whereto"),
    HOW_MANY,
  ],
  traits: { spanning: "list move" },
  handler: lmovemHandler,
};

/** `BLMOVEM` */
export const blmovem: CommandSpec = {
  name: "blmovem",
  summary:
    "Transfers several elements between the ends of lists, waiting if there are too few.",
  since: "8.10.0",
  group: "list",
  complexity: "O(N) for N elements moved",
  arity: -6,
  flags: ["write", "denyoom", "blocking"],
  keys: KEYS,
  arguments: [
    ...KEY_ARGUMENTS,
    whereArgument("wherefrom"),
    whereArgument("whereto"),
    double("timeout"),
    HOW_MANY,
  ],
  traits: { timeoutMs: secondsAt(5), spanning: "list move" },
  handler: blmovemHandler,
};

/** For more elements, a Redis that follows is sent both lists. */
const SINGLE_MOVES_MAX = 1000;

/** Where elements come from and go to. */
interface Ends {
  readonly fromLeft: boolean;
  readonly toLeft: boolean;
  /** They keep their order, as if all were taken and put down in one piece. */
  readonly isBulk: boolean;
}

/** Request of LMOVEM and BLMOVEM. */
interface Move extends Ends {
  readonly count: number;
  /** None are moved if there are fewer. */
  readonly isExact: boolean;
}

/** Reads `LEFT|RIGHT LEFT|RIGHT`, and the options from an argument on; replies errors. */
function readMove(call: Call, options: number): Move | undefined {
  const fromLeft = readIsLeft(call, 3);
  if (fromLeft === undefined) return undefined;
  const toLeft = readIsLeft(call, 4);
  if (toLeft === undefined) return undefined;
  const ends = { fromLeft, toLeft };
  if (call.argc === options) {
    return { ...ends, count: 1, isExact: false, isBulk: false };
  }
  const isExact = call.argIs(options, "exactly");
  const isBulk = call.argIs(options + 2, "bulk");
  if (
    call.argc !== options + 3 ||
    !isExact && !call.argIs(options, "count") ||
    !isBulk && !call.argIs(options + 2, "obo")
  ) {
    return call.refuse(errors.SYNTAX);
  }
  const count = readCountOption(call, options + 1);
  return count === undefined ? undefined : { ...ends, count, isExact, isBulk };
}

function lmovemHandler(call: Call): void {
  const wanted = readMove(call, 5);
  if (wanted === undefined) return;
  const source = call.lookupWriteOf(1, TYPE_LIST);
  if (source === WRONG) return;
  const count = movable(call, source, wanted);
  // As Redis does; its documentation speaks of an empty array if there is no list.
  if (count === 0) call.reply.nullArray();
  else moveMany(call, source, wanted, count);
}

function blmovemHandler(call: Call): void {
  const wanted = readMove(call, 6);
  if (wanted === undefined) return;
  const timeoutMs = readTimeout(call, 5);
  if (timeoutMs === undefined) return;
  const source = call.lookupWriteOf(1, TYPE_LIST);
  if (source === WRONG) return;
  const count = movable(call, source, wanted);
  if (count === 0) return waitToMove(call, TYPE_LIST, timeoutMs);
  if (!moveMany(call, source, wanted, count)) return;
  call.rewrite([
    "LMOVEM",
    ...call.effectArgs(1, 4),
    "EXACTLY",
    count,
    wanted.isBulk ? "BULK" : "OBO",
  ]);
}

/** How many elements of a list, or of no list, are to be moved now. */
function movable(call: Call, source: number, { count, isExact }: Move): number {
  const length = source === 0 ? 0 : call.x.listLengthOf(source) >>> 0;
  return isExact && length < count ? 0 : Math.min(count, length);
}

/** Moves elements that are there. False after replying that the destination is no list. */
function moveMany(
  call: Call,
  source: number,
  { fromLeft, toLeft, isBulk }: Ends,
  count: number,
): boolean {
  const { db, keyspace, x } = call;
  const target = call.lookupWriteOf(2, TYPE_LIST);
  if (target === WRONG) return false;
  const first = fromLeft ? 0 : (x.listLengthOf(source) >>> 0) - count;
  const last = first + count - 1;
  // One by one, they are put down in the order in which they are taken.
  const isForwards = isBulk ? !toLeft : fromLeft;
  const startOf = (forwards: boolean) => forwards ? first : last;
  // The reply has the order that they have in the destination.
  const repliesForwards = isForwards !== toLeft;
  call.reply.array(count);
  keyspace.need(
    x.listReply(
      source,
      startOf(repliesForwards),
      count,
      repliesForwards ? 0 : 1,
    ),
  );
  const [key, keyLength] = [x.argPtr(2), x.argLength(2)];
  const toHead = toLeft ? 1 : 0;
  keyspace.need(
    x.listCarry(source, startOf(isForwards), count, isForwards ? 0 : 1),
  );
  try {
    // In the same list, those that are pushed in front move the others.
    const left = source === target && toLeft ? first + count : first;
    allOrNone(call, () => {
      const pushed = target === 0
        ? x.listCreate(db, key, keyLength, toHead, 1, count)
        : x.listPush(db, target, toHead, 1, count);
      if (pushed === 0) return -1;
      return x.listLeave(db, source, left, count) === 0 ? -1 : 0;
    });
  } finally {
    x.listCarried();
  }
  // Single moves cannot turn round the end of a list that stays where it is.
  const isTurned = source === target && fromLeft === toLeft && !isBulk;
  if (count <= SINGLE_MOVES_MAX && !isTurned) {
    call.translate(() => tellMoves(call, { fromLeft, toLeft, isBulk }, count));
  } else call.translate();
  // Each element that was moved is one change.
  call.addDirty(-count);
  if (target === 0) call.notify("new", "new", 2);
  call.notify("list", toLeft ? "lpush" : "rpush", 2);
  call.notify("list", fromLeft ? "lpop" : "rpop", 1);
  removeIfEmptied(call, source, 1, x.listLengthOf(source) >>> 0);
  return true;
}

/** Emits what has been done as single moves. */
function tellMoves(
  call: Call,
  { fromLeft, toLeft, isBulk }: Ends,
  count: number,
): void {
  const [source, target] = [call.effectArg(1), call.effectArg(2)];
  const end = (isLeft: boolean) => isLeft ? "LEFT" : "RIGHT";
  // Taken one by one, they would be turned round: they go round their list first.
  const isRound = isBulk && fromLeft === toLeft;
  if (isRound) {
    for (let i = 0; i < count; i++) {
      call.emit(["LMOVE", source, source, end(fromLeft), end(!fromLeft)]);
    }
  }
  const from = end(isRound ? !fromLeft : fromLeft);
  for (let i = 0; i < count; i++) {
    call.emit(["LMOVE", source, target, from, end(toLeft)]);
  }
}
