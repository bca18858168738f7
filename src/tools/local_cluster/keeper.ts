/** Process of a node: it is started, and started again when it has failed. */

import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { FileError } from "../../base/file_error.ts";
import type { ProgramEnd, RunningProgram } from "../../base/interfaces.ts";
import type { LocalNode } from "./folder.ts";
import type { Host } from "./host.ts";

/** Pause before a node is started again; it doubles each time. */
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 30_000;
/** A node that ran for so long begins anew with the shortest pause. */
const STEADY_MS = 60_000;
/** The end of a log, in which the last warning stands. */
const LOG_BYTES = 4096;

/** Supervises the process of one node. */
export class NodeKeeper {
  readonly node: LocalNode;
  readonly #host: Host;
  #program: RunningProgram | undefined = undefined;
  #isEnding = false;
  readonly #whenEnding: Promise<void>;
  #endPause = () => {};

  constructor(host: Host, node: LocalNode) {
    this.#host = host;
    this.node = node;
    this.#whenEnding = new Promise((resolve) => this.#endPause = resolve);
  }

  /** Whether there is a process. */
  get isRunning(): boolean {
    return this.#program !== undefined;
  }

  /**
   * Runs the node until it ends because somebody wants it to.
   * @param isHopeless asked when the configuration or something else outside keeps the
   * node from starting, with the reason: whether to give it up
   */
  async run(isHopeless: (reason: string) => boolean): Promise<void> {
    const { clock, log, programs, serverPath, sleep } = this.#host;
    const { name, directory, configurationPath } = this.node;
    let pauseMs = PAUSE_MS_MIN;
    while (!this.#isEnding) {
      const startedMs = clock.monotonicMs();
      const program = programs.start(serverPath, {
        args: [configurationPath],
        directory,
        hasOutput: true,
      });
      this.#program = program;
      const end = await program.end;
      this.#program = undefined;
      if (this.#isEnding) return;
      if (end.signal === undefined && end.code === EXIT_OK) {
        log(`${name} was shut down and will not be restarted.`);
        return;
      }
      const reason = this.#reasonOf(program.id, end);
      if (end.code === EXIT_ENVIRONMENT && isHopeless(reason)) return;
      const ranMs = clock.monotonicMs() - startedMs;
      if (ranMs > STEADY_MS) pauseMs = PAUSE_MS_MIN;
      log(
        `${name} exited: ${reason}. Restarting it in ${pauseMs / 1000} s.`,
      );
      await Promise.race([sleep(pauseMs), this.#whenEnding]);
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
    }
  }

  /** Ends the node in an orderly way; the second time, without saving its data. */
  end(): void {
    this.#program?.signal(this.#isEnding ? "SIGINT" : "SIGTERM");
    this.#isEnding = true;
    this.#endPause();
  }

  #reasonOf(
    processId: number,
    { code, signal, errorText }: ProgramEnd,
  ): string {
    if (signal !== undefined) return `killed by ${signal}`;
    return errorText.trim() || this.#lastWarning(processId) ||
      `exit code ${code}`;
  }

  /** Last warning that a process wrote to the node's log. */
  #lastWarning(processId: number): string | undefined {
    const { files } = this.#host;
    const { directory, settings: { logfile } } = this.node;
    const path = logfile.startsWith("/") ? logfile : `${directory}/${logfile}`;
    const sizeBytes = logfile && files.stat(path)?.sizeBytes;
    if (!sizeBytes) return undefined;
    const bytes = new Uint8Array(Math.min(sizeBytes, LOG_BYTES));
    try {
      const file = files.openPositioned(path);
      file.readAt(bytes, sizeBytes - bytes.length);
      file.close();
    } catch (error) {
      if (error instanceof FileError) return undefined;
      throw error;
    }
    const text = new TextDecoder().decode(bytes);
    const warnings = new RegExp(`^${processId}:\\w .{24} # (.*)$`, "gm");
    return [...text.matchAll(warnings)].at(-1)?.[1];
  }
}
