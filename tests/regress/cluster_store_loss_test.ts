/** Shards whose store is wiped, or restored from a snapshot. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  addReplicas,
  roleOf,
  shutDown,
  startCluster,
  untilAgreed,
  untilInSync,
  untilLeads,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";

const DURABLE = "appendonly yes\nappendfsync always\n";

/** Each is called while all is well, and returns the loss. */
const LOSSES: Record<string, (world: World) => () => void> = {
  "wiped": (world) => () => world.store.lose(),
  "rolled back": (world) => world.store.snapshot(),
};

async function startShard(world: World) {
  const [master] = await startCluster(world, 1, DURABLE);
  const [replica] = await addReplicas(world, master, 1, DURABLE);
  await master.call("SET", "a", "old");
  await world.run(2_000);
  return { master, replica };
}

async function failOver(world: World, to: SimulatedServer) {
  await to.call("CLUSTER", "FAILOVER");
  await untilLeads(world, to);
}

for (const [how, prepare] of Object.entries(LOSSES)) {
  for (const absence of ["shut down", "killed", "stopped"]) {
    Deno.test(`a stale replica that was ${absence} waits for its master (store ${how})`, async () => {
      await simulate(async (world) => {
        const { master, replica } = await startShard(world);
        const lose = prepare(world);
        if (absence === "shut down") await shutDown(world, replica);
        else if (absence === "killed") replica.kill();
        else replica.stop();
        await master.call("SET", "a", "new");
        await shutDown(world, master);
        await world.run(3_000);
        lose();
        if (absence === "stopped") replica.goOn();
        else await replica.start();
        await world.run(4_000);
        // Long before the master counts as failed.
        assert.match(
          await replica.call("CLUSTER", "INFO"),
          /cluster_state:fail/,
        );
        await world.run(56_000);
        assert.equal(await roleOf(replica), "slave");
        await untilLogged(world, replica, /CLUSTER FAILOVER TAKEOVER/);
        await master.start();
        await untilLeads(world, master);
        await untilInSync(world, master, 2);
        assert.equal(await master.call("GET", "a"), "new");
        assert.equal(await replica.digest(), await master.digest());
        assert.match(await replica.call("CLUSTER", "INFO"), /cluster_state:ok/);
      });
    });
  }

  for (const cut of ["master and store", "store, and later its master"]) {
    Deno.test(`a stale replica that was cut off from its ${cut} waits (store ${how})`, async () => {
      await simulate(async (world) => {
        const { master, replica } = await startShard(world);
        const lose = prepare(world);
        world.network.separate(replica.machine, world.store.machine);
        if (cut !== "master and store") await world.run(10_000);
        world.network.separate(replica.machine, master.machine);
        await master.call("SET", "a", "new");
        // Or the write would arrive when the partition ends.
        for (const one of world.network.connections(master.machine)) {
          one.break(0, 0);
        }
        master.kill();
        if (cut === "master and store") await world.run(10_000);
        lose();
        world.network.heal();
        await world.run(5_000);
        assert.equal(await roleOf(replica), "slave");
        await untilLogged(world, replica, /CLUSTER FAILOVER TAKEOVER/);
        await master.start();
        await untilLeads(world, master);
        assert.equal(await master.call("GET", "a"), "new");
      });
    });
  }

  Deno.test(`a replaced master that was cut off waits for its successor (store ${how})`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(world);
      const lose = prepare(world);
      for (const other of [replica, world.store]) {
        world.network.separate(master.machine, other.machine);
      }
      await untilLeads(world, replica);
      await replica.call("SET", "a", "new");
      replica.kill();
      await world.run(10_000);
      lose();
      world.network.heal();
      await world.run(5_000);
      await assert.rejects(master.call("GET", "a"), /CLUSTERDOWN/);
      await replica.start();
      await untilLeads(world, replica);
      await untilInSync(world, replica, 2);
      assert.equal(await replica.call("GET", "a"), "new");
    });
  });

  Deno.test(`TAKEOVER ends the wait, and holds when the others return (store ${how})`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(world);
      const lose = prepare(world);
      await shutDown(world, master);
      await replica.call("SET", "a", "given up");
      await shutDown(world, replica);
      lose();
      // The store, or its own memory, may have it as the master.
      await master.start();
      await untilLogged(world, master, /CLUSTER FAILOVER TAKEOVER/);
      assert.equal(await master.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
      await untilLeads(world, master);
      await master.call("SET", "a", "chosen");
      await replica.start();
      await untilInSync(world, master, 2);
      await world.run(2_000);
      assert.equal(await master.call("GET", "a"), "chosen");
      assert.equal(await replica.digest(), await master.digest());
    });
  });

  Deno.test(`a shard goes on, and can fail over and restart (store ${how} after a failover)`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(world);
      const lose = prepare(world);
      await failOver(world, replica);
      await replica.call("SET", "a", 1);
      lose();
      await world.run(1_000);
      assert.equal(await replica.call("INCR", "a"), 2);
      replica.kill();
      await untilLeads(world, master);
      assert.equal(await master.call("INCR", "a"), 3);
      await shutDown(world, master);
      await master.start();
      assert.equal(await master.call("INCR", "a"), 4);
    });
  });

  Deno.test(`a former master that returns does not depose the leader (store ${how})`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(world);
      const lose = prepare(world);
      master.kill();
      await untilLeads(world, replica);
      await replica.call("SET", "a", 1);
      world.network.separate(replica.machine, world.store.machine);
      lose();
      await master.start();
      await world.run(10_000);
      world.network.heal();
      await untilInSync(world, replica, 2);
      await untilAgreed(world, [master, replica]);
      assert.equal(await replica.call("INCR", "a"), 2);
      assert(
        !replica.log.some((line) =>
          line.includes("This node is no longer the master")
        ),
      );
    });
  });

  Deno.test(`slots move, and those that have moved stay (store ${how})`, async () => {
    await simulate(async (world) => {
      const nodes = await startCluster(world, 2);
      const [source, target] = nodes;
      const fetch = async (key: string) => {
        const slot = Number(await target.call("CLUSTER", "KEYSLOT", key));
        await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
        await world.until(
          `${key} has moved`,
          () => target.call("GET", key).then(() => true, () => false),
          10_000,
        );
      };
      const keys = ["b", "c", "f", "g"];
      for (const key of keys) await source.call("SET", key, key);
      const lose = prepare(world);
      for (const key of keys.slice(0, -1)) await fetch(key);
      lose();
      await fetch(keys.at(-1)!);
      await untilAgreed(world, nodes);
      for (const key of keys) assert.equal(await target.call("GET", key), key);
    });
  });
}

Deno.test("a master that loses its replica and its store at once goes on after TAKEOVER", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    // For all that the master can tell, the replica has been elected.
    world.network.separate(master.machine, world.store.machine);
    replica.kill();
    await world.run(1_000);
    world.store.lose();
    world.network.heal();
    await untilLogged(world, master, /CLUSTER FAILOVER TAKEOVER on this node/);
    assert.equal(await master.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
    assert.equal(await master.call("GET", "a"), "old");
  });
});

Deno.test("a replica takes over by itself when its master fails and the store is away for a few seconds", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    await world.run(15_000);
    world.network.separate(replica.machine, world.store.machine);
    master.kill();
    await world.run(5_000);
    world.network.heal();
    await untilLeads(world, replica);
  });
});

Deno.test("a shard fails over by itself after a long outage of the store that all its nodes have outlasted", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    for (const node of [master, replica]) {
      world.network.separate(node.machine, world.store.machine);
    }
    await world.run(15_000);
    await master.call("SET", "a", "new");
    world.network.heal();
    await world.run(5_000);
    master.kill();
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "a"), "new");
  });
});
