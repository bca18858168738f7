/** A master that has restarted is told to give slots away before it leads again. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  roleOf,
  startCluster,
} from "../unit/cluster/node/_nodes.ts";

const DURABLE = "appendonly yes\nappendfsync always\n";
/** The slot of `b`, which the first of two masters has. */
const SLOT = 3300;

/** The source cannot lead until the network is healed. */
async function orderEarly(world, source, target) {
  const id = await nodeIdOf(target);
  await source.call("SET", "b", "value");
  await world.run(2_000);
  source.kill();
  world.network.separate(source.machine, world.store.machine);
  await source.start();
  const words = ["SLOTSRANGE", SLOT, SLOT, "NODE", id];
  assert.equal(await source.call("CLUSTER", "MIGRATESLOTS", ...words), "OK");
  assert.equal(source.server.cluster.shard.leadingEpoch, undefined);
}

function untilState(world, node, state) {
  return world.until(`the migration's state is ${state}`, async () => {
    const [fields] = await node.call("CLUSTER", "GETSLOTMIGRATIONS");
    return fields[fields.indexOf("state") + 1] === state;
  });
}

Deno.test("a migration that is ordered before the master leads begins when it does", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2, DURABLE);
    await orderEarly(world, source, target);
    world.network.heal();
    await untilState(world, source, "success");
    await world.run(1_000);
    assert.equal(await target.call("GET", "b"), "value");
  });
});

Deno.test("a migration that waits for its master to lead can be cancelled", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2, DURABLE);
    await orderEarly(world, source, target);
    assert.equal(await source.call("CLUSTER", "CANCELSLOTMIGRATIONS"), "OK");
    world.network.heal();
    await world.run(5_000);
    await untilState(world, source, "cancelled");
    assert.equal(await source.call("GET", "b"), "value");
  });
});

Deno.test("a migration fails if its master loses the election", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2, DURABLE);
    const [replica] = await addReplicas(world, source, 1, DURABLE);
    await orderEarly(world, source, target);
    await world.until(
      "a failover",
      async () => await roleOf(replica) === "master",
    );
    world.network.heal();
    await untilState(world, source, "failed");
    assert.equal(source.server.cluster.moves.isMoving(SLOT), false);
  });
});
