/** JSON documents in DUMP payloads and RDB files (docs/internals/formats/rdb.md). */

import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = { "enable-debug-command": "yes", save: "" };
const TEXT =
  '{"z":1.0,"a":[true,null,-0.5,1e+300,18446744073709551615],"s":"\\u00e9\\n"}';
const DEEPER = "$.deep";

async function started(
  settings: Readonly<Record<string, string>> = SETTINGS,
): Promise<{ server: TestServer; client: TestClient; files: MemoryFiles }> {
  const files = new MemoryFiles();
  const server = await TestServer.start(settings, files);
  return { server, client: server.connect(), files };
}

/** The bytes of a bulk reply, one character each. */
function bulk(reply: string): string {
  const start = reply.indexOf("\r\n") + 2;
  return reply.slice(start, start + Number(reply.slice(1, start - 2)));
}

/** Sends one command whose words may hold anything. */
async function sendWords(
  client: TestClient,
  ...words: string[]
): Promise<string> {
  return await client.sendRaw(
    `*${words.length}\r\n` +
      words.map((word) => `$${word.length}\r\n${word}\r\n`).join(""),
  );
}

async function restore(
  client: TestClient,
  key: string,
  payload: string,
  ...options: string[]
): Promise<string> {
  return await sendWords(client, "RESTORE", key, "0", payload, ...options);
}

async function usedBy(server: TestServer, key: string): Promise<string> {
  return await server.connect().send(`MEMORY USAGE ${key}`);
}

/** `length` levels of arrays, put into each other as far as one text may go. */
async function grow(client: TestClient): Promise<void> {
  const nested = "[".repeat(100) + "]".repeat(100);
  await client.send("JSON.SET deep $ {}", `JSON.SET deep ${DEEPER} {}`);
  let path = DEEPER;
  for (let i = 0; i < 8; i++) {
    await client.send(`JSON.SET deep ${path} ${nested}`);
    path += "[0]".repeat(99);
    await client.send(`JSON.ARRAPPEND deep ${path} 1`);
    path += "[0]";
  }
}

Deno.test("what DUMP gives of a document, RESTORE takes", async () => {
  const { server, client } = await started(SETTINGS);
  await client.send(`JSON.SET k $ ${TEXT}`);
  await grow(client);
  for (const key of ["k", "deep"]) {
    const payload = bulk(await client.send(`DUMP ${key}`));
    assert.equal(payload.charCodeAt(0), 128);
    assert.equal(await restore(client, "copy", payload, "REPLACE"), "+OK\r\n");
    assert.equal(
      await client.send("JSON.GET copy"),
      await client.send(`JSON.GET ${key}`),
    );
    assert.equal(
      await client.send("DEBUG DIGEST-VALUE copy"),
      await client.send(`DEBUG DIGEST-VALUE ${key}`),
    );
  }
  // The documents of k, deep and copy, and nothing of those that copy held.
  assert.equal(server.server.json.count, 3);
});

Deno.test("RESTORE of a document honours REPLACE, ABSTTL, IDLETIME and FREQ", async () => {
  const { server, client } = await started(SETTINGS);
  await client.send(`JSON.SET k $ ${TEXT}`);
  const payload = bulk(await client.send("DUMP k"));
  assert.match(await restore(client, "k", payload), /^-BUSYKEY/);
  await client.send("SET s v");
  assert.equal(await restore(client, "s", payload, "REPLACE"), "+OK\r\n");
  assert.equal(await client.send("TYPE s"), "+ReJSON-RL\r\n");
  assert.equal(await usedBy(server, "s"), await usedBy(server, "k"));
  await restore(client, "idle", payload, "IDLETIME", "1000");
  assert.equal(await client.send("OBJECT IDLETIME idle"), ":1000\r\n");
  const when = server.nowMs + 5000;
  await sendWords(
    client,
    ...["RESTORE", "ttl", String(when), payload, "ABSTTL"],
  );
  assert.equal(await client.send("PEXPIRETIME ttl"), `:${when}\r\n`);
  const past = ["RESTORE", "s", "1", payload, "REPLACE", "ABSTTL"];
  assert.equal(await sendWords(client, ...past), "+OK\r\n");
  assert.equal(await client.send("EXISTS s"), ":0\r\n");
  assert.equal(server.server.json.count, 3);
});

Deno.test("a payload that is no JSON is refused, and changes nothing", async () => {
  const { server, client } = await started(SETTINGS);
  await client.send(
    `JSON.SET k $ ${TEXT}`,
    "DEBUG SET-SKIP-CHECKSUM-VALIDATION 1",
  );
  const { core, json } = server.server;
  const bytes = core.x.memoryUsed();
  const payload = (text: string) =>
    `\x80${String.fromCharCode(text.length)}${text}\x0a\x00${"\0".repeat(8)}`;
  assert.equal(await restore(client, "o", payload('{"a":1}')), "+OK\r\n");
  await client.send("DEL o");
  for (const text of ["", "{", "nul", '{"a":1}x', '"\xff"', "[1,]"]) {
    assert.equal(
      await restore(client, "k", payload(text), "REPLACE"),
      "-ERR Bad data format\r\n",
      text,
    );
  }
  assert.equal(bulk(await client.send("JSON.GET k $.z")), "[1.0]");
  assert.equal(json.count, 1);
  assert.equal(core.x.memoryUsed(), bytes);
});

Deno.test("documents survive SAVE, a new server and DEBUG RELOAD", async () => {
  const { server, client, files } = await started(SETTINGS);
  await client.send(
    `JSON.SET k $ ${TEXT}`,
    "JSON.SET other $ [1,2.0]",
    "PEXPIRE other 90000",
    "SELECT 3",
    'JSON.SET far $ "text"',
    "SET s v",
  );
  await grow(client);
  const digest = await client.send("DEBUG DIGEST");
  const usage = (of: TestClient): Promise<string> =>
    of.send("SELECT 3", "MEMORY USAGE far", "MEMORY USAGE deep");
  assert.equal(await client.send("SAVE"), "+OK\r\n");
  const next = await TestServer.start(SETTINGS, files);
  assert.equal(
    await next.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  const reader = next.connect();
  assert.equal(await reader.send("DEBUG DIGEST"), digest);
  assert.equal(await reader.send("PTTL other"), ":90000\r\n");
  const used = await usage(client);
  assert.equal(await usage(reader), used);
  for (const options of ["", " NOSAVE", " MERGE NOFLUSH"]) {
    assert.equal(await client.send(`DEBUG RELOAD${options}`), "+OK\r\n");
    assert.equal(await client.send("DEBUG DIGEST"), digest);
    assert.equal(server.server.json.count, 4);
    assert.equal(await usage(client), used);
  }
  assert.match(
    await client.send("DEBUG RELOAD NOFLUSH"),
    /^-ERR Error trying/,
  );
});

Deno.test("BGSAVE has documents as they were, whatever becomes of them", async () => {
  const { server, client, files } = await started(SETTINGS);
  const keys = Array.from({ length: 400 }, (_, i) => `k:${i}`);
  await client.send(
    ...keys.map((key, i) => `JSON.SET ${key} $ {"n":${i},"a":[${i}]}`),
  );
  const digest = await client.send("DEBUG DIGEST");
  await client.send(
    "BGSAVE",
    ...keys.flatMap((key, i) =>
      [
        [`JSON.NUMINCRBY ${key} $.n 1`],
        [`DEL ${key}`],
        [`JSON.SET ${key} $ 7`, `JSON.DEL ${key}`],
        [`SET ${key} v`],
        ["MULTI", `JSON.DEL ${key} $.a`, `JSON.ARRPOP ${key} $.a`, "EXEC"],
        [`RENAME ${key} ${key}`, `JSON.DEL ${key} $.n`],
        [`EVAL redis.call('JSON.DEL',KEYS[1]);error('x') 1 ${key}`],
      ][i % 7]
    ),
    "FLUSHDB ASYNC",
  );
  for (let i = 0; i < 1000; i++) {
    if (!server.server.get(Storage).snapshots.isSavingInBackground) break;
    await client.send("PING");
  }
  const next = await TestServer.start(SETTINGS, files);
  assert.equal(
    await next.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  assert.equal(await next.connect().send("DEBUG DIGEST"), digest);
  server.server.keyspace.freeAllRetired(0);
  assert.equal(server.server.json.count, 0);
});

Deno.test("a file whose document is no JSON is not loaded", async () => {
  const { client, files } = await started({ ...SETTINGS, rdbchecksum: "no" });
  await client.send('JSON.SET k $ {"n":1}', "SAVE");
  const file = files.contents.get("dump.rdb")!;
  const at = new TextDecoder("latin1").decode(file).indexOf('{"n"');
  file[at] = 0x5d;
  files.put("dump.rdb", file);
  const next = await TestServer.start(SETTINGS, files);
  assert.equal(
    await next.server.get(Storage).snapshots.loading.loadAtStart(),
    false,
  );
});
