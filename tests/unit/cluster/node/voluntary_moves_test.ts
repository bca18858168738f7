/** Nodes that move into other shards by themselves. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  untilAgreed,
  untilInSync,
} from "./_nodes.ts";

Deno.test("a master whose replica is gone gets one that another can spare", async () => {
  await simulate(async (world) => {
    const [rich, poor] = await startCluster(world, 2);
    await addReplicas(world, rich, 2);
    const [lost] = await addReplicas(world, poor, 1);
    lost.kill();
    await world.run(8000);
    // The replica of its own might have come back.
    assert.equal(await poor.info("cluster_shard_nodes_in_sync"), "1");
    await untilInSync(world, poor, 2);
    await untilInSync(world, rich, 2);
    await world.run(20_000);
    assert.equal(await rich.info("cluster_shard_nodes_in_sync"), "2");
  });
});

Deno.test("a replica stays where it is if it is told so", async () => {
  await simulate(async (world) => {
    const [rich, poor] = await startCluster(world, 2);
    const settings = "cluster-allow-replica-migration no";
    await addReplicas(world, rich, 2, settings);
    const [lost] = await addReplicas(world, poor, 1);
    lost.kill();
    await world.run(30_000);
    assert.equal(await poor.info("cluster_shard_nodes_in_sync"), "1");
  });
});

Deno.test("a master that has given away its last slot follows it, and so do its replicas", async () => {
  await simulate(async (world) => {
    const [giver, taker] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, giver, 1);
    const [from, to] = [await nodeIdOf(giver), await nodeIdOf(taker)];
    await giver.call("SET", "{06S}", 1);
    // The keys have not been moved: they go when nobody asks for them.
    await taker.call("CLUSTER", "SETSLOT", 0, "IMPORTING", from);
    const client = await taker.connect();
    await client.call("MULTI");
    await client.call("CLUSTER", "DELSLOTSRANGE", 0, 8191);
    await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191);
    await client.call("EXEC");
    await untilInSync(world, taker, 3);
    await untilAgreed(world, [giver, taker, replica]);
    for (const node of [giver, replica]) {
      const nodes = String(await node.call("CLUSTER", "NODES"));
      assert.match(nodes, new RegExp(`myself,slave ${to} `));
      assert.equal(await node.call("DBSIZE"), 0);
    }
  });
});

Deno.test("all nodes of a shard can go to another at once", async () => {
  await simulate(async (world) => {
    const settings = "cluster-allow-replica-migration no";
    const [former, other] = await startCluster(world, 2, settings);
    const replicas = await addReplicas(world, former, 2, settings);
    // A log of the same epoch as the other shard's, which might be taken for its beginning.
    await former.call("SET", "b", 1);
    await former.call("DEL", "b");
    await other.call("MSET", "{a}1", 1, "{a}2", 1, "{a}3", 1);
    await former.call("CLUSTER", "DELSLOTSRANGE", 0, 8191);
    await other.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191);
    const to = await nodeIdOf(other);
    const nodes = [...replicas, former];
    const clients = await Promise.all(nodes.map((node) => node.connect()));
    for (const client of clients) client.post("CLUSTER", "REPLICATE", to);
    for (const client of clients) assert.equal(await client.reply(), "OK");
    await untilInSync(world, other, 4);
    for (const node of nodes) {
      assert.equal(await node.call("DBSIZE"), 3);
      const hasLost = node.log.some((line) => line.includes("has lost"));
      assert(!hasLost, "the last one has removed the shard's record");
    }
  });
});
