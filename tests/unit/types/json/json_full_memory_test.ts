/** Packed documents when the core's heap or V8's is small, and with the LSM engine. */

import assert from "node:assert/strict";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import {
  fill,
  isOom,
  limitHeap,
  MIB,
  restart,
  startSmall,
} from "../../../_support/simulation/small_heap.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import { times } from "../suite/_fixture.ts";
import { expand } from "./_cache_sizes.ts";
import { nodeOf } from "../suite/_simulated.ts";

const SYNC_AT_ONCE = "repl-diskless-sync-delay 0\n";

/** A document whose tree is about as large as its text. */
function padded(bytes: number): string {
  return JSON.stringify({ n: 0, gone: 1, s: "x".repeat(bytes) });
}

/** A document whose tree takes 56 bytes for each 3 of its text. */
function arrays(count: number): string {
  return JSON.stringify({ n: 0, a: times(count, () => []) });
}

async function trees(node: SimulatedServer): Promise<number> {
  return Number(await node.info("json_expanded_documents"));
}

async function startWithV8Heap(
  node: SimulatedServer,
  mebibytes: number,
): Promise<SimulatedServer> {
  node.v8HeapBytes = mebibytes * MIB;
  await restart(node);
  return node;
}

Deno.test("a document that finds no space stays a tree, and is packed when there is some", () =>
  simulate(async (world) => {
    const node = await startSmall(world, "node", 32, "json-cache-size 0");
    await node.call("JSON.SET", "cold", "$", padded(100_000));
    await node.call("JSON.SET", "k", "$", padded(100_000));
    const count = await fill(node, 100_000);
    // The document grows beyond any free block.
    const { x } = node.server!.core;
    x.memoryLimitPages(2 * node.heapPages!);
    await node.call("CONFIG", "SET", "json-cache-size", "1mb");
    await node.call("JSON.STRAPPEND", "k", ".s", `"${"y".repeat(400_000)}"`);
    limitHeap(node, 32);
    await world.run(70_000);
    assert.equal(await trees(node), 1);
    assert.equal(await node.call("JSON.STRLEN", "k", ".s"), 500_000);
    assert.equal(await node.call("JSON.STRLEN", "cold", ".s"), 100_000);
    assert.equal(await node.call("JSON.DEL", "cold", "$.gone"), 1);
    assert.equal(await node.call("DEL", "cold"), 1);
    await node.call("DEL", ...times(count, (i) => `k${i}`));
    await world.run(70_000);
    assert.equal(await trees(node), 0);
    assert.equal(await node.call("JSON.STRLEN", "k", ".s"), 500_000);
  }));

Deno.test("a master that fills its heap while documents are edited fits a replica and a restart", () =>
  simulate(async (world) => {
    const master = await startSmall(world, "master", 32, SYNC_AT_ONCE);
    const replica = await startSmall(world, "replica", 32, "json-cache-size 0");
    await replica.call("REPLICAOF", master.host, master.port);
    assert.equal(await master.call("WAIT", 1, 20_000), 1);
    for (let i = 0; i < 60; i++) {
      await master.call("JSON.SET", `j${i}`, "$", padded(190_000));
      expand(master, `j${i}`);
      await master.call("JSON.NUMINCRBY", `j${i}`, ".n", 1);
    }
    assert.equal(await trees(master), 60);
    assert(await fill(master, 190_000) > 60);
    const digest = await master.digest();
    await world.run(2000);
    assert.equal(await replica.digest(), digest);
    assert.equal(await master.info("sync_full"), "1");
    await master.call("SAVE");
    await restart(master);
    assert.equal(await master.digest(), digest);
  }));

for (const how of ["an RDB file", "an append-only file", "a master's stream"]) {
  Deno.test(`data from ${how} that fits only with its documents as trees is accepted`, () =>
    simulate(async (world) => {
      const isLogged = how === "an append-only file";
      const source = await world.start(
        "source",
        SYNC_AT_ONCE + (isLogged ? "appendonly yes\nappendfsync always" : ""),
      );
      const replica = await startSmall(world, "replica", 32);
      if (how === "a master's stream") {
        await replica.call("REPLICAOF", source.host, source.port);
        assert.equal(await source.call("WAIT", 1, 20_000), 1);
      }
      // Databases are saved in order, so the documents fill the heap first.
      for (let i = 0; i < 100; i++) {
        await source.call("JSON.SET", `j${i}`, "$", padded(190_000));
      }
      const client = await source.connect();
      await client.call("SELECT", 1);
      for (let i = 0; i < 100; i++) {
        await client.call("SETRANGE", `s${i}`, 190_000, "x");
      }
      const digest = await source.digest();
      if (how === "a master's stream") {
        await world.run(2000);
        assert.equal(await replica.digest(), digest);
        return assert.equal(await source.info("sync_full"), "1");
      }
      if (!isLogged) await source.call("SAVE");
      source.kill();
      source.heapPages = replica.heapPages;
      await source.start();
      assert.equal(await source.digest(), digest);
      assert(await trees(source) > 10);
    }));
}

for (const preamble of ["yes", "no"]) {
  Deno.test(`documents whose trees exceed V8's heap are stored, read, replicated and loaded (aof-use-rdb-preamble ${preamble})`, () =>
    simulate(async (world) => {
      const settings =
        `${SYNC_AT_ONCE}appendonly yes\nappendfsync always\naof-use-rdb-preamble ${preamble}`;
      const node = await startWithV8Heap(await world.start("a", settings), 8);
      const keys = times(150, (i) => `k${i}`);
      for (const key of keys) {
        await node.call("JSON.SET", key, "$", arrays(2000));
      }
      await node.call("BGREWRITEAOF");
      for (const key of keys) await node.call("JSON.SET", key, "$.n", 1);
      assert.deepEqual(
        await node.call("JSON.MGET", ...keys, ".n"),
        keys.map(() => "1"),
      );
      assert(Number(await node.info("json_expanded_bytes")) < 5 * MIB);
      const digest = await node.digest();
      const replica = await startWithV8Heap(await world.start("b"), 8);
      await replica.call("REPLICAOF", node.host, node.port);
      await world.run(5000);
      assert.equal(await replica.digest(), digest);
      await restart(node);
      assert.equal(await node.digest(), digest);
    }));
}

Deno.test("documents too large to pack have their own limit, at which packed ones can be read and shrunk", () =>
  simulate(async (world) => {
    const node = await startWithV8Heap(await world.start("node"), 8);
    const keys = times(100, (i) => `k${i}`);
    for (const key of keys) await node.call("JSON.SET", key, "$", arrays(2000));
    const script =
      "for _, key in ipairs(KEYS) do redis.call('JSON.DEL', key, '$.n') end";
    assert.match(
      String(nodeOf(node).send(["EVAL", script, "100", ...keys])),
      /OOM/,
    );
    await assert.rejects(async () => {
      for (let i = 0; i < 30; i++) {
        await node.call("JSON.SET", `large${i}`, "$", padded(200_000));
      }
    }, isOom);
    await world.run(70_000);
    assert.equal(await trees(node), 20);
    for (const key of keys) {
      assert.equal(await node.call("JSON.GET", key, ".n"), "0");
      assert.equal(await node.call("JSON.DEL", key, "$.n"), 1);
    }
    const digest = await node.digest();
    await node.call("SAVE");
    await restart(node);
    assert.equal(await node.digest(), digest);
  }));

Deno.test("packing and expanding leave an entry of the LSM engine clean", () =>
  simulate(async (world) => {
    const node = await world.start("node", 'save ""\nstorage-engine lsm');
    await node.call("JSON.SET", "k", "$", arrays(100));
    expand(node, "k");
    await node.call("JSON.SET", "k", "$.n", 1);
    await checkpoint(world, node);
    await world.run(12_000);
    assert.equal(await trees(node), 0);
    expand(node, "k");
    await node.call("LSM", "EVICT");
    assert.equal(node.server!.core.x.databaseKeys(0), 0);
    // A fetch makes no tree.
    assert.equal(await node.call("JSON.GET", "k", ".n"), "1");
    assert.equal(await node.info("json_expansions"), "2");
  }));
