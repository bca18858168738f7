/** A node that leaves its shard for another. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  startNode,
  untilInSync,
} from "./_nodes.ts";
import { Replication } from "../../../../src/replication/node/replication.ts";

/** More than the microtasks between the end of a flush and entering the next shard. */
const MICROTASKS = 10;

Deno.test("a node whose view changes just as it has dropped its data joins its new shard once", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const replica = await startNode(world, "replica");
    await replica.call("CLUSTER", "MEET", master.host, 6379);
    const { cluster } = replica.server!;
    const { directed } = replica.server!.get(Replication);
    const renewViews = async () => {
      for (let count = 0; count < MICROTASKS; count++) {
        await Promise.resolve();
        cluster!.tracker.update();
      }
    };
    const empty = directed.empty.bind(directed);
    let flushCount = 0;
    directed.empty = async () => {
      await empty();
      if (++flushCount === 1) renewViews();
    };
    await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
    await untilInSync(world, master, 2);
    assert.equal(flushCount, 1);
  });
});

Deno.test("WAIT counts the replicas for a client whose last write was before CLUSTER RESET", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", "x".repeat(10_000));
    await master.call("FLUSHALL");
    await master.call("CLUSTER", "RESET", "HARD");
    await master.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await addReplicas(world, master, 1);
    assert.equal(await master.call("WAIT", 1, 2000), 1);
  });
});
