import { strict as assert } from "node:assert";
import { TestServer } from "./server_harness.ts";

const HOUR_MS = 3_600_000;
const SETTINGS = { "enable-debug-command": "yes" };

Deno.test("what expires within the time that the clock is set forward is gone, and told of", async () => {
  const server = await TestServer.start(SETTINGS);
  const client = server.connect();
  await client.send("CONFIG SET notify-keyspace-events Ex");
  const listener = server.connect();
  await listener.send("SUBSCRIBE __keyevent@0__:expired");
  await client.send("SET soon 1 EX 3599");
  await client.send("SET later 1 EX 3601");
  await client.send("HSET h f 1 g 1");
  await client.send("HPEXPIRE h 3599000 FIELDS 1 f");
  assert.equal(await client.send(`DEBUG ADVANCE-CLOCK ${HOUR_MS}`), "+OK\r\n");
  assert.match(await listener.receive(), /expired\r\n\$4\r\nsoon/);
  assert.equal(await client.send("DBSIZE"), ":2\r\n");
  assert.equal(await client.send("PTTL later"), ":1000\r\n");
  assert.equal(await client.send("HLEN h"), ":1\r\n");
});

Deno.test("clients whose wait ends within that time are answered", async () => {
  const server = await TestServer.start(SETTINGS);
  const waiting = server.connect();
  await waiting.send("BLPOP list 3600");
  const patient = server.connect();
  await patient.send("BLPOP list 3601");
  await server.connect().send(`DEBUG ADVANCE-CLOCK ${HOUR_MS}`);
  await new Promise((resolve) => setTimeout(resolve, 10));
  assert.equal(await waiting.receive(), "*-1\r\n");
  assert.equal(await patient.receive(), "");
  // Its timer must not outlive the test.
  await server.connect().send("RPUSH list a");
});

Deno.test("the clock goes forward only", async () => {
  const client = (await TestServer.start(SETTINGS)).connect();
  assert.match(await client.send("DEBUG ADVANCE-CLOCK -1"), /^-ERR The clock/);
  assert.match(
    await client.send("DEBUG ADVANCE-CLOCK 1s"),
    /^-ERR value is not/,
  );
});

Deno.test("a time to live that is exactly the time set forward is over, and one millisecond more is not", async () => {
  const client = (await TestServer.start(SETTINGS)).connect();
  for (const [name, ttlMs] of [["due", HOUR_MS], ["later", HOUR_MS + 1]]) {
    await client.send(
      `SET ${name} 1 PX ${ttlMs}`,
      `HSETEX hash PX ${ttlMs} FIELDS 1 ${name} 1`,
      `SADD set ${name}`,
      `SPEXPIRE set ${ttlMs} MEMBERS 1 ${name}`,
    );
  }
  await client.send(`DEBUG ADVANCE-CLOCK ${HOUR_MS}`);
  assert.equal(await client.send("GET due"), "$-1\r\n");
  assert.equal(await client.send("PTTL later"), ":1\r\n");
  assert.equal(await client.send("HKEYS hash"), "*1\r\n$5\r\nlater\r\n");
  assert.equal(await client.send("SMEMBERS set"), "*1\r\n$5\r\nlater\r\n");
});
