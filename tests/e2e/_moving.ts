/** `bin/aikv-follow`, and clients that write data of every type while it runs. */

import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import type { LatestServer } from "../_support/latest.ts";
import {
  repositoryRoot,
  type RespClient,
  sleep,
  type TestServer,
  toPlain,
} from "../_support/mod.ts";

const GROUPS = 12;
/** Between transactions, except while a test waits for them. */
const PAUSE_MS = 25;

/** Runs the program; its exit code and all that it printed. */
export async function follow(
  from: TestServer,
  to: TestServer,
  ...options: readonly string[]
): Promise<{ code: number; text: string }> {
  const urlOf = ({ port }: TestServer) => `redis://127.0.0.1:${port}`;
  const { code, stdout, stderr } = await new Deno.Command(
    `${repositoryRoot}bin/aikv-follow`,
    { args: ["--from", urlOf(from), "--to", urlOf(to), ...options] },
  ).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

/** Writes to keys of one slot: every type that AiKv shares with a kind of server. */
function roundOf(kind: LatestServer, tag: string, n: number): string[][] {
  const some = n % 200;
  const lines = [
    `INCR ${tag}count`,
    `SET ${tag}string ${n} EX 5000`,
    `SETBIT ${tag}bits ${some} 1`,
    `PFADD ${tag}unique ${n}`,
    `LPUSH ${tag}list ${n}`,
    `LTRIM ${tag}list 0 200`,
    `SADD ${tag}set m${some}`,
    `ZINCRBY ${tag}zset 1.5 m${some}`,
    `HSET ${tag}small a ${n} b ${n} c ${n}`,
    `HEXPIRE ${tag}small 5000 FIELDS 2 a b`,
    `HPERSIST ${tag}small FIELDS 1 b`,
    `HSETEX ${tag}large EX 5000 FIELDS 1 f${some} ${"v".repeat(100)}`,
    `HSET ${tag}large lasting ${n}`,
    `XADD ${tag}stream MAXLEN 50 * n ${n}`,
    ...n === 1 ? [`XGROUP CREATE ${tag}stream g 0`] : [],
    `XREADGROUP GROUP g c${n % 2} STREAMS ${tag}stream >`,
  ];
  if (kind === "redis") {
    lines.push(
      `XADD ${tag}once IDMP p i${n} MAXLEN 300 * n ${n}`,
      `XADD ${tag}once IDMPAUTO auto * n ${n}`,
      `XADD ${tag}nacked ${n}-1 n ${n}`,
      ...n === 1 ? [`XGROUP CREATE ${tag}nacked g 0`] : [],
      ...n === 1 ? [`XCFGSET ${tag}once IDMP-DURATION 5000`] : [],
      `XREADGROUP GROUP g c STREAMS ${tag}nacked >`,
      `XNACK ${tag}nacked g FAIL IDS 1 ${n}-1`,
      `ARSET ${tag}array ${some} ${n}`,
      ...n < 20 ? [`VADD ${tag}vectors VALUES 2 ${n} 1 e${n} NOQUANT`] : [],
    );
  }
  return lines.map((line) => line.split(" "));
}

/** Writes transactions to whichever of some servers takes them, until it is ended. */
export class Load {
  /** Transactions that were acknowledged, by the hash tags of their keys. */
  readonly acknowledged = new Map<string, number>();
  readonly #kind: LatestServer;
  readonly #servers: readonly TestServer[];
  readonly #clients = new Map<TestServer, RespClient>();
  readonly #done: Promise<void>;
  #rounds = 0;
  #wanted = 0;
  #isEnding = false;

  constructor(kind: LatestServer, servers: readonly TestServer[]) {
    this.#kind = kind;
    this.#servers = servers;
    this.#done = this.#run();
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#isEnding; turn++) {
      for (const server of this.#servers) {
        if (await this.#write(server, `{${turn % GROUPS}}`)) break;
      }
      if (this.#rounds >= this.#wanted) await sleep(PAUSE_MS);
    }
    for (const client of this.#clients.values()) client.close();
  }

  async #write(server: TestServer, tag: string): Promise<boolean> {
    let results: unknown;
    let n: number;
    try {
      const client = this.#clients.get(server) ?? await server.connect();
      this.#clients.set(server, client);
      // A transaction may have been run whose reply was lost.
      n = Number(await client.call("GET", `${tag}count`)) + 1;
      const round = roundOf(this.#kind, tag, n);
      const replies = await client.pipeline([["MULTI"], ...round, ["EXEC"]]);
      const { value } = replies.at(-1)!;
      if (value.kind !== "array") return false;
      results = value.items!.filter(({ kind }) => kind === "error").map(
        toPlain,
      );
    } catch {
      // Redirected, or disconnected by the switch.
      this.#clients.get(server)?.close();
      this.#clients.delete(server);
      return false;
    }
    assert.deepEqual(results, []);
    assert(n > (this.acknowledged.get(tag) ?? 0), `a write to ${tag} was lost`);
    this.acknowledged.set(tag, n);
    this.#rounds++;
    return true;
  }

  /** Resolves when all keys have been written to a few more times. */
  async progress(): Promise<void> {
    this.#wanted = this.#rounds + 3 * GROUPS;
    await Promise.race([
      this.#done,
      until("clients write", () => this.#rounds >= this.#wanted),
    ]);
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#done;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end();
  }
}
