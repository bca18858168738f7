/** Deno as the platform of the command-line tools. */

import { fileURLToPath } from "node:url";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { denoPlatform } from "./mod.ts";
import { takeEnvironment } from "./process.ts";
import { ROOT } from "./program_files.ts";
import { DenoPrograms } from "./programs.ts";

export const denoToolPlatform: ToolPlatform = {
  ...denoPlatform,
  programs: new DenoPrograms(),
  programPath: (name) => fileURLToPath(new URL(`bin/${name}`, ROOT)),
  coreCount: () => navigator.hardwareConcurrency,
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
