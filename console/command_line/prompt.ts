/** The line that is being typed: its arguments, and how it may go on. */

import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import {
  quoteArgument,
  splitArguments,
} from "../../src/config/split_arguments.ts";
import type { CommandHelp } from "../command_docs.ts";

const COMPLETIONS_MAX = 8;

/** The arguments of a line, quoted as for redis-cli; undefined if a quote is open. */
export function readLine(line: string): Uint8Array[] | undefined {
  // Byte strings: one character a byte.
  const bytes = new TextEncoder().encode(line);
  const text = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return splitArguments(text)?.map(toBytes);
}

/** The line that {@linkcode readLine} reads as these arguments. */
export function writeLine(args: readonly Uint8Array[]): string {
  return args.map(fromBytes)
    .map((arg) => /^[!#-&(-[\]-~]+$/.test(arg) ? arg : quoteArgument(arg))
    .join(" ");
}

/** Commands that the beginning of a line may become. */
export function completions(
  line: string,
  help: ReadonlyMap<string, CommandHelp>,
): CommandHelp[] {
  const typed = line.trimStart().replace(/\s+/g, " ").toUpperCase();
  if (typed === "") return [];
  return [...help.values()].filter(({ name }) =>
    name.startsWith(typed) && name !== typed
  ).sort((a, b) => a.name < b.name ? -1 : 1).slice(0, COMPLETIONS_MAX);
}

/** The command that a line calls; undefined if it is not known. */
export function commandOf(
  line: string,
  help: ReadonlyMap<string, CommandHelp>,
): CommandHelp | undefined {
  const [first = "", second = ""] = line.trim().toUpperCase().split(/\s+/);
  return help.get(`${first} ${second}`) ?? help.get(first);
}
