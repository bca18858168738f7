/** By default, a shard of three or more nodes acknowledges no write with one copy (R39). */

import assert from "node:assert/strict";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  roleOf,
  shutDown,
  startCluster,
  startNode,
  untilInSync,
  untilLeads,
  untilLogged,
} from "./_nodes.ts";

const DURABLE = "appendonly yes\nappendfsync always\n";
const TOO_FEW = /CLUSTERDOWN Fewer than 2 nodes of this shard are in sync/;
const ADVICE = /needs two copies.*CLUSTER FAILOVER TAKEOVER on this node/;

type Run = (world: World, ...nodes: SimulatedServer[]) => Promise<void>;

/** A test with a master and two replicas, in which `a` is 1. */
function shardTest(name: string, run: Run, settings = ""): void {
  Deno.test(name, () =>
    simulate(async (world) => {
      const [master] = await startCluster(world, 1, settings);
      const replicas = await addReplicas(world, master, 2, settings);
      await master.call("SET", "a", 1);
      await run(world, master, ...replicas);
    }));
}

/** Kills the replicas in turn, so that the last one stays in the in-sync set. */
async function loseBoth(
  world: World,
  master: SimulatedServer,
  first: SimulatedServer,
  last: SimulatedServer,
): Promise<void> {
  first.kill();
  await untilInSync(world, master, 2);
  last.kill();
  await world.run(50);
  await assert.rejects(master.call("INCR", "a"), TOO_FEW);
}

/** Waits until a write is acknowledged, and checks that no refused one was executed. */
async function untilWritable(world: World, master: SimulatedServer) {
  await world.until(
    `${master.name} takes writes`,
    () => master.call("SET", "b", 1).then(() => true, () => false),
  );
  assert.equal(await master.call("GET", "a"), "1");
}

/** Lets a replica talk to its master, but keeps it from finishing a full sync. */
const delaySyncs = (master: SimulatedServer, seconds = 1000) =>
  master.call("CONFIG", "SET", "rdb-key-save-delay", seconds * 1_000_000);

async function join(world: World, master: SimulatedServer, name: string) {
  const node = await startNode(world, name);
  await node.call("CLUSTER", "MEET", master.host, 6379);
  await node.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
  return node;
}

for (const settings of ["", "cluster-forward yes"]) {
  shardTest(
    `a master without replicas refuses writes, and says why (${
      settings || "defaults"
    })`,
    async (world, master, ...replicas) => {
      for (const replica of replicas) replica.kill();
      await world.run(50);
      await assert.rejects(master.call("INCR", "a"), TOO_FEW);
      await untilLogged(world, master, ADVICE);
      assert.match(await master.info("cluster_shard_problem") ?? "", ADVICE);
      assert.equal(await master.info("cluster_shard_min_in_sync"), "2");
      // The replica that is still listed may have been elected.
      await assert.rejects(master.call("GET", "a"), TOO_FEW);
    },
    settings,
  );
}

for (const [index, kind] of ["out-of-sync", "in-sync"].entries()) {
  shardTest(
    `the ${kind} replica restores service, although it returns empty`,
    async (world, master, ...replicas) => {
      await loseBoth(world, master, replicas[0], replicas[1]);
      await replicas[index].start();
      await untilWritable(world, master);
      assert.equal(await master.info("cluster_shard_nodes_in_sync"), "2");
      assert.equal(await master.info("cluster_shard_problem"), undefined);
    },
  );
}

shardTest("a new node restores service", async (world, master, one, other) => {
  await loseBoth(world, master, one, other);
  await join(world, master, "new");
  await untilWritable(world, master);
});

shardTest(
  "a takeover lets the master go on alone, until it has a replica again",
  async (world, master, one, other) => {
    const takeOver = () => master.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await assert.rejects(takeOver(), /to a replica/);
    await loseBoth(world, master, one, other);
    assert.equal(await takeOver(), "OK");
    assert.equal(await master.call("SET", "b", 1), "OK");
    assert.equal(await master.info("cluster_shard_min_in_sync"), "1");
    await one.start();
    await untilInSync(world, master, 2);
    one.kill();
    await world.run(50);
    await assert.rejects(master.call("INCR", "a"), TOO_FEW);
  },
);

shardTest(
  "the last replica serves only after a takeover, and has every write",
  async (world, master, one, other) => {
    for (const node of [master, one]) node.kill();
    await untilLogged(world, other, ADVICE);
    assert.equal(await roleOf(other), "slave");
    assert.equal(await other.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
    assert.equal(await other.call("INCR", "a"), 2);
  },
);

shardTest(
  "a takeover that leaves two copies does not lower the minimum",
  async (world, master, one, other) => {
    master.stop();
    assert.equal(await one.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
    await untilInSync(world, one, 2);
    const [heir, last] = await roleOf(one) === "master"
      ? [one, other]
      : [other, one];
    await untilWritable(world, heir);
    last.kill();
    await world.run(50);
    await assert.rejects(heir.call("INCR", "a"), TOO_FEW);
  },
);

shardTest(
  "a takeover does not lower a configured minimum",
  async (world, master, one, other) => {
    await master.call("CONFIG", "SET", "cluster-min-in-sync", 2);
    await loseBoth(world, master, one, other);
    await assert.rejects(master.call("CLUSTER", "FAILOVER", "TAKEOVER"));
    await assert.rejects(master.call("INCR", "a"), TOO_FEW);
  },
);

for (const index of [0, 1]) {
  shardTest(
    `forgetting dead replica ${index} leaves a shard of two, which goes on alone`,
    async (world, master, ...replicas) => {
      const id = await nodeIdOf(replicas[index]);
      await loseBoth(world, master, replicas[0], replicas[1]);
      assert.equal(await master.call("CLUSTER", "FORGET", id), "OK");
      await untilWritable(world, master);
    },
  );
}

for (
  const settings of ["cluster-min-in-sync 1", "cluster-acknowledge leader"]
) {
  shardTest(
    `with ${settings}, a master goes on alone`,
    async (world, master, ...replicas) => {
      for (const replica of replicas) replica.kill();
      await untilInSync(world, master, 1);
      assert.equal(await master.call("INCR", "a"), 2);
    },
    settings,
  );
}

Deno.test("a shard that grows from one node serves during the first syncs", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    await master.call("CONFIG", "SET", "repl-backlog-size", "16kb");
    await master.call("SET", "large", "x".repeat(1_000_000));
    await delaySyncs(master);
    for (const name of ["one", "other"]) await join(world, master, name);
    await world.run(3000);
    assert.equal(await master.info("cluster_shard_nodes"), "3");
    assert.equal(await master.info("cluster_shard_nodes_in_sync"), "1");
    assert.equal(await master.call("INCR", "a"), 2);
  }));

for (const wayOut of ["a full sync", "a takeover"]) {
  shardTest(
    `when two nodes return empty from a crash, the third serves only reads until ${wayOut}`,
    async (world, master, ...replicas) => {
      for (const node of [master, ...replicas]) node.kill();
      await master.start();
      await delaySyncs(master, 30);
      for (const replica of replicas) {
        for (const path of replica.files.contents.keys()) {
          if (path.includes("appendonlydir/")) replica.files.remove(path);
        }
        await replica.start();
      }
      await untilLeads(world, master);
      await assert.rejects(master.call("INCR", "a"), TOO_FEW);
      assert.equal(await master.call("GET", "a"), "1");
      assert.match(await master.info("cluster_shard_problem") ?? "", ADVICE);
      if (wayOut === "a takeover") {
        await master.call("CLUSTER", "FAILOVER", "TAKEOVER");
        assert.equal(await master.call("SET", "b", 1), "OK");
      } else {
        await world.run(30_000);
        await untilWritable(world, master);
        assert.notEqual(await master.info("cluster_shard_nodes_in_sync"), "1");
      }
    },
    DURABLE,
  );
}

shardTest(
  "the master of a shard that is stopped last exits at once, and the shard starts again",
  async (world, master, ...replicas) => {
    for (const replica of replicas) await shutDown(world, replica);
    const sinceMs = world.time.nowMs;
    await shutDown(world, master);
    assert.ok(world.time.nowMs - sinceMs < 2000);
    const nodes = [master, ...replicas];
    for (const node of nodes) await node.start();
    await untilInSync(world, master, 3);
    await world.until("a node takes writes", async () => {
      const outcomes = [];
      for (const node of nodes) {
        outcomes.push(await node.call("INCR", "a").catch(() => 0));
      }
      return outcomes.includes(2);
    });
  },
  DURABLE,
);

shardTest(
  "a live replica stays in sync over an outage of the store in which another died",
  async (world, master, dead, live) => {
    const id = await nodeIdOf(live);
    for (const { machine } of [master, live]) {
      world.network.separate(machine, world.store.machine);
    }
    dead.kill();
    await world.run(4000);
    world.network.heal();
    await untilWritable(world, master);
    assert.doesNotMatch(
      master.log.join("\n"),
      new RegExp(`Removing node ${id}`),
    );
  },
  "cluster-min-in-sync 1",
);
