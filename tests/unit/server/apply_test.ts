import { strict as assert } from "node:assert";
import { Feed, type Sink } from "../../../src/effects/mod.ts";
import { Apply } from "../../../src/persistence/node/apply.ts";
import { type TestClient, TestServer } from "../commands/server_harness.ts";
import { MASTER } from "../../../src/framework/context.ts";

/** A server whose effects another one follows, as soon as `pass` is called. */
async function makePair() {
  const master = await TestServer.start();
  const replica = await TestServer.start();
  const feed = new Feed(master.server.core);
  const sink: Sink = {
    audience: "replicas",
    append: (batch) => assert(batch.addTo(feed, "replicas")),
    missed: () => assert.fail("effects were lost"),
  };
  master.server.effects.subscribe(sink);
  replica.server.state.followsMaster = true;
  replica.server.updateAdmission();
  const apply = new Apply(replica.server, MASTER);
  apply.begin();
  /** Bytes that the last piece has left incomplete. */
  let rest = new Uint8Array();
  /** Hands over what there is, in pieces of so many bytes. */
  const pass = (pieceBytes = Infinity) => {
    const { core } = replica.server;
    const bytes = feed.bytes.slice();
    feed.drop(feed.length);
    for (let at = 0; at < bytes.length; at += pieceBytes) {
      const piece = bytes.subarray(at, at + pieceBytes);
      const input = Uint8Array.from([...rest, ...piece]);
      const ptr = core.x.alloc(input.length);
      core.view(ptr, input.length).set(input);
      assert.equal(apply.run(ptr, input.length), "more");
      rest = input.slice(apply.taken);
      core.x.free(ptr);
    }
  };
  /** Forgets what there is. */
  const drop = () => feed.drop(feed.length);
  return { master, replica, apply, pass, drop };
}

async function waitingReader(replica: TestServer): Promise<TestClient> {
  const client = replica.connect();
  assert.equal(await client.send("XREAD BLOCK 0 STREAMS s $"), "");
  return client;
}

Deno.test("whoever waits, watches or caches hears at once of what a master sends", async () => {
  const { master, replica, pass } = await makePair();
  const reader = await waitingReader(replica);
  const watcher = replica.connect();
  await watcher.send("WATCH w", "MULTI", "GET w");
  const cache = replica.connect();
  await cache.send("HELLO 3", "CLIENT TRACKING on", "GET c");
  const subscriber = replica.connect();
  await subscriber.send("SUBSCRIBE news");
  const client = master.connect();
  await client.send("XADD s 1-1 f v", "SET w 1", "SET c 1", "PUBLISH news hi");
  pass();
  assert.match(await reader.receive(), /1-1/);
  assert.equal(await watcher.send("EXEC"), "*-1\r\n");
  assert.match(await cache.receive(), /invalidate\r\n.*\r\n.*\r\nc\r\n/s);
  assert.match(await subscriber.receive(), /message\r\n.*news\r\n.*hi\r\n/s);
});

Deno.test("a master's transaction takes effect as a whole, however it is cut up", async () => {
  const { master, replica, pass } = await makePair();
  const client = master.connect();
  replica.takeBatches();
  await client.send(
    "MULTI",
    "SET a 1",
    "INCR a",
    "SELECT 2",
    "SET b 3",
    "EXEC",
  );
  await client.send("APPEND b 4");
  pass(7);
  const reader = replica.connect();
  assert.equal(await reader.send("GET a"), "$1\r\n2\r\n");
  assert.equal(await reader.send("SELECT 2", "GET b"), "+OK\r\n$2\r\n34\r\n");
  assert.deepEqual(replica.takeBatches(), [
    { isTransaction: true, effects: ["0 SET a 1", "0 INCR a", "2 SET b 3"] },
    { isTransaction: false, effects: ["2 APPEND b 4"] },
  ]);
});

Deno.test("a replica's keys past their time look absent, and stay until the master removes them", async () => {
  const { master, replica, apply, pass } = await makePair();
  const client = master.connect();
  const reader = replica.connect();
  await client.send("SET k v PX 100", "SET other v PX 100");
  pass();
  await replica.elapse(200);
  assert.equal(await reader.send("GET k"), "$-1\r\n");
  assert.equal(await reader.send("DBSIZE"), ":2\r\n");
  // In the master's time it is not too late.
  await client.send("PERSIST k", "APPEND k w");
  pass();
  assert.equal(await reader.send("GET k"), "$2\r\nvw\r\n");
  await master.elapse(200);
  assert.equal(await client.send("GET other"), "$-1\r\n");
  pass();
  assert.equal(await reader.send("DBSIZE"), ":1\r\n");
  // Without a master it removes keys itself.
  await client.send("SET k v PX 100");
  pass();
  apply.end();
  replica.server.state.followsMaster = false;
  replica.server.updateAdmission();
  await replica.elapse(1000);
  assert.equal(await reader.send("GET k", "DBSIZE"), "$-1\r\n:0\r\n");
});

Deno.test("a document becomes its text when the master, a Redis by now, uses it as that", async () => {
  const { master, replica, pass, drop } = await makePair();
  const writer = master.connect();
  const reader = replica.connect();
  const documents = { a: '{"x":1}', b: "5", c: "[1,2]", d: '"d"' };
  for (const [key, text] of Object.entries(documents)) {
    await writer.send(`JSON.SET ${key} $ ${text}`, `EXPIRE ${key} 100`);
  }
  pass();
  for (const [key, text] of Object.entries(documents)) {
    await writer.send(`SET ${key} ${text} KEEPTTL`);
  }
  drop();
  await writer.send("APPEND a !", "MULTI", "INCR b", "EXEC");
  await writer.send("SETRANGE c 1 2", "SET d new GET KEEPTTL");
  pass();
  for (const command of ["MGET a b c d", "TTL a", "TTL b", "TTL c", "TTL d"]) {
    assert.equal(await reader.send(command), await writer.send(command));
  }
  assert.deepEqual(replica.log.filter((line) => /CRITICAL/.test(line)), []);
});
