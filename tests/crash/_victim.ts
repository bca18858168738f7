/** A server that is killed and started again over the same directory. */

import {
  aikvBinary,
  findFreePort,
  RespClient,
  sleep,
} from "../_support/mod.ts";

const READY_TIMEOUT_MS = 120_000;
const POLL_MS = 10;
const LOG_LINES = 20;

export class Victim {
  readonly port = findFreePort();
  readonly directory: string;
  readonly #options: readonly string[];
  readonly #log: string;
  readonly #binary: string;
  #child: Deno.ChildProcess | undefined;

  /**
   * @param log where its log goes: a disk that is full takes none
   * @param binary AiKv, unless it is another server's turn
   */
  constructor(
    directory: string,
    options: readonly string[],
    log = `${directory}/log`,
    binary = aikvBinary(),
  ) {
    this.directory = directory;
    this.#options = options;
    this.#log = log;
    this.#binary = binary;
  }

  /** Starts it, without waiting for anything, with these options besides its own. */
  spawn(...more: readonly string[]): void {
    this.#child = new Deno.Command(this.#binary, {
      args: [
        ...["--port", String(this.port), "--bind", "127.0.0.1"],
        ...["--dir", this.directory, "--logfile", this.#log],
        ...this.#options,
        ...more,
      ],
      cwd: this.directory,
      stdin: "null",
      stdout: "null",
      stderr: "null",
    }).spawn();
    const child = this.#child;
    child.status.then(() => {
      if (this.#child === child) this.#child = undefined;
    });
  }

  /** Starts it, and waits until it has loaded its data. */
  async start(...more: readonly string[]): Promise<void> {
    this.spawn(...more);
    const endMs = performance.now() + READY_TIMEOUT_MS;
    while (performance.now() < endMs && this.isRunning) {
      try {
        using client = await this.connect();
        const { value } = await client.send("PING");
        if (value.kind === "simple") return;
      } catch {
        // Not listening yet.
      }
      await sleep(POLL_MS);
    }
    throw new Error(`the server does not answer; its log ends:\n${this.log}`);
  }

  /** Starts it, and kills it so long after it listens, which is when it begins to load. */
  async interruptStart(
    delayMs: number,
    ...more: readonly string[]
  ): Promise<void> {
    this.spawn(...more);
    const endMs = performance.now() + READY_TIMEOUT_MS;
    while (performance.now() < endMs && this.isRunning) {
      using client = await this.connect().catch(() => undefined);
      if (client !== undefined) break;
      await sleep(POLL_MS);
    }
    await sleep(delayMs);
    await this.kill();
  }

  /** The end of its log. */
  get log(): string {
    const log = Deno.readTextFileSync(this.#log);
    return log.split("\n").slice(-LOG_LINES).join("\n");
  }

  /** Whether the process has not ended by itself. */
  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  connect(): Promise<RespClient> {
    return RespClient.connect({ port: this.port });
  }

  signal(signal: "SIGSTOP" | "SIGCONT"): void {
    this.#child!.kill(signal);
  }

  kill(): Promise<void> {
    return this.#end("SIGKILL");
  }

  /** Has it end by itself, with all that it has to do before. */
  stop(): Promise<void> {
    return this.#end("SIGTERM");
  }

  async #end(signal: Deno.Signal): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    try {
      child?.kill(signal);
    } catch {
      // It has ended by itself.
    }
    await child?.status;
  }
}
