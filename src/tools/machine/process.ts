/** Processes that are started, and started again when they have failed. */

import { toText } from "../../base/byte_string.ts";
import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { FileError } from "../../base/file_error.ts";
import type { ProgramEnd, RunningProgram } from "../../base/interfaces.ts";
import type { LocalNode } from "./node_files.ts";
import type { Host } from "./parts.ts";

/** Pause before a process is started again; it doubles each time. */
const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 30_000;
/** A process that ran for so long begins anew with the shortest pause. */
const STEADY_MS = 60_000;
/** A node that cannot save its data goes on. It is asked again after so long. */
const SHUTDOWN_RETRY_MS = 30_000;
/** The end of a log, in which the last warning stands. */
const LOG_BYTES = 4096;

/** Supervises one process. */
export abstract class Process {
  protected readonly host: Host;
  readonly #name: string;
  protected program: RunningProgram | undefined = undefined;
  #isEnding = false;
  #isRestarting = false;
  readonly #ending = Promise.withResolvers<void>();

  constructor(host: Host, name: string) {
    this.host = host;
    this.#name = name;
  }

  protected beforeStart?(): Promise<void>;

  protected abstract start(): RunningProgram;

  /** Why a process has ended; undefined if it was shut down on purpose. */
  protected abstract reasonOf(
    processId: number,
    end: ProgramEnd,
  ): string | undefined;

  /** Whether the cause of a failure may be outside the process, such as its configuration. */
  protected abstract mayRecur(end: ProgramEnd): boolean;

  /** Whether there is a process. */
  get isRunning(): boolean {
    return this.program !== undefined;
  }

  /**
   * Runs the process until it ends because somebody wants it to.
   * @param isHopeless asked with the reason of a failure that may recur: whether to give up
   */
  async run(isHopeless: (reason: string) => boolean): Promise<void> {
    const { clock, log, sleep } = this.host;
    const name = this.#name;
    let pauseMs = PAUSE_MS_MIN;
    while (!this.#isEnding) {
      if (this.beforeStart) await this.beforeStart();
      if (this.#isEnding) return;
      const startedMs = clock.monotonicMs();
      const program = this.program = this.start();
      const end = await program.end;
      this.program = undefined;
      const wasRestarted = this.#isRestarting;
      this.#isRestarting = false;
      if (this.#isEnding) return;
      if (wasRestarted) continue;
      const reason = this.reasonOf(program.id, end);
      if (reason === undefined) {
        log(`${name} was shut down and will not be restarted.`);
        return;
      }
      if (this.mayRecur(end) && isHopeless(reason)) return;
      const ranMs = clock.monotonicMs() - startedMs;
      if (ranMs > STEADY_MS) pauseMs = PAUSE_MS_MIN;
      log(
        `${name} exited: ${reason}. Restarting it in ${pauseMs / 1000} s.`,
      );
      await Promise.race([sleep(pauseMs), this.#ending.promise]);
      pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX);
    }
  }

  /** Whether the process that is to be restarted has yet to end. */
  get isRestarting(): boolean {
    return this.#isRestarting;
  }

  /** Ends it in an orderly way, and starts the program that is installed then. */
  restart(): void {
    this.#isRestarting = this.isRunning;
    this.program?.signal("SIGTERM");
  }

  /** Ends it in an orderly way; the second time, a node does not save its data. */
  end(): void {
    this.program?.signal(this.#isEnding ? "SIGINT" : "SIGTERM");
    this.#isEnding = true;
    this.#ending.resolve();
  }
}

/** Supervises the process of one node. */
export class NodeProcess extends Process {
  readonly node: LocalNode;
  readonly #onStart: () => void;

  /** @param onStart is called before each start */
  constructor(host: Host, node: LocalNode, onStart: () => void) {
    super(host, node.name);
    this.node = node;
    this.#onStart = onStart;
  }

  protected override start(): RunningProgram {
    this.#onStart();
    const { programs, serverPath } = this.host;
    const { directory, configurationPath } = this.node;
    return programs.start(serverPath, {
      args: [configurationPath],
      directory,
      hasOutput: true,
    });
  }

  override restart(): void {
    super.restart();
    void this.#insist();
  }

  override end(): void {
    super.end();
    void this.#insist();
  }

  async #insist(): Promise<void> {
    const { program, host: { log, sleep } } = this;
    while (program !== undefined) {
      await Promise.race([program.end, sleep(SHUTDOWN_RETRY_MS)]);
      if (this.program !== program) return;
      log(
        `Still waiting: ${this.node.name} has not stopped. Its log says why.`,
      );
      program.signal("SIGTERM");
    }
  }

  protected override mayRecur({ code }: ProgramEnd): boolean {
    return code === EXIT_ENVIRONMENT;
  }

  protected override reasonOf(
    processId: number,
    { code, signal, errorText }: ProgramEnd,
  ): string | undefined {
    if (signal !== undefined) return `killed by ${signal}`;
    if (code === EXIT_OK) return undefined;
    return errorText.trim() || this.#lastWarning(processId) ||
      `exit code ${code}`;
  }

  /** Last warning that a process wrote to the node's log. */
  #lastWarning(processId: number): string | undefined {
    const { files } = this.host;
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
    const text = toText(bytes);
    const warnings = new RegExp(`^${processId}:\\w .{24} # (.*)$`, "gm");
    return [...text.matchAll(warnings)].at(-1)?.[1];
  }
}
