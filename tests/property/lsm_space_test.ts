/**
 * Disk space of the LSM engine, in a simulated world: it comes back with no command
 * to ask for it, at a bounded cost, and then the server comes to rest.
 */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { FileError } from "../../src/base/file_error.ts";
import { scaledStride } from "../_support/scale.ts";
import {
  type SimulatedServer,
  simulateOnDevice,
  type World,
} from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import {
  type Command,
  maintain,
  metric,
  noise,
  pipeline,
} from "./_lsm_world.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const LSM = 'storage-engine lsm\nsave ""\nmaxmemory 256mb\nhz 2\n';
const KEYS = 2000;
const VALUE_BYTES = 1000;
const DATA_BYTES = KEYS * VALUE_BYTES;
const MINUTE_MS = 60_000;

/** Writes the keys, and leaves them in the last level and not in memory. */
async function fill(
  world: World,
  server: SimulatedServer,
  ...options: (string | number)[]
): Promise<void> {
  await pipeline(
    server,
    KEYS,
    (i) => ["SET", `k${i}`, noise(world, VALUE_BYTES), ...options],
  );
  await maintain(world, server, "CHECKPOINT", "COMPACT", "EVICT");
  assert.ok(diskBytes(server) > DATA_BYTES);
}

/** The size of all files, the write-ahead log included. */
function diskBytes({ files }: SimulatedServer): number {
  return [...files.contents.values()].reduce((n, { length }) => n + length, 0);
}

async function assertShrinks(
  world: World,
  server: SimulatedServer,
  bytesMax: number,
  withinMs = MINUTE_MS,
): Promise<void> {
  await world.run(withinMs);
  const bytes = diskBytes(server);
  assert.ok(bytes <= bytesMax, `${bytes} bytes, more than ${bytesMax}`);
}

/** Fails if the server changes a file in the next half hour. The scrub only reads. */
async function assertRests(
  world: World,
  server: SimulatedServer,
): Promise<void> {
  const changes: string[] = [];
  server.files.hook = (operation, path) => {
    if (/write|sync|rename|remove/.test(operation)) changes.push(path);
  };
  await world.run(30 * MINUTE_MS);
  assert.deepEqual(changes, []);
}

/** The scrub reads a mebibyte per simulated second, which is most of the cost of a long wait. */
function skipScrubs({ server }: SimulatedServer): void {
  server!.get(Storage).engine!.keys.store.scrubNext = () => Promise.resolve();
}

function deleteMost(server: SimulatedServer): Promise<void> {
  return pipeline(server, KEYS * 0.9, (i) => ["DEL", `k${i}`]);
}

Deno.test("space comes back after DEL, and the server comes to rest", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server);
    await deleteMost(server);
    const digest = await server.digest();
    await assertShrinks(world, server, DATA_BYTES * 0.12);
    assert.equal(await metric(server, "log_bytes"), 0);
    await assertRests(world, server);
    server.kill();
    await server.start();
    await world.run(2000);
    await assertRests(world, server);
    assert.equal(await server.digest(), digest);
  }));

Deno.test("space comes back after FLUSHALL", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server, "EX", 100_000);
    await server.call("FLUSHALL");
    await assertShrinks(world, server, 4096);
    await assertRests(world, server);
  }));

Deno.test("space comes back after expiry, that of the expiry index too", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server, "EX", 30);
    await assertShrinks(world, server, 4096, 2 * MINUTE_MS);
    await assertRests(world, server);
  }));

Deno.test("the expiry index of deleted keys is dropped long before their time", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server, "EX", 100_000);
    await pipeline(server, KEYS, (i) => ["DEL", `k${i}`]);
    await assertShrinks(world, server, 4096);
  }));

Deno.test("space comes back after overwrites with smaller values", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server);
    await pipeline(server, KEYS, (i) => ["SET", `k${i}`, "small"]);
    await assertShrinks(world, server, DATA_BYTES * 0.05);
    assert.equal(await server.call("GET", "k7"), "small");
  }));

Deno.test("space comes back after the deletion of a few large values among many small ones", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await pipeline(server, 2, (i) => ["SET", `big${i}`, noise(world, 500_000)]);
    await fill(world, server);
    await server.call("DEL", "big0", "big1");
    await assertShrinks(world, server, DATA_BYTES * 1.1);
    assert.equal(await server.call("DBSIZE"), KEYS);
  }));

Deno.test("space comes back on a replica, which then makes no more checkpoints", () =>
  simulateOnDevice(async (world) => {
    const master = await world.start("a", LSM);
    const replica = await world.start(
      "b",
      `${LSM}replicaof ${master.host} ${master.port}`,
    );
    await fill(world, master);
    await world.run(MINUTE_MS);
    assert.ok(await metric(replica, "file_bytes") > DATA_BYTES);
    await deleteMost(master);
    await assertShrinks(world, replica, DATA_BYTES * 0.12);
    const checkpoints = await metric(replica, "checkpoints");
    await world.run(15 * MINUTE_MS);
    assert.equal(await metric(replica, "checkpoints"), checkpoints);
    assert.equal(await replica.digest(), await master.digest());
  }));

Deno.test("space comes back after a slot has moved away", () =>
  simulateOnDevice(async (world) => {
    const [source, target] = await startCluster(world, 2, LSM);
    await pipeline(
      source,
      KEYS,
      (i) => ["SET", `{b}${i}`, noise(world, VALUE_BYTES)],
    );
    await world.run(20_000);
    await source.call("LSM", "EVICT");
    assert.ok(await metric(source, "file_bytes") > DATA_BYTES);
    const slot = Number(await source.call("CLUSTER", "KEYSLOT", "b"));
    await target.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
    await assertShrinks(world, source, DATA_BYTES * 0.05);
    assert.equal(await target.call("DBSIZE"), KEYS);
  }));

Deno.test("space comes back after a power cut at any point of reclaiming", async () => {
  const stride = scaledStride(9, "AIKV_CRASH_STRIDE");
  let isCut = true;
  for (let operations = 0; isCut; operations += stride) {
    await simulateOnDevice(async (world) => {
      const server = await world.start("a", `${LSM}appendfsync always`);
      await fill(world, server);
      const isFlush = operations / stride % 2 === 1;
      await (isFlush ? server.call("FLUSHALL") : deleteMost(server));
      const digest = await server.digest();
      let left = operations;
      server.files.hook = (operation) => {
        if (/write|sync|rename|remove/.test(operation) && --left < 0) {
          server.cutPowerAfter(0);
        }
      };
      await world.run(20_000);
      isCut = !server.isAlive;
      if (isCut) await server.start();
      else server.files.hook = () => {};
      assert.ok(isCut || operations > 10);
      await assertShrinks(world, server, DATA_BYTES * 0.12);
      assert.equal(await server.digest(), digest);
    });
  }
});

const TRICKLES: Record<string, (key: string) => Command> = {
  deletions: (key) => ["DEL", key],
  expiries: (key) => ["PEXPIRE", key, 45_000],
};

for (const [name, command] of Object.entries(TRICKLES)) {
  Deno.test(`a trickle of ${name} writes at most ten bytes for each that it frees`, () =>
    simulateOnDevice(async (world) => {
      const server = await world.start("a", LSM);
      await fill(world, server);
      const filledBytes = diskBytes(server);
      const before = await metric(server, "compacted_bytes");
      skipScrubs(server);
      const count = 250;
      for (let i = 0; i < count; i++) {
        await server.call(...command(`k${i}`));
        await world.run(20_000);
      }
      assert.ok(await metric(server, "checkpoints") > 100);
      const written = await metric(server, "compacted_bytes") - before;
      assert.ok(written < 10 * count * VALUE_BYTES, `${written} bytes written`);
      assert.ok(diskBytes(server) < filledBytes - 100 * VALUE_BYTES);
    }));
}

Deno.test("a trickle of changes to a value that is stored whole is checkpointed at a bounded rate", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    skipScrubs(server);
    const text = Buffer.from(noise(world, 6 * 1024 * 1024)).toString("base64");
    await server.call("TOPK.RESERVE", "big", 10);
    await server.call("TOPK.ADD", "big", text);
    for (let i = 0; i < 60; i++) {
      await server.call("TOPK.ADD", "big", "small");
      await world.run(10_000);
    }
    // At 64 KiB per second, one takes 128 of these 600 seconds.
    assert.ok(await metric(server, "checkpoints") <= 6);
  }));

Deno.test("checkpoints of appends beside a long string of a document do not rewrite it", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    skipScrubs(server);
    const text = Buffer.from(noise(world, 6 * 1024 * 1024)).toString("base64");
    await server.call("JSON.SET", "big", "$", JSON.stringify([text]));
    await world.run(MINUTE_MS);
    const touched = async () =>
      await metric(server, "file_bytes") +
      await metric(server, "compacted_bytes");
    const before = await touched();
    for (let i = 0; i < 60; i++) {
      await server.call("JSON.ARRAPPEND", "big", "$", 1);
      await world.run(10_000);
    }
    const written = await touched() - before;
    assert.ok(await metric(server, "checkpoints") > 10);
    // Compaction copies it once, when it merges the small tables with its own.
    assert.ok(before > 6e6 && written < before + 1e6, `${before}, ${written}`);
  }));

Deno.test("a busy server reclaims nothing for ten minutes, and then does", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    await fill(world, server);
    await deleteMost(server);
    skipScrubs(server);
    const work = async (minutes: number): Promise<void> => {
      for (let i = 0; i < minutes * 12; i++) {
        server.server!.stats.commandsProcessed += 5000;
        await world.run(5000);
      }
    };
    await work(9);
    assert.equal(await metric(server, "checkpoints"), 1);
    await work(2);
    assert.ok(diskBytes(server) < DATA_BYTES * 0.12);
  }));

for (const [name, passed] of [["checkpoint", 0], ["compaction", 1]] as const) {
  Deno.test(`a ${name} that fails is retried with backoff until it succeeds`, () =>
    simulateOnDevice(async (world) => {
      const server = await world.start("a", LSM);
      await fill(world, server);
      await deleteMost(server);
      skipScrubs(server);
      const tables = new Set<string>();
      server.files.hook = (operation, path) => {
        if (operation !== "write" || !path.endsWith(".sst")) return;
        if (tables.add(path).size > passed) throw new FileError("ENOSPC", path);
      };
      await world.run(20 * MINUTE_MS);
      assert.ok(tables.size > 3, "it was not retried");
      assert.ok(tables.size < (passed ? 12 : 26), `${tables.size} attempts`);
      const status = () => server.info("lsm_last_checkpoint_status");
      assert.equal(await status(), passed ? "ok" : "err");
      server.files.hook = () => {};
      await assertShrinks(world, server, DATA_BYTES * 0.12, 11 * MINUTE_MS);
      assert.equal(await status(), "ok");
    }));
}
