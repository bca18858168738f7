/** The LSM engine with a `maxmemory` above its heaps, in a simulated world. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../_support/simulation/mod.ts";
import { maintain, metric, noise, pipeline, replies } from "./_lsm_world.ts";

const KEYS = 1000;

/** Reads all keys from the store, and returns the number of file reads. */
async function readAll(
  server: SimulatedServer,
  expected: unknown[],
): Promise<number> {
  await server.call("LSM", "EVICT");
  const before = await metric(server, "file_reads");
  const values = await replies(server, KEYS, (i) => ["GET", `key:${i}`]);
  assert.deepEqual(values, expected);
  return await metric(server, "file_reads") - before;
}

async function fill(world: World, server: SimulatedServer): Promise<unknown[]> {
  await pipeline(server, KEYS, (i) => ["SET", `key:${i}`, noise(world, 1000)]);
  const values = await replies(server, KEYS, (i) => ["GET", `key:${i}`]);
  await maintain(world, server, "CHECKPOINT");
  return values;
}

Deno.test("the secondary cache follows maxmemory, overwrites and FLUSHALL", () =>
  simulate(async (world) => {
    const server = await world.start("node", 'storage-engine lsm\nsave ""\n');
    const setLimit = async (size: string): Promise<void> => {
      await server.call("CONFIG", "SET", "maxmemory", size);
      await world.run(1000);
    };
    let values = await fill(world, server);
    assert.ok(await readAll(server, values) > 0);
    assert.equal(await metric(server, "secondary_cache_max_bytes"), 0);
    assert.equal(await metric(server, "secondary_cache_misses"), 0);

    await setLimit("256gb");
    assert.ok(
      await metric(server, "secondary_cache_max_bytes") > 240 * 2 ** 30,
    );
    const reads = await readAll(server, values);
    assert.equal(await metric(server, "secondary_cache_misses"), reads);
    await readAll(server, values);
    assert.equal(await readAll(server, values), 0);
    assert.ok(await metric(server, "secondary_cache_hits") > KEYS);
    values = await fill(world, server);
    assert.ok(await readAll(server, values) > 0);

    await setLimit("3gb");
    assert.equal(await metric(server, "secondary_cache_bytes"), 0);
    await setLimit("8gb");
    assert.ok(await readAll(server, values) > 0);
    assert.ok(await metric(server, "secondary_cache_bytes") > 0);

    await server.call("FLUSHALL");
    await world.run(30_000);
    assert.equal(await metric(server, "secondary_cache_bytes"), 0);
  }));
