/** Nodes whose executing thread stalls keep their roles; dead and hung ones lose them. */

import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { addReplicas, startCluster, untilInSync } from "./_nodes.ts";

/** Runs a test with a master and its replicas, whose heartbeat threads are connected. */
function withShard(
  replicaCount: number,
  settings: string,
  test: (world: World, ...nodes: SimulatedServer[]) => Promise<void>,
): Promise<void> {
  return simulate(async (world) => {
    const [master] = await startCluster(world, 1, settings);
    const replicas = await addReplicas(world, master, replicaCount, settings);
    await world.run(200 + world.random.integer(0, 100));
    for (const node of world.servers) node.log.length = 0;
    await test(world, master, ...replicas);
  });
}

const leads = (node: SimulatedServer) => node.server!.cluster!.view.isMaster;

const inSyncCount = (node: SimulatedServer) =>
  node.server!.cluster!.view.myShard.inSync.length;

/** Milliseconds that pass until something is so. */
async function timeUntil(world: World, isSo: () => boolean): Promise<number> {
  const startMs = world.time.nowMs;
  assert(await world.time.runUntil(isSo, 60_000), `never: ${isSo}`);
  return world.time.nowMs - startMs;
}

function assertBetween(ms: number, leastMs: number, mostMs: number): void {
  assert(leastMs <= ms && ms < mostMs, `${ms} ms, not ${leastMs} to ${mostMs}`);
}

/** No election, no resynchronization and no change of the in-sync set within the test. */
async function assertUndisturbed(
  world: World,
  act: () => Promise<void>,
): Promise<void> {
  const records = () => [...world.store.database.table.read("shard/").entries];
  const before = records();
  assert.notDeepEqual(before, []);
  await act();
  await world.run(1000);
  assert.deepEqual(records(), before);
  const lines = world.servers.flatMap(({ log }) => log);
  assert.deepEqual(
    lines.filter((line) =>
      /sync|link|(?<!Rejected a )cluster bus connection/i.test(line)
    ),
    [],
  );
}

async function stall(
  world: World,
  node: SimulatedServer,
  durationMs: number,
): Promise<void> {
  node.stall();
  await world.run(durationMs);
  node.goOn();
}

Deno.test("a busy master keeps its role and its replicas, and answers afterwards", () =>
  withShard(2, "", async (world, master, replica) => {
    const client = await master.connect();
    await assertUndisturbed(world, async () => {
      for (const [index, ms] of [150, 300, 600, 5000, 14_000].entries()) {
        client.post("INCR", "a");
        await stall(world, master, ms);
        assert.equal(await client.reply(), index + 1);
      }
    });
    const notices = replica.log.filter((line) => /has been busy/.test(line));
    assert.equal(notices.length, 3, "one for each stall that would depose it");
  }));

Deno.test("a busy replica stays in sync, and replies wait for it", () =>
  withShard(1, "", async (world, master, replica) => {
    await assertUndisturbed(world, async () => {
      replica.stall();
      world.after(5000, () => replica.goOn());
      const startMs = world.time.nowMs;
      assert.equal(await master.call("SET", "a", 1), "OK");
      assertBetween(world.time.nowMs - startMs, 5000, 5100);
    });
    assert.equal(await replica.digest(), await master.digest());
  }));

Deno.test("a busy replica that cluster-min-in-sync requires is waited for, up to its limit", () =>
  withShard(1, "cluster-min-in-sync 2", async (world, master, replica) => {
    const client = await master.connect();
    await assertUndisturbed(world, async () => {
      client.post("SET", "a", 1);
      await stall(world, replica, 14_000);
      assert.equal(await client.reply(), "OK");
    });
    replica.stall();
    const isDown = () => master.log.some((line) => /CLUSTERDOWN/.test(line));
    assertBetween(await timeUntil(world, isDown), 15_000, 17_000);
    replica.goOn();
  }));

Deno.test("stalls of any length, on all nodes at once, disturb nothing", () =>
  withShard(2, "", (world) =>
    assertUndisturbed(world, async () => {
      await Promise.all(world.servers.map(async (node) => {
        const random = world.random.fork();
        for (
          const endMs = world.time.nowMs + 30_000;
          world.time.nowMs < endMs;
        ) {
          const longestMs = random.pick([100, 200, 600, 2000]);
          await stall(world, node, random.integer(1, longestMs));
          await world.run(random.pick([1, 5, 100]));
        }
      }));
    })));

Deno.test("nodes that were all frozen do not suspect each other on waking", () =>
  withShard(1, "", (world) =>
    assertUndisturbed(world, async () => {
      for (const ms of [180, 260, 450, 600, 3000, 180, 260, 450, 600, 3000]) {
        for (const node of world.servers) node.stop();
        await world.run(ms);
        for (const node of world.random.shuffle(world.servers)) {
          node.goOn();
          await world.run(80);
        }
        await world.run(world.random.integer(100, 200));
      }
    })));

Deno.test("a hung master is replaced after cluster-busy-timeout, and answers nothing stale", () =>
  withShard(1, "", async (world, master, replica) => {
    await master.call("CONFIG", "SET", "cluster-busy-timeout", 3000);
    await master.call("SET", "a", "old");
    const client = await master.connect();
    master.stall();
    client.post("GET", "a");
    assertBetween(await timeUntil(world, () => leads(replica)), 3000, 3800);
    assert.equal(await replica.call("SET", "a", "new"), "OK");
    master.goOn();
    await assert.rejects(client.reply(), /closed|MOVED/i);
    await untilInSync(world, replica, 2);
  }));

Deno.test("with a cluster-busy-timeout of -1, a hung master is replaced after cluster-node-timeout", () =>
  withShard(1, "cluster-busy-timeout -1", async (world, master, replica) => {
    await master.call("CONFIG", "SET", "cluster-node-timeout", 2000);
    await world.run(10);
    master.stall();
    assertBetween(await timeUntil(world, () => leads(replica)), 2000, 2800);
  }));

for (const [limitMs, leastMs] of [[3000, 3000], [0, 100]]) {
  Deno.test(`a hung replica is removed after a cluster-busy-timeout of ${limitMs}`, () =>
    withShard(1, "", async (world, master, replica) => {
      await replica.call("CONFIG", "SET", "cluster-busy-timeout", limitMs);
      await world.run(10);
      replica.stall();
      const ms = await timeUntil(world, () => inSyncCount(master) === 1);
      assertBetween(ms, leastMs, leastMs + 500);
      assert.equal(await master.call("SET", "a", 1), "OK");
    }));
}

type Fault = (world: World, node: SimulatedServer) => void;

const FAULTS: Readonly<Record<string, Fault>> = {
  "is killed": (_, node) => node.kill(),
  "loses its power": (_, node) => node.cutPower(),
  "is stopped": (_, node) => node.stop(),
  "is cut off": ({ network, servers }, node) => {
    for (const { machine } of servers) network.separate(node.machine, machine);
  },
};

for (const [what, strike] of Object.entries(FAULTS)) {
  Deno.test(`a master that ${what} while it is busy is replaced within a second`, () =>
    withShard(1, "", async (world, master, replica) => {
      master.stall();
      await world.run(2000);
      assert(!leads(replica));
      strike(world, master);
      assertBetween(await timeUntil(world, () => leads(replica)), 0, 600);
    }));
}

Deno.test("a busy process does not vouch for the dead master that its node was", () =>
  withShard(1, "", async (world, master, replica) => {
    await master.call("CONFIG", "SET", "cluster-failover-timeout", 2000);
    await world.run(1000);
    master.kill();
    await master.start();
    await world.run(700);
    master.stall();
    assertBetween(await timeUntil(world, () => leads(replica)), 0, 2000);
    assert(
      replica.log.every((line) =>
        !/Rejected a cluster bus connection/.test(line)
      ),
    );
  }));

Deno.test("a replica that is often busy replaces a master without power", () =>
  withShard(1, "", async (world, master, replica) => {
    master.cutPower();
    for (let count = 0; count < 40 && !leads(replica); count++) {
      await stall(world, replica, 300);
      await world.run(5);
    }
    assert(leads(replica));
  }));

Deno.test("a replica's own stall does not delay the replacement of a killed master", () =>
  withShard(1, "", async (world, master, replica) => {
    master.kill();
    await stall(world, replica, 600);
    assertBetween(await timeUntil(world, () => leads(replica)), 0, 100);
  }));

Deno.test("a failover does not wait for another replica that is busy", () =>
  withShard(
    2,
    "cluster-min-in-sync 1",
    async (world, master, replica, busy) => {
      busy.stall();
      master.kill();
      const startMs = world.time.nowMs;
      await timeUntil(world, () => leads(replica));
      assert.equal(await replica.call("SET", "a", 1), "OK");
      assertBetween(world.time.nowMs - startMs, 0, 1000);
    },
  ));

Deno.test("a shard does not wait for the final save of a replica that shuts down", () =>
  withShard(1, "", async (world, master, replica) => {
    // The save stalls the thread, and fails: a process that ended could not stall here.
    replica.files.hook = () => {
      replica.stall();
      throw new FileError("ENOSPC", "dump.rdb");
    };
    (await replica.connect()).post("SHUTDOWN", "SAVE");
    assertBetween(
      await timeUntil(world, () => inSyncCount(master) === 1),
      0,
      500,
    );
    replica.files.hook = () => {};
    replica.goOn();
    await untilInSync(world, master, 2);
    for (const node of world.servers) node.log.length = 0;
    await assertUndisturbed(world, () => stall(world, replica, 2000));
  }));

Deno.test("CLUSTER FAILOVER FORCE does not wait for a busy master", () =>
  withShard(1, "", async (world, master, replica) => {
    master.stall();
    await world.run(1000);
    assert.equal(await replica.call("CLUSTER", "FAILOVER", "FORCE"), "OK");
    assertBetween(await timeUntil(world, () => leads(replica)), 0, 1200);
  }));

Deno.test("a replica that has restarted waits for its busy master, too", () =>
  withShard(1, "", async (world, master, replica) => {
    replica.kill();
    await world.run(5000);
    await replica.start();
    await untilInSync(world, master, 2);
    await world.run(100);
    for (const node of world.servers) node.log.length = 0;
    await assertUndisturbed(world, () => stall(world, master, 2000));
  }));

Deno.test("elections back off while replaced masters turn out to be alive, but not after a kill", () =>
  withShard(1, "", async (world, ...nodes) => {
    const failOver = async (strike: Fault) => {
      const [master, replica] = leads(nodes[0]) ? nodes : nodes.toReversed();
      strike(world, master);
      const ms = await timeUntil(world, () => leads(replica));
      await world.run(500);
      if (master.isAlive) master.goOn();
      else await master.start();
      await untilInSync(world, replica, 2);
      await world.run(200);
      return Math.round(ms / 500) * 500;
    };
    const pausesMs: number[] = [];
    while (pausesMs.length < 9) {
      pausesMs.push(await failOver(FAULTS["is stopped"]));
    }
    assert.deepEqual(
      pausesMs,
      [500, 500, 1000, 1000, 2000, 2000, 4000, 4000, 4000],
    );
    assert.match(nodes[1].log.join("\n"), /Delaying the election by 3500 ms/);
    assert.equal(await failOver(FAULTS["is killed"]), 500);
    await world.run(120_000);
    assert.equal(await failOver(FAULTS["is stopped"]), 500);
  }));

/** Lets nodes run for moments only, as an overloaded machine does. */
async function overload(
  world: World,
  ...nodes: SimulatedServer[]
): Promise<void> {
  for (let count = 0; count < 10; count++) {
    for (const node of nodes) node.stop();
    await world.run(400);
    for (const node of nodes) node.goOn();
    await world.run(100);
  }
}

for (const [index, role] of ["master", "replica"].entries()) {
  Deno.test(`on an overloaded machine, a ${role} that gets no CPU for over a second keeps its place`, () =>
    withShard(1, "", (world, ...nodes) =>
      assertUndisturbed(world, async () => {
        await overload(world, ...nodes);
        nodes[index].stop();
        await world.run(1500);
        nodes[index].goOn();
      })));
}

for (const [calmMs, mostMs] of [[0, 4200], [10_000, 600]]) {
  Deno.test(`${calmMs} ms after an overload, a master without power is replaced within ${mostMs} ms`, () =>
    withShard(1, "", async (world, master, replica) => {
      await overload(world, master, replica);
      await world.run(calmMs);
      master.cutPower();
      assertBetween(await timeUntil(world, () => leads(replica)), 0, mostMs);
    }));
}

Deno.test("a replica that gets little CPU replaces a hung master soon after its limit", () =>
  withShard(1, "cluster-busy-timeout 3000", async (world, master, replica) => {
    const startMs = world.time.nowMs;
    master.stall();
    for (let count = 0; count < 100 && !leads(replica); count++) {
      await stall(world, replica, 150);
      await world.run(5);
    }
    assertBetween(world.time.nowMs - startMs, 3000, 4200);
  }));
