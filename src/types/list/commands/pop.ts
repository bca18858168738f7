/** Elements taken from the ends. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { popElements, whereArgument } from "./_lists.ts";
import { TYPE_LIST } from "../../../core/mod.ts";
import { countedKeys } from "../../_arguments.ts";
import { type MultiPop, readMultiPop } from "../../_pops.ts";

const POP = {
  group: "list",
  complexity: "O(N) for N elements popped",
  arity: -2,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "access", "delete")],
  arguments: [
    key("key"),
    integer("count", { since: "6.2.0", optional: true }),
  ],
  traits: { duration: "unbounded" },
} as const;

/** `LPOP` */
export const lpop: CommandSpec = {
  name: "lpop",
  summary: "Takes elements off a list's head.",
  since: "1.0.0",
  ...POP,
  history: [["6.2.0", "Takes a count."]],
  handler: (call) => pop(call, true),
};

/** `RPOP` */
export const rpop: CommandSpec = {
  name: "rpop",
  summary: "Takes elements off a list's tail.",
  since: "1.0.0",
  ...POP,
  history: [["6.2.0", "Takes a count."]],
  handler: (call) => pop(call, false),
};

/** `LMPOP` */
export const lmpop: CommandSpec = {
  name: "lmpop",
  summary: "Pops elements from the first non-empty list.",
  since: "7.0.0",
  group: "list",
  complexity: "O(K+N) for K keys and N elements popped",
  arity: -4,
  flags: ["write"],
  keys: [countedKeys(1, "RW", "access", "delete")],
  arguments: [
    integer("numkeys"),
    key("key", MULTIPLE),
    whereArgument("where"),
    integer("count", { token: "COUNT", optional: true }),
  ],
  traits: { spanning: "first pop" },
  handler: lmpopHandler,
};

function pop(call: Call, isLeft: boolean): void {
  const { reply, x } = call;
  if (call.argc > 3) {
    reply.error(errors.wrongArity(call.entry.fullName));
    return;
  }
  const hasCount = call.argc === 3;
  const count = hasCount
    ? call.needIntegerIn(
      2,
      0,
      Infinity,
      "ERR value is out of range, must be positive",
    )
    : 1;
  if (count === undefined) return;
  const entry = call.lookupWriteOf(1, TYPE_LIST);
  if (entry === WRONG) return;
  if (entry === 0) {
    if (hasCount) reply.nullArray();
    else reply.null();
    return;
  }
  const taken = Math.min(count, x.listLengthOf(entry) >>> 0);
  if (hasCount) reply.array(taken);
  if (taken > 0) popElements(call, entry, 1, isLeft, taken);
}

/**
 * Pops from the first of the keys that is a list. False if none is, and
 * nothing has been replied.
 */
export function popFromFirst(
  call: Call,
  { firstKey, keyCount, isFront: isLeft, count }: MultiPop,
): boolean {
  const { reply, x } = call;
  for (let index = firstKey; index < firstKey + keyCount; index++) {
    const entry = call.lookupWriteOf(index, TYPE_LIST);
    if (entry === WRONG) return true;
    if (entry === 0) continue;
    const taken = Math.min(count, x.listLengthOf(entry) >>> 0);
    reply.array(2);
    reply.bulk(x.argPtr(index), x.argLength(index));
    reply.array(taken);
    popElements(call, entry, index, isLeft, taken);
    call.rewrite([
      isLeft ? "LPOP" : "RPOP",
      call.effectArg(index),
      taken,
    ]);
    return true;
  }
  return false;
}

function lmpopHandler(call: Call): void {
  const wanted = readMultiPop(call, 1, "left", "right");
  if (wanted === undefined) return;
  if (!popFromFirst(call, wanted)) call.reply.nullArray();
}
