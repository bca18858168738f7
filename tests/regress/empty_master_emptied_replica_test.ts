/** A master that restarted without its data had its replicas copy the empty data set. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  ENGINES,
  fill,
  inSync,
  rewrite,
  startPair,
} from "../unit/replication/_pair.ts";

const LOG = ENGINES.memory;

async function filledPair(world, settings = LOG, ofMaster = settings) {
  const pair = await startPair(world, settings, ofMaster);
  await fill(world, pair.master, "key", 10);
  await inSync(world, pair.master, pair.replica);
  return { ...pair, digest: await pair.master.digest() };
}

async function loseDisk(server) {
  server.kill();
  server.forget();
  await server.start();
}

async function refuses(world, replica, digest, why = "master_started_empty") {
  await world.until(
    "the replica refuses",
    async () => await replica.info("aikv_sync_refused", "replication") === why,
  );
  await world.run(3000);
  assert.equal(await replica.info("master_link_status"), "down");
  assert.equal(await replica.digest(), digest);
}

async function follows(world, master, replica) {
  await inSync(world, master, replica);
  assert.equal(await replica.digest(), await master.digest());
  assert.doesNotMatch(await replica.call("INFO"), /aikv_sync_refused/);
}

const KEPT = {
  "an AOF": [LOG],
  "the LSM engine": [ENGINES.lsm],
  "flushdb and one channel": [
    `${LOG}repl-diskless-load flushdb\ndual-channel-replication-enabled no\n`,
  ],
  "an AOF, behind a master without persistence": [LOG, ""],
  "no persistence, behind a master with an AOF": ["", LOG],
};

for (const [kind, [settings, ofMaster]] of Object.entries(KEPT)) {
  Deno.test(`a replica keeps its data until REPLICAOF discards them: ${kind}`, () =>
    simulate(async (world) => {
      const { master, replica, digest } = await filledPair(
        world,
        settings,
        ofMaster,
      );
      replica.stall();
      await loseDisk(master);
      await fill(world, master, "new", 20);
      replica.goOn();
      await refuses(world, replica, digest);
      assert.match(replica.log.join("\n"), /Refusing.*NO ONE.*To discard/);
      assert.equal(
        await replica.call("REPLICAOF", master.host, master.port),
        "OK",
      );
      await follows(world, master, replica);
      // The order holds for one sync.
      const later = await replica.digest();
      await loseDisk(master);
      await refuses(world, replica, later);
    }));
}

Deno.test("a refusal outlasts restarts of both, and a promotion brings the data back", () =>
  simulate(async (world) => {
    const { master, replica, digest } = await filledPair(world);
    await loseDisk(master);
    await refuses(world, replica, digest);
    await fill(world, master, "new", 20);
    await rewrite(world, replica);
    for (const server of [master, replica]) server.kill();
    for (const server of [master, replica]) await server.start();
    await refuses(world, replica, digest);
    await replica.call("REPLICAOF", "NO", "ONE");
    await master.call("REPLICAOF", replica.host, replica.port);
    await follows(world, replica, master);
    assert.equal(await master.digest(), digest);
  }));

Deno.test("a master that gets its files back is followed again", () =>
  simulate(async (world) => {
    const { master, replica, digest } = await filledPair(world);
    const files = [...master.files.contents];
    await loseDisk(master);
    await refuses(world, replica, digest);
    master.kill();
    for (const [path, bytes] of files) master.files.put(path, bytes);
    await master.start();
    await follows(world, master, replica);
    assert.equal(await replica.digest(), digest);
  }));

Deno.test("a chain keeps its data, and one order holds for all of it", () =>
  simulate(async (world) => {
    const { master, replica, digest } = await filledPair(world);
    const last = await world.start(
      "last",
      `${LOG}replicaof ${replica.host} ${replica.port}`,
    );
    await follows(world, master, last);
    await loseDisk(master);
    await refuses(world, replica, digest);
    assert.equal(await last.digest(), digest);
    await replica.call("REPLICAOF", master.host, master.port);
    await follows(world, master, last);
  }));

Deno.test("a cache follows its master without an operator", () =>
  simulate(async (world) => {
    const { master, replica } = await filledPair(world, "");
    await loseDisk(master);
    await follows(world, master, replica);
  }));

/** Each gives the master a new ID from which the replica cannot resume. */
const HEALTHY = {
  "freed its backlog": async (world, master) => {
    await master.call("CONFIG", "SET", "repl-backlog-ttl", 1);
    await world.run(3000);
  },
  "restarted twice": async (_world, master) => {
    for (const key of ["a", "b"]) {
      master.kill();
      await master.start();
      await master.call("SET", key, "v");
    }
  },
  "restarted from a log whose end has no position": async (_world, master) => {
    master.kill();
    const [path, bytes] = [...master.files.contents].find(([name]) =>
      name.endsWith("incr.aof")
    );
    master.files.put(path, bytes.slice(0, bytes.lastIndexOf(0x2a) + 18));
    await master.start();
  },
  "turned its snapshot into a log": async (_world, master) => {
    await master.call("CONFIG", "SET", "appendonly", "no");
    await master.call("SAVE");
    master.kill();
    await master.start();
  },
};

for (const [name, change] of Object.entries(HEALTHY)) {
  Deno.test(`a master whose keys were deleted is followed after it has ${name}`, () =>
    simulate(async (world) => {
      const { master, replica } = await filledPair(world);
      replica.kill();
      await master.call("FLUSHALL");
      await master.call("SET", "last", "v");
      await change(world, master);
      await replica.start();
      await follows(world, master, replica);
      assert.ok(await replica.call("DBSIZE") < 4);
    }));
}

for (const [keys, isFollowed] of [[4, false], [5, true]]) {
  Deno.test(`a master of unknown origin with ${keys} of 10 keys is ${isFollowed ? "followed" : "refused"}`, () =>
    simulate(async (world) => {
      const { master, replica, digest } = await filledPair(world);
      replica.kill();
      await loseDisk(master);
      await master.call("SET", "one", "v");
      await fill(world, master, "new", keys - 1);
      await master.call("MOVE", "one", 3);
      master.kill();
      await master.start();
      await replica.start();
      if (isFollowed) return await follows(world, master, replica);
      await refuses(world, replica, digest, "master_lacks_keys");
      await fill(world, master, "more", 20);
      await world.run(10_000);
      await refuses(world, replica, digest, "master_lacks_keys");
    }));
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  for (const hasExpired of [true, false]) {
    Deno.test(`keys with a TTL count as missing only while they live: ${engine}, expired ${hasExpired}`, () =>
      simulate(async (world) => {
        const { master, replica } = await filledPair(world, settings, LOG);
        for (let i = 0; i < 100; i++) {
          await master.call(
            "SET",
            `brief${i}`,
            "v",
            "EX",
            hasExpired ? 20 : 9000,
          );
        }
        await inSync(world, master, replica);
        await rewrite(world, replica);
        replica.kill();
        // The master gets an unrelated ID, and only the keys without a TTL.
        await loseDisk(master);
        await fill(world, master, "key", 10);
        master.kill();
        await replica.start();
        await world.run(21_000);
        await master.start();
        if (hasExpired) return await follows(world, master, replica);
        await refuses(
          world,
          replica,
          await replica.digest(),
          "master_lacks_keys",
        );
        assert.equal(await replica.call("DBSIZE"), 110);
      }));
  }
}

const SNAPSHOTS = "appendonly no\nsave 3600 1\n";

Deno.test("a master that restarts from a snapshot without most keys is refused, also after a second restart", () =>
  simulate(async (world) => {
    const { master, replica } = await startPair(world, LOG, SNAPSHOTS);
    await master.call("SAVE");
    await fill(world, master, "key", 10);
    await inSync(world, master, replica);
    const digest = await replica.digest();
    for (let restarts = 0; restarts < 2; restarts++) {
      master.kill();
      await master.start();
      await world.run(70_000);
      await refuses(world, replica, digest, "master_lost_writes");
      await master.call("SET", "new", "v");
      await master.call("SAVE");
    }
    await replica.call("REPLICAOF", master.host, master.port);
    await follows(world, master, replica);
  }));

for (const isFlushed of [false, true]) {
  Deno.test(`a master that restarts from a snapshot with most keys is followed: flushed ${isFlushed}`, () =>
    simulate(async (world) => {
      const { master, replica } = await filledPair(world, LOG, SNAPSHOTS);
      await master.call("SAVE");
      await fill(world, master, "later", 2);
      await inSync(world, master, replica);
      replica.stall();
      master.kill();
      await master.start();
      if (isFlushed) await master.call("FLUSHALL");
      replica.goOn();
      await follows(world, master, replica);
      assert.equal(await replica.call("DBSIZE"), isFlushed ? 0 : 10);
    }));
}

Deno.test("a FLUSHALL is followed long after a restart from an empty snapshot", () =>
  simulate(async (world) => {
    const ofMaster = `${SNAPSHOTS}repl-backlog-size 16kb`;
    const { master, replica } = await startPair(world, LOG, ofMaster);
    await master.call("SAVE");
    master.kill();
    await master.start();
    await inSync(world, master, replica);
    await fill(world, master, "key", 10);
    await inSync(world, master, replica);
    replica.kill();
    for (let i = 0; i < 5; i++) {
      await master.call("SET", "large", "x".repeat(100_000));
    }
    await master.call("FLUSHALL");
    const syncs = Number(await master.info("sync_full"));
    await replica.start();
    await follows(world, master, replica);
    assert.equal(Number(await master.info("sync_full")), syncs + 1);
  }));
