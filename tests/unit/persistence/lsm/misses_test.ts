/** Fetches that miss the page cache, where the file system reports that. */

import { strict as assert } from "node:assert";
import { visitFirstArguments } from "../../../../src/persistence/node/pipeline_keys.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { BULK, ColdServer, KEYS } from "./_cold_server.ts";

Deno.test("a command that misses the page cache waits alone, and is counted once", async () => {
  const cold = await ColdServer.start();
  await cold.expectToWait(
    ["MGET key:0 key:1 key:2"],
    `*3\r\n${BULK.repeat(3)}`,
  );
  assert.equal(cold.waits, 1);
  const info = await cold.test.connect().send("INFO stats commandstats");
  assert.match(info, /keyspace_hits:4\r/);
  assert.match(info, /cmdstat_mget:calls=1,.*failed_calls=0/);
});

Deno.test("a write that misses the page cache is applied once", async () => {
  const cold = await ColdServer.start();
  await cold.expectToWait(
    ["APPEND key:1 x", "STRLEN key:1"],
    ":5001\r\n:5001\r\n",
  );
});

Deno.test("a key that a command does not declare is read without blocking", async () => {
  const cold = await ColdServer.start();
  cold.files.isCached = () => true;
  await cold.test.connect().send("RPUSH list 0 1 2");
  cold.files.isCached = () => false;
  await cold.expectToWait(["SORT list GET key:*"], `*3\r\n${BULK.repeat(3)}`);
});

Deno.test("the keys of a pipeline are read together", async () => {
  const cold = await ColdServer.start();
  const commands = Array.from({ length: KEYS }, (_, i) => `GET key:${i}`);
  await cold.expectToWait(commands, BULK.repeat(KEYS));
  assert.equal(cold.waits, 1);
});

for (
  const [fill, change, reply] of [
    ["HSET big @ 1", "HSET big @ 2", 0],
    ["HSET big @ 1", "HDEL big @", 100],
    ["SADD big @", "SREM big @", 100],
    ["ZADD big # @", "ZADD big CH #.5 @", 100],
    ["ZADD big # @", "ZREM big @", 100],
  ] as const
) {
  Deno.test(`${change} with many elements makes no blocking read`, async () => {
    const withElements = (command: string, count: number, step: number) => {
      const [, start, element] = /^([^#@]*)(.*)$/.exec(command)!;
      return start +
        Array.from(
          { length: count },
          (_, i) =>
            element.replace("#", `${i * step}`)
              .replace("@", `${i * step}`.padEnd(40, "m")),
        ).join(" ");
    };
    const cold = await ColdServer.start({}, true, withElements(fill, 1200, 1));
    await cold.expectToWait([withElements(change, 100, 12)], `:${reply}\r\n`);
    assert.equal(cold.blockingReads, 0);
    assert.ok(cold.waits < 16, "the pages of all elements are read together");
  });
}

Deno.test("elements are probed although the first of them needs no device", async () => {
  const member = (i: number) => `${i} ${`${i}`.padEnd(40, "m")}`;
  const members = (count: number, step: number) =>
    Array.from({ length: count }, (_, i) => member(i * step)).join(" ");
  const cold = await ColdServer.start({}, true, `ZADD big ${members(1200, 1)}`);
  const client = cold.test.connect();
  cold.files.isCached = () => true;
  assert.equal(
    await client.send(`ZADD big 0.5 ${"0".padEnd(40, "m")}`),
    ":0\r\n",
  );
  cold.files.isCached = () => false;
  cold.reads = 0;
  await cold.expectToWait([`ZADD big CH ${members(100, 12)}`], ":1\r\n");
  assert.equal(cold.blockingReads, 0);
});

Deno.test("a ZADD that moves one member reads its old and its new place together", async () => {
  const name = (i: number) => `${i}`.padEnd(100, "m");
  const members = Array.from({ length: 1200 }, (_, i) => `${i} ${name(i)}`);
  const cold = await ColdServer.start(
    {},
    true,
    `ZADD big ${members.join(" ")}`,
  );
  const client = cold.test.connect();
  cold.files.isCached = () => true;
  await client.send(`ZSCORE big ${name(100)}`);
  cold.files.isCached = () => false;
  cold.reads = 0;
  await cold.expectToWait([`ZADD big 1000.5 ${name(100)}`], ":0\r\n");
  assert.equal(cold.blockingReads, 0);
  assert.ok(cold.waits <= 3, `${cold.waits} waits for a tree of three levels`);
  cold.files.isCached = () => true;
  assert.equal(await client.send(`ZRANK big ${name(100)}`), ":1000\r\n");
});

for (const hasDirectReads of [true, false]) {
  Deno.test(`a key that misses is looked up once and read once, ${hasDirectReads ? "directly" : "on a thread"}`, async () => {
    const cold = await ColdServer.start({ "lsm-block-cache-size": "1mb" });
    cold.files.hasDirectReads = hasDirectReads;
    const { store } = cold.test.server.get(Storage).engine!.keys;
    const { lookups } = store;
    await cold.expectToWait(["GET key:1"], BULK);
    assert.deepEqual(
      [store.lookups - lookups, cold.reads, cold.waits],
      [1, 1, 1],
    );
    const info = await cold.test.connect().send("INFO commandstats stats");
    assert.match(info, /cmdstat_get:calls=1,/);
    assert.match(info, /keyspace_hits:2\r/);
  });
}

Deno.test("clients that miss one block share its read", async () => {
  const cold = await ColdServer.start();
  const first = cold.test.connect();
  assert.equal(await first.send("APPEND key:1 x"), "");
  await cold.expectToWait(["APPEND key:1 y"], ":5002\r\n");
  assert.equal(await first.receive(), ":5001\r\n");
  assert.equal(cold.reads, 1);
});

Deno.test("a result that nobody has taken is not used after its key has changed", async () => {
  const cold = await ColdServer.start();
  const engine = cold.test.server.get(Storage).engine!;
  const [first, second] = [cold.test.connect(), cold.test.connect()];
  await first.send("SET key:1 new");
  await second.send("GET key:1");
  await cold.expectToWait(["GET key:2"], BULK);
  await first.receive();
  await first.send("LSM CHECKPOINT");
  for (let i = 0; i < 100; i++) await cold.test.elapse(1);
  engine.evictAll();
  cold.files.isCached = () => true;
  assert.equal(await cold.test.connect().send("GET key:1"), "$3\r\nnew\r\n");
});

Deno.test("a pipeline reads no key that its user may not use", async () => {
  const cold = await ColdServer.start();
  const client = cold.test.connect();
  await client.send("ACL SETUSER one on nopass +@all ~key:1", "AUTH one x");
  const { store } = cold.test.server.get(Storage).engine!.keys;
  const { lookups } = store;
  assert.equal(await client.send("GET key:1", "GET key:2", "GET key:3"), "");
  assert.equal(store.lookups - lookups, 1);
});

for (const mode of ["no", "always"]) {
  Deno.test(`a script that misses waits alone, and takes effect once (lua-compile ${mode})`, async () => {
    const cold = await ColdServer.start({ "lua-compile": mode });
    const listener = cold.test.connect();
    await listener.send("SUBSCRIBE news");
    const script = [
      "redis.call('incr','runs')",
      "redis.call('publish','news','x')",
      "redis.pcall('append','key:1','x')",
      "redis.pcall('getrange','key:2',0,1)",
      "redis.pcall('lcs','key:3','none')",
      "return{redis.call('incr','runs'),redis.call('strlen','key:1')}",
    ].join(";");
    await cold.expectToWait([`EVAL ${script} 0`], "*2\r\n:2\r\n:5001\r\n");
    assert.equal(cold.blockingReads, 0);
    assert.equal((await listener.receive()).match(/message/g)?.length, 1);
    const info = await cold.test.connect().send("INFO commandstats stats");
    assert.match(info, /cmdstat_eval:calls=1,.*failed_calls=0/);
    assert.match(info, /cmdstat_incr:calls=2,/);
    assert.match(info, /cmdstat_lcs:calls=1,.*failed_calls=0/);
    assert.match(info, /total_error_replies:0\r/);
  });
}

for (const mode of ["no", "always"]) {
  Deno.test(`a function that changes its library's variables runs once (lua-compile ${mode})`, async () => {
    const cold = await ColdServer.start({ "lua-compile": mode });
    const library = `#!lua name=l
      local calls, seen = 0, {}
      redis.register_function('count', function()
        calls = calls + 1
        return calls + redis.call('strlen', 'key:1')
      end)
      redis.register_function('append', function()
        seen[#seen + 1] = 1
        return #seen + redis.call('strlen', 'key:2')
      end)`;
    const client = cold.test.connect();
    assert.equal(
      await client.sendRaw(`FUNCTION LOAD ${JSON.stringify(library)}\r\n`),
      "$1\r\nl\r\n",
    );
    assert.equal(await client.send("FCALL count 0"), ":5001\r\n");
    assert.equal(await client.send("FCALL append 0"), ":5001\r\n");
  });
}

const FIELDS = Array.from({ length: 1200 }, (_, i) => `${i}`.padEnd(40, "m"));
const BIG_HASH = `HSET big ${FIELDS.map((field) => `${field} 1`).join(" ")}`;

Deno.test("a script that writes to several cold pages makes no blocking read", async () => {
  const cold = await ColdServer.start({}, true, BIG_HASH);
  const script =
    [1, 2, 3, 4, 5, 6].map((i) => `redis.call('hincrby','big',ARGV[${i}],1);`)
      .join("") + "return(redis.call('hget','big',ARGV[1]))";
  await cold.expectToWait(
    [`EVAL ${script} 0 ${FIELDS.slice(0, 6).join(" ")}`],
    "$1\r\n2\r\n",
  );
  assert.equal(cold.blockingReads, 0);
});

Deno.test("a script that has logged, or cannot be rolled back, is not run again", async () => {
  const cold = await ColdServer.start();
  const client = cold.test.connect();
  const logs =
    "EVAL redis.log(redis.LOG_WARNING,'x');return(redis.call('strlen','key:1')) 0";
  await client.send("CONFIG SET lua-compile no");
  assert.equal(await client.send(logs), ":5000\r\n");
  await client.send("CONFIG SET lua-transactional no");
  assert.equal(
    await client.send("EVAL return(redis.call('strlen','key:2')) 0"),
    ":5000\r\n",
  );
  assert.equal(cold.waits, 0);
});

Deno.test("a transaction waits for its keys and pages before it begins", async () => {
  const cold = await ColdServer.start({}, true, BIG_HASH);
  await cold.expectToWait(
    [
      "MULTI",
      "GET key:2",
      `HINCRBY big ${FIELDS[7]} 1`,
      `HGET big ${FIELDS[900]}`,
      "EXEC",
    ],
    `+OK\r\n${"+QUEUED\r\n".repeat(3)}*3\r\n${BULK}:2\r\n$1\r\n1\r\n`,
  );
  assert.equal(cold.blockingReads, 0);
});

Deno.test("a command with more keys than the store keeps results for waits for all of them", async () => {
  const names = Array.from({ length: 1500 }, (_, i) => `many:${i}`);
  const value = "v".repeat(300);
  const cold = await ColdServer.start(
    {},
    true,
    `MSET ${names.map((name) => `${name} ${value}`).join(" ")}`,
  );
  const cached = new Set();
  cold.files.onBackgroundRead = (offset) => cached.add(offset);
  cold.files.isCached = (_, offset) => cached.has(offset);
  await cold.expectToWait([`EXISTS ${names.join(" ")}`], ":1500\r\n");
  assert.equal(cold.blockingReads, 0);
});

Deno.test("reads consolidate the deltas of a sorted set, and change nothing else", async () => {
  const name = (i) => `${i}`.padEnd(100, "m");
  const members = Array.from({ length: 1200 }, (_, i) => `${i} ${name(i)}`);
  const cold = await ColdServer.start(
    {},
    true,
    `ZADD big ${members.join(" ")}`,
  );
  const moves = [600, 601, 602, 603].map((i) => `ZADD big ${i}.5 ${name(i)}`);
  assert.equal(await cold.send(moves, 16), ":0\r\n".repeat(4));
  const expected = `*2\r\n$100\r\n${name(601)}\r\n$5\r\n601.5\r\n`;
  const fetchesOfRange = async () => {
    await cold.evict();
    const { pages } = cold.engine.keys;
    const { fetches } = pages;
    const dirty = cold.test.server.core.x.dirtyCount();
    cold.test.server.core.x.laneExpectMisses(true);
    assert.equal(
      await cold.send(["ZRANGEBYSCORE big 601 602 WITHSCORES"]),
      expected,
    );
    assert.equal(cold.test.server.core.x.dirtyCount(), dirty);
    return pages.fetches - fetches;
  };
  const withDeltas = await fetchesOfRange();
  assert.equal(await fetchesOfRange(), withDeltas - 8);
  assert.equal(await cold.send([`ZRANK big ${name(603)}`]), ":603\r\n");
});

Deno.test("a key is read once although the block cache keeps nothing", async () => {
  const cold = await ColdServer.start({ "lsm-block-cache-size": "1" });
  await cold.expectToWait(["GET key:1"], BULK);
  assert.deepEqual([cold.waits, cold.blockingReads], [1, 0]);
});

Deno.test("a key whose blocks are in the secondary cache is read without waiting", async () => {
  const cold = await ColdServer.start({
    maxmemory: "8gb",
    "lsm-block-cache-size": "1",
  });
  assert.ok(cold.test.server.get(Storage).engine!.evictAll() > 0);
  assert.equal(await cold.test.connect().send("GET key:0"), BULK);
  assert.equal(cold.reads, 0);
  assert.equal(cold.waits, 0);
  await cold.expectToWait(["GET key:1"], BULK);
  assert.equal(cold.waits, 1);
});

Deno.test("a read that fails in the background is reported to its command", async () => {
  const cold = await ColdServer.start();
  const [table] = [...cold.files.contents.keys()].filter((path) =>
    path.endsWith(".sst")
  );
  cold.files.truncate(table, 0);
  cold.files.readGate = Promise.resolve();
  const client = cold.test.connect();
  let reply = await client.send("GET key:1");
  for (let i = 0; reply === "" && i < 1000; i++) reply = await client.receive();
  assert.match(reply, /^-ERR the key cannot be read from disk/);
});

Deno.test("a file system that refuses reads from the page cache is read with blocking reads", async () => {
  const cold = await ColdServer.start({}, false);
  const client = cold.test.connect();
  for (let i = 1; i < KEYS; i++) {
    assert.equal(await client.send(`GET key:${i}`), BULK);
  }
  assert.equal(cold.waits, 0);
});

Deno.test("the first arguments of a pipeline are taken only from within its bytes", () => {
  const text = "*2\r\n$3\r\nGET\r\n$2\r\nab\r\n*1\r\n$4\r\nPING\r\n" +
    "*3\r\n$3\r\nSET\r\n$1\r\nc\r\n$0\r\n\r\n";
  const keysOf = (query, count = 9) => {
    const keys = [];
    visitFirstArguments(
      new TextEncoder().encode(query),
      count,
      (start, length, isSet) =>
        keys.push((isSet ? "=" : "") + query.slice(start, start + length)),
    );
    return keys;
  };
  assert.deepEqual(keysOf(text), ["ab", "=c"]);
  assert.deepEqual(keysOf(text, 2), ["ab"]);
  for (let end = 0; end < text.length; end++) {
    const keys = keysOf(text.slice(0, end));
    assert.deepEqual(keys, ["ab", "=c"].slice(0, keys.length));
  }
  for (
    const bad of [
      "GET a\r\n",
      "*99999999999\r\n",
      "*2\r\n$-1\r\n",
      `*2\r\n$${"9".repeat(400)}\r\n`,
    ]
  ) {
    assert.deepEqual(keysOf(bad), []);
  }
});
