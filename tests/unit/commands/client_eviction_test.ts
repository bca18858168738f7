import assert from "node:assert/strict";
import { TestServer } from "./server_harness.ts";

const LIMIT = String(1024 * 1024);

/** The start of a command whose argument is long and does not arrive whole. */
function beginning(bytes: number): string {
  return `*2\r\n$4\r\nECHO\r\n$${bytes}\r\n${"x".repeat(bytes / 2)}`;
}

Deno.test("the client that needs most is closed when all together need too much", async () => {
  const server = await TestServer.start({ "maxmemory-clients": LIMIT });
  const [small, large, last] = [1, 2, 3].map(() => server.connect());
  await small.sendRaw(beginning(100_000));
  await large.sendRaw(beginning(600_000));
  assert.deepEqual([small.isClosed, large.isClosed], [false, false]);
  await last.sendRaw(beginning(500_000));
  assert.deepEqual(
    [small.isClosed, large.isClosed, last.isClosed],
    [false, true, false],
  );
  assert.equal(server.server.stats.evictedClients, 1);
  assert.match(
    server.log.find((line) => line.startsWith("Evicting"))!,
    /^Evicting client: id=2 addr=/,
  );
});

Deno.test("a NO-EVICT client is spared, however much it needs", async () => {
  const server = await TestServer.start({ "maxmemory-clients": LIMIT });
  const [spared, other] = [server.connect(), server.connect()];
  await spared.send("CLIENT NO-EVICT on");
  await spared.sendRaw(beginning(4_000_000));
  assert.equal(spared.isClosed, false);
  await other.send("PING");
  assert.ok(other.isClosed);
  assert.ok(
    server.log.some((line) => line.startsWith("Clients still exceed")),
  );
});

Deno.test("queued commands count", async () => {
  const server = await TestServer.start({ "maxmemory-clients": LIMIT });
  const queueing = server.connect();
  await queueing.send("MULTI");
  for (let i = 0; i < 200 && !queueing.isClosed; i++) {
    await queueing.send(`SET a ${"x".repeat(10_000)}`);
  }
  assert.ok(queueing.isClosed);
});

Deno.test("replies that nobody reads count", async () => {
  const server = await TestServer.start({ "maxmemory-clients": "200000" });
  const deaf = server.connect();
  deaf.stream.isStuck = true;
  await deaf.send(`SET a ${"x".repeat(50_000)}`);
  for (let i = 0; i < 100 && !deaf.isClosed; i++) await deaf.send("GET a");
  assert.ok(deaf.isClosed);
});

Deno.test("the limit may be a share of maxmemory and may be taken away", async () => {
  const server = await TestServer.start({ maxmemory: "100mb" });
  const { clientEviction } = server.server;
  const [admin, client] = [server.connect(), server.connect()];
  assert.equal(clientEviction.isOn, false);
  await admin.send("CONFIG SET maxmemory-clients 1%");
  assert.ok(clientEviction.isOn);
  await client.sendRaw(beginning(4_000_000));
  assert.ok(client.isClosed);
  await admin.send("CONFIG SET maxmemory 0");
  assert.equal(clientEviction.isOn, false);
});

Deno.test("who needs most goes first, among equals whoever was there first, and no more than must", async () => {
  const server = await TestServer.start();
  const admin = server.connect();
  const sizes = [100_000, 600_000, 600_000, 250_000, 600_000];
  const clients = sizes.map(() => server.connect());
  for (const [at, size] of sizes.entries()) {
    await clients[at].sendRaw(beginning(size));
  }
  const closed = () => clients.map(({ isClosed }) => isClosed);
  await admin.send("CLIENT NO-EVICT on");
  const needs = [...server.server.clients.connections.values()].map((
    connection,
  ) => connection.memoryBytes());
  const total = needs.reduce((sum, bytes) => sum + bytes);
  const limit = (bytes: number) =>
    admin.send(`CONFIG SET maxmemory-clients ${Math.floor(bytes)}`);
  await limit(total - needs[2] / 2);
  assert.deepEqual(closed(), [false, true, false, false, false]);
  await limit(total - needs[2] * 2.5);
  assert.deepEqual(closed(), [false, true, true, false, true]);
  await limit(needs[0] + needs[1] + needs[4] / 2);
  assert.deepEqual(closed(), [false, true, true, true, true]);
  assert.equal(server.server.stats.evictedClients, 4);
});

Deno.test("a client that may be evicted again is, and one that may not any more is spared", async () => {
  const server = await TestServer.start({ "maxmemory-clients": LIMIT });
  const client = server.connect();
  await client.send("CLIENT NO-EVICT on");
  await client.send("MULTI");
  for (let i = 0; i < 30; i++) {
    await client.send(`SET a ${"x".repeat(100_000)}`);
  }
  server.cron();
  assert.equal(client.isClosed, false);
  await client.send("DISCARD");
  await client.send("CLIENT NO-EVICT off");
  server.cron();
  assert.equal(client.isClosed, false);
  await client.sendRaw(beginning(4_000_000));
  assert.ok(client.isClosed);
});

Deno.test("invalidations for a client that does not read count as its own", async () => {
  const server = await TestServer.start({ "maxmemory-clients": LIMIT });
  const [tracking, told] = [server.connect(), server.connect()];
  await told.send("SUBSCRIBE __redis__:invalidate");
  told.stream.isStuck = true;
  await tracking.send("CLIENT TRACKING on REDIRECT 2 BCAST");
  const key = "k".repeat(200_000);
  for (let i = 0; i < 20 && !told.isClosed; i++) {
    await tracking.send(`INCR ${key}`);
  }
  assert.deepEqual([tracking.isClosed, told.isClosed], [false, true]);
});

Deno.test("clients are evicted rather than keys for what clients do not read", async () => {
  const server = await TestServer.start({
    "maxmemory": "11mb",
    "maxmemory-policy": "allkeys-lru",
    "maxmemory-clients": "3mb",
  });
  const admin = server.connect();
  for (let i = 0; i < 50; i++) await admin.send(`SETRANGE ${i} 100000 x`);
  const deaf = Array.from({ length: 20 }, () => server.connect());
  for (const client of deaf) client.stream.isStuck = true;
  for (let round = 0; round < 10; round++) {
    for (const client of deaf) {
      if (!client.isClosed) await client.send("MGET 1");
    }
  }
  assert.ok(server.server.stats.evictedClients > 0);
  assert.equal(await admin.send("DBSIZE"), ":50\r\n");
});
