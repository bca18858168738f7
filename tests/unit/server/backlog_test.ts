import assert from "node:assert/strict";
import {
  BACKLOG_BYTES_MAX,
  CLIENT_BACKLOG_BYTES_MAX,
  SEND_PIECE_BYTES,
} from "../../../src/base/limits.ts";
import { Backlog } from "../../../src/server/clients/backlog.ts";
import { TestServer } from "../commands/server_harness.ts";

function newBacklog() {
  const memory = { hasRoom: true };
  const backlog = new Backlog(() => memory.hasRoom);
  return { backlog, memory };
}

Deno.test("one client may have so many replies waiting, and all together so many", () => {
  const { backlog } = newBacklog();
  const one = {};
  assert.ok(backlog.admits(one, CLIENT_BACKLOG_BYTES_MAX));
  assert.ok(!backlog.admits(one, CLIENT_BACKLOG_BYTES_MAX + 1));
  const others = Array.from(
    { length: BACKLOG_BYTES_MAX / CLIENT_BACKLOG_BYTES_MAX },
    () => ({}),
  );
  for (const other of others) {
    assert.ok(backlog.admits(other, CLIENT_BACKLOG_BYTES_MAX));
  }
  assert.ok(!backlog.admits(one, 1));
  // Whoever asks again is not counted twice.
  assert.ok(backlog.admits(others[0], CLIENT_BACKLOG_BYTES_MAX - 1));
  assert.ok(backlog.admits(one, 1));
  backlog.remove(others[1]);
  assert.ok(backlog.admits({}, CLIENT_BACKLOG_BYTES_MAX));
});

Deno.test("nobody goes on when others need the room", () => {
  const { backlog, memory } = newBacklog();
  assert.ok(backlog.admits({}, 1));
  memory.hasRoom = false;
  assert.ok(!backlog.admits({}, 1));
});

async function startWithLimit(limit: string): Promise<TestServer> {
  const server = await TestServer.start();
  server.server.config.assign(
    "client-output-buffer-limit",
    ["normal", limit, "0", "0"],
  );
  return server;
}

/** As many commands that read a large value, and one that can be seen. */
function unreadCommands(reads: number): string[] {
  return [...Array.from({ length: reads }, () => "GET a"), "INCR done"];
}

Deno.test("what a client sends is executed, although it never reads", async () => {
  const server = await TestServer.start();
  const [client, other] = [server.connect(), server.connect()];
  await client.send(`SET a ${"x".repeat(200_000)}`);
  client.stream.isStuck = true;
  await client.send(...unreadCommands(40));
  for (let i = 0; i < 30; i++) await client.receive();
  assert.equal(await other.send("GET done"), "$1\r\n1\r\n");
  assert.equal(client.isClosed, false);
});

Deno.test("one that never reads is held up before it needs too much", async () => {
  const server = await TestServer.start();
  const [client, other] = [server.connect(), server.connect()];
  await client.send(`SET a ${"x".repeat(4_000_000)}`);
  client.stream.isStuck = true;
  await client.send(...unreadCommands(40));
  for (let i = 0; i < 30; i++) await client.receive();
  assert.equal(await other.send("GET done"), "$-1\r\n");
  assert.equal(client.isClosed, false);
  const { port } = server.server.clients.connections.get(1)!.client;
  assert.ok(port.outputBytes() <= CLIENT_BACKLOG_BYTES_MAX + 4_300_000);
});

Deno.test("a pipeline of long replies below the output limit is answered in full", async () => {
  const server = await startWithLimit("20mb");
  const client = server.connect();
  await client.send(`SET a ${"x".repeat(200_000)}`);
  const replies = [await client.send(...unreadCommands(20))];
  for (let i = 0; i < 30; i++) replies.push(await client.receive());
  const text = replies.join("");
  assert.equal(text.length, 20 * ("$200000\r\n\r\n".length + 200_000) + 4);
  assert.ok(text.endsWith("\r\n:1\r\n"));
});

Deno.test("one that never reads is closed at the output limit", async () => {
  const server = await startWithLimit("2mb");
  const client = server.connect();
  await client.send(`SET a ${"x".repeat(200_000)}`);
  client.stream.isStuck = true;
  await client.send(...unreadCommands(20));
  for (let i = 0; i < 10; i++) await client.receive();
  assert.ok(client.isClosed);
});

Deno.test("closing a client that does not read frees its replies", async () => {
  const server = await TestServer.start({ maxmemory: "100mb" });
  const { x } = server.server.core;
  const [client, other] = [server.connect(), server.connect()];
  await other.send(`SET a ${"x".repeat(1_000_000)}`);
  await server.elapse(10_000);
  server.cron();
  const before = x.memoryUsed();
  client.stream.isStuck = true;
  await client.send("GET a", "GET a");
  assert.ok(x.memoryUsed() > before + 2_000_000);
  await other.send("CLIENT KILL ID 1");
  assert.ok(client.isClosed);
  assert.ok(x.memoryUsed() < before + 100_000);
});

async function readLongReply(maxmemory: string): Promise<void> {
  const server = await TestServer.start({ maxmemory });
  const client = server.connect();
  const value = Array.from(
    { length: 3 * SEND_PIECE_BYTES },
    (_, i) => String.fromCharCode(97 + i * 7919 % 26),
  ).join("");
  await client.send(`SET a ${value}`);
  client.stream.takesAtMost = SEND_PIECE_BYTES - 12_345;
  const replies = [await client.send("GET a", "PING")];
  for (let i = 0; i < 10; i++) replies.push(await client.receive());
  assert.equal(
    replies.join(""),
    `$${value.length}\r\n${value}\r\n+PONG\r\n`,
  );
}

Deno.test("a long reply arrives whole, whatever pieces the socket takes", () =>
  readLongReply("0"));

Deno.test("a long reply arrives whole when it is sent from copies", () =>
  readLongReply("100mb"));

for (
  const [type, add, draw] of [
    ["hash", "HSET h a b", "HRANDFIELD h"],
    ["set", "SADD s a", "SRANDMEMBER s"],
    ["sorted set", "ZADD z 1 a", "ZRANDMEMBER z"],
    ["vector set", "VADD v VALUES 1 1 a", "VRANDMEMBER v"],
  ]
) {
  Deno.test(`members of a ${type} are drawn until the client's output limit`, async () => {
    const server = await startWithLimit("100000");
    const client = server.connect();
    await client.send(add);
    const { x } = server.server.core;
    const peakBytes = x.memoryPeak();
    assert.equal(await client.send(`${draw} -500000000`), "");
    assert.ok(client.isClosed);
    assert.equal(server.server.stats.outputLimitDisconnections, 1);
    assert.ok(x.memoryPeak() - peakBytes < 1_000_000);
    // Shorter than the limit, and longer without one.
    const other = server.connect();
    assert.match(await other.send(`${draw} -1000`), /^\*1000\r\n/);
    server.server.config.assign(
      "client-output-buffer-limit",
      ["normal", "0", "0", "0"],
    );
    assert.match(await other.send(`${draw} -50000`), /^\*50000\r\n/);
  });
}
