/** Streams are after a restart what they were, from a log of commands, too. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = {
  ...{ save: "", appendonly: "yes", appendfsync: "always" },
  "aof-use-rdb-preamble": "no",
};

async function start(files: MemoryFiles, nowMs: number): Promise<TestServer> {
  files.killProcesses();
  const server = await TestServer.start(SETTINGS, files);
  server.nowMs = nowMs;
  server.server.turns.tick();
  assert.equal(await server.server.get(Storage).appendOnly.loadAtStart(), true);
  return server;
}

async function rewrite(client: TestClient): Promise<void> {
  await client.send("BGREWRITEAOF");
  for (let i = 0; i < 1000; i++) {
    const text = await client.send("INFO persistence");
    if (/aof_rewrite_in_progress:0/.test(text)) return;
  }
  assert.fail("the rewrite does not end");
}

/** Each command comes a second after the one before it. */
const STREAMS: Readonly<Record<string, readonly string[]>> = {
  "consumers that read without acknowledging": [
    "XADD s 1-1 f v",
    "XGROUP CREATE s g 0",
    "XREADGROUP GROUP g c NOACK STREAMS s >",
    "XREADGROUP GROUP g d NOACK STREAMS s >",
  ],
  "consumers that read again what they had": [
    "XADD s 1-1 f v",
    "XGROUP CREATE s g 0",
    "XREADGROUP GROUP g c STREAMS s >",
    "XREADGROUP GROUP g c STREAMS s 0",
  ],
  "entries that were claimed as if long ago": [
    "XADD s 1-1 f v",
    "XGROUP CREATE s g 0",
    "XCLAIM s g c 0 1-1 IDLE 5000 FORCE",
  ],
  "what is pending of entries that are gone": [
    "XADD s 1-1 f v",
    "XADD s 2-1 f v",
    "XADD s 3-1 f v",
    "XGROUP CREATE s g 0",
    "XREADGROUP GROUP g c STREAMS s >",
    "XNACK s g FAIL IDS 1 2-1",
    "XDEL s 1-1 2-1",
  ],
};

/** All that can be asked, but for attempts in vain. */
async function describe(client: TestClient): Promise<string> {
  const text = await client.send(
    ...["XINFO STREAM s", "XINFO GROUPS s", "XPENDING s g - + 9"],
    "XINFO CONSUMERS s g",
  );
  return text.replaceAll(/idle\r\n:\d+/g, "idle");
}

for (const [name, commands] of Object.entries(STREAMS)) {
  Deno.test(`a log of commands has ${name}`, async () => {
    const files = new MemoryFiles();
    let server = await start(files, 1_700_000_000_000);
    let client = server.connect();
    for (const command of commands) {
      server.nowMs += 1000;
      assert.doesNotMatch(await client.send(command), /^-/, command);
    }
    const expected = await describe(client);
    for (const isRewritten of [false, true]) {
      if (isRewritten) await rewrite(client);
      server = await start(files, server.nowMs);
      client = server.connect();
      const how = isRewritten ? "rewritten" : "as it was written";
      assert.deepEqual(await describe(client), expected, how);
    }
  });
}
