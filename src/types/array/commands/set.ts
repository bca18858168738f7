/** Putting values into arrays by index. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { changeArray, needIndexes, needIndexesAt } from "./_array.ts";
import { TYPE_ARRAY } from "../../../core/mod.ts";

/** `ARSET` */
export const arset: CommandSpec = {
  name: "arset",
  summary: "Writes values to consecutive indexes of an array.",
  since: "8.8.0",
  group: "array",
  complexity: "O(N log S) for N values and S slices",
  arity: -4,
  flags: ["write", "denyoom", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("index"), string("value", MULTIPLE)],
  handler: arsetHandler,
};

/** `ARMSET` */
export const armset: CommandSpec = {
  ...arset,
  name: "armset",
  summary: "Writes values to individual indexes of an array.",
  arguments: [
    key("key"),
    block("data", [integer("index"), string("value")], MULTIPLE),
  ],
  handler: armsetHandler,
};

function arsetHandler(call: Call): void {
  const { db, reply, x } = call;
  if (!needIndexesAt(call, 2)) return;
  if (!x.arraySetFits()) return reply.error("ERR array index overflow");
  const found = call.lookupWriteOf(1, TYPE_ARRAY);
  if (found === WRONG) return;
  const added = changeArray(
    call,
    found,
    (entry) => x.arraySetArguments(db, entry),
  );
  call.notify("array", "arset", 1);
  reply.integer(added);
}

function armsetHandler(call: Call): void {
  const { db, reply, x } = call;
  if (call.argc % 2 !== 0) return reply.error(errors.wrongArity("armset"));
  if (!needIndexes(call, 2, 2)) return;
  const found = call.lookupWriteOf(1, TYPE_ARRAY);
  if (found === WRONG) return;
  const added = changeArray(call, found, (entry) => x.arraySetPairs(db, entry));
  call.notify("array", "armset", 1);
  reply.integer(added);
}
