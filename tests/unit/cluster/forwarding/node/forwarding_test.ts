import { strict as assert } from "node:assert";
import { ConnectionClosedError, ReplyError } from "../../../../_support/mod.ts";
import {
  simulate,
  type SimulatedClient,
  type SimulatedServer,
} from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { ForwardingCluster, pipeline } from "./_cluster.ts";

/** Keys that a server has itself, whatever others have. */
function keyCount(server: SimulatedServer): number {
  return server.server!.keyspace.size(0);
}

Deno.test("any node answers for the keys of all, and keeps none of others", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const keys = [0, 1, 2].map((index) => cluster.key(index));
    const client = await cluster.servers[0].connect();
    const other = await cluster.servers[1].connect();
    const [a, b, c] = keys;
    assert.deepEqual(
      await pipeline(client, `SET ${a} 1`, `SET ${b} 2`, `SET ${c} 3`),
      ["OK", "OK", "OK"],
    );
    assert.deepEqual(
      await pipeline(other, `MGET ${c} ${a} ${b} ${c}`, "DBSIZE"),
      [["3", "1", "2", "3"], 3],
    );
    assert.deepEqual(cluster.servers.map(keyCount), [1, 1, 1]);
  });
});

Deno.test("commands of a pipeline run one after another, wherever they run", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const client = await cluster.servers[0].connect();
    const [a, b, c] = [0, 1, 2].map((index) => cluster.key(index));
    world.network.setQuality(
      cluster.servers[0].machine,
      cluster.servers[1].machine,
      { latencyMs: 50 },
    );
    assert.deepEqual(
      await pipeline(
        client,
        ...[`SET ${b} 1`, `GET ${b}`, "PING", "NOSUCH", `INCR ${a}`, "GET"],
        ...[`INCR ${c}`, `INCR ${b}`, `EVAL return{KEYS[1]} 1 ${c}`, "DBSIZE"],
      ),
      [
        ...["OK", "1", "PONG"],
        "-ERR unknown command 'NOSUCH'",
        ...[1, "-ERR wrong number of arguments for 'get' command"],
        ...[1, 2, [c], 3],
      ],
    );
  });
});

Deno.test("a protocol error comes behind the replies that are under way", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const client = await cluster.servers[0].connect();
    client.post("INCR", cluster.key(1));
    client.postBytes("*1\r\n+no\r\n");
    assert.equal(await client.reply(), 1);
    assert.match(String(await client.reply()), /Protocol error/);
    await assert.rejects(client.reply(), ConnectionClosedError);
  });
});

Deno.test("a long reply flows through, and a client that does not read it holds up nobody", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, two] = cluster.servers;
    const key = cluster.key(1);
    const value = "0123456789".repeat(100_000);
    const quick = await one.connect();
    assert.equal(await quick.call("SET", key, value), "OK");
    const slow = await one.connect();
    slow.isReading = false;
    for (let i = 0; i < 10; i++) slow.post("GET", key);
    await world.run(2000);
    const startMs = world.time.nowMs;
    assert.equal(await quick.call("STRLEN", key), value.length);
    assert.ok(world.time.nowMs - startMs < 50);
    // What waits for it waits where the value is, and not all of that either.
    const waiting = [...one.server!.clients.all()]
      .map(({ port }) => port.outputBytes());
    assert.ok(Math.max(...waiting) < 2_000_000, `${waiting}`);
    assert.ok(two.server!.core.x.memoryUsed() < 20_000_000);
    slow.isReading = true;
    for (let i = 0; i < 10; i++) assert.equal(await slow.reply(), value);
  });
});

Deno.test("a scan goes through all shards, and gives every key once", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const client = await cluster.servers[0].connect();
    const keys = [0, 1, 2].flatMap((index) =>
      Array.from({ length: 60 }, (_, number) => cluster.key(index, number))
    );
    await pipeline(client, ...keys.map((key) => `SET ${key} 1`));
    const found: string[] = [];
    let cursor = "0";
    do {
      const step = await client.call("SCAN", cursor, "COUNT", 7);
      const [next, names] = step as [string, string[]];
      found.push(...names);
      cursor = next;
      assert.ok(Number.isSafeInteger(Number(cursor)));
    } while (cursor !== "0");
    assert.deepEqual(found.toSorted(), keys.toSorted());
    assert.deepEqual(await pipeline(client, "SCAN x", "SCAN 0 NOSUCH"), [
      "-ERR invalid cursor",
      "-ERR syntax error",
    ]);
    assert.ok(keys.includes(await client.call("RANDOMKEY") as string));
    await client.call("FLUSHALL");
    assert.deepEqual(cluster.servers.map(keyCount), [0, 0, 0]);
    assert.equal(await client.call("RANDOMKEY"), null);
    const [, none] = await client.call("SCAN", "0", "MATCH", "*") as unknown[];
    assert.deepEqual(none, []);
  });
});

Deno.test("scripts and functions are known to all nodes", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const client = await cluster.servers[0].connect();
    const other = await cluster.servers[1].connect();
    const sha = await client.call("SCRIPT", "LOAD", "return KEYS[1]") as string;
    const library = "#!lua name=l\nredis.register_function('f', " +
      "function(keys) return redis.call('INCR', keys[1]) end)";
    assert.equal(await client.call("FUNCTION", "LOAD", library), "l");
    for (let index = 0; index < 3; index++) {
      const key = cluster.key(index);
      assert.equal(await other.call("EVALSHA", sha, 1, key), key);
      assert.equal(await other.call("FCALL", "f", 1, key), 1);
    }
    assert.deepEqual(
      await pipeline(other, `SCRIPT EXISTS ${sha} ${sha.replace(/./, "x")}`),
      [[1, 0]],
    );
    assert.deepEqual(await pipeline(client, "SCRIPT KILL", "FUNCTION FLUSH"), [
      "-NOTBUSY No scripts in execution right now.",
      "OK",
    ]);
    const [key] = [cluster.key(2)];
    assert.deepEqual(await pipeline(other, `FCALL f 1 ${key}`), [
      "-ERR Function not found",
    ]);
  });
});

Deno.test("a transaction runs whole where its keys are, and a watched key counts there", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const [one, two] = [
      await cluster.servers[0].connect(),
      await cluster.servers[1].connect(),
    ];
    const [a, b] = [cluster.key(1, 0), cluster.key(1, 1)];
    const far = cluster.key(2);
    assert.deepEqual(
      await pipeline(
        one,
        ...["MULTI", `INCR ${a}`, "PING", `INCR ${b}`, `LPUSH ${a} x`, "EXEC"],
      ),
      [
        ...["OK", "QUEUED", "QUEUED", "QUEUED", "QUEUED"],
        [
          1,
          "PONG",
          1,
          replyError(
            "WRONGTYPE Operation against a key holding the wrong kind of value",
          ),
        ],
      ],
    );
    // Nobody has touched it.
    assert.deepEqual(
      await pipeline(one, `WATCH ${a}`, "MULTI", `INCR ${b}`, "EXEC"),
      ["OK", "OK", "QUEUED", [2]],
    );
    await one.call("WATCH", a);
    await two.call("INCR", a);
    assert.deepEqual(
      await pipeline(one, "MULTI", `INCR ${b}`, "EXEC", `GET ${b}`),
      ["OK", "QUEUED", null, "2"],
    );
    await one.call("WATCH", a);
    await two.call("INCR", a);
    assert.deepEqual(
      await pipeline(one, "UNWATCH", "MULTI", `INCR ${b}`, "EXEC"),
      ["OK", "OK", "QUEUED", [3]],
    );
    assert.equal(
      await cluster.servers[0].info("cluster_transactions_committed"),
      "0",
    );
    assert.deepEqual(
      await pipeline(one, `WATCH ${a}`, "MULTI", `INCR ${far}`, "EXEC"),
      ["OK", "OK", "QUEUED", [1]],
    );
    assert.equal(
      await cluster.servers[0].info("cluster_transactions_committed"),
      "1",
    );
  });
});

function replyError(text: string): ReplyError {
  return new ReplyError(text);
}

Deno.test("the database, the protocol and the name of a client go with its commands", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const client = await cluster.servers[0].connect();
    const key = cluster.key(1);
    await pipeline(client, "CLIENT SETNAME me", "SELECT 3", `HSET ${key} a 1`);
    assert.equal(cluster.servers[1].server!.keyspace.size(3), 1);
    assert.deepEqual(await client.call("HGETALL", key), ["a", "1"]);
    await client.call("HELLO", 3);
    assert.deepEqual(await client.call("HGETALL", key), new Map([["a", "1"]]));
    const names = [...cluster.servers[1].server!.clients.all()]
      .filter(({ origin }) => origin !== undefined).map(({ name }) => name);
    assert.deepEqual(names, ["me"]);
    // A transaction may select another for the time behind it.
    assert.deepEqual(
      await pipeline(
        client,
        ...["MULTI", "SELECT 4", `SET ${key} x`, "EXEC", `GET ${key}`],
        ...["MULTI", "SELECT 5", `GET ${key}`, "DISCARD", `GET ${key}`],
      ),
      [
        ...["OK", "QUEUED", "QUEUED", ["OK", "OK"], "x"],
        ...["OK", "QUEUED", "QUEUED", "OK", "x"],
      ],
    );
  });
});

Deno.test("CLIENT REPLY silences what others reply, too", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const client = await cluster.servers[0].connect();
    const [a, b] = [cluster.key(0), cluster.key(1)];
    for (
      const line of [
        ...["CLIENT REPLY SKIP", `INCR ${b}`, `INCR ${b}`],
        ...["CLIENT REPLY OFF", `INCR ${b}`, `MGET ${a} ${b}`, "NOSUCH"],
        ...["MULTI", `INCR ${b}`, "EXEC", "CLIENT REPLY ON", `INCR ${b}`],
      ]
    ) client.post(...line.split(" "));
    assert.deepEqual(
      [await client.reply(), await client.reply(), await client.reply()],
      [2, "OK", 5],
    );
  });
});

Deno.test("a client waits for keys elsewhere until it is served, out of time, told or gone", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, two] = cluster.servers;
    const client = await one.connect();
    const other = await two.connect();
    const [a, b] = [cluster.key(1, 0), cluster.key(1, 1)];
    client.post("BLPOP", a, b, 0);
    client.post("PING");
    await world.run(100);
    assert.equal(await one.info("blocked_clients"), "1");
    await other.call("RPUSH", b, "x");
    assert.deepEqual(
      [await client.reply(), await client.reply()],
      [[b, "x"], "PONG"],
    );
    assert.equal(await client.call("BLPOP", a, 0.05), null);
    const id = await client.call("CLIENT", "ID") as number;
    for (
      const [how, expected] of [
        ["TIMEOUT", null],
        ["ERROR", /^UNBLOCKED/],
      ] as const
    ) {
      client.post("BLPOP", a, 0);
      await world.run(100);
      assert.equal(await one.call("CLIENT", "UNBLOCK", id, how), 1);
      const reply = await client.reply();
      if (expected === null) assert.equal(reply, null);
      else assert.match((reply as Error).message, expected);
    }
    client.post("BLPOP", a, 0);
    await world.run(100);
    client.close();
    await world.run(100);
    await other.call("RPUSH", a, "stays");
    assert.equal(await other.call("LLEN", a), 1);
  });
});

Deno.test("rights are those of the client's node: neither more nor less", async () => {
  await simulate(async (world) => {
    const settings = "cluster-direct-port-offset 621";
    const cluster = await ForwardingCluster.start(world, 2, settings);
    const [one, two] = cluster.servers;
    const mine = cluster.key(1, 0);
    const others = cluster.key(1, 1);
    await one.call(
      ...["ACL", "SETUSER", "app", "on", ">pw", `~${mine}`, "+@all", "-incrby"],
    );
    // The same name means nobody there.
    two.server!.access.users.set("app", ["off", "-@all"]);
    const client = await one.connect();
    await client.call("AUTH", "app", "pw");
    const script = "return redis.pcall(ARGV[1], ARGV[2], 'x')";
    assert.deepEqual(
      await pipeline(
        client,
        `SET ${mine} 1`,
        `GET ${others}`,
        `INCRBY ${mine} 1`,
      ),
      [
        "OK",
        "-NOPERM No permissions to access a key",
        "-NOPERM User app has no permissions to run the 'incrby' command",
      ],
    );
    const run = async (...args: string[]) => {
      client.post("EVAL", script, 1, mine, ...args);
      return String(await client.reply());
    };
    assert.equal(await run("APPEND", mine), "2");
    assert.match(await run("APPEND", others), /No permissions to access a key/);
    assert.match(
      await run("INCRBY", mine),
      /no permissions to run the 'incrby'/,
    );
    const direct = await one.connect(7000);
    await direct.call("ACL", "SETUSER", "app", "+incrby");
    assert.match(await run("INCRBY", mine), /not an integer/);
    await direct.call("ACL", "SETUSER", "app", "resetkeys");
    assert.match(await run("APPEND", mine), /NOPERM/);
  });
});

Deno.test("messages reach the subscribers of all nodes, also from a transaction elsewhere", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const clients: SimulatedClient[] = [];
    for (const server of cluster.servers) clients.push(await server.connect());
    for (const client of clients) await client.call("SUBSCRIBE", "news");
    const sender = await cluster.servers[0].connect();
    assert.equal(await sender.call("PUBLISH", "news", "1"), 3);
    await pipeline(
      sender,
      "MULTI",
      `INCR ${cluster.key(2)}`,
      "PUBLISH news 2",
      "EXEC",
    );
    await sender.call(
      "EVAL",
      "redis.call('PUBLISH', 'news', '3')",
      1,
      cluster.key(1),
    );
    for (const client of clients) {
      const heard: unknown[] = [];
      for (let i = 0; i < 3; i++) {
        heard.push((await client.reply() as string[])[2]);
      }
      assert.deepEqual(heard.toSorted(), ["1", "2", "3"]);
    }
  });
});

Deno.test("when a node dies, reads find the next one, and nobody hears a guess about a write", async () => {
  await simulate(async (world) => {
    const settings = "cluster-require-full-coverage no";
    const cluster = await ForwardingCluster.start(world, 3, settings);
    const [one, two] = cluster.servers;
    const client = await one.connect();
    const writer = await one.connect();
    const key = cluster.key(1);
    await client.call("GET", key);
    await writer.call("GET", key);
    two.stop();
    client.post("GET", key);
    writer.post("INCR", key);
    await world.run(20);
    two.goOn();
    two.kill();
    await assert.rejects(writer.reply(), ConnectionClosedError);
    await cluster.claim(slotOfKey(key), 2);
    assert.equal(await client.reply(), null);
    // Somebody may serve it soon, or not.
    cluster.servers[2].kill();
    await world.run(10);
    const startMs = world.time.nowMs;
    const [reply] = await pipeline(client, `SET ${key} 1`);
    assert.match(String(reply), /^-CLUSTERDOWN /);
    assert.ok(world.time.nowMs - startMs >= 5000);
    assert.deepEqual(await pipeline(client, `SET ${cluster.key(0)} 1`), ["OK"]);
    await world.run(10_000);
    const lateMs = world.time.nowMs;
    assert.match(
      String(await pipeline(client, `SET ${key} 1`)),
      /^-CLUSTERDOWN /,
    );
    assert.ok(world.time.nowMs - lateMs < 50, "nobody waits for it any more");
  });
});

Deno.test("PUBSUB counts the subscribers of all nodes, and on a direct port those of one", async () => {
  await simulate(async (world) => {
    const { servers } = await ForwardingCluster.start(
      world,
      3,
      "cluster-direct-port-offset 621",
    );
    const clients = [];
    for (const server of [servers[0], servers[1], servers[1]]) {
      clients.push(await server.connect());
      await clients.at(-1).call("SUBSCRIBE", "room");
      await clients.at(-1).call("PSUBSCRIBE", "r*");
    }
    const questions = [
      "PUBSUB NUMSUB room",
      "PUBSUB CHANNELS",
      "PUBSUB NUMPAT",
      "PUBLISH room 1",
    ];
    const answersAt = async (port) =>
      pipeline(await servers[2].connect(port), ...questions);
    assert.deepEqual(await answersAt(6379), [["room", 3], ["room"], 1, 6]);
    assert.deepEqual(await answersAt(7000), [["room", 0], [], 0, 0]);
    // A transaction runs in the shard of its key, which may have no subscriber.
    for (const key of ["a", "b", "c"]) {
      const transaction = ["MULTI", `GET ${key}`, ...questions, "EXEC"];
      const replies = await pipeline(
        await servers[0].connect(),
        ...transaction,
      );
      assert.deepEqual(replies.at(-1), [null, ["room", 3], ["room"], 1, 6]);
    }
    clients[0].close();
    await world.run(200);
    assert.deepEqual(await answersAt(6379), [["room", 2], ["room"], 1, 4]);
    servers[1].kill();
    await world.run(7000);
    assert.deepEqual(await servers[2].call("PUBSUB", "NUMSUB", "room"), [
      "room",
      0,
    ]);
  });
});
