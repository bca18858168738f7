/** Help on commands, from COMMAND DOCS. */

import {
  type ArgumentSyntax,
  commandSyntax,
} from "../src/base/command_syntax.ts";
import type { Caller, Reply } from "./session.ts";

/** Help on a command, for those who are about to send it. */
export interface CommandHelp {
  /** In capitals; of a subcommand with that of its command: `CONFIG GET`. */
  readonly name: string;
  readonly summary: string;
  readonly group: string;
  readonly complexity: string;
  readonly since: string;
  /** `key value [NX | XX] [EX seconds]` */
  readonly syntax: string;
}

/** Commands that are asked about at once: all of them would hold up the server. */
const BATCH = 30;

/** Help on every command of the server. */
export async function readAllHelp(
  session: Caller,
): Promise<ReadonlyMap<string, CommandHelp>> {
  const names = (await session.call("COMMAND", "LIST") as Reply[]).map(String)
    .filter((name) => !name.includes("|"));
  const help = new Map<string, CommandHelp>();
  for (let at = 0; at < names.length; at += BATCH) {
    const batch = await readHelp(session, names.slice(at, at + BATCH));
    for (const [name, each] of batch) help.set(name, each);
  }
  return help;
}

/** Help on some commands, and on their subcommands, by their names in capitals. */
export async function readHelp(
  session: Caller,
  names: readonly string[],
): Promise<ReadonlyMap<string, CommandHelp>> {
  const reply = await session.call("COMMAND", "DOCS", ...names);
  const help = new Map<string, CommandHelp>();
  const add = (docs: Reply) => {
    if (!(docs instanceof Map)) return;
    for (const [command, facts] of docs) {
      if (!(facts instanceof Map)) continue;
      const name = String(command).toUpperCase().replace("|", " ");
      const text = (field: string) => String(facts.get(field) ?? "");
      help.set(name, {
        name,
        summary: text("summary"),
        group: text("group"),
        complexity: text("complexity"),
        since: text("since"),
        syntax: commandSyntax(argumentsOf(facts)).replaceAll("...", "…"),
      });
      add(facts.get("subcommands") ?? null);
    }
  };
  add(reply);
  return help;
}

/** The arguments of a command, or the parts of an argument. */
function argumentsOf(docs: ReadonlyMap<Reply, Reply>): ArgumentSyntax[] {
  const args = docs.get("arguments");
  if (!Array.isArray(args)) return [];
  return args.filter((arg) => arg instanceof Map).map((arg) => {
    const flags = [...arg.get("flags") as Iterable<Reply> ?? []];
    return {
      name: String(arg.get("display_text") ?? arg.get("name")),
      type: String(arg.get("type")),
      token: String(arg.get("token") ?? ""),
      optional: flags.includes("optional"),
      multiple: flags.includes("multiple"),
      multipleToken: flags.includes("multiple_token"),
      arguments: argumentsOf(arg),
    };
  });
}
