/** Valkey's CLUSTER REPLICATE NO ONE. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  lineOf,
  nodeIdOf,
  roleOf,
  startCluster,
  startNode,
  untilAgreed,
  untilInSync,
  untilLeads,
} from "./_nodes.ts";

const detach = (node: SimulatedServer) =>
  node.call("CLUSTER", "REPLICATE", "no", "ONE");
const shardOf = (node: SimulatedServer) => node.call("CLUSTER", "MYSHARDID");

Deno.test("CLUSTER REPLICATE NO ONE makes a replica an empty master of the same cluster", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    const [replica] = await addReplicas(world, master, 1);
    assert.equal(await detach(replica), "OK");
    assert.equal(await roleOf(replica), "master");
    assert.equal(await replica.call("DBSIZE"), 0);
    assert.notEqual(await shardOf(replica), await shardOf(master));
    await untilAgreed(world, [master, replica]);
    const line = await lineOf(master, await nodeIdOf(replica));
    assert.match(line, / master - .* connected$/);
    assert.equal(await master.call("INCR", "a"), 2);
    await assert.rejects(replica.call("GET", "a"), /MOVED/);

    await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
    await untilInSync(world, master, 2);
    assert.equal(await replica.digest(), await master.digest());
  });
});

Deno.test("CLUSTER REPLICATE NO ONE leaves a master as it is, and takes no other words", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    const shard = await shardOf(master);
    assert.equal(await detach(master), "OK");
    assert.equal(await shardOf(master), shard);
    assert.equal(await master.call("GET", "a"), "1");
    const call = (...words: string[]) =>
      master.call("CLUSTER", "REPLICATE", ...words);
    await assert.rejects(call("NO", "TWO"), /syntax error/);
    await assert.rejects(call("NO", "ONE", "x"), /wrong number of arguments/);
  });
});

Deno.test("a replica that leaves keeps its data while the shard needs them", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    await master.call("CONFIG", "SET", "cluster-min-in-sync", 2);
    await master.call("SET", "a", 1);
    assert.equal(await detach(replica), "OK");
    assert.equal(await replica.info("db0"), await master.info("db0"));
    const other = await startNode(world, "other");
    await other.call("CLUSTER", "MEET", master.host, 6379);
    await other.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
    await untilLeads(world, replica);
    assert.equal(await replica.call("DBSIZE"), 0);
    assert.equal(await master.call("GET", "a"), "1");
  });
});
