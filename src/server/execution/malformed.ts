/** Commands with an unknown subcommand or a wrong number of arguments. */

import { upperCase } from "../../base/byte_string.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type { Core } from "../../core/mod.ts";
import { shownArgument } from "./unknown_command.ts";

/** The error if the frame names no subcommand of `entry`, or has a wrong number of arguments. */
export function malformed(core: Core, entry: CommandEntry): string | undefined {
  return (entry.subcommands.length > 0 ? unknownSubcommand(core) : undefined) ??
    (isArityWrong(entry, core.x.frameCount())
      ? errors.wrongArityOf(entry)
      : undefined);
}

/** The error for a frame that has resolved to a container command, if it names a subcommand. */
export function unknownSubcommand(core: Core): string | undefined {
  return core.x.frameCount() > 1
    ? errors.unknownSubcommand(
      shownArgument(core, 1, 128),
      upperCase(shownArgument(core, 0, Infinity)),
    )
    : undefined;
}

/** Also true of a container command without a subcommand. */
export function isArityWrong(
  { arity, hasHandler }: CommandEntry,
  argc: number,
): boolean {
  return !hasHandler || (arity > 0 ? argc !== arity : argc < -arity);
}
