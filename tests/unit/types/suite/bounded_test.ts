/**
 * The contract of every type with the LSM engine: a command on a large value costs what it
 * touches, and no way in or out needs the value in memory. It counts bytes and pages, not time.
 */

import assert from "node:assert/strict";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { evictAll, isPaged, pagesReadBy } from "../../../property/_paged.ts";
import { largeValue } from "./_large.ts";
import { nodeOf, simulateEachType } from "./_simulated.ts";

const MIB = 2 ** 20;
const VALUE_BYTES = 32 * MIB;
/** It leaves 4 MiB for data. */
const CONFIG = `storage-engine lsm
maxmemory 8mb
enable-debug-command yes
repl-diskless-sync-delay 0
`;
/** The heap never shrinks, so its size is its peak. */
const HEAP_BYTES_MAX = 28 * MIB;
const PAGES_MAX = 100;
const CHECKPOINT_BYTES_MAX = 1e6;
const CHUNK_BYTES = 50_000;

function assertSmallHeap({ server }, when) {
  const bytes = server.core.u8.length;
  assert.ok(bytes <= HEAP_BYTES_MAX, `a heap of ${bytes} bytes ${when}`);
}

async function startWithValue(world, fixture, bytes = VALUE_BYTES) {
  const server = await world.start("master", CONFIG);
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

simulateEachType(
  "a large value costs what a command touches, and travels in pieces",
  async (world, fixture) => {
    const master = await startWithValue(world, fixture);
    assertSmallHeap(master, "after writing");

    const { read, write } = fixture.touches("k");
    for (const command of [read, write]) {
      const pages = await pagesReadBy(world, master, command.split(" "));
      assert.ok(pages <= PAGES_MAX, `${command} has read ${pages} pages`);
    }
    const bytes = await checkpointBytes(world, master);
    assert.ok(
      bytes > 0 && bytes < CHECKPOINT_BYTES_MAX,
      `${write} has written ${bytes} bytes`,
    );

    const replica = await world.start("replica", CONFIG);
    const { x } = replica.server.core;
    const { loadCutSegment } = x;
    let segmentBytes = 0;
    Object.defineProperty(x, "loadCutSegment", {
      value: (least) => {
        const length = loadCutSegment(least);
        segmentBytes += length;
        return length;
      },
    });
    await replica.call("REPLICAOF", master.host, String(master.port));
    await world.until(
      "the replica is in sync",
      () => replica.server.replication.isLinkUp === true,
    );
    assertSmallHeap(master, "after a full sync");
    assertSmallHeap(replica, "on the replica");
    assert.equal(segmentBytes, 0, "bytes of the value outside the heap");

    const digest = await digestOf(master);
    assert.deepEqual(await digestOf(replica), digest);
    await replica.call("REPLICAOF", "NO", "ONE");
    await restart(replica);
    assert.deepEqual(await digestOf(replica), digest, "after a restart");
  },
);

simulateEachType(
  "a paged value is restored from a payload, and from its chunks",
  async (world, fixture) => {
    const server = await startWithValue(world, fixture, 2 * MIB);
    await server.call("CONFIG", "SET", "maxmemory", "64mb");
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
