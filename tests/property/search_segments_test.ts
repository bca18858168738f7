/** Indexes in the LSM store: what they write and keep in memory, and what faults do to them. */

import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import { scaled } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import {
  infoOf,
  keysOf,
  run,
  serverTest,
} from "../unit/search/catalog/_server.ts";
import { checkpoint, damageValue, pipeline } from "./_damaged_store.ts";

/** The indexes get 4 MiB of it. */
const LSM = "storage-engine lsm\nmaxmemory 16mb\nrepl-diskless-sync-delay 0\n";
const CREATE =
  "FT.CREATE i SCHEMA t TEXT s TAG SORTABLE n NUMERIC v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 EF_CONSTRUCTION 16";

const storeOf = (node: SimulatedServer) =>
  node.server!.get(Storage).engine!.keys.store;
const countOf = async (node: SimulatedServer, query = "all") =>
  (await run(node, "FT.SEARCH i", query, "LIMIT", 0, 0))[0];
const vectorOf = (n: number) => new Uint8Array(Float32Array.of(n, 0).buffer);
const noise = ({ random }: World, bytes: number) =>
  random.bytes(bytes / 2).toHex();

async function fill(
  world: World,
  node: SimulatedServer,
  from: number,
  to: number,
  bytes = 200,
) {
  for (; from < to; from += 100) {
    const numbers = Array.from({ length: 100 }, (_, at) => from + at);
    await pipeline(
      node,
      numbers.flatMap((n) => [
        [
          "HSET",
          `k${n}`,
          "t",
          `all w${n}`,
          "s",
          noise(world, bytes),
          "n",
          n,
          "v",
          vectorOf(n),
        ],
        ["EXPIRE", `k${n}`, 100_000 + n],
      ]),
    );
  }
}

/** Lets the merges end, and a checkpoint store their results. */
async function settle(world: World, node: SimulatedServer) {
  await checkpoint(world, node);
  await world.run(6000);
  assert.equal(await node.info("search_merges_running"), "0");
  await checkpoint(world, node);
}

async function assertAnswers(node: SimulatedServer, count: number) {
  assert.equal(await countOf(node), count);
  assert.equal(await countOf(node, "@n:[10 19]"), 10);
  assert.deepEqual(await keysOf(node, "i", "w77"), ["k77"]);
  assert.equal((await run(node, "FT.SEARCH i * SORTBY s LIMIT 0 1"))[0], count);
  const knn = [
    "*=>[KNN 1 @v $v]",
    "NOCONTENT",
    "DIALECT",
    2,
    "PARAMS",
    2,
    "v",
    vectorOf(50.2),
  ];
  assert.deepEqual(await run(node, "FT.SEARCH i", ...knn), [1, "k50"]);
}

async function assertNotRebuilt(node: SimulatedServer) {
  assert.doesNotMatch(node.log.join("\n"), /rebuilding/);
  assert.equal(Number((await infoOf(node, "i")).total_indexing_time), 0);
}

serverTest(
  "an index of several times its budget is written once, reopened, replicated and deleted",
  async (node, world) => {
    const assertWithinBudget = async (one: SimulatedServer) => {
      const bytes = Number(await one.info("search_used_memory_indexes"));
      assert(bytes < 1.1 * one.server!.engine!.indexBytesMax, `${bytes} bytes`);
    };
    await run(node, CREATE);
    for (let n = 0; n < 4000; n += 500) {
      await fill(world, node, n, n + 500, 2000);
      await assertWithinBudget(node);
    }
    await settle(world, node);
    await assertAnswers(node, 4000);
    await world.run(200);
    await assertWithinBudget(node);

    // With the index at its limit, keys have the other 4 MiB.
    await pipeline(
      node,
      Array.from({ length: 2500 }, (_, n) => ["HGET", `k${n}`, "n"]),
    );
    const keyBytes = Number(await node.info("aikv_first_tier_bytes"));
    assert(keyBytes > 2.5 * 2 ** 20, `keys have ${keyBytes} bytes`);

    for (const write of ["SET other 1", "HSET k0 n -1", "DEL k1"]) {
      const before = storeOf(node).statistics.userBytes;
      await run(node, write);
      await checkpoint(world, node);
      const bytes = storeOf(node).statistics.userBytes - before;
      assert(bytes < 32_000, `${write}: ${bytes} bytes`);
    }

    await restart(node);
    assert(Number(await node.info("search_page_fetches")) < 100);
    const replica = await world.start(
      "replica",
      `${LSM}replicaof ${node.host} ${node.port}\n`,
    );
    await world.until(
      "it has synchronized",
      async () => await replica.info("master_link_status") === "up",
    );
    for (const one of [node, replica]) {
      await assertAnswers(one, 3999);
      await assertNotRebuilt(one);
      await assertWithinBudget(one);
    }
    replica.aheadMs += 200_000_000;
    assert.equal(await countOf(replica), 0);

    await run(node, "FT.DROPINDEX i DD");
    await checkpoint(world, node);
    await run(node, "LSM COMPACT");
    await world.until(
      "the pages are deleted",
      () => storeOf(node).statistics.fileBytes < 200_000,
    );
    assert.deepEqual(
      node.files.readDirectory("lsm").filter((name) => name.startsWith("SWAP")),
      [],
    );
  },
  LSM,
);

serverTest(
  "power cuts during merges and checkpoints lose no document and rebuild nothing",
  async (node, world) => {
    await run(node, CREATE);
    await checkpoint(world, node);
    for (let round = 1; round <= scaled(12); round++) {
      await fill(world, node, 100 * round - 100, 100 * round + 200, 600);
      await world.run(world.random.pick([0, 3100]));
      node.cutPowerAfter(world.random.integer(1, 45));
      node.server!.get(Storage).appendOnly.rewrite();
      await world.run(500);
      if (node.isAlive) node.cutPower();
      await node.start();
      await assertAnswers(node, 100 * round + 200);
    }
    assert.doesNotMatch(node.log.join("\n"), /rebuilding/);
  },
  `${LSM}appendfsync always\n`,
);

serverTest(
  "a corrupt page fails a query but no snapshot, and the index is rebuilt",
  async (node, world) => {
    await run(node, CREATE);
    await fill(world, node, 0, 300);
    // Only the index has the text in lower case.
    const text = world.random.bytes(9000).toBase64();
    await run(node, "HSET k5 s", text);
    await settle(world, node);
    await run(node, "LSM COMPACT");
    for (const which of ["first", "last"] as const) {
      damageValue(node, text.toLowerCase(), which);
    }
    await restart(node);
    await run(node, "DEBUG PAUSE-CRON 1");
    await assert.rejects(
      run(node, "FT.SEARCH i * SORTBY s"),
      /index cannot be read from disk/,
    );
    assert.equal(await run(node, "SAVE"), "OK");
    await run(node, "DEBUG PAUSE-CRON 0");
    await world.run(1000);
    assert.match(
      node.log.join("\n"),
      /A segment of the index "i".* is corrupt/,
    );
    await assertAnswers(node, 300);
  },
  LSM,
);

serverTest(
  "an index catches up after its swap file or its checkpoints have failed",
  async (node, world) => {
    await run(node, CREATE);
    let count = 0;
    for (const failing of [/SWAP-/, /\.sst$/]) {
      node.files.hook = (operation, path) => {
        if (operation.includes("write") && failing.test(path)) {
          throw new FileError("ENOSPC", "No space left on device");
        }
      };
      await fill(world, node, count, count += 1000, 1000);
      await run(node, "BGREWRITEAOF").catch(() => {});
      await world.run(3000);
      node.files.hook = () => {};
      await world.run(10_000);
      await settle(world, node);
      await assertAnswers(node, count);
    }
    assert.match(node.log.join("\n"), /swap file of the LSM store failed/);
    await restart(node);
    await assertAnswers(node, count);
    await assertNotRebuilt(node);
  },
  LSM,
);

for (const settings of ["", LSM]) {
  serverTest(
    `a snapshot that is given up releases its segments (${
      settings ? "LSM" : "memory"
    })`,
    async (node, world) => {
      await run(node, CREATE);
      await fill(world, node, 0, 300);
      await run(node, "CONFIG SET rdb-key-save-delay 100000");
      await run(node, "BGSAVE");
      await world.run(1000);
      await run(node, "FT.DROPINDEX i");
      assert(node.server!.keyspace.indexBytes > 0);
      node.server!.get(Storage).snapshots.writer.failLast();
      await world.run(1000);
      assert.equal(node.server!.keyspace.indexBytes, 0);
    },
    settings,
  );
}

serverTest(
  "before a replica loads an index, its keys leave the memory for it",
  async (node, world) => {
    await run(node, CREATE);
    await fill(world, node, 0, 2200, 2000);
    const replica = await world.start(
      "replica",
      `${LSM}replicaof ${node.host} ${node.port}\n`,
    );
    const { core, engine, observers } = replica.server!;
    const { restore } = observers;
    let freeBytes = 0;
    observers.restore = (...args) => {
      freeBytes = engine.memoryMax - core.x.memoryUsed();
      restore.apply(observers, args);
    };
    await world.until(
      "it has synchronized",
      async () => await replica.info("master_link_status") === "up",
    );
    assert(freeBytes >= engine.indexBytesMax, `${freeBytes} bytes were free`);
    await assertAnswers(replica, 2200);
    await assertNotRebuilt(replica);
  },
  LSM,
);

serverTest(
  "no merge rewrites an index while its keys are deleted with it",
  async (node, world) => {
    await run(node, CREATE);
    await fill(world, node, 0, 1500, 2000);
    await settle(world, node);
    const { pageFiles } = node.server!.get(Storage).engine!.keys;
    const { create } = pageFiles;
    let fileCount = 0;
    pageFiles.create = (
      ...args
    ) => (fileCount++, create.apply(pageFiles, args));
    await run(node, "FT.DROPINDEX i DD");
    assert.equal(await run(node, "DBSIZE"), 0);
    assert.equal(fileCount, 0);
  },
  LSM,
);
