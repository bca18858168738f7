/** BLESS, as the documentation and the tests of Redis 8.12 have it. */

import assert from "node:assert/strict";
import { checkFacts } from "./reply_facts.ts";
import { TestServer } from "./server_harness.ts";

const BLESSED = "*1 NO-EVICT";

checkFacts(
  "BLESS replies whether it has changed anything",
  [
    ["SET session:42 value", "+OK"],
    ["BLESS GET session:42", "*0"],
    ["BLESS SET session:42 NO-EVICT", ":1"],
    ["BLESS SET session:42 no-evict", ":0"],
    ["BLESS GET session:42", BLESSED],
    ["BLESS SCAN 0 NO-EVICT", "*2 0 *1 session:42"],
    ["BLESS CLEAR session:42 NO-EVICT", ":1"],
    ["BLESS CLEAR session:42 NO-EVICT", ":0"],
    ["BLESS GET session:42", "*0"],
    ["BLESS SCAN 0 NO-EVICT COUNT 10", "*2 0 *0"],
    ["BLESS SET missing-key NO-EVICT", "-ERR no such key"],
    ["BLESS CLEAR missing-key NO-EVICT", "-ERR no such key"],
    ["BLESS GET missing-key", "-ERR no such key"],
    ["BLESS SET session:42 NONE", "-ERR syntax error"],
    ["BLESS CLEAR session:42 x", "-ERR syntax error"],
    ["BLESS SCAN 0 x", "-ERR syntax error"],
    ["BLESS SCAN 0 NO-EVICT COUNT", "-ERR syntax error"],
    ["BLESS SCAN 0 NO-EVICT COUNT 0", "-ERR syntax error"],
    ["BLESS SCAN 0 NO-EVICT MATCH x", "-ERR syntax error"],
    ["BLESS SCAN x NO-EVICT", "-ERR invalid cursor"],
    [
      "BLESS SET session:42",
      "-ERR wrong number of arguments for 'bless|set' command",
    ],
    [
      "BLESS SCAN 0",
      "-ERR wrong number of arguments for 'bless|scan' command",
    ],
  ],
  [],
);

/** Commands on keys `a`, which is blessed, and `b`, which is not; those blessed then. */
const FATES: Readonly<Record<string, readonly string[]>> = {
  "SET a other": ["a"],
  "SET a 5 EX 100": ["a"],
  "EXPIRE a 100": ["a"],
  "APPEND a x": ["a"],
  "MSET a 1 c 2": ["a"],
  "SUNIONSTORE a s": ["a"],
  "SORT l ALPHA STORE a": ["a"],
  "BITOP NOT a b": ["a"],
  "ZUNIONSTORE a 1 z": ["a"],
  "GEOSEARCHSTORE a g FROMLONLAT 1 1 BYRADIUS 9 KM": ["a"],
  "RENAME b a": [],
  "RENAME a b": ["b"],
  "RENAME a c": ["c"],
  "COPY a c": ["a", "c"],
  "COPY a b REPLACE": ["a", "b"],
  "COPY b a REPLACE": [],
  "DEL a": [],
  "UNLINK a": [],
  "GETDEL a": [],
  "EXPIRE a -1": [],
  "SUNIONSTORE a none": [],
  "FLUSHDB": [],
  "FLUSHALL ASYNC": [],
  "SWAPDB 0 1": [],
  "MOVE a 1": [],
};

/** Names of the blessed keys of a database. */
async function blessedIn(
  client: ReturnType<TestServer["connect"]>,
  db: number,
): Promise<string[]> {
  const reply = await client.send(`SELECT ${db}`, "BLESS SCAN 0 NO-EVICT");
  return reply.split("\r\n").slice(6, -1).filter((_, i) => i % 2 === 0).sort();
}

async function start(settings: Readonly<Record<string, string>> = {}) {
  const server = await TestServer.start(settings);
  const client = server.connect();
  await client.send(
    ...["SET a 1", "SET b 1", "SADD s x", "RPUSH l 2 1", "ZADD z 1 x"],
    ...["GEOADD g 1 1 x", "BLESS SET a NO-EVICT"],
  );
  return { server, client };
}

Deno.test("a key stays blessed until it is removed, whatever it holds", async () => {
  for (const [command, expected] of Object.entries(FATES)) {
    const { client } = await start();
    const reply = await client.send(command);
    assert(!reply.startsWith("-"), `${command}: ${reply}`);
    assert.deepEqual(await blessedIn(client, 0), expected, command);
    const elsewhere = /^(SWAPDB|MOVE)/.test(command) ? ["a"] : [];
    assert.deepEqual(await blessedIn(client, 1), elsewhere, command);
    // Who is made again is a key like any other.
    await client.send("SELECT 0", "DEL a b c", "SET a 1");
    assert.deepEqual(await blessedIn(client, 0), [], command);
  }
});

Deno.test("DUMP does not carry a blessing, and RESTORE keeps that of the key it replaces", async () => {
  const { client } = await start();
  const restore = (from: string, to: string) =>
    client.sendRaw(
      `EVAL "return redis.call('restore','${to}',0,redis.call('dump','${from}'),'replace')" 0\r\n`,
    );
  assert.equal(await restore("a", "b"), "+OK\r\n");
  assert.deepEqual(await blessedIn(client, 0), ["a"]);
  assert.equal(await restore("b", "a"), "+OK\r\n");
  assert.deepEqual(await blessedIn(client, 0), ["a"]);
});

Deno.test("what a script did to blessed keys is taken back with it", async () => {
  for (const command of Object.keys(FATES)) {
    if (/FLUSHALL|SWAPDB/.test(command)) continue;
    const { client } = await start();
    const words = command.split(" ").map((word) => `'${word}'`).join(",");
    const reply = await client.sendRaw(
      `EVAL "redis.call(${words}) redis.call('set','new','1') redis.call('bless','set','new','no-evict') redis.call('nosuch')" 0\r\n`,
    );
    assert.match(reply, /^-ERR Unknown/, `${command}: ${reply}`);
    assert.deepEqual(await blessedIn(client, 0), ["a"], command);
    assert.deepEqual(await blessedIn(client, 1), [], command);
  }
});

Deno.test("BLESS is propagated when it changes something, and heard of", async () => {
  const { server, client } = await start();
  const events: string[] = [];
  server.server.keyspace.addListener({
    event: (_class, event, db, key) => events.push(`${event} ${db} ${key}`),
  });
  server.takeBatches();
  await client.send("BLESS SET a NO-EVICT", "BLESS SET b no-evict");
  await client.send("BLESS CLEAR a NO-EVICT", "BLESS CLEAR a NO-EVICT");
  assert.deepEqual(server.takeBatches().flatMap(({ effects }) => effects), [
    "0 BLESS SET b no-evict",
    "0 BLESS CLEAR a NO-EVICT",
  ]);
  assert.deepEqual(events, ["bless 0 b", "unbless 0 a"]);
  const info = await client.send("INFO stats");
  assert.match(info, /\r\nblessed_keys:1\r\n/);
});

Deno.test("BLESS SCAN goes through many keys in steps", async () => {
  const { client } = await start();
  const keys = Array.from({ length: 5000 }, (_, i) => `key:${i}`);
  await client.send(...keys.map((key) => `SET ${key} v`));
  await client.send(...keys.map((key) => `BLESS SET ${key} NO-EVICT`));
  const seen = new Set<string>();
  let cursor = "0";
  let steps = 0;
  do {
    const reply = await client.send(`BLESS SCAN ${cursor} NO-EVICT COUNT 100`);
    const lines = reply.split("\r\n");
    cursor = lines[2];
    for (const line of lines) if (line.startsWith("key:")) seen.add(line);
    steps++;
  } while (cursor !== "0");
  assert.equal(seen.size, 5000);
  assert(steps > 10 && steps < 60, `${steps}`);
});

const POLICIES = [
  ...["allkeys-lru", "allkeys-lfu", "allkeys-random", "allkeys-lrm"],
  ...["volatile-ttl", "volatile-random"],
];

Deno.test("blessed keys are not evicted", async () => {
  const value = "x".repeat(1000);
  for (const policy of POLICIES) {
    const { server, client } = await start({ "maxmemory-policy": policy });
    const keys = Array.from({ length: 300 }, (_, i) => `old:${i}`);
    await client.send(...keys.map((key) => `SET ${key} ${value} EX 100`));
    await client.send(...keys.map((key) => `BLESS SET ${key} NO-EVICT`));
    await server.elapse(1000);
    const used = server.server.core.x.memoryCounted();
    await client.send(`CONFIG SET maxmemory ${used + 100_000}`);
    for (let i = 0; i < 500; i++) {
      const reply = await client.send(`SET new:${i} ${value} EX 200`);
      assert.equal(reply, "+OK\r\n", policy);
    }
    assert(server.server.keyspace.stats.evictedKeys > 300, policy);
    const left = await client.send(`EXISTS ${keys.join(" ")}`);
    assert.equal(left, ":300\r\n", policy);
  }
});

Deno.test("where only blessed keys are left, data may grow by a quarter", async () => {
  for (const policy of ["allkeys-lru", "allkeys-random"]) {
    const { server, client } = await start({ "maxmemory-policy": policy });
    await client.send("FLUSHALL");
    const value = "x".repeat(1000);
    const keys = Array.from({ length: 2000 }, (_, i) => `key:${i}`);
    await client.send(...keys.map((key) => `SET ${key} ${value}`));
    await client.send(...keys.map((key) => `BLESS SET ${key} NO-EVICT`));
    const used = server.server.core.x.memoryCounted();
    await client.send(`CONFIG SET maxmemory ${Math.floor(used / 1.15)}`);
    assert.equal(await client.send("SET more x"), "+OK\r\n");
    await client.send(`CONFIG SET maxmemory ${Math.floor(used / 1.4)}`);
    assert.match(await client.send("SET more x"), /^-OOM /);
    assert.match(
      await client.send("BLESS SET more NO-EVICT"),
      /^-(OOM|ERR no)/,
    );
    assert.equal(await client.send("BLESS CLEAR key:1 NO-EVICT"), ":1\r\n");
  }
});

Deno.test("BLESS HELP, which errors point to, tells of every subcommand", async () => {
  const client = (await TestServer.start()).connect();
  assert.match(await client.send("BLESS nosuch"), /Try BLESS HELP/);
  const help = await client.send("BLESS HELP");
  for (const name of ["CLEAR", "GET", "HELP", "SCAN", "SET"]) {
    assert(help.includes(`\r\n+${name}`), `${name} is in ${help}`);
  }
});
