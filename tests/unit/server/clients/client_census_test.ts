import { strict as assert } from "node:assert";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { TestServer } from "../../commands/server_harness.ts";

const COMMANDS = [
  "PING",
  `SET key ${"v".repeat(40_000)}`,
  "GET key",
  "WATCH key",
  "UNWATCH",
  "MULTI",
  "EXEC",
  "SUBSCRIBE news",
  "UNSUBSCRIBE",
  `PUBLISH news ${"m".repeat(20_000)}`,
  "BLPOP list 0",
  "RPUSH list a b",
  "CLIENT SETNAME a-long-name",
  "CLIENT TRACKING ON",
  "RESET",
];

function walk({ clients }) {
  const all = [...clients.all()];
  const sum = (of) => all.reduce((total, client) => total + of(client), 0);
  return {
    bytes: sum(({ port }) => port.memoryBytes()),
    coreBytes: sum(({ port }) => port.coreBytes()),
    parked: sum(({ wait }) => Number(wait !== undefined)),
    watching: sum(({ watched }) => Number(watched.length > 0)),
  };
}

Deno.test("the totals of clients equal those of a walk, whatever they do", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const test = await TestServer.start();
  const { server } = test;
  const clients = Array.from({ length: 8 }, () => test.connect());
  for (let step = 0; step < 300; step++) {
    const client = random.pick(clients);
    const action = random.pick([...COMMANDS, "idle", "idle", "idle", "leave"]);
    if (action === "idle") {
      await test.elapse(6000);
      test.cron();
    } else if (action === "leave") {
      await client.hangUp();
      clients[clients.indexOf(client)] = test.connect();
    } else await client.send(action);
    const { census } = server.clients;
    const { parked, watching } = census.count(test.nowMs, server.bufferPeaks);
    assert.deepEqual(
      { ...census.memory(), parked, watching },
      walk(server),
      `seed ${seed}, step ${step}: ${action.slice(0, 20)}`,
    );
  }
  for (const client of clients) await client.hangUp();
});

Deno.test("idle connections rest until they send or are sent something", async () => {
  const test = await TestServer.start();
  const { awake } = test.server.clients.census;
  const [subscriber, publisher] = Array.from(
    { length: 50 },
    () => test.connect(),
  );
  await subscriber.send("SUBSCRIBE news");
  await test.elapse(6000);
  test.cron();
  assert.equal(awake.size, 0);
  assert.equal(await publisher.send("PUBLISH news hello"), ":1\r\n");
  assert.match(await subscriber.receive(), /hello/);
  assert.equal(awake.size, 2);
});

Deno.test("a timeout that is set later closes connections that rest", async () => {
  const test = await TestServer.start();
  const [idle, admin] = [test.connect(), test.connect()];
  await test.elapse(6000);
  test.cron();
  await admin.send("CONFIG SET timeout 5");
  test.cron();
  assert.deepEqual([idle.isClosed, admin.isClosed], [true, false]);
});
