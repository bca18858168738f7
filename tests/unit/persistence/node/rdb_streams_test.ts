/** Streams as a replica is sent them, beside everything else that takes snapshots. */

import { strict as assert } from "node:assert";
import {
  SnapshotBusy,
  type StreamOptions,
} from "../../../../src/persistence/node/persistence.ts";
import { findUnfitKey, UnfitKey } from "../../../../src/persistence/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { openEngine } from "../../commands/lsm_harness.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { HeldSink } from "../rdb/_sinks.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = { "enable-debug-command": "yes", save: "" };
const ALL: StreamOptions = { form: "aikv", content: "all" };
const LIBRARY = "#!lua name=l\nredis.register_function('f', function() end)";

interface Started {
  readonly test: TestServer;
  readonly client: TestClient;
  readonly files: MemoryFiles;
}

async function started(
  settings: Readonly<Record<string, string>> = {},
): Promise<Started> {
  const files = new MemoryFiles();
  const test = await TestServer.start({ ...SETTINGS, ...settings }, files);
  return { test, client: test.connect(), files };
}

async function withStore(): Promise<Started> {
  const one = await started({ "storage-engine": "lsm", maxmemory: "256mb" });
  await openEngine(one.test, one.files);
  assert.equal(
    await one.test.server.get(Storage).appendOnly.loadAtStart(),
    true,
  );
  return one;
}

async function loadLibrary(client: TestClient): Promise<void> {
  await client.sendRaw(
    `*3\r\n$8\r\nFUNCTION\r\n$4\r\nLOAD\r\n$${LIBRARY.length}\r\n${LIBRARY}\r\n`,
  );
}

/** A client of a new server that has loaded the bytes. */
async function receiverOf(bytes: Uint8Array): Promise<TestClient> {
  const files = new MemoryFiles();
  files.put("dump.rdb", bytes);
  const test = await TestServer.start(SETTINGS, files);
  assert.equal(
    await test.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  return test.connect();
}

async function info(client: TestClient, name: string): Promise<string> {
  const text = await client.send("INFO persistence");
  return new RegExp(`^${name}:(.*)\r$`, "m").exec(text)![1];
}

for (
  const [engine, start] of [["memory", started], ["LSM", withStore]] as const
) {
  Deno.test(`a stream is of the moment at which it begins: ${engine} engine`, async () => {
    const { test, client } = await start();
    const storage = test.server.get(Storage);
    const { snapshots } = storage;
    await loadLibrary(client);
    await client.send("DEBUG POPULATE 3000", "SELECT 2", "JSON.SET j $ [1]");
    const digest = await client.send("DEBUG DIGEST");
    const sink = new HeldSink();
    const fixed: unknown[] = [];
    const position = { id: "b".repeat(40), offset: 77, db: 2 };
    storage.position = () => position;
    const stream = snapshots.startStream(sink, {
      ...ALL,
      onFixed: (at) => fixed.push(at),
    });
    if (engine === "memory") assert.equal(fixed.length, 1);
    while (fixed.length === 0) await client.send("PING");
    assert.deepEqual(fixed, [position]);
    storage.position = () => undefined;
    await client.send("SET new v", "DEL j", "SELECT 0", "DEL key:1");
    await stream.done;
    assert.equal(fixed.length, 1);
    const receiver = await receiverOf(sink.bytes);
    assert.equal(await receiver.send("DEBUG DIGEST"), digest);
    assert.match(await receiver.send("FUNCTION LIST"), /\$1\r\nf\r\n/);
  });
}

Deno.test("a stream of functions, or of nothing, has no keys", async () => {
  const { test, client } = await started();
  await loadLibrary(client);
  await client.send("SET k v");
  for (const content of ["functions", "nothing"] as const) {
    const sink = new HeldSink();
    await test.server.get(Storage).snapshots.startStream(sink, {
      ...ALL,
      content,
    })
      .done;
    const receiver = await receiverOf(sink.bytes);
    assert.equal(await receiver.send("DBSIZE"), ":0\r\n");
    const hasLibrary = (await receiver.send("FUNCTION LIST")) !== "*0\r\n";
    assert.equal(hasLibrary, content === "functions");
  }
});

Deno.test("during a stream SAVE and BGSAVE are refused, and a rewrite waits", async () => {
  const { test, client, files } = await started();
  const { snapshots, appendOnly } = test.server.get(Storage);
  await client.send("DEBUG POPULATE 3000");
  const sink = new HeldSink();
  sink.isHeld = true;
  const stream = snapshots.startStream(sink, ALL);
  assert.throws(() => snapshots.startStream(sink, ALL), SnapshotBusy);
  assert.equal(
    await client.send("SAVE", "BGSAVE", "BGREWRITEAOF"),
    "-ERR Background save already in progress\r\n" +
      "-ERR Background save already in progress\r\n" +
      "+Background append only file rewriting scheduled\r\n",
  );
  assert.equal(await info(client, "rdb_bgsave_in_progress"), "1");
  sink.release();
  await stream.done;
  assert.equal(await info(client, "rdb_bgsave_in_progress"), "0");
  assert.equal(files.contents.size, 0);
  appendOnly.cron();
  assert.equal(appendOnly.isRewriting, true);
  assert.throws(() => snapshots.startStream(sink, ALL), SnapshotBusy);
});

Deno.test("FLUSHALL and the end of the server give a stream up, as Redis kills its child", async () => {
  for (const end of ["FLUSHALL", "the end"]) {
    const { test, client } = await started({ save: "10 1" });
    const { snapshots } = test.server.get(Storage);
    await client.send("DEBUG POPULATE 3000");
    const sink = new HeldSink();
    sink.isHeld = true;
    const { done } = snapshots.startStream(sink, ALL);
    const failure = assert.rejects(done, /was aborted/);
    if (end === "FLUSHALL") await client.send("FLUSHALL");
    else {
      snapshots.saving.giveUp();
      assert.equal(await snapshots.saving.saveAtEndLater(), true);
    }
    await failure;
    assert.equal(await info(client, "rdb_last_bgsave_status"), "ok");
    assert.equal(snapshots.isSavingInBackground, false);
  }
});

for (
  const [engine, start] of [["memory", started], ["LSM", withStore]] as const
) {
  Deno.test(`to a Redis, documents are strings and lasting hashes are plain: ${engine} engine`, async () => {
    const { test, client } = await start();
    await client.send(
      'JSON.SET j $ {"a":[1]}',
      "HSET h f v g 12345 h -7",
      "HEXPIRE h 100 FIELDS 1 f",
      "HPERSIST h FIELDS 1 f",
    );
    for (const form of ["redis-7.4", "redis-7.0"] as const) {
      const sink = new HeldSink();
      await test.server.get(Storage).snapshots.startStream(sink, {
        ...ALL,
        form,
      }).done;
      const receiver = await receiverOf(sink.bytes);
      assert.equal(await receiver.send("GET j"), '$9\r\n{"a":[1]}\r\n');
      assert.equal(
        await receiver.send("HMGET h f g h", "DBSIZE"),
        "*3\r\n$1\r\nv\r\n$5\r\n12345\r\n$2\r\n-7\r\n:2\r\n",
      );
      assert.equal(
        await receiver.send("OBJECT ENCODING h"),
        form === "redis-7.0" ? "$8\r\nlistpack\r\n" : "$10\r\nlistpackex\r\n",
      );
    }
  });

  Deno.test(`fields that expire are named before Redis 7.0 is sent them: ${engine} engine`, async () => {
    const { test, client } = await start();
    const { snapshots } = test.server.get(Storage);
    await client.send("HSET a f v", "SELECT 3", "HSET h f v g w");
    assert.equal(findUnfitKey(test.server.keyspace, "redis-7.0"), undefined);
    await client.send("HEXPIRE h 100 FIELDS 1 f");
    const unfit = findUnfitKey(test.server.keyspace, "redis-7.0");
    assert.deepEqual([unfit?.db, unfit?.key], [3, "h"]);
    assert.match(unfit!.message, /'h' in database 3/);
    assert.equal(findUnfitKey(test.server.keyspace, "redis-7.4"), undefined);
    const options = { ...ALL, form: "redis-7.0" } as const;
    const sink = new HeldSink();
    assert.throws(() => snapshots.startStream(sink, options), UnfitKey);
    assert.equal(snapshots.isSavingInBackground, false);
    const { done } = snapshots.startStream(sink, {
      ...options,
      form: "redis-7.4",
    });
    await done;
    const receiver = await receiverOf(sink.bytes);
    await receiver.send("SELECT 3");
    assert.equal(
      await receiver.send("HTTL h FIELDS 2 f g"),
      "*2\r\n:100\r\n:-1\r\n",
    );
  });
}

Deno.test("a stream to Redis 7.0 fails with the key's name if only the store knows it", async () => {
  const { test, client } = await withStore();
  const { snapshots, engine } = test.server.get(Storage);
  await client.send("SELECT 3", "HSET h f v", "HEXPIRE h 100 FIELDS 1 f");
  await client.send("LSM CHECKPOINT");
  while (test.server.get(Storage).appendOnly.isRewriting) {
    await client.send("PING");
  }
  assert.equal(engine!.evictAll(), 1);
  assert.equal(findUnfitKey(test.server.keyspace, "redis-7.0"), undefined);
  const sink = new HeldSink();
  const { done } = snapshots.startStream(sink, { ...ALL, form: "redis-7.0" });
  await assert.rejects(
    done,
    (error) => error instanceof UnfitKey && error.db === 3 && error.key === "h",
  );
});

/** A command, the newest form that cannot hold its key, the oldest that can, and the reason. */
const UNFIT_KEYS = [[
  "ARSET k 0 v",
  "valkey-9.0",
  "redis-8.8",
  "the data contains arrays, which require Redis 8.8",
], [
  "VADD k VALUES 2 1 0 e",
  "redis-7.4",
  "redis-8.8",
  "the data contains vector sets, which require Redis 8.0",
], [
  "HSETEX k EX 100 FIELDS 1 f v",
  "redis-7.0",
  "valkey-9.0",
  "the hash 'k' in database 0 has fields that expire, which Redis 7.0 does not support",
], [
  "SADDEX k EX 100 MEMBERS 1 m",
  "redis-8.8",
  "aikv",
  "the set 'k' in database 0 has members that expire, which Redis cannot load in AiKv's format",
]] as const;

for (const [command, tooOld, oldest, message] of UNFIT_KEYS) {
  Deno.test(`after ${command}, ${tooOld} is refused whether the key is in memory or on disk`, async () => {
    const { test, client } = await withStore();
    const { snapshots } = test.server.get(Storage);
    assert.equal(await client.send(command), ":1\r\n");
    assert.equal(findUnfitKey(test.server.keyspace, tooOld)?.message, message);
    assert.equal(findUnfitKey(test.server.keyspace, oldest), undefined);

    await client.send("LSM CHECKPOINT");
    while (test.server.get(Storage).appendOnly.isRewriting) {
      await client.send("PING");
    }
    assert.equal(test.server.get(Storage).engine!.evictAll(), 1);
    assert.equal(
      findUnfitKey(test.server.keyspace, tooOld)?.message,
      undefined,
    );
    const stream = (form: StreamOptions["form"]) =>
      snapshots.startStream(new HeldSink(), { ...ALL, form }).done;
    await assert.rejects(stream(tooOld), { name: "UnfitKey", message });
    while (test.server.get(Storage).appendOnly.isRewriting) {
      await client.send("PING");
    }
    await stream(oldest);
  });
}
