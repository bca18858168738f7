/**
 * A process that was started from a copy of a node's directory took the node's place in
 * the store and on the cluster bus. When it ended, the real node stayed `fail`.
 */

import { strict as assert } from "node:assert";
import {
  simulate,
  SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { CONFIG_FILE } from "../_support/simulation/server.ts";
import {
  addReplicas,
  lineOf,
  nodeIdOf,
  roleOf,
  startCluster,
  untilAgreed,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";

const SETTINGS = "appendonly yes\nappendfsync always";
const REFUSAL =
  /Another process is running as node \w{40} at 10\.0\.0\.\d+:6379/;

/** Starts a shard, and copies one node's files to another machine before the last write. */
async function prepare(world: World, role: string, hasOwnAddress = true) {
  const [master] = await startCluster(world, 1, SETTINGS);
  const nodes = [master, ...await addReplicas(world, master, 2, SETTINGS)];
  await master.call("SET", "key", "old");
  await world.run(2000);
  const original = nodes[role === "master" ? 0 : 1];
  const id = await nodeIdOf(original);
  const copy = new SimulatedServer(world, "copy", "");
  world.servers.push(copy);
  copy.files = original.files.afterCrash((limit) => limit - 1);
  if (hasOwnAddress) {
    const text = new TextDecoder().decode(copy.files.readFile(CONFIG_FILE));
    copy.files.put(
      CONFIG_FILE,
      new TextEncoder().encode(`${text}\ncluster-announce-ip ${copy.host}\n`),
    );
  }
  await master.call("SET", "key", "new");

  async function expectOnly(survivor: SimulatedServer) {
    await world.run(11_000);
    assert.deepEqual(
      [original, copy].filter((one) => one.isAlive).map(({ name }) => name),
      [survivor.name],
    );
    const running = nodes.map((one) => one === original ? survivor : one);
    await untilAgreed(world, running);
    await untilInSync(world, nodes[2], 3);
    const line = await lineOf(nodes[2], id);
    assert.ok(line.includes(` ${survivor.host}:6379@`), line);
    assert.doesNotMatch(line, /fail|disconnected/);
    for (const node of running) {
      await node.call("READONLY");
      assert.equal(await node.call("GET", "key"), "new", node.name);
    }
  }
  return { original, copy, id, witness: nodes[2], expectOnly };
}

const revisionOf = (world: World) =>
  world.store.database.table.read("").revision;

for (const role of ["master", "replica"]) {
  Deno.test(`a copy of a running ${role} is refused and changes nothing, with or without the store`, () =>
    simulate(async (world) => {
      const { original, copy, witness, expectOnly } = await prepare(
        world,
        role,
      );
      const state = async () => [
        revisionOf(world),
        await witness.call("CLUSTER", "LINKS"),
      ];
      const before = await state();
      await assert.rejects(copy.start(), REFUSAL);
      copy.log.length = 0;
      world.network.separate(copy.machine, world.store.machine);
      await assert.rejects(copy.start(), REFUSAL);
      await expectOnly(original);
      assert.deepEqual(await state(), before);
    }));

  Deno.test(`a copy that cannot reach the ${role} is fenced through the store`, () =>
    simulate(async (world) => {
      const { original, copy, expectOnly } = await prepare(world, role);
      world.network.separate(copy.machine, original.machine);
      await copy.start().catch((error) => assert.match(error.message, REFUSAL));
      await expectOnly(original);
      assert.match(copy.log.join("\n"), REFUSAL);
    }));

  Deno.test(`a copy that reaches only the peers of the ${role} does not displace it`, () =>
    simulate(async (world) => {
      const { original, copy, witness, expectOnly } = await prepare(
        world,
        role,
      );
      const state = async () => [
        revisionOf(world),
        await roleOf(original),
        await witness.call("CLUSTER", "LINKS"),
      ];
      const before = await state();
      world.network.separate(copy.machine, original.machine);
      world.network.separate(copy.machine, world.store.machine);
      await copy.start();
      await world.run(8000);
      assert.deepEqual(await state(), before);
      world.network.heal();
      await expectOnly(original);
    }));

  for (
    const fate of ["has ended", "runs", "runs out of reach", "has its address"]
  ) {
    Deno.test(`one process continues when a paused ${role} finds a copy that ${fate}`, () =>
      simulate(async (world) => {
        const { original, copy, expectOnly } = await prepare(
          world,
          role,
          fate !== "has its address",
        );
        original.stop();
        await copy.start();
        await world.run(7000);
        if (fate === "has ended") copy.kill();
        if (fate === "runs out of reach") {
          world.network.separate(copy.machine, original.machine);
        }
        original.goOn();
        await expectOnly(fate.startsWith("runs") ? copy : original);
      }));
  }
}

Deno.test("a node that has moved neither waits for its old lease, nor yields to a restored one", () =>
  simulate(async (world) => {
    const { original, copy, id, witness, expectOnly } = await prepare(
      world,
      "replica",
    );
    const restore = world.store.snapshot();
    original.cutPower();
    const startMs = world.time.nowMs;
    await copy.start();
    await world.until(
      "the new address is known",
      async () => (await lineOf(witness, id)).includes(copy.host),
    );
    assert.ok(world.time.nowMs - startMs < 500);
    await expectOnly(copy);
    restore();
    await expectOnly(copy);
  }));

Deno.test("a paused master without replicas keeps its data and its slots after a copy has run", () =>
  simulate(async (world) => {
    const [original, witness] = await startCluster(world, 2, SETTINGS);
    await original.call("SET", "bar", "old");
    const copy = new SimulatedServer(world, "copy", "");
    copy.files = original.files.afterCrash((limit) => limit - 1);
    await original.call("SET", "bar", "new");
    original.stop();
    await copy.start();
    await world.run(7000);
    copy.kill();
    original.goOn();
    await world.run(11_000);
    await untilAgreed(world, [original, witness]);
    assert.equal(await original.call("GETSET", "bar", "newer"), "new");
  }));
