/** The LSM engine deleted its data when a full sync began, whatever `repl-diskless-load` said. */

import { strict as assert } from "node:assert";
import { Storage } from "../../src/persistence/node/storage.ts";
import { Replication } from "../../src/replication/node/replication.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";
import {
  ENGINES,
  inSync,
  rewrite,
  startPair,
} from "../unit/replication/_pair.ts";

const LIBRARY =
  "#!lua name=old\nredis.register_function('old', function() return 7 end)";
const keysOf = ({ server }: SimulatedServer) =>
  server!.get(Storage).engine!.keys;

/** A replica with data of every kind, and another master with more than fits in its memory. */
async function prepare(world: World, mode: string) {
  const { master, replica } = await startPair(
    world,
    `${ENGINES.lsm}maxmemory 16mb\nlsm-paging-threshold 1kb\nrepl-diskless-load ${mode}`,
    "",
  );
  await master.call("FUNCTION", "LOAD", LIBRARY);
  await master.call("FT.CREATE", "index", "SCHEMA", "tag", "TAG");
  await master.call("HSET", "hash", "tag", "old");
  await master.call("RPUSH", "list", ...Array(300).fill("item".repeat(30)));
  await rewrite(world, replica);
  await master.call("SET", "only in the log", "1", "EX", "9999");
  await inSync(world, master, replica);
  const other = await world.start(
    "other",
    'save ""\nrepl-diskless-sync-delay 0',
  );
  await other.call("DEBUG", "POPULATE", "14000", "new", "900");
  await replica.call("CONFIG", "SET", "key-load-delay", "100");
  return { master, replica, other };
}

async function untilPartlyStored(world: World, replica: SimulatedServer) {
  const keys = keysOf(replica);
  await world.until("loading has begun", () => keys.isReplacing);
  const { epoch } = keys.store;
  await world.until("the store has new keys", () => keys.store.epoch > epoch);
  assert.ok(keys.isReplacing);
}

async function assertOld(
  world: World,
  master: SimulatedServer,
  replica: SimulatedServer,
) {
  await inSync(world, master, replica);
  await rewrite(world, replica);
  assert.equal(await master.info("sync_full"), "1");
  assert.equal(await replica.digest(), await master.digest());
  assert.deepEqual(
    await replica.call("FUNCTION", "LIST"),
    await master.call("FUNCTION", "LIST"),
  );
  assert.deepEqual(
    await replica.call("FT.SEARCH", "index", "@tag:{old}", "NOCONTENT"),
    [1, "hash"],
  );
}

for (const isDirected of [false, true]) {
  Deno.test(`a master that dies in a full sync leaves an LSM replica its data: ${isDirected ? "in place" : "swapdb"}`, () =>
    simulate(async (world) => {
      const { master, replica, other } = await prepare(
        world,
        isDirected ? "flushdb" : "swapdb",
      );
      await other.call("CONFIG", "SET", "rdbcompression", "no");
      if (isDirected) {
        const { output } = other.server!.get(Replication);
        output.open();
        replica.server!.get(Replication).directed.follow({
          host: other.host,
          port: other.port,
        }, {
          historyId: output.history.id,
          copy: { leastOffset: 0, isInPlace: true },
          onLoaded: () => assert.fail("the sync has ended"),
          onEnd: () => {},
        });
      } else await replica.call("REPLICAOF", other.host, other.port);
      await untilPartlyStored(world, replica);
      other.kill();
      await world.until(
        "the sync has failed",
        () => !replica.server!.state.isLoading,
      );
      assert.equal(await replica.call("DBSIZE"), 3);
      await master.call("RPUSH", "list", "later");
      await replica.call("REPLICAOF", master.host, master.port);
      await assertOld(world, master, replica);
      replica.cutPower();
      await replica.start();
      await assertOld(world, master, replica);
    }));
}

for (const mode of ["swapdb", "disabled"]) {
  Deno.test(`an LSM replica that crashes in a full sync restarts with its data and position: ${mode}`, () =>
    simulate(async (world) => {
      const { master, replica, other } = await prepare(world, mode);
      await replica.call("REPLICAOF", other.host, other.port);
      await untilPartlyStored(world, replica);
      replica.cutPower();
      await replica.start();
      await assertOld(world, master, replica);
    }));
}

Deno.test("a cluster node counts the keys of its slots after an interrupted sync", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 1, "rdbcompression no");
    await master.call("SET", "old", "1");
    const [replica] = await addReplicas(
      world,
      master,
      1,
      `${ENGINES.lsm}maxmemory 16mb\nrepl-diskless-load swapdb\nkey-load-delay 100`,
    );
    replica.kill();
    await master.call("DEBUG", "POPULATE", "14000", "new", "900");
    for (let i = 0; i < 5; i++) {
      await master.call("SET", "large", "x".repeat(500_000));
    }
    await replica.start();
    await untilPartlyStored(world, replica);
    master.kill();
    await world.until(
      "the sync has failed",
      () => !replica.server!.state.isLoading,
    );
    await replica.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, replica);
    const slot = await replica.call("CLUSTER", "KEYSLOT", "old");
    assert.equal(await replica.call("CLUSTER", "COUNTKEYSINSLOT", slot), 1);
    assert.deepEqual(await replica.call("KEYS", "*"), ["old"]);
  }));
