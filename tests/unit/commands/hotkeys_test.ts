/** HOTKEYS as in Redis 8.8 (a session), and as in Valkey 9.2 (`hotkeys-top-k`). */

import assert from "node:assert/strict";
import { type TestClient, TestServer } from "./server_harness.ts";
import { LANE_STEPS } from "../../../src/core/mod.ts";

async function start(settings: Readonly<Record<string, string>> = {}) {
  const test = await TestServer.start(settings);
  return { test, client: test.connect() };
}

/** A reply's texts and numbers, without lengths. */
function words(reply: string): string[] {
  return reply.split("\r\n").filter((word) => !/^([$*%]\d+)?$/.test(word))
    .map((word) => word.replace(/^:/, ""));
}

/** What HOTKEYS GET tells behind a name. */
async function told(
  client: TestClient,
  name: string,
  count: number,
): Promise<string[]> {
  const all = words(await client.send("HOTKEYS GET"));
  const at = all.indexOf(name);
  assert(at >= 0, `${name} is in ${all}`);
  return all.slice(at + 1, at + 1 + count);
}

Deno.test("a session tells keys by the bytes that they have cost", async () => {
  const { client } = await start();
  assert.equal(await client.send("HOTKEYS GET"), "$-1\r\n");
  assert.equal(await client.send("HOTKEYS STOP"), "$-1\r\n");
  assert.equal(await client.send("HOTKEYS START METRICS 1 NET"), "+OK\r\n");
  // 27 + 5, 20 + 7; 28 + 16 for two; 27 + 5 in a transaction.
  await client.send("SET a 1", "GET a", "PING");
  await client.send("MGET a b");
  await client.send("MULTI", "SET c 1", "EXEC");
  assert.deepEqual(await told(client, "total-net-bytes", 1), ["135"]);
  assert.deepEqual(await told(client, "by-net-bytes", 6), [
    ...["a", "81", "c", "32", "b", "22"],
  ]);
  assert.equal(await client.send("HOTKEYS STOP"), "+OK\r\n");
  await client.send("GET a");
  assert.deepEqual(await told(client, "by-net-bytes", 2), ["a", "81"]);
  assert.deepEqual(await told(client, "tracking-active", 5), [
    ...["0", "sample-ratio", "1", "selected-slots", "0"],
  ]);
  assert.equal(await client.send("HOTKEYS RESET"), "+OK\r\n");
  assert.equal(await client.send("HOTKEYS GET"), "$-1\r\n");
});

Deno.test("a session tells keys by the time that they have taken", async () => {
  const { test, client } = await start();
  await client.send("SADD large 1", "SADD small 1");
  await client.send("HOTKEYS START METRICS 2 CPU NET COUNT 2");
  let step = 4;
  let nowMs = test.nowMs;
  Object.defineProperty(test, "nowMs", { get: () => nowMs += step });
  await client.send("SMEMBERS large");
  step = 1;
  await client.send("SMEMBERS small");
  await client.send("SMEMBERS third");
  step = 0;
  const [first, most, second, less] = await told(client, "by-cpu-time-us", 4);
  assert.equal(first, "large");
  assert.equal(Number(most), 4 * Number(less));
  assert(["small", "third"].includes(second));
  assert.equal((await told(client, "by-cpu-time-us", 5))[4], "by-net-bytes");
});

Deno.test("kernels run as before when a session is over, by itself or not", async () => {
  const { test, client } = await start();
  const { lane } = test.server;
  const mode = () => {
    const [connection] = test.server.clients.connections.values();
    return lane.modeFor(connection.client, 20);
  };
  const open = mode();
  assert.equal(open & LANE_STEPS, 0);
  await client.send("HOTKEYS START METRICS 1 CPU DURATION 2");
  await client.send("GET a");
  assert.equal(mode() & LANE_STEPS, LANE_STEPS);
  test.nowMs += 1999;
  test.server.hotKeys.tick(test.nowMs);
  assert.deepEqual(await told(client, "tracking-active", 1), ["1"]);
  test.nowMs += 1;
  test.server.hotKeys.tick(test.nowMs);
  assert.equal(mode(), open);
  test.nowMs += 5000;
  assert.deepEqual(await told(client, "tracking-active", 1), ["0"]);
  assert.deepEqual(await told(client, "collection-duration-ms", 1), ["2000"]);
});

Deno.test("what is sampled stands for all", async () => {
  const { test, client } = await start();
  let count = 0;
  Object.assign(test.server.random, {
    fraction: () => (count++ % 10) / 10 + 0.05,
  });
  await client.send("HOTKEYS START METRICS 1 NET SAMPLE 10");
  for (let i = 0; i < 100; i++) await client.send("GET a");
  await client.send("HOTKEYS STOP");
  assert.deepEqual(await told(client, "by-net-bytes", 2), ["a", "2500"]);
});

const PROBLEMS: readonly (readonly [string, string])[] = [
  ["", "METRICS parameter is required"],
  [" COUNT 3 METRICS 1 CPU", "METRICS parameter is required"],
  [" METRICS x", "METRICS count must be > 0 and <= 2"],
  [" METRICS 3 CPU NET", "METRICS count must be > 0 and <= 2"],
  [
    " METRICS 2 CPU",
    "METRICS count does not match number of metric types provided",
  ],
  [" METRICS 1 CPU NET", "syntax error"],
  [" METRICS 2 CPU COUNT 5", "syntax error"],
  [" METRICS 1 GPU", "METRICS no valid metrics passed. Supported: CPU|NET"],
  [" METRICS 2 CPU CPU", "METRICS CPU defined more than once!"],
  [" METRICS 1 CPU COUNT 65", "COUNT must be between 1 and 64"],
  [" METRICS 1 CPU COUNT", "syntax error"],
  [
    " METRICS 1 CPU DURATION 1000001",
    "DURATION must be between 1 and 1000000",
  ],
  [" METRICS 1 CPU SAMPLE 0", "SAMPLE ratio must be positive"],
  [
    " METRICS 1 CPU SLOTS 1 0",
    "SLOTS parameter cannot be used in non-cluster mode",
  ],
];

Deno.test("HOTKEYS START says what is wrong", async () => {
  const { client } = await start();
  for (const [words, problem] of PROBLEMS) {
    const reply = await client.send(`HOTKEYS START${words}`);
    assert.equal(reply, `-ERR ${problem}\r\n`, words);
  }
  assert.equal(
    await client.send("HOTKEYS START METRICS 2 GPU CPU COUNT 3 COUNT 4"),
    "+OK\r\n",
  );
  assert.equal(
    await client.send("HOTKEYS START METRICS 1 CPU", "HOTKEYS RESET"),
    "-ERR hotkey tracking session already in progress\r\n" +
      "-ERR hotkey tracking session in progress, stop tracking first\r\n",
  );
});

Deno.test("hotkeys-top-k tells the accesses a second of the last window", async () => {
  const { test, client } = await start();
  await client.send(
    "CONFIG SET hotkeys-top-k 2 hotkeys-sampling-percentage 100 hotkeys-window-seconds 2",
  );
  assert.equal(await client.send("HOTKEYS GET"), "*0\r\n");
  for (let i = 0; i < 30; i++) await client.send("MGET a b", "GET a");
  await client.send("SELECT 3", "GET c", "OBJECT ENCODING c");
  test.nowMs += 2000;
  assert.deepEqual(words(await client.send("HOTKEYS GET")), [
    ...["key", "a", "db", "0", "qps", "30"],
    ...["key", "b", "db", "0", "qps", "15"],
  ]);
  await client.send("GET c");
  test.nowMs += 2000;
  const one = ["key", "c", "db", "3", "qps", "1"];
  assert.deepEqual(words(await client.send("HOTKEYS GET")), one);
  await client.send("HOTKEYS START METRICS 1 CPU");
  assert.match(await client.send("HOTKEYS GET"), /tracking-active/);
  await client.send("HOTKEYS STOP", "HOTKEYS RESET");
  assert.equal(await client.send("HOTKEYS GET"), "*0\r\n");
});

Deno.test("windows are forgotten when they say nothing any more", async () => {
  const { test, client } = await start();
  await client.send(
    "CONFIG SET hotkeys-top-k 2 hotkeys-sampling-percentage 100",
  );
  const fill = async () => {
    await client.send("GET a", "GET a", "GET b");
    test.nowMs += 1000;
    assert.equal(words(await client.send("HOTKEYS GET")).length, 12);
  };
  await fill();
  await client.send("FLUSHDB");
  assert.equal(await client.send("HOTKEYS GET"), "*0\r\n");
  await fill();
  // A server that stood still.
  await client.send("GET a");
  test.nowMs += 2000;
  assert.equal(await client.send("HOTKEYS GET"), "*0\r\n");
  await fill();
  await client.send("CONFIG SET hotkeys-top-k 1");
  assert.deepEqual(words(await client.send("HOTKEYS GET")).slice(0, 2), [
    ...["key", "a"],
  ]);
  await client.send("CONFIG SET hotkeys-top-k 0");
  assert.equal(await client.send("HOTKEYS GET"), "$-1\r\n");
});
