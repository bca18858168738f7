/** Deleting entries with a look at the groups that refer to them. */

import { REFERENCES_KEEP, TYPE_STREAM } from "../../../core/mod.ts";
import { roundedInteger } from "../../../framework/integers.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type ArgumentSpec,
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { groupOf, needIds } from "./_ids.ts";
import {
  noteDeleted,
  readReferences,
  REFERENCES_ARGUMENT,
  tellDeleted,
} from "./_references.ts";

const IDS_ARGUMENT: ArgumentSpec = block("ids", [
  integer("numids"),
  string("id", MULTIPLE),
], { token: "IDS" });

/** `XACKDEL` */
export const xackdel: CommandSpec = {
  name: "xackdel",
  summary:
    "Acknowledges entries for a group, and removes them from the stream.",
  since: "8.2.0",
  group: "stream",
  complexity: "O(G log N) per ID, for G groups and N entries",
  arity: -6,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "update", "delete")],
  arguments: [
    key("key"),
    string("group"),
    REFERENCES_ARGUMENT,
    IDS_ARGUMENT,
  ],
  handler: (call) => deleteEntries(call, true),
};

/** `XDELEX` */
export const xdelex: CommandSpec = {
  name: "xdelex",
  summary:
    "Removes stream entries, with a policy for those that groups still need.",
  since: "8.2.0",
  group: "stream",
  complexity: "O(G log N) per ID, for G groups and N entries",
  arity: -5,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), REFERENCES_ARGUMENT, IDS_ARGUMENT],
  handler: (call) => deleteEntries(call, false),
};

interface DeleteOptions {
  readonly references: number;
  readonly firstId: number;
  readonly ids: number;
}

/** The options from an argument on, in any order, or undefined after an error. */
function readOptions(call: Call, first: number): DeleteOptions | undefined {
  let references: number | undefined;
  let firstId = 0;
  let ids = 0;
  for (let index = first; index < call.argc; index++) {
    const word = readReferences(call, index);
    if (word !== undefined && references === undefined) references = word;
    else if (call.argIs(index, "ids") && index + 1 < call.argc) {
      const count = roundedInteger(call, index + 1);
      if (count === undefined || count <= 0) {
        return call.refuse("ERR Number of IDs must be a positive integer");
      }
      firstId = index + 2;
      if (count > call.argc - firstId) {
        return call.refuse(
          "ERR The `numids` parameter must match the number of arguments",
        );
      }
      ids = count;
      index = firstId + ids - 1;
    } else return call.refuse(errors.SYNTAX);
  }
  if (ids === 0) return call.refuse(errors.SYNTAX);
  return { references: references ?? REFERENCES_KEEP, firstId, ids };
}

/** The reply where there is no stream or no group: -1 for each ID. */
function replyNone(call: Call, ids: number): void {
  call.reply.array(ids);
  for (let i = 0; i < ids; i++) call.reply.integer(-1);
}

/** `XDELEX`, and with a group `XACKDEL`. */
function deleteEntries(call: Call, hasGroup: boolean): void {
  const entry = call.lookupWriteOf(1, TYPE_STREAM);
  if (entry === WRONG) return;
  const options = readOptions(call, hasGroup ? 3 : 2);
  if (options === undefined) return;
  const { references, firstId, ids } = options;
  const group = hasGroup ? groupOf(call, entry, 2)?.group : 0;
  if (entry === 0 || group === undefined) return replyNone(call, ids);
  if (!needIds(call, firstId, ids)) return;
  const { db, x } = call;
  noteDeleted(call);
  const deleted = x.streamDeleteReferenced(
    db,
    entry,
    group,
    firstId,
    ids,
    references,
  );
  if (deleted < 0) call.keyspace.need(0);
  call.translate(() => tellDeleted(call));
  if (deleted > 0) call.notify("stream", "xdel", 1);
}
