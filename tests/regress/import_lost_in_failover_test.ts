/** An acknowledged import, or its cancellation, was lost if the target's master failed at once. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilInSync,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";

const IMPORT = ["CLUSTER", "MIGRATION", "IMPORT", 0, 4000];
const CANCEL = ["CLUSTER", "MIGRATION", "CANCEL", "ALL"];

/** Two shards. The key `b` is in the slots of the import. */
function test(name, body) {
  Deno.test(name, () =>
    simulate(async (world) => {
      const [source, target] = await startCluster(world, 2);
      const [heir] = await addReplicas(world, target, 1);
      await source.call("SET", "b", 1);
      await body(world, { source, target, heir });
    }));
}

const orderCount = (world) =>
  world.store.database.table.read("imports/").entries.size;

const untilServed = (world, node) =>
  world.until(
    "the slots have moved",
    () => node.call("GET", "b").then((value) => value === "1", () => false),
  );

/** Keeps an import from finishing under this master. */
const stall = (node) => node.call("CLIENT", "PAUSE", 600_000, "WRITE");

function delayStore(world, node) {
  world.network.separate(node.machine, world.store.machine);
  world.after(300, () => node.isAlive && world.network.heal());
}

test(
  "an import survives a master that dies right after its reply",
  async (world, { source, target, heir }) => {
    delayStore(world, target);
    world.network.separate(target.machine, source.machine);
    await target.call(...IMPORT);
    target.kill();
    await untilServed(world, heir);
  },
);

test(
  "a cancellation survives a master that dies right after its reply",
  async (world, { source, target, heir }) => {
    await stall(target);
    await target.call(...IMPORT);
    await world.run(500);
    delayStore(world, target);
    assert.equal(await target.call(...CANCEL), 1);
    target.kill();
    await untilLeads(world, heir);
    await world.run(5_000);
    assert.equal(await source.call("GET", "b"), "1");
  },
);

test(
  "a deposed master neither acknowledges an import nor stores it later",
  async (world, { source, target, heir }) => {
    for (const { machine } of [source, heir, world.store]) {
      world.network.separate(target.machine, machine);
    }
    await assert.rejects(target.call(...IMPORT), /did not confirm|closed/);
    await untilLeads(world, heir);
    world.network.heal();
    await untilInSync(world, heir, 2);
    await world.run(5_000);
    assert.equal(orderCount(world), 0);
    assert.equal(await source.call("GET", "b"), "1");
  },
);

test(
  "an import is written back to a store that has lost it",
  async (world, { source, target, heir }) => {
    world.network.separate(target.machine, source.machine);
    await target.call(...IMPORT);
    await world.run(500);
    world.store.lose();
    await world.run(5_000);
    target.kill();
    await untilServed(world, heir);
  },
);

test(
  "a cancelled import does not return with a restored store",
  async (world, { source, target }) => {
    await stall(target);
    await target.call(...IMPORT);
    await world.run(500);
    const restore = world.store.snapshot();
    assert.equal(await target.call(...CANCEL), 1);
    await target.call("CLIENT", "UNPAUSE");
    await world.run(500);
    restore();
    await world.run(10_000);
    assert.equal(orderCount(world), 0);
    assert.equal(await source.call("GET", "b"), "1");
  },
);

test(
  "without the store, neither an import nor its cancellation is acknowledged",
  async (world, { target }) => {
    world.network.separate(target.machine, world.store.machine);
    for (const command of [IMPORT, CANCEL]) {
      await assert.rejects(target.call(...command), /did not confirm/);
    }
    const client = await target.connect();
    await client.call("MULTI");
    await client.call(...IMPORT);
    await assert.rejects(client.call("EXEC"), /closed/);
    world.network.heal();
    await untilServed(world, target);
    await world.until("no order is left", () => orderCount(world) === 0);
  },
);

test(
  "a cancellation whose source is down ends with an error",
  async (_, { source, target }) => {
    source.kill();
    await target.call(...IMPORT);
    await assert.rejects(target.call(...CANCEL), /not confirmed in time/);
  },
);

test(
  "an import inside a transaction is carried out",
  async (world, { target }) => {
    const client = await target.connect();
    await client.call("MULTI");
    await client.call(...IMPORT);
    assert.match(String(await client.call("EXEC")), /^[0-9a-f]{40}$/);
    await untilServed(world, target);
  },
);

test(
  "a restarted master that has been replaced drops the import that it was given",
  async (world, { target, heir }) => {
    await world.run(2_000);
    target.kill();
    await untilLeads(world, heir);
    for (const { machine } of [heir, world.store]) {
      world.network.separate(target.machine, machine);
    }
    await target.start();
    await assert.rejects(target.call(...IMPORT), /did not confirm/);
    world.network.heal();
    await untilInSync(world, heir, 2);
    const status = await target.call("CLUSTER", "MIGRATION", "STATUS", "ALL");
    assert.match(String(status), /failed.*no longer the master/);
  },
);
