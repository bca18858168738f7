/** Replies in a form to compare. They must be equal to the byte, except as listed here. */

import { fromBytes } from "../../src/base/byte_string.ts";
import type { RespValue } from "../_support/resp_value.ts";
import { entryOf } from "../unit/types/suite/_commands.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";

/** A scalar is its RESP type, a space and its bytes. Maps and sets have a property `kind`. */
export type Reply = string | Reply[];

export function replyOf({ kind, items, bytes, text, value }: RespValue): Reply {
  if (items === null || bytes === null) return `null-${kind} `;
  if (items === undefined) {
    return `${kind} ${bytes ? fromBytes(bytes) : text ?? value ?? ""}`;
  }
  return Object.assign(items.map(replyOf), kind === "array" ? {} : { kind });
}

export function textOf(reply: Reply): string {
  return String(reply).replace(/^\S+ /, "");
}

export function isError(reply: Reply): boolean {
  return typeof reply === "string" && reply.startsWith("error ");
}

type Filter = (reply: Reply) => Reply;

const success: Filter = () => "no error";
const unordered: Filter = (reply) => [reply].flat(Infinity).sort();
const length: Filter = (reply) =>
  Array.isArray(reply) ? `${reply.length} items` : reply.split(" ")[0];

/** Drops the values of the fields with such names, at any depth. */
function without(names: RegExp): Filter {
  const filter: Filter = (reply) =>
    typeof reply === "string"
      ? reply
      : reply.filter((_, at) =>
        typeof reply[at - 1] !== "string" || !names.test(textOf(reply[at - 1]))
      ).map(filter);
  return filter;
}

/** The part of a reply that is compared, by the command's name. */
const FILTERS: readonly (readonly [RegExp, Filter])[] = [
  // Random draws.
  [/^(randomkey|hrandfield|[szv]randmember)$/, length],
  // Cursors and payloads are opaque. The dialogues use them.
  [/^([hsz]?scan|bless\|scan|dump)$/, length],
  // The order of hash tables, of shards, or of documents with equal scores.
  [/^(spop|vlinks|pubsub\|.*channels|ts\.query.*)$/, unordered],
  [/^ft\.(search|aggregate|tagvals|syndump|_list)$/, unordered],
  // Sizes, layouts and statistics.
  [/^(object\|(encoding|refcount)|json\.debug)$/, length],
  [/^ft\.(info|profile|hybrid)$/, success],
  [
    /^xinfo\|/,
    without(/^(radix-tree-.*|seen-time|active-time|idle|inactive)$/),
  ],
  [/^(ts|tdigest)\.info$/, without(/^memory ?usage$|merged /i)],
  [/^arinfo$/, without(/dense|sparse|directory|super-dir/)],
  [/^vinfo$/, without(/-uid$/)],
];

export function comparable(command: Command, reply: Reply): Reply {
  if (isError(reply)) return reply;
  const { fullName, spec } = entryOf(command);
  if (spec.tips?.includes("nondeterministic_output_order")) {
    return unordered(reply);
  }
  return FILTERS.find(([names]) => names.test(fullName))?.[1](reply) ?? reply;
}
