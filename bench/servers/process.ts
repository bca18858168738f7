/** Starts and stops server processes. */

import { rmSync } from "node:fs";
import { sleep, within } from "../../src/base/sleep.ts";
import { ioThreadsOptions } from "../../tests/_support/server.ts";
import { allowedCores } from "../load/affinity.ts";
import type { Program } from "./programs.ts";
import { Server } from "./server.ts";

/** Loading a large file takes minutes. */
const READY_MS_MAX = 600_000;
const STOP_MS_MAX = 20_000;
const POLL_MS = 2;
/** The first of 100 ports that servers are given. */
const FIRST_PORT = Number(Deno.env.get("AIKV_BENCH_PORT") ?? 21_600);
const LAST_PORT = FIRST_PORT + 99;
const BUS_PORT_OFFSET = 10_000;

/** The options that turn persistence off and put the log into the server's directory. */
function baseOptions({ kind }: Program, directory: string): string[] {
  if (kind === "kvrocks") return ["--log-dir", directory];
  const cores = allowedCores().join(",");
  return [
    ...["--save", "", "--appendonly", "no"],
    ...["--logfile", `${directory}/server.log`],
    ...ioThreadsOptions(),
    // A forked child would otherwise be confined to the cores of its pinned parent.
    ...kind === "aikv"
      ? []
      : ["--aof_rewrite_cpulist", cores, "--bgsave_cpulist", cores],
  ];
}

/** Whether a process has started. It may also reject while it has not. */
type Probe = (server: Server) => Promise<boolean>;

const ANSWERS_INFO: Probe = async (server) => {
  await server.call("PING");
  const info = await server.call("INFO", "server");
  // Somebody else's server may have taken the port meanwhile.
  return info.includes(`process_id:${server.pid}\r\n`);
};

/** The servers that have not been disposed. */
const live = new Set<ServerProcess>();

/** A server that the benchmark has started, in a directory of its own. `await using` stops it. */
export class ServerProcess extends Server {
  /** The time from the last start until the first reply. */
  startMs = 0;
  readonly #command: Deno.Command;
  readonly #probe: Probe;
  #child!: Deno.ChildProcess;
  #hasExited = false;

  private constructor(
    label: string,
    port: number,
    readonly directory: string,
    readonly isKept: boolean,
    command: Deno.Command,
    probe: Probe,
  ) {
    super(label, port, 0);
    this.#command = command;
    this.#probe = probe;
  }

  /** Starts a program without persistence, unless `options` say otherwise. */
  static start(
    program: Program,
    options: readonly string[] = [],
  ): Promise<ServerProcess> {
    return ServerProcess.launch(program, (port, directory) => [
      ...["--port", String(port), "--bind", "127.0.0.1", "--dir", directory],
      ...baseOptions(program, directory),
      ...options,
      ...program.args ?? [],
    ]);
  }

  /**
   * Starts any program that answers `INFO`, or has a probe of its own.
   * @throws {Error} with the end of its log, if it exits or does not answer
   */
  static async launch(
    { title, path, launcher = [], directory: kept }: Pick<
      Program,
      "title" | "path" | "launcher" | "directory"
    >,
    argsFor: (port: number, directory: string) => string[],
    probe: Probe = ANSWERS_INFO,
  ): Promise<ServerProcess> {
    const directory = kept ?? await Deno.makeTempDir({ prefix: "aikv-bench-" });
    const port = findFreePort();
    const [first, ...args] = [...launcher, path, ...argsFor(port, directory)];
    const command = new Deno.Command(first, {
      args,
      stdin: "null",
      stdout: "null",
      stderr: "inherit",
    });
    const server = new ServerProcess(
      title,
      port,
      directory,
      kept !== undefined,
      command,
      probe,
    );
    live.add(server);
    try {
      await server.#spawn();
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
    return server;
  }

  /** Kills the process and starts it again; returns {@linkcode startMs}. */
  async restart(): Promise<number> {
    this.signal("SIGKILL");
    await this.#child.status;
    await this.#spawn();
    return this.startMs;
  }

  signal(signal: Deno.Signal): void {
    if (!this.#hasExited) this.#child.kill(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.pid !== 0) {
      this.signal("SIGTERM");
      await within(this.#child.status, STOP_MS_MAX, undefined);
      this.signal("SIGKILL");
      await this.#child.status;
    }
    live.delete(this);
    if (!this.isKept) await Deno.remove(this.directory, { recursive: true });
  }

  /** Kills all servers, stopped ones too, removes their temporary directories, and exits. */
  static exit(code: number): never {
    for (const server of live) {
      if (!server.#hasExited) server.suspend(false);
      server.signal("SIGKILL");
      if (server.isKept) continue;
      rmSync(server.directory, { recursive: true, force: true, maxRetries: 5 });
    }
    Deno.exit(code);
  }

  async #spawn(): Promise<void> {
    const beginMs = performance.now();
    this.#child = this.#command.spawn();
    this.pid = this.#child.pid;
    this.#hasExited = false;
    this.#child.status.then(() => this.#hasExited = true);
    while (!this.#hasExited && performance.now() < beginMs + READY_MS_MAX) {
      // It fails while the server does not listen yet, or is loading.
      const isReady = await this.#probe(this).catch(() => false);
      this.startMs = performance.now() - beginMs;
      if (isReady) return;
      await sleep(Math.max(POLL_MS, this.startMs / 100));
    }
    const log = await Deno.readTextFile(`${this.directory}/server.log`)
      .catch(() => "");
    throw new Error(`${this.label} did not start\n${log.slice(-500)}`);
  }
}

let nextPort = FIRST_PORT;

/** A loopback port of the benchmark's range that was free a moment ago, as was its bus port. */
export function findFreePort(): number {
  for (let attempt = FIRST_PORT; attempt <= LAST_PORT; attempt++) {
    const port = nextPort;
    nextPort = nextPort === LAST_PORT ? FIRST_PORT : nextPort + 1;
    try {
      Deno.listen({ hostname: "127.0.0.1", port }).close();
      Deno.listen({ hostname: "127.0.0.1", port: port + BUS_PORT_OFFSET })
        .close();
      return port;
    } catch (error) {
      if (!(error instanceof Deno.errors.AddrInUse)) throw error;
    }
  }
  throw new Error(`no free port from ${FIRST_PORT} to ${LAST_PORT}`);
}

/** Makes a directory, which `stack` removes. */
export async function temporaryDirectory(
  stack: AsyncDisposableStack,
): Promise<string> {
  const path = await Deno.makeTempDir({ prefix: "aikv-bench-" });
  stack.defer(() => Deno.remove(path, { recursive: true }));
  return path;
}
