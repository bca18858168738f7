/** Documents when the core's heap or V8's is small. */

import assert from "node:assert/strict";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import {
  fill,
  isOom,
  MIB,
  restart,
  startSmall,
} from "../../../_support/simulation/small_heap.ts";
import { times } from "../suite/_fixture.ts";

const SYNC_AT_ONCE = "repl-diskless-sync-delay 0\n";
/** A small heap has a second tier only if this is set. */
const TIERS = "first-tier-size 1gb\n";

/** A document whose tree is about as large as its text. */
function padded(bytes: number): string {
  return JSON.stringify({ n: 0, gone: 1, s: "x".repeat(bytes) });
}

/** A document whose tree takes 56 bytes for each 3 of its text. */
function arrays(count: number): string {
  return JSON.stringify({ n: 0, a: times(count, () => []) });
}

async function startWithV8Heap(
  node: SimulatedServer,
  mebibytes: number,
): Promise<SimulatedServer> {
  node.v8HeapBytes = mebibytes * MIB;
  await restart(node);
  return node;
}

Deno.test("on a full heap, documents are read and shrunk, and an edit that finds no space changes nothing", () =>
  simulate(async (world) => {
    const node = await startSmall(world, "node", 32);
    await node.call("JSON.SET", "k", "$", padded(100_000));
    await fill(node, 100_000);
    // Small pieces fit into the pages that are too few for a slab of such strings.
    const free = Number(await node.info("aikv_free_pages_bytes"));
    const longer = `"${"y".repeat(free + 400_000)}"`;
    await assert.rejects(node.call("JSON.STRAPPEND", "k", ".s", longer), isOom);
    assert.equal(await node.call("JSON.STRLEN", "k", ".s"), 100_000);
    assert.equal(await node.call("JSON.DEL", "k", "$..gone"), 1);
    assert.equal(await node.call("JSON.DEL", "k", "$.s"), 1);
    assert.equal(await node.call("JSON.GET", "k"), '{"n":0}');
  }));

Deno.test("a master that fills its heap while documents are edited fits a replica and a restart", () =>
  simulate(async (world) => {
    const master = await startSmall(world, "master", 32, SYNC_AT_ONCE);
    const replica = await startSmall(world, "replica", 32);
    await replica.call("REPLICAOF", master.host, master.port);
    assert.equal(await master.call("WAIT", 1, 20_000), 1);
    for (let i = 0; i < 60; i++) {
      await master.call("JSON.SET", `j${i}`, "$", padded(190_000));
      await master.call("JSON.NUMINCRBY", `j${i}`, ".n", 1);
    }
    assert(await fill(master, 190_000) > 60);
    const digest = await master.digest();
    await world.run(2000);
    assert.equal(await replica.digest(), digest);
    assert.equal(await master.info("sync_full"), "1");
    await master.call("SAVE");
    await restart(master);
    assert.equal(await master.digest(), digest);
  }));

// Earlier releases kept documents beside the heap, so their data can exceed it.
for (const how of ["an RDB file", "an append-only file", "a master's stream"]) {
  Deno.test(`data from ${how} whose documents overfill the heap goes to the second tier`, () =>
    simulate(async (world) => {
      const isLogged = how === "an append-only file";
      const source = await world.start(
        "source",
        SYNC_AT_ONCE + TIERS +
          (isLogged ? "appendonly yes\nappendfsync always" : ""),
      );
      const replica = await startSmall(world, "replica", 32, TIERS);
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
      assert(source.server!.core.x.tieredBytes() > 4 * MIB);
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
      const digest = await node.digest();
      const replica = await startWithV8Heap(await world.start("b"), 8);
      await replica.call("REPLICAOF", node.host, node.port);
      await world.run(5000);
      assert.equal(await replica.digest(), digest);
      await restart(node);
      assert.equal(await node.digest(), digest);
    }));
}

Deno.test("a long document in a file is paged if the first tier is full, and stays editable", () =>
  simulate(async (world) => {
    const node = await world.start("node", "first-tier-size 1");
    const text = arrays(30_000);
    await node.call("JSON.SET", "k", "$", text);
    for (const n of [1, 2]) {
      await node.call("SAVE");
      await restart(node);
      assert.equal(node.server!.core.x.pagedValues(), 1);
      assert.equal(await node.call("JSON.NUMINCRBY", "k", ".n", 1), `${n}`);
    }
    assert(await node.call("JSON.GET", "k") === text.replace("0", "2"));
  }));
