/** `CLUSTER FAILOVER` and `SENTINEL FAILOVER` replied OK although nothing was going to happen. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  roleOf,
  startCluster,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";

async function startShard(world, settings = "") {
  const [master] = await startCluster(world, 1, settings);
  const [replica] = await addReplicas(world, master, 1, settings);
  return { master, replica };
}

Deno.test("a replica that is not in sync says that it cannot take over", () =>
  simulate(async (world) => {
    const { master, replica } = await startShard(world);
    world.network.separate(master.machine, replica.machine);
    await untilInSync(world, master, 1);
    master.kill();
    for (const mode of [[], ["FORCE"]]) {
      await assert.rejects(
        replica.call("CLUSTER", "FAILOVER", ...mode),
        /Failover aborted.*not in sync/,
      );
    }
    assert.equal(await replica.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
    assert.equal(await replica.call("SET", "key", "value"), "OK");
  }));

Deno.test("a forced failover without the store is an error", () =>
  simulate(async (world) => {
    const { replica } = await startShard(world);
    world.network.separate(replica.machine, world.store.machine);
    await assert.rejects(
      replica.call("CLUSTER", "FAILOVER", "FORCE"),
      /aborted/,
    );
  }));

Deno.test("a forced failover outlasts a long cluster-failover-timeout", () =>
  simulate(async (world) => {
    const { master, replica } = await startShard(
      world,
      "cluster-failover-timeout 6000\ncluster-replica-no-failover yes",
    );
    master.stop();
    assert.equal(await replica.call("CLUSTER", "FAILOVER", "FORCE"), "OK");
    assert.equal(await roleOf(replica), "master");
  }));

Deno.test("SENTINEL FAILOVER is an error if no replica takes over", () =>
  simulate(async (world) => {
    const { master, replica } = await startShard(
      world,
      "cluster-sentinel-port 26379",
    );
    const sentinel = await master.connect(26379);
    world.network.separate(replica.machine, world.store.machine);
    await assert.rejects(
      sentinel.call("SENTINEL", "FAILOVER", "mymaster"),
      /cannot hand over/,
    );
  }));
