/** Figures of arrays. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { TYPE_ARRAY } from "../../../core/mod.ts";
import { counting, reading } from "../../_handlers.ts";

/** `ARLEN` */
export const arlen: CommandSpec = {
  name: "arlen",
  summary: "Reports an array's highest occupied index plus one.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S) for S slices",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: reading(TYPE_ARRAY, ({ x }, entry) => x.arrayLengthReply(entry)),
};

/** `ARCOUNT` */
export const arcount: CommandSpec = {
  ...arlen,
  name: "arcount",
  summary: "Counts an array's values, without holes.",
  complexity: "O(1)",
  handler: counting(TYPE_ARRAY, (x, entry) => x.arrayValues(entry) >>> 0),
};

/** `ARINFO` */
export const arinfo: CommandSpec = {
  name: "arinfo",
  summary: "Describes an array's size and slices.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S) for S slices; O(S) with FULL",
  arity: -2,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), token("full", "FULL", OPTIONAL)],
  handler: arinfoHandler,
};

function arinfoHandler(call: Call): void {
  const { argc, reply } = call;
  const isFull = argc === 3 && call.argIs(2, "full");
  if (argc > 2 && !isFull) return reply.error(errors.SYNTAX);
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (entry === 0) return reply.error(errors.NO_SUCH_KEY);
  call.x.arrayInfoReply(entry, isFull ? 1 : 0);
}
