/** CLUSTER INFO while slots migrate and nodes fail, and Valkey's words for a node. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import { addReplicas, nodeIdOf, startCluster } from "./_nodes.ts";

/** Of `{b}`, which the first of two nodes has. */
const SLOT = 3300;
const KEYS = 500;

/** The numbers of CLUSTER INFO whose names begin with a prefix, by the rest. */
async function figuresOf(
  node: SimulatedServer,
  prefix: string,
): Promise<Record<string, number>> {
  const text = String(await node.call("CLUSTER", "INFO"));
  const fields = text.matchAll(new RegExp(`^${prefix}(\\w+):(\\d+)`, "gm"));
  return Object.fromEntries(
    [...fields].map(([, name, n]) => [name, Number(n)]),
  );
}

const migrationOf = (node: SimulatedServer) =>
  figuresOf(node, "cluster_slot_migration_");

const IDLE = {
  active_tasks: 0,
  active_trim_running: 0,
  active_trim_current_job_keys: 0,
  active_trim_current_job_trimmed: 0,
  stats_active_trim_started: 0,
  stats_active_trim_completed: 0,
  stats_active_trim_cancelled: 0,
};

Deno.test("a poller of CLUSTER INFO sees a slot migration from its start to the last deleted key", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2);
    const pairs = Array.from({ length: KEYS }, (_, i) => [`{b}${i}`, i]);
    await source.call("MSET", ...pairs.flat());
    assert.deepEqual(await migrationOf(target), IDLE);
    world.network.setQuality(source.machine, target.machine, {
      bytesPerMs: 20,
    });
    await target.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    assert.deepEqual(await migrationOf(target), { ...IDLE, active_tasks: 1 });
    await world.until(
      "the source has the task",
      async () => (await migrationOf(source)).active_tasks === 1,
    );
    await world.until("both are idle", async () => {
      const both = [await migrationOf(source), await migrationOf(target)];
      return both.every((one) =>
        one.active_tasks + one.active_trim_running === 0
      );
    });
    assert.equal(await source.call("DBSIZE"), 0);
    assert.equal(await target.call("DBSIZE"), KEYS);
    await world.run(5000);
    assert.deepEqual(await migrationOf(target), IDLE);
    assert.deepEqual(await migrationOf(source), {
      ...IDLE,
      stats_active_trim_started: 1,
      stats_active_trim_completed: 1,
    });
  });
});

Deno.test("a migration that is cancelled is not active", async () => {
  await simulate(async (world) => {
    const [source, target] = await startCluster(world, 2);
    await source.call("SET", "{b}", world.random.bytes(100_000));
    world.network.setQuality(source.machine, target.machine, {
      bytesPerMs: 20,
    });
    await target.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    assert.equal(await target.call("CLUSTER", "MIGRATION", "CANCEL", "ALL"), 1);
    assert.equal((await migrationOf(target)).active_tasks, 0);
    assert.equal((await migrationOf(source)).active_tasks, 0);
  });
});

Deno.test("CLUSTER INFO counts failed nodes, and the masters among them", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, first, 1);
    const failures = async () => {
      const all = await figuresOf(first, "cluster_");
      return [
        all.nodes_pfail,
        all.nodes_fail,
        all.voting_nodes_pfail,
        all.voting_nodes_fail,
      ].join();
    };
    assert.equal(await failures(), "0,0,0,0");
    second.kill();
    replica.kill();
    for (const expected of ["2,0,1,0", "0,2,0,1"]) {
      await world.until(expected, async () => await failures() === expected);
    }
  });
});

Deno.test("CLUSTER SLOT-STATS has the metrics that are turned on", async () => {
  await simulate(async (world) => {
    const setting = "cluster-slot-stats-enabled";
    const [node] = await startCluster(world, 1, `${setting} "cpu net"`);
    const stats = (...args: (string | number)[]) =>
      node.call("CLUSTER", "SLOT-STATS", ...args);
    const names = async () => {
      const [[, row]] = await stats("SLOTSRANGE", 0, 0) as unknown[][][];
      return row.filter((_, index) => index % 2 === 0).join(" ");
    };
    assert.equal(
      await names(),
      "key-count cpu-usec network-bytes-in network-bytes-out",
    );
    await assert.rejects(stats("ORDERBY", "memory-bytes"), /Unrecognized/);
    await node.call("CONFIG", "SET", setting, "mem");
    assert.equal(await names(), "key-count memory-bytes");
  });
});

Deno.test("CLUSTER SETSLOT takes Valkey's TIMEOUT", async () => {
  await simulate(async (world) => {
    const [node, other] = await startCluster(world, 2);
    const setSlot = (...args: (string | number)[]) =>
      node.call("CLUSTER", "SETSLOT", SLOT, ...args);
    const id = await nodeIdOf(other);
    const isOpen = async () =>
      String(await node.call("CLUSTER", "NODES")).includes(`[${SLOT}->-${id}]`);
    await setSlot("MIGRATING", id, "TIMEOUT", 100);
    assert(await isOpen());
    await assert.rejects(setSlot("STABLE", "TIMEOUT", -1), /is negative/);
    await assert.rejects(setSlot("STABLE", "TIMEOUT", "x"), /not an integer/);
    await assert.rejects(setSlot("STABLE", "TIMEOUT"), /Invalid CLUSTER/);
    await setSlot("STABLE", "TIMEOUT", 0);
    assert(!await isOpen());
  });
});

Deno.test("SHUTDOWN SAFE leaves no slots without a master, unless it is forced", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const end = async (node: SimulatedServer, ...words: string[]) => {
      (await node.connect()).post("SHUTDOWN", ...words);
      await world.until("it has ended", () => !node.isAlive);
    };
    await assert.rejects(first.call("SHUTDOWN", "SAFE"), /Errors trying/);
    assert.equal(await first.call("SET", "{b}", 1), "OK");
    const [replica] = await addReplicas(world, first, 1);
    await end(first, "SAFE", "FAILOVER");
    await world.until(
      "the replica leads",
      async () => await replica.info("role") === "master",
    );
    await end(second, "SAFE", "FORCE");

    const alone = await world.start("alone");
    await assert.rejects(alone.call("SHUTDOWN", "FAILOVER"), /only supported/);
    await assert.rejects(alone.call("SHUTDOWN", "ABORT", "SAFE"), /syntax/);
    await end(alone, "SAFE");
  });
});
