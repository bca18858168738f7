/** Replicas whose replication connection is closed while the cluster bus stays up. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  startNode,
  untilInSync,
} from "./_nodes.ts";

function withReplica(
  test: (world: World, ...nodes: SimulatedServer[]) => Promise<void>,
): Promise<void> {
  return simulate(async (world) => {
    const settings = "repl-backlog-size 16kb";
    const [master] = await startCluster(world, 1, settings);
    const [replica] = await addReplicas(world, master, 1, settings);
    await master.call("SET", "a", 1);
    await master.call("CONFIG", "RESETSTAT");
    master.log.length = 0;
    await test(world, master, replica);
  });
}

/** Writes so many kilobytes in the transaction that closes the connection. */
async function writeBehindKill(
  master: SimulatedServer,
  kilobytes: number,
  killed = ["TYPE", "replica"],
): Promise<void> {
  await master.call("MULTI");
  await master.call("CLIENT", "KILL", ...killed);
  for (let i = 0; i < kilobytes; i++) {
    await master.call("SET", `{a}${i}`, "a".repeat(1024));
  }
  await master.call("EXEC");
}

/** The replica has continued without leaving the in-sync set. */
async function assertContinued(
  master: SimulatedServer,
  replica: SimulatedServer,
): Promise<void> {
  assert.equal(await replica.digest(), await master.digest());
  assert.equal(await master.info("sync_full"), "0");
  assert.equal(await master.info("cluster_shard_nodes_in_sync"), "2");
}

Deno.test("a killed replica that misses more than the backlog is removed, and gets a full sync", () =>
  withReplica(async (world, master, replica) => {
    await writeBehindKill(master, 100);
    assert.match(master.log.join("\n"), /Removing node .* connection was lost/);
    await untilInSync(world, master, 2);
    assert.equal(await master.info("sync_full"), "1");
    assert.equal(await replica.digest(), await master.digest());
  }));

Deno.test("a killed replica that misses less than the backlog continues", () =>
  withReplica(async (_, master, replica) => {
    await writeBehindKill(master, 5);
    await assertContinued(master, replica);
    assert.doesNotMatch(master.log.join("\n"), /Removing node/);
  }));

Deno.test("a killed replica that cluster-min-in-sync needs continues from any offset", () =>
  withReplica(async (_, master, replica) => {
    await master.call("CONFIG", "SET", "cluster-min-in-sync", 2);
    await writeBehindKill(master, 100);
    await assertContinued(master, replica);
  }));

Deno.test("a replica that loses its stream without CLIENT KILL on the master continues from any offset", () =>
  withReplica(async (world, master, replica) => {
    replica.stall();
    (await replica.connect()).post("CLIENT", "KILL", "TYPE", "master");
    const client = await master.connect();
    client.post("SET", "a", "a".repeat(5_000_000));
    await world.run(50);
    replica.goOn();
    assert.equal(await client.reply(), "OK");
    assert.equal(await master.info("sync_partial_ok"), "1");
    await assertContinued(master, replica);
  }));

Deno.test("a replica does not join the in-sync set before its stream is connected", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const replica = await startNode(world, "replica");
    await replica.call("CLUSTER", "MEET", master.host, 6379);
    const id = await nodeIdOf(master);
    // The pause blocks the handshake of the replica's connection.
    await master.call("CLIENT", "PAUSE", 3000);
    await replica.call("CLUSTER", "REPLICATE", id);
    const hasJoined = () =>
      master.server!.cluster!.view.myShard.inSync.length === 2;
    assert(!await world.time.runUntil(hasJoined, 2900));
    await untilInSync(world, master, 2);
  }));
