/** Logs of older Redis have scripts, not what they did; those may take long. */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const INCR = "appendonlydir/appendonly.aof.1.incr.aof";

const SCRIPT =
  "for i = 1, 300000 do end return redis.call('INCRBY', KEYS[1], 5)";

function command(...words: readonly string[]): string {
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

/** What follows a slow script depends on it, within a transaction, too. */
const LOG = [
  ["SET", "n", "1"],
  ["EVAL", SCRIPT, "1", "n"],
  ["APPEND", "n", "0"],
  ["MULTI"],
  ["EVAL", SCRIPT, "1", "n"],
  ["APPEND", "n", "0"],
  ["EXEC"],
  ["INCR", "n"],
].map((words) => command(...words)).join("");

/** A server whose clock goes on by a millisecond whenever it is read. */
async function start(
  files: MemoryFiles,
  settings: Readonly<Record<string, string>> = {},
): Promise<TestServer> {
  const test = await TestServer.start({
    "busy-reply-threshold": "5",
    "enable-debug-command": "yes",
    appendonly: "yes",
    save: "",
    ...settings,
  }, files);
  let nowMs = test.nowMs;
  Object.defineProperty(test, "nowMs", { get: () => nowMs++ });
  return test;
}

async function filesWithLog(): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  const test = await start(files);
  assert.equal(await test.server.get(Storage).appendOnly.loadAtStart(), true);
  test.server.get(Storage).appendOnly.prepareExit(true);
  files.killProcesses();
  files.put(INCR, new TextEncoder().encode(LOG));
  return files;
}

async function untilReply(client: TestClient): Promise<string> {
  for (let i = 0; i < 1000; i++) {
    const reply = await client.receive();
    if (reply !== "") return reply;
  }
  throw new Error("no reply");
}

Deno.test("a slow script in a log is waited for, and others are answered LOADING", async () => {
  const test = await start(await filesWithLog());
  const client = test.connect();
  const loading = test.server.get(Storage).appendOnly.loadAtStart();
  assert.match(await client.send("GET n"), /^-LOADING/);
  assert.equal(await loading, true);
  assert.equal(await client.send("GET n"), "$3\r\n651\r\n");
});

Deno.test("DEBUG LOADAOF answers when all is loaded, and what follows it waits", async () => {
  const test = await start(await filesWithLog());
  const [client, other] = [test.connect(), test.connect()];
  assert.equal(await test.server.get(Storage).appendOnly.loadAtStart(), true);
  await client.send("SET n other", "SET more 1");
  assert.equal(await client.send("DEBUG LOADAOF", "GET n"), "");
  assert.match(await other.send("GET n"), /^-LOADING/);
  assert.equal(await untilReply(client), "+OK\r\n$5\r\nother\r\n");
  assert.equal(await other.send("GET more"), "$1\r\n1\r\n");
});

Deno.test("a log's scripts write whatever would refuse that to clients", async () => {
  const test = await start(await filesWithLog(), {
    "min-replicas-to-write": "1",
  });
  const client = test.connect();
  assert.equal(await test.server.get(Storage).appendOnly.loadAtStart(), true);
  assert.equal(await client.send("GET n"), "$3\r\n651\r\n");
  assert.match(
    await client.send(`EVAL ${SCRIPT.replaceAll(" ", "\t")} 1 n`),
    /NOREPLICAS/,
  );
});
