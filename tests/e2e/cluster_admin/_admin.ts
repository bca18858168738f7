/** Runs the commands of `aikv-cluster` against real nodes, under load. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../../_support/cluster.ts";
import { testScale } from "../../_support/mod.ts";
import { DIRECT_PORT_OFFSET } from "../../_support/ports.ts";
import { encodeCommands, RespClient } from "../../_support/resp_client.ts";
import {
  repositoryRoot,
  sleep,
  type TestServer,
} from "../../_support/server.ts";

const CONDITION_MS_MAX = 60_000;
const KEYS = 2000;
const PAUSE_MS = 100 / testScale();

/** A loaded machine must not cause failovers, and any node serves every key. */
export const NODE_OPTIONS = [
  ...["--cluster-forward", "yes", "--cluster-failover-timeout", "10000"],
  ...["--repl-diskless-sync-delay", "0"],
];

/** Starts nodes that do not know each other. */
export function startNodes(
  count: number,
  ...options: string[]
): Promise<TestCluster> {
  return TestCluster.start(count, { options: [...NODE_OPTIONS, ...options] });
}

export const addressOf = ({ port }: { port: number }) => `127.0.0.1:${port}`;

/** `--shard` for each list of nodes. */
export function shardOptions(...shards: (readonly TestServer[])[]): string[] {
  return shards.flatMap((nodes) => ["--shard", nodes.map(addressOf).join()]);
}

function spawn(args: readonly string[], env: Record<string, string>) {
  return new Deno.Command(`${repositoryRoot}bin/aikv-cluster`, {
    args: [...args],
    env: { AIKV_PASSWORD: "", REDISCLI_AUTH: "", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
}

/** Runs a command to its end; resolves to its exit code and all that it printed. */
export async function admin(
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<{ code: number; text: string }> {
  const { code, stdout, stderr } = await spawn(args, env).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

/** Runs a command that must succeed; resolves to what it printed. */
export async function succeeds(
  args: readonly string[],
  env: Record<string, string> = {},
): Promise<string> {
  const { code, text } = await admin(args, env);
  assert.equal(code, 0, text);
  return text;
}

/** Runs a command that must fail with a message. */
export async function fails(
  args: readonly string[],
  message: RegExp,
  env: Record<string, string> = {},
): Promise<string> {
  const { code, text } = await admin(args, env);
  assert.match(text, message);
  assert.equal(code, 1, text);
  return text;
}

/** Kills a command as soon as it has printed something. */
export async function killAt(
  args: readonly string[],
  sign: RegExp,
  env: Record<string, string> = {},
): Promise<void> {
  const child = spawn(args, env);
  const errors = new Response(child.stderr).text();
  let text = "";
  for await (const part of child.stdout.pipeThrough(new TextDecoderStream())) {
    text += part;
    if (!sign.test(text)) continue;
    try {
      child.kill("SIGKILL");
    } catch {
      // It has ended by itself.
    }
    break;
  }
  await child.status;
  assert.match(text + await errors, sign);
}

export async function call(
  node: { port: number },
  ...command: (string | number)[]
): Promise<string> {
  using client = await RespClient.connect(
    { port: node.port },
    { timeoutMs: CONDITION_MS_MAX },
  );
  return String(await client.call(...command));
}

export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
): Promise<void> {
  const deadlineMs = performance.now() + CONDITION_MS_MAX;
  while (!await condition()) {
    assert(performance.now() < deadlineMs, `gave up waiting until ${what}`);
    await sleep(200);
  }
}

/** The shards as a node sees them: the slot count, the master's port, the replicas' ports. */
export async function layoutOf(node: { port: number }): Promise<number[][]> {
  const lines = (await call(node, "CLUSTER", "NODES")).trim().split("\n")
    .map((line) => line.split(" "));
  const portOf = (line: string[]) =>
    Number(/:(\d+)@/.exec(line[1])![1]) - DIRECT_PORT_OFFSET;
  return lines.filter((line) => line[3] === "-").map((master) => [
    master.slice(8).reduce((sum, range) => {
      const [first, last = first] = range.split("-").map(Number);
      return sum + last - first + 1;
    }, 0),
    portOf(master),
    ...lines.filter((line) => line[3] === master[0]).map(portOf).sort(),
  ]).sort((one, other) => one[1] - other[1]);
}

/** Asserts that the cluster consists of these shards, masters first, with equal slots. */
export async function assertLayout(
  ...shards: (readonly { port: number }[])[]
): Promise<void> {
  const layout = await layoutOf(shards[0][0]);
  const expected = shards.map(([master, ...replicas]) => [
    master.port,
    ...replicas.map(({ port }) => port).sort(),
  ]).sort((one, other) => one[0] - other[0]);
  assert.deepEqual(layout.map((row) => row.slice(1)), expected);
  const counts = layout.map(([count]) => count);
  assert.equal(counts.reduce((sum, count) => sum + count), 16384);
  assert(Math.max(...counts) - Math.min(...counts) <= 1, `${counts}`);
}

/**
 * Increments counters in all shards through one forwarding node. Every reply must be the
 * next number, so a failed request, a lost write and a repeated write all show.
 */
export class Load implements AsyncDisposable {
  readonly #counts: number[] = new Array(KEYS).fill(0);
  readonly #client: RespClient;
  #running: Promise<void>;
  #failure: unknown = undefined;
  #isStopped = false;

  private constructor(client: RespClient) {
    this.#client = client;
    this.#running = this.#run();
  }

  /** Resolves when every counter exists. */
  static async start(node: { port: number }, password = ""): Promise<Load> {
    const client = await RespClient.connect(
      { port: node.port },
      { timeoutMs: CONDITION_MS_MAX },
    );
    if (password !== "") await client.call("AUTH", password);
    const load = new Load(client);
    await until(
      "the keys exist",
      () => load.#counts[KEYS - 1] > 0 || load.#failure !== undefined,
    );
    return load;
  }

  async #run(): Promise<void> {
    try {
      for (let first = 0; !this.#isStopped; first = (first + 50) % KEYS) {
        await this.#increment(first, 50);
        if (this.#counts[KEYS - 1] > 0) await sleep(PAUSE_MS);
      }
    } catch (error) {
      this.#failure ??= error;
    }
  }

  /** Sends nothing during a crash, in which requests may fail. */
  async whilePaused(crash: () => Promise<void>): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.assertNoFailure();
    await crash();
    this.#isStopped = false;
    this.#running = this.#run();
  }

  async #increment(first: number, count: number): Promise<void> {
    const keys = Array.from({ length: count }, (_, index) => first + index);
    await this.#client.write(
      encodeCommands(keys.map((key) => ["INCR", `counter:${key}`])),
    );
    for (const key of keys) {
      const { raw } = await this.#client.readReply();
      assert.equal(
        new TextDecoder().decode(raw),
        `:${++this.#counts[key]}\r\n`,
      );
    }
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  assertNoFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Stops, and asserts that no request failed and that every counter is exact. */
  async verify(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.assertNoFailure();
    await this.#increment(0, KEYS);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    this.#client.close();
  }
}
