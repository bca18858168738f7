/** Bases of append-only files have what the host keeps: JSON documents and libraries of functions. */

import { strict as assert } from "node:assert";
import { parseAofCommands } from "../../../_support/aof_commands.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = { save: "", appendonly: "yes", "enable-debug-command": "yes" };
const DEPTH = 600;

async function started(
  settings: Readonly<Record<string, string>>,
  files = new MemoryFiles(),
): Promise<{ server: TestServer; client: TestClient; files: MemoryFiles }> {
  files.killProcesses();
  const server = await TestServer.start({ ...SETTINGS, ...settings }, files);
  assert.equal(await server.server.get(Storage).appendOnly.loadAtStart(), true);
  return { server, client: server.connect(), files };
}

async function rewritten(client: TestClient): Promise<void> {
  for (let i = 0; i < 1000; i++) {
    const text = await client.send("INFO persistence");
    if (/aof_rewrite_in_progress:0/.test(text)) {
      assert.match(text, /aof_last_bgrewrite_status:ok/);
      return;
    }
  }
  assert.fail("the rewrite does not end");
}

async function fill(client: TestClient): Promise<void> {
  const library =
    "#!lua name=lib\nredis.register_function('f', function() return 7 end)";
  await client.sendRaw(
    `*3\r\n$8\r\nFUNCTION\r\n$4\r\nLOAD\r\n$${library.length}\r\n${library}\r\n`,
  );
  const keys = Array.from({ length: 300 }, (_, i) => `k:${i}`);
  await client.send(
    ...keys.map((key, i) => `JSON.SET ${key} $ {"n":${i},"a":[1.0,"é${i}"]}`),
    "PEXPIRE k:7 90000",
    "SELECT 2",
    "JSON.SET far $ [1,2.50,18446744073709551615]",
    "SET s v",
    "JSON.SET deep $ []",
    "SELECT 0",
  );
  // Deeper than one text of a client may be.
  const piece = "[".repeat(100) + "]".repeat(100);
  await client.send("SELECT 2");
  let path = "$";
  for (let depth = 1; depth < DEPTH; depth += 100) {
    await client.send(`JSON.ARRAPPEND deep ${path} ${piece}`);
    path += "[0]".repeat(100);
  }
  await client.send("SELECT 0");
}

for (const preamble of ["yes", "no"]) {
  const settings = { "aof-use-rdb-preamble": preamble };

  Deno.test(`BGREWRITEAOF with aof-use-rdb-preamble ${preamble} has documents and libraries as they are, and what changes meanwhile`, async () => {
    const { server, client, files } = await started(settings);
    await fill(client);
    await client.send(
      "BGREWRITEAOF",
      ...Array.from({ length: 300 }, (_, i) =>
        [
          `JSON.NUMINCRBY k:${i} $.n 1`,
          `DEL k:${i}`,
          `JSON.DEL k:${i} $.a`,
          `RENAME k:${i} r:${i}`,
        ][i % 4]),
    );
    await rewritten(client);
    const digest = await client.send("DEBUG DIGEST");
    const next = await started(settings, files);
    assert.equal(await next.client.send("DEBUG DIGEST"), digest);
    assert.equal(await next.client.send("FCALL f 0"), ":7\r\n");
    assert.equal(
      next.server.server.json.count,
      server.server.json.count,
    );
    assert.equal(await client.send("DEBUG LOADAOF"), "+OK\r\n");
    assert.equal(
      await client.send("DEBUG DIGEST", "FCALL f 0"),
      digest + ":7\r\n",
    );
    // Text that deep is refused of a client still.
    const text = "[".repeat(200) + "]".repeat(200);
    assert.match(await next.client.send(`JSON.SET k $ ${text}`), /^-recursion/);
  });
}

Deno.test("a base of commands makes documents with JSON.SET and PEXPIREAT", async () => {
  const { server, client, files } = await started({
    "aof-use-rdb-preamble": "no",
  });
  await client.send(
    'JSON.SET k $ {"b":1.0,"a":"text"}',
    "PEXPIRE k 1000",
    "BGREWRITEAOF",
  );
  await rewritten(client);
  const base = [...files.contents].find(([name]) => name.includes(".base."))!;
  assert.deepEqual(parseAofCommands(base[1]), [
    ["SELECT", "0"],
    ["JSON.SET", "k", "$", '{"b":1.0,"a":"text"}'],
    ["PEXPIREAT", "k", String(server.nowMs + 1000)],
  ]);
});
