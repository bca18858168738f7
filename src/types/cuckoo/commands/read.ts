/** Looking up items in a filter, and describing the filter. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { TYPE_CUCKOO } from "../../../core/mod.ts";
import { lookupIfOf } from "../../_bf_module.ts";
import { headerOf } from "../header.ts";
import { needFilter } from "./_filters.ts";

const READING = {
  since: "1.0.0",
  group: "cf",
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
} as const;

/** `CF.EXISTS` */
export const cfExists: CommandSpec = {
  ...READING,
  name: "cf.exists",
  summary: "Tests a cuckoo filter for an item; false positives are possible.",
  complexity: "O(F) per item, for F sub-filters",
  arity: 3,
  arguments: [key("key"), string("item")],
  handler: (call) => replyPresence(call, lookupIfOf(call, TYPE_CUCKOO)),
};

/** `CF.MEXISTS` */
export const cfMexists: CommandSpec = {
  ...READING,
  name: "cf.mexists",
  summary:
    "Tests a cuckoo filter for several items; false positives are possible.",
  complexity: "O(F) per item, for F sub-filters",
  arity: -3,
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: mexistsHandler,
};

/** `CF.COUNT` */
export const cfCount: CommandSpec = {
  ...cfExists,
  name: "cf.count",
  summary: "Estimates how many copies of an item a cuckoo filter holds.",
  handler: countHandler,
};

/** `CF.INFO` */
export const cfInfo: CommandSpec = {
  ...READING,
  name: "cf.info",
  summary: "Reports a cuckoo filter's size, counters and settings.",
  complexity: "O(1)",
  arity: 2,
  arguments: [key("key")],
  handler: infoHandler,
};

/** `CF.DEBUG` */
export const cfDebug: CommandSpec = {
  ...cfInfo,
  name: "cf.debug",
  summary: "Describes a cuckoo filter in one line.",
  handler: debugHandler,
};

function replyPresence(call: Call, entry: number): void {
  for (let i = 2; i < call.argc; i++) {
    call.reply.boolean(entry !== 0 && call.x.cuckooHas(entry, i) !== 0);
  }
}

function mexistsHandler(call: Call): void {
  const entry = lookupIfOf(call, TYPE_CUCKOO);
  call.reply.array(call.argc - 2);
  replyPresence(call, entry);
}

function countHandler(call: Call): void {
  const entry = lookupIfOf(call, TYPE_CUCKOO);
  call.reply.integer(entry === 0 ? 0 : call.x.cuckooCount(entry, 2));
}

function infoHandler(call: Call): void {
  const { reply } = call;
  const entry = needFilter(call);
  if (entry === undefined) return;
  const header = headerOf(call.core, entry);
  const fields = [
    ["Size", BigInt(call.x.cuckooSize(entry))],
    ["Number of buckets", header.buckets],
    ["Number of filters", header.subFilters],
    ["Number of items inserted", header.items],
    ["Number of items deleted", header.deletions],
    ["Bucket size", header.bucketSize],
    ["Expansion rate", header.expansion],
    ["Max iterations", header.iterations],
  ] as const;
  reply.map(fields.length);
  for (const [title, value] of fields) {
    reply.simple(title);
    reply.bigInteger(BigInt.asIntN(64, value));
  }
}

function debugHandler(call: Call): void {
  const entry = needFilter(call);
  if (entry === undefined) return;
  const header = headerOf(call.core, entry);
  call.reply.text(
    `bktsize:${header.bucketSize} buckets:${header.buckets} ` +
      `items:${header.items} deletes:${header.deletions} ` +
      `filters:${header.subFilters} max_iterations:${header.iterations} ` +
      `expansion:${header.expansion}`,
  );
}
