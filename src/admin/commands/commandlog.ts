/** The logs of commands that took long, were large, or had large replies: Valkey's. */

import type { CommandLog } from "../../monitoring/stats/command_log.ts";
import type { Call } from "../../framework/call.ts";
import { helpSpec } from "../../framework/help.ts";
import {
  type CommandSpec,
  integer,
  oneOf,
  token,
} from "../../framework/spec.ts";
import {
  countOrReply,
  replyEntry,
  slowlogLen,
  slowlogReset,
} from "./slowlog.ts";

const TYPE = oneOf("type", [
  token("slow", "SLOW"),
  token("large-request", "LARGE-REQUEST"),
  token("large-reply", "LARGE-REPLY"),
]);

const commandlogGet: CommandSpec = {
  name: "get",
  summary: "Lists the newest entries of one log; a count of -1 lists all.",
  since: "8.1.0",
  group: "server",
  complexity: "O(N) for N entries listed",
  arity: 4,
  flags: ["admin", "loading", "stale"],
  tips: ["request_policy:all_nodes", "nondeterministic_output"],
  arguments: [integer("count"), TYPE],
  handler: getHandler,
};

const commandlogLen: CommandSpec = {
  ...slowlogLen,
  summary: "Counts the entries of one log.",
  since: "8.1.0",
  arity: 3,
  arguments: [TYPE],
  handler: lenHandler,
};

const commandlogReset: CommandSpec = {
  ...slowlogReset,
  summary: "Empties one log.",
  since: "8.1.0",
  arity: 3,
  arguments: [TYPE],
  handler: resetHandler,
};

/** `COMMANDLOG` */
export const commandlog: CommandSpec = {
  name: "commandlog",
  summary:
    "Inspects the logs of slow commands, large requests and large replies.",
  since: "8.1.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    commandlogGet,
    helpSpec("8.1.0", "server"),
    commandlogLen,
    commandlogReset,
  ],
};

/** The log whose type is an argument. */
function logOrReply(call: Call, index: number): CommandLog | undefined {
  const { slow, largeRequests, largeReplies } = call.services.commandLogs;
  if (call.argIs(index, "slow")) return slow;
  if (call.argIs(index, "large-request")) return largeRequests;
  if (call.argIs(index, "large-reply")) return largeReplies;
  return call.refuse(
    "ERR type should be one of the following: slow, large-request, large-reply",
  );
}

function getHandler(call: Call): void {
  const count = countOrReply(call);
  const log = count === undefined ? undefined : logOrReply(call, 3);
  if (log === undefined) return;
  const entries = log.latest(count!);
  call.reply.array(entries.length);
  for (const entry of entries) {
    call.reply.array(6);
    replyEntry(call, entry);
  }
}

function lenHandler(call: Call): void {
  const log = logOrReply(call, 2);
  if (log !== undefined) call.reply.integer(log.length);
}

function resetHandler(call: Call): void {
  const log = logOrReply(call, 2);
  if (log === undefined) return;
  log.reset();
  call.reply.ok();
}
