/** The command-line tools on a simulated machine. Private servers are simulated too. */

import { posix } from "node:path";
import { fromBytes } from "../../../src/base/byte_string.ts";
import type { Network } from "../../../src/base/interfaces.ts";
import { runBackup } from "../../../src/tools/backup/main.ts";
import { runCheck } from "../../../src/tools/check/main.ts";
import { runCluster } from "../../../src/tools/cluster_admin/main.ts";
import { runFollow } from "../../../src/tools/follow/main.ts";
import { MemoryFiles } from "../memory_files.ts";
import { SimulatedServer, type World } from "./mod.ts";
import { Actor, ProcessEnded } from "./time.ts";

const EXIT_KILLED = 137;

/** One process of the program. */
export interface ToolRun {
  output: string;
  /** Undefined while it runs. */
  exitCode: number | undefined;
  interrupt(): void;
  /** As kill -9, except that its file locks stay until `files.killProcesses()`. */
  kill(): void;
}

/** Files whose directories are listed and can be removed. */
class NestedFiles extends MemoryFiles {
  readonly #directories = new Set<string>();

  override makeDirectory(path: string): void {
    super.makeDirectory(path);
    this.#directories.add(path);
  }

  override stat(given: string) {
    const path = posix.resolve("/", given);
    const found = super.stat(path);
    return found?.isDirectory && !this.#directories.has(path) ? null : found;
  }

  override readDirectory(given: string): string[] {
    const path = posix.resolve("/", given);
    const inner = [...this.#directories]
      .filter((each) => posix.dirname(each) === path)
      .map((each) => posix.basename(each));
    return [...new Set([...super.readDirectory(path), ...inner])];
  }

  override remove(path: string): void {
    super.remove(path);
    this.#directories.delete(path);
  }
}

/** The files as a process sees them whose working directory is `directory`. */
function within(files: MemoryFiles, directory: string): MemoryFiles {
  const resolve = (one) =>
    typeof one === "string" ? posix.resolve(directory, one) : one;
  return new Proxy(files, {
    get: (_, name) =>
      typeof files[name] === "function"
        ? (...all) => files[name](...all.map(resolve))
        : files[name],
  });
}

/** Until it is disposed, no virtual time passes while a restore loads its core. */
export function synchronousWasm(): Disposable {
  const { compile, instantiate, Instance, Module } = WebAssembly;
  WebAssembly.compile = (bytes) => Promise.resolve(new Module(bytes));
  WebAssembly.instantiate = (module, imports) =>
    Promise.resolve(new Instance(module, imports));
  return {
    [Symbol.dispose]: () =>
      Object.assign(WebAssembly, { compile, instantiate }),
  };
}

/** A machine with a disk, on which the program can run many times. */
export class BackupMachine {
  readonly files = new NestedFiles();
  /** It is never started, and only supplies the address and the clock. */
  readonly #host: SimulatedServer;
  /** Private servers by their directory. */
  readonly #servers = new Map<string, SimulatedServer>();

  constructor(readonly world: World) {
    this.#host = new SimulatedServer(world, "backup", "");
    this.files.makeDirectory("/tmp");
  }

  /** Sets how far the machine's wall clock is ahead of the world's. */
  set aheadMs(aheadMs: number) {
    this.#host.aheadMs = aheadMs;
  }

  /** Starts `aikv-backup`, which then runs as time passes. */
  start(...args: string[]): ToolRun {
    return this.#start((platform) =>
      runBackup(platform, args, () => Promise.reject(new Error("no S3 here")))
    );
  }

  /** Starts `aikv-cluster`, which then runs as time passes. */
  startAdmin(...args: string[]): ToolRun {
    return this.#start((platform) => runCluster(platform, args));
  }

  /** Starts `aikv-follow`, which then runs as time passes. */
  startFollow(...args: string[]): ToolRun {
    return this.#start((platform) => runFollow(platform, args));
  }

  /** Starts `aikv-check` on the disk of a stopped server. */
  startCheck(files: MemoryFiles, ...args: string[]): ToolRun {
    return this.#start((platform) => runCheck({ ...platform, files }, args));
  }

  #start(main: (platform) => Promise<void>): ToolRun {
    const { world } = this;
    const actor = new Actor();
    const end = (code: number) => {
      run.exitCode ??= code;
      actor.isAlive = false;
      world.network.end(this.#host.machine, actor, true);
    };
    const kill = () => end(EXIT_KILLED);
    const run: ToolRun = {
      output: "",
      exitCode: undefined,
      interrupt() {},
      kill,
    };
    const random = world.random.fork();
    const write = (bytes: Uint8Array) => run.output += fromBytes(bytes);
    const platform = {
      clock: {
        nowMs: () => this.#host.nowMs(),
        // A test that moves all wall clocks together means that time has passed.
        monotonicMs: () => this.#host.monotonicMs() + (world.wallClockMs ?? 0),
      },
      files: this.files,
      random: {
        fill: (bytes: Uint8Array) => bytes.set(random.bytes(bytes.length)),
        fraction: () => random.nextUint32() / 2 ** 32,
      },
      network: this.#network(actor),
      environment: () => undefined,
      readProgramFile: (path: string) =>
        Deno.readFileSync(new URL(`../../../${path}`, import.meta.url)),
      writeStandardOutput: write,
      writeStandardError: write,
      onSignal: (_, handle) => run.interrupt = handle,
      exit: (code: number) => {
        end(code);
        throw new ProcessEnded();
      },
      programs: {
        start: (_, { args, directory }) => this.#serve(directory, args[0]),
      },
      programPath: (name: string) => name,
      terminalColumns: () => undefined,
    };
    world.time.schedule(0, actor, () => {
      main(platform).catch((error) => world.time.fail(error));
    });
    return run;
  }

  /** A private server has a machine of its own, so TCP replaces loopback and Unix sockets. */
  #network(actor: Actor): Network {
    const network = this.world.network.of(this.#host.machine, actor);
    return {
      listen: (target, hooks) =>
        network.listen({ ...target, host: this.#host.host }, hooks),
      connect: (target, timeoutMs) => {
        if (target.kind !== "unix") return network.connect(target, timeoutMs);
        const { host, port } = this.#servers.get(posix.dirname(target.path))!;
        return network.connect({ kind: "tcp", host, port }, timeoutMs);
      },
    };
  }

  #serve(directory: string, configFile: string) {
    const { world } = this;
    const files = within(this.files, directory);
    const settings = fromBytes(files.readFile(configFile))
      .replace(/^(port|unixsocket|logfile) .*/gm, "")
      .replace("127.0.0.1", this.#host.host);
    const name = `private${world.servers.length}`;
    const server = new SimulatedServer(world, name, settings);
    for (const [path, bytes] of server.files.contents) files.put(path, bytes);
    server.files = files;
    world.servers.push(server);
    this.#servers.set(directory, server);
    return {
      signal: () => server.kill(),
      end: server.start()
        .then(() => world.time.runUntil(() => !server.isAlive, Infinity))
        .then(() => ({ errorText: "" })),
    };
  }
}
