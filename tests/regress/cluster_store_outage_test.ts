/** A shard that can neither reach a replica nor remove it hung, and reported nothing. */

import { strict as assert } from "node:assert";
import { ConnectionClosedError } from "../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "../unit/cluster/node/_nodes.ts";

const COMMANDS = [
  ["GET", "a"],
  ["SET", "refused", "1"],
  ["DBSIZE"],
  ["SCAN", "0"],
  ["FLUSHALL"],
  ["EVAL", "return redis.call('SET', 'refused', 1)", "0"],
] as const;

/** Sends a command on a connection of its own; `outcome` is set once there is one. */
async function begin(node: SimulatedServer, ...command: string[]) {
  const client = await node.connect();
  const pending: { outcome?: unknown } = {};
  client.call(...command).then(
    (reply) => pending.outcome = reply,
    (error) => pending.outcome = error,
  );
  return pending;
}

async function startShard(world: World, settings = "") {
  const [master] = await startCluster(world, 1, settings);
  const [replica] = await addReplicas(world, master, 1, settings);
  await master.call("SET", "a", "1");
  return { master, replica };
}

const clusterInfoOf = async (node: SimulatedServer) =>
  String(await node.call("CLUSTER", "INFO"));

const CASES = [
  { settings: "", isStoreAway: true },
  { settings: "cluster-forward yes", isStoreAway: true },
  { settings: "cluster-min-in-sync 2", isStoreAway: false },
];

for (const { settings, isStoreAway } of CASES) {
  Deno.test(`clients of a shard that cannot remove a dead replica are told so (${settings || "defaults"})`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(
        world,
        isStoreAway ? settings : "",
      );
      if (isStoreAway) {
        world.network.separate(master.machine, world.store.machine);
      } else await master.call("CONFIG", "SET", ...settings.split(" "));
      replica.stop();
      const executed = await begin(master, "SET", "unknown", "1");
      await world.run(2000);
      replica.kill();
      const held = [];
      for (const command of COMMANDS) {
        held.push(await begin(master, ...command));
      }
      await world.run(6000);
      // It was executed: neither OK nor an error would be true.
      assert.ok(executed.outcome instanceof ConnectionClosedError);
      for (const [index, { outcome }] of held.entries()) {
        assert.match(
          String(outcome),
          /CLUSTERDOWN/,
          `${COMMANDS[index][0]}: ${outcome}`,
        );
      }
      await assert.rejects(master.call("GET", "a"), /CLUSTERDOWN/);
      const info = await clusterInfoOf(master);
      assert.match(info, /cluster_state:fail\r/);
      assert.match(info, /cluster_slots_ok:0\r/);
      assert.match(info, /cluster_slots_fail:16384\r/);
      assert.equal(
        await master.info("cluster_store_state"),
        isStoreAway ? "unreachable" : "available",
      );
      assert.match(
        master.log.join("\n"),
        isStoreAway
          ? /cannot acknowledge.*store is unreachable/
          : /cannot acknowledge.*cluster-min-in-sync/,
      );

      if (isStoreAway) world.network.heal();
      else await replica.start();
      await world.until(
        "the shard is back",
        async () => (await clusterInfoOf(master)).includes("cluster_state:ok"),
      );
      assert.equal(await master.call("GET", "a"), "1");
      assert.equal(await master.call("EXISTS", "refused"), 0);
      assert.match(master.log.join("\n"), /is serving clients again/);
    });
  });
}

Deno.test("a short outage of the store only delays clients", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    world.network.separate(master.machine, world.store.machine);
    replica.kill();
    const executed = await begin(master, "INCR", "a");
    await world.run(1500);
    const held = await begin(master, "INCR", "a");
    await world.run(500);
    world.network.heal();
    await world.until("both are answered", () => held.outcome !== undefined);
    assert.deepEqual([executed.outcome, held.outcome], [2, 3]);
  });
});

Deno.test("without the store a complete shard serves, and a replica without its master reports failure", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    for (const { machine } of [master, replica]) {
      world.network.separate(machine, world.store.machine);
    }
    await world.run(20_000);
    assert.equal(await master.call("INCR", "a"), 2);
    for (const node of [master, replica]) {
      assert.equal(await node.info("cluster_store_state"), "unreachable");
      assert.match(await clusterInfoOf(node), /cluster_state:ok/);
    }
    master.kill();
    await world.run(2000);
    assert.match(await clusterInfoOf(replica), /cluster_state:fail/);
  });
});

Deno.test("writes that no longer fit the uncommitted stream are refused in the end, while reads go on", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(
      world,
      "cluster-acknowledge leader",
    );
    world.network.separate(master.machine, world.store.machine);
    replica.kill();
    const value = "x".repeat(8 * 1024 * 1024);
    for (let count = 0; count < 8; count++) {
      await master.call("SET", "b", value);
    }
    const held = await begin(master, "SET", "a", "2");
    await world.run(12_000);
    assert.match(String(held.outcome), /CLUSTERDOWN/);
    assert.equal(await master.call("GET", "a"), "1");
    assert.match(await clusterInfoOf(master), /cluster_state:fail/);
  });
});

Deno.test("a change of the cluster that the store does not confirm is reported as unknown", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 1);
    world.network.block(world.store.machine, node.machine);
    await assert.rejects(
      node.call("CLUSTER", "DELSLOTS", 0),
      /did not confirm the change; it may have been applied/,
    );
    world.network.heal();
    await world.until(
      "it turns out to be made",
      async () => (await clusterInfoOf(node)).includes("slots_assigned:16383"),
    );
  });
});
