/** `CF.DEL` and `CF.COMPACT`: deleting an item, and freeing the sub-filters that are no longer needed. */

import { assert } from "../../../base/assert.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import {
  CUCKOO_DONE,
  CUCKOO_UNCHANGED,
  TYPE_CUCKOO,
} from "../../../core/mod.ts";

/** `CF.DEL` */
export const cfDel: CommandSpec = {
  name: "cf.del",
  summary: "Takes one copy of an item out of a cuckoo filter.",
  since: "1.0.0",
  group: "cf",
  complexity: "O(F) for F sub-filters, plus any compaction",
  arity: 3,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("item")],
  handler: delHandler,
};

/** `CF.COMPACT`. Redis flags it as read-only, although it changes the filter. */
export const cfCompact: CommandSpec = {
  name: "cf.compact",
  summary:
    "Moves fingerprints to older sub-filters, and frees the emptied ones.",
  since: "1.0.0",
  group: "cf",
  complexity: "O(N) for N buckets",
  arity: 2,
  flags: ["write"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key")],
  handler: compactHandler,
};

function delHandler(call: Call): void {
  const entry = lookupFilter(call);
  if (entry === 0) return call.reply.error("Not found");
  call.reply.boolean(change(call, entry, () => call.x.cuckooDelete(entry, 2)));
}

function compactHandler(call: Call): void {
  const entry = lookupFilter(call);
  if (entry === 0) return call.reply.error("Cuckoo filter was not found");
  change(call, entry, () => call.x.cuckooCompact(entry));
  call.reply.ok();
}

/** The filter to change; 0 if the key is missing or has another type. */
function lookupFilter(call: Call): number {
  const entry = call.lookupWrite(1);
  return entry !== 0 && call.x.entryType(entry) === TYPE_CUCKOO ? entry : 0;
}

/** Runs a primitive that takes memory only for an open undo log; true if it has changed the filter. */
function change(call: Call, entry: number, primitive: () => number): boolean {
  const result = call.x.undoIsOpen() ? allOrNone(call, primitive) : primitive();
  assert(result === CUCKOO_DONE || result === CUCKOO_UNCHANGED);
  call.x.touched(call.db, entry, result === CUCKOO_DONE ? 1 : 0);
  return result === CUCKOO_DONE;
}
