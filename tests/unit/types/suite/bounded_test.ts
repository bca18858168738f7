/**
 * The contract of every type with the LSM engine: a command on a large value costs what it
 * touches, and no way in or out needs the value in memory. It counts bytes and pages, not time.
 */

import assert from "node:assert/strict";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { sampled } from "../../../_support/scale.ts";
import { evictAll, isPaged, pagesReadBy } from "../../../property/_paged.ts";
import { largeValue } from "./_large.ts";
import { nodeOf, pipeline, simulateEachType } from "./_simulated.ts";

const MIB = 2 ** 20;
const VALUE_BYTES = sampled(32, 24) * MIB;
/** It leaves 4 MiB for data. */
const CONFIG = `storage-engine lsm
maxmemory 8mb
enable-debug-command yes
repl-diskless-sync-delay 0
`;
/** The memory for data, dirty pages that wait for a checkpoint, and the buffers of a file. */
const HEAP_BYTES_MAX = 20 * MIB;
const PAGES_MAX = 200;
const CHECKPOINT_BYTES_MAX = 1e6;
const CHUNK_BYTES = 50_000;

/** Starts a server whose `peakBytes` are sampled whenever it moves a page, or loads or saves a piece. */
async function startWatched(world, name, config = CONFIG) {
  const server = await world.start(name, config);
  const { core: { x } } = server.server;
  server.peakBytes = 0;
  server.segmentBytes = 0;
  const watch = (owner, method, see = () => {}) => {
    const call = owner[method];
    Object.defineProperty(owner, method, {
      value: (...args) => {
        const result = call.apply(owner, args);
        server.peakBytes = Math.max(server.peakBytes, x.memoryUsed());
        see(result);
        return result;
      },
    });
  };
  const { pages } = server.server.get(Storage).engine.keys;
  for (const method of ["fetchPage", "swapOut"]) watch(pages, method);
  for (const method of ["loadStep", "snapshotStep", "storedViewWrite"]) {
    watch(x, method);
  }
  watch(x, "loadCutSegment", (length) => server.segmentBytes += length);
  return server;
}

function assertSmallHeap({ peakBytes, segmentBytes }, when) {
  assert.ok(
    peakBytes > 0 && peakBytes <= HEAP_BYTES_MAX,
    `a heap of ${peakBytes} bytes ${when}`,
  );
  assert.equal(segmentBytes, 0, `bytes of the value outside the heap ${when}`);
}

async function startWithValue(
  world,
  fixture,
  bytes = VALUE_BYTES,
  config = CONFIG,
) {
  const server = await startWatched(world, "master", config);
  for (const command of largeValue(fixture, "k", bytes)) {
    await server.call(...command);
  }
  await evictAll(world, server);
  assert.ok(isPaged(server, "k"), "the value is paged");
  return server;
}

/** The bytes of keys and pages that the next checkpoints are given. */
async function checkpointBytes(world, server) {
  const { store } = server.server.get(Storage).engine.keys;
  let bytes = 0;
  const { beginBatch } = store;
  store.beginBatch = (...args) => {
    const batch = beginBatch.apply(store, args);
    const { add } = batch;
    batch.add = (chunk) => {
      bytes += chunk.length;
      add.call(batch, chunk);
    };
    return batch;
  };
  await evictAll(world, server);
  delete store.beginBatch;
  return bytes;
}

const digestOf = (server, key = "k") =>
  server.call("DEBUG", "DIGEST-VALUE", key);

/** Returns the replica, which has been restarted as a master. */
async function assertBounded(world, master, commands) {
  assertSmallHeap(master, "after writing");
  for (const command of commands) {
    const pages = await pagesReadBy(world, master, command.split(" "));
    assert.ok(pages <= PAGES_MAX, `${command} has read ${pages} pages`);
  }
  const bytes = await checkpointBytes(world, master);
  assert.ok(
    bytes > 0 && bytes < CHECKPOINT_BYTES_MAX,
    `${commands.at(-1)} has written ${bytes} bytes`,
  );

  const replica = await startWatched(world, "replica");
  await replica.call("REPLICAOF", master.host, String(master.port));
  await master.call("SET", "other", "1");
  assert.equal(await master.call("WAIT", 1, 60_000), 1);
  assertSmallHeap(master, "after a full sync");
  assertSmallHeap(replica, "on the replica");

  const digest = await digestOf(master);
  assert.deepEqual(await digestOf(replica), digest);
  await replica.call("REPLICAOF", "NO", "ONE");
  await restart(replica);
  assert.deepEqual(await digestOf(replica), digest, "after a restart");
  return replica;
}

simulateEachType(
  "a large value costs what a command touches, and travels in pieces",
  async (world, fixture) => {
    const { read, write } = fixture.touches("k");
    const master = await startWithValue(world, fixture);
    await assertBounded(world, master, [read, write]);
  },
);

Deno.test("stream: pending entries are paged too, however few entries are left", () =>
  simulate(async (world) => {
    const master = await startWatched(world, "master");
    await master.call("XGROUP", "CREATE", "k", "g", "0", "MKSTREAM");
    for (let ms = 1; ms <= 100; ms++) {
      await pipeline(master, [
        ...Array(1000).fill(["XADD", "k", `${ms}-*`, "f", "v"]),
        ["XREADGROUP", "GROUP", "g", `c${ms % 3}`, "STREAMS", "k", ">"],
        ["XTRIM", "k", "MAXLEN", "10"],
      ]);
    }
    await evictAll(world, master);
    const replica = await assertBounded(world, master, [
      "XPENDING k g",
      "XPENDING k g IDLE 1000000000 - + 10",
      "XPENDING k g 50 + 10 c1",
      "XREADGROUP GROUP g c2 COUNT 5 STREAMS k 25",
      "XAUTOCLAIM k g d 0 75 COUNT 5",
      "XNACK k g FAIL IDS 2 100-999 7-7",
      "XACK k g 12-1 90-1",
    ]);
    const payload = nodeOf(master).run("DUMP", "k");
    assert.ok(nodeOf(replica).run("DUMP", "k") === payload, "the same groups");
    const summary = await replica.call("XPENDING", "k", "g");
    assert.deepEqual(summary.slice(0, 3), [99_993, "1-0", "100-999"]);
    const destroy = ["XGROUP", "DESTROY", "k", "g"];
    assert.ok(await pagesReadBy(world, replica, destroy) < 500);
    assert.ok(await replica.call("MEMORY", "USAGE", "k") < 100_000);
  }));

Deno.test("stream: a head that fills the memory for data keeps no other write out", () =>
  simulate(async (world) => {
    const server = await world.start("master", `${CONFIG}maxmemory 64mb\n`);
    await pipeline(server, [
      ["XGROUP", "CREATE", "k", "g", "0", "MKSTREAM"],
      ...Array(1000).fill(["XADD", "k", "*", "f", "v".repeat(100)]),
      ...Array.from(
        { length: 4500 },
        (_, n) => ["XGROUP", "CREATECONSUMER", "k", "g", `${n}`.padEnd(1000)],
      ),
    ]);
    await evictAll(world, server);
    await server.call("CONFIG", "SET", "maxmemory", "8mb");
    for (let n = 0; n < 8; n++) {
      await server.call(
        ..."XREADGROUP GROUP g c COUNT 1 STREAMS k >".split(" "),
      );
      assert.equal(await server.call("SET", "other", n), "OK");
    }
  }));

simulateEachType(
  "a paged value is restored from a payload, and from its chunks",
  async (world, fixture) => {
    const server = await startWithValue(
      world,
      fixture,
      2 * MIB,
      `${CONFIG}maxmemory 64mb\n`,
    );
    const node = nodeOf(server);
    const payload = node.run("DUMP", "k");
    for (let at = 0; at < payload.length; at += CHUNK_BYTES) {
      node.run("RPUSH", "chunks", payload.slice(at, at + CHUNK_BYTES));
    }
    node.run("RESTORE-CHUNKS", "chunked", "0", "chunks");
    node.run("RESTORE", "whole", "0", payload);
    await evictAll(world, server);
    for (const key of ["chunked", "whole"]) {
      assert.ok(isPaged(server, key), `${key} is paged`);
      assert.deepEqual(
        await digestOf(server, key),
        await digestOf(server),
        key,
      );
    }
  },
);
