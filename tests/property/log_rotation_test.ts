/** The LSM engine's log changes to its next file while commands go on. */

import assert from "node:assert/strict";
import { FileError } from "../../src/base/file_error.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { checkpoint } from "./_damaged_store.ts";

const SETTINGS = 'save ""\nstorage-engine lsm\nappendfsync everysec\n';
/** More file operations than a checkpoint has. */
const OPERATIONS = 50;

/** A server whose log is synced, so that a checkpoint begins at once. */
async function start(world: World): Promise<SimulatedServer> {
  const server = await world.start(`lsm${world.servers.length}`, SETTINGS);
  await server.call("SET", "log", "a");
  await world.run(1500);
  return server;
}

/** Begins a checkpoint whose syncs wait for the returned function, and sends a write meanwhile. */
async function beginSlowly(world: World, server: SimulatedServer) {
  const disk = Promise.withResolvers<void>();
  const writer = await server.connect();
  server.files.syncGate = disk.promise;
  await server.call("LSM", "CHECKPOINT");
  writer.post("APPEND", "log", "b");
  await world.run(10);
  return disk.resolve;
}

async function afterPowerCut(server: SimulatedServer): Promise<unknown> {
  server.cutPower();
  await server.start();
  return await server.call("GET", "log");
}

Deno.test("a checkpoint begins without a sync on the executing thread", () =>
  simulate(async (world) => {
    const server = await start(world);
    let syncs = 0;
    server.files.hook = (operation) => {
      if (operation.startsWith("sync")) syncs++;
    };
    const goOn = await beginSlowly(world, server);
    assert.equal(syncs, 0);
    goOn();
    await world.run(1500);
    assert.equal(await server.info("lsm_last_checkpoint_status"), "ok");
    assert.equal(await afterPowerCut(server), "ab");
  }));

Deno.test("writers wait for the next file, and readers do not", () =>
  simulate(async (world) => {
    const server = await start(world);
    const goOn = await beginSlowly(world, server);
    assert.equal(await server.call("GET", "log"), "a");
    assert.match(await server.call("CLIENT", "LIST"), /wait=disk/);
    goOn();
    await world.run(1500);
    assert.equal(await afterPowerCut(server), "ab");
  }));

Deno.test("an expiry waits for the next file for a bounded time", () =>
  simulate(async (world) => {
    const server = await start(world);
    await server.call("SET", "brief", "v", "PX", 1600);
    await world.run(1500);
    await beginSlowly(world, server);
    await world.run(500);
    assert.notEqual(await server.info("aof_buffer_length"), "0");
    await world.run(2000);
    assert.equal(await server.info("aof_buffer_length"), "0");
    server.kill();
    await server.start();
    assert.equal(await server.call("GET", "log"), "ab");
  }));

Deno.test("a change to `always` has the writes that wait for the next file synced", () =>
  simulate(async (world) => {
    const server = await start(world);
    const goOn = await beginSlowly(world, server);
    await server.call("CONFIG", "SET", "appendfsync", "always");
    goOn();
    await world.run(10);
    await server.call("APPEND", "log", "c");
    assert.equal(await afterPowerCut(server), "abc");
  }));

Deno.test("if the manifest cannot be replaced, the checkpoint fails and the log goes on", () =>
  simulate(async (world) => {
    for (const failing of ["rename", "syncDirectory"]) {
      const server = await start(world);
      const goOn = await beginSlowly(world, server);
      server.files.hook = (operation, path) => {
        if (operation === failing) throw new FileError("EIO", path);
      };
      goOn();
      await world.run(300);
      assert.equal(await server.info("lsm_last_checkpoint_status"), "err");
      server.files.hook = () => {};
      await server.call("APPEND", "log", "c");
      await world.run(1500);
      assert.equal(await afterPowerCut(server), "abc");
      await checkpoint(world, server);
    }
  }));

Deno.test("a power cut at any operation of a checkpoint leaves a prefix of the writes", () =>
  simulate(async (world) => {
    const found = new Set<unknown>();
    for (let cut = 1; cut <= OPERATIONS; cut++) {
      const server = await start(world);
      const goOn = await beginSlowly(world, server);
      server.cutPowerAfter(cut);
      goOn();
      await world.run(1500);
      found.add(await afterPowerCut(server));
      server.kill();
    }
    assert.ok(found.isSubsetOf(new Set(["a", "ab"])), [...found].join());
    assert.ok(found.has("ab") && found.size > 1);
  }));
