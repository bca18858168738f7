/** A master that became a replica discarded only those replies that had reached the gate. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { attach, startMaster } from "../unit/replication/_replicas.ts";
import { Replication } from "../../src/replication/node/replication.ts";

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

Deno.test("a write behind REPLICAOF in a transaction is refused only if it needs replicas", async () => {
  for (const [settings, reply] of [[SETTINGS, /-READONLY/], [{}, /:1\r\n$/]]) {
    const client = (await startMaster(settings)).connect();
    assert.match(await client.send("MULTI", DEMOTE, "INCR n", "EXEC"), reply);
  }
});

Deno.test("a replica with that option still applies the transactions of its master and its log", async () => {
  await simulate(async (world) => {
    const settings =
      "min-replicas-to-acknowledge 1\nappendonly yes\nappendfsync always";
    const master = await world.start("master", settings);
    const replica = await world.start(
      "replica",
      `${settings}\nreplicaof ${master.host} ${master.port}`,
    );
    await master.call("SET", "a", 0);
    await world.run(2000);
    await master.call(
      "EVAL",
      "redis.call('incr', 'a') redis.call('incr', 'b')",
      0,
    );
    await world.run(2000);
    master.kill();
    replica.kill();
    await replica.start();
    assert.deepEqual(await replica.call("MGET", "a", "b"), ["1", "1"]);
  });
});

Deno.test("a pop behind a reply that waits only for the disk is not acknowledged", async () => {
  const server = await startMaster(SETTINGS);
  const { replica } = await attach(server);
  const { effects, replyGate } = server.server;
  const replication = server.server.get(Replication);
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

Deno.test("a transaction that reaches REPLICAOF after a slow script runs whole and is not acknowledged", async () => {
  const server = await startMaster({
    ...SETTINGS,
    "busy-reply-threshold": "5",
  });
  let nowMs = server.nowMs;
  Object.defineProperty(server, "nowMs", { get: () => nowMs++ });
  const client = server.connect();
  await client.sendRaw(
    `MULTI\nSET a 1\nEVAL "for i = 1, 3e6 do end" 0\n${DEMOTE}\nCONFIG SET timeout 999\n`,
  );
  let replies = await client.send("EXEC");
  while (server.server.state.isScriptBusy) replies += await client.receive();
  assert.match(server.log.join("\n"), /Slow script/);
  // The start of the array left when the script was suspended. It is never completed.
  assert.equal(replies + await client.receive(), "*4\r\n+OK\r\n");
  assert.equal(client.isClosed, true);
  assert.match(await server.connect().send("CONFIG GET timeout"), /999/);
});
