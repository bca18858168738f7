/** A store that was wiped right after CLUSTER MEET left the other node without an address. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  lineOf,
  nodeIdOf,
  startCluster,
  startNode,
  untilAgreed,
} from "../unit/cluster/node/_nodes.ts";

Deno.test("a node gets the address by which it was met, although the store has lost that", () =>
  simulate(async (world) => {
    const [first] = await startCluster(world, 1);
    const met = await startNode(world, "met");
    const id = await nodeIdOf(met);
    await world.run(1000);
    world.network.separate(met.machine, world.store.machine);
    await first.call("CLUSTER", "MEET", met.host, 6379);
    world.store.lose();
    await world.run(20_000);
    world.network.heal();
    await world.run(20_000);
    await untilAgreed(world, [first, met]);
    for (const node of [first, met]) {
      const [, address] = (await lineOf(node, id)).split(" ");
      assert.equal(address.split(":")[0], met.host);
    }
  }));
