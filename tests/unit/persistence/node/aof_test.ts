import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import { parseAofCommands } from "../../../_support/aof_commands.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { sampled } from "../../../_support/scale.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const INCR = "appendonlydir/appendonly.aof.1.incr.aof";
const SETTINGS = {
  save: "",
  appendonly: "yes",
  "enable-debug-command": "yes",
};

interface Started {
  readonly server: TestServer;
  readonly client: TestClient;
  readonly files: MemoryFiles;
  readonly isLoaded: boolean;
  /** Why the process would have ended. */
  readonly fatal: string[];
}

async function started(
  settings: Readonly<Record<string, string>> = {},
  files = new MemoryFiles(),
): Promise<Started> {
  files.killProcesses();
  const server = await TestServer.start({ ...SETTINGS, ...settings }, files);
  const fatal: string[] = [];
  Object.assign(server.server.lifecycle, {
    fatal: (reason: string) => {
      fatal.push(reason);
      throw new Error(reason);
    },
  });
  const isLoaded = await server.server.get(Storage).appendOnly.loadAtStart();
  return { server, client: server.connect(), files, isLoaded, fatal };
}

async function info(client: TestClient, name: string): Promise<string> {
  const text = await client.send("INFO persistence");
  return new RegExp(`^${name}:(.*)\r$`, "m").exec(text)![1];
}

async function rewritten(client: TestClient): Promise<void> {
  for (let i = 0; i < 1000; i++) {
    if (await info(client, "aof_rewrite_in_progress") === "0") return;
  }
  assert.fail("the rewrite does not end");
}

function commands(files: MemoryFiles, path = INCR): string[] {
  return parseAofCommands(files.contents.get(path)!)
    .map((args) => args.join(" "));
}

Deno.test("what changes data is in the file, and a new server has it", async () => {
  const { client, files } = await started();
  await client.send(
    ...["SET k v EX 100", "GET k", "PUBLISH c m", "DEL nosuch"],
    ...["MULTI", "INCR n", "SELECT 3", "INCR n", "EXEC"],
  );
  assert.deepEqual(commands(files), [
    "SELECT 0",
    "SET k v PXAT 1700000100000",
    "MULTI",
    "INCR n",
    "SELECT 3",
    "INCR n",
    "EXEC",
  ]);
  const digest = await client.send("DEBUG DIGEST");
  const other = await started({}, files);
  assert.equal(other.isLoaded, true);
  assert.equal(await other.client.send("DEBUG DIGEST"), digest);
});

Deno.test("the database of a transaction is selected within it", async () => {
  const { client, files } = await started();
  await client.send("SELECT 2", "MULTI", "SET a 1", "SET b 1", "EXEC");
  assert.deepEqual(commands(files), [
    "MULTI",
    "SELECT 2",
    "SET a 1",
    "SET b 1",
    "EXEC",
  ]);
});

Deno.test("nothing expires while a log is replayed", async () => {
  const files = new MemoryFiles();
  const { client } = await started({}, files);
  await client.send("SET a 1 PX 100", "PERSIST a", "SET b 1 PX 100", "INCR b");
  files.killProcesses();
  const other = await TestServer.start(SETTINGS, files);
  await other.elapse(10_000);
  assert.equal(await other.server.get(Storage).appendOnly.loadAtStart(), true);
  assert.equal(
    await other.connect().send("GET a", "GET b"),
    "$1\r\n1\r\n$-1\r\n",
  );
});

Deno.test("under always, replies wait until the disk has what they tell of", async () => {
  const { client, server, files } = await started({ appendfsync: "always" });
  let open!: () => void;
  files.syncGate = new Promise((resolve) => open = resolve);
  assert.equal(await client.send("SET k v"), "");
  const other = server.connect();
  assert.equal(await other.send("GET k"), "", "it would show what may be lost");
  open();
  files.syncGate = Promise.resolve();
  assert.equal(await client.receive(), "+OK\r\n");
  assert.equal(await other.receive(), "$1\r\nv\r\n");
  assert.equal(await other.send("GET k"), "$1\r\nv\r\n");
});

Deno.test("one sync serves all who wrote meanwhile", async () => {
  const { client, server, files } = await started({ appendfsync: "always" });
  let open!: () => void;
  files.syncGate = new Promise((resolve) => open = resolve);
  await client.send("SET k v");
  const others = Array.from({ length: 5 }, () => server.connect());
  for (const other of others) await other.send("INCR n");
  let syncs = 0;
  files.hook = (operation) => void (operation === "sync" && syncs++);
  open();
  files.syncGate = Promise.resolve();
  for (const [index, other] of others.entries()) {
    assert.equal(await other.receive(), `:${index + 1}\r\n`);
  }
  assert.equal(syncs, 2);
});

Deno.test("without room on the disk nothing may change, until there is room", async () => {
  const { client, server, files } = await started();
  await client.send("SET k v");
  files.roomBytes = 10;
  const unlucky = server.connect();
  assert.equal(await unlucky.send("SET lost v"), "");
  assert.ok(unlucky.isClosed);
  const misconf =
    "-MISCONF Errors writing to the AOF file: No space left on device\r\n";
  assert.equal(
    await client.send("SET l v", "PING", "GET k"),
    misconf + misconf + "$1\r\nv\r\n",
  );
  assert.deepEqual(commands(files), ["SELECT 0", "SET k v"]);
  assert.equal(await info(client, "aof_last_write_status"), "err");
  files.roomBytes = Infinity;
  server.server.get(Storage).appendOnly.cron();
  await client.receive();
  server.server.get(Storage).appendOnly.cron();
  assert.equal(await client.send("SET l v"), "+OK\r\n");
  assert.deepEqual(commands(files), [
    "SELECT 0",
    "SET k v",
    "SET lost v",
    "SET l v",
  ]);
  assert.equal(await info(client, "aof_last_write_status"), "ok");
});

Deno.test("under always, a write that fails ends the server before it replies", async () => {
  const { client, files, fatal } = await started({ appendfsync: "always" });
  const uncaught: string[] = [];
  const listener = (event: ErrorEvent | PromiseRejectionEvent) => {
    event.preventDefault();
    uncaught.push(event.type);
  };
  globalThis.addEventListener("unhandledrejection", listener);
  files.failures.set("write", "EIO");
  assert.equal(await client.send("SET k v"), "");
  globalThis.removeEventListener("unhandledrejection", listener);
  assert.match(fatal[0], /A write to the AOF failed/);
  assert.equal(uncaught.length, 1);
});

Deno.test("after a sync that failed, a rewrite brings everything back to the disk", async () => {
  const { client, server, files } = await started();
  await client.send("SET k v");
  files.failures.set("sync", "EIO");
  server.nowMs += 2000;
  server.server.get(Storage).appendOnly.cron();
  await client.receive();
  assert.match(
    await client.send("SET l v"),
    /^-MISCONF Errors writing to the AOF file: Input\/output error/,
  );
  files.failures.clear();
  server.server.get(Storage).appendOnly.cron();
  await rewritten(client);
  server.server.get(Storage).appendOnly.cron();
  assert.equal(await client.send("SET l v"), "+OK\r\n");
  const other = await started({}, files);
  assert.equal(
    await other.client.send("MGET k l"),
    "*2\r\n$1\r\nv\r\n$1\r\nv\r\n",
  );
});

Deno.test("a file cut off anywhere gives the whole commands before", async () => {
  const { client, files } = await started();
  await client.send("RPUSH l a", "RPUSH l b", "MULTI");
  await client.send("RPUSH l c", "RPUSH l d", "EXEC");
  const whole = files.contents.get(INCR)!;
  const text = new TextDecoder().decode(whole);
  const ends = [...text.matchAll(/RPUSH\r\n\$1\r\nl\r\n\$1\r\n.\r\n|EXEC\r\n/g)]
    .map(({ index, 0: match }) => index + match.length);
  for (let cut = 0; cut <= whole.length; cut += sampled(1, 3)) {
    files.put(INCR, whole.slice(0, cut));
    const other = await started({}, files);
    assert.equal(other.isLoaded, true, `cut at ${cut}`);
    const pushes = ends.filter((end, i) => end <= cut && (i < 2 || i === 4));
    const expected = pushes.length === 3 ? 4 : pushes.length;
    assert.equal(await other.client.send("LLEN l"), `:${expected}\r\n`);
    // What is written from here on is behind whole commands.
    await other.client.send("RPUSH l x");
    const again = await started({}, files);
    assert.equal(await again.client.send("LLEN l"), `:${expected + 1}\r\n`);
  }
});

/** The line that says what was loaded. */
function loadedLine({ server }: Started): string {
  const line = server.log.find((each) =>
    each.startsWith("DB loaded from append only file")
  );
  return line ?? assert.fail(server.log.join("\n"));
}

Deno.test("one line says what was loaded, what was cut off and why", async () => {
  const { client, files } = await started();
  await client.send("SET a 1", "SET b 2");
  const whole = files.contents.get(INCR)!;
  const transaction = "*1\r\n$5\r\nMULTI\r\n*2\r\n$4\r\nINCR\r\n$1\r\na\r\n";
  const zeroes = "\0".repeat(5000);
  for (
    const [tail, why] of [
      ["*2\r\n$3\r\nDEL\r\n", "incomplete command"],
      [transaction, "incomplete transaction"],
      [zeroes, "unwritten space"],
      [
        transaction + zeroes,
        "unwritten space, incomplete transaction",
      ],
    ]
  ) {
    files.put(
      INCR,
      new Uint8Array([...whole, ...new TextEncoder().encode(tail)]),
    );
    const other = await started({}, files);
    assert.match(
      loadedLine(other),
      new RegExp(
        `\\(2 keys, \\d+ bytes, ${tail.length} bytes truncated from the last file: ${why}\\)$`,
      ),
    );
    assert.deepEqual(files.contents.get(INCR), whole);
  }
});

Deno.test("aof-load-truncated no refuses a file that is cut off", async () => {
  const { client, files } = await started();
  await client.send("SET k v");
  files.put(INCR, files.contents.get(INCR)!.slice(0, -1));
  const other = await started({ "aof-load-truncated": "no" }, files);
  assert.equal(other.isLoaded, false);
});

/** A file of two batches with checksums, and where the first ends. */
async function checked() {
  const started_ = await started();
  for (const key of ["a", "b"]) {
    await started_.client.send(`SET ${key} ${key.repeat(20_000)}`);
  }
  const bytes = started_.files.contents.get(INCR)!;
  const text = new TextDecoder().decode(bytes);
  const lines = [...text.matchAll(/#CRC32C:[0-9a-f]{8}:\d+\r\n/g)];
  assert.equal(lines.length, 2);
  const end = lines[0].index + lines[0][0].length;
  return { ...started_, bytes, end };
}

Deno.test("what is wrong at the end of a file is cut off with its batch", async () => {
  const { files, bytes, end } = await checked();
  const damaged = bytes.slice();
  damaged[end + 10_000] ^= 1;
  files.put(INCR, damaged);
  const other = await started({}, files);
  assert.equal(other.isLoaded, true);
  assert.equal(await other.client.send("EXISTS a b"), ":1\r\n");
  assert.equal(files.contents.get(INCR)!.length, end);
});

Deno.test("what is wrong in the midst of a file is not passed over", async () => {
  const { files, bytes } = await checked();
  const damaged = bytes.slice();
  damaged[10_000] ^= 1;
  files.put(INCR, damaged);
  const other = await started({}, files);
  assert.equal(other.isLoaded, false);
  assert.ok(
    other.server.log.some((line) => line.startsWith("Bad checksum in")),
  );
});

for (const preamble of ["yes", "no"]) {
  Deno.test(`BGREWRITEAOF with aof-use-rdb-preamble ${preamble} keeps all that changes meanwhile`, async () => {
    const { client, files } = await started({
      "aof-use-rdb-preamble": preamble,
    });
    await client.send("DEBUG POPULATE 3000", "RPUSH l a b", "SELECT 3");
    await client.send("SADD s 1 2 x", "ZADD z 1.5 m", "HSET h f v");
    await client.send("BGREWRITEAOF", "SADD s y", "DEL z", "SELECT 0");
    await client.send("DEL key:1", "SET new 1", "RPUSH l c");
    await rewritten(client);
    await client.send("RPUSH l d");
    const digest = await client.send("DEBUG DIGEST");
    assert.equal(await info(client, "aof_last_bgrewrite_status"), "ok");
    assert.deepEqual([...files.contents.keys()].sort(), [
      `appendonlydir/appendonly.aof.2.base.${
        preamble === "yes" ? "rdb" : "aof"
      }`,
      "appendonlydir/appendonly.aof.2.incr.aof",
      "appendonlydir/appendonly.aof.lock",
      "appendonlydir/appendonly.aof.manifest",
    ]);
    const other = await started({}, files);
    assert.equal(await other.client.send("DEBUG DIGEST"), digest);
  });
}

Deno.test("a rewrite that fails leaves everything as it was", async () => {
  const { client, files } = await started();
  files.hook = (operation, path) => {
    if (operation === "rename" && path.includes(".base.")) {
      throw new FileError("EIO", path);
    }
  };
  await client.send("SET k v", "BGREWRITEAOF", "SET l v");
  await rewritten(client);
  assert.equal(await info(client, "aof_last_bgrewrite_status"), "err");
  const other = await started({}, files);
  assert.equal(await other.client.send("EXISTS k l"), ":2\r\n");
});

Deno.test("INFO tells how many keys a rewrite has written, as of a snapshot", async () => {
  const { client } = await started();
  await client.send("MSET a 1 b 2 c 3", "CONFIG SET rdb-key-save-delay 2000");
  await client.send("BGREWRITEAOF");
  assert.equal(await info(client, "current_save_keys_total"), "3");
  await client.send("CONFIG SET rdb-key-save-delay 0");
  await rewritten(client);
  assert.equal(await info(client, "current_save_keys_total"), "0");
});

Deno.test("CONFIG SET appendonly turns it on with all data, and off", async () => {
  const { client, files, server } = await started({ appendonly: "no" });
  await client.send("SET k v");
  assert.equal(await client.send("CONFIG SET appendonly yes"), "+OK\r\n");
  await client.send("SET l v");
  await rewritten(client);
  await client.send("SET m v");
  const other = await started({}, new MemoryFiles());
  assert.equal(await other.client.send("DBSIZE"), ":0\r\n");
  const copy = new MemoryFiles();
  for (const [path, bytes] of files.contents) copy.put(path, bytes);
  copy.makeDirectory("appendonlydir");
  const third = await started({}, copy);
  assert.equal(await third.client.send("EXISTS k l m"), ":3\r\n");
  assert.equal(await client.send("CONFIG SET appendonly no"), "+OK\r\n");
  const before = [...files.contents.values()].map(({ length }) => length);
  await client.send("SET n v");
  server.server.get(Storage).appendOnly.cron();
  assert.deepEqual(
    [...files.contents.values()].map(({ length }) => length),
    before,
  );
  assert.equal(await info(client, "aof_enabled"), "0");
});

Deno.test("aof-disable-auto-gc keeps what is superseded, until it is off", async () => {
  const { client, files } = await started({ "aof-disable-auto-gc": "yes" });
  for (let i = 0; i < 2; i++) {
    await client.send("BGREWRITEAOF");
    await rewritten(client);
  }
  const manifest = () =>
    new TextDecoder().decode(
      files.contents.get("appendonlydir/appendonly.aof.manifest"),
    ).split("\n").map((line) => line.replace(/ seq.*type/, ""));
  assert.deepEqual(manifest(), [
    "file appendonly.aof.3.base.rdb b",
    "file appendonly.aof.2.incr.aof h",
    "file appendonly.aof.2.base.rdb h",
    "file appendonly.aof.1.incr.aof h",
    "file appendonly.aof.1.base.rdb h",
    "file appendonly.aof.3.incr.aof i",
    "",
  ]);
  assert.equal(files.contents.size, 8);
  await client.send("CONFIG SET aof-disable-auto-gc no");
  assert.equal(files.contents.size, 4);
  assert.equal(manifest().length, 3);
});

Deno.test("a single file of an older Redis becomes the base", async () => {
  const { client, files } = await started();
  await client.send("SET k v");
  const old = new MemoryFiles();
  old.put("appendonly.aof", files.contents.get(INCR)!);
  const other = await started({}, old);
  assert.equal(
    await other.client.send("GET k", "SET l v"),
    "$1\r\nv\r\n+OK\r\n",
  );
  assert.deepEqual([...old.contents.keys()].sort(), [
    "appendonlydir/appendonly.aof",
    "appendonlydir/appendonly.aof.1.incr.aof",
    "appendonlydir/appendonly.aof.lock",
    "appendonlydir/appendonly.aof.manifest",
  ]);
  const third = await started({}, old);
  assert.equal(await third.client.send("EXISTS k l"), ":2\r\n");
});

Deno.test("files that a server writes to are closed to others, until it is gone", async () => {
  const first = await started();
  await first.client.send("SET k v");
  const second = await TestServer.start(SETTINGS, first.files);
  assert.equal(
    await second.server.get(Storage).appendOnly.loadAtStart(),
    false,
  );
  assert.match(
    second.log.join("\n"),
    /appendonly.aof in appendonlydir is in use by another server/,
  );
  const named = await TestServer.start(
    { ...SETTINGS, appendfilename: "other" },
    first.files,
  );
  assert.equal(await named.server.get(Storage).appendOnly.loadAtStart(), true);
  const third = await TestServer.start({ save: "" }, first.files);
  const client = third.connect();
  assert.match(
    await client.send("CONFIG SET appendonly yes", "CONFIG GET appendonly"),
    /^-ERR CONFIG SET failed .*in use by another server.*\r\n.*appendonly.*\$2\r\nno\r\n$/s,
  );
  assert.equal(
    await first.client.send("CONFIG SET appendonly no", "GET k"),
    "+OK\r\n$1\r\nv\r\n",
  );
  await client.send("CONFIG SET appendonly yes");
  await rewritten(third.connect());
  assert.equal(await client.send("PING"), "+OK\r\n+PONG\r\n");
  const other = await started({}, first.files);
  assert.equal(await other.client.send("DBSIZE"), ":0\r\n");
});

Deno.test("bases that a killed process has left half written take up no room", async () => {
  const { files } = await started();
  files.put(
    "appendonlydir/temp-rewriteaof-bg-appendonly.aof-1-2.aof",
    new Uint8Array(99),
  );
  const before = files.contents.size;
  assert.equal((await started({}, files)).isLoaded, true);
  assert.equal(files.contents.size, before - 1);
});

/** The bytes with zeros at some places. */
function withHoles(
  bytes: Uint8Array,
  ...places: readonly (readonly [at: number, zeros: number])[]
): Uint8Array {
  const all = places.reduce((sum, [, zeros]) => sum + zeros, bytes.length);
  const result = new Uint8Array(all);
  let [from, to] = [0, 0];
  for (const [at, zeros] of places) {
    result.set(bytes.subarray(from, at), to);
    to += at - from + zeros;
    from = at;
  }
  result.set(bytes.subarray(from), to);
  return result;
}

Deno.test("what is behind a hole that a full disk has left is loaded, and the hole goes", async () => {
  const { files, bytes, end } = await checked();
  const select = new TextDecoder().decode(bytes).indexOf("*3");
  for (
    const holes of [
      [[0, 100]],
      [[select, 1], [end, 300_000]],
      // Within what the last checksum guards.
      [[end, 4096]],
    ] as [number, number][][]
  ) {
    files.put(INCR, withHoles(bytes, ...holes));
    const other = await started({}, files);
    assert.equal(other.isLoaded, true, other.server.log.join("\n"));
    const { client, server } = other;
    assert.equal(await client.send("EXISTS a b", "SET c 1"), ":2\r\n+OK\r\n");
    assert.match(server.log.join("\n"), /loading continues after the gap/);
    server.server.get(Storage).appendOnly.cron();
    await rewritten(client);
    const third = await started({}, files);
    assert.equal(await third.client.send("EXISTS a b c"), ":3\r\n");
    assert.doesNotMatch(
      third.server.log.join("\n"),
      /zero bytes|unwritten space/,
    );
    for (const path of files.contents.keys()) files.remove(path);
    await started({}, files);
  }
});

Deno.test("a wrong length does not cut off the commands that it swallows", async () => {
  const { client, files } = await started();
  await client.send("SET k 1", "SET l 2", "SET m 3");
  const text = new TextDecoder().decode(files.contents.get(INCR)!);
  const wrong = text.replace("$1\r\nk\r\n$1", "$1\r\nk\r\n$999");
  const damaged = new TextEncoder().encode(wrong);
  files.put(INCR, damaged);
  const other = await started({}, files);
  assert.equal(other.isLoaded, false, other.server.log.join("\n"));
  assert.match(
    other.server.log.join("\n"),
    /Bad file format .*bin\/aikv-check/,
  );
  assert.deepEqual(files.contents.get(INCR), damaged);
});

Deno.test("a torn value is cut off although it contains commands", async () => {
  const { client, files } = await started();
  await client.send("SET k 1");
  const command = "*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n";
  const torn = `*3\r\n$3\r\nSET\r\n$1\r\nl\r\n$999\r\n${command.repeat(3)}`;
  const text = new TextDecoder().decode(files.contents.get(INCR)!);
  files.put(INCR, new TextEncoder().encode(text + torn));
  const other = await started({}, files);
  assert.equal(await other.client.send("MGET k l"), "*2\r\n$1\r\n1\r\n$-1\r\n");
});

Deno.test("zeros in place of what was written are no hole", async () => {
  const { files, bytes, end } = await checked();
  const inValue = bytes.slice();
  inValue.fill(0, 5000, 9000);
  const instead = bytes.slice();
  // The first command, and nothing else.
  instead.fill(0, 0, new TextDecoder().decode(bytes).indexOf("*3"));
  const atEnd = bytes.slice();
  atEnd.fill(0, end, bytes.lastIndexOf(0x23));
  for (const damaged of [inValue, instead, atEnd]) {
    files.put(INCR, damaged);
    assert.equal((await started({}, files)).isLoaded, false);
    assert.deepEqual(files.contents.get(INCR), damaged);
  }
});

Deno.test("a shutdown records a ping that replicas got during a sync of the log", async () => {
  const { client, server, files } = await started();
  const storage = server.server.get(Storage);
  const position = { id: "a".repeat(40), offset: 100, db: 0 };
  storage.position = () => ({ ...position });
  await client.send("SET k v");
  let endSync;
  files.syncGate = new Promise((resolve) => endSync = resolve);
  await server.elapse(1000);
  storage.appendOnly.cron();
  assert.equal(await info(client, "aof_pending_bio_fsync"), "1");
  position.offset += 14;
  storage.appendOnly.writer.notePosition();
  assert.ok(storage.appendOnly.prepareExit(false));
  endSync();
  files.syncGate = undefined;
  const other = await started({}, files);
  assert.deepEqual(
    other.server.server.get(Storage).appendOnly.loadedPosition,
    position,
  );
});
