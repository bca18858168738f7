import { strict as assert } from "node:assert";
import { TestServer } from "../commands/server_harness.ts";
import {
  AS_AIKV,
  attach,
  commands,
  startMaster,
  synchronize,
} from "./_replicas.ts";
import { Storage } from "../../../src/persistence/node/storage.ts";
import { Replication } from "../../../src/replication/node/replication.ts";

Deno.test("a replica is sent what is written behind its snapshot", async () => {
  const server = await startMaster();
  const client = server.connect();
  await client.send("SET before 1");
  const { replica, offset } = await attach(server);
  assert.equal(offset, 0);
  await client.send("SELECT 3", "SET k v", "GET k", "INCR n", "PUBLISH c m");
  const stream = await replica.receive();
  assert.deepEqual(commands(stream), [
    "SELECT 3",
    "SET k v",
    "INCR n",
    "PUBLISH c m",
  ]);
  assert.equal(server.server.get(Replication).stream.offset, stream.length);
});

Deno.test("a save remembers the selected database, and leaves the stream alone", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica } = await attach(server);
  await client.send("SELECT 9", "SET a 1");
  assert.equal(server.server.get(Storage).position()?.db, 9);
  await client.send("SET b 2");
  assert.deepEqual(commands(await replica.receive()), [
    "SELECT 9",
    "SET a 1",
    "SET b 2",
  ]);
});

Deno.test("a replica that comes back is sent what it missed, and no more", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica, id } = await attach(server);
  await client.send("SET a 1");
  const offset = (await replica.receive()).length;
  await replica.hangUp();
  await client.send("SET b 2");
  const again = server.connect();
  await again.send("REPLCONF capa psync2");
  const text = await again.send(`PSYNC ${id} ${offset + 1}`);
  const reply = `+CONTINUE ${id}\r\n`;
  assert.ok(text.startsWith(reply), text);
  assert.deepEqual(commands(text.slice(reply.length)), ["SET b 2"]);
  assert.deepEqual(server.server.stats.syncs, {
    full: 1,
    partial: 1,
    partialRefused: 0,
  });
});

Deno.test("documents from before its snapshot do not keep a Redis from coming back", async () => {
  const server = await startMaster();
  const client = server.connect();
  await client.send("JSON.SET d $ 1");
  const { replica, id } = await attach(server);
  await client.send("SET a 1");
  await replica.hangUp();
  const again = server.connect();
  await again.send("REPLCONF capa psync2");
  assert.match(await again.send(`PSYNC ${id} 1`), /^\+CONTINUE/);
});

Deno.test("replicas are pinged once a period, the first time when one has passed", async () => {
  const server = await startMaster({ "repl-ping-replica-period": "3" });
  const { replica } = await attach(server);
  const pings: number[] = [];
  for (let second = 1; second <= 6; second++) {
    server.server.get(Replication).cron();
    if (commands(await replica.receive()).includes("PING")) pings.push(second);
  }
  assert.deepEqual(pings, [3, 6]);
});

Deno.test("a replica that generates a reply is disconnected without it", async () => {
  const server = await startMaster();
  const { replica } = await attach(server);
  assert.equal(await replica.send("PING"), "");
  assert.ok(replica.isClosed);
  assert.ok(
    server.log.some((line) =>
      line.includes("Replica generated a reply to command 'ping'")
    ),
  );
});

Deno.test("to a Redis a document goes as a string, to AiKv as what it is", async () => {
  const server = await startMaster();
  const client = server.connect();
  const { replica: aikv } = await attach(server, AS_AIKV);
  await client.send('JSON.SET d $ {"a":1}');
  assert.deepEqual(commands(await aikv.receive()), [
    "SELECT 0",
    'JSON.SET d $ {"a":1}',
  ]);
  const { replica: redis } = await attach(server, "version 7.4.1");
  await aikv.receive();
  await client.send("JSON.NUMINCRBY d $.a 2", "EXPIRE d 100", "JSON.DEL d");
  const expected = [
    "SELECT 0",
    "MULTI",
    'SET d {"a":3}',
    "REPLCONF capa json:d",
    "EXEC",
    `PEXPIREAT d ${server.nowMs + 100_000}`,
    "DEL d",
  ];
  const order = (words: string[]) => words.sort();
  assert.deepEqual(
    order(commands(await redis.receive())),
    order([...expected]),
  );
  assert.deepEqual(order(commands(await aikv.receive())), order(expected));
});

Deno.test("a Redis shows by a full sync that it knows fields that expire", async () => {
  const server = await startMaster();
  const client = server.connect();
  const port = "listening-port 7000";
  const first = await attach(server, port);
  await client.send("HSET h f v g v", "HEXPIRE h 100 FIELDS 1 f");
  assert.ok(first.replica.isClosed, "a Redis 7.0 would miss the expiry");
  const { replica, offset } = await attach(server, port);
  assert.equal(await replica.send(`REPLCONF ACK ${offset}`), "");
  await client.send("HPEXPIREAT h 1800000000000 FIELDS 1 g");
  assert.ok(!replica.isClosed);
  assert.deepEqual(commands(await replica.receive()), [
    "SELECT 0",
    "HPEXPIREAT h 1800000000000 FIELDS 1 g",
  ]);
});

Deno.test("a Redis that has not loaded fields that expire is refused for a while", async () => {
  const server = await startMaster();
  const client = server.connect();
  await client.send("HSET h f v", "HEXPIRE h 100 FIELDS 1 f");
  const port = "listening-port 7000";
  const { replica } = await synchronize(server, port);
  await replica.hangUp();
  const again = server.connect();
  await again.send(`REPLCONF ${port}`);
  assert.match(
    await again.send("PSYNC ? -1"),
    /^-ERR this replica does not support .*'h' in database 0/,
  );
  await server.elapse(60_000);
  await attach(server, port);
});

for (
  const [who, introduction, expire, persist, problem] of [
    [
      "a Valkey, which cannot hold fields that expire,",
      "version 8.0.1",
      "HEXPIRE h 100 FIELDS 1 f",
      "HPERSIST h FIELDS 1 f",
      /^-ERR this replica does not support hashes .*'h' in database 0. Use HPERSIST/,
    ],
    [
      "whoever misses a field that is stored with its expiry",
      "version 8.0.1",
      "HSETEX h EX 100 FIELDS 1 f v",
      "HPERSIST h FIELDS 1 f",
      /^-ERR this replica does not support hashes .*'h' in database 0. Use HPERSIST/,
    ],
    [
      "a Redis, which cannot hold members that expire,",
      "listening-port 7000",
      "SADDEX s EX 100 MEMBERS 1 m",
      "SPERSIST s MEMBERS 1 m",
      /^-ERR this replica does not support sets .*'s' in database 0. Use SPERSIST/,
    ],
  ] as const
) {
  Deno.test(`${who} is refused, and told which`, async () => {
    const server = await startMaster();
    const client = server.connect();
    const { replica } = await attach(server, introduction);
    await client.send("HSET h f v", expire);
    assert.ok(replica.isClosed, "it would miss the expiry");
    const again = server.connect();
    await again.send(`REPLCONF ${introduction}`);
    assert.match(await again.send("PSYNC ? -1"), problem);
    await client.send(persist);
    await attach(server, introduction);
  });
}

Deno.test("with min-replicas-to-acknowledge replies wait for replicas", async () => {
  const server = await startMaster({ "min-replicas-to-acknowledge": "1" });
  const client = server.connect();
  assert.equal(await client.send("SET a 1"), "", "there is no replica");
  const { replica } = await attach(server);
  await replica.receive();
  const replication = server.server.get(Replication);
  const end = replication.stream.offset;
  assert.equal(await replica.send(`REPLCONF ACK ${end}`), "");
  assert.equal(await client.receive(), "+OK\r\n");
  const reader = server.connect();
  assert.equal(await client.send("SET a 2"), "");
  assert.equal(await reader.send("GET a"), "", "it may tell of what is lost");
  const sent = await replica.receive();
  assert.deepEqual(commands(sent).slice(-2), ["SET a 2", "REPLCONF GETACK *"]);
  const question = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n".length;
  await replica.send(`REPLCONF ACK ${replication.stream.offset - question}`);
  assert.equal(await client.receive(), "+OK\r\n");
  assert.equal(await reader.receive(), "$1\r\n2\r\n");
});

Deno.test("a replica that takes long to load its data is kept while it says that it is alive", async () => {
  const server = await startMaster({ "repl-timeout": "5" });
  const { replica } = await attach(server);
  const later = async (seconds: number, sign: string) => {
    for (let second = 0; second < seconds; second++) {
      server.nowMs += 1000;
      await replica.sendRaw(sign);
      server.server.get(Replication).cron();
    }
  };
  await later(10, "\n");
  assert.ok(!replica.isClosed, server.log.at(-1));
  await later(10, "");
  assert.ok(replica.isClosed);
});

Deno.test("who wants a snapshot and nothing else is sent one", async () => {
  const server = await startMaster();
  const backup = server.connect();
  await backup.send("REPLCONF capa eof rdb-only 1");
  let text = await backup.send("SYNC");
  const whole = /^\$EOF:(\w{40})\r\nREDIS[^]*\1$/;
  for (let i = 0; i < 50 && !whole.test(text); i++) {
    text += await backup.receive();
  }
  assert.match(text, whole);
  server.server.get(Replication).cron();
  assert.equal(await backup.receive(), "");
});

Deno.test("who only watches the server is answered while replies wait for replicas", async () => {
  const server = await startMaster({ "min-replicas-to-acknowledge": "1" });
  assert.equal(await server.connect().send("SET a 1"), "");
  const watcher = server.connect();
  assert.equal(await watcher.send("PUBLISH c m"), ":0\r\n");
  assert.equal(
    await watcher.send("MULTI", "CLIENT KILL TYPE pubsub", "EXEC"),
    "+OK\r\n+QUEUED\r\n*1\r\n:0\r\n",
  );
  assert.equal(await watcher.send("PING", "PING"), "+PONG\r\n+PONG\r\n");
  assert.match(await watcher.send("INFO replication"), /role:master/);
  assert.equal(await watcher.send("GET a", "INFO commandstats"), "");
});

Deno.test("clients that an acknowledgement releases go on behind the replica's turn", async () => {
  const server = await startMaster({ "min-replicas-to-acknowledge": "1" });
  const { replica } = await attach(server);
  const client = server.connect();
  assert.equal(await client.send("SET a 1"), "");
  assert.equal(await client.send("INCR n"), "", "it waits behind the first");
  const replication = server.server.get(Replication);
  const { offset } = replication.stream;
  const stream = await replica.receive() +
    await replica.send(
      `REPLCONF ACK ${offset - 1}`,
      `REPLCONF ACK ${offset}`,
    );
  assert.equal(replication.replicas[0].offset, offset, "both are executed");
  assert.deepEqual(
    commands(stream).filter((command) => !command.startsWith("REPLCONF")),
    ["SELECT 0", "SET a 1", "INCR n"],
  );
  assert.equal(await client.receive(), "+OK\r\n");
});

Deno.test("with min-replicas-to-acknowledge who waits depends on the role", async () => {
  const server = await TestServer.start({
    "min-replicas-to-acknowledge": "1",
    "replica-read-only": "no",
  });
  const admin = server.connect();
  const writer = server.connect();
  assert.equal(await writer.send("SET a 1"), "");
  assert.equal(await admin.send("REPLICAOF 127.0.0.1 7000"), "+OK\r\n");
  assert.equal(writer.isClosed, true, "the write may be lost");
  const local = server.connect();
  assert.equal(await local.send("SET b 1"), "+OK\r\n");
  assert.equal(await admin.send("REPLICAOF NO ONE"), "+OK\r\n");
  assert.equal(await local.send("SET c 1"), "", "there is no replica");
});

Deno.test("replicas that come late acknowledge what replies have waited for", async () => {
  const server = await TestServer.start({
    "min-replicas-to-acknowledge": "1",
    "repl-backlog-ttl": "1",
    "repl-diskless-sync-delay": "0",
  });
  const replication = server.server.get(Replication);
  // As after files that do not say where replication stood.
  replication.start(undefined);
  const client = server.connect();
  assert.equal(await client.send("SET a 1"), "");
  server.nowMs += 5000;
  replication.cron();
  const { replica } = await attach(server);
  await replica.receive();
  await replica.send(`REPLCONF ACK ${replication.stream.offset}`);
  assert.equal(await client.receive(), "+OK\r\n");
});
