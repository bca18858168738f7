/** `TDIGEST.ADD` and `TDIGEST.RESET`: changing a digest in place. */

import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  double,
  key,
  keyAt,
  MULTIPLE,
} from "../../../framework/spec.ts";
import {
  T_DIGEST_DONE,
  T_DIGEST_INFINITE,
  T_DIGEST_NO_MEMORY,
  T_DIGEST_NOT_A_NUMBER,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { needDigestToWrite, OVERFLOW, TDIGEST } from "./_digests.ts";

/** `TDIGEST.ADD` */
export const tdigestAdd: CommandSpec = {
  ...TDIGEST,
  name: "tdigest.add",
  summary: "Records observations in a t-digest.",
  complexity: "O(log compression) per value, amortized",
  arity: -3,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), double("value", MULTIPLE)],
  handler: addHandler,
};

/** `TDIGEST.RESET` */
export const tdigestReset: CommandSpec = {
  ...TDIGEST,
  name: "tdigest.reset",
  summary: "Discards a t-digest's observations.",
  complexity: "O(1)",
  arity: 2,
  flags: ["write", "denyoom"],
  acl: ["fast"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key")],
  handler: resetHandler,
};

function addHandler(call: Call): void {
  const { reply } = call;
  const entry = needDigestToWrite(call);
  if (entry === undefined) return;
  switch (call.x.tDigestAdd(call.db, entry)) {
    case T_DIGEST_DONE:
      return reply.ok();
    case T_DIGEST_NO_MEMORY:
      throw new OutOfMemory();
    case T_DIGEST_NOT_A_NUMBER:
      return reply.error("ERR T-Digest: error parsing val parameter");
    case T_DIGEST_INFINITE:
      return reply.error(
        "ERR T-Digest: val parameter needs to be a finite number",
      );
    default:
      return reply.error(OVERFLOW);
  }
}

function resetHandler(call: Call): void {
  const entry = needDigestToWrite(call);
  if (entry === undefined) return;
  if (call.x.tDigestReset(call.db, entry) !== T_DIGEST_DONE) {
    throw new OutOfMemory();
  }
  call.reply.ok();
}
