/**
 * Masters and replicas in a simulated world, while whatever can go wrong does.
 *
 * `AIKV_PROPERTY_RUNS` sets how many worlds a test makes, `AIKV_TEST_SEED` repeats
 * a run.
 */

import { strict as assert } from "node:assert";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import { sampled } from "../_support/scale.ts";
import { ReplicationGroup } from "./_replication_group.ts";
import { inWorlds } from "./_worlds.ts";
import { Replication } from "../../src/replication/node/replication.ts";

const ROUNDS = sampled(5, 2);

/** Ways to keep data, or not to. */
const SETTINGS = [
  "",
  "appendonly yes",
  "appendonly yes\nappendfsync always",
  "repl-diskless-sync no",
  "repl-diskless-load swapdb",
  "storage-engine lsm",
  "repl-backlog-size 16kb",
  "repl-diskless-load on-empty-db\nrepl-diskless-sync-delay 0",
  "maxmemory 3mb\nmaxmemory-policy allkeys-random",
];

Deno.test("whatever becomes of their links, replicas go on where they were", async () => {
  await inWorlds(async (world) => {
    const group = new ReplicationGroup(world);
    const { random } = group;
    const master = await world.start("master");
    const replica = await world.start("replica");
    const other = await world.start("other");
    const chained = await world.start("chained");
    await group.write(master, 20);
    await group.follow(replica, master);
    await group.follow(other, master);
    await group.follow(chained, replica);
    await group.assertAgreement(master);
    const before = group.fullSyncs;
    for (let round = 0; round < ROUNDS; round++) {
      for (let step = 0; step < 10; step++) {
        await group.write(master, random.integer(1, 40));
        group.troubleNetwork();
        await world.run(random.integer(1, 3_000));
      }
      world.network.heal();
      await group.assertAgreement(master);
    }
    assert.equal(group.fullSyncs, before);
    assert.ok(group.partialSyncs > 0);
  });
});

Deno.test("whoever follows whom, and whoever ends, all copies are the same", async () => {
  await inWorlds(async (world) => {
    const group = new ReplicationGroup(world);
    const { random } = group;
    for (const name of ["one", "two", "three", "four"]) {
      await world.start(name, random.pick(SETTINGS));
    }
    const { servers } = group;
    await group.arrange();
    for (let round = 0; round < ROUNDS; round++) {
      for (let step = 0; step < 12; step++) {
        for (const server of servers) {
          if (server.isAlive) await group.write(server, random.integer(0, 20));
        }
        await random.pickWeighted([
          [3, () => group.troubleNetwork()],
          [4, () => group.failOver()],
          [1, () => group.follow(random.pick(servers), random.pick(servers))],
          [1, () => group.order(random.pick(servers), "BGSAVE")],
          [
            1,
            () =>
              group.order(random.pick(servers), "FAILOVER", "TIMEOUT", 3000),
          ],
          [1, () => group.restart(random.pick(servers))],
          [1, () => group.pause(random.pick(servers))],
        ])();
        await world.run(random.integer(1, 2_000));
      }
      await group.recover();
      const [master] = await group.arrange();
      await group.assertAgreement(master);
    }
  });
});

Deno.test("after a failover, only who has more than the new master needs all data", async () => {
  await inWorlds(async (world) => {
    const group = new ReplicationGroup(world);
    const { random } = group;
    for (const name of ["one", "two", "three", "four"]) await world.start(name);
    let master = group.servers[0];
    const othersOf = (one: SimulatedServer) =>
      group.servers.filter((each) => each !== one);
    for (const other of othersOf(master)) await group.follow(other, master);
    await group.assertAgreement(master);
    let expected = group.fullSyncs;
    for (let round = 0; round < 2 * ROUNDS; round++) {
      const replicas = othersOf(master);
      for (const { machine } of replicas) {
        world.network.setQuality(master.machine, machine, {
          latencyMs: random.integer(0, 1_000),
        });
      }
      await group.write(master, random.integer(1, 50));
      for (const { machine } of replicas) {
        world.network.separate(master.machine, machine);
      }
      if (random.chance(0.5)) await group.write(master, random.integer(1, 5));
      await world.run(random.integer(0, 5_000));
      const [promoted, ...others] = replicas.sort((one, other) =>
        group.offsetOf(other) - group.offsetOf(one)
      );
      await promoted.call("REPLICAOF", "NO", "ONE");
      const { endOffset } = promoted.server!.get(Replication).stream.previous!;
      await group.write(promoted, random.integer(0, 20));
      for (const other of others) await group.follow(other, promoted);
      await group.write(promoted, random.integer(0, 20));
      world.network.heal();
      await group.follow(master, promoted);
      if (group.offsetOf(master) > endOffset) expected++;
      master = promoted;
      await group.assertAgreement(master);
      assert.equal(group.fullSyncs, expected);
    }
  });
});
