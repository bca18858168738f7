/** Every kind of work takes its bound from one budget. */

import assert from "node:assert/strict";
import { TestServer } from "../../commands/server_harness.ts";

const MIB = 2 ** 20;

Deno.test("the budget is 64 MiB plus half of the unused memory", async () => {
  const test = await TestServer.start();
  const { transient, core: { x } } = test.server;
  const client = test.connect();
  const inMib = () =>
    [transient.bytesMax, transient.sharedBytesMax, transient.queryBytesMax]
      .map((bytes) => Math.round(bytes / MIB));
  assert.equal(transient.sharedBytesMax, Infinity);
  await client.send(`CONFIG SET maxmemory ${x.memoryUsed() + 40 * MIB}`);
  assert.deepEqual(inMib(), [84, 68, 42]);
  await client.send("CONFIG SET maxmemory 1");
  assert.deepEqual(inMib(), [64, 48, 32]);
});

Deno.test("memory that is held outside the core makes clients wait", async () => {
  const test = await TestServer.start({ maxmemory: "1mb" });
  const { transient, bufferRoom } = test.server;
  transient.hold(50 * MIB);
  assert(bufferRoom.isShort);
  transient.release(50 * MIB);
  assert(!bufferRoom.isShort);
});
