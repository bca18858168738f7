import { strict as assert } from "node:assert";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { check } from "./_check.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const DIRECTORY = "appendonlydir";
const MANIFEST = `${DIRECTORY}/appendonly.aof.manifest`;
const INCR = `${DIRECTORY}/appendonly.aof.2.incr.aof`;
const BASE = `${DIRECTORY}/appendonly.aof.2.base.rdb`;

/** Files as a server writes them: a base with a key, and two commands. */
async function written(): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  const { server, connect } = await opened(files);
  const client = connect();
  await client.send("SET base 1", "BGREWRITEAOF");
  for (let i = 0; server.get(Storage).appendOnly.isRewriting && i < 1000; i++) {
    await client.receive();
  }
  await client.send("SET a 1", "SET b 2");
  return files;
}

async function opened(files: MemoryFiles) {
  const server = await TestServer.start({ save: "", appendonly: "yes" }, files);
  await server.server.get(Storage).appendOnly.loadAtStart();
  return { server: server.server, connect: () => server.connect() };
}

Deno.test("sound files are said to be so, with what is in them", async () => {
  const files = await written();
  const { isSound, text } = await check(files, MANIFEST);
  assert.equal(isSound, true, text);
  assert.match(text, /RDB of 1 keys is OK/);
  assert.match(text, /ok_up_to=\d+, commands=3, diff=0/);
  assert.match(text, /All AOF files and manifest are valid$/);
});

Deno.test("a log named without its folder is repaired for good", async () => {
  const { files, whole, startOf } = await long();
  const damaged = new Uint8Array(whole.length + 5000);
  damaged.set(whole.subarray(0, startOf(100)));
  damaged.set(whole.subarray(startOf(100)), startOf(100) + 5000);
  files.put("log.aof", damaged);
  const fixed = await check(files, "log.aof", "lossless");
  assert.equal(fixed.isSound, true, fixed.text);
  const kept = files.afterCrash(() => 0).contents.get("log.aof");
  assert.equal(kept && fromBytes(kept), fromBytes(whole));
});

for (
  const [what, tail, message] of [
    ["half a command", "*2\r\n$3\r\nDEL", /ends in the middle of a command/],
    [
      "half a transaction",
      "*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n",
      /ends in the middle of a transaction/,
    ],
    ["zeroes", "\0".repeat(100_000), /ends with unwritten space/],
    [
      "half a value and zeroes",
      `*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100\r\nvalue${"\0".repeat(5000)}`,
      /ends in the middle of a command/,
    ],
    [
      "garbage",
      "garbage\x01\x02",
      /is not a valid append-only file|middle of a command/,
    ],
  ] as const
) {
  Deno.test(`${what} at the end of the last file is found, and cut off when told to`, async () => {
    const files = await written();
    const whole = files.contents.get(INCR)!;
    const damaged = new Uint8Array([
      ...whole,
      ...new TextEncoder().encode(tail),
    ]);
    files.put(INCR, damaged);
    const found = await check(files, MANIFEST);
    assert.equal(found.isSound, false);
    assert.match(found.text, message);
    assert.deepEqual(files.contents.get(INCR), damaged);
    assert.equal((await check(files, MANIFEST, "lossless")).isSound, true);
    assert.deepEqual(files.contents.get(INCR), whole);
    assert.equal((await check(files, MANIFEST)).isSound, true);
  });
}

/** A file with many commands and some checksums; where each command starts. */
async function long() {
  const files = await written();
  files.killProcesses();
  const { connect } = await opened(files);
  const client = connect();
  for (let i = 0; i < 300; i++) {
    await client.send(`SET key:${i} ${String(i).padEnd(200, "x")}`);
  }
  const whole = files.contents.get(INCR)!;
  const text = new TextDecoder("latin1").decode(whole);
  assert.ok(text.split("#CRC32C").length > 3);
  const startOf = (i: number) =>
    text.indexOf(`*3\r\n$3\r\nSET\r\n$${`key:${i}`.length}\r\nkey:${i}\r`);
  return { files, whole, startOf };
}

/** How many of the keys a server has that starts with the files. */
async function keysOf(files: MemoryFiles): Promise<string> {
  files.killProcesses();
  const client = (await opened(files)).connect();
  return await client.send("DBSIZE");
}

Deno.test("a hole that a full disk has left is closed, and all behind it is there", async () => {
  const { files, whole, startOf } = await long();
  const at = startOf(100);
  const damaged = new Uint8Array(whole.length + 5000);
  damaged.set(whole.subarray(0, at));
  damaged.set(whole.subarray(at), at + 5000);
  files.put(INCR, damaged);
  const found = await check(files, MANIFEST);
  assert.equal(found.isSound, false);
  assert.match(
    found.text,
    new RegExp(
      `5000 zero bytes at offset ${at}, .*No complete command will be lost`,
      "s",
    ),
  );
  assert.deepEqual(files.contents.get(INCR), damaged);
  const fixed = await check(files, MANIFEST, "lossless");
  assert.equal(fixed.isSound, true, fixed.text);
  assert.deepEqual(files.contents.get(INCR), whole);
});

for (
  const [what, damage] of [
    ["a command that is not one", (bytes: Uint8Array, at: number) => {
      bytes[at] = 0x2b;
    }],
    ["a length that swallows the rest", (bytes: Uint8Array, at: number) => {
      // "$3" of SET
      bytes.set(new TextEncoder().encode("$999999\r"), at + 4);
    }],
    ["zeros in the midst of commands", (bytes: Uint8Array, at: number) => {
      bytes.fill(0, at + 30, at + 130);
    }],
  ] as const
) {
  Deno.test(`with ${what}, no whole command is lost unless that is wanted`, async () => {
    const { files, whole, startOf } = await long();
    const damaged = whole.slice();
    damage(damaged, startOf(100));
    files.put(INCR, damaged);
    for (const repair of ["none", "lossless"] as const) {
      const { isSound, text } = await check(files, MANIFEST, repair);
      assert.equal(isSound, false);
      assert.match(
        text,
        /^199 complete commands are in or after .* Nothing was changed/m,
      );
      assert.deepEqual(files.contents.get(INCR), damaged);
    }
    const skipped = await check(files, MANIFEST, "skip");
    assert.equal(skipped.isSound, true, skipped.text);
    const after = await check(files, MANIFEST);
    assert.equal(after.isSound, true, after.text);
    // 300 keys, and three of before; the one that was damaged is gone.
    assert.equal(await keysOf(files), ":302\r\n");
    files.put(INCR, damaged);
    const cut = await check(files, MANIFEST, "cut");
    assert.match(cut.text, /, 199 complete commands lost$/m);
    assert.equal(await keysOf(files), ":103\r\n");
  });
}

Deno.test("a value that is not what was written is kept only if that is wanted", async () => {
  const { files, whole, startOf } = await long();
  const damaged = whole.slice();
  damaged[startOf(100) + 60] ^= 1;
  files.put(INCR, damaged);
  const found = await check(files, MANIFEST, "lossless");
  assert.match(
    found.text,
    /checksum mismatch.*\d+ complete commands are in or after/s,
  );
  assert.deepEqual(files.contents.get(INCR), damaged);
  assert.equal((await check(files, MANIFEST, "skip")).isSound, true);
  const after = await check(files, MANIFEST);
  assert.equal(after.isSound, true, after.text);
  assert.equal(await keysOf(files), ":303\r\n");
});

Deno.test("files that a server writes to are not repaired", async () => {
  const files = await written();
  for (const path of [MANIFEST, INCR]) {
    const { isSound, text } = await check(files, path, "lossless", true);
    assert.equal(isSound, false);
    assert.match(text, /in use by a server: nothing was changed/);
  }
});

Deno.test("a flipped bit in an RDB file is found, and nothing is cut off", async () => {
  const files = await written();
  const damaged = files.contents.get(BASE)!.slice();
  damaged[damaged.length - 12] ^= 1;
  files.put(BASE, damaged);
  const { isSound, text } = await check(files, MANIFEST, "lossless");
  assert.equal(isSound, false);
  assert.match(text, /is corrupt at offset \d+/);
  assert.deepEqual(files.contents.get(BASE), damaged);
});

Deno.test("files that are missing, or no manifest, are told", async () => {
  const files = await written();
  files.remove(INCR);
  assert.match((await check(files, MANIFEST)).text, /No such file/);
  files.put(MANIFEST, new TextEncoder().encode("nonsense\n"));
  assert.match((await check(files, MANIFEST)).text, /manifest line 1: /);
});
