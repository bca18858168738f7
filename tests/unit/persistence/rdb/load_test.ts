/** An RDB is the same data however its bytes come. */

import { strict as assert } from "node:assert";
import {
  RdbError,
  type ReplicationPosition,
} from "../../../../src/persistence/mod.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";
import { loadOf } from "./_load.ts";
import { HeldSink } from "./_sinks.ts";
import { PieceSource } from "./_sources.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const SETTINGS = {
  "enable-debug-command": "yes",
  "hash-max-listpack-entries": "4",
  "zset-max-listpack-entries": "4",
  "set-max-listpack-entries": "4",
  "list-max-listpack-size": "3",
};
const POSITION: ReplicationPosition = {
  id: "0123456789".repeat(4),
  offset: 2 ** 45,
  db: 2,
};

function many(count: number, one: (n: number) => string): string {
  return Array.from({ length: count }, (_, n) => one(n)).join(" ");
}

/** Keys of all types and encodings. */
const WRITES = [
  "SET s value",
  `SET long ${"compressible".repeat(300)}`,
  "SET n 12345 PX 900000",
  "RPUSH l1 a b",
  `RPUSH l2 ${many(50, (n) => `element:${n}`)}`,
  `RPUSH l3 ${"x".repeat(10_000)} b`,
  "SADD i 1 2 3",
  `SADD s1 ${many(50, (n) => `m:${n}`)}`,
  "SADD s2 a b",
  "ZADD z1 1 a 2 b",
  `ZADD z2 ${many(50, (n) => `${n}.5 m:${n}`)}`,
  "HSET h1 f v g w",
  `HSET h2 ${many(50, (n) => `f:${n} ${n}`)}`,
  "HSET h3 f v g w",
  "HPEXPIRE h3 900000 FIELDS 1 f",
  `HSET h4 ${many(50, (n) => `f:${n} v`)}`,
  "HPEXPIRE h4 900000 FIELDS 2 f:3 f:4",
  'JSON.SET j $ {"a":[1,2,{"b":null}]}',
  ...Array.from({ length: 150 }, (_, n) => `XADD x ${n + 1}-1 f ${n}`),
  "XGROUP CREATE x g 0",
  "XGROUP CREATE x h 5",
  "XREADGROUP GROUP g c1 COUNT 20 STREAMS x >",
  "XREADGROUP GROUP g c2 COUNT 5 STREAMS x >",
  "XREADGROUP GROUP h c2 COUNT 5 STREAMS x >",
  "XADD y IDMP producer 1 * f v",
  "XADD y IDMP 12345 x * f v",
  "XADD y IDMP 12345 x * f v",
  "XCFGSET y IDMP-DURATION 9",
  "XGROUP CREATE y g 0",
  "XREADGROUP GROUP g c COUNT 1 STREAMS y >",
  "XNACK x g FAIL IDS 2 3-1 1-1",
  "SELECT 3",
  "SET s other",
];

async function started(): Promise<{ test: TestServer; client: TestClient }> {
  const test = await TestServer.start(SETTINGS);
  test.stopRecording();
  return { test, client: test.connect() };
}

async function digestOf(client: TestClient): Promise<string> {
  return await client.send("DEBUG DIGEST");
}

/** An RDB with everything in it, and the digest of the data. */
async function sample(): Promise<{ bytes: Uint8Array; digest: string }> {
  const { test, client } = await started();
  for (const write of WRITES) {
    assert(!(await client.send(write)).startsWith("-"), write);
  }
  const sink = new HeldSink();
  test.server.get(Storage).position = () => POSITION;
  await test.server.get(Storage).snapshots.startStream(sink, {
    form: "aikv",
    content: "all",
  }).done;
  return { bytes: sink.bytes, digest: await digestOf(client) };
}

Deno.test("an RDB loads from pieces of any size, and what follows it is kept", async () => {
  const { bytes, digest } = await sample();
  const random = new SeededRandom(testSeed());
  const tail = Uint8Array.from({ length: 60 }, (_, n) => n);
  const all = new Uint8Array([...bytes, ...tail]);
  const sizes = [() => 1, () => 7, () => 1e9, () => random.integer(1, 3000)];
  for (const size of sizes) {
    const { test, client } = await started();
    const source = new PieceSource(all, size, false);
    const load = loadOf(test, source);
    let waits = 0;
    while (load.step(() => random.chance(0.5))) if (load.isWaiting) waits++;
    assert(waits > 0 || size() > 1e6);
    assert.deepEqual(load.position, POSITION);
    assert.equal(load.loadedBytes, bytes.length);
    const { rest } = load;
    assert.deepEqual(rest, tail.subarray(0, rest.length));
    const more = new Uint8Array(100);
    const unread = [...rest];
    for (let looks = 0; looks < 300; looks++) {
      unread.push(...more.subarray(0, source.read(more) ?? 0));
    }
    assert.deepEqual(unread, [...tail]);
    load.close();
    assert.equal(source.isClosed, true);
    assert.equal(await digestOf(client), digest);
  }
});

Deno.test("a value that trickles in is read once", async () => {
  const { test, client } = await started();
  await client.send(
    `HSET h ${many(20_000, (n) => `field:${n} value:${n}`)}`,
    `ZADD z ${many(20_000, (n) => `${n} m:${n}`)}`,
  );
  const sink = new HeldSink();
  const options = { form: "aikv", content: "all" } as const;
  await test.server.get(Storage).snapshots.startStream(sink, options).done;
  const other = await started();
  const { core } = other.test.server;
  const { x } = core;
  let steps = 0;
  const loadStep = (
    ptr: number,
    length: number,
    limit: number,
    segments: number,
  ) => {
    steps++;
    return x.loadStep(ptr, length, limit, segments);
  };
  Object.assign(core, { x: Object.assign(Object.create(x), { loadStep }) });
  const load = loadOf(other.test, new PieceSource(sink.bytes, () => 100));
  while (load.step(() => false));
  load.close();
  assert.equal(load.loadedKeys, 2);
  assert(steps < 40, `${steps} times`);
});

Deno.test("an RDB that is cut off or damaged is an error, and leaves no memory behind", async () => {
  const { bytes } = await sample();
  const random = new SeededRandom(testSeed());
  const { test, client } = await started();
  const { core, keyspace } = test.server;
  const emptyBytes: number[] = [];
  for (let round = 0; round < 150; round++) {
    const damaged = bytes.slice(
      0,
      random.chance(0.5) ? random.integer(0, bytes.length - 1) : bytes.length,
    );
    if (damaged.length === bytes.length) {
      damaged[random.integer(0, bytes.length - 1)] ^= 1 <<
        random.integer(0, 7);
    }
    const size = random.pick([1, 100, 1e6]);
    const load = loadOf(test, new PieceSource(damaged, () => size));
    assert.throws(() => {
      while (load.step(() => false));
    }, RdbError);
    load.close();
    for (let db = 0; db < keyspace.databases; db++) keyspace.flush(db);
    keyspace.freeAllRetired(0);
    await client.send("PING");
    emptyBytes.push(core.x.memoryUsed());
  }
  // Buffers have their size after some rounds.
  const late = emptyBytes.slice(100);
  assert(
    Math.max(...late) - Math.min(...late) < 200_000,
    `${Math.min(...late)} to ${Math.max(...late)}`,
  );
});
