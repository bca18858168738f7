/**
 * Files as Redis 8.8 and Valkey 9.1 write them in a cluster, made by these servers.
 * Times and IDs in them are those of the year 2286.
 */

import { strict as assert } from "node:assert";
import { RdbError } from "../../../../src/persistence/mod.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { loadOf } from "./_load.ts";
import { PieceSource } from "./_sources.ts";

function bytesOf(lines: readonly string[]): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(lines.join("")), (char) => char.charCodeAt(0));
}

/** A string, a hash with a field that expires, a stream with producers and XNACK. */
const REDIS = bytesOf([
  "UkVESVMwMDE0+glyZWRpcy12ZXIFOC44LjD6CnJlZGlzLWJpdHPAQPoFY3RpbWXCBNosa/oI",
  "dXNlZC1tZW3C2PwmAPoIYW9mLWJhc2XAAPoQY2x1c3Rlci1hc20tdGFzawD+APsDAPRO9AEA",
  "GwFzARAAAAkYTnKf/wAAAAAAAAABQFRUAAAAIwAGAQABAQGBZgIAAQIBAAEAAYF2AgQBAgEA",
  "AQEBgXYCBAECAQABAgGBdgIEAQIBAAEDAYF2AgQBAgEAAQQBgXYCBAECAQABBQGBdgIEAf8G",
  "gQAACRhOcp//BoEAAAkYTnKf/wEAAAYBAWeBAAAJGE5yn/8DAwMAAAkYTnKf/wAAAAAAAAAB",
  "AAAAAAAAAAABAAAJGE5yn/8AAAAAAAAAAnmfM6eiAQAAAQAACRhOcp//AAAAAAAAAAMAAAAA",
  "AAAAAAEBAWN5nzOnogEAAHmfM6eiAQAAAQAACRhOcp//AAAAAAAAAAICAAAJGE5yn/8AAAAA",
  "AAAAAwAACRhOcp//AAAAAAAAAAFAZEBkAsAHAgFpgQAACRhOcp//BAFqgQAACRhOcp//BQFx",
  "AQFpgQAACRhOcp//BgMB9G2uAQAZAWj/n3JOGAkAAB8fAAAABgCBZgKBdgL0/59yThgJAAAJ",
  "gWcCgXcCAAH/9HyHAQAAAWEBYv8OjAEbraYEyA==",
]);

/** A string, a hash with a field that expires, a stream, a set. */
const VALKEY = bytesOf([
  "VkFMS0VZMDgw+gp2YWxrZXktdmVyBTkuMS4w+gpyZWRpcy1iaXRzwED6BWN0aW1lwgTaLGv6",
  "CHVzZWQtbWVtwmiQLQD6CGFvZi1iYXNlwAD+APsEAPoJc2xvdC1pbmZvCjM4MjgsMSwwLDAV",
  "AXMBEAAACRhOcp//AAAAAAAAAAEdHQAAAAoAAQEAAQEBgWYCAAECAQABAAGBdgIEAf8BgQAA",
  "CRhOcp//AYEAAAkYTnKf/wEAAAEA+glzbG90LWluZm8LMTE2OTQsMSwwLDEWAWgCAWYBdv+f",
  "ck4YCQAAAWcBd///////////+glzbG90LWluZm8LMTU0OTUsMSwwLDAAAWEBYvoJc2xvdC1p",
  "bmZvCzE1ODkxLDEsMCwwFAF0DAwAAAACAAEBgXgC///Dr2Rv5k34eg==",
]);

async function load(
  bytes: Uint8Array,
  pieceBytes = 1e6,
  isAlone = false,
): Promise<(command: string) => Promise<string>> {
  const test = await TestServer.start();
  const load = loadOf(test, new PieceSource(bytes, () => pieceBytes), isAlone);
  try {
    while (load.step(() => false));
  } finally {
    load.close();
  }
  const client = test.connect();
  return async (command) =>
    (await client.send(command)).replace(/\$\d+\r\n/g, "").trimEnd()
      .split("\r\n").join(" ");
}

const T = "9999999999999";

for (const pieceBytes of [1, 1e6]) {
  Deno.test(`a file of Redis 8.8 loads whole, ${pieceBytes} bytes at a time`, async () => {
    const reply = await load(REDIS, pieceBytes);
    assert.equal(await reply("GET a"), "b");
    assert.equal(await reply("HMGET h f g"), "*2 v w");
    const expiries = await reply("HPEXPIRETIME h FIELDS 2 f g");
    assert.equal(expiries, `*2 :${T} :-1`);
    assert.match(
      await reply("XINFO STREAM s"),
      /pids-tracked :2 iids-tracked :3 iids-added :3 iids-duplicates :1 /,
    );
    assert.equal(await reply("XADD s IDMP 7 i * f v"), `${T}-4`);
    assert.equal(await reply("XADD s IDMP 7 j * f v"), `${T}-5`);
    assert.equal(await reply("XADD s IDMP q i * f v"), `${T}-6`);
    // What was given back first comes first.
    assert.match(
      await reply("XREADGROUP GROUP g d CLAIM 0 COUNT 2 STREAMS s >"),
      new RegExp(`${T}-3 .*${T}-1 `),
    );
  });

  Deno.test(`a file of Valkey 9.1 loads whole, ${pieceBytes} bytes at a time`, async () => {
    const reply = await load(VALKEY, pieceBytes);
    assert.equal(await reply("GET a"), "b");
    assert.equal(await reply("HMGET h f g"), "*2 v w");
    const expiries = await reply("HPEXPIRETIME h FIELDS 2 f g");
    assert.equal(expiries, `*2 :${T} :-1`);
    assert.equal(await reply("XRANGE s - +"), `*1 *2 ${T}-1 *2 f v`);
    assert.equal(await reply("SMEMBERS t"), "*2 1 x");
  });
}

/** A file with one record, and no checksum. */
function fileOf(magic: string, ...record: number[]): Uint8Array {
  const head = new TextEncoder().encode(magic);
  return Uint8Array.of(...head, ...record, 255, ...new Array(8).fill(0));
}

const KEY = [1, 107];

for (
  const [name, file, problem] of [
    [
      "a module's value",
      fileOf("REDIS0014", 7, ...KEY, 1, 0),
      /Unsupported module value/,
    ],
    [
      "a module's data about a key",
      fileOf("REDIS0014", 243, 1, 0, 0, 0, 0, 0, 0, ...KEY, ...KEY),
      /Unsupported module metadata on a key/,
    ],
    [
      "slots that were on their way",
      fileOf("VALKEY080", 243, 1, 97, 1, 0, 9),
      /Valkey saved the file during a slot import/,
    ],
    [
      "a type that only Redis has",
      fileOf("VALKEY080", 24, ...KEY, 0),
      /Unknown RDB encoding type/,
    ],
    [
      "a version that is not known yet",
      fileOf("VALKEY082"),
      /Can't handle RDB format version 082/,
    ],
  ] as const
) {
  Deno.test(`a file with ${name} is refused`, async () => {
    await assert.rejects(load(file, 1e6, true), (error) => {
      assert(error instanceof RdbError);
      assert.match(error.message, problem);
      return true;
    });
  });
}

Deno.test("slots on their way are loaded where a log or a master's stream follows", async () => {
  const file = fileOf(
    "VALKEY080",
    243,
    1,
    97,
    2,
    0,
    9,
    20,
    30,
    0,
    ...KEY,
    ...KEY,
  );
  for (const pieceBytes of [1, 1e6]) {
    assert.equal(await (await load(file, pieceBytes))("GET k"), "k");
  }
});
