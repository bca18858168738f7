/** Digests of strings, and deleting a key only while its value is what one thinks. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type ArgumentView,
  type CommandSpec,
  integer,
  key,
  keyAt,
  type KeyReference,
  oneOf,
  OPTIONAL,
  string,
} from "../../../framework/spec.ts";
import { compareString, digestOf } from "./_comparisons.ts";
import { comparisonAt, IFEQ } from "./_expiry_options.ts";
import { TYPE_STRING } from "../../../core/mod.ts";

/** `DIGEST` */
export const digest: CommandSpec = {
  name: "digest",
  summary: "Hashes a string for use with IFDEQ and IFDNE.",
  since: "8.4.0",
  group: "string",
  complexity: "O(N) for N bytes",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: digestHandler,
};

/** `DELEX` */
export const delex: CommandSpec = {
  name: "delex",
  summary:
    "Deletes a key, optionally only if its value or digest passes a comparison.",
  since: "8.4.0",
  group: "string",
  complexity: "O(N) for N bytes compared",
  arity: -2,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "delete", "variable_flags")],
  arguments: [
    key("key"),
    oneOf("condition", [
      string("ifeq-value", { token: "IFEQ" }),
      string("ifne-value", { token: "IFNE" }),
      integer("ifdeq-digest", { token: "IFDEQ" }),
      integer("ifdne-digest", { token: "IFDNE" }),
    ], OPTIONAL),
  ],
  handler: delexHandler,
  getKeys: delexKeys,
};

/** `DELIFEQ`, Valkey's form of `DELEX key IFEQ value` */
export const delifeq: CommandSpec = {
  name: "delifeq",
  summary: "Deletes a string that has the given value.",
  since: "9.0.0",
  group: "string",
  complexity: "O(N) for N bytes compared",
  arity: 3,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RM", "delete")],
  arguments: [key("key"), string("value")],
  handler: delifeqHandler,
};

/** The value is looked at only if there is a condition. */
function delexKeys(args: ArgumentView): KeyReference[] {
  return [{ index: 1, flags: [args.length > 2 ? "RW" : "RM", "delete"] }];
}

function digestHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_STRING);
  if (entry === WRONG) return;
  if (entry === 0) call.reply.null();
  else call.reply.text(digestOf(call, entry));
}

function delexHandler(call: Call): void {
  if (call.argc === 2) {
    const { db, keyspace } = call;
    call.reply.flag(keyspace.delete(db, call.argPtr(1), call.argLength(1)));
    propagate(call);
    return;
  }
  if (call.argc !== 4) {
    call.reply.error(errors.wrongArity(call.entry.fullName));
    return;
  }
  const entry = call.lookupWrite(1);
  if (entry === 0) {
    call.reply.integer(0);
    return;
  }
  if (call.x.entryType(entry) !== TYPE_STRING) {
    call.reply.error(
      "ERR Key should be of string type if conditions are specified",
    );
    return;
  }
  const comparison = comparisonAt(call, 2);
  if (comparison !== 0) deleteIf(call, entry, comparison, 3);
  else {
    call.reply.error("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
  }
}

function delifeqHandler(call: Call): void {
  const entry = call.lookupWriteOf(1, TYPE_STRING);
  if (entry !== WRONG) deleteIf(call, entry, IFEQ, 2);
}

/** Deletes the string found, unless there is none (0) or the comparison fails. */
function deleteIf(
  call: Call,
  entry: number,
  comparison: number,
  index: number,
): void {
  const isMet = entry !== 0 && compareString(call, entry, comparison, index);
  if (isMet === undefined) return;
  if (isMet) {
    call.keyspace.need(call.x.deleteEntry(call.db, entry));
    call.notify("generic", "del", 1);
    propagate(call);
  }
  call.reply.flag(isMet);
}

/** Deletions go out as such: not every server that listens knows these commands. */
function propagate(call: Call): void {
  if (call.services.effects.isRecording) {
    call.rewrite(["DEL", call.effectArg(1)]);
  }
}
