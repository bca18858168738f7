/** `timeout` ran from a client's last command, through its waits, uploads and downloads. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "../unit/cluster/node/_nodes.ts";

for (const replies of ["ON", "OFF"]) {
  Deno.test(`the timeout begins when a blocked command ends, with replies ${replies}`, () =>
    simulate(async (world) => {
      const server = await world.start("server", "timeout 3");
      const worker = await server.connect();
      worker.post("CLIENT", "REPLY", replies);
      worker.post("BLMOVE", "jobs", "taken", "LEFT", "LEFT", 0);
      await world.run(5000);
      await server.call("LPUSH", "jobs", "job");
      await world.run(2500);
      assert.equal(worker.isClosed, false);
      await world.run(2000);
      assert.equal(worker.isClosed, true);
    }));
}

Deno.test("a slow upload or download is activity, and one that has stopped is not", () =>
  simulate(async (world) => {
    const server = await world.start("server", "timeout 3");
    world.network.setQuality(world.operator, server.machine, {
      bytesPerMs: 250,
    });
    const client = await server.connect();
    const value = "x".repeat(2_000_000);
    assert.equal(await client.call("SET", "key", value), "OK");
    assert.ok(await client.call("GET", "key") === value);
    client.post("GET", "key");
    world.network.block(server.machine, world.operator);
    await world.run(5000);
    assert.equal(server.server!.clients.count, 0);
  }));

Deno.test("a client is not idle while its reply waits for a replica or another shard", () =>
  simulate(async (world) => {
    const settings = "timeout 1\ncluster-forward yes";
    const masters = await startCluster(world, 2, settings);
    const [replica] = await addReplicas(world, masters[0], 1, settings);
    await world.run(500);
    const clients = [await masters[0].connect(), await masters[1].connect()];
    replica.stall();
    for (const client of clients) client.post("SET", "bar", 1);
    await world.run(3000);
    replica.goOn();
    for (const client of clients) {
      assert.equal(await client.reply(), "OK");
      assert.equal(await client.call("PING"), "PONG");
    }
  }));
