/** The command table, asked by clients. */

import type { Call } from "../../framework/call.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import { helpSpec } from "../../framework/help.ts";
import {
  type CommandSpec,
  oneOf,
  pattern,
  string,
} from "../../framework/spec.ts";
import { commandDocs, commandInfo } from "./command_info.ts";
import { commandGetkeys, commandGetkeysandflags } from "./command_keys.ts";

const commandCount: CommandSpec = {
  name: "count",
  summary: "Counts the top-level commands.",
  since: "2.8.13",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["loading", "stale", "sentinel"],
  acl: ["connection"],
  handler: (call) => call.reply.integer(call.services.table.commands.length),
};

const commandList: CommandSpec = {
  name: "list",
  summary: "Names the commands, optionally by module, category or pattern.",
  since: "7.0.0",
  group: "server",
  complexity: "O(N) for N commands",
  arity: -2,
  flags: ["loading", "stale", "sentinel"],
  acl: ["connection"],
  tips: ["nondeterministic_output_order"],
  arguments: [
    oneOf("filterby", [
      string("module-name", { token: "MODULE" }),
      string("category", { token: "ACLCAT" }),
      pattern("pattern", { token: "PATTERN" }),
    ], { token: "FILTERBY", optional: true }),
  ],
  handler: commandListHandler,
};

/** `COMMAND` */
export const command: CommandSpec = {
  name: "command",
  summary: "Describes every command, as COMMAND INFO does.",
  since: "2.8.13",
  group: "server",
  complexity: "O(N) for N commands",
  arity: -1,
  flags: ["loading", "stale", "sentinel"],
  acl: ["connection"],
  tips: ["nondeterministic_output_order"],
  traits: { scope: "node" },
  subcommands: [
    commandCount,
    commandDocs,
    commandGetkeys,
    commandGetkeysandflags,
    helpSpec("5.0.0", "server", {
      flags: ["loading", "stale", "sentinel"],
      acl: ["connection"],
    }),
    commandInfo,
    commandList,
  ],
  handler: commandInfo.handler,
};

function commandListHandler(call: Call): void {
  let isListed: (entry: CommandEntry) => boolean = () => true;
  if (call.argc > 2) {
    const filter = call.argIs(2, "filterby") && call.argc === 5
      ? filterOf(call)
      : undefined;
    if (filter === undefined) return call.reply.error(errors.SYNTAX);
    isListed = filter;
  }
  const mark = call.reply.deferred();
  let listed = 0;
  for (const command of call.services.table.commands) {
    for (const entry of [command, ...command.subcommands]) {
      if (!isListed(entry)) continue;
      call.reply.text(entry.fullName);
      listed++;
    }
  }
  call.reply.deferredArray(mark, listed);
}

/** Filter that `FILTERBY` asks for, undefined if there is no such filter. */
function filterOf(call: Call): ((entry: CommandEntry) => boolean) | undefined {
  // No command comes from a module.
  if (call.argIs(3, "module")) return () => false;
  if (call.argIs(3, "aclcat")) {
    const bit = call.services.table.categoryBits.get(call.argWord(4)) ?? 0;
    return (entry) => (entry.aclBits & bit) !== 0;
  }
  if (call.argIs(3, "pattern")) {
    const { core, x } = call;
    return ({ fullName }) =>
      Boolean(x.globMatch(
        call.argPtr(4),
        call.argLength(4),
        core.putText(fullName),
        fullName.length,
        1,
      ));
  }
  return undefined;
}
