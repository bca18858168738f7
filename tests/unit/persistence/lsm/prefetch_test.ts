/** Prefetching starts when fetches wait for the disk, and only then. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { openEngine } from "../../commands/lsm_harness.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const KEYS = 500;
/** Each value fills a block of its own. */
const VALUE = "v".repeat(5000);

/** Whether prefetching starts after each key is read from a file, every nth slowly. */
async function startsPrefetching(
  slowEvery: number,
  blocksRead: number,
): Promise<boolean> {
  const files = new MemoryFiles();
  const test = await TestServer.start({
    "storage-engine": "lsm",
    maxmemory: "1gb",
    save: "",
  }, files);
  const engine = await openEngine(test, files);
  assert.ok(await test.server.get(Storage).appendOnly.loadAtStart());
  test.stopRecording();
  const client = test.connect();
  const keys = Array.from({ length: KEYS }, (_, i) => `key:${i}`);
  for (const key of keys) await client.send(`SET ${key} ${VALUE}`);
  await client.send("LSM CHECKPOINT");
  for (let i = 0; engine.evictAll() === 0; i++) {
    assert.ok(i < 1000, "the checkpoint does not end");
    await test.elapse(1);
  }
  engine.prefetch.cron(test.nowMs);
  assert.equal(engine.prefetch.isOn, false);
  for (const [i, key] of keys.entries()) {
    files.hook = (operation) => {
      if (operation === "read" && i % slowEvery === 0) test.nowMs++;
    };
    assert.equal(await client.send(`GET ${key}`), `$5000\r\n${VALUE}\r\n`);
  }
  assert.equal(engine.keys.fileFetches, KEYS);
  test.blocksRead += blocksRead;
  engine.prefetch.cron(test.nowMs);
  return engine.prefetch.isOn;
}

Deno.test("a few slow reads from the page cache do not start prefetching", async () => {
  assert.equal(await startsPrefetching(100, 0), false);
});

Deno.test("a few slow reads from a device start prefetching", async () => {
  assert.equal(await startsPrefetching(100, 8), true);
});

Deno.test("many slow reads start prefetching even if no device reads are reported", async () => {
  assert.equal(await startsPrefetching(10, 0), true);
});

Deno.test("fast reads from a device do not start prefetching", async () => {
  assert.equal(await startsPrefetching(KEYS, 8), false);
});
