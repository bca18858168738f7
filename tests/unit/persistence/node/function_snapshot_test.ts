/** Libraries of functions in RDB files (docs/internals/formats/rdb.md). */

import { strict as assert } from "node:assert";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = { "enable-debug-command": "yes", save: "" };

async function started(
  files = new MemoryFiles(),
): Promise<{ server: TestServer; client: TestClient; files: MemoryFiles }> {
  const server = await TestServer.start(SETTINGS, files);
  return { server, client: server.connect(), files };
}

function code(library: string, name: string, result: number): string {
  return `#!lua name=${library}\nredis.register_function('${name}', function() return ${result} end)`;
}

async function load(client: TestClient, text: string): Promise<string> {
  return await client.sendRaw(
    `*3\r\n$8\r\nFUNCTION\r\n$4\r\nLOAD\r\n$${text.length}\r\n${text}\r\n`,
  );
}

Deno.test("libraries survive SAVE and a new server", async () => {
  const { client, files } = await started();
  await load(client, code("a", "f", 1));
  await load(client, code("b", "g", 2));
  const list = await client.send("FUNCTION LIST WITHCODE");
  await client.send("SET k v", "SAVE");
  const next = await started(files);
  assert.equal(
    await next.server.server.get(Storage).snapshots.loading.loadAtStart(),
    true,
  );
  assert.equal(
    await next.client.send("FCALL g 0", "GET k"),
    ":2\r\n$1\r\nv\r\n",
  );
  assert.equal(await next.client.send("FUNCTION LIST WITHCODE"), list);
});

Deno.test("DEBUG RELOAD makes libraries what was saved; NOFLUSH meets those there are", async () => {
  const { client } = await started();
  await load(client, code("a", "f", 1));
  await client.send("SAVE");
  await load(client, code("b", "g", 2));
  assert.equal(await client.send("DEBUG RELOAD NOSAVE"), "+OK\r\n");
  assert.match(await client.send("FCALL g 0"), /^-ERR Function not found/);
  assert.equal(await client.send("FCALL f 0"), ":1\r\n");
  assert.match(
    await client.send("DEBUG RELOAD NOSAVE NOFLUSH"),
    /^-ERR Error trying to load the RDB dump/,
  );
  assert.equal(
    await client.send("DEBUG RELOAD NOSAVE NOFLUSH MERGE", "FCALL f 0"),
    "+OK\r\n:1\r\n",
  );
});

/** A file of one record, without a checksum. */
function fileOf(...parts: (number | string)[]): Uint8Array<ArrayBuffer> {
  const text = parts.map((part) =>
    typeof part === "number"
      ? String.fromCharCode(part)
      : String.fromCharCode(0x40, part.length) + part
  ).join("");
  return toBytes(`REDIS0010${text}\xff${"\0".repeat(8)}`);
}

Deno.test("libraries of Redis 7.0's release candidates are loaded", async () => {
  const text = "redis.register_function('f', function() return 7 end)";
  for (const description of [[0], [1, "what it does"]]) {
    const files = new MemoryFiles();
    files.put(
      "dump.rdb",
      fileOf(246, "old", "LUA", ...description, text),
    );
    const { server, client } = await started(files);
    assert.equal(
      await server.server.get(Storage).snapshots.loading.loadAtStart(),
      true,
    );
    assert.equal(await client.send("FCALL f 0"), ":7\r\n");
  }
});

Deno.test("a file with a library that cannot be is not loaded", async () => {
  for (
    const record of [
      [245, "#!lua name=a\nreturn 1"],
      [245, "x"],
      [...[246, "old", "LUA", 0, "error('x')"]],
    ]
  ) {
    const files = new MemoryFiles();
    files.put("dump.rdb", fileOf(...record));
    const { server } = await started(files);
    assert.equal(
      await server.server.get(Storage).snapshots.loading.loadAtStart(),
      false,
    );
  }
});
