/** The sizes of values with the LSM engine, of which only the items of a Top-K sketch are stored whole. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";

const LSM = 'storage-engine lsm\nsave ""\nmaxmemory 2gb\n';
const KIB = 1024;

async function startWithLowLimit(world) {
  const server = await world.start("a", LSM);
  server.server.keyspace.capacity.wholeValueBytesMax = 256 * KIB;
  return server;
}

Deno.test("the items of a Top-K sketch cannot grow beyond the limit", () =>
  simulate(async (world) => {
    const server = await startWithLowLimit(world);
    await server.call("TOPK.RESERVE", "t", 10);
    await server.call("TOPK.ADD", "t", "a".repeat(150 * KIB));
    const digest = await server.digest();
    await assert.rejects(
      server.call("TOPK.ADD", "t", "b", "c".repeat(100 * KIB)),
      /the value would exceed 1000 MiB/,
    );
    assert.equal(await server.digest(), digest);
    assert.deepEqual(await server.call("TOPK.ADD", "t", "b"), [null]);
  }));

Deno.test("documents and vector sets are not subject to that limit", () =>
  simulate(async (world) => {
    const server = await startWithLowLimit(world);
    const text = "x".repeat(KIB);
    await server.call("JSON.SET", "j", "$", JSON.stringify(Array(600).fill(0)));
    await server.call("JSON.SET", "j", "$[*]", JSON.stringify(text));
    assert.deepEqual(await server.call("JSON.STRLEN", "j", "$[599]"), [KIB]);
    for (let i = 0; i < 600; i++) {
      await server.call("VADD", "v", "VALUES", 2, i, 1, i, "SETATTR", text);
    }
    assert.equal(await server.call("VCARD", "v"), 600);
  }));

Deno.test("a filter or sketch can exceed maxmemory, but not 4,094 MiB", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    await server.call("BF.RESERVE", "b", 0.01, 1e9, "NONSCALING");
    assert.equal(await server.call("BF.ADD", "b", "x"), 1);
    await server.call("CMS.INITBYDIM", "c", 0x3ff80000, 1);
    assert.deepEqual(await server.call("CMS.INCRBY", "c", "x", 2), [2]);
    await assert.rejects(
      server.call("CMS.INITBYDIM", "d", 0x3ff80001, 1),
      /Insufficient memory/,
    );
    await server.call("TOPK.RESERVE", "t", 1, 0x1f000000, 1, 0.9);
    await assert.rejects(
      server.call("TOPK.RESERVE", "u", 1, 0x1f000001, 1, 0.9),
      /Insufficient memory/,
    );
  }));
