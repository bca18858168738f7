/** Data that a master sends in place of those there are. */

import { strict as assert } from "node:assert";
import type {
  ReplaceOptions,
  ReplaceResult,
  ReplicaSource,
} from "../../../../src/persistence/node/data_replacement.ts";
import type { ReplicationPosition } from "../../../../src/persistence/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { openEngine } from "../../commands/lsm_harness.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { HeldSink } from "../rdb/_sinks.ts";
import { PieceSource } from "../rdb/_sources.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = { "enable-debug-command": "yes", save: "" };
const POSITION: ReplicationPosition = {
  id: "f".repeat(40),
  offset: 12,
  db: 0,
};

class SocketSource extends PieceSource implements ReplicaSource {
  /** Nothing comes any more, not even the end. */
  isSilent = false;

  override read(bytes: Uint8Array): number | undefined {
    return this.isSilent ? undefined : super.read(bytes);
  }

  #wake: () => void = () => {};

  /** Goes on after a silence. */
  resume(): void {
    this.isSilent = false;
    this.#wake();
  }

  whenReadable(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
      if (!this.isSilent) setTimeout(resolve, 0);
    });
  }
}

interface Started {
  readonly test: TestServer;
  readonly client: TestClient;
  readonly files: MemoryFiles;
}

async function started(
  settings: Readonly<Record<string, string>> = {},
  files = new MemoryFiles(),
): Promise<Started> {
  const test = await TestServer.start({ ...SETTINGS, ...settings }, files);
  test.stopRecording();
  return { test, client: test.connect(), files };
}

async function withStore(
  settings: Readonly<Record<string, string>> = {},
  files = new MemoryFiles(),
): Promise<Started> {
  const one = await started({
    "storage-engine": "lsm",
    maxmemory: "256mb",
    ...settings,
  }, files);
  await openEngine(one.test, files);
  assert.equal(
    await one.test.server.get(Storage).appendOnly.loadAtStart(),
    true,
  );
  return one;
}

async function loadLibrary(client: TestClient, name: string): Promise<void> {
  const code =
    `#!lua name=${name}\nredis.register_function('${name}', function() end)`;
  await client.sendRaw(
    `*3\r\n$8\r\nFUNCTION\r\n$4\r\nLOAD\r\n$${code.length}\r\n${code}\r\n`,
  );
}

/** What a master with these keys sends. */
async function sent(...writes: string[]): Promise<Uint8Array<ArrayBuffer>> {
  const { test, client } = await started();
  await loadLibrary(client, "new");
  await client.send(...writes);
  test.server.get(Storage).position = () => POSITION;
  const sink = new HeldSink();
  const options = { form: "aikv", content: "all" } as const;
  await test.server.get(Storage).snapshots.startStream(sink, options).done;
  return sink.bytes;
}

const NEW = [
  "DEBUG POPULATE 3000 new 50",
  'JSON.SET j $ {"a":1}',
  "SET shared new",
  "SET due v PX 1",
  "XADD x 7-1 f new",
  "SELECT 2",
  "SET two 2",
];
const OLD = [
  "DEBUG POPULATE 2000 old 50",
  'JSON.SET oldj $ {"a":1}',
  "SET shared old",
  "SET same v",
  "SELECT 1",
  "SET one 1",
  "SELECT 0",
];

function replace(
  { test }: Started,
  source: ReplicaSource,
  options: Partial<ReplaceOptions> = {},
): Promise<ReplaceResult> {
  // Slices end where the clock stands still, too.
  test.server.config.assign("loading-process-events-interval-bytes", ["1024"]);
  return test.server.get(Storage).snapshots.replaceData(source, {
    oldData: "replace",
    signal: new AbortController().signal,
    onProgress: () => {},
    ...options,
  });
}

async function keysOf(client: TestClient): Promise<string> {
  const counts: string[] = [];
  for (const db of [0, 1, 2]) {
    await client.send(`SELECT ${db}`);
    counts.push((await client.send("DBSIZE")).slice(1).trim());
  }
  await client.send("SELECT 0");
  return counts.join(" ");
}

async function info(client: TestClient, name: string): Promise<string> {
  const text = await client.send("INFO persistence");
  return new RegExp(`^${name}:(.*)\r$`, "m").exec(text)![1];
}

Deno.test("clients do not hear of loading that is over in a moment, on a busy machine, too", async () => {
  const bytes = await sent("SET shared new");
  const { test, client } = await started();
  let nowMs = test.nowMs;
  Object.defineProperty(test, "nowMs", { get: () => nowMs += 10 });
  let readBytes = 0;
  const received: ReplicaSource = {
    totalBytes: bytes.length,
    read: (room) => {
      const piece = bytes.subarray(readBytes, readBytes + room.length);
      room.set(piece);
      readBytes += piece.length;
      return piece.length;
    },
    close: () => {},
    whenReadable: () => Promise.resolve(),
  };
  let pauses = 0;
  const result = await test.server.get(Storage).snapshots.replaceData(
    received,
    {
      oldData: "replace",
      signal: new AbortController().signal,
      onProgress: () => pauses++,
    },
  );
  assert.equal(result.kind, "loaded");
  assert.equal(await client.send("GET shared"), "$3\r\nnew\r\n");
  assert.equal(pauses, 0);
});

const ENGINES = [["memory", started], ["LSM", withStore]] as const;

for (const [engine, start] of ENGINES) {
  Deno.test(`new data take the place of the old, while clients are told to wait: ${engine} engine`, async () => {
    const bytes = await sent(...NEW);
    const tail = Uint8Array.of(1, 2, 3);
    const one = await start();
    const { client } = one;
    // What has expired is the master's to remove.
    await one.test.elapse(1000);
    await loadLibrary(client, "old");
    await client.send(...OLD);
    let progress = 0;
    const source = new SocketSource(
      new Uint8Array([...bytes, ...tail]),
      () => 4096,
      false,
    );
    const replacing = replace(one, source, { onProgress: () => progress++ });
    assert.match(await client.send("GET shared"), /^-LOADING/);
    assert.equal(await info(client, "loading"), "1");
    assert.equal(await info(client, "async_loading"), "0");
    assert.equal(
      await info(client, "loading_total_bytes"),
      String(bytes.length + tail.length),
    );
    const result = await replacing;
    assert.deepEqual(result, {
      kind: "loaded",
      position: POSITION,
      rest: tail,
    });
    assert(progress > 3);
    assert.equal(await info(client, "loading"), "0");
    assert.equal(await keysOf(client), "3004 0 1");
    assert.equal(await client.send("GET shared"), "$3\r\nnew\r\n");
    assert.match(await client.send("JSON.GET j"), /"a":1/);
    const libraries = await client.send("FUNCTION LIST");
    assert.match(libraries, /new/);
    assert.doesNotMatch(libraries, /old/);
    assert.equal(await info(client, "rdb_changes_since_last_save"), "1");
  });

  Deno.test(`after a failure there are no data, not half of them: ${engine} engine`, async () => {
    const bytes = await sent(...NEW);
    const one = await start();
    await one.client.send(...OLD);
    const cut = new SocketSource(
      bytes.subarray(0, bytes.length / 2),
      () => 999,
    );
    const result = await replace(one, cut);
    assert.deepEqual(result, {
      kind: "failed",
      reason: "Unexpected EOF reading RDB file",
    });
    assert.equal(cut.isClosed, true);
    assert.equal(await keysOf(one.client), "0 0 0");
    assert.equal(await one.client.send("SET k v"), "+OK\r\n");
  });
}

Deno.test("clients are served the old data until the new ones are whole", async () => {
  const one = await started();
  const { client, test } = one;
  await client.send(...OLD);
  const watcher = test.connect();
  const calm = test.connect();
  const reader = test.connect();
  await watcher.send("WATCH shared", "MULTI", "PING");
  await calm.send("WATCH nothing", "MULTI", "PING");
  await reader.send("XREAD BLOCK 0 STREAMS x 0");
  const source = new SocketSource(await sent(...NEW), () => 4096);
  const replacing = replace(one, source, { oldData: "serve" });
  let looks = 0;
  let result: ReplaceResult | undefined;
  replacing.then((value) => result = value);
  while (result === undefined) {
    const [shared, size] = (await client.send("GET shared", "DBSIZE"))
      .split("\r\n").slice(1);
    if (shared === "new") break;
    assert.deepEqual([shared, size], ["old", ":2003"]);
    // Both in one turn.
    const replies = await client.send("INFO persistence", "BGREWRITEAOF");
    assert.match(replies, /\r\nloading:0\r/);
    if (!replies.includes("\r\nasync_loading:1\r")) continue;
    assert.match(replies, /\r\n-LOADING [^\r]*\r\n$/);
    looks++;
  }
  assert(looks > 3);
  assert.equal((await replacing).kind, "loaded");
  assert.equal(await keysOf(client), "3004 0 1");
  assert.equal(await client.send("GET same"), "$-1\r\n");
  assert.equal(await watcher.send("EXEC"), "*-1\r\n");
  assert.equal(await calm.send("EXEC"), "*1\r\n+PONG\r\n");
  assert.match(await reader.receive(), /7-1/);
});

Deno.test("a script that is taken back meanwhile takes no new keys along", async () => {
  const one = await started({ "busy-reply-threshold": "5" });
  const { client, test } = one;
  let nowMs = test.nowMs;
  Object.defineProperty(test, "nowMs", { get: () => nowMs++ });
  await client.send(...OLD);
  const source = new SocketSource(await sent(...NEW), () => 4096);
  let result: ReplaceResult | undefined;
  replace(one, source, { oldData: "serve" }).then((value) => result = value);
  const caller = test.connect();
  const script = "redis.call('SET','shared','changed') while true do end";
  for (let round = 0; round < 3 && result === undefined; round++) {
    await caller.sendRaw(
      `*3\r\n$4\r\nEVAL\r\n$${script.length}\r\n${script}\r\n$1\r\n0\r\n`,
    );
    assert.match(await client.send("GET shared"), /^-BUSY/);
    for (let i = 0; i < 5; i++) await client.send("PING");
    assert.equal(result, undefined);
    assert.equal(await client.send("SCRIPT KILL"), "+OK\r\n");
    while (await caller.receive() === "");
  }
  while (result === undefined) await client.send("PING");
  assert.equal(result.kind, "loaded");
  assert.equal(await keysOf(client), "3004 0 1");
});

for (const oldData of ["keep", "serve"] as const) {
  Deno.test(`old data stay if the new ones fail: ${oldData}`, async () => {
    const bytes = await sent(...NEW);
    const one = await started();
    const { client, test } = one;
    const { core, keyspace } = test.server;
    await loadLibrary(client, "old");
    await client.send(...OLD);
    const digest = await client.send("DEBUG DIGEST");
    const usedBytes: number[] = [];
    for (let round = 0; round < 3; round++) {
      const damaged = bytes.slice();
      damaged[bytes.length - 1] ^= 1;
      const source = new SocketSource(damaged, () => 4096);
      const replacing = replace(one, source, { oldData });
      const reply = await client.send("GET shared");
      assert.match(reply, oldData === "serve" ? /old/ : /^-LOADING/);
      assert.equal((await replacing).kind, "failed");
      assert.equal(await client.send("DEBUG DIGEST"), digest);
      assert.match(await client.send("FUNCTION LIST"), /old/);
      keyspace.freeAllRetired(0);
      usedBytes.push(core.x.memoryUsed());
    }
    assert.equal(usedBytes[2], usedBytes[1]);
  });
}

for (const oldData of ["replace", "keep", "serve"] as const) {
  Deno.test(`a replacement ends when it is told to, even while nothing comes: ${oldData}`, async () => {
    const one = await started();
    await one.client.send(...OLD);
    const source = new SocketSource(await sent(...NEW), () => 100);
    const controller = new AbortController();
    const { signal } = controller;
    const early = new SocketSource(new Uint8Array(0), () => 1);
    const nothing = replace(one, early, {
      oldData,
      signal: AbortSignal.abort(),
    });
    assert.deepEqual(await nothing, { kind: "aborted" });
    assert.equal(await keysOf(one.client), "2003 1 0");
    const replacing = replace(one, source, { oldData, signal });
    for (let i = 0; i < 10; i++) await one.client.send("PING");
    source.isSilent = true;
    for (let i = 0; i < 10; i++) await one.client.send("PING");
    controller.abort();
    assert.deepEqual(await replacing, { kind: "aborted" });
    assert.equal(
      await keysOf(one.client),
      oldData === "replace" ? "0 0 0" : "2003 1 0",
    );
    assert.equal(source.isClosed, true);
  });
}

Deno.test("a swap leaves the memory that the new data take", async () => {
  const bytes = await sent(...NEW);
  const usedBytes: number[] = [];
  for (const oldData of ["replace", "serve"] as const) {
    const one = await started();
    const { core, keyspace } = one.test.server;
    await one.client.send(...OLD);
    for (let round = 0; round < 2; round++) {
      const source = new SocketSource(bytes, () => 4096);
      assert.equal((await replace(one, source, { oldData })).kind, "loaded");
    }
    keyspace.freeAllRetired(0);
    usedBytes.push(core.x.memoryUsed());
  }
  assert(Math.abs(usedBytes[0] - usedBytes[1]) < 5000, usedBytes.join(" "));
});

Deno.test("snapshots during and after a swap are whole, however many there were", async () => {
  const bytes = await sent(...NEW.filter((write) => !write.includes("PX")));
  const one = await started();
  const { test, client } = one;
  const { snapshots } = test.server.get(Storage);
  /** Whether a snapshot has the data there are. */
  const checkSnapshot = async () => {
    const digest = await client.send("DEBUG DIGEST");
    const sink = new HeldSink();
    const options = { form: "aikv", content: "all" } as const;
    await snapshots.startStream(sink, options).done;
    const files = new MemoryFiles();
    files.put("dump.rdb", sink.bytes);
    const other = await TestServer.start(SETTINGS, files);
    assert.equal(
      await other.server.get(Storage).snapshots.loading.loadAtStart(),
      true,
    );
    assert.equal(await other.connect().send("DEBUG DIGEST"), digest);
  };
  for (const count of [0, 1, 2, 3]) {
    await client.send("FLUSHALL", ...OLD);
    const source = new SocketSource(bytes, () => 4096);
    const replacing = replace(one, source, { oldData: "serve" });
    for (let i = 0; i < count; i++) {
      // Some keys are loaded before each, and some behind it.
      for (let j = 0; j < 4; j++) await client.send("PING");
      assert.equal(snapshots.isLoadingAside, true);
      source.isSilent = true;
      await checkSnapshot();
      source.resume();
    }
    assert.equal((await replacing).kind, "loaded");
    await checkSnapshot();
    await checkSnapshot();
  }
});

for (const oldData of ["replace", "serve"] as const) {
  Deno.test(`the append-only file begins anew with the new data: ${oldData}`, async () => {
    const settings = { appendonly: "yes" };
    const one = await started(settings);
    const { client, test, files } = one;
    const { appendOnly } = test.server.get(Storage);
    await appendOnly.loadAtStart();
    await client.send(...OLD);
    const restart = async () => {
      const copy = new MemoryFiles();
      for (const [path, bytes] of files.contents) copy.put(path, bytes);
      const other = await started(settings, copy);
      assert.equal(
        await other.test.server.get(Storage).appendOnly.loadAtStart(),
        true,
      );
      return await keysOf(other.client);
    };
    const source = new SocketSource(await sent(...NEW), () => 4096);
    const replacing = replace(one, source, { oldData });
    for (let i = 0; i < 5; i++) await client.send("PING");
    // DEBUG POPULATE is in no log.
    assert.equal(await restart(), "3 1 0");
    assert.equal((await replacing).kind, "loaded");
    await client.send("SET later v");
    while (appendOnly.isRewriting) await client.send("PING");
    await client.send("SET last v");
    assert.equal(await restart(), "3006 0 1");
  });
}

Deno.test("more data than memory go into the LSM store, and none stay if the server dies meanwhile", async () => {
  const settings = { maxmemory: "16mb" };
  const one = await withStore(settings);
  const { client, test, files } = one;
  await client.send("SET old v");
  const restart = async () => {
    const copy = new MemoryFiles();
    for (const [path, bytes] of files.contents) copy.put(path, bytes);
    const other = await withStore(settings, copy);
    return await keysOf(other.client);
  };
  const source = new SocketSource(
    await sent("DEBUG POPULATE 20000 new 1000"),
    () => 100_000,
  );
  const found = new Set<string>();
  let peakBytes = 0;
  let result: ReplaceResult | undefined;
  replace(one, source).then((value) => result = value);
  for (let i = 0; result === undefined; i++) {
    await client.send("PING");
    peakBytes = Math.max(peakBytes, test.server.core.x.memoryUsed());
    if (i % 20 === 10) found.add(await restart());
  }
  assert.equal(result.kind, "loaded");
  assert(peakBytes < 16_000_000, String(peakBytes));
  for (const keys of found) assert.match(keys, /^(1|0|20000) 0 0$/);
  assert(found.has("0 0 0"));
  assert.equal(await keysOf(client), "20000 0 0");
  assert.equal(await restart(), "20000 0 0");
});
