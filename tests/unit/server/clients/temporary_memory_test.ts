/** Long queries, replies and messages evict no key, and take bounded memory. */

import assert from "node:assert/strict";
import { memoryOverhead } from "../../../../src/admin/commands/memory_overhead.ts";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { Feed } from "../../../../src/effects/mod.ts";
import { WaitQueue } from "../../../../src/framework/wait.ts";
import { BUFFER_ROOM_BYTES } from "../../../../src/keyspace/capacity.ts";
import { STALL_MS } from "../../../../src/server/clients/stalled_clients.ts";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";

const MIB = 2 ** 20;
const VALUE = Array.from({ length: 1024 }, (_, i) => String(i % 7)).join("")
  .repeat(4 * 1024);
const OK = "+OK\r\n";

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

/** A cache with the string `big` and small keys, and 2 MiB to spare. */
async function startCache(policy: string, ...more: string[]) {
  const test = await TestServer.start({ "maxmemory-policy": policy });
  test.stopRecording();
  const admin = test.connect();
  const small = Array.from({ length: 100 }, (_, i) => `SET key:${i} ${i}`);
  for (const commands of [small, [`SET big ${VALUE}`, ...more]]) {
    assert.doesNotMatch(await admin.send(...commands), /^-/m);
  }
  await test.elapse(10_000);
  test.cron();
  const { x } = test.server.core;
  assert.equal(x.memoryTemporary(), 0);
  await admin.send(`CONFIG SET maxmemory ${x.memoryUsed() + 2 * MIB}`);
  const assertUnharmed = async () => {
    assert.equal(
      await admin.send("SET key:0 new", "GET key:1"),
      OK + bulk("1"),
    );
    assert.equal(test.server.keyspace.stats.evictedKeys, 0);
  };
  const assertFreed = async () => {
    await test.elapse(10_000);
    test.cron();
    assert.equal(x.memoryTemporary(), 0);
    assert.equal(x.memoryCheck(), 0);
  };
  return { test, admin, x, assertUnharmed, assertFreed };
}

/** Connects clients that each send a command, and do not read. */
async function sendStuck(
  test: TestServer,
  count: number,
  command: (index: number) => string,
): Promise<TestClient[]> {
  const clients = Array.from({ length: count }, () => test.connect());
  for (const [index, client] of clients.entries()) {
    client.stream.isStuck = true;
    await client.send(command(index));
  }
  return clients;
}

/** Reads until so many bytes have come. The clock stands still, so no overdraft ends. */
async function read(client: TestClient, bytes: number): Promise<string> {
  client.stream.unstick();
  let text = "";
  for (let idle = 0; text.length < bytes && idle < 200; idle++) {
    text += await client.receive();
  }
  return text;
}

/** Lets time pass with a cron that runs every second. */
async function pass(test: TestServer, ms: number, each = () => {}) {
  for (let passed = 0; passed <= ms; passed += 1000) {
    test.cron();
    each();
    await test.elapse(1000);
  }
}

function waitingCount({ server }: TestServer): number {
  return [...server.clients.connections.values()]
    .filter((one) => server.bufferRoom.isWaiting(one)).length;
}

for (
  const [policy, command, ...setUp] of [
    ["allkeys-lru", "GET big"],
    ["noeviction", "GET big"],
    ["allkeys-lru", "MGET key:5 big"],
    ["allkeys-lru", "GETRANGE big 1 -1"],
    ["allkeys-lru", "DUMP big", "CONFIG SET rdbcompression no"],
    ["allkeys-lru", "LRANGE other 0 -1", `RPUSH other a ${VALUE}`],
    ["allkeys-lru", "HGETALL other", `HSET other f ${VALUE}`],
    ["allkeys-lru", "EVAL return(redis.call('GET',KEYS[1])) 1 big"],
  ]
) {
  Deno.test(`slow readers of ${command} share one reply under ${policy}`, async () => {
    const cache = await startCache(policy, ...setUp);
    const { test, admin, x } = cache;
    const expected = await admin.send(command);
    assert(expected.length >= VALUE.length);
    const clients = await sendStuck(test, 20, () => command);
    assert.equal(waitingCount(test), 0);
    assert(x.memoryTemporary() < 4 * VALUE.length, `${x.memoryTemporary()}`);
    await cache.assertUnharmed();
    await admin.send("SETRANGE big 100 changed", "DEL big other");
    await admin.send("CLIENT KILL ID 2", "CLIENT KILL ID 10");
    for (const client of clients.filter(({ isClosed }) => !isClosed)) {
      assert(await read(client, expected.length) === expected);
    }
    await cache.assertFreed();
  });
}

Deno.test("replies that differ in one byte are not shared", async () => {
  const { test, admin } = await startCache("allkeys-lru");
  const before = await sendStuck(test, 4, () => "GET big");
  await admin.send("SETRANGE big 5000 x");
  const [after] = await sendStuck(test, 1, () => "GET big");
  const changed = `${VALUE.slice(0, 5000)}x${VALUE.slice(5001)}`;
  assert(await read(after, VALUE.length) === bulk(changed));
  assert(await read(before[3], VALUE.length) === bulk(VALUE));
});

for (
  const range of [
    (from: number) => `GETRANGE big ${from} -1`,
    (from: number) =>
      `EVAL return(redis.call('GETRANGE',KEYS[1],ARGV[1],-1)) 1 big ${from}`,
  ]
) {
  Deno.test(`different replies of ${range(0).split(" ")[0]} wait for room`, async () => {
    const cache = await startCache("allkeys-lru");
    const { test, admin, x } = cache;
    const clients = await sendStuck(test, 30, range);
    assert(x.memoryTemporary() < BUFFER_ROOM_BYTES + 4 * VALUE.length);
    assert(waitingCount(test) > 10);
    assert.match(await admin.send("CLIENT LIST"), /wait=memory/);
    await cache.assertUnharmed();
    assert.equal(await admin.send("STRLEN big"), `:${VALUE.length}\r\n`);
    assert.equal(await admin.send("GETRANGE key:12 1 -1"), bulk("2"));
    await clients.pop()!.hangUp();
    for (const [from, client] of clients.entries()) {
      const expected = bulk(VALUE.slice(from));
      assert(await read(client, expected.length) === expected, `${from}`);
    }
    await cache.assertFreed();
  });
}

Deno.test("a reply of many small values waits for room", async () => {
  const keys = Array.from({ length: 400 }, (_, i) => `part:${i}`);
  const cache = await startCache(
    "allkeys-lru",
    ...keys.map((key) => `SET ${key} ${VALUE.slice(0, 10_000)}`),
  );
  await sendStuck(cache.test, 30, (i) => `MGET ${keys.slice(i).join(" ")}`);
  assert(cache.x.memoryTemporary() < BUFFER_ROOM_BYTES + 4 * VALUE.length);
  await cache.assertUnharmed();
});

Deno.test("clients that never read are disconnected when others need their room", async () => {
  const { test, x, assertUnharmed } = await startCache("allkeys-lru");
  const stuck = await sendStuck(test, 20, (from) => `GETRANGE big ${from} -1`);
  const reader = test.connect();
  assert.equal(await reader.send("GETRANGE big 100 -1"), "");
  await pass(test, STALL_MS - 2000);
  assert(!stuck.some(({ isClosed }) => isClosed));
  await pass(test, 3 * STALL_MS, () => {
    assert(x.memoryTemporary() < BUFFER_ROOM_BYTES + 3 * VALUE.length);
  });
  assert.equal(waitingCount(test), 0);
  const closed = stuck.filter(({ isClosed }) => isClosed).length;
  assert(closed > 0 && closed < 12, `${closed}`);
  assert.equal(test.server.stats.evictedClients, closed);
  const expected = bulk(VALUE.slice(100));
  assert(await read(reader, expected.length) === expected);
  // Its own overdraft ends with its reply, so the next ones follow at once.
  const first = await reader.send("GETRANGE big 100 -1", "GETRANGE big 100 -1");
  const rest = await read(reader, 2 * expected.length - first.length);
  assert(first + rest === expected + expected);
  assert.equal(waitingCount(test), 0);
  await assertUnharmed();
});

Deno.test("a pipeline that is never read leaves room for others", async () => {
  const cache = await startCache("allkeys-lru");
  const [stuck, reader] = [cache.test.connect(), cache.test.connect()];
  stuck.stream.isStuck = true;
  await stuck.send(...Array.from({ length: 50 }, () => "GET big"));
  for (let i = 0; i < 30; i++) await stuck.receive();
  assert(cache.x.memoryTemporary() < BUFFER_ROOM_BYTES);
  assert(await reader.send("GET big") === bulk(VALUE));
  await cache.assertUnharmed();
  const bytes = 50 * bulk(VALUE).length;
  assert.equal((await read(stuck, bytes)).length, bytes);
});

for (
  const [shape, query] of Object.entries({
    "one long argument": `*3\r\n${bulk("SET")}${bulk("big")}${bulk(VALUE)}`,
    "many arguments": `*4097\r\n${bulk("MSET")}` +
      (bulk("key:2") + bulk(VALUE.slice(0, 2048))).repeat(2048),
  })
) {
  Deno.test(`unfinished queries of ${shape} wait for room`, async () => {
    const cache = await startCache("allkeys-lru");
    const { test, x } = cache;
    const clients = Array.from({ length: 30 }, () => test.connect());
    for (const client of clients) await client.sendRaw(query.slice(0, -100));
    assert(x.memoryTemporary() < BUFFER_ROOM_BYTES + 4 * VALUE.length);
    assert(waitingCount(test) > 10);
    await cache.assertUnharmed();
    for (const { stream } of clients) stream.push(toBytes(query.slice(-100)));
    for (const client of clients) assert.equal(await read(client, 1), OK);
    await cache.assertUnharmed();
    await cache.assertFreed();
  });
}

Deno.test("a query asks for room again at each long argument", async () => {
  const { test, x } = await startCache("allkeys-lru");
  const clients = Array.from({ length: 11 }, () => test.connect());
  const value = VALUE.slice(0, -1024);
  for (const client of clients) {
    await client.sendRaw(`*7\r\n${["MSET", "a", VALUE].map(bulk).join("")}`);
  }
  for (const client of clients) {
    await client.sendRaw(["b", value].map(bulk).join(""));
  }
  assert.ok(x.memoryTemporary() < BUFFER_ROOM_BYTES + 16 * MIB);
});

Deno.test("the query and the effects of a large write evict nothing", async () => {
  const { test, admin, assertUnharmed } = await startCache("allkeys-lru");

  // As the buffer of a log whose disk is slow.
  const feed = new Feed(test.server.core);
  test.server.effects.subscribe({
    audience: "log",
    append: (batch) => assert(batch.addTo(feed, "log")),
    missed: () => assert.fail("effects were lost"),
  });
  const write = `SET big ${VALUE}`;
  assert.equal(await admin.send(write, write), OK + OK);
  assert(feed.length > 2 * VALUE.length);
  await assertUnharmed();
  assert(memoryOverhead(test.server).uncounted >= feed.length);
});

Deno.test("subscribers share long messages, which stay in order with short ones", async () => {
  const cache = await startCache("allkeys-lru");
  const { test, admin, x } = cache;
  const clients = Array.from({ length: 20 }, () => test.connect());
  for (const client of clients) {
    await client.send("SUBSCRIBE news");
    client.stream.isStuck = true;
  }
  const texts = ["first", VALUE, VALUE.slice(1), "last"];
  for (const text of texts) await admin.send(`PUBLISH news ${text}`);
  assert(x.memoryPeak() < 10 * VALUE.length, `${x.memoryPeak()}`);
  await cache.assertUnharmed();
  await admin.send("CLIENT KILL ID 2");
  const expected = texts.map((text) =>
    `*3\r\n${bulk("message")}${bulk("news")}${bulk(text)}`
  ).join("");
  for (const client of clients.slice(1)) {
    assert(await read(client, expected.length) === expected);
  }
  await cache.assertFreed();
});

Deno.test("shared messages count for each subscriber's output limit", async () => {
  const { test, admin, assertFreed } = await startCache("allkeys-lru");
  const client = test.connect();
  await client.send("SUBSCRIBE news");
  client.stream.isStuck = true;
  for (let sent = 0; sent < 32 * MIB; sent += VALUE.length) {
    assert(!client.isClosed);
    await admin.send(`PUBLISH news ${VALUE}`);
  }
  assert(client.isClosed);
  assert.equal(test.server.stats.outputLimitDisconnections, 1);
  await assertFreed();
});

Deno.test("maxmemory-clients disconnects slow readers instead of making them wait", async () => {
  const cache = await startCache("allkeys-lru");
  await cache.admin.send("CONFIG SET maxmemory-clients 80mb");
  await sendStuck(cache.test, 30, (from) => `GETRANGE big ${from} -1`);
  assert.equal(waitingCount(cache.test), 0);
  assert(cache.test.server.stats.evictedClients >= 10);
  await cache.assertUnharmed();
});

Deno.test("temporary memory that the machine has no room for counts as used", async () => {
  const { test, admin, x } = await startCache("noeviction");
  test.server.keyspace.capacity.systemBytes = x.memoryUsed() + 136 * MIB;
  test.server.limitLane(0);
  await sendStuck(test, 1, () => "GETRANGE big 1 -1");
  assert.equal(await admin.send("SET key:0 new"), OK);
  await sendStuck(test, 2, (from) => `GETRANGE big ${from + 2} -1`);
  assert.match(await admin.send("SET key:0 new"), /^-OOM/);
});

Deno.test("long commands in a transaction evict nothing", async () => {
  const cache = await startCache("allkeys-lru");
  const write = `SET big ${VALUE}`;
  // Together the rounds exceed the room, so each must give its part back.
  for (let round = 0; round < 2 * BUFFER_ROOM_BYTES / VALUE.length; round++) {
    const end = ["EXEC", "DISCARD", "RESET", ""][round % 4];
    const client = cache.test.connect();
    const queued = await client.send("MULTI", write);
    assert.equal(queued, OK + "+QUEUED\r\n");
    await cache.assertUnharmed();
    if (end === "") await client.hangUp();
    else assert.doesNotMatch(await client.send(end), /^-/m);
    await cache.assertUnharmed();
    await cache.assertFreed();
  }
});

Deno.test("queued commands beyond the room for buffers count as data", async () => {
  const { test, x } = await startCache("noeviction");
  const write = `SET big ${VALUE}`;
  let queued = 0;
  for (let count = 0; count < 30; count++) {
    const reply = await test.connect().send("MULTI", write);
    if (reply.endsWith("+QUEUED\r\n")) queued++;
    else assert.match(reply, /-OOM/);
  }
  assert.equal(queued, BUFFER_ROOM_BYTES / VALUE.length);
  assert(x.memoryTemporary() <= BUFFER_ROOM_BYTES + VALUE.length);
});

Deno.test("a write stall lets no further queries exceed the room", async () => {
  const { test } = await startCache("allkeys-lru");
  const { bufferRoom, clients } = test.server;
  const query = `*3\r\n${bulk("SET")}${bulk("big")}${bulk(VALUE)}`;
  for (let count = 0; count < 20; count++) {
    await test.connect().sendRaw(query.slice(0, -100));
  }
  const waiting = waitingCount(test);
  assert(waiting > 0);
  const stalled = new WaitQueue("memory");
  const debtor = [...clients.connections.values()]
    .find((one) => bufferRoom.isDebtor(one))!.client;
  stalled.add(debtor);
  await pass(test, STALL_MS - 2000);
  assert.equal(waitingCount(test), waiting);
  // The others that have stopped sending make room, but it waits for the server.
  await pass(test, 4 * STALL_MS);
  assert.equal(waitingCount(test), 0);
  assert(!debtor.isClosed);
});

Deno.test("slow readers that make progress stay connected", async () => {
  const { test } = await startCache("allkeys-lru");
  const readers = await sendStuck(
    test,
    16,
    (from) => `GETRANGE big ${from} -1`,
  );
  await pass(test, 3 * STALL_MS, () => {
    for (const { stream } of readers) {
      stream.unstick();
      stream.isStuck = true;
    }
  });
  assert(waitingCount(test) > 0);
  assert.equal(test.server.stats.evictedClients, 0);
});

Deno.test("one stalled reader of a value beyond the budget stays connected", async () => {
  const { test } = await startCache("allkeys-lru");
  const [reader] = await sendStuck(test, 1, () => `MGET${" big".repeat(14)}`);
  assert(test.server.bufferRoom.isShort);
  await pass(test, 2 * STALL_MS);
  assert(!reader.isClosed);
});

Deno.test("replies that the keys of a command do not predict wait for room", async () => {
  const { test, x } = await startCache("allkeys-lru");
  const script = "return(redis.call('GETRANGE','big',ARGV[1],-1))";
  await sendStuck(test, 40, (from) => `EVAL ${script} 0 ${from}`);
  assert(x.memoryTemporary() < 2 * BUFFER_ROOM_BYTES + 4 * VALUE.length);
});

Deno.test("pipelines that are not read hold little each while the room is short", async () => {
  const { test, x } = await startCache(
    "allkeys-lru",
    `SET s ${"v".repeat(1000)}`,
  );
  await sendStuck(test, 13, (from) => `GETRANGE big ${from} -1`);
  const before = x.memoryUsed();
  const clients = Array.from({ length: 10 }, () => test.connect());
  for (const client of clients) {
    client.stream.isStuck = true;
    await client.sendRaw(`*2\r\n${bulk("GET")}${bulk("s")}`.repeat(20_000));
  }
  assert(x.memoryUsed() - before < clients.length * 200_000);
});

for (
  const [command, write] of [
    ["SUBSCRIBE news", "PUBLISH news"],
    ["MONITOR", "EXISTS"],
  ]
) {
  Deno.test(`the unread messages of ${command} are bounded together`, async () => {
    const { test, admin, x } = await startCache("allkeys-lru");
    const clients = await sendStuck(test, 10, () => command);
    const live = test.connect();
    await live.send(command);
    for (let count = 0; count < 200; count++) {
      await admin.send(`${write} ${VALUE.slice(0, 50_000)}`);
      assert((await live.receive()).length > 50_000);
    }
    const open = clients.filter(({ isClosed }) => !isClosed).length;
    assert(open >= 4 && open <= 5, `${open}`);
    assert(x.memoryTemporary() < 2 * BUFFER_ROOM_BYTES);
  });
}
