/** Slots move, nodes die in the midst of it, and the store forgets the move. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  importUntilFirstKey,
  nodeIdOf,
  roleOf,
  startCluster,
  untilAgreed,
  untilInSync,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";

const DURABLE =
  "appendonly yes\nappendfsync always\ncluster-require-full-coverage no\ncluster-allow-replica-migration no\n";
/** The slot of `b`, which the first of two or three masters has. */
const SLOT = 3300;

const LOSSES = {
  "wiped": (world) => () => world.store.lose(),
  "rolled back": (world) => world.store.snapshot(),
};

async function start(world, masters = 2) {
  const nodes = await startCluster(world, masters, DURABLE);
  await nodes[0].call("SET", "b", "old");
  await world.run(2_000);
  return nodes;
}

const ownsSlot = ({ server }) =>
  server.cluster.view.ownerOf(SLOT) === server.cluster.view.myShard;

/** The reply or the error; undefined if neither comes. */
async function attempt(world, node, ...words) {
  const client = await node.connect();
  let reply;
  client.call(...words).then(
    (value) => reply = value,
    (error) => reply ??= error.message,
  );
  await world.time.runUntil(() => reply !== undefined, 3_000);
  const result = reply;
  client.close();
  return result;
}

async function moveAtomically(world, target) {
  await target.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
  await world.time.runUntil(() => ownsSlot(target), 5_000);
}

async function moveKeyByKey(source, target, isCompleted) {
  const [from, to] = [await nodeIdOf(source), await nodeIdOf(target)];
  await target.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", from);
  await source.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", to);
  await source.call("MIGRATE", target.host, 6379, "b", 0, 1000);
  if (isCompleted) await target.call("CLUSTER", "SETSLOT", SLOT, "NODE", to);
}

for (const [how, prepare] of Object.entries(LOSSES)) {
  Deno.test(`a source that dies at the handoff does not serve the slot again (store ${how})`, async () => {
    await simulate(async (world) => {
      const [source, target] = await start(world);
      const lose = prepare(world);
      await moveAtomically(world, target);
      source.cutPower();
      await target.call("SET", "b", "new");
      target.cutPower();
      lose();
      await source.start();
      await world.run(3_000);
      assert.match(await attempt(world, source, "GET", "b"), /^MOVED/);
      await target.start();
      await untilAgreed(world, [source, target]);
      assert.equal(await target.call("GET", "b"), "new");
    });
  });

  Deno.test(`the source's replica does not serve a slot that it never saw leave (store ${how})`, async () => {
    await simulate(async (world) => {
      const [source, target] = await start(world);
      const [replica] = await addReplicas(world, source, 1, DURABLE);
      await world.run(2_000);
      const lose = prepare(world);
      world.network.separate(replica.machine, world.store.machine);
      await moveAtomically(world, target);
      for (const node of [source, replica]) node.cutPower();
      await target.call("SET", "b", "new");
      target.cutPower();
      lose();
      world.network.heal();
      await replica.start();
      await source.start();
      await world.run(7_000);
      await untilInSync(world, source, 2);
      if (await roleOf(replica) !== "master") {
        await replica.call("CLUSTER", "FAILOVER");
      }
      await untilLeads(world, replica);
      await world.run(1_000);
      assert.match(await attempt(world, replica, "GET", "b"), /^MOVED/);
      await target.start();
      await untilAgreed(world, [source, replica, target]);
      assert.equal(await target.call("GET", "b"), "new");
    });
  });

  Deno.test(`a move outlives more changes that others make to an older document (store ${how})`, async () => {
    await simulate(async (world) => {
      const [source, target, third] = await start(world, 3);
      const lose = prepare(world);
      third.kill();
      await moveAtomically(world, target);
      await target.call("SET", "b", "new");
      await world.run(3_000);
      for (const node of [source, target]) node.kill();
      lose();
      await third.start();
      await world.run(1_000);
      for (let round = 0; round < 5; round++) {
        await third.call("CLUSTER", "DELSLOTS", 16_000);
        await third.call("CLUSTER", "ADDSLOTS", 16_000);
      }
      await third.call("CLUSTER", "DELSLOTS", 16_001);
      for (const node of [target, source]) await node.start();
      await world.run(5_000);
      await untilAgreed(world, [source, target, third]);
      assert.equal(await target.call("GET", "b"), "new");
      assert.equal(third.server.cluster.view.ownerOf(16_001), undefined);
    });
  });

  for (const isCompleted of [false, true]) {
    const step = isCompleted ? "completed" : "begun";
    Deno.test(`a source remembers a move key by key that was ${step} (store ${how})`, async () => {
      await simulate(async (world) => {
        const [source, target] = await start(world);
        const lose = prepare(world);
        await moveKeyByKey(source, target, isCompleted);
        await world.run(50);
        for (const node of [source, target]) node.cutPower();
        lose();
        await source.start();
        await world.run(3_000);
        assert.match(await attempt(world, source, "SET", "b", "x"), /^ASK/);
        await target.start();
        await untilAgreed(world, [source, target]);
        await world.run(5_000);
        const client = await target.connect();
        await client.call("ASKING");
        assert.equal(await client.call("GET", "b"), "old");
      });
    });
  }
}

Deno.test("a target keeps its copy if the store is restored to the midst of the move", async () => {
  await simulate(async (world) => {
    const [source, target] = await start(world);
    await importUntilFirstKey(world, target, SLOT);
    assert(!ownsSlot(target));
    const restore = world.store.snapshot();
    await world.time.runUntil(() => ownsSlot(target), 5_000);
    await target.call("SET", "b", "new");
    target.cutPower();
    await world.run(3_000);
    source.kill();
    restore();
    await target.start();
    await world.run(10_000);
    await source.start();
    await world.until("the target has the slot", () => ownsSlot(target));
    assert.equal(await target.call("GET", "b"), "new");
  });
});

Deno.test("the next master of a source completes a move that only the journal has", async () => {
  await simulate(async (world) => {
    const [source, target] = await start(world);
    const [replica] = await addReplicas(world, source, 1, DURABLE);
    const isJournaled = () =>
      [...world.store.database.table.read("").entries.values()]
        .some(({ value }) => /"journal".*"slots\W+3300/.test(value));
    await source.call(
      ...["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT],
      ...["NODE", await nodeIdOf(target)],
    );
    await world.time.runUntil(isJournaled, 5_000);
    source.kill();
    await world.run(100);
    assert(isJournaled() && !ownsSlot(target));
    await world.until("the target has the slot", () => ownsSlot(target));
    assert.equal(await target.call("GET", "b"), "old");
    await world.until(
      "the source's keys are gone",
      () => replica.server.keyspace.size(0) === 0,
    );
  });
});

Deno.test("a slot that was assigned to another master stays that master's", async () => {
  await simulate(async (world) => {
    const [source, target] = await start(world);
    await source.call("DEL", "b");
    const restore = world.store.snapshot();
    await source.call(
      "CLUSTER",
      "SETSLOT",
      SLOT,
      "NODE",
      await nodeIdOf(target),
    );
    source.cutPower();
    await world.time.runUntil(() => ownsSlot(target), 5_000);
    await target.call("SET", "b", "new");
    target.cutPower();
    restore();
    await source.start();
    await world.run(3_000);
    assert.match(await attempt(world, source, "GET", "b"), /^MOVED/);
  });
});

Deno.test("a move to a master that has just joined survives a store that has never heard of it", async () => {
  await simulate(async (world) => {
    const [source, other] = await start(world);
    const restore = world.store.snapshot();
    other.kill();
    const target = await world.start(
      "joiner",
      `cluster-enabled yes\n${DURABLE}`,
    );
    await target.call("CLUSTER", "MEET", source.host, 6379);
    await moveAtomically(world, target);
    await target.call("SET", "b", "new");
    for (const node of [source, target]) node.cutPower();
    restore();
    await other.start();
    await world.run(1_000);
    for (let round = 0; round < 5; round++) {
      await other.call("CLUSTER", "DELSLOTS", 16_000);
      await other.call("CLUSTER", "ADDSLOTS", 16_000);
    }
    await source.start();
    await world.run(3_000);
    await target.start();
    await untilAgreed(world, [source, other, target]);
    assert.equal(await target.call("GET", "b"), "new");
  });
});

for (const [how, prepare] of Object.entries(LOSSES)) {
  for (const isHandedOff of [true, false]) {
    const who = isHandedOff ? "source" : "target";
    Deno.test(`a ${who} deletes what a move has left, and opens no slot for it (store ${how})`, async () => {
      await simulate(async (world) => {
        const [source, target] = await start(world);
        const lose = prepare(world);
        const [owner, other] = isHandedOff
          ? [target, source]
          : [source, target];
        await source.call(
          ...["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT],
          ...["NODE", await nodeIdOf(target)],
        );
        const hasCopy = () => target.server.keyspace.size(0) > 0;
        await world.time.runUntil(
          isHandedOff ? () => !ownsSlot(source) : hasCopy,
          5_000,
        );
        source.kill();
        await world.run(20);
        if (!isHandedOff) target.kill();
        lose();
        await world.run(1_000);
        await other.start();
        await world.run(3_000);
        if (!owner.isAlive) await owner.start();
        await world.until(
          "the keys are gone",
          () => other.server.keyspace.size(0) === 0,
        );
        assert.equal(other.server.cluster.view.myShard.importing.size, 0);
        assert.equal(await owner.call("GET", "b"), "old");
      });
    });
  }
}

Deno.test("a master that has given its last slot away stays one while it imports others", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2, "");
    await source.call("SET", "b", "old");
    await target.call("CLUSTER", "MIGRATION", "IMPORT", 0, 8191);
    await world.time.runUntil(() => !ownsSlot(source), 5_000);
    await source.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    world.network.separate(source.machine, target.machine);
    await world.run(3_000);
    world.network.heal();
    await world.until("the slot is back", () => ownsSlot(source));
    assert(source.server.cluster.view.isMaster);
    assert.equal(await source.call("GET", "b"), "old");
  });
});
