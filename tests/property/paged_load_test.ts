/** Long records of an RDB are loaded into pages, piece by piece. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { limitHeap, restart } from "../_support/simulation/small_heap.ts";
import { RdbError, RdbLoad } from "../../src/persistence/mod.ts";
import {
  file,
  moduleData,
  payload,
  string,
  stringPart,
} from "../unit/persistence/rdb/_format.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { filler } from "./_damaged_store.ts";
import { assertPaged, fillLarge, stateOf } from "./_large_values.ts";
import { CHURN, isPaged } from "./_paged.ts";

async function saved(server: SimulatedServer): Promise<Uint8Array> {
  await server.call("SAVE");
  return server.files.readFile("dump.rdb");
}

/** Loads an RDB whose bytes arrive in runs of random lengths; whether a value was in pieces. */
function load(
  world: World,
  { server }: SimulatedServer,
  rdb: Uint8Array,
): boolean {
  let at = 0;
  let isPaused = false;
  const loading = new RdbLoad(server!.core, {
    totalBytes: 0,
    read(bytes: Uint8Array): number | undefined {
      isPaused = !isPaused;
      if (isPaused) return undefined;
      const most = world.random.pick([1, 7, 300, 5000, 100_000]);
      const run = rdb.subarray(at, at + Math.min(most, bytes.length));
      bytes.set(run);
      at += run.length;
      return run.length;
    },
    close: () => {},
  }, {
    documents: server!.json,
    replaces: false,
    dropsExpired: true,
    checks: true,
    log: () => {},
    loadLibrary: () => undefined,
    loadLibraryParts: () => undefined,
  });
  let wasInPieces = false;
  try {
    while (loading.step(() => true)) wasInPieces ||= loading.isWithinValue;
  } finally {
    loading.close();
  }
  return wasInPieces;
}

for (const compression of ["yes", "no"]) {
  Deno.test(`long values load in pieces wherever the input pauses (rdbcompression ${compression})`, () =>
    simulate(async (world) => {
      world.build = "aikv_invariants";
      const source = await world.start(
        "source",
        `${ENGINES.memory}rdbcompression ${compression}\nlist-max-listpack-size 16`,
      );
      await fillLarge(world, source);
      const server = await world.start("server", CHURN);
      assert(load(world, server, await saved(source)));
      assertPaged(server);
      nodeOf(server).check("loaded");
      assert.deepEqual(await stateOf(server), await stateOf(source));
    }));
}

Deno.test("a long value that is cut short or corrupt leaves no key and no page", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const source = await world.start("source", ENGINES.memory);
    await fillLarge(world, source);
    const rdb = await saved(source);
    const keys = await source.call("KEYS", "*") as string[];
    const server = await world.start("server", CHURN);
    for (let round = 0; round < 6; round++) {
      const at = world.random.integer(100, rdb.length - 20);
      const isCut = round % 2 === 0;
      const bad = rdb.slice(0, isCut ? at : undefined);
      if (!isCut) bad[at] ^= 1 << world.random.integer(0, 7);
      assert.throws(() => load(world, server, bad), RdbError);
      nodeOf(server).check(`byte ${at}`);
      for (const key of isCut ? keys : []) {
        if (await server.call("EXISTS", key) === 0) continue;
        assert.deepEqual(
          await server.call("DEBUG", "DIGEST-VALUE", key),
          await source.call("DEBUG", "DIGEST-VALUE", key),
          `${key}, cut at ${at}`,
        );
      }
      await server.call("FLUSHALL");
    }
    await world.run(2000);
    assert.equal(server.server!.core.x.pagesCount(), 0);
  }));

Deno.test("a long value that has expired is skipped, and one whose key is taken is refused", () =>
  simulate(async (world) => {
    world.build = "aikv_invariants";
    const source = await world.start("source", ENGINES.memory);
    const texts = Array.from({ length: 20 }, () => filler(world));
    await source.call("RPUSH", "list", ...texts);
    await source.call("PEXPIRE", "list", 60_000);
    const rdb = await saved(source);
    const server = await world.start("server", CHURN);
    await server.call("SET", "list", "old");
    assert.throws(() => load(world, server, rdb), /duplicate/i);
    assert.equal(await server.call("GET", "list"), "old");
    await server.call("DEL", "list");
    server.advance(120_000);
    await server.call("PING");
    assert(load(world, server, rdb));
    assert.equal(await server.call("DBSIZE"), 0);
  }));

for (const way of ["an RDB file", "an append-only file", "a full sync"]) {
  Deno.test(`a list that is larger than the heap loads from ${way}`, () =>
    simulate(async (world) => {
      const isLog = way === "an append-only file";
      const log = isLog ? "appendonly yes\n" : "";
      const source = await world.start(
        "source",
        `${ENGINES.memory}${log}repl-diskless-sync-delay 0`,
      );
      const text = Buffer.from(world.random.bytes(3000)).toString("base64");
      const push = [
        "RPUSH",
        "list",
        ...Array.from({ length: 256 }, (_, i) => `${i}${text}`),
      ];
      for (let i = 0; i < 18; i++) {
        await pipeline(source, [push]);
        if (isLog && i === 16) await source.call("BGREWRITEAOF");
      }
      await world.run(3000);
      const follow = way === "a full sync"
        ? `replicaof ${source.host} ${source.port}\n`
        : "";
      const server = await world.start(
        "server",
        `${ENGINES.lsm}${log}maxmemory 8mb\n`,
      );
      server.kill();
      const config = server.files.readFile("/redis.conf");
      server.forget();
      if (way === "an RDB file") {
        server.files.put("dump.rdb", await saved(source));
      }
      if (isLog) {
        source.kill();
        server.files = source.files.afterCrash((limit) => limit - 1);
        await source.start();
      }
      server.files.put(
        "/redis.conf",
        Buffer.concat([config, Buffer.from(follow)]),
      );
      limitHeap(server, 16);
      await server.start();
      if (follow !== "") {
        await world.until(
          "synchronized",
          async () => await server.info("master_link_status") === "up",
        );
      }
      await restart(server);
      assert(isPaged(server, "list"));
      assert.equal(await server.digest(), await source.digest());
    }));
}

const RDB_JSON = 128;

/** The RDB type and the value of a text, and the command that reads it. */
const TEXT_FORMS = [
  (text: string) => [[0], string(text), "GET"] as const,
  (text: string) => [[RDB_JSON], string(text), "JSON.GET"] as const,
  (text: string) =>
    [[7], moduleData("ReJSON-RL", 3, stringPart(text)), "JSON.GET"] as const,
];

for (const engine of ["memory", "lsm"] as const) {
  Deno.test(`long strings and documents are read in pieces from files, payloads and chunks (${engine})`, () =>
    simulate(async (world) => {
      world.build = "aikv_invariants";
      const server = await world.start("server", ENGINES[engine]);
      // A text is long from 32 KiB in this heap, and is split into pages from 128 KiB.
      limitHeap(server, 32);
      for (const count of [500, 3000]) {
        const member = `{"a":"${"x".repeat(80)}\\n"}`;
        const text = `[${Array(count).fill(member)}]`;
        for (const form of TEXT_FORMS) {
          const [type, value, read] = form(text);
          const rdb = file("REDIS0010", type, string("file"), value);
          assert.throws(
            () => load(world, server, rdb.subarray(0, -100)),
            RdbError,
          );
          assert.equal(await server.call("DBSIZE"), 0);
          assert(load(world, server, rdb));
          const bytes = Buffer.from(payload(10, type, value));
          await server.call("RESTORE", "payload", 0, bytes);
          for (let at = 0; at < bytes.length; at += 7001) {
            await server.call("RPUSH", "list", bytes.subarray(at, at + 7001));
          }
          const failing = `redis.call('RESTORE-CHUNKS', 'file', 0, 'list',
            'REPLACE') error('rolled back')`;
          await assert.rejects(server.call("EVAL", failing, 0), /rolled back/);
          await server.call("RESTORE-CHUNKS", "chunks", 0, "list");
          const bad = read === "GET" ? value.slice(0, -1) : form(`${text}]`)[1];
          await assert.rejects(
            server.call("RESTORE", "b", 0, Buffer.from(payload(10, type, bad))),
            /Bad data format/,
          );
          for (const key of ["file", "payload", "chunks"]) {
            assert(await server.call(read, key) === text, key);
          }
          nodeOf(server).check(`${read} of ${count}`);
          await server.call("FLUSHALL");
        }
      }
    }));
}
