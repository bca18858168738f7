/** Deleting entries of a stream, and setting its IDs. */

import {
  STREAM_SET_BELOW_DELETED,
  STREAM_SET_BELOW_TOP,
  STREAM_SET_FEWER_THAN_LENGTH,
  TYPE_STREAM,
} from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  string,
} from "../../../framework/spec.ts";
import { needIds, needStream, readId, START } from "./_ids.ts";

/** `XDEL` */
export const xdel: CommandSpec = {
  name: "xdel",
  summary: "Removes stream entries by ID.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(log N) per ID, for N entries",
  arity: -3,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "delete")],
  arguments: [key("key"), string("id", MULTIPLE)],
  handler: xdelHandler,
};

/** `XSETID` */
export const xsetid: CommandSpec = {
  name: "xsetid",
  summary: "Overwrites a stream's last ID and counters.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(1)",
  arity: -3,
  flags: ["write", "denyoom", "fast"],
  history: [["7.0.0", "Accepts `ENTRIESADDED` and `MAXDELETEDID`."]],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    string("last-id"),
    integer("entries-added", {
      token: "ENTRIESADDED",
      since: "7.0.0",
      optional: true,
    }),
    string("max-deleted-id", {
      token: "MAXDELETEDID",
      since: "7.0.0",
      optional: true,
    }),
  ],
  handler: xsetidHandler,
};

function xdelHandler(call: Call): void {
  const entry = call.lookupWriteOf(1, TYPE_STREAM);
  if (entry === WRONG) return;
  if (entry === 0) {
    call.reply.integer(0);
    return;
  }
  if (!needIds(call, 2)) return;
  const deleted = call.x.streamDeleteIds(call.db, entry, call.argc);
  if (deleted < 0) call.keyspace.need(0);
  if (deleted > 0) call.notify("stream", "xdel", 1);
  call.reply.integer(deleted);
}

/** The options of XSETID; undefined after an error. START holds MAXDELETEDID. */
function readSetIdOptions(
  call: Call,
): { entriesAdded: bigint | undefined } | undefined {
  let entriesAdded: bigint | undefined;
  call.x.streamIdClearStart();
  for (let index = 3; index < call.argc; index += 2) {
    const hasMore = index + 1 < call.argc;
    if (hasMore && call.argIs(index, "entriesadded")) {
      entriesAdded = call.needInteger(index + 1);
      if (entriesAdded === undefined) return undefined;
      if (entriesAdded < 0) {
        return call.refuse("ERR entries_added must be positive");
      }
    } else if (hasMore && call.argIs(index, "maxdeletedid")) {
      if (!readId(call, index + 1, START)) return undefined;
      // A rewritten log has this for a stream that was set back: see the handler.
      if (call.x.streamIdIsBelowStart() !== 0 && !call.isPropagated) {
        return call.refuse(
          "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id",
        );
      }
    } else return call.refuse(errors.SYNTAX);
  }
  return { entriesAdded };
}

/** The errors for the negative results of `streamSetId`. */
const REFUSALS: Readonly<Record<number, string>> = {
  [STREAM_SET_BELOW_TOP]:
    "ERR The ID specified in XSETID is smaller than the target stream top item",
  [STREAM_SET_BELOW_DELETED]:
    "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id",
  [STREAM_SET_FEWER_THAN_LENGTH]:
    "ERR The entries_added specified in XSETID is smaller than the target stream length",
};

function xsetidHandler(call: Call): void {
  const { x } = call;
  if (!readId(call, 2)) return;
  const options = readSetIdOptions(call);
  if (options === undefined) return;
  const stream = needStream(call, call.lookupWriteOf(1, TYPE_STREAM));
  if (stream === 0) return;
  const result = x.streamSetId(
    stream,
    options.entriesAdded ?? -1n,
    // Redis 7.0 and AiKv's first release let a stream be set back behind a deletion.
    call.isPropagated ? 1 : 0,
  );
  if (result < 0) return call.reply.error(REFUSALS[result]);
  call.keyspace.need(result);
  call.reply.ok();
  call.notify("stream", "xsetid", 1);
}
