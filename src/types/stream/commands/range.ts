/** Reading the entries of one stream. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { counting } from "../../_handlers.ts";
import { readCount, readRange } from "./_ids.ts";
import { TYPE_STREAM } from "../../../core/mod.ts";

/** `XLEN` */
export const xlen: CommandSpec = {
  name: "xlen",
  summary: "Counts a stream's entries.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: counting(
    TYPE_STREAM,
    (x, entry) => x.streamCount(x.streamOf(entry)),
  ),
};

/** `XRANGE` */
export const xrange: CommandSpec = {
  name: "xrange",
  summary: "Reads the stream entries between two IDs, oldest first.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(log N + M) for M of N entries read",
  arity: -4,
  flags: ["readonly"],
  history: [["6.2.0", "Accepts `(` before a bound."]],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("start"),
    string("end"),
    integer("count", { token: "COUNT", optional: true }),
  ],
  handler: (call) => replyRange(call, 2, 3, false),
};

/** `XREVRANGE` */
export const xrevrange: CommandSpec = {
  ...xrange,
  name: "xrevrange",
  summary: "Reads the stream entries between two IDs, newest first.",
  arguments: [
    key("key"),
    string("end"),
    string("start"),
    integer("count", { token: "COUNT", optional: true }),
  ],
  handler: (call) => replyRange(call, 3, 2, true),
};

function replyRange(
  call: Call,
  startIndex: number,
  endIndex: number,
  isReverse: boolean,
): void {
  const { x } = call;
  if (!readRange(call, startIndex, endIndex)) return;
  let count: number | undefined;
  for (let index = 4; index < call.argc; index += 2) {
    if (!call.argIs(index, "count") || index + 1 === call.argc) {
      call.reply.error(errors.SYNTAX);
      return;
    }
    count = readCount(call, index + 1);
    if (count === undefined) return;
  }
  const entry = call.lookupReadOf(1, TYPE_STREAM);
  if (entry === WRONG) return;
  if (entry === 0) call.reply.array(0);
  else if (count === 0) call.reply.nullArray();
  else x.streamRangeReply(x.streamOf(entry), count ?? 0, isReverse ? 1 : 0);
}
