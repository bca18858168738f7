/**
 * Moving a live Redis Cluster to one of AiKv's by `bin/aikv-follow`, and back, while
 * clients write and connections break.
 */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import {
  oldRedisBinary,
  oldRedisTest,
  repositoryRoot,
  RespClient,
  sampled,
  sleep,
  type TestServer,
} from "../_support/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { Breaker } from "./_breaker.ts";

const SLOTS = 16384;
const WRITERS = 4;
/** Groups of keys that a writer uses in turn, each in a slot of its own. */
const GROUPS = 50;
const PAUSE_MS = 15;
const SETTLE_MS_MAX = 60_000;

async function follow(
  from: TestCluster,
  to: TestCluster,
  ...options: readonly string[]
): Promise<string> {
  const urlOf = ({ nodes: [{ port }] }: TestCluster) =>
    `redis://127.0.0.1:${port}`;
  const { code, stdout, stderr } = await new Deno.Command(
    `${repositoryRoot}bin/aikv-follow`,
    { args: ["--from", urlOf(from), "--to", urlOf(to), ...options] },
  ).output();
  const decoder = new TextDecoder();
  const text = decoder.decode(stdout) + decoder.decode(stderr);
  assert.equal(code, 0, text);
  return text;
}

/** The node of a key, where slots are divided as `TestCluster.create` does. */
function nodeOf({ nodes }: TestCluster, key: string): TestServer {
  return nodes[Math.floor(slotOfKey(key) * nodes.length / SLOTS)];
}

/**
 * Clients that write until their cluster refuses it, each to keys of its own: a list of
 * numbers, their count and their text, and a session that always has little time left.
 */
class Writers {
  /** Numbers that were acknowledged, by the names of the groups. */
  readonly acknowledged = new Map<string, number>();
  readonly #done: Promise<void>[];
  #isEnding = false;

  /** @param name of the keys, lest they go on where others have left off */
  constructor(cluster: TestCluster, name: string) {
    this.#done = Array.from(
      { length: WRITERS },
      (_, id) => this.#write(cluster, `${name}${id}`),
    );
  }

  async #write(cluster: TestCluster, name: string): Promise<void> {
    const clients = new Map<TestServer, RespClient>();
    try {
      for (let turn = 0; !this.#isEnding; turn++) {
        const group = `{${name}:${turn % GROUPS}}`;
        const node = nodeOf(cluster, group);
        let client = clients.get(node);
        if (client === undefined) {
          clients.set(node, client = await node.connect());
        }
        const number = (this.acknowledged.get(group) ?? 0) + 1;
        const replies = await client.pipeline([
          ["MULTI"],
          ["RPUSH", `${group}list`, number],
          ["INCR", `${group}count`],
          ["APPEND", `${group}text`, `${number},`],
          ["RENAME", `${group}text`, `${group}text`],
          ["EXEC"],
          ["SET", `${group}session`, number, "PX", 1500],
          ["SET", `${group}short`, number, "PX", 30],
        ]);
        if (replies[5].value.kind !== "array") break;
        this.acknowledged.set(group, number);
        await sleep(PAUSE_MS);
      }
    } catch {
      // The switch closes the connections.
    } finally {
      for (const client of clients.values()) client.close();
    }
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await Promise.all(this.#done);
  }
}

/** Digests of all keys, whatever nodes have them. */
async function digestsOf({ nodes }: TestCluster): Promise<string[]> {
  const digests: string[] = [];
  for (const node of nodes) {
    using client = await node.connect();
    // After this, a node that forwards lists only its own keys.
    await client.call("CLUSTER", "NODES");
    const keys = await client.call("KEYS", "*") as string[];
    const values = await client.call("DEBUG", "DIGEST-VALUE", ...keys);
    keys.forEach((key, i) => digests.push(`${key} ${(values as string[])[i]}`));
  }
  return digests.sort();
}

/** Both clusters have the same keys, once those have expired that are about to. */
async function assertSame(a: TestCluster, b: TestCluster): Promise<void> {
  const deadlineMs = performance.now() + SETTLE_MS_MAX;
  for (;;) {
    const [ours, theirs] = [await digestsOf(a), await digestsOf(b)];
    const isSame = ours.join() === theirs.join();
    if (isSame && !ours.some((key) => key.includes("session"))) return;
    if (performance.now() > deadlineMs) assert.deepEqual(ours, theirs);
    await sleep(100);
  }
}

async function assertWritten(
  { acknowledged }: Writers,
  cluster: TestCluster,
): Promise<void> {
  assert(acknowledged.size >= WRITERS, "nobody has written");
  for (const [group, number] of acknowledged) {
    using client = await nodeOf(cluster, group).connect();
    const list = await client.call("LRANGE", `${group}list`, 0, -1);
    const numbers = (list as string[]).map(Number);
    // One more may have been run whose reply was lost.
    const isWhole = numbers.every((one, index) => one === index + 1) &&
      [number, number + 1].includes(numbers.length);
    assert(isWhole, `${group}: ${number} of ${numbers.join()}`);
    const count = Number(await client.call("GET", `${group}count`));
    assert.equal(count, numbers.length, group);
    assert.equal(
      await client.call("GET", `${group}text`),
      `${numbers.join()},`,
    );
  }
}

async function assertRefuses(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) {
    using client = await node.connect();
    const reply = await client.send("FUNCTION", "FLUSH");
    assert.match(new TextDecoder().decode(reply.raw), /^-NOREPLICAS/);
  }
}

// crash/moving_cluster_test.ts has a cluster that does not forward.
for (const forwards of sampled(["no", "yes"], ["yes"])) {
  oldRedisTest(
    `a live cluster moves to AiKv and back, and every write is there once (cluster-forward ${forwards})`,
    async () => {
      const options = ["--repl-diskless-sync-delay", "0"];
      await using redis = await TestCluster.create(3, {
        binary: oldRedisBinary(),
        options,
      });
      await using aikv = await TestCluster.create(2, {
        options: [...options, "--cluster-forward", forwards],
      });
      for (
        const [name, from, to, ...more] of [
          ["there", redis, aikv],
          ["back", aikv, redis, "--replace"],
        ] as const
      ) {
        const writers = new Writers(from, name);
        const breakers = [
          new Breaker(to, "normal", to),
          new Breaker(from, "replica", to),
        ];
        let text: string;
        try {
          text = await follow(from, to, "--switch", ...more);
        } finally {
          await Promise.all([writers, ...breakers].map((one) => one.end()));
        }
        assert.match(text, /Switched: the new cluster has all the data\./);
        await assertWritten(writers, to);
        await assertSame(from, to);
        await assertRefuses(from);
      }
    },
  );
}
