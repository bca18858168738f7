/**
 * Starts a Redis-compatible server as a child process for a test, on a free
 * loopback port and in a directory of its own, and stops it again.
 *
 * Which binary stands for AiKv is `bin/aikv-server` unless the environment
 * variable `AIKV_TEST_SERVER` names another; the reference is `redis-server`
 * unless `AIKV_TEST_REDIS_8` does. With `AIKV_TEST_IO_THREADS`, AiKv has so many
 * threads for the network.
 */

import { fileURLToPath } from "node:url";
import { findFreePort } from "./ports.ts";
import {
  type Address,
  RespClient,
  type RespClientOptions,
} from "./resp_client.ts";
import { bytesToLatin1 } from "./resp_value.ts";

export { findFreePort };

/** The repository's root folder, with a slash at the end. */
export const repositoryRoot = fileURLToPath(
  new URL("../../", import.meta.url),
);

/** The version of Redis whose replies are the reference. */
export const REFERENCE_VERSION = "8.8";

/** Path of the server under test. */
export function aikvBinary(): string {
  return Deno.env.get("AIKV_TEST_SERVER") ?? `${repositoryRoot}bin/aikv-server`;
}

let besideBinary: string | undefined;

/** Makes another server the reference until what is returned is disposed of. */
export function besideReference(binary: string): Disposable {
  besideBinary = binary;
  return { [Symbol.dispose]: () => besideBinary = undefined };
}

/** Name or path of the reference server. */
export function redisBinary(): string {
  return besideBinary ?? Deno.env.get("AIKV_TEST_REDIS_8") ?? "redis-server";
}

/** Name or path of the oldest Redis with which AiKv exchanges data. */
export function oldRedisBinary(): string {
  return Deno.env.get("AIKV_TEST_REDIS") ?? "redis-server";
}

/** `io-threads` for all servers of this run, if it says so. */
export function chosenIoThreads(): string | undefined {
  return Deno.env.get("AIKV_TEST_IO_THREADS");
}

/** {@linkcode chosenIoThreads} for a command line. */
export function ioThreadsOptions(): string[] {
  const count = chosenIoThreads();
  return count === undefined ? [] : ["--io-threads", count];
}

let isTinyTierChosen = false;

/** The options of the tiers for all AiKv servers of this run or this test file. */
export function chosenTierOptions(): Record<string, string> {
  const size = isTinyTierChosen ? "1" : Deno.env.get("AIKV_TEST_FIRST_TIER");
  const compression = isTinyTierChosen
    ? "yes"
    : Deno.env.get("AIKV_TEST_COMPRESSION");
  return {
    ...size !== undefined && { "first-tier-size": size },
    ...compression !== undefined && { "maxmemory-compression": compression },
  };
}

/** For the rest of a test file, all keys are demoted before every command, and compressed. */
export function chooseTinyTier(): void {
  isTinyTierChosen = true;
}

/** `reactor` for all AiKv servers of this run, if it says so. */
export function chosenReactor(): string | undefined {
  return Deno.env.get("AIKV_TEST_REACTOR");
}

export interface StartOptions {
  /** Path or name of the server; {@linkcode aikvBinary} unless given. */
  readonly binary?: string;
  /** Lines of a configuration file passed as the first argument. */
  readonly config?: string;
  /** Command-line arguments after it, such as `["--maxclients", "10"]`. */
  readonly options?: readonly string[];
  /** Environment variables besides those of the test, such as `AIKV_V8_FLAGS`. */
  readonly environment?: Record<string, string>;
  /** Also listen on a Unix socket inside the directory. */
  readonly unixSocket?: boolean;
  /** The port; a free one unless given. 0 listens on no TCP port. */
  readonly port?: number;
  /** Limit for the first PING to be answered, in milliseconds. 20 s by default. */
  readonly readyTimeoutMs?: number;
}

const READY_TIMEOUT_MS = 60_000;
const STOP_TIMEOUT_MS = 10_000;
const LOG_TIMEOUT_MS = 60_000;
const POLL_MS = 20;
const START_ATTEMPTS = 3;
const SETTLE_ROUNDS = 3;

/** The server ended before it answered, or never answered. */
export class ServerStartError extends Error {
  override readonly name = "ServerStartError";
}

/** A running server. `await using` stops it and deletes its directory. */
export class TestServer {
  readonly #child: Deno.ChildProcess;
  readonly #readers: Promise<void>[];
  readonly #output: string[];
  #exit: Deno.CommandStatus | undefined;

  constructor(
    readonly binary: string,
    readonly port: number,
    readonly directory: string,
    readonly socketPath: string | undefined,
    child: Deno.ChildProcess,
  ) {
    this.#child = child;
    this.#output = [];
    this.#readers = [
      collect(child.stdout, this.#output),
      collect(child.stderr, this.#output),
    ];
    child.status.then((status) => this.#exit = status);
  }

  /** Process id of the server (its launcher execs, so there is only one). */
  get pid(): number {
    return this.#child.pid;
  }

  /** Everything written to standard output and standard error so far. */
  get logs(): string {
    return this.#output.join("");
  }

  /** Set once the process has ended. */
  get exit(): Deno.CommandStatus | undefined {
    return this.#exit;
  }

  /** Where clients connect: TCP, or the Unix socket of a server without a port. */
  get address(): Address {
    return this.port > 0 ? { port: this.port } : { path: this.socketPath! };
  }

  /** A new connection over TCP. */
  connect(options?: RespClientOptions): Promise<RespClient> {
    return RespClient.connect(this.address, options);
  }

  /** A new connection over the Unix socket. */
  connectUnix(options?: RespClientOptions): Promise<RespClient> {
    if (this.socketPath === undefined) {
      throw new Error("the server was started without a Unix socket");
    }
    return RespClient.connect({ path: this.socketPath }, options);
  }

  /**
   * Resolves when all that was sent before has been dealt with, and the answers
   * are on their way: the server has come round to its clients several times.
   */
  async settle(): Promise<void> {
    for (let round = 0; round < SETTLE_ROUNDS; round++) {
      using client = await this.connect();
      // What it waits for may be CLIENT KILL.
      await client.send("PING").catch(() => {});
    }
  }

  /** Resolves when the output matches. A line may arrive after the reply that follows it. */
  async waitForLog(pattern: RegExp): Promise<void> {
    const deadlineMs = performance.now() + LOG_TIMEOUT_MS;
    while (!pattern.test(this.logs)) {
      if (performance.now() > deadlineMs) {
        throw new Error(`no ${pattern} in the output:\n${this.logs}`);
      }
      await sleep(POLL_MS);
    }
  }

  /** Sends a signal to this server and nothing else. */
  signal(signal: Deno.Signal): void {
    if (this.#exit === undefined) this.#child.kill(signal);
  }

  /** Waits until the process has ended by itself. */
  async waitForExit(timeoutMs = STOP_TIMEOUT_MS): Promise<Deno.CommandStatus> {
    const deadlineMs = performance.now() + timeoutMs;
    while (this.#exit === undefined) {
      if (performance.now() > deadlineMs) {
        throw new Error(`server ${this.pid} still runs after ${timeoutMs} ms`);
      }
      await sleep(POLL_MS);
    }
    await Promise.all(this.#readers);
    return this.#exit;
  }

  /** SIGTERM, then SIGKILL when that does not end it; deletes the directory. */
  async stop(): Promise<void> {
    this.signal("SIGTERM");
    try {
      await this.waitForExit();
    } catch {
      this.signal("SIGKILL");
      await this.waitForExit();
    }
    await Deno.remove(this.directory, { recursive: true }).catch(() => {});
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  /** Resolves when INFO is answered, with an error such as NOAUTH as well. */
  async waitUntilReady(timeoutMs: number): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    while (this.#exit === undefined && performance.now() < deadlineMs) {
      try {
        using client = await this.connect({ timeoutMs: 1000 });
        const { raw } = await client.send("INFO", "server");
        const pid = /\bprocess_id:(\d+)/.exec(bytesToLatin1(raw))?.[1];
        // Somebody else's server may have taken the port first; this one will
        // end when it finds out.
        if (pid === undefined || Number(pid) === this.pid) return;
      } catch {
        // Not yet.
      }
      await sleep(POLL_MS);
    }
    throw new ServerStartError(
      `${this.binary} did not answer (exit ${
        JSON.stringify(this.#exit ?? null)
      }); its output:\n${this.logs}`,
    );
  }

  /**
   * AiKv answers before it has loaded its data, opened its console and written its pid
   * file. If it logs to its output, this waits up to `timeoutMs` for all of that.
   */
  async waitUntilStarted(timeoutMs: number): Promise<void> {
    const deadlineMs = performance.now() + timeoutMs;
    while (
      this.logs.includes("AiKv is starting") &&
      !this.logs.includes("Ready to accept connections") &&
      this.#exit === undefined && performance.now() < deadlineMs
    ) await sleep(POLL_MS);
  }
}

/**
 * Starts a server and waits until it answers and has finished starting. With
 * `key-load-delay` it returns while the server is still loading.
 * @throws {ServerStartError} with everything the server wrote.
 */
export async function startServer(
  options: StartOptions = {},
): Promise<TestServer> {
  const timeoutMs = options.readyTimeoutMs ?? READY_TIMEOUT_MS;
  const isLoadingSlowed = `${options.options} ${options.config}`
    .includes("key-load-delay");
  for (let attempt = 1;; attempt++) {
    const server = await spawnServer(options);
    try {
      await server.waitUntilReady(timeoutMs);
      if (!isLoadingSlowed) await server.waitUntilStarted(timeoutMs);
      return server;
    } catch (error) {
      await server.stop();
      // The free port may have been taken between finding and binding it.
      const portTaken = /in use|Failed listening/i.test(server.logs);
      if (
        attempt === START_ATTEMPTS || !portTaken || options.port !== undefined
      ) {
        throw error;
      }
    }
  }
}

/** Starts a server without waiting; for tests of start-up failures. */
export async function spawnServer(
  options: StartOptions = {},
): Promise<TestServer> {
  const binary = options.binary ?? aikvBinary();
  const directory = await Deno.makeTempDir({ prefix: "aikv-test-" });
  const port = options.port ?? findFreePort();
  const socketPath = options.unixSocket || port === 0
    ? `${directory}/server.sock`
    : undefined;
  const args: string[] = [];
  if (options.config !== undefined) {
    const path = `${directory}/redis.conf`;
    await Deno.writeTextFile(path, options.config);
    args.push(path);
  }
  args.push("--port", String(port), "--bind", "127.0.0.1");
  args.push("--dir", directory, "--save", "");
  // A test that sets save points gets snapshots alone, as from Redis.
  const hasSavePoints = options.options?.includes("--save");
  if (hasSavePoints && !options.config?.includes("appendonly")) {
    args.push("--appendonly", "no");
  }
  args.push("--enable-debug-command", "yes");
  if (socketPath !== undefined) args.push("--unixsocket", socketPath);
  // With threads, Redis 8 may reply before it has written to its append-only file.
  if (binary !== redisBinary()) args.push(...ioThreadsOptions());
  for (const [name, value] of Object.entries(chosenTierOptions())) {
    if (binary === aikvBinary()) args.push(`--${name}`, value);
  }
  const reactor = chosenReactor();
  if (reactor !== undefined && binary === aikvBinary()) {
    args.push("--reactor", reactor);
  }
  args.push(...(options.options ?? []));
  const child = new Deno.Command(binary, {
    args,
    cwd: directory,
    env: options.environment,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  return new TestServer(binary, port, directory, socketPath, child);
}

/** Resolves after `durationMs` milliseconds. */
export function sleep(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}

async function collect(
  stream: ReadableStream<Uint8Array>,
  into: string[],
): Promise<void> {
  const decoder = new TextDecoder();
  for await (const chunk of stream) {
    into.push(decoder.decode(chunk, { stream: true }));
  }
}
