/** A shard returns by itself, or its log says why not and what to do. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  roleOf,
  startCluster,
  untilInSync,
  untilLeads,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";

const DURABLE = "appendonly yes\nappendfsync always\n";

Deno.test("the log says who leaves the in-sync set and why, and why that node does not stand", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const [masterId, id] = [await nodeIdOf(master), await nodeIdOf(replica)];
    await master.call("SET", "a", 1);
    replica.stop();
    const removal = `Removing node ${id} from the in-sync set: no ack`;
    await untilLogged(world, master, new RegExp(removal));
    await untilInSync(world, master, 1);
    master.kill();
    replica.goOn();
    await untilLogged(world, replica, new RegExp(`node ${id} left`));
    const advice =
      `not in sync.*${masterId}.*CLUSTER FAILOVER TAKEOVER on this node`;
    await untilLogged(world, replica, new RegExp(advice));
    await world.run(30_000);
    assert.equal(replica.log.filter((line) => /is down/.test(line)).length, 1);
    await replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "a"), "1");
  });
});

Deno.test("a restarted master whose replica is gone for good takes the command that it logs", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1, DURABLE);
    const [replica] = await addReplicas(world, master, 1, DURABLE);
    await master.call("SET", "a", 1);
    await world.run(2_000);
    for (const node of [master, replica]) node.kill();
    await master.start();
    await untilLogged(world, master, /CLUSTER FAILOVER TAKEOVER on this node/);
    assert.equal(await master.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
    assert.equal(await master.call("INCR", "a"), 2);
  });
});

for (
  const [settings, command] of [
    ["cluster-replica-no-failover yes", "CLUSTER FAILOVER FORCE"],
    ["cluster-min-in-sync 2", "CONFIG SET cluster-min-in-sync 1"],
  ]
) {
  Deno.test(`a replica with ${settings} logs the command that makes it serve`, async () => {
    await simulate(async (world) => {
      const [master] = await startCluster(world, 1);
      const [replica] = await addReplicas(world, master, 1, settings);
      master.kill();
      await untilLogged(world, replica, new RegExp(`is down.*${command}`));
      const [name, ...words] = command.split(" ");
      await replica.call(name, ...words);
      await untilLeads(world, replica);
      assert.equal(await replica.call("SET", "a", 1), "OK");
    });
  });
}

for (
  const settings of [
    "appendonly yes",
    "appendonly yes\nreplica-ignore-disk-write-errors yes",
    "storage-engine lsm\nreplica-ignore-disk-write-errors yes",
  ]
) {
  Deno.test(`a master with a full disk hands over, and does not stand (${settings.replace("\n", ", ")})`, async () => {
    await simulate(async (world) => {
      const [master] = await startCluster(world, 1, settings);
      const [replica] = await addReplicas(world, master, 1, settings);
      await master.call("SET", "a", 1);
      master.files.roomBytes = 0;
      (await master.connect()).post("SET", "b", "x".repeat(100_000));
      await untilLeads(world, replica);
      await untilLogged(world, master, /cannot write to its disk/);
      await assert.rejects(master.call("CLUSTER", "FAILOVER"), /disk-error/);
      await untilLogged(world, master, /aborted: disk-error/);
      replica.stop();
      await untilLogged(world, master, /is down.*cannot write to its disk/);
      assert.equal(await roleOf(master), "slave");
      replica.goOn();
      assert.equal(await replica.call("INCR", "a"), 2);
      await world.run(5_000);
      assert.equal(await roleOf(replica), "master");
    });
  });
}

Deno.test("an import goes on when both masters are killed during it", async () => {
  await simulate(async (world) => {
    const masters = await startCluster(world, 2);
    const [source, target] = masters;
    await addReplicas(world, source, 1);
    const [heir] = await addReplicas(world, target, 1);
    await source.call("SET", "b", 1);
    // Nothing of the import can be written yet.
    await target.call("CLIENT", "PAUSE", 60_000, "WRITE");
    const id = await target.call("CLUSTER", "MIGRATION", "IMPORT", 0, 4000);
    await world.run(200);
    for (const master of masters) master.kill();
    await untilLeads(world, heir);
    await world.until(
      "the slots have moved",
      () => heir.call("GET", "b").then((value) => value === "1", () => false),
    );
    const status = await heir.call("CLUSTER", "MIGRATION", "STATUS", "ALL");
    assert.match(String(status), new RegExp(`${id}.*completed`));
    await world.run(2_000);
    assert.equal(world.store.database.table.read("imports/").entries.size, 0);
  });
});

Deno.test("an import that was cancelled stays so after failovers", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2);
    const [heir] = await addReplicas(world, target, 1);
    await source.call("SET", "b", 1);
    source.stop();
    await target.call("CLUSTER", "MIGRATION", "IMPORT", 0, 4000);
    await heir.call("CLUSTER", "FAILOVER");
    await untilLeads(world, heir);
    await world.run(1_000);
    const client = await heir.connect();
    client.post("CLUSTER", "MIGRATION", "CANCEL", "ALL");
    await world.run(1_000);
    source.goOn();
    assert.equal(await client.reply(), 1);
    await target.call("CLUSTER", "FAILOVER");
    await untilLeads(world, target);
    await world.run(5_000);
    assert.equal(await source.call("GET", "b"), "1");
  });
});
