/** Times of commands where not each is timed. */

import { strict as assert } from "node:assert";
import { type TestClient, TestServer } from "../commands/server_harness.ts";

/** After so many turns only some are timed. */
const TURNS = 300;
/** One in eight is timed: others are among so many. */
const TRIES = 12;
/** Steps of the clock, below and above the threshold of the slow log. */
const FAST_MS = 0.001;
const SLOW_MS = 20;

/** Loops of a script that is not short. */
const LONG = "1000000";

/** A server whose clock moves by `clock.stepMs` each time that it is read. */
async function start() {
  const server = await TestServer.start({ "busy-reply-threshold": "0" });
  const clock = { nowMs: server.nowMs, stepMs: FAST_MS };
  Object.defineProperty(server, "nowMs", {
    get: () => clock.nowMs += clock.stepMs,
  });
  return { server, clock, client: server.connect() };
}

/** Loads a script; its digest. */
async function load(client: TestClient, source: string): Promise<string> {
  const [, digest] = (await client.sendRaw(
    `*3\r\n$6\r\nSCRIPT\r\n$4\r\nLOAD\r\n$${source.length}\r\n${source}\r\n`,
  )).split("\r\n");
  return digest;
}

/** The slow log after many short commands, and one now and then that takes long. */
async function logOf(
  client: TestClient,
  clock: { stepMs: number },
  short: string,
  long: string,
): Promise<string> {
  for (let i = 0; i < TURNS; i++) await client.send(short);
  await client.send("SLOWLOG RESET");
  for (let i = 0; i < TRIES; i++) {
    for (let i = 0; i < TRIES; i++) await client.send(short);
    clock.stepMs = SLOW_MS;
    await client.send(long);
    clock.stepMs = FAST_MS;
  }
  return await client.send("SLOWLOG GET -1");
}

Deno.test("a short script is not timed each time", async () => {
  const { client, clock } = await start();
  const call = `EVALSHA ${await load(client, "return 1")} 0`;
  const log = await logOf(client, clock, `${call} usual`, `${call} late`);
  assert(log.split("late").length - 1 < TRIES, log);
});

Deno.test("a script that has been short is in the slow log when it takes long for once", async () => {
  const { client, clock } = await start();
  const digest = await load(client, "for i=1,ARGV[1] do end return ARGV[2]");
  const log = await logOf(
    client,
    clock,
    `EVALSHA ${digest} 0 1 1`,
    `EVALSHA ${digest} 0 ${LONG} 1`,
  );
  assert.equal(log.split(LONG).length - 1, TRIES);
});

Deno.test("a short script that calls a slow command for once is in the slow log", async () => {
  const { client, clock } = await start();
  const digest = await load(client, "return redis.call(ARGV[1],ARGV[2])");
  const log = await logOf(
    client,
    clock,
    `EVALSHA ${digest} 0 STRLEN 1`,
    `EVALSHA ${digest} 0 KEYS nosuch`,
  );
  // The command is there, too.
  assert.equal(log.split("nosuch").length - 1, TRIES * 2);
});

Deno.test("a fast command that is told to do much is in the slow log", async () => {
  const { client, clock } = await start();
  await client.send(
    "EVAL for~i=1,1000~do~redis.call('XADD','s','*','a','b')end 0"
      .replaceAll("~", "\t"),
  );
  await client.send("XGROUP CREATE s g 0");
  await client.send("XREADGROUP GROUP g c COUNT 1000 STREAMS s >");
  const claim = "XAUTOCLAIM s g c 99999999 0 JUSTID COUNT";
  const log = await logOf(client, clock, `${claim} 1`, `${claim} 60001`);
  assert.equal(log.split("60001").length - 1, TRIES);
});

/** The slow log of requests that were short, after each reading of the clock has begun to take 20 ms. */
async function logAfterSlowdown(
  prepare: (server: TestServer) => Promise<void>,
  requests: readonly string[],
): Promise<string> {
  const { server, client, clock } = await start();
  for (let i = 0; i < TURNS; i++) {
    for (const request of requests) await client.send(request);
  }
  await prepare(server);
  await client.send("SLOWLOG RESET");
  clock.stepMs = SLOW_MS;
  for (let i = 0; i < TRIES; i++) {
    for (const request of requests) await client.send(request);
  }
  return await client.send("SLOWLOG GET -1");
}

Deno.test("an unbounded command of a short transaction is timed each time", async () => {
  const log = await logAfterSlowdown(async () => {}, [
    "MULTI",
    "INCR n",
    "KEYS nosuch",
    "EXEC",
  ]);
  assert.equal(log.split("nosuch").length - 1, TRIES);
});

Deno.test("a message is timed each time once there are many subscribers", async () => {
  const log = await logAfterSlowdown(async (server) => {
    for (let i = 0; i < 9; i++) await server.connect().send("SUBSCRIBE news");
  }, ["PUBLISH news hello"]);
  assert.equal(log.split("hello").length - 1, TRIES);
});
