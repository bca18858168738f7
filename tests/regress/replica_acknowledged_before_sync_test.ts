/** Under `appendfsync always`, a replica acknowledged writes that its disk lacked. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";
import { ENGINES } from "../unit/replication/_pair.ts";

/** A shard whose replica syncs in the background, and only once `finish` is called. */
async function startWithHungDisk(world, settings) {
  const [master] = await startCluster(world, 1, settings);
  const [replica] = await addReplicas(world, master, 1, settings);
  const { files } = replica;
  files.hook = (operation) => {
    if (operation === "sync") world.time.spend(5);
  };
  await master.call("SET", "first", 1);
  await world.run(100);
  const { promise, resolve: finish } = Promise.withResolvers();
  files.syncGate = promise;
  return { master, finish };
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`a write waits for the sync of a replica, which stays a member meanwhile (${engine})`, () =>
    simulate(async (world) => {
      const { master, finish } = await startWithHungDisk(world, settings);
      let reply;
      master.call("SET", "key", 1).then((text) => reply = text);
      await world.run(800);
      assert.equal(reply, undefined);
      finish();
      await world.run(30);
      assert.equal(reply, "OK");
    }));
}

Deno.test("a master goes on without a replica whose sync never ends", () =>
  simulate(async (world) => {
    const { master } = await startWithHungDisk(world, ENGINES.memory);
    assert.equal(await master.call("SET", "key", 1), "OK");
    await untilLogged(world, master, /offset is not advancing/);
  }));

Deno.test("under everysec a write does not wait for the sync of a replica", () =>
  simulate(async (world) => {
    const settings = "appendonly yes\nappendfsync everysec";
    const { master } = await startWithHungDisk(world, settings);
    let reply;
    master.call("SET", "key", 1).then((text) => reply = text);
    await world.run(30);
    assert.equal(reply, "OK");
  }));
