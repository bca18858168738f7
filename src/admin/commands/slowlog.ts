/** The log of slow commands. */

import type { CommandLogEntry } from "../../monitoring/stats/command_log.ts";
import type { Call } from "../../framework/call.ts";
import { helpSpec, replyUnknownSubcommand } from "../../framework/help.ts";
import { type CommandSpec, integer, OPTIONAL } from "../../framework/spec.ts";

const slowlogGet: CommandSpec = {
  name: "get",
  summary: "Lists the newest slow commands: 10 by default, all for -1.",
  since: "2.2.12",
  group: "server",
  complexity: "O(N) for N entries listed",
  arity: -2,
  flags: ["admin", "loading", "stale"],
  tips: ["request_policy:all_nodes", "nondeterministic_output"],
  history: [
    ["4.0.0", "Entries have the client's address and name."],
    ["8.10.0", "Entries have the argument count, with `off-cpu-tracking`."],
    ["8.12.0", "Entries have the CPU time, with `off-cpu-tracking`."],
  ],
  arguments: [integer("count", OPTIONAL)],
  handler: slowlogGetHandler,
};

export const slowlogLen: CommandSpec = {
  name: "len",
  summary: "Counts the logged slow commands.",
  since: "2.2.12",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "loading", "stale"],
  tips: [
    "request_policy:all_nodes",
    "response_policy:agg_sum",
    "nondeterministic_output",
  ],
  handler: (call) => call.reply.integer(call.services.commandLogs.slow.length),
};

export const slowlogReset: CommandSpec = {
  name: "reset",
  summary: "Empties the slow log.",
  since: "2.2.12",
  group: "server",
  complexity: "O(N) for N entries",
  arity: 2,
  flags: ["admin", "loading", "stale"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  handler: slowlogResetHandler,
};

/** `SLOWLOG` */
export const slowlog: CommandSpec = {
  name: "slowlog",
  summary: "Inspects the log of slow commands.",
  since: "2.2.12",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    slowlogGet,
    helpSpec("6.2.0", "server"),
    slowlogLen,
    slowlogReset,
  ],
};

const COUNT_DEFAULT = 10;

function slowlogGetHandler(call: Call): void {
  if (call.argc > 3) return replyUnknownSubcommand(call);
  const count = call.argc === 3 ? countOrReply(call) : COUNT_DEFAULT;
  if (count === undefined) return;
  const { reply } = call;
  const { commandLogs, config } = call.services;
  // Libraries that know six members of an entry leave the others for the next reply.
  const hasMore = config.values.offCpuTracking;
  const entries = commandLogs.slow.latest(count);
  reply.array(entries.length);
  for (const entry of entries) {
    reply.array(hasMore ? 8 : 6);
    replyEntry(call, entry);
    if (!hasMore) continue;
    reply.integer(entry.argumentCount);
    reply.integer(entry.cpuMicroseconds);
  }
}

/** How many entries of a log the second argument asks for; infinite: all. */
export function countOrReply(call: Call): number | undefined {
  const wanted = call.argInteger(2);
  if (wanted === undefined || wanted < -1n) {
    return call.refuse("ERR count should be greater than or equal to -1");
  }
  return wanted === -1n ? Infinity : Number(wanted);
}

/** The six things that all logs tell of a command. */
export function replyEntry({ reply }: Call, entry: CommandLogEntry): void {
  reply.integer(entry.id);
  reply.integer(entry.time);
  reply.integer(entry.amount);
  reply.texts(entry.args);
  reply.text(entry.clientAddress);
  reply.text(entry.clientName);
}

function slowlogResetHandler(call: Call): void {
  call.services.commandLogs.slow.reset();
  call.reply.ok();
}
