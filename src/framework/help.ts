/** The HELP replies of commands with subcommands, and the errors that point to them. */

import { upperCase } from "../base/byte_string.ts";
import { commandSyntax } from "../base/command_syntax.ts";
import type { Call } from "./call.ts";
import type { CommandSpec } from "./spec.ts";

/** How a subcommand is written, and what it does. */
export type HelpTopic = readonly [syntax: string, summary: string];

/** Matches the words that fit in 80 columns after an indent of eight. */
const LINE = /\S.{0,71}(?= |$)|\S+/g;

/** The spec of a container's HELP. */
export function helpSpec(
  since: CommandSpec["since"],
  group: CommandSpec["group"],
  differences?: Partial<CommandSpec>,
): CommandSpec {
  return {
    name: "help",
    summary: "Lists the subcommands.",
    since,
    group,
    complexity: "O(1)",
    arity: 2,
    flags: ["loading", "stale"],
    handler: helpHandler,
    ...differences,
  };
}

/** Handles a container's HELP, from the specs of its subcommands. */
export function helpHandler(call: Call): void {
  const topics = call.entry.parent!.subcommands.map(({ spec }): HelpTopic => [
    `${upperCase(spec.name)} ${commandSyntax(spec.arguments)}`.trimEnd(),
    spec.summary,
  ]);
  replyHelp(call, topics);
}

/** Replies with a heading and the topics. Only a topic's first line is not indented. */
export function replyHelp(call: Call, topics: readonly HelpTopic[]): void {
  const lines = [`${calledName(call)} <subcommand> is one of:`];
  for (const [syntax, summary] of topics) {
    const [first, ...rest] = syntax.match(LINE)!;
    lines.push(first, ...rest.map((line) => `        ${line}`));
    lines.push(...summary.match(LINE)!.map((line) => `    ${line}`));
  }
  call.reply.help(lines);
}

/** For commands that tell their subcommands apart themselves. */
export function replyUnknownSubcommand(call: Call): void {
  call.reply.error(unknownSubcommand(call));
}

/** The error text for the same. */
export function unknownSubcommand(call: Call): string {
  const given = call.argPrinted(1).slice(0, 128);
  return `ERR unknown subcommand or wrong number of arguments for '${given}'. Try ${
    calledName(call)
  } HELP.`;
}

/** The command as the client wrote it, in upper case. */
function calledName(call: Call): string {
  return upperCase(call.argText(0));
}
