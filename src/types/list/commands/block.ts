/** Pops that wait for an element. */

import {
  type CommandSpec,
  double,
  integer,
  key,
  keyRange,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { whereArgument } from "./_lists.ts";
import { LISTS } from "./pop.ts";
import { secondsAt } from "../../../framework/blocking_timeout.ts";
import { countedKeys } from "../../_arguments.ts";
import { blockingMultiPop, blockingPop } from "../../_pops.ts";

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
  handler: (call) => blockingPop(call, LISTS, true),
};

/** `BRPOP` */
export const brpop: CommandSpec = {
  name: "brpop",
  summary:
    "Pops the tail of the first non-empty list, waiting if all are empty.",
  since: "2.0.0",
  ...BLOCKING_POP,
  history: [["6.0.0", "The timeout can have a fraction."]],
  handler: (call) => blockingPop(call, LISTS, false),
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
  handler: (call) => blockingMultiPop(call, LISTS),
};
