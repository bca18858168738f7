/** What clients are told of a slot that a shard has given up. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import { startCluster, untilAgreed } from "./_nodes.ts";

/** The host that CLUSTER SLOTS names for slot 0. */
async function listedHost(node: SimulatedServer): Promise<string | undefined> {
  const rows = await node.call("CLUSTER", "SLOTS") as [
    number,
    number,
    [string],
  ][];
  return rows.find(([first]) => first === 0)?.[2][0];
}

Deno.test("a deleted slot is unbound on its owner at once, and on others after a minute", () =>
  simulate(async (world) => {
    const [owner, other] = await startCluster(world, 2);
    await owner.call("CLUSTER", "DELSLOTS", 0);
    await world.run(50_000);
    assert.equal(await listedHost(owner), undefined);
    assert.equal(await listedHost(other), owner.host);
    await assert.rejects(other.call("GET", "06S"), /CLUSTERDOWN/);
    await world.run(11_100);
    assert.equal(await listedHost(other), undefined);
  }));

Deno.test("a deleted slot is listed for its next owner at once", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 3);
    const [owner, heir] = nodes;
    await owner.call("CLUSTER", "DELSLOTS", 0, 1);
    await heir.call("CLUSTER", "ADDSLOTS", 0);
    await world.run(200);
    for (const node of nodes) assert.equal(await listedHost(node), heir.host);
    await heir.call("CLUSTER", "ADDSLOTS", 1);
    await untilAgreed(world, nodes);
  }));
