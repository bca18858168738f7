/** Programs that this one starts. */

import { EXIT_ENVIRONMENT } from "../../base/exit_code.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type {
  ProgramEnd,
  Programs,
  ProgramSettings,
  RunningProgram,
} from "../../base/interfaces.ts";
import { environment } from "./process.ts";

/** Characters of standard error that are kept. */
const ERROR_LENGTH_MAX = 64 * 1024;

/** Starts programs with `Deno.Command`, which needs no permission to read the environment. */
export class DenoPrograms implements Programs {
  start(
    path: string,
    { args, directory, hasOutput, variables }: ProgramSettings,
  ): RunningProgram {
    const command = new Deno.Command(path, {
      args: [...args],
      cwd: directory,
      env: { ...emptyLoaderVariables(), ...variables },
      // In a group of its own: Ctrl-C is for the program that the user sees.
      detached: true,
      stdin: "null",
      stdout: hasOutput ? "inherit" : "null",
      stderr: "piped",
    });
    let child: Deno.ChildProcess;
    try {
      child = command.spawn();
    } catch (error) {
      const errorText = fileErrorText(error);
      const end = { code: EXIT_ENVIRONMENT, signal: undefined, errorText };
      return { id: 0, end: Promise.resolve(end), signal: () => {} };
    }
    return {
      id: child.pid,
      end: endOf(child),
      signal: (name) => {
        try {
          child.kill(name);
        } catch (error) {
          // It has ended already.
          if (!(error instanceof TypeError)) throw error;
        }
      },
    };
  }
}

/** Deno refuses to pass on `LD_*` and `DYLD_*`. The launcher lists them, and restores them in the child. */
function emptyLoaderVariables(): Record<string, string> {
  const names = environment("AIKV_LOADER_VARIABLES")?.match(/\w+/g) ?? [];
  return Object.fromEntries(names.map((name) => [name, ""]));
}

async function endOf(child: Deno.ChildProcess): Promise<ProgramEnd> {
  const decoder = new TextDecoder();
  let errorText = "";
  for await (const bytes of child.stderr) {
    errorText += decoder.decode(bytes, { stream: true });
    errorText = errorText.slice(-ERROR_LENGTH_MAX);
  }
  const { code, signal } = await child.status;
  return { code, signal: signal ?? undefined, errorText };
}
