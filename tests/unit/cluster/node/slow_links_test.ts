/** Shards in which a round trip takes longer than the 100 ms between heartbeats. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  startNode,
  untilInSync,
  untilLeads,
} from "./_nodes.ts";

const SLOW = { latencyMs: 60 };

Deno.test("a master leaves its shard over a slow link", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    world.network.setQuality(master.machine, replica.machine, SLOW);
    assert.equal(await master.call("CLUSTER", "RESET", "HARD"), "OK");
  });
});

for (const [latencyMs, failoverMs] of [[60, 500], [200, 500], [200, 1500]]) {
  Deno.test(`a replica gets the data with a round trip of ${2 * latencyMs} ms and a timeout of ${failoverMs} ms`, async () => {
    await simulate(async (world) => {
      const [master] = await startCluster(world, 1);
      await master.call(
        "CONFIG",
        "SET",
        "cluster-failover-timeout",
        failoverMs,
      );
      await master.call("SET", "a", "1");
      const replica = await startNode(world, "replica");
      await replica.call("CLUSTER", "MEET", master.host, 6379);
      world.network.setQuality(master.machine, replica.machine, { latencyMs });
      await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
      await world.until(
        "it has the key",
        async () => await replica.call("DBSIZE").catch(() => 0) === 1,
      );
      if (2 * latencyMs < 0.3 * failoverMs) await untilInSync(world, master, 2);
    });
  });
}

Deno.test("a replica that needs another one's answer is elected over a slow link", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [heir, other] = await addReplicas(
      world,
      master,
      2,
      "cluster-min-in-sync 2",
    );
    await other.call("CONFIG", "SET", "replica-priority", 0);
    world.network.setQuality(heir.machine, other.machine, SLOW);
    master.kill();
    await untilLeads(world, heir);
  });
});
