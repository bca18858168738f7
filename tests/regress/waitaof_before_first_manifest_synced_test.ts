import assert from "node:assert/strict";
import { until } from "../_support/contents.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import { TestServer } from "../unit/commands/server_harness.ts";

Deno.test("WAITAOF counts a new AOF only once its manifest is on the disk", async () => {
  const files = new MemoryFiles();
  const asked = Promise.withResolvers<void>();
  const allowed = Promise.withResolvers<void>();
  files.syncDirectoryInBackground = async (path) => {
    if (files.stat("appendonlydir/appendonly.aof.manifest") !== null) {
      asked.resolve();
      await allowed.promise;
    }
    files.syncDirectory(path);
  };
  const client =
    (await TestServer.start({ save: "", appendfsync: "always" }, files))
      .connect();
  const isSynced = async () =>
    await client.send("WAITAOF 0 0 0") === "*2\r\n:1\r\n:0\r\n";
  await client.send("CONFIG SET appendonly yes");
  await asked.promise;
  await client.send("SET key value");
  assert.equal(await isSynced(), false);
  allowed.resolve();
  await until("the write counts as synced", isSynced);
});
