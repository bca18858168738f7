/** A master that restarted without its data had its replicas copy the empty data set. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";

async function afterLostDisk(world, settings) {
  const master = await world.start("master", "repl-diskless-sync-delay 0\n");
  const replica = await world.start("replica", settings);
  await replica.call("REPLICAOF", master.host, master.port);
  await master.call("SET", "key", "only copy");
  await world.run(2000);
  master.kill();
  master.forget();
  await master.start();
  await world.run(3000);
  return { master, replica };
}

Deno.test("a replica keeps its data until the operator discards them", () =>
  simulate(async (world) => {
    const { master, replica } = await afterLostDisk(world, "appendonly yes\n");
    await master.call("SET", "key", "later");
    await world.run(10_000);
    assert.equal(await replica.call("GET", "key"), "only copy");
    assert.match(replica.log.join("\n"), /Refusing a full sync/);
    await replica.call("REPLICAOF", "NO", "ONE");
    await replica.call("REPLICAOF", master.host, master.port);
    await world.run(3000);
    assert.equal(await replica.call("GET", "key"), "later");
  }));

Deno.test("a replica without persistence follows an empty master", () =>
  simulate(async (world) => {
    const { replica } = await afterLostDisk(world, 'save ""\n');
    assert.equal(await replica.call("DBSIZE"), 0);
  }));
