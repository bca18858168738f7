/** Child processes on Node.js. */

import process from "node:process";
import { EXIT_ENVIRONMENT } from "../../base/exit_code.ts";
import type {
  ProgramEnd,
  Programs,
  ProgramSettings,
  RunningProgram,
} from "../../base/interfaces.ts";

/** Characters of standard error that are kept. */
const ERROR_LENGTH_MAX = 64 * 1024;

/** Starts AiKv's programs, which are JavaScript files, with the Node.js binary that runs this process. */
export class NodePrograms implements Programs {
  start(
    path: string,
    { args, directory, hasOutput, isForeign, variables }: ProgramSettings,
  ): RunningProgram {
    const { spawn } = process.getBuiltinModule("node:child_process");
    const [program, ...first] = isForeign ? [path] : [process.execPath, path];
    const child = spawn(program, [...first, ...args], {
      cwd: directory,
      env: { ...process.env, ...variables },
      // In its own process group: Ctrl-C is for the program that the user sees.
      detached: true,
      stdio: ["ignore", hasOutput ? "inherit" : "ignore", "pipe"],
    });
    let errorText = "";
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      errorText = (errorText + text).slice(-ERROR_LENGTH_MAX);
    });
    const end = new Promise<ProgramEnd>((resolve) => {
      const finish = (code: number | null, signal: string | null) =>
        resolve({
          code: code ?? EXIT_ENVIRONMENT,
          signal: signal ?? undefined,
          errorText,
        });
      child.on("close", finish);
      child.on("error", (error) => {
        errorText = error.message;
        finish(null, null);
      });
    });
    return { id: child.pid ?? 0, end, signal: (name) => void child.kill(name) };
  }
}
