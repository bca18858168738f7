/** Plain and cluster-aware clients of `aikv-cluster` with its defaults. */

import { strict as assert } from "node:assert";
import { Cluster, Redis } from "ioredis";
import { createClient, createCluster } from "redis";
import { redisTest } from "../_support/mod.ts";
import { PASSWORD as password, withCluster } from "./_local_cluster.ts";
import { CLI, tool } from "./_redis_cli.ts";

const NAMES = Array.from({ length: 300 }, (_, index) => `key:${index}`).sort();

const libraryOf = (name: string) =>
  `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;

async function scanAll(nodes: readonly Redis[]): Promise<string[]> {
  const keys: string[] = [];
  for (const node of nodes) {
    for await (const some of node.scanStream()) keys.push(...some);
  }
  return keys.sort();
}

async function plainIoredis(port: number): Promise<void> {
  const redis = new Redis({ port, password });
  try {
    await redis.mset(NAMES.flatMap((name) => [name, name]));
    assert.equal(await redis.dbsize(), NAMES.length);
    assert.deepEqual(await scanAll([redis]), NAMES);
    assert.equal(await redis.function("LOAD", libraryOf("plain")), "plain");
  } finally {
    await redis.quit();
  }
}

async function clusterIoredis(port: number): Promise<void> {
  const cluster = new Cluster([{ host: "127.0.0.1", port }], {
    redisOptions: { password },
  });
  try {
    assert.equal(await cluster.get(NAMES[0]), NAMES[0]);
    assert.deepEqual(await scanAll(cluster.nodes("master")), NAMES);
    assert.deepEqual(await cluster.mget(NAMES), NAMES);
  } finally {
    await cluster.quit();
  }
}

async function clusterNodeRedis(port: number): Promise<void> {
  const cluster = createCluster({
    rootNodes: [{ url: `redis://127.0.0.1:${port}` }],
    defaults: { password },
  });
  await cluster.connect();
  try {
    const keys: string[] = [];
    let count = 0;
    for (const master of cluster.masters) {
      const node = await cluster.nodeClient(master);
      count += await node.dbSize();
      for await (const some of node.scanIterator()) keys.push(...some);
    }
    assert.deepEqual([count, keys.sort()], [NAMES.length, NAMES]);
    await cluster.functionLoad(libraryOf("aware"));
    for (const key of NAMES.slice(0, 10)) {
      assert.equal(await cluster.fCall("aware", { keys: [key] }), 1);
    }
  } finally {
    await cluster.close();
  }
}

async function cachingNodeRedis(port: number): Promise<void> {
  const options = { socket: { host: "127.0.0.1", port }, password };
  const writer = await createClient(options).connect();
  const reader = await createClient({
    ...options,
    RESP: 3,
    clientSideCache: { ttl: 0, maxEntries: 0 },
  }).connect();
  try {
    const names = NAMES.slice(0, 10);
    for (const value of ["old", "new"]) {
      await writer.mSet(names.flatMap((name) => [name, value]));
      // Invalidations of the node's own keys arrive before this reply.
      await reader.ping();
      assert.deepEqual(await reader.mGet(names), names.map(() => value));
      for (const name of names) assert.equal(await reader.get(name), value);
    }
  } finally {
    await Promise.all([writer.close(), reader.close()]);
  }
}

async function redisCli(port: number): Promise<void> {
  const text = await tool("info", `127.0.0.1:${port}`, "-a", password);
  assert.match(text, /\[OK\] 300 keys in 3 masters/);
}

redisTest(
  "plain and cluster-aware clients see every key of aikv-cluster once",
  (context) =>
    withCluster(["--nodes", "3"], async ({ port }) => {
      await context.step("ioredis", () => plainIoredis(port));
      await context.step("ioredis, cluster", () => clusterIoredis(port));
      await context.step("node-redis, cluster", () => clusterNodeRedis(port));
      await context.step("node-redis, cache", () => cachingNodeRedis(port));
      await context.step("redis-cli --cluster", () => redisCli(port));
    }),
  [CLI],
);
