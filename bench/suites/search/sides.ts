/** The sides of the search benchmarks: a server, and a library in a process of its own. */

import { strict as assert } from "node:assert";
import type { Buffer } from "node:buffer";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Redis } from "ioredis";
import type { Figures } from "../../runner/results.ts";
import type { Run } from "../../runner/suite.ts";
import {
  findFreePort,
  ServerProcess,
  temporaryDirectory,
} from "../../servers/process.ts";
import type { Program } from "../../servers/programs.ts";

const PIPELINE = 50;
const SETTLING_SECONDS = 5;

/** The engine in process beside libraries, or the server beside servers. */
export type Comparison = "libraries" | "servers";

export type Command = [string, ...(string | number | Buffer)[]];

/** A connection to a server. `using` closes it. */
export class SearchClient {
  readonly client: Redis;

  constructor(readonly server: ServerProcess) {
    const { port } = server;
    this.client = new Redis({ host: "127.0.0.1", port, protocol: 2 });
  }

  /** Sends commands in pipelines. Returns the server's CPU time per command in microseconds. */
  async timed(
    commands: Iterable<Command>,
    onReply?: (reply: unknown) => void,
    depth = PIPELINE,
  ): Promise<number> {
    const startUs = this.server.cpuUs();
    let count = 0;
    let pipeline = this.client.pipeline();
    const receive = async (): Promise<void> => {
      for (const [error, reply] of await pipeline.exec() ?? []) {
        if (error !== null) throw error;
        onReply?.(reply);
      }
      pipeline = this.client.pipeline();
    };
    for (const [name, ...args] of commands) {
      pipeline.call(name, ...args);
      if (++count % depth === 0) await receive();
    }
    await receive();
    return (this.server.cpuUs() - startUs) / count;
  }

  /** `timed` for so many writes, with the merges that follow them. */
  async timedWithMerges(
    writes: Iterable<Command>,
    count: number,
  ): Promise<number> {
    const startUs = this.server.cpuUs();
    await this.timed(writes);
    // The last merges begin when the writes have paused for some seconds.
    for (let quietSeconds = 0; quietSeconds < SETTLING_SECONDS;) {
      await sleep(1000);
      const merges = (await this.server.info("search")).search_merges_running;
      assert(merges >= 0, "INFO does not count the merges");
      quietSeconds = merges > 0 ? 0 : quietSeconds + 1;
    }
    return (this.server.cpuUs() - startUs) / count;
  }

  /** The sizes that `FT.INFO` reports, in MiB. */
  async sizesMib(index: string): Promise<Record<string, number>> {
    const info = await this.client.call("FT.INFO", index) as unknown[];
    return Object.fromEntries(
      info.flatMap((name, at) =>
        `${name}`.endsWith("_mb") ? [[name, Number(info[at + 1])]] : []
      ),
    );
  }

  [Symbol.dispose](): void {
    this.client.disconnect();
  }
}

/** A server with one client. `await using` stops it. */
export class SearchServer extends SearchClient {
  /** Starts a server, which loads the snapshot in `directory` if there is one. */
  static async start(
    program: Program,
    directory: string,
  ): Promise<SearchServer> {
    return new SearchServer(
      await ServerProcess.start(program, ["--dir", directory]),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.client.disconnect();
    await this.server[Symbol.asyncDispose]();
  }
}

/** A program that answers each line of input with a line of JSON. `await using` ends it. */
export class Peer {
  readonly #child: Deno.ChildProcess;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  readonly #output: ReadableStreamDefaultReader<string>;
  #received = "";

  constructor(readonly program: string, args: string[]) {
    const options = { args, stdin: "piped", stdout: "piped" } as const;
    this.#child = new Deno.Command(program, options).spawn();
    this.#input = this.#child.stdin.getWriter();
    this.#output = this.#child.stdout.pipeThrough(new TextDecoderStream())
      .getReader();
  }

  /** The next line that the program writes. */
  async read<Answer>(): Promise<Answer> {
    while (!this.#received.includes("\n")) {
      const { value } = await this.#output.read();
      if (value === undefined) throw new Error(`${this.program} has exited`);
      this.#received += value;
    }
    const end = this.#received.indexOf("\n");
    const line = this.#received.slice(0, end);
    this.#received = this.#received.slice(end + 1);
    return JSON.parse(line);
  }

  async ask<Answer>(line: string): Promise<Answer> {
    await this.#input.write(new TextEncoder().encode(`${line}\n`));
    return this.read();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#input.close();
    await this.#child.status;
  }
}

/** The builds of AiKv among the programs. */
export function buildsOf({ programs }: Run): Program[] {
  return programs.filter(({ kind }) => kind === "aikv");
}

/** Starts a program's server with the data that it has in a case's directory, and has `build` make that if there is none. */
export async function startWithData(
  { options, stack }: Run,
  program: Program,
  directory: string,
  build: (server: SearchServer) => Promise<Figures>,
): Promise<[SearchServer, built?: Figures]> {
  const own = `${directory}/${program.title.split(" ")[0].toLowerCase()}`;
  await Deno.mkdir(own, { recursive: true });
  const server = stack.use(await SearchServer.start(program, own));
  if (await server.client.dbsize() > 0) return [server];
  const built = await build(server);
  if (options.keep !== undefined) await server.client.save();
  return [server, built];
}

/** Runs one of this folder's Python programs. */
export function startPython(
  { options, stack }: Run,
  name: string,
  job: object,
): Peer {
  const script = fileURLToPath(new URL(name, import.meta.url));
  return stack.use(new Peer(options.python!, [script, JSON.stringify(job)]));
}

/** Runs PostgreSQL and its client, with its data in a case's directory. */
export function startPostgres(run: Run, directory: string, job: object): Peer {
  const programs = run.options.postgres;
  return startPython(run, "postgres_peer.py", {
    ...job,
    programs,
    directory,
    port: findFreePort(),
  });
}

/** The directory of a case's files: one in that of `--keep`, or a temporary one. */
export async function workDirectory(
  { options: { keep }, stack }: Run,
  name: string,
): Promise<string> {
  if (keep === undefined) return await temporaryDirectory(stack);
  await Deno.mkdir(`${keep}/${name}`, { recursive: true });
  return await Deno.realPath(`${keep}/${name}`);
}

/** The contents of a file, which `make` provides if it does not exist yet. */
export function cachedFile(path: string, make: () => Uint8Array): Uint8Array {
  try {
    return Deno.readFileSync(path);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
  const bytes = make();
  Deno.writeFileSync(path, bytes);
  return bytes;
}
