/**
 * Liveness of the LSM engine, in a simulated world: every writer is answered, and
 * every key on disk expires, with no other client to wake the server.
 */

import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import { LocalTables } from "../../src/persistence/lsm/mod.ts";
import { ReplyError, scaled, testSeed } from "../_support/mod.ts";
import {
  type SimulatedServer,
  simulateOnDevice,
  type World,
} from "../_support/simulation/mod.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const LSM = 'storage-engine lsm\nsave ""\n';
const ROUNDS = scaled(3, "AIKV_PROPERTY_ROUNDS");

/** Makes each sync take up to so long, so that checkpoints have a tail. */
function slowSyncs(world: World, { files }: SimulatedServer, maxMs: number) {
  Object.defineProperty(files, "syncGate", {
    get: () =>
      new Promise((resolve) =>
        setTimeout(resolve, world.random.integer(0, maxMs))
      ),
  });
}

/** Waits for a promise, and fails when a client is stalled with no checkpoint under way. */
async function whileLive<T>(
  world: World,
  { server }: SimulatedServer,
  work: Promise<T>,
): Promise<T> {
  const { clients } = server!;
  const { appendOnly } = server!.get(Storage);
  const isStuck = () =>
    !appendOnly.isRewriting &&
    [...clients.connections.values()].some(({ client }) =>
      client.wait?.state === "postponed"
    );
  let isDone = false;
  const done = work.finally(() => isDone = true);
  done.catch(() => {});
  await world.time.runUntil(() => isDone || isStuck(), Infinity);
  assert.ok(isDone, "a client is stalled, and no checkpoint is under way");
  return await done;
}

Deno.test("no writer is stalled without a checkpoint under way", async () => {
  for (let round = 0; round < ROUNDS; round++) {
    await simulateOnDevice(async (world) => {
      const server = await world.start("a", `${LSM}maxmemory 4mb`);
      slowSyncs(world, server, world.random.integer(1, 150));
      const value = "x".repeat(50_000);
      const write = async (writer: number) => {
        const client = await server.connect();
        for (let i = 0; i < 80; i++) {
          const length = await client.call(
            "RPUSH",
            `${writer}:${i % 2}`,
            value,
          );
          assert.equal(length, (i >> 1) + 1);
        }
      };
      const writers = Array.from({ length: 1 + round % 3 }, (_, i) => write(i));
      await whileLive(world, server, Promise.all(writers));
      assert.ok(Number(await server.info("lsm_stalled_commands")) > 0);
    }, testSeed() + round);
  }
});

Deno.test("a command that alone exceeds the memory for data is accepted, and its keys leave for the disk", () =>
  simulateOnDevice(async (world) => {
    // Half of this is for data.
    const server = await world.start("a", `${LSM}maxmemory 8mb`);
    const mset = (count: number): Promise<unknown> => {
      const pairs = Array.from(
        { length: count },
        (_, i) => [`k${i}`, "x".repeat(18_000)],
      );
      return server.call("MSET", ...pairs.flat());
    };
    for (const count of [250, 150, 150, 150]) {
      assert.equal(await mset(count), "OK");
    }
    assert.ok(Number(await server.info("lsm_evicted_keys")) > 0);
    for (let i = 0; i < 250; i++) {
      assert.equal(await server.call("STRLEN", `k${i}`), 18_000);
    }
  }));

Deno.test("a writer gets an error while checkpoints fail, and room when they work again", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", `${LSM}maxmemory 4mb`);
    let tries = 0;
    server.files.hook = (operation, path) => {
      if (operation !== "open" || !path.endsWith(".sst")) return;
      assert.ok(++tries < 100, "checkpoints are tried without a pause");
      throw new FileError("ENOSPC", path);
    };
    const client = await server.connect();
    const value = "x".repeat(50_000);
    let written = 0;
    for (;; written++) {
      client.post("SET", `k${written}`, value);
      const reply = await whileLive(world, server, client.reply());
      if (!(reply instanceof ReplyError)) continue;
      assert.match(reply.message, /^OOM /);
      break;
    }
    assert.ok(tries < 10, `${tries} checkpoints were tried`);
    server.files.hook = () => {};
    await world.run(3000);
    assert.equal(await client.call("SET", "last", value), "OK");
    assert.equal(await client.call("DBSIZE"), written + 1);
  }));

/** Returns how many commands one client completes in half a second, and the longest wait. */
async function throughput(
  world: World,
  server: SimulatedServer,
  ...command: string[]
): Promise<{ count: number; longestMs: number }> {
  const endMs = world.time.nowMs + 500;
  let longestMs = 0;
  let count = 0;
  for (; world.time.nowMs < endMs; count++) {
    const startMs = world.time.nowMs;
    await server.call(command[0], ...command.slice(1));
    longestMs = Math.max(longestMs, world.time.nowMs - startMs);
  }
  return { count, longestMs };
}

/** Simulates a world in which merges do not end until `release` is called. */
function withStuckMerges(
  test: (world: World, release: () => void) => Promise<void>,
): Promise<void> {
  const { compact } = LocalTables.prototype;
  let isStuck = true;
  LocalTables.prototype.compact = async function (job) {
    while (isStuck) await new Promise((resolve) => setTimeout(resolve, 50));
    return await compact.call(this, job);
  };
  return simulateOnDevice((world) => test(world, () => isStuck = false))
    .finally(() => LocalTables.prototype.compact = compact);
}

async function fillLevel0(
  world: World,
  server: SimulatedServer,
  tables: number,
): Promise<void> {
  while (Number(await server.info("lsm_level0_tables") ?? 0) < tables) {
    await server.call("LSM", "CHECKPOINT");
    await world.run(200);
  }
}

Deno.test("writers slow down gradually while compaction is behind, and readers do not", () =>
  withStuckMerges(async (world, release) => {
    const server = await world.start("a", `${LSM}maxmemory 64mb`);
    const writes = () => throughput(world, server, "INCR", "n");
    const reads = () => throughput(world, server, "GET", "n");
    const full = (await writes()).count;
    const fullReads = (await reads()).count;
    for (const [tables, share] of [[43, 1], [47, 0.75], [51, 0.5], [60, 0.1]]) {
      await fillLevel0(world, server, tables);
      const { count, longestMs } = await writes();
      assert.ok(
        Math.abs(count / full - share) < 0.1,
        `${count} of ${full} at ${tables}`,
      );
      assert.ok(longestMs < 25, `a write waited ${longestMs} ms`);
    }
    assert.ok((await reads()).count > 0.9 * fullReads);
    release();
    await world.run(1000);
    assert.ok((await writes()).count > 0.9 * full);
  }));

Deno.test("a replica whose compaction is behind applies every write", () =>
  withStuckMerges(async (world) => {
    const master = await world.start("a", 'save ""');
    const replica = await world.start(
      "b",
      `${LSM}maxmemory 64mb\nreplicaof ${master.host} ${master.port}`,
    );
    await world.until(
      "the replica is in sync",
      async () => await replica.info("master_link_status") === "up",
    );
    await fillLevel0(world, replica, 59);
    const { count } = await throughput(world, master, "INCR", "n");
    await world.run(200);
    assert.equal(await replica.call("GET", "n"), String(count));
    assert.ok(Number(await replica.info("lsm_stalled_commands")) > 0);
  }));

const DEADLINES = {
  keys: (key: string, atMs: number) => ["SET", key, "v", "PXAT", atMs],
  "hash fields": (
    key: string,
    atMs: number,
  ) => ["HSETEX", key, "PXAT", atMs, "FIELDS", 2, "a", "v", "b", "v"],
};

for (const [name, command] of Object.entries(DEADLINES)) {
  for (const hasChurn of [false, true]) {
    const when = hasChurn ? ", between checkpoints" : "";
    Deno.test(`${name} on disk that share a deadline expire, and so do later ones${when}`, () =>
      simulateOnDevice(async (world) => {
        const server = await world.start("a", `${LSM}maxmemory 64mb`);
        const client = await server.connect();
        const count = 2000;
        const atMs = server.nowMs() + 20_000;
        for (let i = 0; i < count; i++) client.post(...command(`k${i}`, atMs));
        for (let i = 0; i < count; i++) await client.reply();
        await client.call(...command("later", atMs + 1));
        await client.call("SET", "stays", "v");
        await client.call("LSM", "CHECKPOINT");
        await world.run(1000);
        assert.equal(await client.call("LSM", "EVICT"), count + 2);
        await world.run(atMs - server.nowMs());
        await world.until("all have expired", async () => {
          if (hasChurn) await client.call("LSM", "CHECKPOINT").catch(() => {});
          return await client.call("DBSIZE") === 1;
        }, 5000);
      }));
  }
}
