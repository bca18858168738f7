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
import { multiPop, type PoppedType, readPopCount } from "../../_pops.ts";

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
  handler: (call) => multiPop(call, LISTS),
};

function pop(call: Call, isLeft: boolean): void {
  const { reply, x } = call;
  if (call.argc > 3) {
    reply.error(errors.wrongArity(call.entry.fullName));
    return;
  }
  const hasCount = call.argc === 3;
  const count = hasCount ? readPopCount(call, 2) : 1;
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

/** How the pops from several keys take from a list. */
export const LISTS: PoppedType = {
  tag: TYPE_LIST,
  front: "left",
  back: "right",
  pop(call, entry, index, isLeft, count) {
    const { reply, x } = call;
    const taken = Math.min(count ?? 1, x.listLengthOf(entry) >>> 0);
    reply.array(2);
    reply.bulk(x.argPtr(index), x.argLength(index));
    if (count !== undefined) reply.array(taken);
    popElements(call, entry, index, isLeft, taken);
    const name = isLeft ? "LPOP" : "RPOP";
    const key = call.effectArg(index);
    call.rewrite(count === undefined ? [name, key] : [name, key, taken]);
  },
};
