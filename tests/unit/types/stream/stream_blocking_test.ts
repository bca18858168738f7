/** Clients that wait for streams, and what XREAD has learnt since 7.0. */
import assert from "node:assert/strict";
import { type TestClient, TestServer } from "../../commands/server_harness.ts";

const NULL_ARRAY = "*-1\r\n";
const NO_GROUP =
  "-NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option\r\n";
const WRONG_TYPE =
  "-WRONGTYPE Operation against a key holding the wrong kind of value\r\n";

/** The reply of one stream with entries `f v`. */
function entries(key: string, ...ids: string[]): string {
  return `*1\r\n*2\r\n$${key.length}\r\n${key}\r\n*${ids.length}\r\n` +
    ids.map((id) =>
      `*2\r\n$${id.length}\r\n${id}\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n`
    ).join("");
}

interface Scene {
  readonly server: TestServer;
  readonly waiting: TestClient;
  readonly other: TestClient;
}

/** A client that waits, and another one. */
async function scene(
  given: readonly string[],
  command: string,
): Promise<Scene> {
  const server = await TestServer.start();
  const waiting = server.connect();
  const other = server.connect();
  for (const setup of given) await other.send(setup);
  assert.equal(await waiting.send(command), "", "it waits");
  server.takeBatches();
  return { server, waiting, other };
}

Deno.test("XREAD waits for what comes after $, which is the last ID at that time", async () => {
  const { waiting, other } = await scene(
    ["XADD s 5-0 f v"],
    "XREAD BLOCK 0 STREAMS t s $ $",
  );
  await other.send("XDEL s 5-0");
  await other.send("SET t x");
  assert.equal(await waiting.receive(), "");
  await other.send("DEL t");
  await other.send("MULTI", "XADD s 6-0 f v", "XADD s 7-0 f v", "EXEC");
  assert.equal(await waiting.receive(), entries("s", "6-0", "7-0"));
});

Deno.test("XREAD goes on waiting when a stream is made and deleted again", async () => {
  const { waiting, other } = await scene([], "XREAD BLOCK 0 STREAMS s $");
  await other.send("MULTI", "XADD s 1-0 f v", "DEL s", "EXEC");
  await other.send("MULTI", "XADD s 1-0 f v", "DEL s", "LPUSH s x", "EXEC");
  assert.equal(await waiting.receive(), "");
  await other.send("DEL s");
  await other.send("XADD s 1-0 f v");
  assert.equal(await waiting.receive(), entries("s", "1-0"));
});

Deno.test("XREAD gives up when its time is up", async () => {
  const { server, waiting } = await scene([], "XREAD BLOCK 20 STREAMS s $");
  server.nowMs += 30;
  await new Promise((resolve) => setTimeout(resolve, 60));
  assert.equal(await waiting.receive(), NULL_ARRAY);
});

Deno.test("within a transaction nothing waits", async () => {
  const server = await TestServer.start();
  const client = server.connect();
  await client.send("XGROUP CREATE s g $ MKSTREAM");
  await client.send(
    "MULTI",
    "XREAD BLOCK 0 STREAMS s $",
    "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
  );
  assert.equal(
    await client.send("EXEC"),
    `*2\r\n${NULL_ARRAY}${NULL_ARRAY}`,
  );
});

Deno.test("of two consumers that wait each is given one of two entries", async () => {
  const { server, waiting, other } = await scene(
    ["XGROUP CREATE s g $ MKSTREAM"],
    "XREADGROUP GROUP g c BLOCK 0 COUNT 1 STREAMS s >",
  );
  const second = server.connect();
  await second.send("XREADGROUP GROUP g d BLOCK 0 COUNT 1 STREAMS s >");
  await other.send("MULTI", "XADD s 1-0 f v", "XADD s 2-0 f v", "EXEC");
  assert.equal(await waiting.receive(), entries("s", "1-0"));
  assert.equal(await second.receive(), entries("s", "2-0"));
  const effects = server.takeBatches().flatMap((batch) => batch.effects);
  const time = server.nowMs;
  assert.deepEqual(effects.slice(-4), [
    `0 XCLAIM s g c 0 1-0 TIME ${time} RETRYCOUNT 1 FORCE JUSTID LASTID 1-0`,
    "0 XGROUP SETID s g 1-0 ENTRIESREAD 1",
    `0 XCLAIM s g d 0 2-0 TIME ${time} RETRYCOUNT 1 FORCE JUSTID LASTID 2-0`,
    "0 XGROUP SETID s g 2-0 ENTRIESREAD 2",
  ]);
});

for (
  const [change, reply] of [
    ["DEL s", NO_GROUP],
    ["SET s x", WRONG_TYPE],
    ["FLUSHALL", NO_GROUP],
    ["SWAPDB 0 1", NO_GROUP],
    ["RENAME s t", NO_GROUP],
    ["XGROUP DESTROY s g", NO_GROUP],
    ["XADD t 1-0 f v", ""],
    ["XGROUP DESTROY s other", ""],
  ] as const
) {
  Deno.test(`a consumer that waits, and then ${change}`, async () => {
    const { waiting, other } = await scene(
      ["XGROUP CREATE s g $ MKSTREAM", "XGROUP CREATE s other $"],
      "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
    );
    await other.send(change);
    assert.equal(await waiting.receive(), reply);
  });
}

Deno.test("what happens to groups leaves a watched stream as it was", async () => {
  const server = await TestServer.start();
  const client = server.connect();
  await client.send("XADD s 1-0 f v", "XGROUP CREATE s g 0", "WATCH s");
  const other = server.connect();
  await other.send(
    "XREADGROUP GROUP g c STREAMS s >",
    "XCLAIM s g d 0 1-0",
    "XACK s g 1-0",
    "XSETID s 9-0",
    "XGROUP SETID s g 0",
    "XGROUP DESTROY s g",
  );
  assert.equal(
    await client.send("MULTI", "XLEN s", "EXEC"),
    "+OK\r\n+QUEUED\r\n*1\r\n:1\r\n",
  );
});

Deno.test("a consumer that asks for its history does not wait", async () => {
  const server = await TestServer.start();
  const client = server.connect();
  await client.send("XGROUP CREATE s g $ MKSTREAM");
  assert.equal(
    await client.send("XREADGROUP GROUP g c BLOCK 0 STREAMS s 0"),
    entries("s"),
  );
});

Deno.test("XREAD with + gives the last entry, as since 7.4", async () => {
  const server = await TestServer.start();
  const client = server.connect();
  await client.send("XADD s 1-0 f v", "XADD s 2-0 f v", "XADD s 3-0 f v");
  await client.send("XDEL s 3-0");
  assert.equal(await client.send("XREAD STREAMS s +"), entries("s", "2-0"));
  assert.equal(
    await client.send("XREAD COUNT 5 BLOCK 0 STREAMS nosuch s + +"),
    entries("s", "2-0"),
  );
  assert.equal(await client.send("XREAD STREAMS nosuch +"), NULL_ARRAY);
  await client.send("XGROUP CREATE s g 0");
  assert.match(
    await client.send("XREADGROUP GROUP g c STREAMS s +"),
    /^-ERR The \+ ID is meaningless in the context of XREADGROUP/,
  );
});

Deno.test("XREAD with + waits where there is no entry yet", async () => {
  const { waiting, other } = await scene([], "XREAD BLOCK 0 STREAMS s +");
  await other.send("XADD s 1-0 f v");
  assert.equal(await waiting.receive(), entries("s", "1-0"));
});

/** The reply of one entry `f v` that was claimed. */
function claimed(id: string, idleMs: number, deliveries: number): string {
  return `*1\r\n*2\r\n$1\r\ns\r\n*1\r\n*4\r\n$${id.length}\r\n${id}\r\n` +
    `*2\r\n$1\r\nf\r\n$1\r\nv\r\n:${idleMs}\r\n:${deliveries}\r\n`;
}

const PENDING = [
  "XADD s 1-0 f v",
  "XGROUP CREATE s g 0",
  "XREADGROUP GROUP g c STREAMS s >",
];

Deno.test("XREADGROUP CLAIM waits until an entry has been pending for long enough", async () => {
  const { server, waiting } = await scene(
    PENDING,
    "XREADGROUP GROUP g d BLOCK 0 CLAIM 20 STREAMS s >",
  );
  server.nowMs += 19;
  await server.elapse(0);
  assert.equal(await waiting.receive(), "");
  server.nowMs += 1;
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.equal(await waiting.receive(), claimed("1-0", 20, 1));
});

Deno.test("XREADGROUP CLAIM that waits is given what XNACK gives back", async () => {
  const { server, waiting, other } = await scene(
    PENDING,
    "XREADGROUP GROUP g d BLOCK 0 CLAIM 100000 STREAMS s >",
  );
  await other.send("XNACK s g FAIL IDS 1 1-0");
  assert.equal(await waiting.receive(), claimed("1-0", server.nowMs, 1));
});

Deno.test("XREADGROUP CLAIM gives up in time although it looks again meanwhile", async () => {
  const { server, waiting } = await scene(
    PENDING,
    "XREADGROUP GROUP g d BLOCK 30 CLAIM 20 STREAMS s >",
  );
  // Nobody has it pending any more when it is looked for.
  const client = server.connect();
  await client.send("XACK s g 1-0");
  server.nowMs += 25;
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.equal(await waiting.receive(), "");
  server.nowMs += 5;
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.equal(await waiting.receive(), NULL_ARRAY);
});

for (const streams of ["s >", "s t > >"]) {
  Deno.test(`a consumer that waits in vain for ${streams} is seen, and is created again`, async () => {
    const { server, waiting, other } = await scene(
      ["XGROUP CREATE s g $ MKSTREAM", "XGROUP CREATE t g $ MKSTREAM"],
      `XREADGROUP GROUP g c BLOCK 0 STREAMS ${streams}`,
    );
    const addAndTake = (id) =>
      other.send("MULTI", `XADD s ${id} f v`, `XGROUP SETID s g ${id}`, "EXEC");
    const SEEN_NOW = /\$1\r\nc\r\n.*idle\r\n:0\r\n/s;
    server.nowMs += 5000;
    await addAndTake("1-0");
    assert.match(await other.send("XINFO CONSUMERS s g"), SEEN_NOW);
    if (streams !== "s >") {
      assert.match(await other.send("XINFO CONSUMERS t g"), SEEN_NOW);
    }
    await other.send("XGROUP DELCONSUMER s g c");
    await addAndTake("2-0");
    assert.match(await other.send("XINFO CONSUMERS s g"), SEEN_NOW);
    assert.equal(await waiting.receive(), "");
  });
}
