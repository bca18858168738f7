/** A node's data were erased, or writes acknowledged, while another node's log had no base. */

import { strict as assert } from "node:assert";
import { BackupMachine } from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  startCluster,
  startNode,
  untilAgreed,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";

const COMMON = "repl-backlog-size 16kb\nrepl-diskless-sync-delay 0\n";
const LOGGED = `${COMMON}save ""\nappendonly yes\nappendfsync always\n`;
const SNAPSHOTS = `${COMMON}save 3600 1\nrepl-diskless-load flushdb\n`;
const LSM = `${COMMON}storage-engine lsm\nappendfsync no\n`;
/** A base of all keys takes 4 s. */
const SLOW = "rdb-key-save-delay 100000\n";
const KEYS = 40;
const SLOT_OF_B = 3300;

async function fill(node, tag) {
  for (let n = 0; n < KEYS; n++) {
    await node.call("SET", `{${tag}}${n}`, "x".repeat(5000));
  }
}

async function keysAfterPowerCut(node) {
  node.cutPower();
  await node.start();
  return node.server.keyspace.size(0);
}

/** Changes this node alone, whose disk then has nothing until a slow base is written. */
function turnLogOn({ server }) {
  const pairs = [["rdb-key-save-delay", "100000"], ["appendonly", "yes"]];
  assert.equal(server.config.set(pairs, { isLocalClient: true }), null);
}

for (const [name, settings] of Object.entries({ LOGGED, SNAPSHOTS, LSM })) {
  Deno.test(`replace ends when the new node's disk has the data: ${name}`, () =>
    simulate(async (world) => {
      const [old] = await startCluster(world, 1, settings);
      await fill(old, "b");
      const fresh = await startNode(world, "fresh", settings + SLOW);
      const [from, to] = [old, fresh].map(({ host }) => `${host}:6379`);
      const run = new BackupMachine(world)
        .startAdmin("replace", "--node", from, "--old", from, "--new", to);
      await world.until("the tool ends", () => run.exitCode !== undefined);
      assert.equal(run.exitCode, 0, run.output);
      assert.doesNotMatch(run.output, /Warning/);
      assert.equal(await keysAfterPowerCut(fresh), KEYS);
    }));
}

Deno.test("replace warns of a new node that writes nothing to disk", () =>
  simulate(async (world) => {
    const [old] = await startCluster(world, 1, LOGGED);
    const fresh = await startNode(world, "fresh", `${COMMON}save ""\n`);
    const [from, to] = [old, fresh].map(({ host }) => `${host}:6379`);
    const run = new BackupMachine(world)
      .startAdmin("replace", "--node", from, "--old", from, "--new", to);
    await world.until("the tool ends", () => run.exitCode !== undefined);
    assert.match(run.output, /Warning: .* neither the AOF nor save points/);
  }));

for (
  const [name, settings] of [
    ["snapshots", SNAPSHOTS],
    ["a new log", 'save ""\n'],
  ]
) {
  Deno.test(`a slot moves when the target's disk has it: ${name}`, () =>
    simulate(async (world) => {
      const [source, target] = await startCluster(world, 2, settings);
      await fill(source, "b");
      await fill(target, "a");
      if (settings !== SNAPSHOTS) turnLogOn(target);
      await target.call("CONFIG", "REWRITE");
      await target.call("CLUSTER", "MIGRATION", "IMPORT", SLOT_OF_B, SLOT_OF_B);
      await world.until(
        "the source is empty",
        () => source.server.keyspace.size(0) === 0,
      );
      assert.equal(await keysAfterPowerCut(target), 2 * KEYS);
    }));
}

Deno.test("a removed node keeps its data until the master's disk has them", () =>
  simulate(async (world) => {
    const [old] = await startCluster(world, 1, LOGGED);
    const [heir] = await addReplicas(world, old, 1, 'save ""\n');
    await fill(old, "b");
    await heir.call("CLUSTER", "FAILOVER");
    await untilLeads(world, heir);
    turnLogOn(heir);
    await heir.call("CONFIG", "REWRITE");
    await heir.call("CLUSTER", "FORGET", await nodeIdOf(old));
    await world.until(
      "the old node is empty",
      () => old.server.keyspace.size(0) === 0,
    );
    assert.equal(await keysAfterPowerCut(heir), KEYS);
  }));

for (const policy of ["always", "everysec"]) {
  Deno.test(`a cross-shard write waits for a participant's base under ${policy}`, () =>
    simulate(async (world) => {
      const nodes = await startCluster(
        world,
        2,
        `cluster-forward yes\nsave ""\nappendfsync ${policy}\n`,
      );
      const [slow, other] = nodes;
      await fill(slow, "b");
      turnLogOn(slow);
      await slow.call("CONFIG", "REWRITE");
      assert.equal(await other.call("MSET", "a", 1, "b", 1), "OK");
      await keysAfterPowerCut(slow);
      await untilAgreed(world, nodes);
      await world.run(5000);
      assert.deepEqual(await other.call("MGET", "a", "b"), ["1", "1"]);
    }));
}
