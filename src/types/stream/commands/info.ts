/** Facts about streams, groups and consumers. */

import type { Call } from "../../../framework/call.ts";
import { helpSpec, replyUnknownSubcommand } from "../../../framework/help.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { needStream, noSuchGroup } from "./_ids.ts";
import { TYPE_STREAM } from "../../../core/mod.ts";

const KEY = 2;
const GROUP = 3;
const COUNT_DEFAULT = 10;

const xinfoConsumers: CommandSpec = {
  name: "consumers",
  summary: "Reports each consumer's pending count and idle times.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(N) for N consumers",
  arity: 4,
  flags: ["readonly"],
  tips: ["nondeterministic_output"],
  history: [[
    "7.2.0",
    "Shows `inactive`; `idle` counts from the last attempt to read.",
  ]],
  keys: [keyAt(2, "RO", "access")],
  arguments: [key("key"), string("group")],
  handler: xinfoConsumersHandler,
};

const xinfoGroups: CommandSpec = {
  name: "groups",
  summary: "Reports each group's position, lag and pending count.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(N) for N groups",
  arity: 3,
  flags: ["readonly"],
  history: [["7.0.0", "Shows `entries-read` and `lag`."]],
  keys: [keyAt(2, "RO", "access")],
  arguments: [key("key")],
  handler: xinfoGroupsHandler,
};

const xinfoStream: CommandSpec = {
  name: "stream",
  summary:
    "Reports a stream's length and IDs or, with FULL, its entries and groups too.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(N) for N items in the reply",
  arity: -3,
  flags: ["readonly"],
  history: [
    ["6.0.0", "Accepts `FULL`."],
    [
      "7.0.0",
      "Shows the first and highest deleted IDs, the entries added and read, and the lag.",
    ],
    ["7.2.0", "Shows `active-time`; `seen-time` is the last attempt to read."],
  ],
  keys: [keyAt(2, "RO", "access")],
  arguments: [
    key("key"),
    block("full-block", [
      token("full", "FULL"),
      integer("count", { token: "COUNT", optional: true }),
    ], OPTIONAL),
  ],
  handler: xinfoStreamHandler,
};

/** `XINFO` */
export const xinfo: CommandSpec = {
  name: "xinfo",
  summary: "Inspects streams, groups and consumers.",
  since: "5.0.0",
  group: "stream",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    xinfoConsumers,
    xinfoGroups,
    helpSpec("5.0.0", "stream"),
    xinfoStream,
  ],
};

function xinfoConsumersHandler(call: Call): void {
  const stream = needStream(call, call.lookupReadOf(KEY, TYPE_STREAM));
  if (stream === 0) return;
  const group = call.x.streamGroupFind(stream, GROUP);
  if (group === 0) noSuchGroup(call, KEY, GROUP);
  else call.x.streamInfoConsumers(group);
}

function xinfoGroupsHandler(call: Call): void {
  const stream = needStream(call, call.lookupReadOf(KEY, TYPE_STREAM));
  if (stream !== 0) call.x.streamInfoGroups(stream);
}

function xinfoStreamHandler(call: Call): void {
  const { x } = call;
  const stream = needStream(call, call.lookupReadOf(KEY, TYPE_STREAM));
  if (stream === 0) return;
  if (call.argc === 3) {
    x.streamInfo(stream);
    return;
  }
  const isFull = (call.argc === 4 || call.argc === 6) && call.argIs(3, "full");
  if (!isFull || call.argc === 6 && !call.argIs(4, "count")) {
    replyUnknownSubcommand(call);
    return;
  }
  let count = COUNT_DEFAULT;
  if (call.argc === 6) {
    const given = call.needInteger(5);
    if (given === undefined) return;
    if (given >= 0) count = Number(given);
  }
  x.streamInfoFull(stream, count);
}
