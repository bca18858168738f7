/**
 * Values of RedisJSON, and of RDB versions 15 to 17 and 81: in a file, in a payload of
 * RESTORE, and on their way through the snapshot reader of aikv-follow.
 */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { RdbError, RdbLoad } from "../../../../src/persistence/mod.ts";
import { startCodec } from "../../../_support/rdb_codec.ts";
import { TestServer } from "../../commands/server_harness.ts";
import {
  type Bytes,
  doublePart,
  file,
  keyMetadata,
  length,
  listpack,
  little,
  moduleData,
  payload,
  string,
  stringPart,
  unsignedPart,
  utf8,
} from "./_format.ts";
import { PieceSource } from "./_sources.ts";

const KEY = string("k");
const T = 9_999_999_999_999;
const LONG = "x".repeat(100);
/** Its element in a listpack has 2^14 - 1 bytes. */
const BOUNDARY = "x".repeat(16_378);
const NAMES = [3, ...string("7"), ...string("age"), ...string("name")];
const TEMPLATE = [242, 5, ...NAMES];
const VALUES = [...string("a"), 0xc0, 41, ...string(LONG)];
const HASH = [["HMGET k 7 age name", `*3 a 41 ${LONG}`], ["HLEN k", ":3"]];
const SMALL_HASH = [
  ["HGETALL k", "*6 7 a age 41 name n"],
  ["OBJECT ENCODING k", "listpack"],
];
const TIMED_SET = [
  ["SPEXPIRETIME k MEMBERS 3 a 12 c", `*3 :${T} :${T + 5} :-1`],
  ["SCARD k", ":3"],
];
const TEXT = '{"a":[1,-2,1.5,2.0,true,null],"b":"text"}';
const DOCUMENT = [["JSON.GET k", TEXT], ["TYPE k", "+ReJSON-RL"]];

const json = (version: number, ...parts: Bytes[]) =>
  moduleData("ReJSON-RL", version, ...parts);
const node = (kind: number, ...parts: Bytes[]) => [
  ...unsignedPart(kind),
  ...parts.flat(),
];
const u16 = (...values: number[]) => values.flatMap((one) => little(one, 2));

/** A bitmap of so many bytes, with one bucket. */
function bitmap(bytes: number, ...bucket: Bytes[]): number[] {
  const blob = [...little(1, 8), ...little(0, 4), ...bucket.flat()];
  return [...length(bytes), ...string(blob)];
}

const ARRAY_CONTAINER = [u16(12346, 0, 1, 0), u16(0, 1), u16(0, 0)];

interface Value {
  readonly type: number;
  readonly bytes: Bytes;
  /** Commands with their replies. */
  readonly facts: readonly (readonly string[])[];
  /** It refers to the template, so no payload has it. */
  readonly isReference?: boolean;
}

const READ: Readonly<Record<string, Value>> = {
  "a document of RedisJSON 1": {
    type: 7,
    bytes: json(
      0,
      ...[node(32, unsignedPart(2)), node(128, stringPart("a"))],
      ...[node(64, unsignedPart(6)), node(8, unsignedPart(1))],
      ...[node(8, unsignedPart(-2)), node(4, doublePart(1.5))],
      ...[node(4, doublePart(2)), node(16, stringPart("1")), node(1)],
      ...[node(128, stringPart("b")), node(2, stringPart("text"))],
    ),
    facts: DOCUMENT,
  },
  "a document in encoding 2": {
    type: 7,
    bytes: json(
      2,
      ...[stringPart(TEXT), unsignedPart(1), stringPart("i"), stringPart("f")],
    ),
    facts: DOCUMENT,
  },
  "a document in encoding 3": {
    type: 7,
    bytes: json(3, stringPart(TEXT)),
    facts: DOCUMENT,
  },
  "a document whose text is stored as an integer": {
    type: 7,
    bytes: json(3, [5, 0xc0, 42]),
    facts: [["JSON.GET k", "42"]],
  },
  "a document in encoding 4": {
    type: 7,
    bytes: json(
      4,
      stringPart([
        ...[0xa2, 0x61, 0x61, 0x86, 1, 0x21, 0xf9, 0x3e, 0, 0xf9, 0x40, 0],
        ...[0xf5, 0xf6, 0x61, 0x62, 0x64, ...utf8("text")],
      ]),
    ),
    facts: DOCUMENT,
  },
  "a hash that refers to a template, in a listpack": {
    type: 30,
    bytes: listpack(5, "a", 41, "n"),
    facts: SMALL_HASH,
    isReference: true,
  },
  "a hash that refers to a template, in strings": {
    type: 32,
    bytes: [5, ...VALUES],
    facts: HASH,
    isReference: true,
  },
  "a hash with names and values in listpacks": {
    type: 29,
    bytes: [0, ...listpack(7, "age", "name"), ...listpack(9, "a", 41, "n")],
    facts: SMALL_HASH,
  },
  "a hash with names in strings and values in a listpack": {
    type: 29,
    bytes: [1, ...NAMES, ...listpack(9, "a", 41, LONG)],
    facts: HASH,
  },
  "a hash with names in a listpack and values in strings": {
    type: 31,
    bytes: [0, ...listpack(7, "age", "name"), ...VALUES],
    facts: HASH,
  },
  "a hash with names and values in strings": {
    type: 31,
    bytes: [1, ...NAMES, ...VALUES],
    facts: HASH,
  },
  "a bitmap of single bits": {
    type: 33,
    bytes: bitmap(3, ...ARRAY_CONTAINER, u16(1, 10)),
    facts: [["GET k", "@ \0"]],
  },
  "a bitmap of runs and a bitset": {
    type: 33,
    bytes: bitmap(
      24_576,
      ...[u16(12347, 1), [0b01], u16(0, 100, 2, 16_383)],
      ...[u16(2, 3, 99, 65_535, 0), new Array(8192).fill(0b110)],
    ),
    facts: [
      ["BITCOUNT k", ":16485"],
      ["BITFIELD k GET u8 0 GET u8 96 GET u2 65534", "*3 :31 :254 :1"],
      ["GETRANGE k 16383 16385", "\0``"],
      ["STRLEN k", ":24576"],
    ],
  },
  "an empty bitmap": {
    type: 33,
    bytes: [0, ...string(little(0, 8))],
    facts: [["STRLEN k", ":0"], ["EXISTS k", ":1"]],
  },
  "a small set with expiring members": {
    type: 34,
    bytes: [...little(T, 8), ...listpack("a", T, 12, T + 5, "c", 0)],
    facts: TIMED_SET,
  },
  "a large set with expiring members": {
    type: 35,
    bytes: [
      ...[...little(T, 8), 3],
      ...[1, ...string("a"), 6, 0xc0, 12, 0, ...string("c")],
    ],
    facts: TIMED_SET,
  },
  "a listpack with the short lengths of Redis 8.8": {
    type: 18,
    bytes: [1, 2, ...listpack("a", BOUNDARY, BOUNDARY, 5)],
    facts: [["LINDEX k -4", "a"], ["LINDEX k 2", BOUNDARY], ["RPOP k", "5"]],
  },
};

function load(test: TestServer, bytes: Uint8Array, pieceBytes = 1e6): string[] {
  const { core, json } = test.server;
  const log: string[] = [];
  const load = new RdbLoad(core, new PieceSource(bytes, () => pieceBytes), {
    documents: json,
    replaces: false,
    dropsExpired: true,
    checks: true,
    log: (_, message) => log.push(message),
    checkModuleData: ({ type }) => void log.push(`type '${type}'`),
    loadLibrary: () => undefined,
    loadLibraryParts: () => undefined,
  });
  try {
    while (load.step(() => false));
  } finally {
    load.close();
  }
  return log;
}

/** A server, and a client of it whose replies are joined by blanks. */
async function start() {
  const test = await TestServer.start();
  const client = test.connect();
  const reply = async (command: string) =>
    (await client.send(command)).replace(/\$\d+\r\n/g, "").split("\r\n")
      .slice(0, -1).join(" ");
  const restore = (bytes: Uint8Array) =>
    client.sendRaw(
      "*4\r\n$7\r\nRESTORE\r\n$1\r\nk\r\n$1\r\n0\r\n" +
        `$${bytes.length}\r\n${fromBytes(bytes)}\r\n`,
    );
  return { test, reply, restore };
}

const codec = await startCodec();

async function readKeys(bytes: Uint8Array) {
  const reader = await codec.openSnapshot();
  const keys = [];
  for (let at = 0; !reader.isOver; at += 7) {
    reader.add(bytes.subarray(at, at + 7));
    for (let key = reader.next(); key !== undefined; key = reader.next()) {
      keys.push({ ...key, payload: key.payload!.slice() });
    }
    assert(at < bytes.length || reader.isOver);
  }
  return keys;
}

function fileOf({ type, bytes }: Pick<Value, "type" | "bytes">): Uint8Array {
  return file("REDIS0017", TEMPLATE, [type, ...KEY, ...bytes]);
}

for (const [name, value] of Object.entries(READ)) {
  Deno.test(`${name} is read`, async () => {
    const { test, reply, restore } = await start();
    const check = async (way: string) => {
      for (const [command, expected] of value.facts) {
        assert.equal(await reply(command), expected, `${command} ${way}`);
      }
      assert.equal(await reply("DEL k"), ":1");
    };
    for (const pieceBytes of [1, 1e6]) {
      load(test, fileOf(value), pieceBytes);
      await check(`of a file in pieces of ${pieceBytes}`);
    }
    const [key] = await readKeys(fileOf(value));
    assert.equal(await restore(key.payload), "+OK\r\n");
    await check("of the snapshot reader's payload");
    const restored = await restore(payload(17, [value.type], value.bytes));
    if (value.isReference) assert.equal(restored, "-ERR Bad data format\r\n");
    else await check("of a payload");
  });
}

Deno.test("a hash with a template of 100,000 fields is read", async () => {
  const { test, reply } = await start();
  const names = Array.from({ length: 100_000 }, (_, i) => string(`f${i}`));
  const template = [[242, 0], length(names.length), names.flat()].flat();
  load(test, file("REDIS0015", template, [32, ...KEY, 0], names.flat()), 999);
  assert.equal(await reply("HLEN k"), ":100000");
  assert.equal(await reply("HGET k f99999"), "f99999");
});

const STRING = [0, ...KEY, ...string("v")];

Deno.test("every version from 15 to 17, and 81, is read, and no later one", async () => {
  const { test, reply, restore } = await start();
  for (const magic of ["REDIS0015", "REDIS0016", "REDIS0017", "VALKEY081"]) {
    load(test, file(magic, STRING));
    assert.equal(await reply("GETDEL k"), "v");
    const version = Number(magic.slice(-2));
    assert.equal(await restore(payload(version, [0], string("w"))), "+OK\r\n");
    assert.equal(await reply("GETDEL k"), "w");
  }
  assert.throws(() => load(test, file("REDIS0018")), /format version 0018/);
  for (const version of [18, 79, 82]) {
    assert.match(
      await restore(payload(version, [0, 0])),
      /version or checksum/,
    );
  }
});

Deno.test("Valkey's type 22 is its own in version 81", async () => {
  const { test, reply, restore } = await start();
  const value = [1, ...string("f"), ...string("v"), ...little(T, 8)];
  const bytes = file("VALKEY081", [22, ...KEY, ...value]);
  for (
    const put of [
      () => load(test, bytes),
      () => restore(payload(81, [22], value)),
      async () => restore((await readKeys(bytes))[0].payload),
    ]
  ) {
    await put();
    assert.equal(await reply("HPEXPIRETIME k FIELDS 1 f"), `*1 :${T}`);
    await reply("DEL k");
  }
});

Deno.test("a checksum of zero is none, and a wrong one is refused", async () => {
  const { restore } = await start();
  const bytes = payload(14, [0], string("v"));
  const wrong = bytes.with(-1, 1);
  assert.match(await restore(wrong), /version or checksum are wrong/);
  assert.equal(await restore(bytes), "+OK\r\n");
});

Deno.test("a key that Redis exempts from eviction is blessed", async () => {
  const { test, reply } = await start();
  const bytes = file(
    "REDIS0017",
    [252, ...little(T, 8), 241, ...STRING],
    [0, ...string("plain"), 0],
    [241, 7, ...string("j"), ...json(3, stringPart("1"))],
    [252, ...little(1, 8), 241, 0, ...string("expired"), 0],
  );
  load(test, bytes, 1);
  assert.match(await reply("BLESS SCAN 0 NO-EVICT"), /^\*2 0 \*2 (k j|j k)$/);
  assert.equal(await reply("PEXPIRETIME k"), `:${T}`);
  const flags = (await readKeys(bytes)).map(({ isBlessed }) => isBlessed);
  assert.deepEqual(flags, [true, false, true, true]);
});

Deno.test("data that modules keep beside values is reported, and can be skipped", async () => {
  const { test, reply, restore } = await start();
  const aux = (name: string) => [
    247,
    ...moduleData(
      name,
      2,
      ...[unsignedPart(2), stringPart(LONG), doublePart(1), [3, 0, 0, 0, 0]],
    ),
  ];
  const metadata = keyMetadata("DocI", true);
  const bytes = file(
    "REDIS0014",
    ...[aux("graphdata"), metadata, STRING, aux("TSDB-TYPE")],
  );
  const log = load(test, bytes, 1);
  assert.match(log.join("\n"), /type 'graphdata'.*\n.*type 'TSDB-TYPE'/);
  assert.equal(await reply("GETDEL k"), "v");
  for (
    const one of [
      (await readKeys(bytes))[0].payload,
      payload(14, metadata, [0], string("v")),
    ]
  ) {
    await restore(one);
    assert.equal(await reply("GETDEL k"), "v");
  }
});

/** Version, what stands before the key and behind it, and the error. */
const UNSUPPORTED: readonly (readonly [number, Bytes, Bytes, string])[] = [
  [14, [7], moduleData("MBbloomCF", 5), "(type 'MBbloomCF', encoding 5)"],
  [14, [7], moduleData("MBbloom--", 5), "(type 'MBbloom--', encoding 5)"],
  [14, [7], json(5, stringPart("1")), "(type 'ReJSON-RL', encoding 5)"],
  [14, [...keyMetadata("KMT1", false), 0], [0], "(class 'KMT1')"],
  [17, [36], [1], "Unknown RDB encoding type 36 (a GCRA rate limiter)"],
  [17, [37], [1], "Unknown RDB encoding type 37"],
  [81, [23], [1], "Unknown RDB encoding type 23 of Valkey (a path hash)"],
  [81, [30], [1], "Unknown RDB encoding type 30 of Valkey"],
  [16, [33], bitmap(2 ** 29 + 1), "A bitmap of more than 512 MiB"],
];

for (const [version, head, value, text] of UNSUPPORTED) {
  Deno.test(`a refusal has the key and says: ${text}`, async () => {
    const { test, restore } = await start();
    const magic = version > 80 ? `VALKEY0${version}` : `REDIS00${version}`;
    const bytes = file(magic, head, KEY, value);
    assert.throws(
      () => load(test, bytes),
      (error) =>
        error instanceof RdbError && error.key === "k" &&
        error.message.includes(text),
    );
    const refusal = await restore(payload(version, head, value));
    assert.equal(refusal, "-ERR Bad data format\r\n");
    const isNamed = (line: string) =>
      line.includes(text) && line.endsWith("(key 'k')");
    assert(test.log.some(isNamed), test.log.join("\n"));
    // The snapshot reader leaves it to the target to refuse what it can pass on.
    if (head[0] === 7 || head[0] === 33) {
      assert.equal((await readKeys(bytes)).length, 1);
    } else {
      await assert.rejects(
        readKeys(bytes),
        (error: Error) => isNamed(error.message),
      );
    }
  });
}

Deno.test("hints of Redis Enterprise are skipped", async () => {
  const { test, reply } = await start();
  const bytes = file("REDIS0012", [121, 9, 107, ...length(999)], STRING);
  load(test, bytes, 1);
  assert.equal(await reply("GET k"), "v");
  assert.equal((await readKeys(bytes)).length, 1);
});

Deno.test("an unknown type is named even if no key follows", async () => {
  const { test } = await start();
  const bytes = file("REDIS0017", [99, 63]);
  assert.throws(() => load(test, bytes), /Unknown RDB encoding type 99$/);
});

Deno.test("an unknown opcode is named, and no key with it", async () => {
  const { test } = await start();
  for (
    const [bytes, text] of [
      [file("REDIS0017", STRING, [240]), /Unknown RDB opcode 240$/],
      [file("VALKEY081", [242, 42]), /opcode 242 of Valkey \(a command within/],
    ] as const
  ) {
    assert.throws(() => load(test, bytes), { message: text, key: undefined });
    await assert.rejects(readKeys(bytes), text);
  }
});

const CORRUPT: Readonly<Record<string, readonly [number, Bytes, RegExp]>> = {
  "a text that is no JSON": [7, json(3, stringPart("{")), /JSON integrity/],
  "two texts": [7, json(3, stringPart("1"), stringPart("1")), /JSON integrity/],
  "a tree that lacks a node": [7, json(0, node(64, [2, 1])), /JSON integrity/],
  "an unknown template": [32, [4, ...VALUES], /template/],
  "too few values for a template": [30, listpack(5, "a", "b"), /template/],
  "a template without fields": [31, [1, 0], /template/],
  "a field that comes twice": [31, [1, 2, ...KEY, ...KEY, 0, 0], /Duplicate/],
  "a bit beyond a bitmap's end": [
    33,
    bitmap(1, ...ARRAY_CONTAINER, u16(1, 8)),
    /Bitmap/,
  ],
  "bits out of order": [33, bitmap(1, ...ARRAY_CONTAINER, u16(2, 1)), /Bitmap/],
  "a bitmap that is cut off": [33, bitmap(1, ...ARRAY_CONTAINER), /Bitmap/],
  "a member without its expiry": [
    34,
    [...little(T, 8), ...listpack("a")],
    /Set listpack/,
  ],
  "an expiry beyond 48 bits": [
    35,
    [...little(2 ** 48, 8), 1, 1, ...KEY],
    /expiry of a set member/,
  ],
};

Deno.test("corrupt values of the newer types are refused", async () => {
  const { test, reply } = await start();
  for (const [name, [type, bytes, text]] of Object.entries(CORRUPT)) {
    assert.throws(() => load(test, fileOf({ type, bytes })), text, name);
  }
  const twice = file("REDIS0015", TEMPLATE, TEMPLATE);
  assert.throws(() => load(test, twice), /template/);
  assert.equal(await reply("DBSIZE"), ":0");
});

Deno.test("with any byte changed, such a file loads or is refused, and nothing leaks", async () => {
  const { test } = await start();
  const { core: { x } } = test.server;
  const tryLoad = (bytes: Uint8Array) => {
    try {
      load(test, bytes);
    } catch (error) {
      if (!(error instanceof RdbError)) throw error;
    }
    for (let db = 0; db < 16; db++) x.databaseFlush(db);
    while (x.retiredCount() > 0) x.retiredFree(1000);
  };
  const run = () => {
    for (const value of Object.values(READ)) {
      const bytes = fileOf(value);
      for (let at = 9; at < Math.min(bytes.length - 9, 130); at++) {
        for (const mask of [1, 0x80]) tryLoad(bytes.with(at, bytes[at] ^ mask));
      }
    }
    return x.memoryUsed();
  };
  // Buffers that are kept have their size after the first round.
  assert.equal(run(), run());
});
