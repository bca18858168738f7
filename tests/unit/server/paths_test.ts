/** A feature sends only the commands that it concerns down the general path, and INFO says so. */

import assert from "node:assert/strict";
import { type TestClient, TestServer } from "../commands/server_harness.ts";

async function start(settings: Readonly<Record<string, string>> = {}) {
  const test = await TestServer.start(settings);
  const [client, other, admin] = [0, 1, 2].map(() => test.connect());
  const counts = async () =>
    [...(await admin.send("INFO paths")).matchAll(/(\w+):(\d+)/g)]
      .map(([, name, count]) => [name, Number(count)] as const);
  /** Sends commands; the fields of `INFO paths` that they have raised, without the total. */
  const paths = async (...commands: string[]) => {
    const before = new Map(await counts());
    // The second INFO counts itself.
    before.set(
      "general_path_no_kernel",
      before.get("general_path_no_kernel")! + 1,
    );
    await client.send(...commands);
    return Object.fromEntries(
      (await counts())
        .filter(([name]) => name !== "general_path_commands")
        .map(([name, count]) => [
          name.replace(/general_path_|fast_|_commands/g, ""),
          count - before.get(name)!,
        ])
        .filter(([, count]) => count !== 0),
    );
  };
  return { test, client, other, admin, paths };
}

const GET_AND_SET = ["SET key:1 v", "GET key:1"];

Deno.test("each command is counted once, by its path", async () => {
  const { paths, admin } = await start();
  assert.deepEqual(
    await paths(...GET_AND_SET, "TYPE key:1", "SET key:1 v GET"),
    { lane: 2, no_kernel: 1, kernel_declined: 1 },
  );
  assert.deepEqual(
    await paths("EVAL return(redis.call('GET','a')) 0"),
    { lane: 1, no_kernel: 1 },
  );
  await admin.send("CONFIG RESETSTAT");
  assert.match(
    await admin.send("INFO paths"),
    /fast_lane_commands:0\r\ngeneral_path_commands:1\r\n/,
  );
});

Deno.test("a blocked client is served before the writer's next command", async () => {
  const { paths, client, other } = await start();
  await other.send("BLPOP jobs 0");
  assert.deepEqual(await paths(...GET_AND_SET), { lane: 2 });
  assert.equal(await client.send("RPUSH jobs a", "LLEN jobs"), ":1\r\n:0\r\n");
  assert.equal(await other.receive(), "*2\r\n$4\r\njobs\r\n$1\r\na\r\n");
});

Deno.test("a kernel's write aborts the transactions that watch its key", async () => {
  const { paths, other } = await start();
  const key = "k".repeat(100);
  for (const written of [`a${key}`, key]) {
    await other.send(`WATCH ${key}`);
    assert.deepEqual(await paths(`SET ${written} v`), { lane: 1 });
    assert.equal(
      await other.send("MULTI", "EXEC"),
      written === key ? "+OK\r\n*-1\r\n" : "+OK\r\n*0\r\n",
    );
  }
});

Deno.test("tracking costs only the reads that it remembers", async () => {
  const { paths, client, other } = await start();
  await other.send("HELLO 3", "CLIENT TRACKING ON BCAST PREFIX key:");
  await client.send("HELLO 3", "CLIENT TRACKING ON");
  assert.deepEqual(await paths(...GET_AND_SET), { lane: 1, client_state: 1 });
  const invalidation = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$5\r\nkey:1\r\n";
  assert.equal(await other.receive(), invalidation);
  assert.equal(
    await client.send("SET key:1 w", "SET else v"),
    `+OK\r\n${invalidation}+OK\r\n`,
  );
  assert.equal(await other.receive(), invalidation);
});

Deno.test("a restricted user's commands run in the lane until they are denied", async () => {
  const { paths, client, admin } = await start();
  await admin.send("ACL SETUSER u on nopass ~key:* +@all -flushall -incr");
  await client.send("AUTH u x");
  assert.deepEqual(await paths(...GET_AND_SET), { lane: 2 });
  const denied = async (command: string) =>
    assert.match(await client.send(command), /^-NOPERM/, command);
  await denied("GET else");
  await denied("MSET key:1 v else v");
  await denied("INCR key:2");
  await admin.send("ACL SETUSER u resetkeys %R~key:*");
  await denied("SET key:1 v");
  assert.match(
    await client.send("MULTI", "GET key:1", "SET key:1 v", "EXEC"),
    /^\+OK\r\n\+QUEUED\r\n-NOPERM.*\r\n-EXECABORT/,
  );
});

Deno.test("patterns beyond the core's room are checked on the general path", async () => {
  const { paths, client, admin } = await start();
  const patterns = Array.from({ length: 1000 }, (_, at) => `~tenant${at}:*`);
  await admin.send(`ACL SETUSER u on nopass +@all ${patterns.join(" ")}`);
  await client.send("AUTH u x");
  assert.deepEqual(
    await paths("GET tenant0:a", "GET tenant999:a"),
    { lane: 1, permissions: 1 },
  );
  assert.match(await client.send("GET tenant1000:a"), /^-NOPERM/);
});

Deno.test("notifications cost only the commands that may raise them", async () => {
  const { paths, other, admin } = await start();
  await other.send("PSUBSCRIBE __key*");
  const commands = [...GET_AND_SET, "SET a v EX 9", "RPUSH l a", "LPOP l"];
  const concerned = async (classes: string) => {
    await admin.send(`CONFIG SET notify-keyspace-events E${classes}`);
    return 5 - ((await paths(...commands)).lane ?? 0);
  };
  assert.equal(await concerned("x"), 0);
  assert.equal(await concerned("l"), 2);
  assert.equal(await concerned("g"), 2);
  assert.equal(await concerned("A"), 4);
  assert.equal(await concerned("m"), 5);
});

Deno.test("a pause of writes leaves the lane open for reads", async () => {
  const { paths, client, admin } = await start();
  await admin.send("CLIENT PAUSE 100000 WRITE");
  assert.deepEqual(await paths("GET a"), { lane: 1 });
  assert.equal(await client.send("PFCOUNT a"), "");
  await admin.send("CLIENT UNPAUSE");
  assert.equal(await client.receive(), ":0\r\n");
});

Deno.test("only MONITOR, a slow log of everything and the option close the lane for all", async () => {
  const { paths, other, admin } = await start();
  const under = async (settings: string) => {
    await admin.send(`CONFIG SET ${settings}`);
    return await paths(...GET_AND_SET);
  };
  assert.deepEqual(await under("latency-monitor-threshold 1"), { lane: 2 });
  assert.deepEqual(await under("slowlog-log-slower-than 1"), { lane: 2 });
  assert.deepEqual(await under("slowlog-log-slower-than 0"), { monitoring: 2 });
  assert.deepEqual(await under("fast-lane no"), { lane_off: 2 });
  await other.send("MONITOR");
  assert.deepEqual(
    await under("fast-lane yes slowlog-log-slower-than -1"),
    { monitoring: 2 },
  );
});

/** Has the clock move each time that it is read. */
async function slowly(test: TestServer, client: TestClient, stepMs: number) {
  let { nowMs } = test;
  Object.defineProperty(test, "nowMs", { get: () => nowMs += stepMs });
  await client.send(...GET_AND_SET);
  stepMs = 0;
}

Deno.test("a slow log below a millisecond sees each kernel", async () => {
  const { test, client } = await start({ "slowlog-log-slower-than": "100" });
  await slowly(test, client, 0.2);
  assert.match(await client.send("SLOWLOG GET"), /^\*2\r\n.*GET.*SET/s);
});

Deno.test("the latency monitor sees a slow batch of kernels", async () => {
  const { test, client } = await start({ "latency-monitor-threshold": "100" });
  await client.send(...GET_AND_SET);
  assert.equal(await client.send("LATENCY LATEST"), "*0\r\n");
  await slowly(test, client, 200);
  assert.match(await client.send("LATENCY LATEST"), /command-batch/);
});

Deno.test("a transaction that arrives whole runs in the lane, as one batch of effects", async () => {
  const { test, paths, other } = await start();
  await other.send("BLPOP jobs 0");
  const queued = ["RPUSH jobs a", "SET k v GET", "LLEN jobs"];
  assert.deepEqual(
    await paths("SET before v", "MULTI", ...queued, "EXEC", "SET after v"),
    { lane: 6, kernel_declined: 1 },
  );
  assert.deepEqual(test.takeBatches(), [
    { isTransaction: false, effects: ["0 SET before v"] },
    { isTransaction: true, effects: ["0 RPUSH jobs a", "0 SET k v"] },
    { isTransaction: false, effects: ["0 LPOP jobs"] },
    { isTransaction: false, effects: ["0 SET after v"] },
  ]);
});

Deno.test("a transaction has the same replies wherever its bytes are split", async () => {
  const { client } = await start();
  const bytes = "*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n" +
    "*3\r\n$5\r\nBLPOP\r\n$1\r\nl\r\n$1\r\n0\r\n*1\r\n$4\r\nEXEC\r\n";
  for (let cut = 1; cut <= bytes.length; cut++) {
    const first = await client.sendRaw(bytes.slice(0, cut));
    const rest = cut < bytes.length
      ? await client.sendRaw(bytes.slice(cut))
      : "";
    assert.equal(
      first + rest,
      "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$-1\r\n*-1\r\n",
    );
  }
});

Deno.test("a transaction after WATCH runs in the lane only while it would commit", async () => {
  const { test, paths, client, other, admin } = await start();
  const transaction = ["MULTI", "SET k 2", "EXEC"];
  const ABORTED = /\+QUEUED\r\n\*-1\r\n$/;
  await client.send("WATCH k");
  assert.deepEqual(await paths(...transaction), { lane: 3 });
  assert.match(await admin.send("INFO clients"), /total_watched_keys:0\r/);
  await client.send("WATCH k");
  assert.match(await client.send("SET k 1", ...transaction), ABORTED);
  await client.send("WATCH k");
  await other.send("SET k 1 PX 10");
  assert.match(await client.send(...transaction), ABORTED);
  await client.send("WATCH k");
  test.nowMs += 11;
  assert.match(await client.send(...transaction), ABORTED);
});
