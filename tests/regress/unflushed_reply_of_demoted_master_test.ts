/** A master that became a replica discarded only those replies that had reached the gate. */

import { strict as assert } from "node:assert";
import { attach, startMaster } from "../unit/replication/_replicas.ts";

const SETTINGS = { "min-replicas-to-acknowledge": "1" };
const DEMOTE = "REPLICAOF 127.0.0.1 7000";

const UNREPLICATED = {
  "a fast command": ["SET a 1", DEMOTE],
  "a script": ["EVAL return(redis.call('incr','n')) 0", DEMOTE],
  "a transaction": ["MULTI", "SET a 1", DEMOTE, "EXEC"],
};

for (const [name, pipeline] of Object.entries(UNREPLICATED)) {
  Deno.test(`${name} that is sent together with REPLICAOF is not acknowledged`, async () => {
    const server = await startMaster(SETTINGS);
    const client = server.connect();
    assert.equal(await client.send(...pipeline, "REPLICAOF NO ONE"), "");
    assert.equal(client.isClosed, true);
    assert.match(await server.connect().send("ROLE"), /slave/);
  });
}

Deno.test("a read that is sent together with REPLICAOF reveals no unreplicated write", async () => {
  const server = await startMaster(SETTINGS);
  await server.connect().send("SET a 1");
  const reader = server.connect();
  assert.equal(await reader.send("GET a", DEMOTE), "");
  assert.equal(reader.isClosed, true);
});

Deno.test("a pop behind a reply that waits only for the disk is not acknowledged", async () => {
  const server = await startMaster(SETTINGS);
  const { replica } = await attach(server);
  const { effects, replication, replyGate } = server.server;
  const disk = replyGate.join(() => {});
  const [writer, worker] = [server.connect(), server.connect()];
  await writer.send("SET a 1");
  await worker.send("SET b 1", "BLPOP queue 0");
  await replica.send(`REPLCONF ACK ${replication.stream.offset}`);
  await server.connect().send("RPUSH queue job");
  await server.connect().send(DEMOTE);
  disk.confirm(effects.offset);
  assert.equal(await writer.receive(), "+OK\r\n");
  assert.equal(await worker.receive(), "");
  assert.equal(worker.isClosed, true);
});

Deno.test("REPLICAOF is answered if the replies before it reveal nothing unreplicated", async () => {
  const server = await startMaster(SETTINGS);
  const client = server.connect();
  assert.equal(await client.send("GET a", DEMOTE), "$-1\r\n+OK\r\n");
  await client.send("REPLICAOF NO ONE");
  await server.connect().send("SET a 1");
  assert.equal(
    await client.send("PING", "MULTI", DEMOTE, "EXEC"),
    "+PONG\r\n+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n",
  );
});
