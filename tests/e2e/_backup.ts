/** Running `bin/aikv-backup` in tests, and a load whose acknowledgements are recorded. */

import { strict as assert } from "node:assert";
import { keySlot } from "../../src/base/key_slot.ts";
import { until } from "../_support/contents.ts";
import { withoutAws } from "../_support/mock_s3.ts";
import {
  repositoryRoot,
  RespClient,
  sleep,
  type TestServer,
} from "../_support/mod.ts";

export function urlOf({ port }: TestServer): string {
  return `redis://127.0.0.1:${port}`;
}

/** A running `aikv-backup`. `await using` kills it. */
export class BackupProcess implements AsyncDisposable {
  /** All that it has printed. */
  text = "";
  readonly #child: Deno.ChildProcess;
  readonly #end: Promise<number>;
  #hasEnded = false;

  constructor(
    args: readonly string[],
    env: Record<string, string> = {},
    root = repositoryRoot,
  ) {
    const child = this.#child = new Deno.Command(
      `${root}bin/aikv-backup`,
      {
        args: [...args],
        clearEnv: true,
        env: { ...withoutAws(), ...env },
        stdin: "null",
        stdout: "piped",
        stderr: "piped",
      },
    ).spawn();
    const readers = [child.stdout, child.stderr].map(async (stream) => {
      for await (const text of stream.pipeThrough(new TextDecoderStream())) {
        this.text += text;
      }
    });
    this.#end = child.status.then(async ({ code }) => {
      this.#hasEnded = true;
      await Promise.all(readers);
      return code;
    });
  }

  async untilPrinted(pattern: RegExp): Promise<void> {
    await until(`aikv-backup prints ${pattern}`, async () => {
      if (!this.#hasEnded) return pattern.test(this.text);
      await this.#end;
      assert.match(this.text, pattern);
      return true;
    }).catch((error) => assert.fail(`${error.message}\n${this.text}`));
  }

  signal(signal: Deno.Signal): void {
    if (!this.#hasEnded) this.#child.kill(signal);
  }

  /** Resolves to the exit code. */
  end(signal?: Deno.Signal): Promise<number> {
    if (signal !== undefined) this.signal(signal);
    return this.#end;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end("SIGKILL");
  }
}

/** The output of `list --json`. */
export interface Listing {
  readonly windows: { from: string; to: string }[];
  readonly gaps: { from: string; to: string; reasons: string[] }[];
  readonly snapshots: { shard: string; time: string; bytes: number }[];
}

/** The commands on one archive. */
export class TestArchive {
  constructor(
    readonly place: string,
    readonly env: Record<string, string> = {},
  ) {}

  start(command: string, ...args: readonly string[]): BackupProcess {
    const place = ["--archive", this.place];
    return new BackupProcess([command, ...place, ...args], this.env);
  }

  /** Runs a command to its end, checks its exit code, and returns what it printed. */
  async expect(
    code: number,
    command: string,
    ...args: readonly string[]
  ): Promise<string> {
    const process = this.start(command, ...args);
    assert.equal(await process.end(), code, process.text);
    return process.text;
  }

  /** Starts `run` with a short interval. */
  follow(server: TestServer, ...args: readonly string[]): BackupProcess {
    const options = ["--from", urlOf(server), "--interval", "0.3s"];
    return this.start("run", ...options, ...args);
  }

  async list(): Promise<Listing> {
    return JSON.parse(await this.expect(0, "list", "--json"));
  }

  /** Restores a time into a server or its cluster, whose data is replaced. */
  restore(server: TestServer, timeMs: number): Promise<string> {
    const time = new Date(timeMs).toISOString();
    const options = ["--to", urlOf(server), "--time", time, "--replace"];
    return this.expect(0, "restore", ...options);
  }
}

/** Resolves to the present time once a server reports that it can be restored. */
export async function untilArchived(
  server: TestServer,
  process?: BackupProcess,
): Promise<number> {
  const timeMs = Date.now();
  using client = await server.connect();
  await until("the present is archived", async () => {
    const askedMs = Date.now();
    const info = String(await client.call("INFO", "replication"));
    const age = /^backup_age_seconds:(\d+)/m.exec(info)?.[1];
    return askedMs - (Number(age) + 1) * 1000 >= timeMs;
  }).catch((error) => assert.fail(`${error.message}\n${process?.text}`));
  return timeMs;
}

interface Write {
  readonly id: string;
  readonly sentMs: number;
  /** Infinite if no reply came. */
  acknowledgedMs: number;
}

const TAGS = Array.from({ length: 24 }, (_, index) => `{tag${index}}`);
const WRITERS = 4;
/** Between writes, except while a test waits for them. */
const PAUSE_MS = 50;

/** Sends commands to whichever of some servers serves their slot. */
class Router {
  readonly #servers: readonly TestServer[];
  readonly #clients = new Map<number, RespClient>();
  readonly #ports = new Map<string, number>();
  #turn = 0;

  constructor(servers: readonly TestServer[]) {
    this.#servers = servers;
  }

  /** The results of a transaction; undefined if it was refused or is in doubt. */
  async transact(
    tag: string,
    commands: readonly (readonly string[])[],
  ): Promise<string | undefined> {
    const servers = this.#servers;
    const port = this.#ports.get(tag) ??
      servers[this.#turn++ % servers.length].port;
    try {
      const client = this.#clients.get(port) ??
        await RespClient.connect({ port });
      this.#clients.set(port, client);
      const replies = await client.pipeline([["MULTI"], ...commands, ["EXEC"]]);
      const text = new TextDecoder().decode(replies.at(-1)!.raw);
      if (text.startsWith(`*${commands.length}\r`)) {
        this.#ports.set(tag, port);
        return text;
      }
    } catch {
      this.#clients.get(port)?.close();
      this.#clients.delete(port);
    }
    this.#ports.delete(tag);
    return undefined;
  }

  [Symbol.dispose](): void {
    for (const client of this.#clients.values()) client.close();
  }
}

/**
 * Transactions that each append an ID to a list and count it. Neither is idempotent, so a
 * write that is lost, doubled or split shows.
 */
export class Ledger implements AsyncDisposable {
  acknowledged = 0;
  readonly #writes = new Map(TAGS.map((tag) => [tag, [] as Write[]]));
  readonly #writers: Promise<void>[];
  #goal = 0;
  #isStopped = false;

  /** @param servers the nodes to write to; the array may change */
  constructor(servers: readonly TestServer[]) {
    this.#writers = Array.from(
      { length: WRITERS },
      (_, writer) => this.#write(servers, writer),
    );
  }

  /** The slots that are written to. */
  static slots(): number[] {
    return TAGS.map((tag) => keySlot(new TextEncoder().encode(tag)));
  }

  async #write(servers: readonly TestServer[], writer: number): Promise<void> {
    using router = new Router(servers);
    const tags = TAGS.filter((_, index) => index % WRITERS === writer);
    for (let count = 0; !this.#isStopped; count++) {
      const tag = tags[count % tags.length];
      const id = String(count);
      const write = { id, sentMs: Date.now(), acknowledgedMs: Infinity };
      this.#writes.get(tag)!.push(write);
      const result = await router.transact(tag, [
        ["RPUSH", `${tag}list`, id],
        ["INCR", `${tag}count`],
      ]);
      if (result !== undefined) {
        write.acknowledgedMs = Date.now();
        this.acknowledged++;
      }
      if (result === undefined || this.acknowledged >= this.#goal) {
        await sleep(PAUSE_MS);
      }
    }
  }

  /** Resolves when so many more writes have been acknowledged. */
  async advance(count = 300): Promise<void> {
    this.#goal = this.acknowledged + count;
    await until(
      "writes are acknowledged",
      () => this.acknowledged >= this.#goal,
    );
  }

  /** Asserts that servers have every write acknowledged by a time, and none sent after it. */
  async assertRestored(
    servers: readonly TestServer[],
    timeMs: number,
  ): Promise<void> {
    using router = new Router(servers);
    let total = 0;
    for (const [tag, writes] of this.#writes) {
      let text: string | undefined;
      await until(`${tag} is read`, async () => {
        const reads = [
          ["GET", `${tag}count`],
          ["LRANGE", `${tag}list`, "0", "-1"],
        ];
        return (text = await router.transact(tag, reads)) !== undefined;
      });
      const [count = "0", ...ids] = text!.match(/^\d+(?=\r)/gm) ?? [];
      assert.equal(ids.length, Number(count), `${tag}: a transaction is split`);
      const present = new Set(ids);
      const expected = writes.filter(({ id, sentMs, acknowledgedMs }) =>
        acknowledgedMs <= timeMs || (sentMs <= timeMs && present.has(id))
      );
      assert.deepEqual(
        ids,
        expected.map(({ id }) => id),
        `${tag} at ${timeMs}`,
      );
      total += ids.length;
    }
    assert(total > 0, "the time is before the first write");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#writers);
  }
}

/** Runs FLUSHALL on masters while the load goes on; resolves to the second before it. */
export async function makeMistake(
  ledger: Ledger,
  masters: readonly TestServer[],
): Promise<number> {
  await sleep(1000);
  await ledger.advance();
  const timeMs = Date.now() - 1000;
  for (const master of masters) {
    using client = await master.connect();
    await client.call("FLUSHALL");
  }
  await ledger.advance();
  await ledger[Symbol.asyncDispose]();
  return timeMs;
}
