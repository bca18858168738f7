/** A node whose directory was rolled back was elected, and the others gave up their data for its. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import {
  parseChecked,
  withCheck,
} from "../../src/cluster/node/checked_json.ts";
import { Cluster } from "../../src/cluster/node/cluster.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  roleOf,
  shutDown,
  startCluster,
  untilLeads,
  untilLogged,
} from "../unit/cluster/node/_nodes.ts";
import { check } from "../unit/persistence/aof/_check.ts";
import { ENGINES, fill } from "../unit/replication/_pair.ts";
import { pipeline } from "../unit/types/suite/_simulated.ts";

const KEYS = 50;
const SHARD_FILE = "nodes.conf.shard";
/** Longer than a recovery waits for a node that is not known to have more. */
const PATIENCE_MS = 25_000;

const shardOf = ({ server }) => server.get(Cluster).node.shard;
const directoryOf = ({ files }) => files.afterCrash((limit) => limit - 1);

async function startShard(world, replicas, settings = ENGINES.memory) {
  const [master] = await startCluster(world, 1, settings);
  await master.call("SET", "first", 1);
  return [master, ...await addReplicas(world, master, replicas, settings)];
}

/** Waits until the nodes are the whole in-sync set, and each has so many keys besides the first. */
async function untilAllHave(world, nodes, count) {
  await world.run(3000);
  await world.until(
    "all are in sync",
    () =>
      nodes.map(shardOf).some(({ holdsLease, led }) =>
        holdsLease && led.record.inSync.length === nodes.length
      ),
  );
  for (const node of nodes) assert.equal(await node.call("DBSIZE"), count + 1);
}

async function copyWhileStopped(world, nodes, node) {
  await shutDown(world, node);
  const directory = directoryOf(node);
  await node.start();
  await untilAllHave(world, nodes, 0);
  return directory;
}

async function damageAndRepair(world, { files }) {
  const [path] = [...files.contents].find(([path, { length }]) =>
    path.endsWith(".incr.aof") && length > 6000
  );
  files.damage(path, (bytes) => void bytes.fill(0x21, 5000, 6000));
  await world.time.outside(() => check(files, path, "skip"));
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`an old copy of a stopped replica loses against two killed nodes (${engine})`, () =>
    simulate(async (world) => {
      const nodes = await startShard(world, 2, settings);
      const old = await copyWhileStopped(world, nodes, nodes[1]);
      await fill(world, nodes[0], "key", KEYS);
      for (const node of nodes) node.kill();
      nodes[1].files = old;
      for (const node of nodes) await node.start();
      await untilAllHave(world, nodes, KEYS);
    }));

  Deno.test(`a repaired replica is complete before it succeeds its master (${engine})`, () =>
    simulate(async (world) => {
      const [master, replica] = await startShard(world, 1, settings);
      await fill(world, master, "key", KEYS);
      replica.kill();
      await damageAndRepair(world, replica);
      await replica.start();
      await untilAllHave(world, [master, replica], KEYS);
      await shutDown(world, master);
      await untilAllHave(world, [replica], KEYS);
    }));
}

Deno.test("a mark of a clean stop that 0.5.0 has used twice loses against a node that is ahead", () =>
  simulate(async (world) => {
    const nodes = await startShard(world, 1);
    const notesIn = (files) =>
      parseChecked(fromBytes(files.readFile(SHARD_FILE)));
    const old = await copyWhileStopped(world, nodes, nodes[1]);
    await fill(world, nodes[0], "key", KEYS);
    for (const node of nodes) node.kill();
    const { copy } = notesIn(nodes[1].files);
    const text = JSON.stringify({ ...notesIn(old), copy, check: undefined });
    old.put(SHARD_FILE, toBytes(withCheck(text)));
    assert(notesIn(old).endOffset > 0);
    nodes[1].files = old;
    for (const node of nodes) await node.start();
    await untilAllHave(world, nodes, KEYS);
  }));

Deno.test("a master that was rolled back waits for the replica that stopped before it", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1);
    const old = directoryOf(master);
    await fill(world, master, "key", KEYS);
    await shutDown(world, replica);
    await untilAllHave(world, [master], KEYS);
    await shutDown(world, master);
    master.files = old;
    await master.start();
    await world.run(PATIENCE_MS);
    assert.match(shardOf(master).problem, /may lack acknowledged.*TAKEOVER/);
    await replica.start();
    await untilAllHave(world, [master, replica], KEYS);
  }));

Deno.test("pings that only a replica's files count neither stop a recovery nor a resync", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1, "save 3600 1");
    await master.call("SAVE");
    await world.run(PATIENCE_MS);
    await shutDown(world, replica);
    for (let count = 0; count < 2; count++) {
      await untilAllHave(world, [master], 0);
      master.kill();
      await master.start();
    }
    await untilAllHave(world, [master], 0);
    await replica.start();
    await untilAllHave(world, [master, replica], 0);
  }));

Deno.test("the best data win although their shard file is lost", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1);
    await shutDown(world, replica);
    await fill(world, master, "key", KEYS);
    master.kill();
    master.files.remove(SHARD_FILE);
    for (const node of [master, replica]) await node.start();
    await untilAllHave(world, [master, replica], KEYS);
  }));

/** The shard goes on from old directories, and then one node gets its right one back. */
async function returnTooLate(world) {
  const nodes = await startShard(world, 1);
  const old = nodes.map(directoryOf);
  await fill(world, nodes[0], "key", KEYS);
  await world.run(100);
  const right = nodes.map(directoryOf);
  for (const node of nodes) node.kill();
  for (const [index, node] of nodes.entries()) {
    node.files = old[index];
    await node.start();
  }
  await untilAllHave(world, nodes, 0);
  const index = nodes.findIndex((node) => !shardOf(node).isLeading);
  const [late, master] = [nodes[index], nodes[1 - index]];
  await master.call("SET", "later", 1);
  late.kill();
  late.files = right[index];
  for (let count = 0; count < 2; count++) {
    late.kill();
    await late.start();
    await world.run(3000);
    assert.match(
      shardOf(late).problem,
      /refuses a full sync.*RESYNC.*TAKEOVER/,
    );
    assert.equal(await late.call("DBSIZE"), KEYS + 1);
  }
  return [master, late];
}

Deno.test("a node keeps writes that its master lacks until it is told to resync", () =>
  simulate(async (world) => {
    const [master, late] = await returnTooLate(world);
    shardOf(late).resync();
    await untilAllHave(world, [master, late], 1);
    assert.equal(shardOf(late).problem, undefined);
  }));

Deno.test("a node that has kept writes can be made the master, as its log says", () =>
  simulate(async (world) => {
    const [master, late] = await returnTooLate(world);
    await shutDown(world, master);
    await world.run(1000);
    await late.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, late);
    await master.start();
    await untilAllHave(world, [master, late], KEYS);
  }));

Deno.test("a repaired master loses against an intact replica with the same writes", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1);
    await fill(world, master, "key", KEYS);
    await world.run(PATIENCE_MS);
    replica.kill();
    await untilAllHave(world, [master], KEYS);
    await shutDown(world, master);
    await damageAndRepair(world, master);
    for (const node of [master, replica]) await node.start();
    await untilAllHave(world, [master, replica], KEYS);
  }));

Deno.test("an operator chooses between a repaired copy and an older one", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1);
    await fill(world, master, "key", KEYS);
    await shutDown(world, replica);
    await master.call("SET", "later", 1);
    await shutDown(world, master);
    await damageAndRepair(world, master);
    for (const node of [master, replica]) await node.start();
    await world.run(PATIENCE_MS);
    assert.match(shardOf(replica).problem, /no copy is known to be complete/);
    assert.match(
      String(await replica.call("CLUSTER", "RESYNC").catch(String)),
      /no master/,
    );
    await master.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, master);
    const count = await master.call("DBSIZE") - 1;
    assert(count < KEYS);
    await untilAllHave(world, [master, replica], count);
  }));

Deno.test("a node loads all commands that a repair has kept of its last write", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1);
    const sets = Array.from(
      { length: 200 },
      (_, at) => ["SET", `key${at}`, "v".repeat(30)],
    );
    master.stall();
    world.after(20, () => master.goOn());
    await pipeline(master, sets);
    for (const node of [master, replica]) node.kill();
    const path = "appendonlydir/appendonly.aof.1.incr.aof";
    const log = () => fromBytes(master.files.readFile(path));
    master.files.truncate(
      path,
      log().indexOf("#AT", 6100),
    );
    await damageAndRepair(world, master);
    const kept = log().match(/SET/g).length;
    await master.start();
    assert.equal(master.server.keyspace.size(0), kept);
  }));

Deno.test("a replica that differs is not elected, also after a restart", () =>
  simulate(async (world) => {
    const [master, replica] = await startShard(world, 1);
    shardOf(replica).setInconsistent(true);
    await assert.rejects(
      replica.call("CLUSTER", "FAILOVER", "FORCE"),
      /damaged/,
    );
    await untilLogged(world, replica, /Failover aborted: damaged/);
    master.kill();
    await world.run(5000);
    assert.equal(await roleOf(replica), "slave");
    await shutDown(world, replica);
    await replica.start();
    assert(shardOf(replica).isInconsistent);
    await master.start();
    await untilAllHave(world, [master, replica], 0);
    assert.equal(await roleOf(master), "master");
  }));

Deno.test("a resync sets the data of a replica aside only if they differ", () =>
  simulate(async (world) => {
    const nodes = await startShard(
      world,
      1,
      `${ENGINES.memory}repl-diskless-sync-delay 0`,
    );
    for (const differs of [false, true]) {
      shardOf(nodes[1]).setInconsistent(differs);
      shardOf(nodes[1]).resync();
      await untilAllHave(world, nodes, 0);
      assert.equal(
        await nodes[1].info("aikv_rollback_copies"),
        differs ? "1" : "0",
      );
      assert(!shardOf(nodes[1]).isInconsistent);
    }
  }));

for (const load of ["disabled", "swapdb", "flush-before-load"]) {
  Deno.test(`a replica's data count again when its master is lost during a full sync (${load})`, () =>
    simulate(async (world) => {
      const settings =
        `${ENGINES.memory}repl-diskless-sync-delay 0\nrepl-diskless-load ${load}`;
      const [master, replica] = await startShard(world, 1, settings);
      await fill(world, master, "key", KEYS);
      await master.call("CONFIG", "SET", "rdb-key-save-delay", 100_000);
      shardOf(replica).resync();
      await world.run(1000);
      const identity = master.files.readFile("nodes.conf");
      master.cutPower();
      master.forget();
      master.files.put("nodes.conf", identity);
      await master.start();
      if (load === "flush-before-load") {
        await untilLogged(world, replica, /Restart this node to load them/);
        await assert.rejects(
          replica.call("CLUSTER", "FAILOVER", "TAKEOVER"),
          /unloaded/,
        );
        await untilLogged(world, replica, /Failover aborted: unloaded/);
        await shutDown(world, replica);
        await replica.start();
      }
      await untilAllHave(world, [master, replica], KEYS);
    }));
}

for (const keepsNotes of [true, false]) {
  Deno.test(`a snapshot from an epoch without writes is no rival of an equal one (${keepsNotes ? "with" : "without"} its shard file)`, () =>
    simulate(async (world) => {
      const nodes = await startShard(
        world,
        1,
        'save ""\nrepl-ping-replica-period 3600',
      );
      const [first, second] = nodes;
      await first.call("SAVE");
      await second.call("CLUSTER", "FAILOVER");
      await untilLeads(world, second);
      await untilAllHave(world, nodes, 0);
      await second.call("SAVE");
      for (let crash = 0; crash < 3; crash++) {
        for (const node of nodes) node.kill();
        if (!keepsNotes && crash > 0) second.files.remove(SHARD_FILE);
        for (const node of nodes) await node.start();
        await untilAllHave(world, nodes, 0);
      }
    }));
}
