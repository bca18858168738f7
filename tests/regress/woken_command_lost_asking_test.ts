/** A command that blocked after ASKING was redirected when its element arrived. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { nodeIdOf, startCluster } from "../unit/cluster/node/_nodes.ts";

Deno.test("ASKING lasts while its command is blocked, and no longer", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2);
    const setSlot = ["CLUSTER", "SETSLOT", slotOfKey("b")];
    await target.call(...setSlot, "IMPORTING", await nodeIdOf(source));
    await source.call(...setSlot, "MIGRATING", await nodeIdOf(target));
    const [worker, producer] = [await target.connect(), await target.connect()];
    for (const client of [worker, producer]) await client.call("ASKING");
    worker.post("BLPOP", "b", 0);
    await world.run(100);
    await producer.call("RPUSH", "b", "job");
    assert.deepEqual(await worker.reply(), ["b", "job"]);
    await assert.rejects(worker.call("LLEN", "b"), /MOVED/);
  });
});
