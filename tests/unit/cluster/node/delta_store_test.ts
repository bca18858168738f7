/** Writes of a reshard to the store. */

import { strict as assert } from "node:assert";
import { parseDocument } from "../../../../src/cluster/topology/document.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { nodeIdOf, startNode, untilAgreed } from "./_nodes.ts";

/** Three masters with interleaved slots, which make a long document. */
async function startScattered(world: World): Promise<SimulatedServer[]> {
  const nodes: SimulatedServer[] = [];
  for (let index = 0; index < 3; index++) {
    const node = await startNode(world, `node${index}`);
    const slots = Array.from({ length: 1000 }, (_, at) => 3 * at + index);
    await node.call("CLUSTER", "ADDSLOTS", ...slots);
    if (index > 0) await node.call("CLUSTER", "MEET", nodes[0].host, 6379);
    nodes.push(node);
  }
  await nodes[0].call("CLUSTER", "ADDSLOTSRANGE", 3000, 16383);
  await untilAgreed(world, nodes);
  return nodes;
}

/** Moves slots of the first node to the second, as `redis-cli --cluster reshard` does. */
async function reshard(
  [source, target]: readonly SimulatedServer[],
  first: number,
  count: number,
): Promise<void> {
  const [from, to] = [await nodeIdOf(source), await nodeIdOf(target)];
  for (let slot = 3 * first; slot < 3 * (first + count); slot += 3) {
    await target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", from);
    await source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", to);
    await target.call("CLUSTER", "SETSLOT", slot, "NODE", to);
    await source.call("CLUSTER", "SETSLOT", slot, "NODE", to);
  }
}

const valuesUnder = (world: World, prefix: string) =>
  [...world.store.database.table.read(prefix).entries.values()]
    .map(({ value }) => value);

/** Whether the store has neither a delta nor a base. */
const isWhole = (world: World) =>
  valuesUnder(world, "cluster/")
    .every((text) => parseDocument(text).kind !== "damaged") &&
  valuesUnder(world, "cluster-base/").length === 0;

Deno.test("a reshard writes deltas, and the first change after a pause is whole", async () => {
  await simulate(async (world) => {
    const nodes = await startScattered(world);
    await world.run(6000);
    await nodes[0].call("CLUSTER", "DELSLOTS", 16383);
    const documentBytes = valuesUnder(world, "cluster/").join("").length;
    const { table } = world.store.database;
    let writtenBytes = 0;
    table.watch("cluster", table.read("").revision, {
      onCommit: ({ changes }) => {
        for (const { value } of changes) writtenBytes += value?.length ?? 0;
      },
      onForgotten: assert.fail,
    });
    await reshard(nodes, 0, 20);
    assert.ok(!isWhole(world));
    // Whole, it would be 60 times the document.
    assert.ok(writtenBytes < 6 * documentBytes, `${writtenBytes} bytes`);
    await nodes[0].call("CLUSTER", "ADDSLOTS", 16383);
    nodes[2].kill();
    await nodes[2].start();
    await untilAgreed(world, nodes);
    await world.run(6000);
    await nodes[2].call("CLUSTER", "DELSLOTS", 2);
    assert.ok(isWhole(world));
    await nodes[2].call("CLUSTER", "ADDSLOTS", 2);
    await untilAgreed(world, nodes);
  });
});

Deno.test("a document that is stored as a delta outlasts all nodes", async () => {
  await simulate(async (world) => {
    const nodes = await startScattered(world);
    await reshard(nodes, 0, 2);
    const slots = await nodes[1].call("CLUSTER", "SLOTS");
    for (const node of nodes) node.kill();
    for (const node of nodes) node.files.remove("nodes.conf.copy");
    assert.ok(!isWhole(world));
    for (const node of nodes) await node.start();
    await world.run(2000);
    await untilAgreed(world, nodes);
    assert.deepEqual(await nodes[2].call("CLUSTER", "SLOTS"), slots);
  });
});

Deno.test("a store that is wiped amid deltas gets the newest document back", async () => {
  await simulate(async (world) => {
    const nodes = await startScattered(world);
    await reshard(nodes, 0, 5);
    const slots = await nodes[1].call("CLUSTER", "SLOTS");
    world.store.lose();
    await world.run(20_000);
    assert.ok(isWhole(world));
    await untilAgreed(world, nodes);
    assert.deepEqual(await nodes[2].call("CLUSTER", "SLOTS"), slots);
    await reshard(nodes, 5, 5);
    await untilAgreed(world, nodes);
  });
});
