import { strict as assert } from "node:assert";
import { removeAbandoned } from "../../../../src/persistence/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

/** There are save points unless a test says otherwise: those of the default. */
const SETTINGS = { "enable-debug-command": "yes" };

async function started(
  settings: Readonly<Record<string, string>> = SETTINGS,
): Promise<{ server: TestServer; client: TestClient; files: MemoryFiles }> {
  const files = new MemoryFiles();
  const server = await TestServer.start(settings, files);
  return { server, client: server.connect(), files };
}

async function info(client: TestClient, name: string): Promise<string> {
  const text = await client.send("INFO persistence");
  return new RegExp(`^${name}:(.*)\r$`, "m").exec(text)![1];
}

/** Waits until no save is under way. */
async function saved(client: TestClient): Promise<void> {
  for (let i = 0; i < 1000; i++) {
    if (await info(client, "rdb_bgsave_in_progress") === "0") return;
  }
  assert.fail("the save does not end");
}

Deno.test("SAVE writes a file that a new server loads", async () => {
  const { client, files } = await started();
  await client.send("SET k v", "RPUSH l a b", "SELECT 5", "SET n 1 PX 90000");
  assert.equal(await info(client, "rdb_changes_since_last_save"), "4");
  assert.equal(await client.send("SAVE"), "+OK\r\n");
  assert.deepEqual([...files.contents.keys()], ["dump.rdb"]);
  assert.equal(await info(client, "rdb_changes_since_last_save"), "0");
  const other = await TestServer.start(SETTINGS, files);
  assert.equal(
    await other.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  const digest = await client.send("DEBUG DIGEST");
  const reader = other.connect();
  assert.equal(await reader.send("DEBUG DIGEST"), digest);
  assert.equal(await info(reader, "rdb_last_load_keys_loaded"), "3");
  assert.equal(await info(reader, "rdb_changes_since_last_save"), "0");
});

Deno.test("keys past their time are not loaded, and counted", async () => {
  const { client, files } = await started();
  await client.send("SET k v PX 10", "SET l v");
  await client.send("SAVE");
  const other = await TestServer.start(SETTINGS, files);
  await other.elapse(1000);
  assert.equal(
    await other.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  const reader = other.connect();
  assert.equal(await reader.send("DBSIZE"), ":1\r\n");
  assert.equal(await info(reader, "rdb_last_load_keys_expired"), "1");
});

Deno.test("a replica loads keys past their time, which its master removes", async () => {
  const { client, files } = await started();
  await client.send("SET k v PX 10", "SET l v");
  await client.send("SAVE");
  const other = await TestServer.start(SETTINGS, files);
  other.server.state.followsMaster = true;
  await other.elapse(1000);
  assert.equal(
    await other.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  const reader = other.connect();
  assert.equal(await reader.send("DBSIZE", "GET k"), ":2\r\n$-1\r\n");
});

Deno.test("BGSAVE saves what there was when it began", async () => {
  const { client, files } = await started();
  await client.send("DEBUG POPULATE 3000");
  const digest = await client.send("DEBUG DIGEST");
  assert.equal(
    await client.send("BGSAVE", "BGSAVE", "SET new v", "DEL key:1"),
    "+Background saving started\r\n" +
      "-ERR Background save already in progress\r\n+OK\r\n:1\r\n",
  );
  await saved(client);
  assert.equal(await info(client, "rdb_last_bgsave_status"), "ok");
  // What changed meanwhile is not saved.
  assert.equal(await info(client, "rdb_changes_since_last_save"), "2");
  const other = await TestServer.start(SETTINGS, files);
  await other.server.get(Storage).snapshots.loading.loadAtStart();
  assert.equal(await other.connect().send("DEBUG DIGEST"), digest);
});

Deno.test("BGSAVE in a transaction is scheduled, and the cron begins it", async () => {
  const { server, client, files } = await started();
  await client.send("MULTI", "SET k v");
  await client.send("BGSAVE", "SET l v");
  assert.match(await client.send("EXEC"), /\+Background saving scheduled/);
  server.server.get(Storage).snapshots.saving.cron();
  await saved(client);
  assert.deepEqual([...files.contents.keys()], ["dump.rdb"]);
});

Deno.test("BGSAVE CANCEL ends a save, or takes back a scheduled one; the old file stays", async () => {
  const { server, client, files } = await started();
  const nothing =
    "-ERR Background saving is currently not in progress or scheduled\r\n";
  assert.equal(await client.send("BGSAVE CANCEL"), nothing);
  assert.equal(await client.send("BGSAVE CANCEL x"), "-ERR syntax error\r\n");
  await client.send("SET k v", "SAVE", "SET k w");
  const before = files.contents.get("dump.rdb");
  assert.equal(
    await client.send("BGSAVE", "BGSAVE cancel"),
    "+Background saving started\r\n+Background saving cancelled\r\n",
  );
  await saved(client);
  assert.equal(await info(client, "rdb_last_bgsave_status"), "ok");
  assert.equal(await info(client, "rdb_changes_since_last_save"), "1");
  assert.deepEqual([...files.contents], [["dump.rdb", before]]);
  await client.send("MULTI", "BGSAVE");
  assert.match(await client.send("EXEC"), /scheduled/);
  assert.equal(
    await client.send("BGSAVE CANCEL"),
    "+Scheduled background saving cancelled\r\n",
  );
  assert.equal(await client.send("BGSAVE CANCEL"), nothing);
  server.server.get(Storage).snapshots.saving.cron();
  assert.equal(await info(client, "rdb_bgsave_in_progress"), "0");
  assert.match(await client.send("BGSAVE"), /started/);
  await saved(client);
  assert.notDeepEqual(files.contents.get("dump.rdb"), before);
});

Deno.test("a save point saves after so many changes in so many seconds", async () => {
  const { server, client, files } = await started();
  server.server.config.assign("save", ["10", "2"]);
  await client.send("SET k v", "SET l v");
  server.server.get(Storage).snapshots.saving.cron();
  assert.equal(files.contents.size, 0);
  await server.elapse(11_000);
  server.server.get(Storage).snapshots.saving.cron();
  await saved(client);
  assert.deepEqual([...files.contents.keys()], ["dump.rdb"]);
  assert.equal(await info(client, "rdb_saves"), "1");
});

Deno.test("a save point starts no save while the last one is being synced", async () => {
  const { server, client, files } = await started();
  const { config } = server.server;
  const { snapshots } = server.server.get(Storage);
  const gate = Promise.withResolvers<void>();
  files.syncGate = gate.promise;
  config.assign("save", ["10", "1"]);
  await client.send("SET k v");
  await server.elapse(11_000);
  snapshots.saving.cron();
  while (snapshots.writer.snapshots.current !== undefined) {
    await new Promise((resolve) => setTimeout(resolve));
  }
  snapshots.saving.cron();
  gate.resolve();
  await saved(client);
  const starts = server.log.filter((line) => line.endsWith("Saving..."));
  assert.equal(starts.length, 1);
});

Deno.test("FLUSHALL gives up a save under way, and saves the empty data where there are save points", async () => {
  const { server, client, files } = await started();
  await client.send("DEBUG POPULATE 3000", "BGSAVE", "FLUSHALL");
  await saved(client);
  assert.deepEqual([...files.contents.keys()], ["dump.rdb"]);
  const other = await TestServer.start(SETTINGS, files);
  await other.server.get(Storage).snapshots.loading.loadAtStart();
  assert.equal(await other.connect().send("DBSIZE"), ":0\r\n");
  assert(server.log.includes("Background saving was aborted"));
});

for (
  const [operation, code] of [
    ["open", "EACCES"],
    ["write", "EIO"],
    ["sync", "EIO"],
    ["rename", "EACCES"],
  ] as const
) {
  Deno.test(`a background save that fails (${operation}) refuses writes until one succeeds, and leaves the old file`, async () => {
    const { client, files } = await started();
    await client.send("SET k v", "SAVE", "SET k w");
    const before = files.contents.get("dump.rdb");
    files.failures.set(operation, code);
    await client.send("BGSAVE");
    await saved(client);
    assert.equal(await info(client, "rdb_last_bgsave_status"), "err");
    assert.equal(await info(client, "rdb_saves_consecutive_failures"), "1");
    assert.deepEqual(files.contents.get("dump.rdb"), before);
    assert.match(await client.send("SET k x"), /^-MISCONF /);
    assert.match(await client.send("PING"), /^-MISCONF /);
    assert.equal(await client.send("GET k"), "$1\r\nw\r\n");
    assert.match(await client.send("CONFIG SET save 60"), /^-ERR/);
    files.failures.clear();
    await client.send("BGSAVE");
    await saved(client);
    assert.equal(await info(client, "rdb_saves_consecutive_failures"), "0");
    assert.equal(await client.send("SET k x"), "+OK\r\n");
    assert.deepEqual([...files.contents.keys()], ["dump.rdb"]);
  });
}

Deno.test("while data cannot be saved, scripts may read but not write", async () => {
  const { client } = await started();
  await client.send("SET k v", "CONFIG SET rdb-key-save-delay 10000000");
  await client.send("BGSAVE", "DEBUG FAIL-SNAPSHOT");
  await saved(client);
  const run = (script: string) => client.send(...[`EVAL ${script} 1 k`]);
  assert.equal(await run("return(redis.call('get','k'))"), "$1\r\nv\r\n");
  assert.match(await run("return(redis.call('set','k',1))"), /^-MISCONF /);
  assert.match(
    await run("#!lua\nreturn(redis.call('get','k'))"),
    /^-MISCONF /,
  );
  assert.equal(await client.send("GET k"), "$1\r\nv\r\n");
  assert.equal(await client.send("PUBLISH c m"), ":0\r\n");
});

Deno.test("a full disk fails SAVE, and what was there stays", async () => {
  const { client, files } = await started();
  await client.send("SET k v", "SAVE", "DEBUG POPULATE 100 k 100000");
  const before = files.contents.get("dump.rdb");
  files.roomBytes = 10_000;
  assert.equal(await client.send("SAVE"), "-ERR\r\n");
  assert.deepEqual(files.contents.get("dump.rdb"), before);
  assert.equal(files.contents.size, 1);
});

Deno.test("a file with a flipped bit, or without its end, is refused, and the log says where", async () => {
  const { client, files } = await started();
  await client.send("SET k v", "HSET h f v", "SAVE");
  const sound = files.contents.get("dump.rdb")!;
  const other = await TestServer.start({ save: "" }, files);
  for (let at = 0; at < sound.length; at++) {
    const flipped = sound.with(at, sound[at] ^ 4);
    const cut = sound.slice(0, at);
    for (const bytes of [flipped, cut]) {
      files.put("dump.rdb", new Uint8Array(bytes));
      other.server.keyspace.flush(0);
      other.log.length = 0;
      assert.equal(
        await other.server.get(Storage).snapshots.loading.loadAtStart(),
        false,
      );
      assert(
        other.log.some((line) => line.startsWith("[offset ")),
        other.log.join("\n"),
      );
    }
  }
});

Deno.test("while a file is loaded, commands that need data are refused", async () => {
  const { client, files } = await started();
  await client.send("DEBUG POPULATE 5000 k 1000", "SAVE");
  const other = await TestServer.start({
    ...SETTINGS,
    "loading-process-events-interval-bytes": "1024",
  }, files);
  const reader = other.connect();
  const loading = other.server.get(Storage).snapshots.loading.loadAtStart();
  assert.equal(
    await reader.send("GET k"),
    "-LOADING Redis is loading the dataset in memory\r\n",
  );
  assert.equal(await info(reader, "loading"), "1");
  await loading;
  assert.equal(await info(reader, "loading"), "0");
  assert.equal(await reader.send("DBSIZE"), ":5000\r\n");
});

Deno.test("DEBUG RELOAD NOFLUSH needs MERGE where keys are there already", async () => {
  const { client, files } = await started();
  await client.send("SET k v", "SAVE", "SET l v");
  assert.equal(
    await client.send("DEBUG RELOAD NOSAVE NOFLUSH MERGE"),
    "+OK\r\n",
  );
  assert.equal(await client.send("DBSIZE"), ":2\r\n");
  assert.match(
    await client.send("DEBUG RELOAD NOSAVE NOFLUSH"),
    /^-ERR Error trying to load the RDB dump/,
  );
  assert.equal(files.contents.size, 1);
});

Deno.test("files that killed processes have left half written are removed, others not", () => {
  const files = new MemoryFiles();
  for (const name of ["temp-1-1.rdb", "temp-2-7.rdb", "temp-3.rdb", "x.rdb"]) {
    files.put(name, new Uint8Array(10));
  }
  const used = files.open("temp-2-7.rdb", { mode: "append" });
  used.tryLock();
  removeAbandoned(files);
  assert.deepEqual(
    [...files.contents.keys()],
    ["temp-2-7.rdb", "temp-3.rdb", "x.rdb"],
  );
});
