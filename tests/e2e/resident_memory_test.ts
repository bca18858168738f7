/** The resident memory of a real server follows its data, as Linux reports it. */

import assert from "node:assert/strict";
import {
  type RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

const MIB = 1024 * 1024;
const KEYS = 400;
const POLLS_MAX = 600;
const POLL_MS = 200;
const ignore = Deno.build.os !== "linux";

function residentBytes({ pid }: TestServer): number {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)![1]) * 1024;
}

/** Writes to every page of `KEYS` strings of 1 MB. */
async function fill(client: RespClient): Promise<void> {
  for (let i = 0; i < KEYS; i++) {
    await client.call("SETRANGE", `key:${i}`, 1_000_000, `end:${i}`);
  }
}

async function dirtyBytes(client: RespClient): Promise<number> {
  const text = String(await client.call("INFO", "memory"));
  return Number(/^allocator_rss_bytes:(\d+)/m.exec(text)![1]);
}

Deno.test({
  name:
    "resident memory falls after deletes and MEMORY PURGE, and by itself after FLUSHALL",
  ignore,
  async fn() {
    await using server = await startServer();
    using client = await server.connect();
    await fill(client);
    const full = residentBytes(server);
    for (let i = 0; i < KEYS; i += 2) await client.call("UNLINK", `key:${i}`);
    await client.call("MEMORY", "PURGE");
    assert(await dirtyBytes(client) < MIB);
    assert(residentBytes(server) < full - 150 * MIB);
    for (let i = 1; i < KEYS; i += 2) {
      const end = await client.call("GETRANGE", `key:${i}`, 1_000_000, -1);
      assert.equal(end, `end:${i}`);
    }
    await client.call("FLUSHALL");
    for (let polls = 0; residentBytes(server) > full - 320 * MIB; polls++) {
      assert(polls < POLLS_MAX, `${residentBytes(server)} of ${full} are left`);
      await sleep(POLL_MS);
    }
  },
});

Deno.test("without the FFI permission, MEMORY PURGE succeeds and free pages stay resident", async () => {
  await using server = await startServer({
    environment: { AIKV_ALLOW_FFI: "no" },
  });
  using client = await server.connect();
  await client.call("SETRANGE", "key", 50 * MIB, "x");
  await client.call("FLUSHALL");
  assert.equal(await client.call("MEMORY", "PURGE"), "OK");
  assert(await dirtyBytes(client) >= 50 * MIB);
});
