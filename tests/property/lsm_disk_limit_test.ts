/** `lsm-max-disk` in a simulated world, with many times as much data as it allows. */

import { strict as assert } from "node:assert";
import { SLOT_COUNT, SLOT_STILL } from "../../src/core/mod.ts";
import { ReplyError } from "../_support/mod.ts";
import {
  type SimulatedServer,
  simulateOnDevice,
  type World,
} from "../_support/simulation/mod.ts";
import { takeAllSlots } from "./_damaged_store.ts";
import {
  type Command,
  metric,
  noise,
  pipeline,
  replies,
} from "./_lsm_world.ts";

const LIMIT = 1_000_000;
const VALUE_BYTES = 1000;
/** The keys that fill the share of live data. */
const CAPACITY = Math.floor(LIMIT * 0.85 / (VALUE_BYTES + 40));
/** Keys that are written between two runs of the cron. */
const ROUND_KEYS = 40;
const FULL = /^OOM command not allowed when used disk space > 'lsm-max-disk'/;

function start(
  world: World,
  policy: string,
  name = "a",
  more = "",
): Promise<SimulatedServer> {
  return world.start(
    name,
    `storage-engine lsm\nsave ""\nmaxmemory 256mb\nlsm-max-disk ${LIMIT}\nmaxmemory-policy ${policy}\n${more}`,
  );
}

/** Runs commands at a steady rate; the files stay near the limit. Returns how many were refused. */
async function stream(
  world: World,
  server: SimulatedServer,
  count: number,
  command: (index: number) => Command,
): Promise<number> {
  let refused = 0;
  for (let done = 0; done < count; done += ROUND_KEYS) {
    const round = Math.min(ROUND_KEYS, count - done);
    for (
      const reply of await replies(server, round, (i) => command(done + i))
    ) {
      if (!(reply instanceof ReplyError)) continue;
      assert.match(reply.message, FULL);
      refused++;
    }
    await world.run(100);
    await server.call("LSM", "EVICT");
    const bytes = await metric(server, "file_bytes");
    assert.ok(bytes < LIMIT * 1.1, `the files have ${bytes} bytes`);
  }
  return refused;
}

function set(
  world: World,
  prefix: string,
  options: (index: number) => (string | number)[] = () => [],
): (index: number) => Command {
  return (i) => ["SET", prefix + i, noise(world, VALUE_BYTES), ...options(i)];
}

async function existing(
  server: SimulatedServer,
  prefix: string,
  count: number,
): Promise<number> {
  const names = Array.from({ length: count }, (_, i) => prefix + i);
  return Number(await server.call("EXISTS", ...names));
}

async function assertFilled(server: SimulatedServer): Promise<void> {
  const keys = Number(await server.call("DBSIZE"));
  assert.ok(keys > CAPACITY * 0.93 && keys < CAPACITY * 1.12, `${keys} keys`);
}

Deno.test("the disk limit evicts only from databases that allow it, each by its own policy", () =>
  simulateOnDevice(async (world) => {
    const policies =
      "maxmemory-db-policy 0=allkeys-lru 1=noeviction 2=volatile-ttl";
    const server = await start(world, "allkeys-random", "a", policies);
    const other = await server.connect();
    const fill = async (db: number, prefix: string, ...options: string[]) => {
      await other.call("SELECT", db);
      for (let i = 0; i < 100; i++) {
        await other.call(
          "SET",
          prefix + i,
          noise(world, VALUE_BYTES),
          ...options,
        );
      }
    };
    const sizeOf = async (db: number, pattern = "*") => {
      await other.call("SELECT", db);
      return (await other.call("KEYS", pattern) as string[]).length;
    };
    await fill(1, "job:", "EX", "1000000");
    await fill(2, "lasting:");
    await fill(2, "volatile:", "EX", "1000000");
    await fill(3, "any:");
    assert.equal(
      await stream(world, server, CAPACITY * 5, set(world, "c:")),
      0,
    );
    assert.equal(await sizeOf(1), 100);
    assert.equal(await sizeOf(2, "lasting:*"), 100);
    assert.ok(await sizeOf(2, "volatile:*") < 50);
    assert.ok(await sizeOf(3) < 50);

    // Writes are refused only when nothing that may be evicted is left.
    await server.call(
      "CONFIG",
      "SET",
      "maxmemory-policy",
      "noeviction",
      "maxmemory-db-policy",
      "4=allkeys-lfu",
    );
    await server.call("SWAPDB", 0, 4);
    assert.equal(
      await stream(world, server, CAPACITY / 2 | 0, set(world, "d:")),
      0,
    );
    assert.ok(await stream(world, server, CAPACITY, set(world, "e:")) > 0);
    assert.equal(await sizeOf(4), 0);
    assert.equal(await sizeOf(0, "d:*"), CAPACITY / 2 | 0);
    assert.equal(await sizeOf(1), 100);
  }));

Deno.test("eviction keeps the store full but within the limit, and reaches replicas and subscribers", () =>
  simulateOnDevice(async (world) => {
    const master = await start(world, "allkeys-lru");
    const replica = await start(
      world,
      "allkeys-lru",
      "b",
      `replicaof ${master.host} ${master.port}\nlsm-max-disk ${LIMIT / 2}`,
    );
    await master.call("CONFIG", "SET", "notify-keyspace-events", "Ee");
    const listener = await master.connect();
    await listener.call("SUBSCRIBE", "__keyevent@0__:evicted");
    await master.call("SET", "blessed", "v");
    await master.call("BLESS", "SET", "blessed", "NO-EVICT");
    for (let turn = 0; turn < 8; turn++) {
      const command = set(world, `${turn}:`, () => ["EX", 1_000_000]);
      assert.equal(await stream(world, master, CAPACITY, command), 0);
      await assertFilled(master);
    }
    await world.run(60_000);
    await assertFilled(master);
    assert.ok(await existing(master, "0:", CAPACITY) < CAPACITY / 100);
    assert.ok(await existing(master, "7:", CAPACITY) > CAPACITY * 0.7);
    assert.equal(await master.call("GET", "blessed"), "v");
    const evicted = 8 * CAPACITY + 1 - Number(await master.call("DBSIZE"));
    assert.equal(Number(await master.info("evicted_keys")), evicted);
    assert.equal(await metric(master, "disk_evicted_keys"), evicted);
    const keys = new Set<unknown>();
    while (keys.size < evicted) {
      keys.add((await listener.reply() as string[])[2]);
    }
    assert.equal(await replica.info("evicted_keys"), "0");
    assert.equal(await replica.digest(), await master.digest());
    // The estimate after a restart may differ by a few keys.
    master.kill();
    await master.start();
    await world.run(60_000);
    const more = Number(await master.info("evicted_keys"));
    assert.ok(more < CAPACITY / 50, `${more} more keys were evicted`);
    assert.equal(
      await master.call("DBSIZE"),
      8 * CAPACITY + 1 - evicted - more,
    );
  }));

Deno.test("deletions that are only in the log count after a restart", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "allkeys-lru", "a", "appendfsync always");
    await server.call("CONFIG", "SET", "lsm-max-disk", 0);
    await pipeline(server, 2 * CAPACITY, set(world, "k"));
    await server.call("LSM", "CHECKPOINT");
    await world.run(1000);
    await pipeline(server, CAPACITY + 50, (i) => ["DEL", `k${i}`]);
    server.kill();
    await server.start();
    await world.run(5000);
    assert.equal(await server.call("DBSIZE"), CAPACITY - 50);
    assert.ok(await metric(server, "file_bytes") < LIMIT);
  }));

Deno.test("overwrites, deletions and flushes of data that fit evict nothing", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "allkeys-random");
    const keys = Math.floor(CAPACITY * 0.9);
    for (let turn = 0; turn < 6; turn++) {
      const prefix = `${turn >> 1}:`;
      assert.equal(await stream(world, server, keys, set(world, prefix)), 0);
      if (turn === 1) await pipeline(server, keys, (i) => ["DEL", prefix + i]);
      if (turn === 3) await server.call("FLUSHALL");
    }
    assert.equal(await server.info("evicted_keys"), "0");
    assert.equal(await server.call("DBSIZE"), keys);
  }));

Deno.test("noeviction refuses writes that add data until keys are deleted", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "noeviction");
    const refused = await stream(world, server, 2 * CAPACITY, set(world, "k"));
    assert.equal(await server.call("DBSIZE"), 2 * CAPACITY - refused);
    await assertFilled(server);
    assert.equal(await metric(server, "disk_limit_reached"), 1);
    const isFull = (error: Error): boolean => FULL.test(error.message);
    await assert.rejects(server.call("INCR", "n"), isFull);
    await assert.rejects(
      server.call("EVAL", "return redis.call('SET', 'a', 'b')", 0),
      isFull,
    );
    assert.equal(await server.call("STRLEN", "k0"), VALUE_BYTES);
    await pipeline(server, 200, (i) => ["DEL", `k${i}`]);
    await world.run(2000);
    assert.equal(await stream(world, server, 40, set(world, "new")), 0);
    assert.ok(await stream(world, server, 400, set(world, "more")) > 0);
    await server.call("CONFIG", "SET", "lsm-max-disk", 0);
    await world.run(200);
    assert.equal(await server.call("INCR", "n"), 1);
  }));

Deno.test("with noeviction, a write that follows deletions waits for their space", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "noeviction");
    const write = set(world, "k");
    assert.ok(await stream(world, server, CAPACITY + 200, write) > 0);
    await pipeline(server, 201, (i) => i < 200 ? ["DEL", `k${i}`] : write(0));
    assert.ok(await stream(world, server, 400, set(world, "more")) > 0);
    await pipeline(server, 2, (i) => i === 0 ? ["FLUSHALL"] : write(0));
  }));

Deno.test("volatile-ttl evicts the keys that expire first, and refuses writes when none is left", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "volatile-ttl");
    await stream(world, server, 200, set(world, "kept"));
    await stream(world, server, 200, set(world, "late", () => ["EX", 900_000]));
    const soon = set(world, "soon", (i) => ["EX", 10_000 + i]);
    assert.equal(await stream(world, server, 3 * CAPACITY, soon), 0);
    assert.ok(await existing(server, "late", 200) > 190);
    assert.ok(await stream(world, server, CAPACITY, set(world, "plain")) > 0);
    assert.equal(await existing(server, "late", 200), 0);
    assert.equal(await existing(server, "kept", 200), 200);
  }));

Deno.test("a lower limit evicts from every database, and no more than it must", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "allkeys-lru", "a", "lsm-max-disk 0");
    await pipeline(server, 2 * CAPACITY, set(world, "k"));
    await server.call("SWAPDB", 0, 5);
    await pipeline(server, 2 * CAPACITY, set(world, "k"));
    await server.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random");
    await server.call("CONFIG", "SET", "lsm-max-disk", LIMIT);
    await world.run(5000);
    assert.ok(await metric(server, "file_bytes") <= LIMIT);
    const first = Number(await server.call("DBSIZE"));
    await server.call("SELECT", 5);
    for (const keys of [first, Number(await server.call("DBSIZE"))]) {
      assert.ok(Math.abs(keys / CAPACITY - 0.5) < 0.08, `${keys} keys`);
    }
  }));

Deno.test("writers that wait for a compaction that fails get an error, and recover", () =>
  simulateOnDevice(async (world) => {
    const server = await start(world, "allkeys-lru", "a", "lsm-max-disk 0");
    await pipeline(server, 2 * CAPACITY, set(world, "k"));
    await server.call("LSM", "CHECKPOINT");
    await world.run(1000);
    server.files.roomBytes = LIMIT / 4;
    await server.call("CONFIG", "SET", "lsm-max-disk", LIMIT);
    await world.run(1000);
    const writer = await server.connect();
    writer.post("SET", "a", "b");
    assert.equal(await server.call("EXISTS", "a"), 0);
    await world.run(31_000);
    assert.match((await writer.reply() as ReplyError).message, FULL);
    server.files.roomBytes = Infinity;
    await world.run(120_000);
    assert.equal(await writer.call("SET", "a", "b"), "OK");
    await assertFilled(server);
  }));

Deno.test("the keys of a slot that is migrating are not evicted", () =>
  simulateOnDevice(async (world) => {
    const server = await start(
      world,
      "allkeys-lru",
      "a",
      "cluster-enabled yes",
    );
    await takeAllSlots(world, server);
    await stream(world, server, 100, set(world, "{still}"));
    const states = new Uint8Array(SLOT_COUNT);
    states[Number(await server.call("CLUSTER", "KEYSLOT", "still"))] =
      SLOT_STILL;
    server.server!.keyspace.slots!.setStates(states);
    assert.equal(await stream(world, server, 3 * CAPACITY, set(world, "k")), 0);
    await assertFilled(server);
    assert.equal(await existing(server, "{still}", 100), 100);
  }));

/** The hit ratio of a look-aside cache under a Zipf load over ten times its capacity. */
async function hitRatio(world: World, policy: string): Promise<number> {
  const server = await start(world, policy, policy);
  const universe = 10 * CAPACITY;
  const draw = (): string =>
    `k${Math.floor(universe ** (world.random.nextUint32() / 2 ** 32))}`;
  const ROUNDS = 160;
  let hits = 0;
  let reads = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const keys = Array.from({ length: 3 * ROUND_KEYS }, draw);
    const lengths = await replies(server, keys.length, (i) => [
      "STRLEN",
      keys[i],
    ]);
    const missed = keys.filter((_, i) => lengths[i] === 0);
    await stream(world, server, missed.length, (i) => [
      "SET",
      missed[i],
      noise(world, VALUE_BYTES),
    ]);
    await world.run(300);
    if (round < ROUNDS / 2) continue;
    reads += keys.length;
    hits += keys.length - missed.length;
  }
  server.kill();
  return hits / reads;
}

Deno.test("under a Zipf load, LRU and LFU keep keys that are only read", () =>
  simulateOnDevice(async (world) => {
    // The 817 most frequent keys get 0.74 of the reads.
    const random = await hitRatio(world, "allkeys-random");
    const lru = await hitRatio(world, "allkeys-lru");
    const lfu = await hitRatio(world, "allkeys-lfu");
    const ratios = `random ${random}, LRU ${lru}, LFU ${lfu}`;
    assert.ok(lru > 0.63 && lru > random + 0.015, ratios);
    assert.ok(lfu > 0.66 && lfu > lru, ratios);
  }));
