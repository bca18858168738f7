/** Pops that wait for an element. */

import { type Call, WRONG } from "../../../framework/call.ts";
import { readTimeout } from "../../../framework/timeout.ts";
import {
  type CommandSpec,
  double,
  integer,
  key,
  keyRange,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { popElements, whereArgument } from "./_lists.ts";
import { popFromFirst } from "./pop.ts";
import { TYPE_LIST } from "../../../core/mod.ts";
import { secondsAt } from "../../../framework/blocking_timeout.ts";
import { countedKeys } from "../../_arguments.ts";
import { readMultiPop, waitToPop } from "../../_pops.ts";

const BLOCKING_POP = {
  group: "list",
  complexity: "O(N) for N keys",
  arity: -3,
  flags: ["write", "blocking"],
  keys: [keyRange(1, -2, 1, "RW", "access", "delete")],
  arguments: [key("key", MULTIPLE), double("timeout")],
  traits: {
    duration: "bounded",
    timeoutMs: secondsAt(-1),
    spanning: "first pop",
  },
} as const;

/** `BLPOP` */
export const blpop: CommandSpec = {
  name: "blpop",
  summary:
    "Pops the head of the first non-empty list, waiting if all are empty.",
  since: "2.0.0",
  ...BLOCKING_POP,
  history: [["6.0.0", "The timeout can have a fraction."]],
  handler: (call) => blockingPop(call, true),
};

/** `BRPOP` */
export const brpop: CommandSpec = {
  name: "brpop",
  summary:
    "Pops the tail of the first non-empty list, waiting if all are empty.",
  since: "2.0.0",
  ...BLOCKING_POP,
  history: [["6.0.0", "The timeout can have a fraction."]],
  handler: (call) => blockingPop(call, false),
};

/** `BLMPOP` */
export const blmpop: CommandSpec = {
  name: "blmpop",
  summary:
    "Pops elements from the first non-empty list, waiting if all are empty.",
  since: "7.0.0",
  group: "list",
  complexity: "O(K+N) for K keys and N elements popped",
  arity: -5,
  flags: ["write", "blocking"],
  keys: [countedKeys(2, "RW", "access", "delete")],
  arguments: [
    double("timeout"),
    integer("numkeys"),
    key("key", MULTIPLE),
    whereArgument("where"),
    integer("count", { token: "COUNT", optional: true }),
  ],
  traits: { timeoutMs: secondsAt(1), spanning: "first pop" },
  handler: blmpopHandler,
};

function blockingPop(call: Call, isLeft: boolean): void {
  const { reply, x } = call;
  const last = call.argc - 1;
  const timeoutMs = readTimeout(call, last);
  if (timeoutMs === undefined) return;
  for (let index = 1; index < last; index++) {
    const entry = call.lookupWriteOf(index, TYPE_LIST);
    if (entry === WRONG) return;
    if (entry === 0) continue;
    reply.array(2);
    reply.bulk(x.argPtr(index), x.argLength(index));
    popElements(call, entry, index, isLeft, 1);
    call.rewrite([isLeft ? "LPOP" : "RPOP", call.effectArg(index)]);
    return;
  }
  waitToPop(call, TYPE_LIST, { firstKey: 1, keyCount: last - 1 }, timeoutMs);
}

function blmpopHandler(call: Call): void {
  const wanted = readMultiPop(call, 2, "left", "right");
  if (wanted === undefined) return;
  const timeoutMs = readTimeout(call, 1);
  if (timeoutMs === undefined) return;
  if (!popFromFirst(call, wanted)) {
    waitToPop(call, TYPE_LIST, wanted, timeoutMs);
  }
}
