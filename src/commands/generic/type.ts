/** The type of a value. */

import type { Call } from "../../framework/call.ts";
import { type CommandSpec, key, keyAt } from "../../framework/spec.ts";
import { typeOfEntry } from "../../types/derived.ts";

/** `TYPE` */
export const type: CommandSpec = {
  name: "type",
  summary: "Names a key's data type.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RO")],
  arguments: [key("key")],
  handler: typeHandler,
};

function typeHandler(call: Call): void {
  const entry = call.keyspace.peekCounted(
    call.db,
    call.argPtr(1),
    call.argLength(1),
  );
  call.reply.simple(entry === 0 ? "none" : typeOfEntry(call.x, entry).name);
}
