/** A cluster of two shards with a replica each, all server processes. */

import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import { TestCluster } from "../_support/cluster.ts";

const KEYS = Array.from({ length: 50 }, (_, index) => `key:${index}`);

Deno.test("a cluster keeps acknowledged writes when a master is killed", async () => {
  await using cluster = await TestCluster.create(2);
  await cluster.addReplicas();
  const { port } = cluster.nodes[0];
  const redis = new Cluster([{ host: "127.0.0.1", port }], {
    // With these it keeps trying for a minute while the replica takes over.
    maxRedirections: 600,
    retryDelayOnMoved: 100,
  });
  try {
    for (const key of KEYS) await redis.set(key, key);
    await cluster.killMaster(0);
    for (const key of KEYS) {
      assert.equal(await redis.get(key), key);
      assert.equal(await redis.del(key), 1);
    }
  } finally {
    redis.disconnect();
  }
});
