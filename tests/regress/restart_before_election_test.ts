/** A node that shuts down before its shard has a master must save its replication position. */

import assert from "node:assert/strict";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  shutDown,
  startCluster,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";

Deno.test("a restart before the election does not let a stale replica win", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    await master.call("SET", "key", "old");
    await shutDown(world, replica);
    await master.call("SET", "key", "new");
    await shutDown(world, master);

    world.network.separate(master.machine, world.store.machine);
    await master.start();
    await shutDown(world, master);
    world.network.heal();

    await replica.start();
    await master.start();
    await untilInSync(world, master, 2);
    assert.equal(await master.call("GET", "key"), "new");
  }));
