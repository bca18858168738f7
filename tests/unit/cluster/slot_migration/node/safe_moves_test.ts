/** Slots go to a node only when what it has of them is as safe as it was. */

import { strict as assert } from "node:assert";
import { ReplyError } from "../../../../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
} from "../../../../_support/simulation/mod.ts";
import { startCluster } from "../../node/_nodes.ts";

const SLOT = 3300;

/** Asks the node that has the slot. */
async function get(
  nodes: readonly SimulatedServer[],
  key: string,
): Promise<unknown> {
  for (const node of nodes) {
    try {
      return await node.call("GET", key);
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      assert.match(error.message, /^MOVED/);
    }
  }
  throw new Error("nobody has the slot");
}

for (
  const settings of [
    "appendonly yes\nappendfsync always\n",
    "appendonly yes\n",
    "storage-engine lsm\nappendfsync always\n",
    "storage-engine lsm\n",
  ]
) {
  const name = settings.trim().replaceAll("\n", ", ");
  Deno.test(`keys that have moved outlast a power cut, as they did before (${name})`, async () => {
    await simulate(async (world) => {
      const nodes = await startCluster(world, 2, `save ""\n${settings}`);
      const [first, second] = nodes;
      // Its disk is slow.
      second.files.syncGate = new Promise(() => {});
      await first.call("SET", "b", "value");
      await world.run(2_000);
      await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
      await world.run(2_000);
      second.cutPower();
      await second.start();
      assert.equal(await get(nodes, "b"), "value");
    });
  });
}

Deno.test("a slot stays until replies have left that wait for the disk", async () => {
  await simulate(async (world) => {
    const settings = 'save ""\nappendonly yes\nappendfsync always\n';
    const [first, second] = await startCluster(world, 2, settings);
    let goOn = () => {};
    first.files.syncGate = new Promise((resolve) => goOn = resolve);
    const client = await first.connect();
    const written = client.call("SET", "b", "value");
    await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    await world.run(1_000);
    await assert.rejects(second.call("GET", "b"), /^ReplyError: MOVED/);
    goOn();
    assert.equal(await written, "OK");
    await world.until(
      "the slot has moved",
      () => second.call("GET", "b").then(() => true, () => false),
    );
    assert.equal(await second.call("GET", "b"), "value");
  });
});

// How much of its file the disk still loses is up to the seed.
for (const seed of [1, 2, 3, 4]) {
  Deno.test(`keys of a slot that has left do not come back with the power (${seed})`, async () => {
    await simulate(async (world) => {
      const settings = 'save ""\nappendonly yes\n';
      const [first, second] = await startCluster(world, 2, settings);
      await first.call("SET", "b", "value");
      await world.run(2_000);
      first.files.syncGate = new Promise(() => {});
      await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
      await world.until(
        "the source has deleted it",
        () => first.server!.keyspace.size(0) === 0,
      );
      await world.run(200);
      first.cutPower();
      await first.start();
      await world.run(3_000);
      assert.equal(first.server!.keyspace.size(0), 0);
      assert.equal(first.server!.cluster!.view.myShard.importing.size, 0);
    }, seed);
  });
}
