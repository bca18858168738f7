/** The port that Sentinel names looks like that of a standalone server. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { startCluster, startNode } from "./_nodes.ts";
import {
  DIRECT_PORT,
  fieldsOf,
  openSentinels,
  SETTINGS,
  withShard,
  withShards,
} from "./_sentinels.ts";

/** What each of the probes of client libraries says. */
async function modesOf(client): Promise<string[]> {
  const info = await client.call("INFO");
  const [, enabled] = await client.call("CONFIG", "GET", "cluster-enabled");
  const modes = [
    /redis_mode:(\w+)/.exec(info)![1],
    fieldsOf(await client.call("HELLO")).mode,
    { 0: "standalone", 1: "cluster" }[/cluster_enabled:(\d)/.exec(info)![1]],
    { no: "standalone", yes: "cluster" }[enabled],
  ];
  for (const probe of ["INFO", "NODES", "SHARDS", "SLOTS"]) {
    modes.push(
      await client.call("CLUSTER", probe).then(() => "cluster", (error) => {
        assert.match(error.message, /ERR This instance has cluster support d/);
        return "standalone";
      }),
    );
  }
  return [...new Set(modes)];
}

Deno.test("every node looks standalone, except on its direct port and to tools", () =>
  withShards(async (world) => {
    await world.servers[0].call("CONFIG", "SET", "cluster-sentinel-port", 0);
    for (const node of world.servers) {
      const client = await node.connect();
      assert.deepEqual(await modesOf(client), ["standalone"]);
      await assert.rejects(client.call("CLUSTER", "INFO"), /cluster_state:ok/);
      for (const name of ["aikv-tool", "redis_exporter"]) {
        await client.call("HELLO", 2, "SETNAME", name);
        assert.deepEqual(await modesOf(client), ["cluster"]);
      }
      const direct = await node.connect(DIRECT_PORT);
      assert.deepEqual(await modesOf(direct), ["cluster"]);
    }
  }));

Deno.test("the ordinary port shows the cluster without a Sentinel port, or without a direct port", async () => {
  const withoutDirect =
    "cluster-forward yes\ncluster-direct-port-offset 0\ncluster-sentinel-port 26379";
  for (const settings of [SETTINGS, withoutDirect]) {
    await simulate(async (world) => {
      const [node] = await startCluster(world, 1, settings);
      assert.deepEqual(await modesOf(await node.connect()), ["cluster"]);
    });
  }
});

Deno.test("a client that has probed for a cluster uses all keys and databases", () =>
  withShards(async (_, [master]) => {
    const client = await master.connect();
    // This is how `redis-cli --cluster` begins, which gets one node's answers.
    await client.call("INFO", "server");
    await assert.rejects(client.call("CLUSTER", "NODES"));
    await client.call("SELECT", 1);
    await client.call("MSET", "a", 1, "b", 2);
    assert.deepEqual(await client.call("MGET", "a", "b"), ["1", "2"]);
    assert.equal(await client.call("DBSIZE"), 2);
    await client.call("FLUSHDB");
    assert.equal(await client.call("EXISTS", "a", "b"), 0);
  }));

Deno.test("ROLE and INFO replication name the ports that Sentinel names", () =>
  withShard(1, async (_, master, replica) => {
    assert.deepEqual(
      (await replica.call("ROLE")).slice(0, 3),
      ["slave", master.host, 6379],
    );
    assert.equal(await replica.info("master_port"), "6379");
    const [, , [listed]] = await master.call("ROLE");
    assert.deepEqual(listed.slice(0, 2), [replica.host, "6379"]);
    assert.match(await master.info("slave0"), /,port=6379,/);
  }));

Deno.test("nobody replicates one shard in the belief that it is a whole server", () =>
  simulate(async (world) => {
    const [first] = await startCluster(world, 1, SETTINGS);
    await openSentinels(world);
    const outsider = await world.start("outsider", "");
    await outsider.call("REPLICAOF", first.host, 6379);
    const isLinked = async () =>
      await outsider.info("master_link_status") === "up";
    await first.call("MSET", "a", 1, "b", 2);
    await world.until("it has the keys", isLinked);
    const second = await startNode(world, "second", SETTINGS);
    await second.call("CLUSTER", "MEET", first.host, 6379);
    await second.call("CLUSTER", "MIGRATION", "IMPORT", 8192, 16383);
    await world.until("it is refused", async () => !await isLinked());
    await world.run(3000);
    assert.equal(await isLinked(), false);
    assert.deepEqual(await outsider.call("MGET", "a", "b"), ["1", "2"]);
    await assert.rejects(first.call("SYNC"), /one shard's keys.*port 11379/);
  }));
