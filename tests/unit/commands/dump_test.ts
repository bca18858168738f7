import { strict as assert } from "node:assert";
import { fromBytes } from "../../../src/base/byte_string.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { type TestClient, TestServer } from "./server_harness.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";

const FOOTER_BYTES = 10;

/** A command as RESP, one character a byte. */
function resp(...command: string[]): string {
  return `*${command.length}\r\n` +
    command.map((text) => `$${text.length}\r\n${text}\r\n`).join("");
}

async function dump(client: TestClient, key: string): Promise<string> {
  const reply = await client.sendRaw(resp("DUMP", key));
  return reply.slice(reply.indexOf("\r\n") + 2, -2);
}

async function restore(
  client: TestClient,
  key: string,
  payload: string,
): Promise<string> {
  return await client.sendRaw(resp("RESTORE", key, "0", payload, "REPLACE"));
}

/** The payload with another type and other bytes behind it. */
function retyped(payload: string, type: number, body: string): string {
  return String.fromCharCode(type) + body + payload.slice(-FOOTER_BYTES);
}

function body(payload: string): string {
  return payload.slice(1, -FOOTER_BYTES);
}

async function started(
  settings: Readonly<Record<string, string>> = {},
): Promise<{ server: TestServer; client: TestClient }> {
  const server = await TestServer.start({
    "enable-debug-command": "yes",
    rdbcompression: "no",
    ...settings,
  });
  const client = server.connect();
  await client.send("DEBUG SET-SKIP-CHECKSUM-VALIDATION 1");
  return { server, client };
}

for (const [name, entries] of [["small", "128"], ["large", "1"]] as const) {
  Deno.test(`a ${name} hash keeps the expiries of its fields in a payload`, async () => {
    const { server, client } = await started({
      "hash-max-listpack-entries": entries,
    });
    const times = [server.nowMs + 5000, server.nowMs + 9_999_999];
    await client.send(
      "HSET h a 1 b 2 c 3",
      `HPEXPIREAT h ${times[1]} FIELDS 1 a`,
      `HPEXPIREAT h ${times[0]} FIELDS 1 b`,
    );
    const payload = await dump(client, "h");
    const type = payload.charCodeAt(0);
    assert.equal(type, name === "small" ? 25 : 24);
    const expected = await client.send("HPEXPIRETIME h FIELDS 3 a b c");
    assert.equal(
      expected,
      `*3\r\n:${times[1]}\r\n:${times[0]}\r\n:-1\r\n`,
    );
    assert.equal(await restore(client, "r", payload), "+OK\r\n");
    assert.equal(
      await client.send("HPEXPIRETIME r FIELDS 3 a b c"),
      expected,
    );
    assert.equal(
      await client.send("DEBUG DIGEST-VALUE r"),
      await client.send("DEBUG DIGEST-VALUE h"),
    );
    // The field is removed when its time has come, as it is in the index.
    await server.elapse(6000);
    const { core, keyspace } = server.server;
    keyspace.expireDueFields(0, () => false);
    assert.equal(core.x.fieldExpiresCount(0), 2);
    assert.equal(
      await client.send("HGETALL r"),
      await client.send("HGETALL h"),
    );
    assert.equal(await client.send("HLEN r"), ":2\r\n");
  });
}

Deno.test("the older form of a small hash with expiries has no least of them in front", async () => {
  const { server, client } = await started();
  const whenMs = server.nowMs + 5000;
  await client.send("HSET h a 1 b 2", `HPEXPIREAT h ${whenMs} FIELDS 1 a`);
  const payload = await dump(client, "h");
  const older = retyped(payload, 23, body(payload).slice(8));
  assert.equal(await restore(client, "r", older), "+OK\r\n");
  assert.equal(
    await client.send("HPEXPIRETIME r FIELDS 2 a b"),
    `*2\r\n:${whenMs}\r\n:-1\r\n`,
  );
});

Deno.test("the older form of a large hash with expiries counts them from nothing", async () => {
  const { server, client } = await started();
  const whenMs = BigInt(server.nowMs + 5000);
  const when = new Uint8Array(9);
  when[0] = 0x81;
  new DataView(when.buffer).setBigUint64(1, whenMs);
  const fields = "\x02" + String.fromCharCode(...when) + "\x01a\x011" +
    "\x00\x01b\x012";
  await client.send("SET s v");
  const older = retyped(await dump(client, "s"), 22, fields);
  assert.equal(await restore(client, "r", older), "+OK\r\n");
  assert.equal(
    await client.send("HPEXPIRETIME r FIELDS 2 a b"),
    `*2\r\n:${whenMs}\r\n:-1\r\n`,
  );
});

Deno.test("a set in a listpack, as Redis 7.2 writes it, is read", async () => {
  const { client } = await started();
  await client.send("HSET h a 1 b 2");
  const payload = await dump(client, "h");
  assert.equal(payload.charCodeAt(0), 16);
  const set = retyped(payload, 20, body(payload));
  assert.equal(await restore(client, "r", set), "+OK\r\n");
  assert.equal(
    await client.send("SMEMBERS r"),
    "*4\r\n$1\r\na\r\n$1\r\n1\r\n$1\r\nb\r\n$1\r\n2\r\n",
  );
  // The same member twice.
  await client.send("HSET h a 2");
  const twice = retyped(payload, 20, body(await dump(client, "h")));
  assert.match(await restore(client, "r", twice), /^-ERR Bad data format/);
});

Deno.test("a stream of Redis 7.2 has consumers with two times, one of Redis 5 fewer figures", async () => {
  const { client } = await started();
  await client.send("XADD s 1-1 f v", "XADD s 2-1 f v");
  const payload = await dump(client, "s");
  assert.equal(payload.charCodeAt(0), 19);
  const newest = retyped(payload, 21, body(payload));
  assert.equal(await restore(client, "r", newest), "+OK\r\n");
  assert.equal(
    await client.send("XINFO STREAM r FULL"),
    await client.send("XINFO STREAM s FULL"),
  );
  assert(body(payload).endsWith(FIGURES));
  const oldest = retyped(
    payload,
    15,
    body(payload).slice(0, -FIGURES.length) + "\x02\x02\x01\x00",
  );
  assert.equal(await restore(client, "o", oldest), "+OK\r\n");
  assert.equal(
    await client.send("XINFO STREAM o FULL"),
    await client.send("XINFO STREAM s FULL"),
  );
});

/** Length, last ID, first ID, greatest deleted ID, entries added, groups of a stream. */
const FIGURES = "\x02\x02\x01\x01\x01\x00\x00\x02\x00";

Deno.test("a stream is as long as it has entries, whatever the payload says, as Redis takes it", async () => {
  const { client } = await started();
  await client.send("XADD s 1-1 f v", "XADD s 2-1 f v");
  const payload = await dump(client, "s");
  const entries = body(payload).slice(0, -FIGURES.length);
  assert.equal(entries + FIGURES, body(payload));
  const expected = await client.send("XINFO STREAM s FULL");
  for (
    const figures of [
      // It says that it is longer, or shorter; that fewer were added; that its
      // last ID is below that of an entry.
      "\x05\x02\x01\x01\x01\x00\x00\x02\x00",
      "\x00\x02\x01\x01\x01\x00\x00\x02\x00",
      "\x01\x02\x01\x01\x01\x00\x00\x01\x00",
      "\x02\x01\x00\x01\x01\x00\x00\x02\x00",
    ]
  ) {
    const wrong = retyped(payload, 19, entries + figures);
    assert.equal(await restore(client, "r", wrong), "+OK\r\n");
    assert.equal(await client.send("XINFO STREAM r FULL"), expected);
    assert.equal(await client.send("XLEN r"), ":2\r\n");
  }
  // One that has entries, but none is there, is no stream to Redis, either.
  const empty = retyped(payload, 19, "\x00" + FIGURES);
  assert.match(await restore(client, "r", empty), /Bad data format/);
});

Deno.test("entries of a node that are called deleted and are not are counted anew", async () => {
  const { client } = await started();
  await client.send("XADD s 1-1 f v", "XADD s 2-1 f v", "XADD s 3-1 f v");
  const payload = await dump(client, "s");
  // A listpack begins with its bytes and elements; then 3 entries, 0 deleted.
  const counters = "\x03\x01\x00\x01\x01\x01";
  const at = payload.indexOf(counters);
  assert.ok(at > 0);
  const wrong = payload.slice(0, at) + "\x01\x01\x02\x01\x01\x01" +
    payload.slice(at + counters.length);
  assert.equal(await restore(client, "r", wrong), "+OK\r\n");
  assert.equal(await dump(client, "r"), payload);
  assert.equal(await client.send("XDEL r 1-1 2-1"), ":2\r\n");
  assert.match(await client.send("XRANGE r - +"), /^\*1\r\n/);
});

Deno.test("a file with a stream that is not as long as it says is loaded, and the log names it", async () => {
  const settings = { save: "", rdbcompression: "no", rdbchecksum: "no" };
  const files = new MemoryFiles();
  const first = await TestServer.start(settings, files);
  const writer = first.connect();
  await writer.send("XADD s 1-1 f v", "XADD s 2-1 f v", "SET k v", "SAVE");
  files.damage("dump.rdb", (bytes) => {
    const text = fromBytes(bytes);
    const at = text.indexOf(FIGURES);
    assert.ok(at > 0);
    bytes[at] = 7;
  });
  const second = await TestServer.start(settings, files);
  assert.ok(await second.server.get(Storage).snapshots.loading.loadAtStart());
  const reader = second.connect();
  assert.equal(await reader.send("XLEN s", "GET k"), ":2\r\n$1\r\nv\r\n");
  assert.ok(
    second.log.some((line) =>
      line.includes("The length of stream s") && line.includes("recounted")
    ),
    second.log.join("\n"),
  );
});

Deno.test("INFO counts the validations that sanitize-dump-payload asks for, until the figures are reset", async () => {
  const { client } = await started();
  await client.send("HSET h a 1");
  const payload = await dump(client, "h");
  const verified = async () =>
    /dump_payload_sanitizations:(\d+)/.exec(
      await client.send("INFO stats"),
    )![1];
  const counts: string[] = [];
  for (const mode of ["no", "yes", "no", "clients", "yes"]) {
    await client.send(`CONFIG SET sanitize-dump-payload ${mode}`);
    await restore(client, `r${counts.length}`, payload);
    counts.push(await verified());
  }
  assert.deepEqual(counts, ["0", "1", "1", "2", "3"]);
  await client.send("CONFIG RESETSTAT");
  assert.equal(await verified(), "0");
  await restore(client, "again", payload);
  assert.equal(await verified(), "1");
  await client.send("CONFIG SET sanitize-dump-payload clients");
  await client.send("ACL SETUSER default skip-sanitize-payload");
  await restore(client, "skipped", payload);
  assert.equal(await verified(), "1");
});

Deno.test("RESTORE propagates when the key expires, and DEL where it has already", async () => {
  const { server, client } = await started();
  await client.send("SET s v");
  const payload = await dump(client, "s");
  server.takeBatches();
  await client.sendRaw(resp("RESTORE", "r", "5000", payload));
  const [batch] = server.takeBatches();
  assert.match(batch.effects[0], /^0 RESTORE r 1700000005000 /);
  assert.match(batch.effects[0], / ABSTTL$/);
  await client.sendRaw(resp("RESTORE", "r", "5", payload, "REPLACE", "ABSTTL"));
  assert.deepEqual(server.takeBatches()[0].effects, ["0 DEL r"]);
  assert.equal(await client.send("EXISTS r"), ":0\r\n");
  assert.match(await client.send("INFO stats"), /\r\nexpired_keys:1\r\n/);
});

Deno.test("what RESTORE did is undone like any other change", async () => {
  const { server, client } = await started();
  await client.send("RPUSH l a b c", "SET r old");
  const payload = await dump(client, "l");
  const { x } = server.server.core;
  x.undoBegin();
  assert.equal(await restore(client, "r", payload), "+OK\r\n");
  assert.equal(await client.send("LLEN r"), ":3\r\n");
  assert.equal(x.undoRollback(0), 1);
  assert.equal(await client.send("GET r"), "$3\r\nold\r\n");
  assert.equal(x.databasesCheck(), 0);
});

for (const nameless of [false, true]) {
  const beside = nameless ? " beside a consumer without a name" : "";
  Deno.test(`a payload has what was given back to a group${beside}`, async () => {
    const { client } = await started();
    await client.send(
      "XADD s 1-1 f v",
      "XADD s 2-1 f v",
      "XADD s 3-1 f v",
      "XGROUP CREATE s g 0",
      "XREADGROUP GROUP g c STREAMS s >",
      "XNACK s g FAIL IDS 2 1-1 2-1",
    );
    if (nameless) {
      await client.sendRaw(resp("XCLAIM", "s", "g", "", "0", "2-1"));
    }
    const expected = await client.send("XINFO STREAM s FULL");
    assert.match(expected, /nacked-count\r\n:[12]\r\n/);
    assert.equal(
      await restore(client, "r", await dump(client, "s")),
      "+OK\r\n",
    );
    const restored = await client.send("XINFO STREAM r FULL");
    assert.equal(restored, expected);
    // It can be claimed, and acknowledged.
    assert.match(
      await client.send("XREADGROUP GROUP g d CLAIM 100000 STREAMS r >"),
      /1-1/,
    );
    assert.equal(await client.send("XACK r g 1-1 2-1 3-1"), ":3\r\n");
  });
}
