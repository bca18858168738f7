/** The keys of a call. */

import { lowerCase } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys, hasKeys } from "../../framework/key_positions.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import type { CommandEntry } from "../../framework/entries.ts";

/** `COMMAND GETKEYS` */
export const commandGetkeys: CommandSpec = {
  name: "getkeys",
  summary: "Finds the keys in a command line.",
  since: "2.8.13",
  group: "server",
  complexity: "O(N) for N arguments",
  arity: -3,
  flags: ["loading", "stale", "sentinel"],
  acl: ["connection"],
  arguments: [
    string("command"),
    string("arg", { optional: true, multiple: true }),
  ],
  handler: (call) => replyKeys(call, false),
};

/** `COMMAND GETKEYSANDFLAGS` */
export const commandGetkeysandflags: CommandSpec = {
  ...commandGetkeys,
  name: "getkeysandflags",
  summary: "Finds the keys in a command line, and how each is used.",
  since: "7.0.0",
  handler: (call) => replyKeys(call, true),
};

/** Where the call that is asked about begins among the arguments. */
const OFFSET = 2;

function replyKeys(call: Call, withFlags: boolean): void {
  const { reply } = call;
  const spec = entryAt(call, OFFSET)?.spec;
  const argc = call.argc - OFFSET;
  if (spec === undefined) return reply.error("ERR Invalid command specified");
  if (!hasKeys(spec)) {
    return reply.error("ERR The command has no key arguments");
  }
  if (spec.arity > 0 ? argc !== spec.arity : argc < -spec.arity) {
    return reply.error(
      "ERR Invalid number of arguments specified for command",
    );
  }
  const keys = getKeys(spec, new FrameArguments(call.core, OFFSET));
  if (keys.length === 0 && !spec.flags.includes("no_mandatory_keys")) {
    return reply.error("ERR Invalid arguments specified for command");
  }
  reply.array(keys.length);
  for (const { index, flags } of keys) {
    if (withFlags) reply.array(2);
    reply.bulk(call.argPtr(index + OFFSET), call.argLength(index + OFFSET));
    if (!withFlags) continue;
    reply.set(flags.length);
    for (const flag of flags) reply.simple(flag);
  }
}

/** The command that the arguments from `offset` on call, or its subcommand where it has some. */
export function entryAt(call: Call, offset: number): CommandEntry | undefined {
  const entry = call.services.table.names.get(lowerCase(call.argText(offset)));
  if (entry === undefined || entry.subcommands.length === 0) return entry;
  if (call.argc === offset + 1) return entry;
  const sub = lowerCase(call.argText(offset + 1));
  return entry.subcommands.find(({ spec }) => spec.name === sub);
}
