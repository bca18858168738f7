/**
 * Liveness of the LSM engine, in a simulated world: every writer is answered, and
 * every key on disk expires, with no other client to wake the server.
 */

import { strict as assert } from "node:assert";
import { FileError } from "../../src/base/file_error.ts";
import { ReplyError, scaled, testSeed } from "../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";

const LSM = 'storage-engine lsm\nsave ""\n';
const ROUNDS = scaled(3, "AIKV_PROPERTY_ROUNDS");

/** Makes each sync take up to so long, so that checkpoints have a tail. */
function slowSyncs(world: World, { files }: SimulatedServer, maxMs: number) {
  Object.defineProperty(files, "syncGate", {
    get: () =>
      new Promise((resolve) =>
        setTimeout(resolve, world.random.integer(0, maxMs))
      ),
  });
}

/** Waits for a promise, and fails when a client is stalled with no checkpoint under way. */
async function whileLive<T>(
  world: World,
  { server }: SimulatedServer,
  work: Promise<T>,
): Promise<T> {
  const { clients, appendOnly } = server!;
  const isStuck = () =>
    !appendOnly.isRewriting &&
    [...clients.connections.values()].some(({ client }) => client.isPaused);
  let isDone = false;
  const done = work.finally(() => isDone = true);
  done.catch(() => {});
  await world.time.runUntil(() => isDone || isStuck(), Infinity);
  assert.ok(isDone, "a client is stalled, and no checkpoint is under way");
  return await done;
}

Deno.test("no writer is stalled without a checkpoint under way", async () => {
  for (let round = 0; round < ROUNDS; round++) {
    await simulate(async (world) => {
      const server = await world.start("a", `${LSM}maxmemory 4mb`);
      slowSyncs(world, server, world.random.integer(1, 150));
      const value = "x".repeat(50_000);
      const write = async (writer: number) => {
        const client = await server.connect();
        for (let i = 0; i < 80; i++) {
          const length = await client.call(
            "RPUSH",
            `${writer}:${i % 2}`,
            value,
          );
          assert.equal(length, (i >> 1) + 1);
        }
      };
      const writers = Array.from({ length: 1 + round % 3 }, (_, i) => write(i));
      await whileLive(world, server, Promise.all(writers));
      assert.ok(Number(await server.info("lsm_stalled_commands")) > 0);
    }, testSeed() + round);
  }
});

Deno.test("a writer gets an error while checkpoints fail, and room when they work again", () =>
  simulate(async (world) => {
    const server = await world.start("a", `${LSM}maxmemory 4mb`);
    let tries = 0;
    server.files.hook = (operation, path) => {
      if (operation !== "open" || !path.endsWith(".sst")) return;
      assert.ok(++tries < 100, "checkpoints are tried without a pause");
      throw new FileError("ENOSPC", path);
    };
    const client = await server.connect();
    const value = "x".repeat(50_000);
    let written = 0;
    for (;; written++) {
      client.post("SET", `k${written}`, value);
      const reply = await whileLive(world, server, client.reply());
      if (!(reply instanceof ReplyError)) continue;
      assert.match(reply.message, /^OOM /);
      break;
    }
    assert.ok(tries < 10, `${tries} checkpoints were tried`);
    server.files.hook = () => {};
    await world.run(3000);
    assert.equal(await client.call("SET", "last", value), "OK");
    assert.equal(await client.call("DBSIZE"), written + 1);
  }));

const DEADLINES = {
  keys: (key: string, atMs: number) => ["SET", key, "v", "PXAT", atMs],
  "hash fields": (
    key: string,
    atMs: number,
  ) => ["HSETEX", key, "PXAT", atMs, "FIELDS", 2, "a", "v", "b", "v"],
};

for (const [name, command] of Object.entries(DEADLINES)) {
  for (const hasChurn of [false, true]) {
    const when = hasChurn ? ", between checkpoints" : "";
    Deno.test(`${name} on disk that share a deadline expire, and so do later ones${when}`, () =>
      simulate(async (world) => {
        const server = await world.start("a", `${LSM}maxmemory 64mb`);
        const client = await server.connect();
        const count = 2000;
        const atMs = server.nowMs() + 20_000;
        for (let i = 0; i < count; i++) client.post(...command(`k${i}`, atMs));
        for (let i = 0; i < count; i++) await client.reply();
        await client.call(...command("later", atMs + 1));
        await client.call("SET", "stays", "v");
        await client.call("LSM", "CHECKPOINT");
        await world.run(1000);
        assert.equal(await client.call("LSM", "EVICT"), count + 2);
        await world.run(atMs - server.nowMs());
        await world.until("all have expired", async () => {
          if (hasChurn) await client.call("LSM", "CHECKPOINT").catch(() => {});
          return await client.call("DBSIZE") === 1;
        }, 5000);
      }));
  }
}
