/** Reading arrays by index. */

import { needRounded } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import { needIndexes, needIndexesAt } from "./_array.ts";
import { TYPE_ARRAY } from "../../../core/mod.ts";

/** `ARGET` */
export const arget: CommandSpec = {
  name: "arget",
  summary: "Reads one index of an array.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S) for S slices",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("index")],
  handler: argetHandler,
};

/** `ARMGET` */
export const armget: CommandSpec = {
  name: "armget",
  summary: "Reads several indexes of an array.",
  since: "8.8.0",
  group: "array",
  complexity: "O(N log S) for N indexes and S slices",
  arity: -3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("index", MULTIPLE)],
  handler: armgetHandler,
};

/** `ARGETRANGE` */
export const argetrange: CommandSpec = {
  name: "argetrange",
  summary: "Reads an index range of an array, with nulls for holes.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S + N) for S slices and N places visited",
  arity: 4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), integer("start"), integer("end")],
  handler: argetrangeHandler,
};

/** `ARSCAN` */
export const arscan: CommandSpec = {
  name: "arscan",
  summary: "Lists the occupied indexes in a range, with their values.",
  since: "8.8.0",
  group: "array",
  complexity: "O(log S + N) for S slices and N places visited",
  arity: -4,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("start"),
    integer("end"),
    integer("limit", { token: "LIMIT", optional: true }),
  ],
  handler: arscanHandler,
};

/** `ARLASTITEMS` */
export const arlastitems: CommandSpec = {
  name: "arlastitems",
  summary: "Reads the values that lead up to an array's cursor.",
  since: "8.8.0",
  group: "array",
  complexity: "O(N log S) for N values and S slices",
  arity: -3,
  flags: ["readonly"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("count"),
    token("rev", "REV", OPTIONAL),
  ],
  handler: arlastitemsHandler,
};

function argetHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG || !needIndexesAt(call, 2)) return;
  call.x.arrayGetReply(entry, 2);
}

function armgetHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG || !needIndexes(call, 2)) return;
  call.x.arrayGetManyReply(entry, 2);
}

/** Indexes of which ARGETRANGE tells at once: holes cost as much as values. */
const RANGE_MAX = 1_000_000;

function argetrangeHandler(call: Call): void {
  const { reply, x } = call;
  if (!needIndexesAt(call, 2, 3)) return;
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (x.arraySpan(2, 3) > RANGE_MAX) {
    return reply.error(`ERR range exceeds maximum of ${RANGE_MAX} items`);
  }
  x.arrayRangeReply(entry, 2, 3);
}

/** The limit in an argument, which must be positive; else replies so. */
export function needLimit(call: Call, index: number): number | undefined {
  const limit = needRounded(call, index);
  if (limit === undefined) return undefined;
  if (limit > 0) return limit;
  return call.refuse("ERR LIMIT must be positive");
}

function arscanHandler(call: Call): void {
  const { argc, reply } = call;
  if (!needIndexesAt(call, 2, 3)) return;
  let limit: number | undefined = Infinity;
  if (argc === 6) {
    if (!call.argIs(4, "limit")) return reply.error(errors.SYNTAX);
    limit = needLimit(call, 5);
    if (limit === undefined) return;
  } else if (argc !== 4) return reply.error(errors.wrongArity("arscan"));
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (entry === 0) reply.array(0);
  else call.x.arrayScanReply(entry, 2, 3, limit);
}

function arlastitemsHandler(call: Call): void {
  const { argc, reply } = call;
  const count = needRounded(call, 2, "ERR invalid COUNT");
  if (count === undefined) return;
  if (count <= 0) return reply.array(0);
  if (argc > 4) return reply.error(errors.wrongArity("arlastitems"));
  const isReversed = argc === 4;
  if (isReversed && !call.argIs(3, "rev")) return reply.error(errors.SYNTAX);
  const entry = call.lookupReadOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  if (entry === 0) reply.array(0);
  else call.x.arrayLastReply(entry, count, isReversed ? 1 : 0);
}
