/** Clients for clusters, unmodified, while masters are replaced: none sees an error. */

import assert from "node:assert/strict";
import { type Job, Queue, Worker } from "bullmq";
import { Cluster } from "ioredis";
import { createCluster } from "redis";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { sleep } from "../_support/mod.ts";

/** Of `{user}`. */
const SLOT = 5474;
/** Requests before a failover, and after it. */
const COUNT = 50;
const JOBS = 60;

/** Has the slot's replica lead, as an operator would. */
async function failOver(cluster: TestCluster): Promise<void> {
  const master = await cluster.masterOf(SLOT);
  using client = await master.connect();
  const id = await client.call("CLUSTER", "MYID") as string;
  const [line] = await client.call("CLUSTER", "REPLICAS", id) as string[];
  const port = Number(/:(\d+)@/.exec(line)![1]);
  using replica = await cluster.nodes.find((node) => node.port === port)!
    .connect();
  assert.equal(await replica.call("CLUSTER", "FAILOVER"), "OK");
  await until(
    "the replica leads, and its former master is in sync",
    async () => {
      const info = String(await replica.call("INFO", "replication", "cluster"));
      return info.includes("role:master") && info.includes("nodes_in_sync:2");
    },
  );
}

/** Sends numbered requests before, during and after an event; resolves to their count. */
async function around(
  event: () => Promise<void>,
  request: (number: number) => Promise<void>,
): Promise<number> {
  let count = 0;
  while (count < COUNT) await request(++count);
  let last = Infinity;
  const happening = event().finally(() => last = count + COUNT);
  while (count < last) await request(++count);
  await happening;
  return count;
}

function ioredis({ nodes }: TestCluster): Cluster {
  return new Cluster([{ host: "127.0.0.1", port: nodes[0].port }], {
    redisOptions: { commandTimeout: 20_000, maxRetriesPerRequest: null },
  });
}

Deno.test("ioredis while masters are replaced", async (context) => {
  await using cluster = await TestCluster.create(2);
  await cluster.addReplicas();
  const redis = ioredis(cluster);
  let count = 0;
  try {
    await context.step("by command: each request is done once", async () => {
      count = await around(() => failOver(cluster), async (i) => {
        assert.equal(await redis.incr("{user}:count"), i);
      });
    });
    await context.step("by force", async () => {
      await around(() => cluster.killMaster(SLOT), async (i) => {
        assert.equal(await redis.set("{user}:last", i), "OK");
        assert.equal(await redis.get("{user}:last"), String(i));
      });
      assert.equal(await redis.get("{user}:count"), String(count));
    });
  } finally {
    redis.disconnect();
    await sleep(50);
  }
});

Deno.test("node-redis while a master is replaced by command", async () => {
  await using cluster = await TestCluster.create(2);
  await cluster.addReplicas();
  const client = createCluster({
    rootNodes: cluster.nodes.map(({ port }) => ({
      url: `redis://127.0.0.1:${port}`,
    })),
  });
  client.on("error", () => {});
  await client.connect();
  try {
    await around(() => failOver(cluster), async (i) => {
      assert.equal(await client.incr("{user}:count"), i);
    });
  } finally {
    client.destroy();
    await sleep(50);
  }
});

Deno.test("BullMQ in a cluster whose master dies", async () => {
  await using cluster = await TestCluster.create(2);
  await cluster.addReplicas();
  const connections = [ioredis(cluster), ioredis(cluster)];
  const [ofQueue, ofWorker] = connections;
  const options = { prefix: "{user}" };
  const queue = new Queue("jobs", { ...options, connection: ofQueue });
  const worker = new Worker("jobs", async (job: Job) => {
    await sleep(2);
    return job.data.number * 2;
  }, {
    ...options,
    connection: ofWorker,
    concurrency: 5,
    stalledInterval: 1000,
    lockDuration: 2000,
  });
  // A worker reports that its connection has ended, and goes on.
  worker.on("error", () => {});
  queue.on("error", () => {});
  try {
    for (let number = 0; number < JOBS; number++) {
      if (number === JOBS / 2) await cluster.killMaster(SLOT);
      await queue.add(`job${number}`, { number });
    }
    const endMs = performance.now() + 60_000;
    while (
      await queue.getCompletedCount() < JOBS && performance.now() < endMs
    ) await sleep(50);
    assert.equal(await queue.getCompletedCount(), JOBS);
  } finally {
    await worker.close();
    await queue.close();
    for (const connection of connections) connection.disconnect();
    await sleep(50);
  }
});
