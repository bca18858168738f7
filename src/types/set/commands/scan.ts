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
  summary: "Iterates over members of a set.",
  since: "2.8.0",
  group: "set",
  complexity:
    "O(1) for every call. O(N) for a complete iteration, including enough command calls for the cursor to return back to 0. N is the number of elements inside the collection.",
  arity: -3,
  flags: ["readonly"],
  acl: ["set"],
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
