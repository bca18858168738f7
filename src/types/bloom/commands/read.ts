/** Looking up items in a filter, and describing the filter. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { TYPE_BLOOM } from "../../../core/mod.ts";
import { formatG } from "../../../base/printf.ts";
import { lookupIfOf } from "../../_bf_module.ts";
import { decodeHeader, headerBytesOf } from "../header.ts";
import { needFilter } from "./_filters.ts";

const READING = {
  since: "1.0.0",
  group: "bf",
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
} as const;

/** The selectors of `BF.INFO` and the names of their fields, in the order of the reply. */
const INFO_FIELDS = [
  ["capacity", "Capacity"],
  ["size", "Size"],
  ["filters", "Number of filters"],
  ["items", "Number of items inserted"],
  ["expansion", "Expansion rate"],
] as const;

/** `BF.EXISTS` */
export const bfExists: CommandSpec = {
  ...READING,
  name: "bf.exists",
  summary: "Tests a Bloom filter for an item; false positives are possible.",
  complexity: "O(F*H) per item, for F sub-filters and H hashes",
  arity: 3,
  arguments: [key("key"), string("item")],
  handler: (call) => replyPresence(call, lookupIfOf(call, TYPE_BLOOM)),
};

/** `BF.MEXISTS` */
export const bfMexists: CommandSpec = {
  ...READING,
  name: "bf.mexists",
  summary:
    "Tests a Bloom filter for several items; false positives are possible.",
  complexity: "O(F*H) per item, for F sub-filters and H hashes",
  arity: -3,
  arguments: [key("key"), string("item", MULTIPLE)],
  handler: mexistsHandler,
};

/** `BF.CARD` */
export const bfCard: CommandSpec = {
  ...READING,
  name: "bf.card",
  summary: "Counts the items that a Bloom filter has taken as new.",
  since: "2.4.4",
  complexity: "O(F) for F sub-filters",
  arity: 2,
  arguments: [key("key")],
  handler: cardHandler,
};

/** `BF.INFO` */
export const bfInfo: CommandSpec = {
  ...READING,
  name: "bf.info",
  summary: "Reports a Bloom filter's capacity, size and item count.",
  complexity: bfCard.complexity,
  arity: -2,
  arguments: [
    key("key"),
    oneOf(
      "field",
      INFO_FIELDS.map(([name]) => token(name, name.toUpperCase())),
      OPTIONAL,
    ),
  ],
  handler: infoHandler,
};

/** `BF.DEBUG` */
export const bfDebug: CommandSpec = {
  ...READING,
  name: "bf.debug",
  summary: "Describes each sub-filter of a Bloom filter.",
  complexity: bfCard.complexity,
  arity: 2,
  arguments: [key("key")],
  handler: debugHandler,
};

function replyPresence(call: Call, entry: number): void {
  for (let i = 2; i < call.argc; i++) {
    call.reply.boolean(entry !== 0 && call.x.bloomHas(entry, i) !== 0);
  }
}

function mexistsHandler(call: Call): void {
  const entry = lookupIfOf(call, TYPE_BLOOM);
  call.reply.array(call.argc - 2);
  replyPresence(call, entry);
}

function cardHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_BLOOM);
  if (entry === WRONG) return;
  call.reply.bigInteger(entry === 0 ? 0n : call.x.bloomCount(entry));
}

function infoHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc > 3) return reply.error(errors.wrongArityOf(call.entry));
  const entry = needFilter(call);
  if (entry === undefined) return;
  const fields = INFO_FIELDS.filter(([name]) =>
    argc === 2 || call.argIs(2, name)
  );
  if (fields.length === 0) return reply.error("Invalid information value");
  const { count, expansion, subFilters } = decodeHeader(
    headerBytesOf(call.core, entry),
  );
  const values = {
    capacity: subFilters.reduce((sum, { capacity }) => sum + capacity, 0n),
    size: x.bloomSize(entry),
    filters: subFilters.length,
    items: count,
    expansion,
  };
  const hasNames = argc === 2 || x.replyProtocol() === 3;
  if (hasNames) reply.map(fields.length);
  else reply.array(1);
  for (const [name, title] of fields) {
    const value = values[name];
    if (hasNames) reply.simple(title);
    if (value === undefined) reply.null();
    else reply.bigInteger(BigInt(value));
  }
}

function debugHandler(call: Call): void {
  const entry = needFilter(call);
  if (entry === undefined) return;
  const { count, hashBits, subFilters } = decodeHeader(
    headerBytesOf(call.core, entry),
  );
  call.reply.texts([
    `size:${count}`,
    ...subFilters.map((sub) =>
      `bytes:${sub.bytes} bits:${sub.bytes * 8n} hashes:${sub.hashCount} ` +
      `hashwidth:${hashBits} capacity:${sub.capacity} size:${sub.count} ` +
      `ratio:${formatG(sub.errorRate, 6)}`
    ),
  ]);
}
