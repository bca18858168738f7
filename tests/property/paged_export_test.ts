/** Paged values leave a server in snapshots, full syncs, slot migrations and payloads. */

import assert from "node:assert/strict";
import { commandTable } from "../../src/composition/mod.ts";
import { concatenated } from "../../src/base/byte_string.ts";
import { type RdbForm, UnfitKey } from "../../src/persistence/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import {
  limitHeap,
  saveInBackground,
} from "../_support/simulation/small_heap.ts";
import {
  importUntilFirstKey,
  startCluster,
} from "../unit/cluster/node/_nodes.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import {
  checkpoint,
  damageValue,
  filler,
  UNREADABLE,
} from "./_damaged_store.ts";
import {
  assertPaged,
  changes,
  fillLarge,
  LARGE_KEYS,
  stateOf,
} from "./_large_values.ts";
import { CHURN, evictAll } from "./_paged.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

async function startLarge(world: World, settings = "") {
  world.build = "aikv_invariants";
  const server = await world.start("paged", CHURN + settings);
  await fillLarge(world, server);
  assertPaged(server);
  return server;
}

/** The state of a server on the memory engine that has loaded the RDB file of another. */
async function savedState(world: World, { files }: SimulatedServer) {
  const reader = await world.start(
    `reader${world.servers.length}`,
    ENGINES.memory,
  );
  reader.kill();
  reader.files.put("dump.rdb", files.readFile("dump.rdb"));
  await reader.start();
  return await stateOf(reader);
}

/** The RDB that a replica which reads a form would get, or the error of its export. */
async function streamed(
  world: World,
  { server }: SimulatedServer,
  form: RdbForm,
): Promise<unknown> {
  // A value that has left memory counts until the cron has freed it.
  await world.run(300);
  const parts: Uint8Array[] = [];
  const write = (bytes: Uint8Array) =>
    Promise.resolve(void parts.push(bytes.slice()));
  let result: unknown;
  server!.get(Storage).snapshots.startStream(
    { write },
    { form, content: "all" },
  ).done
    .then(
      () => result = concatenated(parts),
      (error) => result = error,
    );
  await world.until("the export has ended", () => result !== undefined);
  return result;
}

async function untilSaved(world: World, server: SimulatedServer) {
  await world.until(
    "saved",
    async () => await server.info("rdb_bgsave_in_progress") === "0",
  );
}

Deno.test("BGSAVE writes paged values as they were, while they change and are deleted", () =>
  simulate(async (world) => {
    const server = await startLarge(world);
    const expected = await stateOf(server);
    await evictAll(world, server);
    const { pages } = server.server!.get(Storage).engine!.keys;
    await server.call("CONFIG", "SET", "rdb-key-save-delay", 20_000_000);
    const fetches = pages.fetches;
    await server.call("BGSAVE");
    await world.until("a value is read", () => pages.fetches > fetches);
    await world.run(1000);
    // The export sleeps after its first key. Checkpoints would be delayed, too.
    await server.call("CONFIG", "SET", "rdb-key-save-delay", 0);
    await pipeline(server, changes(world, 0));
    await checkpoint(world, server);
    await server.call("DEL", ...LARGE_KEYS);
    await checkpoint(world, server);
    await server.call("LSM", "COMPACT");
    await world.run(300);
    assert.equal(await server.info("rdb_bgsave_in_progress"), "1");
    await untilSaved(world, server);
    assert.equal(await server.info("rdb_last_bgsave_status"), "ok");
    assert.deepEqual(await savedState(world, server), expected);
    nodeOf(server).check("saved");
  }));

Deno.test("an export and the collector read pages that miss the page cache in the background", () =>
  simulate(async (world) => {
    const server = await startLarge(world);
    const expected = await stateOf(server);
    await checkpoint(world, server);
    server.kill();
    server.files.isCached = () => true;
    await server.start();
    const { collector } = server.server!.get(Storage).engine!.keys;
    let misses = 0;
    // A block misses once, since the read brings it into the page cache.
    const cached = new Set<string>();
    server.files.isCached = (path, offset) => {
      if (cached.has(`${path}:${offset}`)) return true;
      cached.add(`${path}:${offset}`);
      misses++;
      return false;
    };
    const blockingReads: string[] = [];
    server.files.hook = (operation) => {
      if (operation !== "read") return;
      const { stack = "" } = new Error();
      // INFO samples TTLs, and the libraries are in a table that has just been written.
      if (/averageTtlMs|libraries/.test(stack)) return;
      if (/loadNeededNow|Scan\.nextNow/.test(stack)) blockingReads.push(stack);
    };
    collector.sweep();
    await world.until("the sweep has ended", () => !collector.isBehind);
    assert.ok(misses > 0);
    misses = 0;
    await server.call("BGSAVE");
    await untilSaved(world, server);
    assert.ok(misses > 10, `${misses} misses`);
    assert.deepEqual(blockingReads, []);
    server.files.hook = () => {};
    assert.deepEqual(await savedState(world, server), expected);
    assert.deepEqual(await stateOf(server), expected);
  }));

Deno.test("SAVE and DEBUG RELOAD keep paged values, whether their keys are in memory or not", () =>
  simulate(async (world) => {
    const server = await startLarge(world);
    const expected = await stateOf(server);
    await evictAll(world, server);
    await server.call("SAVE");
    assert.deepEqual(await savedState(world, server), expected);
    await server.call("CONFIG", "SET", "lsm-churn", "no");
    // With this heap, a record is spilled every 64 KiB.
    limitHeap(server, 32);
    await pipeline(server, changes(world, 0));
    const changed = await stateOf(server);
    await server.call("SAVE");
    assert.deepEqual(await savedState(world, server), changed);
    await server.call("DEBUG", "RELOAD");
    assert.deepEqual(await stateOf(server), changed);
  }));

for (const isDiskless of ["yes", "no"]) {
  Deno.test(`replicas get paged values that keep changing (repl-diskless-sync ${isDiskless})`, () =>
    simulate(async (world) => {
      const master = await startLarge(
        world,
        `repl-diskless-sync ${isDiskless}\nrepl-diskless-sync-delay 0\n`,
      );
      const follow = `replicaof ${master.host} ${master.port}\n`;
      const replicas = [
        await world.start("memory", ENGINES.memory + follow),
        await world.start(
          "lsm",
          `${CHURN}${follow}repl-diskless-load ${
            isDiskless === "yes" ? "swapdb" : "disabled"
          }`,
        ),
      ];
      for (let round = 0; round < 20; round++) {
        await pipeline(master, changes(world, round));
        await world.run(world.random.integer(0, 30));
      }
      await master.call("SET", "marker", 1);
      assert.equal(await master.call("WAIT", 2, 60_000), 2);
      const expected = await stateOf(master);
      for (const replica of replicas) {
        assert.deepEqual(await stateOf(replica), expected, replica.name);
      }
      assert.equal(await master.info("sync_full"), "2");
      assertPaged(replicas[1]);
      nodeOf(replicas[1]).check("synchronized");
    }));
}

Deno.test("paged values are written in the forms of Redis and Valkey, or refused", () =>
  simulate(async (world) => {
    const server = await startLarge(world);
    const unfitKeys = [
      ["redis-8.8", undefined],
      ["valkey-9.0", "{t}array"],
      ["redis-7.0", "{t}timed"],
    ] as const;
    for (const [form, unfit] of unfitKeys) {
      await evictAll(world, server);
      if (unfit !== undefined) {
        assert(await streamed(world, server, form) instanceof UnfitKey, form);
        await server.call("DEL", unfit);
      }
      const rdb = await streamed(world, server, form);
      assert(rdb instanceof Uint8Array, String(rdb));
      server.files.put("dump.rdb", rdb);
      assert.deepEqual(await savedState(world, server), await stateOf(server));
    }
  }));

Deno.test("paged values move with their slot while they change", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const [source, target] = await startCluster(world, 2, CHURN);
    const slot = await source.call("CLUSTER", "KEYSLOT", "{t}") as number;
    const isFirsts =
      !((await pipeline(source, [["GET", "{t}"]]))[0] instanceof Error);
    const [from, to] = isFirsts ? [source, target] : [target, source];
    await fillLarge(world, from);
    await importUntilFirstKey(world, to, slot);
    for (const change of changes(world, 0)) nodeOf(from).step(change);
    const expected = nodeOf(from).state();
    await world.until(
      "the slot has moved",
      async () => await from.call("DBSIZE") === 0,
    );
    assert.deepEqual(nodeOf(to).state(), expected);
    assertPaged(to);
  }));

Deno.test("an export that is cancelled within a value releases its pages and its version", () =>
  simulate(async (world) => {
    const server = await startLarge(world);
    await server.call("CONFIG", "SET", "lsm-churn", "no");
    await evictAll(world, server);
    assert.equal(await saveInBackground(world, server, "BGSAVE"), "ok");
    const { x } = server.server!.core;
    const { engine } = server.server!.get(Storage);
    const { pages, store } = engine!.keys;
    const fetches = pages.fetches;
    nodeOf(server).send(["BGSAVE"]);
    assert(await world.time.runUntil(() => pages.fetches > fetches, 10_000));
    assert.equal(
      nodeOf(server).send(["BGSAVE", "CANCEL"]),
      "Background saving cancelled",
    );
    await world.run(1000);
    assert.equal(x.pagesCount(), 0);
    assert.equal(store.statistics.versions, 1);
    assert.equal(await saveInBackground(world, server, "BGSAVE"), "ok");
  }));

Deno.test("an unreadable page fails saves and DUMP, and leaves checkpoints intact", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const server = await world.start("server", ENGINES.lsm);
    const texts = Array.from({ length: 60 }, () => filler(world));
    await server.call("RPUSH", "list", ...texts);
    await evictAll(world, server);
    damageValue(server, texts[50]);
    server.kill();
    await server.start();
    assert.equal(await saveInBackground(world, server, "BGSAVE"), "err");
    await assert.rejects(server.call("SAVE"));
    assert.equal(await server.call("LLEN", "list"), 60);
    await assert.rejects(server.call("SAVE"));
    const [, , , dump, object] = await pipeline(server, [
      ["SET", "key", "value"],
      ["LSM", "CHECKPOINT"],
      ["SET", "key", "other"],
      ["DUMP", "list"],
      ["DEBUG", "DIGEST-VALUE", "list"],
    ]);
    assert.match(String(dump), UNREADABLE);
    assert.match(String(object), UNREADABLE);
    await world.run(1000);
    await evictAll(world, server);
    assert.equal(await server.call("GET", "key"), "other");
    assert.equal(await server.call("LINDEX", "list", 3), texts[3]);
    await server.call("DEL", "list");
    assert.equal(await server.call("SAVE"), "OK");
  }));

Deno.test("DUMP and MIGRATE carry paged values, and one that no bulk string can hold goes only to an AiKv", () =>
  simulate(async (world) => {
    const server = await startLarge(world);
    const target = await world.start("target", ENGINES.memory);
    const migrate = [
      "MIGRATE",
      target.host,
      target.port,
      "",
      0,
      5000,
      "COPY",
      "REPLACE",
      "KEYS",
    ];
    assert.equal(
      await server.call(...migrate, ...LARGE_KEYS, "{t}small"),
      "OK",
    );
    assert.equal(await target.digest(), await server.digest());
    assert.match(
      String(await server.call("DEBUG", "OBJECT", "{t}zset")),
      /serializedlength:\d{5} /,
    );

    await server.call(
      "CONFIG",
      "SET",
      "lsm-churn",
      "no",
      "proto-max-bulk-len",
      "1mb",
    );
    for (let i = 0; i < 300; i++) {
      await server.call("RPUSH", "long", filler(world));
    }
    await evictAll(world, server);
    const { pages } = server.server!.get(Storage).engine!.keys;
    const fetches = pages.fetches;
    await assert.rejects(
      server.call("DUMP", "long"),
      /exceeds proto-max-bulk-len/,
    );
    world.table = commandTable([{ from: "restore-chunks", to: "" }]);
    const other = await world.start("other", ENGINES.memory);
    await assert.rejects(
      server.call("MIGRATE", other.host, other.port, "long", 0, 5000),
      /exceeds proto-max-bulk-len/,
    );
    assert.equal(pages.fetches, fetches);
    await target.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
    assert.equal(await server.call(...migrate, "long"), "OK");
    assert.equal(await target.digest(), await server.digest());
  }));
