/**
 * The commands by which Redis 8.12 propagates writes to its compressed bitmaps. Those are
 * strings in AiKv, so both are passed on as commands that every server has.
 */

import { TYPE_STRING } from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { type CommandSpec, key, keyAt } from "../../../framework/spec.ts";
import { notifySet } from "../commands/_values.ts";
import { bitop } from "./bitop.ts";

const INTERNAL = {
  since: "8.12.0",
  group: "bitmap",
  flags: ["write", "denyoom"],
  docFlags: ["syscmd"],
} as const;

/** `BITCONVERT` */
export const bitconvert: CommandSpec = {
  ...INTERNAL,
  name: "bitconvert",
  summary:
    "Creates an empty bitmap unless the key exists. Redis writes it to its logs and replicas.",
  complexity: "O(1)",
  arity: 2,
  keys: [keyAt(1, "RW", "access", "update")],
  arguments: [key("key")],
  handler: bitconvertHandler,
};

/** `BITROAROP` */
export const bitroarop: CommandSpec = {
  ...bitop,
  ...INTERNAL,
  name: "bitroarop",
  summary: "Does the same as BITOP. Redis writes it to its logs and replicas.",
  handler: bitroaropHandler,
};

function bitconvertHandler(call: Call): void {
  const { keyspace, x } = call;
  const entry = call.lookupWriteOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (entry === 0) {
    const name = call.argPtr(1);
    keyspace.need(
      x.stringSet(call.db, name, call.argLength(1), name, 0, false),
    );
    notifySet(call, 1, keyspace.typeOf(entry));
    call.rewrite(["SET", call.effectArg(1), ""]);
  }
  call.reply.ok();
}

function bitroaropHandler(call: Call): void {
  const changes = call.x.dirtyCount();
  bitop.handler!(call);
  if (call.x.dirtyCount() !== changes) {
    call.rewrite(["BITOP", ...call.effectArgs(1)]);
  }
}
