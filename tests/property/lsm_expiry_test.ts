/** The expiry index and expired keys of the LSM engine, in a simulated world: garbage goes first. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { timeKey } from "../../src/persistence/lsm/spaces.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { indexEntries } from "../unit/persistence/lsm/_store.ts";
import {
  type Command,
  maintain,
  metric,
  noise,
  pipeline,
  replies,
} from "./_lsm_world.ts";

const LSM = 'storage-engine lsm\nsave ""\nmaxmemory 256mb\n';
const LIMIT = 1_000_000;
const MONTH_SECONDS = 2_592_000;

const engineOf = ({ server }: SimulatedServer) => server!.get(Storage).engine!;
const indexOf = (server: SimulatedServer) =>
  indexEntries(engineOf(server).keys.store);
const randomName = (world: World) =>
  Buffer.from(noise(world, 27)).toString("base64");

async function writeSessions(
  world: World,
  server: SimulatedServer,
): Promise<string[]> {
  const names = Array.from({ length: 1000 }, () => randomName(world));
  await pipeline(server, names.length, (i) => [
    "SETEX",
    names[i],
    MONTH_SECONDS,
    noise(world, 64),
  ]);
  return names;
}

Deno.test("renewed sessions do not fill the disk with their old expiry entries", () =>
  simulate(async (world) => {
    const server = await world.start(
      "a",
      `${LSM}lsm-max-disk ${LIMIT}\nmaxmemory-policy allkeys-lru`,
    );
    const names = await writeSessions(world, server);
    for (let round = 0; round < 30; round++) {
      await pipeline(server, 1000, (i) => ["EXPIRE", names[i], MONTH_SECONDS]);
      // The size of the log starts a checkpoint.
      await world.run(300);
      assert.ok(await metric(server, "checkpoints") > round);
      assert.ok(await metric(server, "file_bytes") < LIMIT);
    }
    assert.equal(await server.call("DBSIZE"), 1000);
    assert.equal(indexOf(server).length, 1000);
    assert.equal(await server.call("SET", "new", "v"), "OK");
  }));

/** Few times, so that keys often get one back that they have had. */
function randomCommand({ random }: World, baseMs: number): Command {
  const key = () => `k${random.integer(0, 39)}`;
  const field = () => `f${random.integer(0, 1)}`;
  const time = () => baseMs + random.integer(0, 3);
  const value = () => "v".repeat([1, 100, 3000][random.integer(0, 2)]);
  const commands: (() => Command)[] = [
    () => ["SET", key(), value()],
    () => ["SET", key(), value(), "PXAT", time()],
    () => ["JSON.SET", key(), "$", "[1]"],
    () => ["PEXPIREAT", key(), time()],
    () => ["PEXPIRE", key(), random.integer(1, 1500)],
    () => ["PERSIST", key()],
    () => ["DEL", key(), key()],
    () => ["RENAME", key(), key()],
    () => ["HSETEX", key(), "PXAT", time(), "FIELDS", 1, field(), value()],
    () => ["HPEXPIREAT", key(), time(), "FIELDS", 1, field()],
    () => ["HPERSIST", key(), "FIELDS", 1, field()],
    () => ["SADD", key(), "f0", "f1", value()],
    () => ["SPEXPIREAT", key(), time(), "MEMBERS", 1, field()],
  ];
  return commands[random.integer(0, commands.length - 1)]();
}

/** The entries that the keys of database 0 need. */
async function neededEntries(server: SimulatedServer): Promise<string[]> {
  const needed = new Set<string>();
  for (const key of await server.call("KEYS", "*") as string[]) {
    const type = await server.call("TYPE", key);
    const times = type === "hash"
      ? await server.call("HPEXPIRETIME", key, "FIELDS", 2, "f0", "f1")
      : type === "set"
      ? await server.call("SPEXPIRETIME", key, "MEMBERS", 2, "f0", "f1")
      : [];
    const fieldMs = Math.min(...(times as number[]).filter((ms) => ms > 0));
    for (const ms of [Number(await server.call("PEXPIRETIME", key)), fieldMs]) {
      if (ms > 0 && ms < Infinity) needed.add(`${ms} ${key}`);
    }
  }
  return [...needed].sort();
}

Deno.test("the expiry index has exactly the times of keys, fields and members, on a replica too", () =>
  simulate(async (world) => {
    const settings = `${LSM}lsm-paging-threshold 2000\nappendfsync always\n`;
    const master = await world.start("a", settings);
    const replica = await world.start(
      "b",
      `${settings}replicaof ${master.host} ${master.port}`,
    );
    const baseMs = Math.floor(master.nowMs()) + 1000 * MONTH_SECONDS;
    for (let round = 0; round < 24; round++) {
      if (round === 16) await master.call("FLUSHALL");
      await replies(master, 150, () => randomCommand(world, baseMs));
      if (round % 5 === 4) {
        master.kill();
        await master.start();
      }
      await maintain(world, master, "CHECKPOINT", "EVICT");
      if (round % 3 === 0) await maintain(world, master, "COMPACT");
      await maintain(world, replica, "CHECKPOINT");
      if (round % 2 === 0) continue;
      await world.run(3000);
      const needed = await neededEntries(master);
      for (const server of [master, replica]) {
        await maintain(world, server, "CHECKPOINT");
        assert.deepEqual(indexOf(server).sort(), needed, server.name);
      }
    }
  }));

for (const policy of ["allkeys-lru", "noeviction"]) {
  Deno.test(`with ${policy}, a store that is full of stale entries sheds them, and keeps its keys and takes writes`, () =>
    simulate(async (world) => {
      const server = await world.start("a", `${LSM}maxmemory-policy ${policy}`);
      const names = await writeSessions(world, server);
      // The checkpoint of a release that has left these entries, more than one step's.
      const { keys } = engineOf(server);
      const laterMs = Math.floor(server.nowMs()) + 100 * MONTH_SECONDS;
      Object.defineProperty(keys.expiryIndex, "isExact", { value: undefined });
      keys.collector.addTo = (batch) => {
        for (let i = 0; i < 70_000; i++) {
          const name = Buffer.from(i % 9 === 0 ? `gone${i}` : names[i % 1000]);
          const key = timeKey(keys.spaceOf(0), BigInt(laterMs + i), name);
          batch.put(key, new Uint8Array(0));
        }
      };
      await maintain(world, server, "CHECKPOINT");
      assert.ok(await metric(server, "file_bytes") > 2 * LIMIT);
      server.kill();
      await server.start();
      await server.call("CONFIG", "SET", "lsm-max-disk", LIMIT);
      for (let i = 0; i < 30; i++) {
        assert.equal(await server.call("INCR", "n"), i + 1);
        await world.run(50);
      }
      assert.equal(await server.call("DBSIZE"), 1001);
      await world.run(60_000);
      assert.equal(indexOf(server).length, 1000);
      assert.ok(await metric(server, "file_bytes") < LIMIT / 4);
      server.kill();
      await server.start();
      assert.ok(engineOf(server).keys.expiryIndex.isExact);
    }));

  for (const isResident of [false, true]) {
    const where = isResident ? "that are also in memory" : "on disk";
    Deno.test(`with ${policy}, expired keys ${where} make room before the limit applies`, () =>
      simulate(async (world) => {
        const server = await world.start(
          "a",
          `${LSM}lsm-max-disk ${2 * LIMIT}\nmaxmemory-policy ${policy}`,
        );
        const atMs = Math.floor(server.nowMs()) + 5000;
        await pipeline(server, 1300, (i) => [
          "SET",
          `k${i}`,
          noise(world, 1000),
          ...i % 2 === 0 ? ["PXAT", atMs] : [],
        ]);
        await maintain(world, server, "CHECKPOINT");
        if (!isResident) await server.call("LSM", "EVICT");
        await world.run(atMs + 2 - server.nowMs());
        await server.call("CONFIG", "SET", "lsm-max-disk", LIMIT);
        for (let i = 0; i < 100; i++) {
          assert.equal(await server.call("INCR", "n"), i + 1);
          await world.run(20);
        }
        assert.equal(await server.call("DBSIZE"), 651);
        assert.equal(await server.info("evicted_keys"), "0");
      }));
  }
}

Deno.test("the engine estimates its overdue keys, and removes each with one lookup", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    const atMs = Math.floor(server.nowMs()) + 5000;
    await pipeline(server, 4000, (i) => ["SET", i, "v", "PXAT", atMs + i]);
    await maintain(world, server, "CHECKPOINT", "EVICT");
    const engine = engineOf(server);
    const { debug, keyspace, turns, core: { x } } = server.server!;
    assert.equal(engine.overdueKeys, 0);
    debug.activeExpire = false;
    await world.run(atMs + 2000 - server.nowMs());
    const slice = (): boolean => {
      let keys = 0;
      return engine.fetchOverdue(() => ++keys === 100);
    };
    assert.equal(slice(), false);
    debug.activeExpire = true;
    turns.tick();
    const alive = 4000 - (turns.nowMs - atMs);
    const { lookups } = engine;
    while (slice()) {
      assert.equal(x.databaseKeys(0), 0);
      const overdue = keyspace.size(0) - alive;
      assert.ok(Math.abs(engine.overdueKeys - overdue) < 25, `${overdue}`);
    }
    assert.equal(engine.overdueKeys, 0);
    assert.equal(keyspace.size(0), alive);
    assert.equal(engine.lookups - lookups, 4000 - alive);
  }));

Deno.test("a write waits, and is not refused, while the names of deleted keys fill the memory", () =>
  simulate(async (world) => {
    const server = await world.start("a", `${LSM}maxmemory 4mb`);
    const name = (i: number) => `${i}`.padEnd(2000, "k");
    await pipeline(server, 2000, (i) => ["SET", name(i), "v"]);
    await maintain(world, server, "CHECKPOINT", "EVICT");
    await pipeline(
      server,
      4000,
      (i) => i < 2000 ? ["DEL", name(i)] : ["SET", i, "v"],
    );
    assert.equal(await server.call("DBSIZE"), 2000);
  }));
