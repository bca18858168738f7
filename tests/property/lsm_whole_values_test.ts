/** The limit on values that the LSM engine stores whole. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";

const LSM = 'storage-engine lsm\nsave ""\nmaxmemory 2gb\n';
const TOO_LARGE = /the value would exceed 256 MiB/;
const MIB = 1024 * 1024;

function zeros(count: number): string {
  return JSON.stringify(new Array(count).fill(0));
}

Deno.test("a JSON document cannot grow beyond the limit, in memory or as text", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    await server.call("JSON.SET", "j", "$", zeros(257));
    const digest = await server.digest();
    const plain = JSON.stringify("x".repeat(MIB));
    await assert.rejects(
      server.call("JSON.SET", "j", "$[*]", plain),
      TOO_LARGE,
    );
    await assert.rejects(
      server.call("JSON.MSET", "other", "$", "1", "j", "$[*]", plain),
      TOO_LARGE,
    );
    const escaped = JSON.stringify("\x01".repeat(MIB / 5));
    await assert.rejects(
      server.call("JSON.SET", "j", "$[*]", escaped),
      TOO_LARGE,
    );
    assert.equal(await server.digest(), digest);
    assert.equal(await server.call("JSON.SET", "j", "$[:50]", plain), "OK");
  }));

Deno.test("a larger document from a master is accepted, and can shrink but not grow", () =>
  simulate(async (world) => {
    const master = await world.start("a", 'save ""');
    const replica = await world.start(
      "b",
      `${LSM}replicaof ${master.host} ${master.port}`,
    );
    await master.call("JSON.SET", "j", "$", zeros(260));
    await master.call("WAIT", 1, 0);
    await master.call("JSON.SET", "j", "$[*]", JSON.stringify("x".repeat(MIB)));
    await master.call("WAIT", 1, 0);
    await replica.call("REPLICAOF", "NO", "ONE");
    await assert.rejects(
      replica.call("JSON.ARRAPPEND", "j", "$", 1),
      TOO_LARGE,
    );
    assert.equal(await replica.call("JSON.DEL", "j", "$[0]"), 1);
    assert.deepEqual(await replica.call("JSON.STRLEN", "j", "$[258]"), [MIB]);
  }));

Deno.test("a vector set cannot grow beyond the limit", () =>
  simulate(async (world) => {
    const server = await world.start("a", LSM);
    // The matrix of this projection takes 255 MiB when it is stored.
    const vector = new Uint8Array(new Float32Array(65_536).fill(1).buffer);
    const add = ["VADD", "v", "REDUCE", 1020, "FP32", vector, "e"] as const;
    const large = "x".repeat(MIB);
    await assert.rejects(server.call(...add, "SETATTR", large), TOO_LARGE);
    assert.equal(await server.call("EXISTS", "v"), 0);
    await server.call(...add, "SETATTR", "{}");
    await assert.rejects(server.call("VSETATTR", "v", "e", large), TOO_LARGE);
    assert.equal(await server.call("VGETATTR", "v", "e"), "{}");
    assert.equal(await server.call("VSETATTR", "v", "e", large.slice(4096)), 1);
  }));
