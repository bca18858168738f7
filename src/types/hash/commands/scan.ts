/** Enumerating the fields of hashes. */

import { SCAN_NOVALUES } from "../../../framework/scan_options.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  pattern,
  token,
} from "../../../framework/spec.ts";
import { TYPE_HASH } from "../../../core/mod.ts";
import { type ElementScan, scanElements } from "../../_scan.ts";

const FIELD_SCAN: ElementScan = {
  type: TYPE_HASH,
  optionFlags: SCAN_NOVALUES,
  run: (x, entry, cursor, count) => x.hashScanRun(entry, cursor, count),
  reply: ({ x }, entry, ptr, length, hasValues) =>
    x.hashScanReply(entry, ptr, length, hasValues),
};

/** `HSCAN` */
export const hscan: CommandSpec = {
  name: "hscan",
  summary: "Pages through a hash with a cursor.",
  since: "2.8.0",
  group: "hash",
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
    token("novalues", "NOVALUES", OPTIONAL),
  ],
  handler: (call) => scanElements(call, FIELD_SCAN),
};
