/** The pages of deleted values, in a simulated world: they all go, and no others. */

import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import { idOfPage, PAGES } from "../../src/persistence/lsm/page_keys.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { damageValue, filler } from "./_damaged_store.ts";
import {
  type Command,
  maintain,
  metric,
  noise,
  pipeline,
} from "./_lsm_world.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const LSM =
  'storage-engine lsm\nsave ""\nmaxmemory 256mb\nhz 2\nappendfsync always\nlsm-paging-threshold 1\nlist-max-listpack-size 2\n';
const ELEMENT_BYTES = 1000;
const ELEMENTS = 10;
const IDLE_MS = 120_000;

function push(world: World, key: string, elements = ELEMENTS): Command {
  const values = Array.from(
    { length: elements },
    () => noise(world, ELEMENT_BYTES),
  );
  return ["RPUSH", key, ...values];
}

/** Writes paged lists, and leaves them in the last level and not in memory. */
async function fill(
  world: World,
  server: SimulatedServer,
  prefix: string,
  count: number,
): Promise<void> {
  await pipeline(server, count, (i) => push(world, prefix + i));
  await maintain(world, server, "CHECKPOINT", "COMPACT", "EVICT");
}

/** The number of values that have pages in the store. */
function storedValues({ server }: SimulatedServer): number {
  using scan = server!.get(Storage).engine!.keys.store.scan(0);
  scan.seek(PAGES.from, PAGES.to);
  const ids = new Set<number>();
  for (let entry; (entry = scan.nextReadable(() => {})) !== null;) {
    ids.add(idOfPage(entry.key));
  }
  return ids.size;
}

/** Counts the range deletions of pages from now on. */
function countRanges({ server }: SimulatedServer): () => number {
  const { store } = server!.get(Storage).engine!.keys;
  const dropRange = store.dropRange.bind(store);
  let count = 0;
  store.dropRange = (from, to) => {
    if (PAGES.from.every((byte, i) => from[i] === byte)) count++;
    return dropRange(from, to);
  };
  return () => count;
}

/** An idle server keeps the pages of so many values, gives the space back and comes to rest. */
async function assertCollects(
  world: World,
  server: SimulatedServer,
  values: number,
): Promise<void> {
  const digest = await server.digest();
  await world.run(IDLE_MS);
  assert.equal(storedValues(server), values);
  const bytes = await metric(server, "file_bytes");
  assert.ok(
    bytes < values * ELEMENTS * ELEMENT_BYTES * 1.2 + 80_000,
    `${bytes} bytes`,
  );
  const checkpoints = await metric(server, "checkpoints");
  await world.run(IDLE_MS);
  assert.equal(await metric(server, "checkpoints"), checkpoints);
  await server.call("LSM", "EVICT");
  assert.equal(await server.digest(), digest);
}

Deno.test("small values that are deleted, replaced or expired get tombstones; moved ones stay", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server, "k", 400);
    assert.equal(storedValues(server), 400);
    const ranges = countRanges(server);
    const ways: ((key: string) => Command)[] = [
      (key) => ["DEL", key],
      (key) => ["UNLINK", key],
      (key) => ["SET", key, "v"],
      (key) => ["PEXPIRE", key, 1],
      (key) => ["LTRIM", key, 1, 0],
      (key) => ["RENAME", key, "target"],
      (key) => ["RENAME", key, `${key}:renamed`],
      (key) => ["MOVE", key, 1],
    ];
    await pipeline(server, 400, (i) => ways[i % ways.length](`k${i}`));
    await server.call("SWAPDB", 1, 2);
    await assert.rejects(
      server.call("EVAL", "redis.call('DEL', 'target') error('no')", 0),
    );
    await world.run(1000);
    await assertCollects(
      world,
      server,
      100 + Number(await server.call("EXISTS", "target")),
    );
    assert.equal(ranges(), 0);
  }));

Deno.test("a large value goes with one range deletion", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server, "before", 2);
    await server.call("CONFIG", "SET", "lsm-churn", "yes");
    await server.call(...push(world, "large"));
    await server.call("CONFIG", "SET", "lsm-churn", "no");
    const elements = Array.from({ length: 1000 }, () => "x".repeat(100));
    await pipeline(server, 10, () => ["RPUSH", "large", ...elements]);
    await fill(world, server, "after", 2);
    const ranges = countRanges(server);
    await server.call("DEL", "large");
    await assertCollects(world, server, 4);
    assert.equal(ranges(), 1);
  }));

Deno.test("a flush leaves no pages, except those of other databases and of new keys", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server, "k", 600);
    for (const key of ["k0", "k10", "k300"]) await server.call("MOVE", key, 1);
    await server.call("LLEN", "k400");
    const ranges = countRanges(server);
    await server.call("FLUSHDB");
    await server.call(...push(world, "k5"));
    await assertCollects(world, server, 4);
    assert.equal(ranges(), 2);
    await server.call("FLUSHALL");
    await assertCollects(world, server, 0);
  }));

Deno.test("the pages of a slot that has moved away are collected", () =>
  simulate(async (world) => {
    const [source, target] = await startCluster(world, 2, LSM);
    await fill(world, source, "{b}", 40);
    const slot = Number(await source.call("CLUSTER", "KEYSLOT", "b"));
    await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    await world.run(IDLE_MS);
    assert.equal(storedValues(source), 0);
    assert.equal(await target.call("DBSIZE"), 40);
  }));

Deno.test("a value whose head is unreadable keeps its pages until the key is deleted", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    const name = filler(world);
    await server.call(...push(world, name));
    await maintain(world, server, "CHECKPOINT");
    server.kill();
    damageValue(server, name);
    await server.start();
    await world.run(IDLE_MS);
    assert.equal(storedValues(server), 1);
    assert.equal(await server.call("DEL", name), 1);
    await world.run(IDLE_MS);
    assert.equal(storedValues(server), 0);
  }));

Deno.test("pages are collected after a power cut or a failed write at any point", async () => {
  let isHit = true;
  for (let operations = 0; isHit; operations += 3) {
    await simulate(async (world) => {
      const server = await world.start("a", LSM);
      await fill(world, server, "k", 30);
      await pipeline(server, 10, (i) => ["MOVE", `k${i}`, 1]);
      await pipeline(server, 10, (i) => ["DEL", `k${10 + i}`]);
      await server.call("FLUSHDB");
      const digest = await server.digest();
      let left = operations;
      server.files.hook = (operation, path) => {
        if (!/write|sync|rename|remove/.test(operation) || left-- !== 0) return;
        if (operations % 2 === 0) server.cutPowerAfter(0);
        else if (!path.includes("log")) {
          throw new FileError("EIO", operation, path);
        }
      };
      await world.run(IDLE_MS);
      isHit = left < 0;
      assert.ok(isHit || operations > 20);
      if (!server.isAlive) await server.start();
      server.files.hook = () => {};
      await assertCollects(world, server, 10);
      assert.equal(await server.digest(), digest);
    });
  }
});

Deno.test("the disk limit counts the pages of the values that it evicts", () =>
  simulate(async (world) => {
    const limit = 2_000_000;
    const server = await world.start(
      "a",
      `${LSM}hz 10\nlsm-max-disk ${limit}\nmaxmemory-policy allkeys-lru`,
    );
    const capacity = limit * 0.85 / (4 * ELEMENTS * ELEMENT_BYTES);
    for (let i = 0; i < 6 * capacity; i++) {
      await server.call(...push(world, `k${i}`, 4 * ELEMENTS));
      await world.run(200);
      assert.ok(await metric(server, "file_bytes") < limit * 1.1);
      const keys = Number(await server.call("DBSIZE"));
      assert.ok(keys > Math.min(i, capacity * 0.85), `${keys} keys`);
    }
    await world.run(IDLE_MS);
    assert.equal(storedValues(server), await server.call("DBSIZE"));
  }));
