/** Data that had lost writes kept their replication position, and resynced partially. */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../src/base/byte_string.ts";
import { LsmCore } from "../../src/core/mod.ts";
import { repairStore } from "../../src/persistence/mod.ts";
import { Replication } from "../../src/replication/node/replication.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { check } from "../unit/persistence/aof/_check.ts";
import { lsmModule } from "../unit/persistence/lsm/_store.ts";
import {
  ENGINES,
  fill,
  inSync,
  rewrite,
  startPair,
} from "../unit/replication/_pair.ts";

const directedOf = ({ server }: SimulatedServer) =>
  server!.get(Replication).directed;

function largest({ files }: SimulatedServer, suffix: string): string {
  return [...files.contents].filter(([path]) => path.endsWith(suffix))
    .sort((a, b) => b[1].length - a[1].length)[0][0];
}

function overwrite(server: SimulatedServer, suffix: string): string {
  const path = largest(server, suffix);
  server.files.damage(path, (bytes) => void bytes.fill(0x21, 5000, 6000));
  return path;
}

/** Drops the writes after the first few, and leaves every checksum valid. */
function shortenLog(server: SimulatedServer): void {
  server.files.damage(
    largest(server, ".incr.aof"),
    (bytes) => bytes.slice(0, fromBytes(bytes).indexOf("*3\r\n", 2000)),
  );
}

async function repairLog(world: World, server: SimulatedServer) {
  server.kill();
  const path = overwrite(server, ".incr.aof");
  await world.time.outside(() => check(server.files, path, "skip"));
}

async function repairTable(world: World, server: SimulatedServer) {
  await rewrite(world, server);
  server.kill();
  const name = overwrite(server, ".sst").split("/").at(-1)!;
  await world.time.outside(async () =>
    repairStore(server.files, "lsm", await LsmCore.start(lsmModule(), 0), [
      name,
    ])
  );
}

async function shortenMiddleFile(world: World, server: SimulatedServer) {
  server.files.hook = (operation, path) => {
    if (operation === "sync" && /\.sst|temp-rewrite/.test(path)) {
      throw new Error("the rewrite fails");
    }
  };
  await rewrite(world, server);
  server.kill();
  shortenLog(server);
}

async function emptyBase(world: World, server: SimulatedServer) {
  await rewrite(world, server);
  server.kill();
  server.files.damage(largest(server, ".base.rdb"), () => new Uint8Array());
}

const LOSSES = [
  ["memory", repairLog],
  ["memory", shortenMiddleFile],
  ["memory", emptyBase],
  ["lsm", repairLog],
  ["lsm", repairTable],
  ["lsm", shortenMiddleFile],
] as const;

async function filledPair(world: World, settings: string) {
  const pair = await startPair(world, settings);
  await fill(world, pair.master, "key");
  await inSync(world, pair.master, pair.replica);
  return pair;
}

for (const [engine, lose] of LOSSES) {
  Deno.test(`a replica counts as repaired until its full sync: ${engine}, ${lose.name}`, () =>
    simulate(async (world) => {
      const { master, replica } = await filledPair(world, ENGINES[engine]);
      master.stop();
      const { offset } = directedOf(replica);
      await lose(world, replica);
      await replica.start();
      await world.run(500);
      await rewrite(world, replica);
      replica.cutPower();
      await replica.start();
      assert.ok(Number(await replica.call("DBSIZE")) < 50);
      assert.equal(directedOf(replica).isRepaired, true);
      assert.equal(directedOf(replica).offset, offset);

      master.goOn();
      await inSync(world, master, replica);
      assert.equal(await replica.digest(), await master.digest());
      await world.run(200);
      replica.cutPower();
      await replica.start();
      assert.equal(directedOf(replica).isRepaired, false);
    }));
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`no replica continues from a repaired master, also after two restarts: ${engine}`, () =>
    simulate(async (world) => {
      const { master, replica } = await filledPair(world, settings);
      replica.kill();
      await repairLog(world, master);
      await master.start();
      await world.run(200);
      assert.ok(
        ![...master.files.contents.keys()].some((path) =>
          path.endsWith("repair-mark")
        ),
      );
      master.cutPower();
      await master.start();
      await replica.start();
      await inSync(world, master, replica);
      assert.equal(await replica.digest(), await master.digest());
    }));

  Deno.test(`a promotion of a repaired replica begins an unrelated history: ${engine}`, () =>
    simulate(async (world) => {
      const { master, replica } = await filledPair(world, settings);
      master.stop();
      await repairLog(world, replica);
      await replica.start();
      await replica.call("REPLICAOF", "NO", "ONE");
      assert.equal(directedOf(replica).isRepaired, false);
      assert.equal(await replica.info("master_replid2"), "0".repeat(40));
    }));

  Deno.test(`a replica whose log has lost only its end resyncs partially: ${engine}`, () =>
    simulate(async (world) => {
      const { master, replica } = await filledPair(world, settings);
      replica.kill();
      shortenLog(replica);
      const path = largest(replica, ".incr.aof");
      replica.files.damage(path, (bytes) => Uint8Array.of(...bytes, 0x2a));
      await world.time.outside(() => check(replica.files, path, "skip"));
      await replica.start();
      await inSync(world, master, replica);
      assert.equal(await master.info("sync_full"), "1");
      assert.equal(await replica.digest(), await master.digest());
    }));
}

Deno.test("a replica that finds a corrupt SSTable takes a full sync", () =>
  simulate(async (world) => {
    const { master, replica } = await filledPair(world, ENGINES.lsm);
    await rewrite(world, replica);
    overwrite(replica, ".sst");
    await replica.call("LSM", "SCRUB");
    await world.until(
      "a full sync",
      async () => await master.info("sync_full") === "2",
    );
    await inSync(world, master, replica);
    await world.run(200);
    replica.kill();
    await replica.start();
    await world.run(10_000);
    assert.equal(await replica.digest(), await master.digest());
    assert.equal(await master.info("sync_full"), "2");
  }));

Deno.test("a replica that has skipped a failed write counts as repaired", () =>
  simulate(async (world) => {
    const { master, replica } = await filledPair(
      world,
      `${ENGINES.memory}propagation-error-behavior ignore`,
    );
    await master.call("DEBUG", "REPLICATE", "LPUSH", "key0", "item");
    await inSync(world, master, replica);
    master.stop();
    replica.cutPower();
    await replica.start();
    assert.equal(directedOf(replica).isRepaired, true);
  }));
