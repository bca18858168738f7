/** A server whose LSM store has a corrupt block: errors for its keys, and service for all others. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { type PlainValue, ReplyError } from "../_support/mod.ts";
import {
  type SimulatedServer,
  simulateOnDevice,
  type World,
} from "../_support/simulation/mod.ts";
import {
  checkpoint,
  damageValue,
  filler,
  flipBit,
  LSM,
  pipeline,
  tablePaths,
  takeAllSlots,
  UNREADABLE,
  untilServing,
} from "./_damaged_store.ts";
import { randomCommand } from "./_script_commands.ts";
import { inWorlds } from "./_worlds.ts";

const KEYS = 20;
/** With this option, a string has no fingerprint, so SET has to read it. */
const EXPIRING = ["EX", "100000"];

/** Keys `k0`… and `bad` on disk, each in a block of its own; that of `bad` is corrupt. */
async function damaged(world: World, settings = "", ...options: string[]) {
  const server = await world.start("a", LSM + settings);
  if (settings.includes("cluster")) await takeAllSlots(world, server);
  const values = Array.from({ length: KEYS }, () => filler(world));
  await pipeline(server, values.map((v, i) => ["SET", `k${i}`, v, ...options]));
  const bad = filler(world);
  await server.call("SET", "bad", bad, ...options);
  await checkpoint(world, server);
  server.kill();
  damageValue(server, bad);
  await server.start();
  return { server, values };
}

function isUnreadable(reply: PlainValue): boolean {
  return reply instanceof ReplyError && UNREADABLE.test(reply.message);
}

function logged({ log }: SimulatedServer, pattern: RegExp): number {
  return log.filter((line) => pattern.test(line)).length;
}

Deno.test("every command that needs a corrupt key gets an error, and its neighbours their replies", () =>
  simulateOnDevice(async (world) => {
    const { server, values } = await damaged(world, "", ...EXPIRING);
    await server.call("RPUSH", "list", "a");
    const commands = [
      ...["GET bad", "STRLEN bad", "TTL bad", "EXISTS k1 bad", "TYPE bad"],
      ...["MGET k1 bad k2", "INCR bad", "EXPIRE bad 100", "APPEND bad x"],
      ...["LPUSH bad a", "HSET bad a b", "SADD bad a", "ZADD bad 1 a"],
      ...["XADD bad * a b", "RPOPLPUSH list bad", "BLPOP bad 0", "WATCH bad"],
      ...["SET bad v NX", "SET bad v XX", "SET bad v GET", "SET bad v KEEPTTL"],
      ...["MSETNX new v bad v", "RENAME k1 bad", "DUMP bad", "KEYS *"],
      ...[
        "SCAN 0 COUNT 100",
        "DEBUG DIGEST",
        "SORT list BY nosort GET # STORE bad",
      ],
    ].map((text) => text.split(" "));
    for (const words of ["'GET', 'bad'", "'MGET', 'k1', 'bad'"]) {
      // A script that runs again is compiled.
      for (let i = 0; i < 40; i++) {
        commands.push(["EVAL", `return redis.call(${words})`, "0"]);
      }
    }
    for (const protocol of [2, 3]) {
      const replies = await pipeline(server, [
        ["HELLO", protocol],
        ...commands.flatMap((command) => [["GET", "k3"], command]),
      ]);
      for (const [index, command] of commands.entries()) {
        assert.equal(replies[1 + 2 * index], values[3]);
        assert.ok(isUnreadable(replies[2 + 2 * index]), command.join(" "));
      }
    }
    // As the first command of a turn, too.
    await assert.rejects(server.call("GET", "bad"), UNREADABLE);
    const [, , , results] = await pipeline(server, [
      ["MULTI"],
      ["GET", "bad"],
      ["GET", "k1"],
      ["EXEC"],
    ]) as PlainValue[][];
    assert.ok(isUnreadable(results[0]));
    assert.equal(results[1], values[1]);
    assert.deepEqual(await server.call("LRANGE", "list", 0, -1), ["a"]);
    assert.equal(await server.call("DBSIZE"), KEYS + 2);
    assert.equal(await server.info("lsm_corrupt_tables"), "1");
    assert.equal(logged(server, /The LSM store is corrupt/), 1);
  }));

for (
  const [command, reply, value] of [
    ["DEL k1 bad none", 2, null],
    ["UNLINK bad", 1, null],
    ["SET bad v", "OK", "v"],
    ["SET bad v EX 1000", "OK", "v"],
    ["SETEX bad 1000 v", "OK", "v"],
    ["SET bad v PXAT 1", "OK", null],
    ["MSET k1 w bad v", "OK", "v"],
  ] as const
) {
  Deno.test(`${command} gets rid of a corrupt key for good`, () =>
    simulateOnDevice(async (world) => {
      const options = world.random.chance(0.5) ? EXPIRING : [];
      const { server } = await damaged(world, "", ...options);
      assert.equal(await server.call(...command.split(" ")), reply);
      const keys = KEYS + (value === null ? 0 : 1) - (reply === 2 ? 1 : 0);
      // In memory, replayed from the log, and from a table.
      for (let step = 0; step < 3; step++) {
        assert.equal(await server.call("GET", "bad"), value);
        assert.equal(await server.call("DBSIZE"), keys);
        if (step === 1) await checkpoint(world, server);
        server.kill();
        await server.start();
      }
    }));
}

Deno.test("the fingerprint of a corrupt key answers the conditions of SET", () =>
  simulateOnDevice(async (world) => {
    const { server } = await damaged(world);
    assert.equal(await server.call("SET", "bad", "v", "NX"), null);
    assert.equal(await server.call("SET", "bad", "v", "XX"), "OK");
    assert.equal(await server.call("DBSIZE"), KEYS + 1);
  }));

Deno.test("a script that is rolled back leaves a corrupt key as it was", () =>
  simulateOnDevice(async (world) => {
    const { server } = await damaged(world);
    for (const words of ["'DEL', 'bad'", "'SET', 'bad', 'v'"]) {
      const script = `redis.call(${words}) error('no')`;
      await assert.rejects(server.call("EVAL", script, 0), /no/);
      await assert.rejects(server.call("GET", "bad"), UNREADABLE);
      assert.equal(await server.call("DBSIZE"), KEYS + 1);
    }
    const script = "return redis.call('DEL', 'bad')";
    assert.equal(await server.call("EVAL", script, 0), 1);
    assert.equal(await server.call("GET", "bad"), null);
  }));

Deno.test("a count that deleting corrupt keys has made too low loses no other key", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    const value = filler(world);
    await server.call("SET", "gone", "v");
    await server.call("SET", "stays", value);
    await checkpoint(world, server);
    await server.call("DEL", "gone");
    await checkpoint(world, server);
    server.kill();
    // The block with the tombstone.
    flipBit(server, tablePaths(server)[1], 0);
    await server.start();
    await server.call("DEL", "gone");
    for (let start = 0; start < 2; start++) {
      await checkpoint(world, server);
      server.kill();
      await server.start();
    }
    assert.equal(await server.call("GET", "stays"), value);
  }));

Deno.test("a corrupt key with a TTL keeps no other from expiring", () =>
  simulateOnDevice(async (world) => {
    const { server } = await damaged(world, "", "EX", "5");
    await world.run(6000);
    assert.equal(await server.call("DBSIZE"), 1);
    assert.equal(await server.call("DEL", "bad"), 1);
    assert.equal(await server.info("db0"), undefined);
  }));

Deno.test("a corrupt block of the expiry index keeps only its own keys from expiring actively", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    const names = Array.from({ length: KEYS }, () => filler(world));
    await pipeline(
      server,
      names.map((n, i) => ["SET", n, "v", "PX", 5000 + i]),
    );
    await checkpoint(world, server);
    server.kill();
    damageValue(server, names[3], "last");
    await server.start();
    await world.run(6000);
    assert.equal(await server.call("DBSIZE"), 1);
    assert.deepEqual(await server.call("MGET", names[3]), [null]);
    assert.equal(await server.call("DBSIZE"), 0);
  }));

Deno.test("snapshots, full syncs and compactions of a corrupt store fail and say why", () =>
  simulateOnDevice(async (world) => {
    const { server, values } = await damaged(world);
    await assert.rejects(server.call("SAVE"));
    await server.call("BGSAVE");
    await world.run(1000);
    assert.equal(await server.info("rdb_last_bgsave_status"), "err");
    assert.equal(logged(server, /Background saving error: .*is corrupt/), 1);
    assert.equal(server.files.stat("dump.rdb"), null);

    const replica = await world.start("b");
    await replica.call("SET", "own", "v");
    await replica.call("REPLICAOF", server.host, server.port);
    await world.run(15_000);
    assert.equal(await replica.info("master_link_status"), "down");
    assert.ok(logged(server, /Background transfer error: .*is corrupt/) > 0);
    replica.kill();

    await server.call("SET", "k0", "new");
    await checkpoint(world, server);
    await server.call("LSM", "COMPACT");
    await world.run(1000);
    assert.equal(logged(server, /compaction of the LSM store failed/), 1);
    assert.equal(
      logged(server, /Full compaction of the LSM store completed/),
      0,
    );
    await assert.rejects(server.call("LSM", "COMPACT"), /is corrupt at byte/);
    assert.equal(await server.call("GET", "k1"), values[1]);
  }));

Deno.test("clients that watch or wait for a key survive its corruption", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    const value = filler(world);
    await server.call("RPUSH", "bad", value);
    const [watcher, waiter] = [await server.connect(), await server.connect()];
    await watcher.call("WATCH", "bad");
    await waiter.call("SELECT", 1);
    waiter.post("BLPOP", "bad", 0);
    await checkpoint(world, server);
    await server.call("LSM", "EVICT");
    damageValue(server, value);
    await server.call("SWAPDB", 0, 1);
    assert.ok(isUnreadable(await waiter.reply()));
    await watcher.call("MULTI");
    assert.equal(await watcher.call("EXEC"), null);
  }));

Deno.test("a node of a cluster removes the keys of a slot around a corrupt one", () =>
  simulateOnDevice(async (world) => {
    const { server } = await damaged(world, "cluster-enabled yes\n");
    await untilServing(world, server);
    await server.call("SET", "{bad}other", filler(world));
    await checkpoint(world, server);
    await server.call("LSM", "EVICT");
    const slot = await server.call("CLUSTER", "KEYSLOT", "bad") as number;
    const names = server.call("CLUSTER", "GETKEYSINSLOT", slot, 10);
    await assert.rejects(names, UNREADABLE);
    const removal = server.server!.keyspace.slots!.remove([slot]);
    let steps = 0;
    while (removal.step(() => true, false)) assert.ok(++steps < 100);
    assert.equal(removal.removed, 1);
    assert.equal(await server.call("GET", "{bad}other"), null);
  }));

Deno.test("a command that fails on a corrupt destination leaks no memory", () =>
  simulateOnDevice(async (world) => {
    const { server } = await damaged(world);
    const value = filler(world);
    await pipeline(server, [
      ["SADD", "set", value],
      ["ZADD", "zset", 1, value],
      ["RPUSH", "list", value],
      ["GEOADD", "geo", 1, 1, value],
      ["SET", "text", value],
      ["PFADD", "counter", "a"],
    ]);
    const { x } = server.server!.core;
    const leaking = [];
    for (
      const command of [
        ...["SUNIONSTORE bad set", "SINTERSTORE bad set", "SDIFFSTORE bad set"],
        ...["ZUNIONSTORE bad 1 zset", "ZRANGESTORE bad zset 0 -1"],
        "GEOSEARCHSTORE bad geo FROMLONLAT 1 1 BYRADIUS 1 km",
        ...["SORT list ALPHA STORE bad", "BITOP NOT bad text"],
        ...["COPY text bad REPLACE", "RENAME text bad", "PFMERGE bad counter"],
      ]
    ) {
      const before = x.memoryUsed();
      for (let i = 0; i < 20; i++) {
        await assert.rejects(server.call(...command.split(" ")), UNREADABLE);
      }
      if (x.memoryUsed() - before > 10 * value.length) leaking.push(command);
    }
    assert.deepEqual(leaking, []);
  }));

Deno.test("a node of a cluster whose counts of slots are corrupt counts again", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", `${LSM}cluster-enabled yes`);
    await takeAllSlots(world, server);
    await server.call("SET", "key", "v");
    await checkpoint(world, server);
    server.kill();
    const [path] = tablePaths(server);
    flipBit(
      server,
      path,
      Buffer.from(server.files.readFile(path)).indexOf("slots"),
    );
    await server.start();
    const slot = await server.call("CLUSTER", "KEYSLOT", "key") as number;
    assert.equal(await server.call("CLUSTER", "COUNTKEYSINSLOT", slot), 1);
    assert.equal(await server.info("lsm_corrupt_tables"), "1");
  }));

Deno.test("whatever commands meet corrupt keys, a replica has what its master can read", () =>
  inWorlds(async (world) => {
    const settings = "repl-diskless-sync-delay 0";
    const master = await world.start("a", LSM + settings);
    const replica = await world.start(
      "b",
      `replicaof ${master.host} ${master.port}`,
    );
    const commands = (count: number) =>
      Array.from({ length: count }, () => randomCommand(world.random))
        .filter(([name]) => !/^(FLUSH|SWAPDB|SELECT|MOVE)/i.test(name));
    await pipeline(master, commands(600));
    // Spreads the keys over many blocks.
    await pipeline(
      master,
      Array.from({ length: 100 }, (_, i) => ["SET", `pad${i}`, filler(world)]),
    );
    assert.equal(await master.call("WAIT", 1, 30_000), 1);
    const names = await master.call("KEYS", "*:*") as string[];
    await checkpoint(world, master);
    await master.call("LSM", "EVICT");
    const path = tablePaths(master).at(-1)!;
    master.files.damage(path, (bytes) => {
      // The blocks between those of the padding are short.
      for (let at = 0; at < bytes.length / 2; at += 16) bytes[at] ^= 1;
    });
    const replies = await pipeline(master, commands(1500));
    assert.ok(replies.some(isUnreadable));
    // A key with a time to live of 1 ms must not expire between the two digests.
    await world.run(1000);
    assert.equal(await master.call("WAIT", 1, 30_000), 1);
    const digests = names.map((name) => ["DEBUG", "DIGEST-VALUE", name]);
    const copies = await pipeline(replica, digests);
    for (const [i, digest] of (await pipeline(master, digests)).entries()) {
      if (!isUnreadable(digest)) assert.deepEqual(digest, copies[i], names[i]);
    }
  }));
