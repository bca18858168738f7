/** Clients that cache keys, or watch them, while slots move. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { startCluster } from "../../node/_nodes.ts";

const SLOT = 3300;

Deno.test("clients that cache keys of a slot forget them when it leaves", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    await first.call("SET", "b", 1);
    const client = await first.connect();
    await client.call("HELLO", 3);
    await client.call("CLIENT", "TRACKING", "ON");
    await client.call("GET", "b");
    // It may remember that there is none, too.
    await client.call("GET", "{b}missing");
    await client.call("GET", "{user}");
    await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    await world.run(500);
    await second.call("SET", "{b}missing", 2);
    const told = [await client.reply(), await client.reply()] as unknown[][];
    assert.deepEqual(told.flatMap(([, keys]) => keys).sort(), [
      "b",
      "{b}missing",
    ]);
    assert.equal(await client.call("PING"), "PONG");
  });
});

Deno.test("a transaction sees that its key has been elsewhere meanwhile", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    for (const before of ["value", undefined]) {
      if (before !== undefined) await first.call("SET", "b", before);
      const client = await first.connect();
      await client.call("WATCH", "b");
      await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
      await world.run(500);
      await second.call("SET", "b", "other");
      await second.call("DEL", "b");
      if (before !== undefined) await second.call("SET", "b", before);
      await first.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
      await world.run(500);
      await client.call("MULTI");
      await client.call("SET", "b", "mine");
      assert.equal(await client.call("EXEC"), null, String(before));
      await first.call("DEL", "b");
    }
  });
});
