/**
 * A load that is a program of its own (`bench/clients`), in any language.
 *
 * The program finds the server's port in `BENCH_PORT`, and its operations per second in
 * `BENCH_RATE`. Once its load runs, it answers each line of its input with the number of
 * operations that it has completed and checked. It exits on any error, and at the end of
 * its input, so it does not outlive the runner.
 */

import { fileURLToPath } from "node:url";
import { within } from "../../src/base/sleep.ts";

/** The first answer waits for the program's start, which may download packages. */
const ANSWER_MS_MAX = 120_000;
const EXIT_MS_MAX = 2000;
const QUESTION = new TextEncoder().encode("\n");

/** A program and its arguments. */
export type CommandLine = readonly [program: string, ...args: string[]];

/** The command line that runs a TypeScript module. */
export function denoProgram(module: URL, ...args: string[]): CommandLine {
  const path = fileURLToPath(module);
  return [Deno.execPath(), "run", "--quiet", "--allow-all", path, ...args];
}

/** Whether a program is installed, and exits without an error. */
export function succeeds([program, ...args]: CommandLine): boolean {
  try {
    return new Deno.Command(program, { args }).outputSync().success;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}

/** A running client program. `await using` stops it. */
export class ClientProgram {
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: ReadableStreamDefaultReader<Uint8Array>;

  constructor(
    [program, ...args]: CommandLine,
    port: number,
    perSecond: number,
  ) {
    this.#child = new Deno.Command(program, {
      args,
      env: { BENCH_PORT: `${port}`, BENCH_RATE: `${perSecond}` },
      stdin: "piped",
      stdout: "piped",
      stderr: "inherit",
    }).spawn();
    this.#input = this.#child.stdin.getWriter();
    this.#output = this.#child.stdout.getReader();
  }

  /**
   * The operations that it has completed so far.
   * @throws {Error} if it has exited or does not answer
   */
  async completed(): Promise<number> {
    // If the program has exited, the end of its output says so.
    await this.#input.write(QUESTION).catch(() => {});
    const decoder = new TextDecoder();
    let line = "";
    while (!line.endsWith("\n")) {
      const read = await within(this.#output.read(), ANSWER_MS_MAX, undefined);
      if (read === undefined) throw new Error("the client does not answer");
      if (read.done) throw new Error("the client has exited");
      line += decoder.decode(read.value);
    }
    if (/^\d+\n$/.test(line)) return Number(line);
    throw new Error(`the client printed ${line}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close().catch(() => {});
    const status = await within(this.#child.status, EXIT_MS_MAX, undefined);
    if (status === undefined) this.#child.kill("SIGKILL");
    await this.#child.status;
    await this.#output.cancel();
  }
}
