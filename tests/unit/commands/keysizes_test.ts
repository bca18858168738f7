/** The section Keysizes of INFO: facts are those of Redis 8.8. */

import assert from "node:assert/strict";
import { KeySizes } from "../../../src/monitoring/stats/key_sizes.ts";
import { type TestClient, TestServer } from "./server_harness.ts";

async function sizes(client: TestClient): Promise<string[]> {
  const text = await client.send("INFO keysizes");
  return text.split("\r\n").slice(2).filter((line) => line !== "");
}

async function start() {
  const test = await TestServer.start();
  return { test, client: test.connect() };
}

Deno.test("strings are counted by their length, collections by their elements", async () => {
  const { client } = await start();
  for (const length of [1, 2, 3, 4, 5, 7, 8, 9]) {
    await client.send(`SET s${length} ${"x".repeat(length)}`);
  }
  await client.send("SET s0 ");
  assert.deepEqual(await sizes(client), [
    "db0_distrib_strings_sizes:0=1,1=1,2=2,4=3,8=2",
  ]);
  await client.send("SET n 12345", `SET e ${"x".repeat(50)}`);
  assert.deepEqual(await sizes(client), [
    "db0_distrib_strings_sizes:0=1,1=1,2=2,4=4,8=2,32=1",
  ]);
  await client.send("FLUSHALL");
  await client.send("RPUSH l 1 2 3", "SADD s 1", "HSET h 0 1 2 3 4 5 6 7");
  await client.send("ZADD z 1 a", "XADD st * a 1", "SETBIT b 100 1");
  await client.send("SELECT 1", "SET k 1", "LPUSH ll 1");
  assert.deepEqual(await sizes(client), [
    "db0_distrib_strings_sizes:8=1",
    "db0_distrib_lists_items:2=1",
    "db0_distrib_sets_items:1=1",
    "db0_distrib_zsets_items:1=1",
    "db0_distrib_hashes_items:4=1",
    "db1_distrib_strings_sizes:1=1",
    "db1_distrib_lists_items:1=1",
  ]);
  await client.send("SWAPDB 0 1", "FLUSHDB");
  assert.deepEqual(await sizes(client), [
    "db0_distrib_strings_sizes:1=1",
    "db0_distrib_lists_items:1=1",
  ]);
});

Deno.test("large sizes have a letter", async () => {
  const { client } = await start();
  await client.send("SETRANGE a 1022 x", "SETRANGE b 1023 x");
  await client.send("SETRANGE c 1499 x", "SETRANGE d 1048575 x");
  assert.deepEqual(await sizes(client), [
    "db0_distrib_strings_sizes:512=1,1K=2,1M=1",
  ]);
});

/** Commands after which the sizes are others, and what they are then. */
const CHANGES: readonly (readonly [string, string])[] = [
  ["SET k 12345678", "strings_sizes:8=1"],
  ["SET k 1234567", "strings_sizes:4=1"],
  ["SET k abc", "strings_sizes:2=1"],
  ["APPEND k def", "strings_sizes:4=1"],
  ["APPEND k ghi", "strings_sizes:8=1"],
  ["EXPIRE k 100", "strings_sizes:8=1"],
  ["GETSET k 999", "strings_sizes:2=1"],
  ["INCR k", "strings_sizes:4=1"],
  ["RENAME k l", "strings_sizes:4=1"],
  ["GETDEL l", ""],
  ["RPUSH l a b c d", "lists_items:4=1"],
  ["LPOP l", "lists_items:2=1"],
  ["COPY l m", "lists_items:2=2"],
  ["LTRIM m 0 0", "lists_items:1=1,2=1"],
  ["LMOVE m l LEFT LEFT", "lists_items:4=1"],
  ["DEL l", ""],
  ["HSET h a 1 b 2", "hashes_items:2=1"],
  ["HDEL h a", "hashes_items:1=1"],
  ["SET h x", "strings_sizes:1=1"],
  ["MSET h xx i y", "strings_sizes:1=1,2=1"],
  ["UNLINK h i", ""],
  ["SADD s 1 2 3 4 5", "sets_items:4=1"],
  ["SPOP s 2", "sets_items:2=1"],
  ["SUNIONSTORE t s s", "sets_items:2=2"],
  ["MOVE t 3", "sets_items:2=1"],
  ["ZADD z 1 a 2 b", "sets_items:2=1 zsets_items:2=1"],
  ["ZREMRANGEBYRANK z 0 0", "sets_items:2=1 zsets_items:1=1"],
];

async function ofFirst(client: TestClient): Promise<string> {
  return (await sizes(client)).filter((line) => line.startsWith("db0"))
    .map((line) => line.replace("db0_distrib_", "")).join(" ");
}

Deno.test("the counts are those of now", async () => {
  const { client } = await start();
  for (const [command, expected] of CHANGES) {
    await client.send(command);
    assert.equal(await ofFirst(client), expected, command);
  }
});

Deno.test("what a script has done and is taken back does not count", async () => {
  const { client } = await start();
  for (const [command, expected] of CHANGES) {
    const before = await ofFirst(client);
    const words = command.split(" ").map((word) => `'${word}'`).join(",");
    const script = `redis.call(${words})redis.call('APPEND','k','x')` +
      `redis.call('LPUSH','other',1)return(nil)..'x'`;
    assert.match(await client.send(`EVAL ${script} 0`), /^-ERR/);
    assert.equal(await ofFirst(client), before, command);
    await client.send(command);
    assert.equal(await ofFirst(client), expected, command);
  }
});

Deno.test("keys and fields that expire are counted no more", async () => {
  const { test, client } = await start();
  await client.send("SET k xx PX 100", "HSET h a 1 b 2 c 3 d 4");
  await client.send("HPEXPIRE h 100 FIELDS 1 a");
  assert.equal(await ofFirst(client), "strings_sizes:2=1 hashes_items:4=1");
  await test.elapse(101);
  await client.send("GET k", "HGET h a");
  assert.equal(await ofFirst(client), "hashes_items:2=1");
});

/** Sets many keys of three bytes. */
async function fill(client: TestClient, count: number): Promise<void> {
  const script = "for\ti=ARGV[1],ARGV[2]\tdo\tredis.call('SET',i,'abc')\tend";
  for (let first = 1; first <= count; first += 10_000) {
    await client.send(`EVAL ${script} 0 ${first} ${first + 9999}`);
  }
}

for (const isCluster of [false, true]) {
  const where = isCluster ? "the slots of a cluster" : "a database";
  Deno.test(`many keys of ${where} are counted in slices`, async () => {
    const test = await TestServer.start(
      isCluster ? { "cluster-enabled": "yes" } : {},
    );
    const client = test.connect();
    await fill(client, 30_000);
    let nowMs = 0;
    const { core, keyspace } = test.server;
    // Time is up after each look at the clock.
    const clock = { ...test.server.clock, monotonicMs: () => nowMs++ };
    const keySizes = new KeySizes(core, keyspace.databases, clock);
    keySizes.goOn();
    assert.equal(keySizes.ask().age, -1);
    for (let i = 0; i < 50; i++) keySizes.goOn();
    assert.deepEqual(keySizes.ask(), { counts: new Map(), age: -1 });
    for (let i = 0; i < 20_000; i++) keySizes.goOn();
    nowMs += 9000;
    const { counts, age } = keySizes.ask();
    assert.ok(age !== undefined && age >= 9);
    assert.deepEqual([...counts.keys()], [0]);
    assert.equal(counts.get(0)?.[0][2], 30_000);
    assert.equal(
      counts.get(0)?.[0].reduce((sum, count) => sum + count),
      30_000,
    );
  });
}

Deno.test("INFO tells how old the counts of many keys are", async () => {
  const { test, client } = await start();
  await fill(client, 30_000);
  assert.deepEqual(await sizes(client), ["keysizes_age_seconds:-1"]);
  // The clock stands still, so this is the whole walk.
  test.server.keySizes.goOn();
  await test.elapse(3000);
  const counted = "db0_distrib_strings_sizes:2=30000";
  assert.deepEqual(await sizes(client), ["keysizes_age_seconds:3", counted]);
  await client.send("FLUSHALL", "SET k x");
  assert.deepEqual(await sizes(client), ["db0_distrib_strings_sizes:1=1"]);
});
