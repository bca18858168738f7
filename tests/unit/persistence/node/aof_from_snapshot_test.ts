/** A start with `appendonly yes` that finds an RDB file and no append-only file. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  shutDown,
  startCluster,
  untilInSync,
  untilLogged,
} from "../../cluster/node/_nodes.ts";

const DURABLE = 'appendonly yes\nappendfsync always\nsave ""\n';
const LIBRARY =
  "#!lua name=l\nredis.register_function('f', function() return 7 end)";
const KEYS = 200;

/** An RDB file with keys of many slots and a function, and the digest of its data. */
async function makeBackup(world: World) {
  const source = await world.start("source");
  await source.call("DEBUG", "POPULATE", KEYS);
  await source.call("FUNCTION", "LOAD", LIBRARY);
  await source.call("SAVE");
  const bytes = source.files.readFile("dump.rdb");
  return { bytes, digest: await source.digest() };
}

/** Leaves a server stopped, with nothing but an RDB file. */
function restore(server: SimulatedServer, bytes: Uint8Array): void {
  server.kill();
  server.forget();
  server.files.put("dump.rdb", bytes);
}

/** Removes a stopped node's data, and keeps its identity. */
function removeLog({ files }: SimulatedServer): void {
  for (const name of files.readDirectory("appendonlydir")) {
    files.remove(`appendonlydir/${name}`);
  }
}

for (const preamble of ["yes", "no"]) {
  Deno.test(`the AOF holds the snapshot's data before the first write (aof-use-rdb-preamble ${preamble})`, () =>
    simulate(async (world) => {
      const { bytes, digest } = await makeBackup(world);
      const settings = `${DURABLE}aof-use-rdb-preamble ${preamble}`;
      const server = await world.start("server", settings);
      restore(server, bytes);
      await server.start();
      assert.equal(await server.digest(), digest);
      await server.call("SET", "later", 1);
      server.cutPower();
      server.files.remove("dump.rdb");
      await server.start();
      assert.equal(await server.call("DBSIZE"), KEYS + 1);
      assert.equal(await server.call("FCALL", "f", 0), 7);
    }));
}

Deno.test("a power cut at any step of that start loses nothing", () =>
  simulate(async (world) => {
    const { bytes, digest } = await makeBackup(world);
    const server = await world.start("server", DURABLE);
    // The first operation reads the configuration, before the process runs.
    let operations = 1;
    for (let isCut = true; isCut; operations++) {
      restore(server, bytes);
      server.cutPowerAfter(operations);
      isCut = await server.start().then(() => false, () => true);
      server.files.hook = () => {};
      if (!isCut) server.cutPower();
      await server.start();
      assert.equal(await server.digest(), digest, `cut at ${operations}`);
    }
    assert(operations > 10, `only ${operations} steps`);
  }));

Deno.test("a corrupt snapshot stops that start, and stays the one to be loaded", () =>
  simulate(async (world) => {
    const { bytes, digest } = await makeBackup(world);
    const server = await world.start("server", DURABLE);
    restore(server, bytes.subarray(0, bytes.length - 100));
    await assert.rejects(server.start());
    assert.match(server.log.join("\n"), /unreadable dump.rdb. Replace it/);
    server.files.put("dump.rdb", bytes);
    await server.start();
    assert.equal(await server.digest(), digest);
  }));

Deno.test("a disk without room for the AOF stops that start, and the next one succeeds", () =>
  simulate(async (world) => {
    const { bytes, digest } = await makeBackup(world);
    const server = await world.start("server", DURABLE);
    restore(server, bytes);
    server.files.roomBytes = 100;
    await assert.rejects(server.start(), /append-only file .* No space left/);
    server.files.roomBytes = Infinity;
    await server.start();
    assert.equal(await server.digest(), digest);
  }));

Deno.test("AOF files without a manifest stop the start, and are kept", () =>
  simulate(async (world) => {
    const server = await world.start("server", DURABLE);
    await server.call("SET", "old", 1);
    server.kill();
    const incr = "appendonlydir/appendonly.aof.1.incr.aof";
    const before = server.files.readFile(incr);
    server.files.remove("appendonlydir/appendonly.aof.manifest");
    await assert.rejects(server.start(), /1\.incr\.aof.*restore the manifest/);
    assert.deepEqual(server.files.readFile(incr), before);
    server.files.remove(incr);
    await server.start();
    assert.equal(await server.call("DBSIZE"), 0);
  }));

Deno.test("a node reports the keys of a backup that belong to other shards", () =>
  simulate(async (world) => {
    const { bytes } = await makeBackup(world);
    const [node] = await startCluster(world, 2, DURABLE);
    await shutDown(world, node);
    removeLog(node);
    node.files.put("dump.rdb", bytes);
    await node.start();
    await untilLogged(world, node, /keys in \d+ slots of other shards.* fix/);
    assert.equal(await node.call("DBSIZE"), KEYS);
  }));

Deno.test("a node warns that its shard replaces a backup, and the advice restores it", () =>
  simulate(async (world) => {
    const { bytes, digest } = await makeBackup(world);
    const [node] = await startCluster(world, 1, DURABLE);
    const [other] = await addReplicas(world, node, 1, DURABLE);
    await node.call("SET", "live", 1);
    const startOnBackup = async () => {
      removeLog(node);
      node.files.put("dump.rdb", bytes);
      await node.start();
    };
    await shutDown(world, node);
    await startOnBackup();
    await untilLogged(world, node, /not this node's copy.*will be replaced/);
    await world.until(
      "it is replaced",
      async () => await node.digest() === await other.digest(),
    );

    await shutDown(world, node);
    await shutDown(world, other);
    removeLog(other);
    if (other.files.stat("dump.rdb")) other.files.remove("dump.rdb");
    await other.start();
    await startOnBackup();
    await world.until(
      "it is restored",
      async () => await other.digest() === digest,
    );
    await untilInSync(world, node, 2);
    assert.equal(await node.digest(), digest);
  }));
