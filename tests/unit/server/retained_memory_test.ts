/** Memory that clients pile up outside the key space: counted, and bounded. */

import { strict as assert } from "node:assert";
import { type Argument, encodeCommand } from "../../_support/mod.ts";
import { type TestClient, TestServer } from "../commands/server_harness.ts";

const MIB = 1024 * 1024;
const MAXMEMORY = 16 * MIB;
const NAME_BYTES = 16_000;
const OOM = /^-OOM /;

const nameOf = (index: number) => `${index}:`.padEnd(NAME_BYTES, "x");
const namesOf = (count: number, first = 0) =>
  Array.from({ length: count }, (_, index) => nameOf(first + index));

function send(client: TestClient, ...command: Argument[]) {
  client.stream.push(encodeCommand(command));
  return client.receive();
}

async function field(client: TestClient, name: string): Promise<number> {
  const info = await client.send("INFO memory stats");
  return Number(new RegExp(`^${name}:(\\d+)`, "m").exec(info)![1]);
}

async function started(settings = {}) {
  const server = await TestServer.start(settings, undefined, "aikv");
  server.stopRecording();
  Object.assign(server.server.process, {
    residentBytes: () => MAXMEMORY,
    totalSystemMemoryBytes: () => MAXMEMORY,
  });
  const client = server.connect();
  await client.send("HELLO 3");
  return { server, client, other: server.connect() };
}

/** How a client retains names, and a command that releases them. */
const WAYS: Record<string, { keep(names: string[]): string[]; drop: string }> =
  {
    "watched keys": { keep: (names) => ["WATCH", ...names], drop: "UNWATCH" },
    channels: { keep: (names) => ["SUBSCRIBE", ...names], drop: "UNSUBSCRIBE" },
    patterns: { keep: (names) => ["PSUBSCRIBE", ...names], drop: "RESET" },
    "shard channels": {
      keep: (names) => ["SSUBSCRIBE", ...names],
      drop: "SUNSUBSCRIBE",
    },
    prefixes: {
      keep: (names) => [
        ...["CLIENT", "TRACKING", "ON", "BCAST"],
        ...names.flatMap((name) => ["PREFIX", name]),
      ],
      drop: "CLIENT TRACKING OFF",
    },
  };

for (const [what, { keep, drop }] of Object.entries(WAYS)) {
  Deno.test(`${what} count in used_memory until they are released`, async () => {
    const { client, other } = await started();
    const before = await field(other, "used_memory");
    for (const release of [() => client.send(drop), () => client.hangUp()]) {
      for (let first = 0; first < 100; first += 10) {
        await send(client, ...keep(namesOf(10, first)));
      }
      assert(await field(other, "used_memory") > before + 100 * NAME_BYTES);
      await release();
      assert(await field(other, "used_memory") < before + 25 * NAME_BYTES);
    }
  });

  Deno.test(`${what} are refused before they take all of maxmemory`, async () => {
    const { client, other } = await started({
      maxmemory: String(MAXMEMORY),
      "maxmemory-policy": "allkeys-lru",
    });
    await other.send("SET kept 1");
    const many = Array.from({ length: 30_000 }, (_, index) => `k${index}`);
    assert.match(await send(client, ...keep(many)), OOM);
    let count = 0;
    while (!OOM.test(await send(client, ...keep(namesOf(10, count))))) {
      assert((count += 10) * NAME_BYTES < MAXMEMORY / 2);
    }
    assert(count * NAME_BYTES > MAXMEMORY / 8);
    assert.equal(await other.send("GET kept"), "$1\r\n1\r\n");
    assert.equal(await other.send("WATCH kept"), "+OK\r\n");
    assert.doesNotMatch(await client.send(drop), OOM);
    assert.doesNotMatch(await send(client, ...keep(namesOf(100))), OOM);
  });

  Deno.test(`${what} count towards maxmemory-clients`, async () => {
    const { client, other } = await started({ "maxmemory-clients": "1mb" });
    for (let first = 0; first < 75 && !client.isClosed; first += 5) {
      await send(client, ...keep(namesOf(5, first)));
    }
    assert(client.isClosed);
    assert.equal(await field(other, "evicted_clients"), 1);
  });
}

Deno.test("keys that a client blocks on count, and are refused beyond the limit", async () => {
  const { client, other } = await started({ maxmemory: String(MAXMEMORY) });
  const keys = (count: number) =>
    Array.from({ length: count }, (_, i) => `k${i}`);
  assert.match(await send(client, "BLPOP", ...keys(30_000), 0), OOM);
  await send(client, "BLPOP", ...keys(10_000), 0);
  const blocked = await field(other, "used_memory");
  await other.send("RPUSH k7 x");
  assert.match(await client.receive(), /k7/);
  assert(blocked - await field(other, "used_memory") > 3_000_000);
});

Deno.test("a full server lets clients watch, subscribe, block and queue a little, and no more", async () => {
  const { client, other } = await started({ maxmemory: "1" });
  assert.match(await other.send("SET a 1"), OOM);
  assert.equal(await client.send("WATCH a"), "+OK\r\n");
  assert.match(await client.send("SUBSCRIBE a"), /subscribe/);
  assert.equal(await client.send("BLPOP a 0"), "");
  await client.hangUp();
  assert.match(await send(other, "WATCH", ...namesOf(75)), OOM);
  await other.send("MULTI");
  let count = 0;
  while (!OOM.test(await send(other, "DEL", nameOf(count)))) {
    assert(++count < 75);
  }
  assert(count > 40);
  assert.match(await other.send("EXEC"), /^-EXECABORT/);
});

Deno.test("subscriptions of a transaction are refused when EXEC reaches the limit", async () => {
  const { client, other } = await started({ maxmemory: String(MAXMEMORY) });
  await client.send("MULTI");
  for (let round = 0; round < 10; round++) {
    const names = Array.from({ length: 5000 }, (_, i) => `${round}:${i}`);
    assert.equal(await send(client, "SUBSCRIBE", ...names), "+QUEUED\r\n");
  }
  assert.match(await client.send("EXEC"), /-OOM /);
  assert.equal(await field(other, "pubsub_channels"), 25_000);
});

Deno.test("tracked keys count, and the oldest are invalidated when they take too much", async () => {
  const { client, other } = await started({ maxmemory: String(MAXMEMORY) });
  const before = await field(other, "used_memory");
  await client.send("CLIENT TRACKING ON");
  let replies = "";
  for (let index = 0; index < 400; index += 10) {
    replies += await send(client, "MGET", ...namesOf(10, index));
  }
  const tracked = await field(other, "tracking_total_keys");
  replies += await client.receive();
  assert.equal(replies.match(/invalidate/g)!.length, 400 - tracked);
  assert(replies.includes(nameOf(0)) && !replies.includes(nameOf(399)));
  const grown = await field(other, "used_memory") - before;
  assert(grown > tracked * NAME_BYTES && tracked > 100);
  assert(grown < MAXMEMORY / 2);
  await client.hangUp();
  assert(await field(other, "used_memory") < before + MIB);
});

Deno.test("a script that reads too many keys has the client drop its whole cache", async () => {
  const { client, other } = await started({ maxmemory: String(MAXMEMORY) });
  await client.send("CLIENT TRACKING ON");
  const script =
    `for i = 1, 1200 do redis.call('GET', i .. ('x'):rep(${NAME_BYTES})) end`;
  assert.match(await send(client, "EVAL", script, 0), /invalidate\r\n_\r\n/);
  assert(await field(other, "used_memory_peak") < MAXMEMORY);
});

Deno.test("tracked keys count towards maxmemory-clients until they are invalidated", async () => {
  const { client, other } = await started({ "maxmemory-clients": "1mb" });
  await client.send("CLIENT TRACKING ON");
  for (const name of namesOf(75)) {
    await send(client, "GET", name);
    await send(other, "SET", name, 1);
  }
  assert(!client.isClosed);
  for (const name of namesOf(75)) {
    if (!client.isClosed) await send(client, "GET", name);
  }
  assert(client.isClosed);
});

Deno.test("scripts and names of clients are refused beyond a share of maxmemory", async () => {
  const { client } = await started({ maxmemory: String(MAXMEMORY) });
  const script = (index: number) => `return ${index} --${"x".repeat(MIB)}`;
  for (let index = 0; index < 3; index++) {
    assert.match(await send(client, "SCRIPT", "LOAD", script(index)), /^\$40/);
  }
  assert.match(await send(client, "SCRIPT", "LOAD", script(3)), OOM);
  assert.match(await send(client, "EVAL", script(3), 0), OOM);
  assert.equal(await send(client, "EVAL", "return 1", 0), ":1\r\n");
  await client.send("SCRIPT FLUSH");
  assert.equal(await send(client, "EVAL", script(3), 0), ":3\r\n");
  const name = "n".repeat(MAXMEMORY / 2);
  assert.match(await send(client, "CLIENT", "SETNAME", name), OOM);
});
