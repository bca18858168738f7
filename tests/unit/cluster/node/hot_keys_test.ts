/** HOTKEYS on a node of a cluster: the slots that a session is about. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { startCluster } from "./_nodes.ts";

const START = ["HOTKEYS", "START", "METRICS", 1, "CPU"];

Deno.test("a session is about the slots selected, or else all of the node's own", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const selected = async (node: typeof first, ...options: number[]) => {
      const slots = options.length > 0 ? ["SLOTS", options.length] : [];
      await node.call(...START, ...slots, ...options);
      await node.call("HOTKEYS", "STOP");
      const [told] = await node.call("HOTKEYS", "GET") as unknown[][];
      return told[told.indexOf("selected-slots") + 1];
    };
    assert.deepEqual(await selected(first), [[0, 8191]]);
    assert.deepEqual(await selected(second), [[8192, 16383]]);
    assert.deepEqual(await selected(first, 7, 2, 1), [[1, 2], [7]]);
  });
});

Deno.test("slots are selected once", async () => {
  await simulate(async (world) => {
    const [node] = await startCluster(world, 1);
    await assert.rejects(
      node.call(...START, "SLOTS", 1, 0, "SLOTS", 1, 5),
      /ERR SLOTS parameter already specified/,
    );
  });
});
