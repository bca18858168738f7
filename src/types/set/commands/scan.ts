/** Walking over a set. */

import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  pattern,
} from "../../../framework/spec.ts";
import { TYPE_SET } from "../../../core/mod.ts";
import { type ElementScan, scanElements } from "../../_scan.ts";

const MEMBER_SCAN: ElementScan = {
  type: TYPE_SET,
  optionFlags: 0,
  run: (x, entry, cursor, count) => x.setScanRun(entry, cursor, count),
  reply: ({ reply, x }, entry, ptr, length) => {
    const mark = reply.deferred();
    reply.deferredArray(mark, x.setScanReply(entry, ptr, length));
  },
};

/** `SSCAN` */
export const sscan: CommandSpec = {
  name: "sscan",
  summary: "Pages through a set with a cursor.",
  since: "2.8.0",
  group: "set",
  complexity: "O(COUNT) per call",
  arity: -3,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    integer("cursor"),
    pattern("pattern", { token: "MATCH", optional: true }),
    integer("count", { token: "COUNT", optional: true }),
  ],
  handler: (call) => scanElements(call, MEMBER_SCAN),
};
