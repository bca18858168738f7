/** Deno as the platform of the command-line tools. */

import type { ToolPlatform } from "../../base/tool_platform.ts";
import { denoPlatform } from "./mod.ts";
import { coreCount, programPath, takeEnvironment } from "./process.ts";
import { ROOT } from "./program_files.ts";
import { DenoPrograms } from "./programs.ts";

/** See {@linkcode ToolPlatform}. */
export const denoToolPlatform: ToolPlatform = {
  ...denoPlatform,
  programs: new DenoPrograms(),
  programPath: (name) => programPath(new URL(`bin/${name}`, ROOT)),
  coreCount,
  terminalColumns: () =>
    Deno.stdout.isTerminal() ? Deno.consoleSize().columns : undefined,
};

/**
 * The command line. The launcher passes it in this environment variable, one argument
 * per line, so that process listings do not show passwords.
 */
export function hiddenArguments(variable: string): readonly string[] {
  return takeEnvironment(variable)?.split("\n").slice(0, -1) ?? Deno.args;
}
