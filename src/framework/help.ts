/** First and last lines that the HELP of every container command has. */

import { upperCase } from "../base/byte_string.ts";
import type { Call } from "./call.ts";

/** Replies with help: `lines` between the heading and the lines on HELP itself. */
export function replyHelp(call: Call, lines: readonly string[]): void {
  call.reply.help([
    `${
      calledName(call)
    } <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...lines,
    "HELP",
    "    Print this help.",
  ]);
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
