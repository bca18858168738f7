/** Masters tell the other nodes whom they cannot reach. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { nodeIdOf, startCluster, untilLogged } from "./_nodes.ts";

Deno.test("the log names the nodes on both sides of a partition, and says when it has healed", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 3, "loglevel verbose");
    const [first, second, third] = nodes;
    for (const node of nodes) {
      await node.call(
        "CONFIG",
        "SET",
        "cluster-announce-human-nodename",
        node.name,
      );
    }
    await world.run(2000);
    const reports = () => third.log.filter((line) => /reported/.test(line));
    assert.deepEqual(reports(), []);
    world.network.separate(first.machine, second.machine);
    const [reporter, lost] = [await nodeIdOf(first), await nodeIdOf(second)];
    const start = `Node ${reporter} .node0. reported node ${lost} .node1.`;
    await untilLogged(world, third, new RegExp(`${start} as not reachable`));
    await world.run(20_000);
    assert.equal(reports().length, 2, "one from each side");
    world.network.heal();
    await untilLogged(world, third, new RegExp(`${start} is back online`));
  }));
