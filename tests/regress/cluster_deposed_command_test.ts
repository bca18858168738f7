/** Commands that are still under way when their master is replaced. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  addReplicas,
  importUntilFirstKey,
  roleOf,
  startCluster,
  untilInSync,
  untilLeads,
} from "../unit/cluster/node/_nodes.ts";
import { REPLICATION_OPTIONS } from "../../src/replication/options.ts";

/** It writes, and runs until a while after its server has become a replica. */
const SCRIPT = `redis.call('SET', KEYS[1], ARGV[1])
while string.find(redis.call('INFO', 'replication'), 'role:master') do
  for i = 1, 1e5 do end
end
for i = 1, 2e7 do end`;

async function startShard(world: World, settings = "") {
  const all = `busy-reply-threshold 1\nlua-compile no\n${settings}`;
  const [master] = await startCluster(world, 1, all);
  const [replica] = await addReplicas(world, master, 1, all);
  return { master, replica };
}

const untilBusy = (world: World, { server }: SimulatedServer) =>
  world.time.runUntil(() => server!.state.isScriptBusy, 1_000);

/** The former master has to end up with the data of its successor, and to lead with them. */
async function assertRejoins(
  world: World,
  master: SimulatedServer,
  replica: SimulatedServer,
) {
  await untilInSync(world, replica, 2);
  await world.until("it is idle", () => !master.server!.state.isScriptBusy);
  assert.equal(await master.digest(), await replica.digest());
  const requests = replica.log.filter((line) => /asks for sync/.test(line));
  assert(requests.length <= 5, `${requests.length} requests for a resync`);
  await master.call("CLUSTER", "FAILOVER");
  await untilLeads(world, master);
  assert.equal(await master.call("GET", "b"), "1");
}

const CASES = {
  "a script": { settings: "", value: "1", isQueued: false },
  "a script with a longer write": {
    settings: "",
    value: "1".repeat(100),
    isQueued: false,
  },
  "a script that cannot be rolled back": {
    settings: "lua-transactional no",
    value: "1",
    isQueued: false,
  },
  "a transaction with a script": { settings: "", value: "1", isQueued: true },
  "a script on an LSM store": {
    settings: "storage-engine lsm",
    value: "1",
    isQueued: false,
  },
};

for (const [name, { settings, value, isQueued }] of Object.entries(CASES)) {
  Deno.test(`a master deposed during ${name} neither answers it nor diverges`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(world, settings);
      const client = await master.connect();
      if (isQueued) {
        await client.call("MULTI");
        await client.call("SET", "{a}before", 1);
        await client.call("EVAL", SCRIPT, 1, "a", value);
        await client.call("SET", "{a}after", 1);
        client.post("EXEC");
      } else client.post("EVAL", SCRIPT, 1, "a", value);
      assert(await untilBusy(world, master));
      master.stop();
      await untilLeads(world, replica);
      await replica.call("SET", "b", 1);
      master.goOn();
      await assert.rejects(client.reply(), /closed/i);
      await assertRejoins(world, master, replica);
      assert.equal(await master.call("EXISTS", "a"), 0);
    });
  });
}

Deno.test("a master hands over only when its script has ended", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    const client = await master.connect();
    const script = "redis.call('SET', 'a', 1) for i = 1, 2e7 do end return 7";
    client.post("EVAL", script, 1, "a");
    assert(await untilBusy(world, master));
    await replica.call("CLUSTER", "FAILOVER");
    assert.equal(await client.reply(), 7);
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "a"), "1");
  });
});

Deno.test("a master deposed during MIGRATE keeps the key that its successor has", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    const [target] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    await target.call("CLIENT", "PAUSE", 5_000, "WRITE");
    const client = await master.connect();
    client.post("MIGRATE", target.host, 6379, "a", 0, 20_000);
    await world.run(100);
    await replica.call("CLUSTER", "FAILOVER");
    await untilLeads(world, replica);
    await replica.call("SET", "b", 1);
    assert.match(String(await client.reply()), /no longer the master/);
    await assertRejoins(world, master, replica);
    assert.equal(await master.call("GET", "a"), "1");
  });
});

Deno.test("a former master whose full sync is cut short does not continue from its old data", async () => {
  await simulate(async (world) => {
    const { master, replica } = await startShard(world);
    const client = await master.connect();
    for (const other of [replica, world.store]) {
      world.network.separate(master.machine, other.machine);
    }
    client.post("SET", "a", 1);
    await untilLeads(world, replica);
    await replica.call("SET", "b", 1);
    // The first full sync fails before the old data are dropped.
    master.server!.config.of(REPLICATION_OPTIONS).assign("masterauth", [
      "wrong",
    ]);
    await replica.call("CONFIG", "SET", "requirepass", "right");
    world.network.heal();
    await world.run(2_000);
    master.server!.config.of(REPLICATION_OPTIONS).assign("masterauth", [""]);
    await replica.call("CONFIG", "SET", "requirepass", "");
    await assertRejoins(world, master, replica);
  });
});

Deno.test("a master that learns late of its handover is not ahead of its successor by a ping", async () => {
  await simulate(async (world) => {
    const settings =
      "repl-ping-replica-period 1\ncluster-failover-timeout 5000";
    const { master, replica } = await startShard(world, settings);
    (await replica.connect()).post("CLUSTER", "FAILOVER");
    const { table } = world.store.database;
    const { revision } = table;
    assert(await world.time.runUntil(() => table.revision > revision, 1_000));
    world.network.separate(master.machine, world.store.machine);
    world.network.separate(master.machine, replica.machine);
    await world.run(1_200);
    world.network.heal();
    await world.run(20_000);
    assert.equal(await roleOf(replica), "master");
    assert(!replica.log.some((line) => line.includes("Removing node")));
  });
});

Deno.test("a write that the LSM engine has stalled is redirected when its master is deposed", async () => {
  await simulate(async (world) => {
    const settings = "storage-engine lsm\nmaxmemory 4mb";
    const { master, replica } = await startShard(world, settings);
    await master.call("CONFIG", "SET", "appendfsync", "no");
    // No checkpoint ends, so no room is made.
    const disk = Promise.withResolvers<void>();
    master.files.syncGate = disk.promise;
    const client = await master.connect();
    const value = "x".repeat(50_000);
    let count = 0;
    for (;; count++) {
      assert(count < 1_000, "no write is stalled");
      client.post("SET", `k${count}`, value);
      await world.run(20);
      if (Number(await master.info("lsm_stalled_commands")) > 0) break;
      assert.equal(await client.reply(), "OK");
    }
    await replica.call("CLUSTER", "FAILOVER");
    await untilLeads(world, replica);
    await replica.call("SET", "b", 1);
    disk.resolve();
    assert.match(String(await client.reply()), /MOVED/);
    await assertRejoins(world, master, replica);
    assert.equal(await master.call("EXISTS", `k${count}`), 0);
    assert.equal(await master.call("DBSIZE"), count + 1);
  });
});

Deno.test("a master deposed during a slot import writes nothing more of it", async () => {
  await simulate(async (world) => {
    const [source, master] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, master, 1);
    const keys = Array.from({ length: 100 }, (_, index) => `{b}${index}`);
    const value = "x".repeat(20_000);
    for (const key of keys) await source.call("SET", key, value);
    world.network.setQuality(source.machine, master.machine, {
      bytesPerMs: 1_000,
    });
    const slot = Number(await source.call("CLUSTER", "KEYSLOT", "b"));
    const arrived = () => master.server!.keyspace.slots!.count(slot);
    await importUntilFirstKey(world, master, slot);
    // The source does not learn of the failover, and goes on sending.
    world.network.separate(source.machine, world.store.machine);
    await replica.call("CLUSTER", "FAILOVER");
    await untilLeads(world, replica);
    assert(arrived() < keys.length, "the import was over");
    await world.run(3_000);
    assert.equal(await master.digest(), await replica.digest());
    world.network.heal();
    await world.until(
      "the slot has moved",
      () => replica.call("DEL", ...keys.slice(1)).then(() => true, () => false),
    );
    await untilInSync(world, replica, 2);
    assert.equal(await master.digest(), await replica.digest());
    await master.call("CLUSTER", "FAILOVER");
    await untilLeads(world, master);
    assert.deepEqual(await master.call("KEYS", "*"), [keys[0]]);
    assert.equal(await master.call("GET", keys[0]), value);
  });
});

const ENDLESS = "redis.call('SET', KEYS[1], 'half') while true do end";

for (const mode of ["FORCE", "TAKEOVER"]) {
  Deno.test(`CLUSTER FAILOVER ${mode} replaces a master whose script never ends`, async () => {
    await simulate(async (world) => {
      const { master, replica } = await startShard(world);
      await master.call("SET", "b", "1");
      const client = await master.connect();
      client.post("EVAL", ENDLESS, 1, "a");
      assert(await untilBusy(world, master));
      await replica.call("CLUSTER", "FAILOVER", mode);
      await untilLeads(world, replica);
      await assert.rejects(client.reply());
      assert.equal(await replica.call("GET", "a"), null);
      await assertRejoins(world, master, replica);
    });
  });
}

Deno.test("a script that waits for TIME ends once it has given way", async () => {
  await simulate(async (world) => {
    const { master } = await startShard(world);
    const script =
      `local function now() return table.concat(redis.call('TIME'), ' ') end
      local start = now() while now() == start do end return 1`;
    assert.equal(await master.call("EVAL", script, 0), 1);
  });
});
