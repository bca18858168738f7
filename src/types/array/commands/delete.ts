/** Deleting values of arrays. An array of which none is left is deleted, too. */

import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
} from "../../../framework/spec.ts";
import { deleteValues, needIndexes } from "./_array.ts";

/** `ARDEL` */
export const ardel: CommandSpec = {
  name: "ardel",
  summary: "Clears the given indexes of an array.",
  since: "8.8.0",
  group: "array",
  complexity: "O(N log S) for N indexes and S slices",
  arity: -3,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), integer("index", MULTIPLE)],
  handler: ardelHandler,
};

/** `ARDELRANGE` */
export const ardelrange: CommandSpec = {
  name: "ardelrange",
  summary: "Clears index ranges of an array.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S + N) for S slices and N places visited",
  arity: -4,
  flags: ["write"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [
    key("key"),
    block("range", [integer("start"), integer("end")], MULTIPLE),
  ],
  handler: ardelrangeHandler,
};

function ardelHandler(call: Call): void {
  const { db, x } = call;
  if (!needIndexes(call, 2)) return;
  deleteValues(call, "ardel", (entry) => x.arrayDeleteIndexes(db, entry));
}

function ardelrangeHandler(call: Call): void {
  const { db, reply, x } = call;
  if (call.argc % 2 !== 0) return reply.error(errors.wrongArity("ardelrange"));
  if (!needIndexes(call, 2)) return;
  deleteValues(call, "ardelrange", (entry) => x.arrayDeleteRanges(db, entry));
}
