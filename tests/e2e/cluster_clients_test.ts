/** Clients for clusters, unmodified, against AiKv. */

import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import { createCluster } from "redis";
import { moveSlot, TestCluster } from "../_support/cluster.ts";
import { scaled, sleep } from "../_support/mod.ts";
import { shared } from "../_support/shared.ts";

const KEYS = 300;
/** Of `{user}`. */
const USER_SLOT = 5474;
const names = Array.from({ length: KEYS }, (_, i) => `key:${i}`);

const sharedCluster = shared(() => TestCluster.create(3));

async function emptyCluster(): Promise<TestCluster> {
  const cluster = await sharedCluster();
  for (const node of cluster.nodes) {
    using client = await node.connect();
    await client.call("FLUSHALL");
  }
  return cluster;
}

/** Node that serves a slot, and one that does not. */
function nodesFor({ nodes }: TestCluster, slot: number) {
  const owner = Math.floor(slot * nodes.length / 16384);
  return { from: nodes[owner], to: nodes[(owner + 1) % nodes.length] };
}

/** Has a slot travel between two nodes until the work is done; returns how often it did. */
async function withMovingSlot(
  cluster: TestCluster,
  slot: number,
  work: () => Promise<void>,
): Promise<number> {
  let { from, to } = nodesFor(cluster, slot);
  let isDone = false;
  let moves = 0;
  const move = async () => {
    while (!isDone || moves % 2 !== 0) {
      await moveSlot(slot, from, to);
      [from, to] = [to, from];
      moves++;
    }
  };
  await Promise.all([work().finally(() => isDone = true), move()]);
  return moves;
}

Deno.test("ioredis in a cluster", async (context) => {
  const cluster = await emptyCluster();
  const redis = new Cluster(
    [{ host: "127.0.0.1", port: cluster.nodes[0].port }],
    { redisOptions: { commandTimeout: 10_000 }, shardedSubscribers: true },
  );
  try {
    await context.step("keys of all nodes", async () => {
      await Promise.all(names.map((name, i) => redis.set(name, i)));
      const values = await Promise.all(names.map((name) => redis.get(name)));
      assert.deepEqual(values, names.map((_, i) => String(i)));
      const counts = await Promise.all(
        redis.nodes("master").map((node) => node.dbsize()),
      );
      assert.equal(counts.length, 3);
      assert(counts.every((count) => count > 0));
      assert.equal(counts.reduce((sum, count) => sum + count), KEYS);
    });

    await context.step("transactions, pipelines and scripts", async () => {
      const replies = await redis.multi()
        .set("{user}:a", 1).incr("{user}:a").get("{user}:a").exec();
      assert.deepEqual(replies, [[null, "OK"], [null, 2], [null, "2"]]);
      const script = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
      assert.equal(await redis.eval(script, 1, "{user}:a", 5), 7);
      const pipeline = redis.pipeline();
      for (const name of ["{user}:a", "{user}:b"]) pipeline.incr(name);
      assert.deepEqual(await pipeline.exec(), [[null, 8], [null, 1]]);
      await assert.rejects(redis.mget("key:1", "key:2"), /CROSSSLOT/);
    });

    await context.step("a slot that moves meanwhile", async () => {
      await redis.set("{user}:count", 0);
      const moves = await withMovingSlot(cluster, USER_SLOT, async () => {
        for (let i = 1; i <= scaled(200); i++) {
          assert.equal(await redis.incr("{user}:count"), i);
        }
      });
      assert(moves > 0);
    });

    await context.step("messages of a slot", async () => {
      const told = new Promise((resolve) =>
        redis.once("smessage", (...heard) => resolve(heard.slice(0, 2)))
      );
      // Not the slot that has moved: ioredis's subscribers do not follow MOVED.
      await redis.ssubscribe("{shop}:news");
      assert.equal(await redis.spublish("{shop}:news", "hello"), 1);
      assert.deepEqual(await told, ["{shop}:news", "hello"]);
    });
  } finally {
    redis.disconnect();
    // Lets sockets finish closing inside the test that opened them.
    await sleep(50);
  }
});

Deno.test("node-redis in a cluster", async (context) => {
  const cluster = await emptyCluster();
  const client = createCluster({
    rootNodes: cluster.nodes.map(({ port }) => ({
      url: `redis://127.0.0.1:${port}`,
    })),
  });
  client.on("error", () => {});
  await client.connect();
  try {
    await context.step("keys of all nodes", async () => {
      await Promise.all(names.map((name, i) => client.set(name, i)));
      const values = await Promise.all(names.map((name) => client.get(name)));
      assert.deepEqual(values, names.map((_, i) => String(i)));
    });

    await context.step("a slot that moves meanwhile", async () => {
      await withMovingSlot(cluster, USER_SLOT, async () => {
        for (let i = 1; i <= scaled(200); i++) {
          assert.equal(await client.incr("{user}:count"), i);
        }
      });
    });

    await context.step("messages of a slot", async () => {
      const messages: string[] = [];
      await client.sSubscribe("{user}:news", (message) => {
        messages.push(message);
      });
      assert.equal(await client.sPublish("{user}:news", "hello"), 1);
      while (messages.length === 0) await sleep(5);
      assert.deepEqual(messages, ["hello"]);
    });
  } finally {
    client.destroy();
    await sleep(50);
  }
});
