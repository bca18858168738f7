/** What writes copy for a snapshot whose output is slow waits in a file. */

import assert from "node:assert/strict";
import { fromBytes } from "../../../src/base/byte_string.ts";
import { FileError } from "../../../src/base/file_error.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";
import { SPILL_MEMORY_BYTES_MAX } from "../../../src/base/spill_file.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { TestServer } from "../commands/server_harness.ts";
import { LocalNode } from "../types/suite/_node.ts";
import { load } from "../types/suite/_snapshots.ts";

const MIB = 2 ** 20;
const FIELD = "f".repeat(50_000);
const FIELDS = 1000;

/** Begins a snapshot of 50 MB in so many hashes, and changes them all before its output takes a byte. */
async function outrun(
  format: "rdb" | "commands",
  keys: number,
  files: MemoryFiles = new MemoryFiles(),
) {
  const settings = { "enable-debug-command": "yes", rdbcompression: "no" };
  const test = await TestServer.start(
    { ...settings, "maxmemory-policy": "allkeys-lru" },
    files,
  );
  test.stopRecording();
  const { server } = test;
  const client = test.connect();
  for (let i = 0; i < FIELDS; i += 100) {
    const writes = Array.from({ length: 100 }, (_, j) => i + j)
      .map((field) => `HSET key:${field % keys} ${field} ${field}${FIELD}`);
    await client.send(...writes);
  }
  const digest = (await client.send("DEBUG DIGEST")).slice(1, -2);
  const maxmemory = server.core.x.memoryCounted() + MIB;
  await client.send(`CONFIG SET maxmemory ${maxmemory}`);

  let text = "";
  const { promise: isReading, resolve: read } = Promise.withResolvers<void>();
  const { writer } = server.get(Storage).snapshots;
  const write = async (bytes: Uint8Array) => {
    await isReading;
    text += fromBytes(bytes);
  };
  if (format === "commands") {
    const open = files.open.bind(files);
    files.open = (path, options) => {
      const file = open(path, options);
      if (path === "base.tmp") file.writeInBackground = write;
      return file;
    };
  }
  const { done } = format === "rdb"
    ? writer.startStream({ write }, { form: "aikv", content: "all" })
    : writer.startBase({
      path: "base",
      temporaryPath: () => "base.tmp",
      isRdb: false,
    });
  const changes = Array.from({ length: keys }, (_, i) => `HSET key:${i} a b`);
  let replies = await client.send(...changes);
  while (replies.length < 4 * keys) replies += await client.receive();
  assert.equal(replies, ":1\r\n".repeat(keys));
  assert.equal(server.keyspace.stats.evictedKeys, 0);

  const snapshot = writer.snapshots.current!;
  assert(snapshot.pendingBytes > FIELDS * FIELD.length * 0.8);
  const spillFiles = () =>
    files.readDirectory(".").filter((name) => name.startsWith("temp-"));
  const assertWhole = async () => {
    read();
    await done;
    assert.deepEqual(spillFiles(), []);
    const node = await LocalNode.start(settings);
    load(node, format, text);
    assert.equal(node.run("DEBUG", "DIGEST"), digest);
  };
  return { test, snapshot, spillFiles, assertWhole, done, writer };
}

for (const format of ["rdb", "commands"] as const) {
  for (const keys of [FIELDS, 2]) {
    Deno.test(`${format}: writes to ${keys} keys ahead of a slow output take bounded memory`, async () => {
      const { test, snapshot, spillFiles, assertWhole } = await outrun(
        format,
        keys,
      );
      assert(snapshot.spilledMemoryBytes <= SPILL_MEMORY_BYTES_MAX);
      assert(test.server.core.x.memoryTemporary() <= 20 * MIB);
      assert.equal(spillFiles().length, 1);
      await assertWhole();
    });
  }
}

Deno.test("a snapshot is whole although its spill file fails halfway", async () => {
  const files = new MemoryFiles();
  const open = files.open.bind(files);
  files.open = (path, options) => {
    const file = open(path, options);
    const write = file.write.bind(file);
    file.write = (bytes) => {
      if (file.stat().sizeBytes > 4 * MIB) throw new FileError("ENOSPC", path);
      write(bytes);
    };
    return file;
  };
  const { test, snapshot, assertWhole } = await outrun("rdb", FIELDS, files);
  assert(snapshot.spilledMemoryBytes > SPILL_MEMORY_BYTES_MAX);
  assert.equal(
    test.log.filter((line) => /kept in memory/.test(line)).length,
    1,
  );
  await assertWhole();
});

Deno.test("an aborted snapshot removes its spill file", async () => {
  const { test, spillFiles, done, writer } = await outrun("rdb", FIELDS);
  writer.failLast();
  await assert.rejects(done, /failure requested/);
  await test.elapse(0);
  assert.deepEqual(spillFiles(), []);
});

Deno.test("a snapshot goes on when its output leaves a short rest of a full buffer", async () => {
  const settings = { "enable-debug-command": "yes", rdbcompression: "no" };
  const test = await TestServer.start({ ...settings, "first-tier-size": "1" });
  test.stopRecording();
  const { server } = test;
  const client = test.connect();
  for (let i = 0; i < 200; i++) await client.send(`RPUSH paged ${i}${FIELD}`);
  const digest = (await client.send("DEBUG DIGEST")).slice(1, -2);
  const { snapshots } = server.get(Storage).snapshots.writer;
  const snapshot = snapshots.begin("commands", "none");
  let text = "";
  for (let steps = 0, hasMore = true; hasMore; steps++) {
    assert(steps < 1000, "the snapshot does not advance");
    hasMore = snapshot.step(() => true);
    // Like every output, this one waits for enough to be worth a write.
    while (snapshot.pendingBytes >= (hasMore ? MIB : 1)) {
      const { ptr, length } = snapshot.takePiece()!;
      text += fromBytes(server.core.view(ptr, length));
    }
  }
  snapshot.close();
  const node = await LocalNode.start(settings);
  load(node, "commands", text);
  assert.equal(node.run("DEBUG", "DIGEST"), digest);
});
