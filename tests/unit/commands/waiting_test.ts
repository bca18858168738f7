/** Clients whose command waits: what it may do when it is served, and who knows of it. */
import assert from "node:assert/strict";
import { type TestClient, TestServer } from "./server_harness.ts";
import { engineSuite, infoField } from "../../suites/_engines.ts";
import { encodeCommand, sleep, toPlain } from "../../_support/mod.ts";

const SHOWN = /\+\S+ \[\S+ \S+\] (.*)\r\n/g;

async function waiter(
  server: TestServer,
  command: string,
  ...setup: string[]
): Promise<TestClient> {
  const client = server.connect();
  if (setup.length > 0) await client.send(...setup);
  assert.equal(await client.send(command), "", `${command} waits`);
  return client;
}

// ------------------------------------------------------------------- its time

const suite = engineSuite("blocked clients are not served expired keys");

for (
  const [command, push, key, reply] of [
    [["BLPOP", "k", 0], ["RPUSH", "k", "a"], "k", ["k", "a"]],
    [["BLMOVE", "k", "l", "LEFT", "LEFT", 0], ["RPUSH", "k", "a"], "k", "a"],
    [["BLMOVEM", "k", "l", "LEFT", "LEFT", 0], ["RPUSH", "k", "a"], "k", ["a"]],
    [["BZPOPMIN", "k", 0], ["ZADD", "k", 1, "a"], "k", ["k", "a", "1"]],
    [["BZMOVE", "k", "l", "MIN", 0], ["ZADD", "k", 1, "a"], "k", [["a", "1"]]],
    [
      ["XREAD", "BLOCK", 0, "STREAMS", "k", 0],
      ["XADD", "k", "1-1", "f", "a"],
      "k",
      [["k", [["1-1", ["f", "a"]]]]],
    ],
  ] as const
) {
  suite(
    `${
      command[0]
    } is not served with what outlived its time in the same transaction`,
    async ({ server, client }) => {
      using waiting = await server.connect({ timeoutMs: 60_000 });
      await waiting.write(encodeCommand(command));
      while (await infoField(client, "blocked_clients") !== "1") await sleep(5);
      await client.pipeline([
        ["MULTI"],
        push,
        ["PEXPIRE", key, 10],
        ["DEBUG", "SLEEP", 0.05],
        ["EXEC"],
      ]);
      assert.equal(await client.call("EXISTS", key), 0);
      assert.equal(await infoField(client, "blocked_clients"), "1");
      await client.call(...push);
      assert.deepEqual(toPlain((await waiting.readReply()).value), reply);
    },
  );
}

suite(
  "a client is not served with what a slow script has let pass its time",
  async ({ server, client }) => {
    using waiting = await server.connect({ timeoutMs: 60_000 });
    await waiting.write(encodeCommand(["BLPOP", "l", 0]));
    while (await infoField(client, "blocked_clients") !== "1") await sleep(5);
    const script =
      "redis.call('RPUSH', 'l', 'a') redis.call('PEXPIRE', 'l', 1) " +
      "for i = 1, 3e6 do end return redis.call('LLEN', 'l')";
    assert.equal(await client.call("EVAL", script, 0), 1);
    assert.equal(await infoField(client, "blocked_clients"), "1");
    await client.call("RPUSH", "l", "b");
    assert.deepEqual(toPlain((await waiting.readReply()).value), ["l", "b"]);
  },
);

// ----------------------------------------------------------------- its rights

Deno.test("a client that waits has lost the rights that its user lost meanwhile", async () => {
  for (
    const [command, push] of [
      ["BLPOP k 0", "RPUSH k a"],
      ["BZPOPMIN k 0", "ZADD k 1 a"],
      ["XREAD BLOCK 0 STREAMS k $", "XADD k 1-1 f v"],
    ]
  ) {
    for (const loss of ["resetkeys", "-@all"]) {
      const server = await TestServer.start();
      const admin = server.connect();
      await admin.send("ACL SETUSER u on >p +@all ~*");
      const client = await waiter(server, command, "AUTH u p");
      await admin.send(`ACL SETUSER u ${loss}`);
      await admin.send(push);
      assert.match(await client.receive(), /^-NOPERM /, `${command}, ${loss}`);
      assert.equal(await admin.send("EXISTS k"), ":1\r\n");
      const [name] = command.toLowerCase().split(" ");
      assert.match(
        await admin.send("INFO commandstats"),
        new RegExp(`cmdstat_${name}:calls=0,.*,rejected_calls=1,`),
      );
    }
  }
});

Deno.test("a client that waits is refused what would take memory that there is not", async () => {
  const server = await TestServer.start();
  const client = await waiter(server, "BLMOVE k l LEFT LEFT 0");
  const other = server.connect();
  await other.send("MULTI", "RPUSH k a", "CONFIG SET maxmemory 1", "EXEC");
  assert.match(await client.receive(), /^-OOM /);
  assert.equal(await other.send("LLEN k"), ":1\r\n");
});

Deno.test("a pause holds up who waits, and serves it when it ends", async () => {
  const server = await TestServer.start();
  const client = await waiter(server, "BLPOP k 0");
  const other = server.connect();
  await other.send("MULTI", "RPUSH k a", "CLIENT PAUSE 1000 WRITE", "EXEC");
  assert.equal(await client.receive(), "");
  assert.equal(await other.send("LLEN k"), ":1\r\n");
  await other.send("CLIENT UNPAUSE");
  assert.equal(await client.receive(), "*2\r\n$1\r\nk\r\n$1\r\na\r\n");
});

// ------------------------------------------------------------- who knows of it

Deno.test("MONITOR shows a command that waits when it comes, and once", async () => {
  const server = await TestServer.start();
  const monitor = server.connect();
  await monitor.send("MONITOR");
  const shown = async () =>
    [...(await monitor.receive()).matchAll(SHOWN)].map(([, text]) => text);
  await waiter(server, "BLPOP k 0");
  assert.deepEqual(await shown(), ['"BLPOP" "k" "0"']);
  const other = server.connect();
  await other.send("RPUSH k a");
  assert.deepEqual(await shown(), ['"RPUSH" "k" "a"']);
  await waiter(server, "BLPOP k 0.01");
  assert.deepEqual(await shown(), ['"BLPOP" "k" "0.01"']);
  server.nowMs += 20;
  await new Promise((resolve) => setTimeout(resolve, 50));
  assert.deepEqual(await shown(), []);
});

Deno.test("INFO counts the keys that clients wait for, and the clients that will not wait for ever", async () => {
  const server = await TestServer.start();
  const other = server.connect();
  const figures = async () =>
    [...(await other.send("INFO clients")).matchAll(
      /(?:total_blocking\w*|clients_in_timeout_table):(\d+)/g,
    )].map(([, count]) => Number(count));
  assert.deepEqual(await figures(), [0, 0, 0]);
  await other.send("XGROUP CREATE s g $ MKSTREAM");
  await waiter(server, "BLPOP a b a 0");
  await waiter(server, "BLPOP a 100");
  const client = await waiter(
    server,
    "XREADGROUP GROUP g c BLOCK 0 STREAMS s >",
  );
  assert.deepEqual(await figures(), [1, 3, 1]);
  await client.hangUp();
  assert.deepEqual(await figures(), [1, 2, 0]);
});

Deno.test("a client that waited for several streams is given what there is in all of them", async () => {
  const entry = (key: string) =>
    `*2\r\n$1\r\n${key}\r\n*1\r\n*2\r\n$3\r\n9-0\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n`;
  for (
    const command of [
      "XREAD BLOCK 0 STREAMS s t $ $",
      "XREADGROUP GROUP g c BLOCK 0 STREAMS s t > >",
    ]
  ) {
    const server = await TestServer.start();
    const other = server.connect();
    await other.send(
      "XGROUP CREATE s g $ MKSTREAM",
      "XGROUP CREATE t g $ MKSTREAM",
    );
    const client = await waiter(server, command);
    await other.send("MULTI", "XADD t 9-0 f v", "XADD s 9-0 f v", "EXEC");
    assert.equal(await client.receive(), `*2\r\n${entry("s")}${entry("t")}`);
  }
});
