/** Attributes of elements: JSON text, by which VSIM filters. */

import { type Call, WRONG } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { TYPE_VECTOR_SET } from "../../../core/mod.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";

/** `VSETATTR` */
export const vsetattr: CommandSpec = {
  name: "vsetattr",
  summary: "Writes or clears an element's JSON attributes.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(log N) for N elements",
  arity: 4,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), string("element"), string("json")],
  handler: vsetattrHandler,
};

/** `VGETATTR` */
export const vgetattr: CommandSpec = {
  name: "vgetattr",
  summary: "Reads an element's JSON attributes.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(log N) for N elements",
  arity: 3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("element")],
  handler: vgetattrHandler,
};

function vsetattrHandler(call: Call): void {
  const { db, reply, x } = call;
  const entry = call.lookupWriteOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  const found = entry === 0
    ? 0
    : allOrNone(call, () => x.vectorSetPutAttributes(db, entry, 2, 3));
  reply.boolean(found > 0);
}

function vgetattrHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) call.reply.null();
  else call.x.vectorSetAttributesReply(entry, 2);
}
