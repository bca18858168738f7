/** Cross-shard transactions: WATCH, scripts, limits, and what others see of them. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { startShards } from "../../events/node/_cluster.ts";
import { pipeline } from "../../forwarding/node/_cluster.ts";
import { spanning } from "./_spanning.ts";

spanning(
  "a key that is watched in any shard fails the transaction when it changes",
  async ({ servers, keys, client }) => {
    const transaction = [
      "MULTI",
      ...keys.map((key) => `INCR count${key}`),
      "EXEC",
    ];
    const watches = [[keys.join(" ")], keys, keys.toReversed()];
    for (
      const watch of watches.map((all) => all.map((one) => `WATCH ${one}`))
    ) {
      for (const changed of keys) {
        await pipeline(client, ...watch);
        await servers[1].call("INCR", changed);
        assert.equal((await pipeline(client, ...transaction)).at(-1), null);
      }
      await pipeline(client, ...watch, "UNWATCH");
      await servers[1].call("INCR", keys[2]);
      await pipeline(client, ...watch);
      const own = keys.map((key) => `INCR ${key}`);
      assert.equal(
        (await pipeline(client, "MULTI", ...own, "EXEC")).at(-1).length,
        3,
      );
    }
    assert.equal(
      await client.call("EXISTS", ...keys.map((key) => `count${key}`)),
      0,
    );
  },
);

spanning(
  "commands without keys keep their places in a transaction's reply",
  async ({ keys: [a, b], client }) => {
    const replies = await pipeline(
      client,
      ...["MULTI", `SET ${a} 1`, "ECHO x", "SELECT 2", `INCR ${b}`, "DBSIZE"],
      ...["CONFIG GET maxmemory", "EXEC", `MGET ${a} ${b}`],
    );
    assert.deepEqual(replies.slice(-2), [
      ["OK", "x", "OK", 1, 1, [
        "maxmemory",
        "0",
      ]],
      [null, "1"],
    ]);
  },
);

spanning(
  "a script that fails leaves no write and no message in any shard",
  async ({ world, servers, keys, client }) => {
    const listener = await servers[0].connect();
    await listener.call("SUBSCRIBE", "news");
    const script = `
    for i = 2, #ARGV do redis.call('SET', ARGV[i], ARGV[1]) end
    redis.call('PUBLISH', 'news', ARGV[1])
    redis.call('INCR', ARGV[#ARGV])`;
    await assert.rejects(
      client.call("EVAL", script, 0, "text", ...keys),
      /ERR value is not an integer or out of range script: \w+, on @user_script:4\./,
    );
    assert.equal(await client.call("DBSIZE"), 0);
    await client.call("EVAL", script, 0, "7", ...keys);
    assert.deepEqual(await client.call("MGET", ...keys), ["7", "7", "8"]);
    await world.run(10);
    assert.deepEqual(await listener.reply(), ["message", "news", "7"]);
  },
);

spanning(
  "without rollback, a failed script keeps what it wrote before the error",
  async ({ keys: [a, b, c], client }) => {
    const script =
      `redis.call('SET', KEYS[1], 'x') redis.call('SET', KEYS[2], 'x')
    redis.call('INCR', KEYS[2]) redis.call('SET', KEYS[3], 'x')`;
    await assert.rejects(
      client.call("EVAL", script, 3, a, b, c),
      /not an integer/,
    );
    assert.deepEqual(await client.call("MGET", a, b, c), ["x", "x", null]);
  },
  "lua-transactional no",
);

spanning(
  "a script that leaves its shard has run once",
  async ({ keys: [a, b, c], client }) => {
    const script = `redis.call('INCR', KEYS[1])
    return select(2, pcall(redis.call, 'INCR', ARGV[1]))`;
    for (let round = 1; round <= 4; round++) {
      assert.equal(await client.call("EVAL", script, 1, a, c), 2 * round - 1);
      assert.equal(await client.call("EVAL", script, 1, b, c), 2 * round);
    }
    assert.deepEqual(await client.call("MGET", a, b), ["4", "4"]);
  },
);

spanning(
  "commands can be called from coroutines, sorting and replacement callbacks",
  async ({ keys, client }) => {
    await client.call("MSET", keys[0], 3, keys[1], 1, keys[2], 2);
    const script = `
    local get = function(key) return redis.call('GET', key) end
    table.sort(ARGV, function(a, b) return get(a) < get(b) end)
    local each = coroutine.wrap(function() coroutine.yield(get(ARGV[3])) end)
    return {ARGV, each(), (table.concat(ARGV, ' '):gsub('%S+', get))}`;
    const reply = await client.call("EVAL", script, 0, ...keys);
    assert.deepEqual(reply, [[keys[1], keys[2], keys[0]], "3", "1 2 3"]);
  },
);

spanning(
  "EVALSHA finds a script that EVAL ran in another shard",
  async ({ servers, keys, client }) => {
    const script = "return redis.call('INCR', KEYS[1])";
    const digest = await client.call(
      "EVAL",
      "return redis.sha1hex(ARGV[1])",
      0,
      script,
    );
    await client.call("EVAL", script, 1, keys[1]);
    for (let count = 1; count <= 5; count++) {
      assert.equal(await client.call("EVALSHA", digest, 1, keys[2]), count);
    }
    assert.equal(await servers[0].info("cluster_transactions_committed"), "1");
    await assert.rejects(
      client.call("EVALSHA", "0".repeat(40), 1, keys[2]),
      /NOSCRIPT/,
    );
  },
);

spanning(
  "a user's permissions hold in every shard",
  async ({ keys: [a, b, c], client }) => {
    await client.call(
      "ACL",
      "SETUSER",
      "some",
      "on",
      "nopass",
      "+@all",
      `~${a}`,
      `~${b}`,
    );
    await client.call("AUTH", "some", "any");
    await client.call("RPUSH", a, "x");
    assert.equal(await client.call("LMOVE", a, b, "LEFT", "LEFT"), "x");
    await assert.rejects(client.call("RENAME", b, c), /NOPERM/);
    const script = "redis.call('DEL', KEYS[2]) redis.call('SET', ARGV[1], 1)";
    await assert.rejects(
      client.call("EVAL", script, 2, a, b, c),
      /ACL failure/,
    );
    await assert.rejects(
      client.call("SORT", b, "GET", "*"),
      /GET option of SORT denied due to insufficient ACL/,
    );
    assert.equal(await client.call("LLEN", b), 1);
  },
);

spanning(
  "a shard that is out of memory refuses the whole transaction",
  async ({ servers, keys, client }) => {
    await servers[2].call("CONFIG", "SET", "maxmemory", "1");
    await assert.rejects(
      client.call("MSET", ...keys.flatMap((key) => [key, 1])),
      /OOM/,
    );
    const replies = await pipeline(
      client,
      "MULTI",
      ...keys.map((key) => `INCR ${key}`),
      "EXEC",
    );
    assert.match(replies.at(-1), /^-EXECABORT .*OOM/);
    const inOneShard = await pipeline(
      client,
      "MULTI",
      `INCR ${keys[2]}`,
      "EXEC",
    );
    assert.match(inOneShard.at(-1), /^-EXECABORT .*because of: OOM/);
    assert.equal(await client.call("DEL", ...keys), 0);
  },
);

spanning(
  "a move between long queues copies only the element",
  async ({ servers, keys: [a, b], client }) => {
    const elements = Array.from({ length: 20_000 }, (_, at) => `element-${at}`);
    for (const key of [a, b]) await client.call("RPUSH", key, ...elements);
    const written = () =>
      servers.reduce((sum, { server }) => sum + server.effects.offset, 0);
    const before = written();
    assert.equal(
      await client.call("LMOVE", a, b, "LEFT", "RIGHT"),
      "element-0",
    );
    assert.ok(written() - before < 2000);
    for (const server of servers) {
      assert.equal(
        await server.info("cmdstat_dump"),
        undefined,
      );
    }
  },
);

spanning(
  "a script of 50,000 writes and a command of 50,000 keys finish",
  async ({ keys: [a, b], client }) => {
    const script = `for i = 1, 25000 do
    redis.call('RPUSH', KEYS[1 + i % 2], i) redis.call('SET', 'key' .. i, i) end`;
    await client.call("EVAL", script, 2, a, b);
    const many = Array.from({ length: 50_000 }, (_, at) => `key${at}`);
    assert.equal(await client.call("DEL", ...many), 25_000);
    assert.equal(await client.call("LLEN", a), 12_500);
  },
);

spanning(
  "a script that never ends is rolled back, and others are served meanwhile",
  async ({ world, cluster, servers, keys: [a, b], client }) => {
    for (const other of servers.slice(1)) {
      world.network.setQuality(servers[0].machine, other.machine, {
        latencyMs: 20,
      });
    }
    const script =
      "redis.call('SET', KEYS[1], 1) while redis.call('INCR', KEYS[2]) do end";
    client.post("EVAL", script, 2, a, b);
    await world.run(1000);
    assert.equal(
      await servers[0].call("INCR", `${keyOfAnother(cluster, a)}`),
      1,
    );
    const waiting = await servers[1].connect();
    waiting.post("GET", b);
    assert.match(
      String(await client.reply()),
      /exceeds the limit of 10 seconds and was rolled back/,
    );
    assert.equal(await waiting.reply(), null);
    assert.equal(await client.call("GET", a), null);
  },
);

function keyOfAnother(cluster, key: string) {
  for (let number = 0;; number++) {
    const slot = slotOfKey(`other${number}`);
    const isBeside = cluster.owners[slot] === cluster.owners[slotOfKey(key)];
    if (isBeside && slot !== slotOfKey(key)) return `other${number}`;
  }
}

spanning(
  "transactions that meet each other's undeclared keys all finish",
  async ({ servers, keys }) => {
    const script =
      "for _, key in ipairs(ARGV) do local _ = redis.call('INCR', key) end";
    const clients = [];
    for (let at = 0; at < 30; at++) {
      clients.push(
        await servers[at % 3].connect(),
      );
    }
    await Promise.all(clients.map(async (client, at) => {
      const order = at % 2 === 0 ? keys : keys.toReversed();
      for (let round = 0; round < 10; round++) {
        await client.call("EVAL", script, 0, ...order);
      }
    }));
    assert.deepEqual(await clients[0].call("MGET", ...keys), [
      "300",
      "300",
      "300",
    ]);
  },
);

spanning(
  "a key does not expire between its trial and the commit",
  async ({ world, servers, keys: [a, b, c], client }) => {
    world.network.setQuality(servers[0].machine, servers[2].machine, {
      latencyMs: 200,
    });
    await client.call("MGET", a, b, c);
    await servers[1].call("SET", b, 5, "PX", 100);
    const script =
      "return {redis.call('INCR', KEYS[1]), redis.call('INCR', ARGV[1])}";
    assert.deepEqual(await client.call("EVAL", script, 2, b, a, c), [6, 1]);
    // Had it expired, the commit would have made a key that never does.
    assert.equal(await client.call("PTTL", b), -2);
  },
);

spanning(
  "each shard sends the notifications of one server, once",
  async ({ world, servers, keys: [a, b], client }) => {
    const listener = await servers[0].connect();
    await client.call("SET", a, 1);
    await listener.call("PSUBSCRIBE", "__keyevent@0__:*");
    await client.call("RENAME", a, b);
    await world.run(50);
    await client.call("PUBLISH", "__keyevent@0__:end", "");
    const events = [];
    while (events.at(-1) !== "end ") {
      const [, , channel, key] = await listener.reply();
      events.push(`${channel.split(":")[1]} ${key}`);
    }
    assert.deepEqual(events, [`rename_from ${a}`, `rename_to ${b}`, "end "]);
  },
  "notify-keyspace-events EA",
);

spanning(
  "a cluster-aware client still gets CROSSSLOT",
  async ({ servers, keys: [a, b] }) => {
    const direct = await servers[0].connect(servers[0].port + 1);
    await assert.rejects(direct.call("RENAME", a, b), /CROSSSLOT/);
  },
  "cluster-direct-port-offset 1",
);

Deno.test("a replica gives a master's error for a write whose keys cannot be found", async () => {
  await simulate(async (world) => {
    const { replica } = await startShards(world);
    await assert.rejects(
      replica.call("ZUNIONSTORE", "z", 2, "z"),
      /syntax error/,
    );
  });
});
