/** Making, changing and removing consumer groups and their consumers. */

import { STREAM_READ_UNKNOWN, TYPE_STREAM } from "../../../core/mod.ts";
import { ambiguityOf } from "../../../framework/ambiguity.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { helpSpec, replyUnknownSubcommand } from "../../../framework/help.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { INVALID_ID, needStream, noSuchGroup, readId } from "./_ids.ts";

const NO_KEY =
  "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.";

const KEY = 2;
const GROUP = 3;
const CONSUMER = 4;

const ENTRIES_READ = integer("entriesread", {
  displayText: "entries-read",
  token: "ENTRIESREAD",
  optional: true,
});

const xgroupCreate: CommandSpec = {
  name: "create",
  summary:
    "Adds a group that reads after an ID. MKSTREAM creates a missing stream.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(1)",
  arity: -5,
  flags: ["write", "denyoom"],
  history: [["7.0.0", "Accepts `ENTRIESREAD`."]],
  keys: [keyAt(2, "RW", "insert")],
  arguments: [
    key("key"),
    string("group"),
    oneOf("id-selector", [string("id"), token("new-id", "$")]),
    token("mkstream", "MKSTREAM", OPTIONAL),
    ENTRIES_READ,
  ],
  handler: xgroupCreateHandler,
};

const xgroupCreateconsumer: CommandSpec = {
  name: "createconsumer",
  summary: "Adds a consumer to a group.",
  since: "6.2.0",
  group: "stream",
  complexity: "O(1)",
  arity: 5,
  flags: ["write", "denyoom"],
  keys: [keyAt(2, "RW", "insert")],
  arguments: [key("key"), string("group"), string("consumer")],
  handler: xgroupCreateconsumerHandler,
};

const xgroupDelconsumer: CommandSpec = {
  name: "delconsumer",
  summary: "Removes a consumer and its pending entries.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(M log N) for M of the group's N pending entries",
  arity: 5,
  flags: ["write"],
  keys: [keyAt(2, "RW", "delete")],
  arguments: [key("key"), string("group"), string("consumer")],
  handler: xgroupDelconsumerHandler,
};

const xgroupDestroy: CommandSpec = {
  name: "destroy",
  summary: "Removes a group with its consumers and pending entries.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(N) for N consumers and pending entries",
  arity: 4,
  flags: ["write"],
  keys: [keyAt(2, "RW", "delete")],
  arguments: [key("key"), string("group")],
  handler: xgroupDestroyHandler,
};

const xgroupSetid: CommandSpec = {
  name: "setid",
  summary: "Changes the ID after which a group reads.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(1)",
  arity: -5,
  flags: ["write"],
  history: [["7.0.0", "Accepts `ENTRIESREAD`."]],
  keys: [keyAt(2, "RW", "update")],
  arguments: [
    key("key"),
    string("group"),
    oneOf("id-selector", [string("id"), token("new-id", "$")]),
    ENTRIES_READ,
  ],
  handler: xgroupSetidHandler,
};

/** `XGROUP` */
export const xgroup: CommandSpec = {
  name: "xgroup",
  summary: "Manages a stream's consumer groups.",
  since: "5.0.0",
  group: "stream",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    xgroupCreate,
    xgroupCreateconsumer,
    xgroupDelconsumer,
    xgroupDestroy,
    helpSpec("5.0.0", "stream"),
    xgroupSetid,
  ],
};

interface GroupOptions {
  readonly makeStream: boolean;
  readonly entriesRead: bigint;
}

/** The options behind the ID, or undefined after an error. */
function readOptions(
  call: Call,
  isCreating: boolean,
): GroupOptions | undefined {
  let makeStream = false;
  let entriesRead = STREAM_READ_UNKNOWN;
  for (let index = 5; index < call.argc; index++) {
    if (isCreating && call.argIs(index, "mkstream")) makeStream = true;
    else if (call.argIs(index, "entriesread") && index + 1 < call.argc) {
      const read = call.needInteger(++index);
      if (read === undefined) return undefined;
      if (read < STREAM_READ_UNKNOWN) {
        return call.refuse("ERR value for ENTRIESREAD must be positive or -1");
      }
      entriesRead = read;
    } else {
      replyUnknownSubcommand(call);
      return undefined;
    }
  }
  return { makeStream, entriesRead };
}

/** The stream at the key, which must be there; 0 after an error. */
function streamAtKey(call: Call): number {
  return needStream(call, call.lookupWriteOf(KEY, TYPE_STREAM), NO_KEY);
}

/** The group of a stream, which must be there; 0 after an error, or for a stream of 0. */
function needGroup(call: Call, stream: number): number {
  if (stream === 0) return 0;
  const group = call.x.streamGroupFind(stream, GROUP);
  if (group === 0) noSuchGroup(call, KEY, GROUP);
  return group;
}

/** ENTRIESREAD, capped at the entries added; the first release took it as it came. */
function entriesReadOf(
  call: Call,
  stream: number,
  { entriesRead }: GroupOptions,
): bigint {
  const capped = call.x.streamReadAtMost(stream, entriesRead);
  if (capped === entriesRead) return capped;
  const ambiguity = ambiguityOf(call, KEY);
  ambiguity?.report("ENTRIESREAD is above the number of entries added");
  return ambiguity?.isFirstRelease ? entriesRead : capped;
}

function xgroupCreateHandler(call: Call): void {
  const { x, keyspace } = call;
  const options = readOptions(call, true);
  if (options === undefined) return;
  let entry = call.lookupWriteOf(KEY, TYPE_STREAM);
  if (entry === WRONG) return;
  if (entry === 0 && !options.makeStream) return call.reply.error(NO_KEY);
  if (call.argc > 8) {
    replyUnknownSubcommand(call);
    return;
  }
  if (call.argIs(4, "$")) x.streamIdLast(entry === 0 ? 0 : x.streamOf(entry));
  else if (!readId(call, 4)) return;
  if (entry !== 0 && x.streamGroupFind(x.streamOf(entry), GROUP) !== 0) {
    call.reply.error("BUSYGROUP Consumer Group name already exists");
    return;
  }
  const isNew = entry === 0;
  if (isNew) {
    entry = keyspace.need(
      x.streamCreate(call.db, x.argPtr(KEY), x.argLength(KEY)),
    );
  }
  const entriesRead = entriesReadOf(call, x.streamOf(entry), options);
  const group = x.streamGroupCreate(x.streamOf(entry), GROUP, entriesRead);
  if (group === 0 && isNew) x.dropEntry(call.db, entry);
  keyspace.need(group);
  if (isNew) call.notify("new", "new", KEY);
  call.reply.ok();
  call.notify("stream", "xgroup-create", KEY);
}

function xgroupSetidHandler(call: Call): void {
  const { x } = call;
  const options = readOptions(call, false);
  if (options === undefined) return;
  const stream = streamAtKey(call);
  const group = needGroup(call, stream);
  if (group === 0) return;
  if (call.argc !== 5 && call.argc !== 7) {
    replyUnknownSubcommand(call);
    return;
  }
  if (call.argIs(4, "$")) x.streamIdLast(stream);
  else if (x.streamIdParseLax(0, x.argPtr(4), x.argLength(4)) === 0) {
    call.reply.error(INVALID_ID);
    return;
  }
  const entriesRead = entriesReadOf(call, stream, options);
  call.keyspace.need(x.streamGroupSetId(group, entriesRead));
  call.reply.ok();
  call.notify("stream", "xgroup-setid", KEY);
}

function xgroupDestroyHandler(call: Call): void {
  const { x } = call;
  const stream = streamAtKey(call);
  if (stream === 0) return;
  const group = x.streamGroupFind(stream, GROUP);
  if (group === 0) {
    call.reply.integer(0);
    return;
  }
  call.keyspace.need(x.streamGroupRemove(stream, group));
  call.reply.integer(1);
  call.notify("stream", "xgroup-destroy", KEY);
  // To WATCH the key is as it was, but those who read in the group must hear.
  call.services.blocking.signal(call.db, call.argText(KEY));
}

function xgroupCreateconsumerHandler(call: Call): void {
  const { x } = call;
  const group = needGroup(call, streamAtKey(call));
  if (group === 0) return;
  if (x.streamConsumerFind(group, CONSUMER) !== 0) {
    call.reply.integer(0);
    return;
  }
  call.keyspace.need(x.streamConsumerCreate(group, CONSUMER));
  call.notify("stream", "xgroup-createconsumer", KEY);
  call.reply.integer(1);
}

function xgroupDelconsumerHandler(call: Call): void {
  const { x } = call;
  const group = needGroup(call, streamAtKey(call));
  if (group === 0) return;
  const consumer = x.streamConsumerFind(group, CONSUMER);
  if (consumer === 0) {
    call.reply.integer(0);
    return;
  }
  const pending = x.streamConsumerRemove(group, consumer);
  if (pending < 0) call.keyspace.need(0);
  call.notify("stream", "xgroup-delconsumer", KEY);
  call.reply.integer(pending);
}
