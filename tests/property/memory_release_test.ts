/** Servers whose `madvise` overwrites the released pages, so that any use of them shows. */

import assert from "node:assert/strict";
import { toBytes } from "../../src/base/byte_string.ts";
import type { SeededRandom } from "../_support/mod.ts";
import type { SimulatedServer, World } from "../_support/simulation/mod.ts";
import { fill, MIB, restart } from "../_support/simulation/small_heap.ts";
import { Draw } from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import { inWorlds } from "./_worlds.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const POISON = 0xa5;
/** Defragmentation empties slabs all the time. */
const DEFRAG = "activedefrag yes\nactive-defrag-ignore-bytes 1\n";
const ENGINES: Readonly<Record<string, string>> = {
  memory: "appendonly yes\nsave ''\n",
  lsm: "storage-engine lsm\nmaxmemory 64mb\nsave ''\n",
};

interface Releasing {
  readonly node: SimulatedServer;
  /** Bytes released so far, by the memory that they were in. */
  readonly released: Map<ArrayBuffer, number>;
}

async function startReleasing(
  world: World,
  settings: string,
): Promise<Releasing> {
  const node = await world.start("node", settings);
  const released = new Map<ArrayBuffer, number>();
  node.releasePages = (pages) => {
    const { buffer, length } = pages.fill(POISON);
    released.set(buffer, (released.get(buffer) ?? 0) + length);
    return true;
  };
  await restart(node);
  return { node, released };
}

async function dirtyBytes(node: SimulatedServer): Promise<number> {
  return Number(await node.info("allocator_rss_bytes"));
}

/** Commands of all types, and those that take or free many pages. */
function randomCommands(random: SeededRandom): string[][] {
  const big = `big:${random.integer(0, 9)}`;
  const text = "x".repeat(random.integer(1, 200_000));
  const { folder: own, writes } = random.pick(FIXTURES);
  const key = (folder: string = own): string =>
    `${folder}:${random.integer(0, 3)}`;
  const write = random.pick(writes)(new Draw(random, key));
  const purge = ["MEMORY", "PURGE"];
  const script = `redis.call('DEL', KEYS[1]) redis.call('MEMORY', 'PURGE')`;
  return random.pickWeighted<string[][]>([
    [60, [write]],
    [8, [["APPEND", big, text]]],
    [8, [["RPUSH", big, ...new Array(50).fill(text.slice(0, 3000))]]],
    [8, [["UNLINK", big]]],
    [10, [purge]],
    [3, [["MULTI"], ["DEL", big], purge, write, ["EXEC"]]],
    [3, [["EVAL", `${script} error('rolled back')`, "1", big]]],
    [2, [["BGSAVE"]]],
    [2, [["BGREWRITEAOF"]]],
    [0.3, [["FLUSHALL", "ASYNC"]]],
  ]);
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`${engine}: releasing pages changes no data, log or replication stream`, () =>
    inWorlds(async (world) => {
      const { node, released } = await startReleasing(world, settings + DEFRAG);
      const replica = await world.start("replica", "save ''\n");
      await replica.call("REPLICAOF", node.host, node.port);
      const client = await node.connect();
      for (let step = 1; step <= 1000; step++) {
        for (const command of randomCommands(world.random)) {
          client.post(...command.map(toBytes));
          await client.reply();
        }
        if (step % 500 === 0) await world.run(11_000);
      }
      assert.equal(await client.call("WAIT", 1, 5000), 1);
      const expected = await replica.digest();
      assert.equal(await node.digest(), expected);
      const { core } = node.server!;
      assert.equal(core.x.memoryCheck(), 0);
      assert(released.get(core.u8.buffer)! > MIB);
      await restart(node);
      assert.equal(await node.digest(), expected);
    }, 1));
}

const REMOVALS: Readonly<Record<string, (string | number)[]>> = {
  "a flush": ["FLUSHALL", "ASYNC"],
  expiry: [
    "EVAL",
    "for i = 0, 199 do redis.call('PEXPIRE', 'k' .. i, 1) end",
    0,
  ],
  eviction: [
    ...["CONFIG", "SET", "maxmemory-policy", "allkeys-random"],
    ...["maxmemory", "2mb"],
  ],
};

for (const [name, command] of Object.entries(REMOVALS)) {
  Deno.test(`the cron releases what ${name} has freed, after the decay time`, () =>
    inWorlds(async (world) => {
      const { node } = await startReleasing(world, "save ''\n");
      await fill(node, 131_000, 200);
      await node.call(...command);
      await world.run(8000);
      assert(await dirtyBytes(node) > 20 * MIB);
      assert.match(
        String(await node.call("MEMORY", "MALLOC-STATS")),
        /resident: \d{8},/,
      );
      await world.run(4000);
      assert(await dirtyBytes(node) < MIB);
      assert(Number(await node.info("allocator_resident")) < 8 * MIB);
    }, 1));
}

Deno.test("the cron releases the pages that defragmentation has emptied", () =>
  inWorlds(async (world) => {
    const { node } = await startReleasing(world, "save ''\n");
    await node.call("DEBUG", "POPULATE", 20_000, "key", 900);
    const thin = "for i = 0, 19999, 2 do redis.call('DEL', 'key:' .. i) end";
    await node.call("EVAL", thin, 0);
    const expected = await node.digest();
    const resident = async (): Promise<number> => {
      await world.run(20_000);
      return Number(await node.info("allocator_resident"));
    };
    const before = await resident();
    await node.call("CONFIG", "SET", "active-defrag-ignore-bytes", 1);
    await node.call("CONFIG", "SET", "activedefrag", "yes");
    assert(await resident() < before - 8 * MIB);
    assert.equal(await node.digest(), expected);
  }, 1));

Deno.test("without madvise, free pages count as resident, and the doctor says why", () =>
  inWorlds(async (world) => {
    const node = await world.start("node", "save ''\n");
    await fill(node, 131_000, 200);
    for (let i = 0; i < 150; i++) await node.call("DEL", `k${i}`);
    assert.equal(await node.call("MEMORY", "PURGE"), "OK");
    await world.run(12_000);
    assert(await dirtyBytes(node) > 18 * MIB);
    assert.match(
      String(await node.call("MEMORY", "DOCTOR")),
      /is not returned to the operating system\. That needs Deno/,
    );
  }, 1));

Deno.test("buffers that one command has made large are released", () =>
  inWorlds(async (world) => {
    const { node } = await startReleasing(world, "save ''\n");
    await node.call("DEBUG", "POPULATE", 50_000);
    const { core } = node.server!;
    await world.run(2000);
    const before = core.x.memoryUsed();
    await node.call("SCAN", 0, "COUNT", 50_000, "MATCH", "none");
    core.scratch(4 * MIB);
    await world.run(2000);
    assert(core.x.memoryUsed() < before + 65536);
  }, 1));

Deno.test("a smaller block cache releases pages of the LSM store's heap", () =>
  inWorlds(async (world) => {
    const { node, released } = await startReleasing(
      world,
      `${ENGINES.lsm}lsm-block-cache-size 16mb\n`,
    );
    await node.call("DEBUG", "POPULATE", 8000, "key", 1000);
    await node.call("LSM", "CHECKPOINT");
    await world.run(5000);
    await node.call("LSM", "EVICT");
    const expected = await node.digest();
    const { store } = node.server!.get(Storage).engine!.keys;
    store.limitCache({ cacheBytes: MIB, dataCacheBytes: MIB });
    await world.run(12_000);
    const { buffer } = store.heap.view(0, 0);
    assert(released.get(buffer)! > MIB);
    await node.call("LSM", "EVICT");
    assert.equal(await node.digest(), expected);
  }, 1));

Deno.test("V8's garbage is collected once after a large deletion, and by the cron only when idle and nearly empty", () =>
  inWorlds(async (world) => {
    const node = await world.start("node", "save ''\n");
    const { core: { x }, process } = node.server!;
    let collections = 0;
    process.collectGarbage = () => void collections++;
    const change = async (mebibytes: number): Promise<number> => {
      x.memoryExternal(mebibytes * MIB);
      await world.run(25_000);
      return collections;
    };
    assert.deepEqual([await change(200), await change(-100)], [0, 0]);
    await node.call("MEMORY", "PURGE");
    await node.call("MEMORY", "PURGE");
    assert.deepEqual([await change(0), await change(-100)], [1, 2]);
    assert.deepEqual([await change(20), await change(-20)], [2, 2]);
    await change(100);
    x.memoryExternal(-100 * MIB);
    for (let i = 0; i < 200; i++) {
      await node.call("PING");
      await world.run(100);
    }
    assert.deepEqual([collections, await change(0)], [2, 3]);
  }, 1));
