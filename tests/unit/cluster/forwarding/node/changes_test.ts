/** Clients of a node that forwards, while the cluster changes. */

import { strict as assert } from "node:assert";
import { ConnectionClosedError } from "../../../../_support/mod.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../../_support/simulation/mod.ts";
import { addReplicas, untilInSync } from "../../node/_nodes.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { ForwardingCluster } from "./_cluster.ts";

const roleOf = async (node: SimulatedServer) =>
  (await node.call("ROLE") as string[])[0];

Deno.test("it is switched on and off while clients are connected", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one] = cluster.servers;
    const client = await one.connect();
    const [near, far] = [cluster.key(0), cluster.key(1)];
    await one.call("CONFIG", "SET", "cluster-forward", "no");
    await assert.rejects(client.call("SET", far, 1), /^.*MOVED \d+ 10\./);
    await assert.rejects(client.call("MGET", near, far), /CROSSSLOT/);
    assert.equal(await client.call("SET", near, 1), "OK");
    await one.call("CONFIG", "SET", "cluster-forward", "yes");
    assert.equal(await client.call("SET", far, 2), "OK");
    assert.deepEqual(await client.call("MGET", near, far), ["1", "2"]);
  });
});

Deno.test("clients that wait for keys are served where these have gone", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const key = cluster.key(0);
    const slot = slotOfKey(key);
    const waiting = [];
    for (const server of cluster.servers) {
      const client = await server.connect();
      client.post("BLPOP", key, 0);
      waiting.push(client);
    }
    for (const target of [1, 2, 0, 1]) {
      await cluster.move(slot, target);
      await cluster.settle();
      await world.run(100);
    }
    await cluster.servers[2].call("RPUSH", key, "a", "b", "c");
    const served = new Set<string>();
    for (const client of waiting) {
      const [, value] = await client.reply() as string[];
      served.add(value);
    }
    assert.equal(served.size, 3);
    assert.equal(await cluster.servers[0].call("EXISTS", key), 0);
  });
});

Deno.test("clients that wait go with a slot that its owner gives away itself", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const key = cluster.key(0);
    const slot = slotOfKey(key);
    const waiting = [];
    for (const server of cluster.servers) {
      const client = await server.connect();
      client.post("BLPOP", key, 0);
      waiting.push(client);
    }
    await world.run(100);
    const [source] = cluster.servers;
    await source.call("CLUSTER", "SETSLOT", slot, "NODE", cluster.ids[1]);
    await cluster.settle();
    await source.call("RPUSH", key, "a", "b", "c");
    for (const client of waiting) {
      const [name] = await client.reply() as string[];
      assert.equal(name, key);
    }
  });
});

Deno.test("a wait ends in time, however often its keys have moved", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const key = cluster.key(0);
    const startMs = world.time.nowMs;
    const ends: Promise<number>[] = [];
    for (const server of cluster.servers) {
      for (
        const command of [
          ["BLPOP", key, 3],
          ["BLMPOP", 3, 1, key, "LEFT"],
          [...["XREAD", "BLOCK", 3000, "STREAMS", key, "$"]],
        ]
      ) {
        const client = await server.connect();
        client.post(...command);
        ends.push(
          client.reply().then((reply) => {
            assert.equal(reply, null);
            return world.time.nowMs - startMs;
          }),
        );
      }
    }
    for (const target of [1, 2, 0]) {
      await world.run(500);
      await cluster.move(slotOfKey(key), target);
    }
    for (const waitedMs of await Promise.all(ends)) {
      assert(waitedMs >= 3000 && waitedMs < 3200, `${waitedMs} ms`);
    }
    // Nobody's next wait ends with the former one.
    const client = await cluster.servers[0].connect();
    client.post("BLPOP", key, 0);
    await world.run(1000);
    await cluster.servers[1].call("RPUSH", key, "a");
    assert.deepEqual(await client.reply(), [key, "a"]);
  });
});

Deno.test("who waits for the next entry of a stream gets that one, also where the stream has gone", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const key = cluster.key(0);
    await cluster.servers[0].call("XADD", key, "1-1", "field", "old");
    const clients = [];
    for (const server of cluster.servers) {
      const client = await server.connect();
      client.post("XREAD", "BLOCK", 0, "STREAMS", key, "$");
      clients.push(client);
    }
    await world.run(100);
    const [one, two, three] = cluster.servers;
    const writer = await two.connect();
    // Writers are faster than they.
    for (const { machine } of [one, three]) {
      world.network.setQuality(machine, two.machine, { latencyMs: 20 });
    }
    await cluster.moveAtOnce(slotOfKey(key), 1);
    for (const id of ["2-1", "3-1"]) {
      await writer.call("XADD", key, id, "field", "new");
    }
    const entries = ["2-1", ["field", "new"]];
    for (const client of clients) {
      const [[, [first]]] = await client.reply() as unknown[][][];
      assert.deepEqual(first, entries);
    }
  });
});

const [STAYS, LEAVES] = ["{b}", "{c}"];

for (const keys of [[LEAVES, STAYS], [STAYS, LEAVES]]) {
  Deno.test(`who waits for ${keys} keeps waiting when they are in several shards`, async () => {
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 3);
      await cluster.moveAtOnce(slotOfKey(LEAVES), 0);
      const clients = [];
      for (const server of cluster.servers) {
        const client = await server.connect();
        client.post("BLPOP", ...keys, 0);
        clients.push(client);
      }
      await world.run(100);
      await cluster.moveAtOnce(slotOfKey(LEAVES), 1);
      await world.run(100);
      await cluster.servers[2].call("RPUSH", LEAVES, "x", "x");
      await cluster.servers[2].call("RPUSH", STAYS, "x");
      const served = [];
      for (const client of clients) served.push(String(await client.reply()));
      assert.deepEqual(
        served.sort(),
        [STAYS, LEAVES, LEAVES].map((key) => `${key},x`),
      );
    });
  });
}

Deno.test("what a command does to several slots is not lost where one of them leaves", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [first, second] = cluster.servers;
    const [stays, leaves] = [STAYS, LEAVES];
    await cluster.moveAtOnce(slotOfKey(leaves), 0);
    for (const tag of [stays, leaves]) {
      await first.call("RPUSH", `${tag}list`, 1, 2, 3, 4, 5, 6);
      await first.call("SADD", `${tag}set`, 1, 2, 3);
      await first.call("SET", `${tag}old`, tag, "PXAT", 9_000_000_000_000);
    }
    await first.call("JSON.SET", `${stays}json`, "$", '{"a":1}');
    await first.call("RPUSH", `${stays}many`, 1, 2, 3);
    await first.call("ZADD", `${stays}zset`, 1, "a", 2, "b");
    const still = Array.from({ length: 20_000 }, (_, key) => key);
    await first.call(
      "MSET",
      ...still.flatMap((key) => [`${leaves}still${key}`, key]),
    );
    const moving = cluster.moveAtOnce(slotOfKey(leaves), 1);
    const { effects } = first.server!;
    await world.time.runUntil(() => effects.keepsSlotsApart, 1000);
    const commands = [
      ["MSET", `${stays}1`, 1, `${leaves}1`, 1, `${leaves}2`, 2],
      ["DEL", `${stays}1`, `${leaves}2`],
      ["LMOVE", `${stays}list`, `${leaves}list`, "LEFT", "RIGHT"],
      ["RPOPLPUSH", `${leaves}list`, `${stays}list`],
      ["BLMOVE", `${leaves}list`, `${stays}list`, "LEFT", "RIGHT", 0],
      [
        ...["BLMOVEM", `${stays}many`, `${leaves}many`, "LEFT", "RIGHT", 0],
        ...["COUNT", 2, "BULK"],
      ],
      ["ZRANGESTORE", `${leaves}range`, `${stays}zset`, "-", "+", "BYLEX"],
      ["BITROAROP", "OR", `${leaves}bits`, `${stays}old`],
      ["BZMOVE", `${stays}zset`, `${leaves}zset`, "MAX", 0],
      ["SMOVE", `${stays}set`, `${leaves}set`, 3],
      ["SMOVE", `${leaves}set`, `${stays}set`, 1],
      ["SUNIONSTORE", `${leaves}union`, `${stays}set`, `${leaves}set`],
      ["COPY", `${stays}old`, `${leaves}copy`],
      ["COPY", `${stays}old`, `${leaves}copy`, "DB", 3],
      ["COPY", `${stays}json`, `${leaves}json`],
      ["RENAME", `${leaves}old`, `${stays}new`],
    ];
    const writer = await first.connect();
    for (const command of commands) writer.post(...command);
    for (const _ of commands) {
      assert(!(await writer.reply() instanceof Error));
    }
    const { view } = first.server!.cluster!;
    assert.equal(view.ownerOf(slotOfKey(leaves)), view.myShard, "too late");
    await moving;
    const client = await second.connect();
    assert.deepEqual(
      await client.call("MGET", ...[1, 2, "old"].map((key) => leaves + key)),
      ["1", null, null],
    );
    assert.deepEqual(
      await client.call("LRANGE", `${leaves}list`, 0, -1),
      ["2", "3", "4", "5", "6"],
    );
    assert.deepEqual(
      await client.call("LRANGE", `${leaves}many`, 0, -1),
      ["1", "2"],
    );
    assert.deepEqual(await client.call("ZRANGE", `${leaves}zset`, 0, -1), [
      "b",
    ]);
    assert.equal(await client.call("ZCARD", `${leaves}range`), 2);
    assert.equal(await client.call("GET", `${leaves}bits`), stays);
    const members = ["2", "3"];
    assert.deepEqual(await client.call("SMEMBERS", `${leaves}set`), members);
    assert.equal(await client.call("SCARD", `${leaves}union`), 3);
    assert.equal(await client.call("JSON.GET", `${leaves}json`), '{"a":1}');
    for (const db of [0, 3]) {
      await client.call("SELECT", db);
      assert.equal(await client.call("GET", `${leaves}copy`), stays);
      const whenMs = await client.call("PEXPIRETIME", `${leaves}copy`);
      assert.equal(whenMs, 9_000_000_000_000);
    }
  });
});

Deno.test("MIGRATE sends a key away while another slot leaves", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [first, second] = cluster.servers;
    const other = await world.start("other");
    await cluster.moveAtOnce(slotOfKey(LEAVES), 0);
    await first.call("MSET", STAYS, 1, LEAVES, 2);
    world.network.setQuality(first.machine, second.machine, { latencyMs: 50 });
    const moving = cluster.moveAtOnce(slotOfKey(LEAVES), 1);
    await world.time.runUntil(
      () => first.server!.effects.keepsSlotsApart,
      1000,
    );
    await world.run(5);
    await first.call("MIGRATE", other.host, 6379, "", 0, 1000, "KEYS", STAYS);
    const { view } = first.server!.cluster!;
    assert.equal(view.ownerOf(slotOfKey(LEAVES)), view.myShard, "too late");
    await moving;
    assert.deepEqual(await other.call("MGET", STAYS, LEAVES), ["1", null]);
    assert.deepEqual(await second.call("MGET", STAYS, LEAVES), [null, "2"]);
  });
});

Deno.test("without memory for what a command does to several slots, the move begins anew", async () => {
  await simulate(async (world) => {
    const settings = "appendonly yes\nappendfsync always\n";
    const cluster = await ForwardingCluster.start(world, 2, settings);
    const [first, second] = cluster.servers;
    await cluster.moveAtOnce(slotOfKey(LEAVES), 0);
    const still = Array.from({ length: 10_000 }, (_, key) => key);
    await first.call(
      "MSET",
      ...still.flatMap((key) => [`${LEAVES}still${key}`, key]),
    );
    await first.call("SETRANGE", `${STAYS}large`, 5_000_000, "x");
    const moving = cluster.moveAtOnce(slotOfKey(LEAVES), 1);
    const { core: { x }, effects } = first.server!;
    await world.time.runUntil(() => effects.keepsSlotsApart, 1000);
    x.memoryLimitPages(x.memoryReserved() / 65536);
    await first.call("RENAME", `${STAYS}large`, `${LEAVES}large`);
    x.memoryLimitPages(65535);
    const { view } = first.server!.cluster!;
    assert.equal(view.ownerOf(slotOfKey(LEAVES)), view.myShard, "too late");
    await moving;
    assert.equal(await second.call("STRLEN", `${LEAVES}large`), 5_000_001);
  });
});

Deno.test("a slot that is open for long makes no difference", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const [a, b, c] = [0, 1, 2].map((number) => cluster.key(0, number));
    const [one, , three] = cluster.servers;
    await one.call("MSET", a, 1, b, 1);
    let steps = 0;
    await cluster.move(slotOfKey(a), 1, async () => {
      if (++steps > 1) return;
      for (const node of [one, three]) {
        // Of keys that have not been there, the other node knows already.
        await node.call("INCR", c);
        assert.deepEqual(await node.call("MGET", a, c, b), ["1", "1", "1"]);
        const client = await node.connect();
        await client.call("MULTI");
        await client.call("DEL", c);
        await client.call("GET", c);
        assert.deepEqual(await client.call("EXEC"), [1, null]);
      }
    });
    assert.equal(await three.call("EXISTS", a, b, c), 2);
  });
});

for (const way of ["move", "moveAtOnce"] as const) {
  Deno.test(`a transaction is not run if its watched keys have moved (${way})`, async () => {
    await simulate(async (world) => {
      const cluster = await ForwardingCluster.start(world, 3);
      const [one, two, three] = cluster.servers;
      const key = cluster.key(0);
      const steps = [[one, 1], [three, 0], [one, 1], [two, 2]] as const;
      for (const [watcher, target] of steps) {
        const client = await watcher.connect();
        await client.call("WATCH", key);
        await cluster[way](slotOfKey(key), target);
        await cluster.settle();
        // Nobody could tell the watcher of it.
        await two.call("SET", key, "other");
        await two.call("DEL", key);
        await client.call("MULTI");
        await client.call("SET", key, "mine");
        assert.equal(await client.call("EXEC"), null);
        await client.call("MULTI");
        await client.call("GET", key);
        assert.deepEqual(await client.call("EXEC"), [null]);
      }
    });
  });
}

Deno.test("a replica answers for the whole cluster, and for itself if that is good enough", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [master] = cluster.servers;
    const settings = "cluster-forward yes";
    const [replica] = await addReplicas(world, master, 1, settings);
    const [near, far] = [cluster.key(0), cluster.key(1)];
    const client = await replica.connect();
    assert.equal(await client.call("MSET", near, 1, far, 2), "OK");
    assert.deepEqual(await client.call("MGET", near, far), ["1", "2"]);
    assert.equal(await client.call("DBSIZE"), 2);
    const keyspaceHits = () => replica.info("keyspace_hits");
    assert.equal(await keyspaceHits(), "0");
    await client.call("READONLY");
    assert.deepEqual(await client.call("GET", near), "1");
    assert.equal(await keyspaceHits(), "1");
    assert.equal(await client.call("INCR", near), 2);
  });
});

/** Has a replica take the place of its master, and time pass until all know. */
async function handOver(
  world: World,
  cluster: ForwardingCluster,
  to: SimulatedServer,
): Promise<void> {
  assert.equal(await to.call("CLUSTER", "FAILOVER"), "OK");
  await world.until("it leads", () => to.server!.cluster!.view.isMaster);
  await cluster.settle();
}

Deno.test("clients of a master go on waiting for keys when its replica takes over", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, two] = cluster.servers;
    const settings = "cluster-forward yes";
    const [replica] = await addReplicas(world, one, 1, settings);
    const [near, far] = [cluster.key(0), cluster.key(1)];
    const waits = [[one, near], [one, far], [two, near]] as const;
    const waiting = [];
    for (const [server, key] of waits) {
      const client = await server.connect();
      client.post("BLPOP", key, 0);
      waiting.push(client);
    }
    await world.run(100);
    await handOver(world, cluster, replica);
    await two.call("RPUSH", near, "a", "b");
    await two.call("RPUSH", far, "c");
    for (const [index, client] of waiting.entries()) {
      const [name] = await client.reply() as string[];
      assert.equal(name, waits[index][1]);
      assert.equal(await client.call("PING"), "PONG");
    }
  });
});

Deno.test("a transaction that a master has queued runs where its replica took over, unless it watches keys", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one] = cluster.servers;
    const settings = "cluster-forward yes";
    const [replica] = await addReplicas(world, one, 1, settings);
    const key = cluster.key(0);
    const [plain, watcher] = [await one.connect(), await one.connect()];
    await watcher.call("WATCH", key);
    for (const client of [plain, watcher]) {
      await client.call("MULTI");
      await client.call("INCR", key);
    }
    await handOver(world, cluster, replica);
    assert.deepEqual(await plain.call("EXEC"), [1]);
    // Nobody could tell it whether the key has changed.
    assert.equal(await watcher.call("EXEC"), null);
    assert.equal(await watcher.call("INCR", key), 2);
  });
});

Deno.test("when a master dies, its clients elsewhere go on with the replica", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, two] = cluster.servers;
    await addReplicas(world, two, 1);
    const key = cluster.key(1);
    const client = await one.connect();
    const writer = await one.connect();
    for (let count = 1; count <= 3; count++) {
      assert.equal(await client.call("INCR", key), count);
      assert.equal(await writer.call("GET", key), String(count));
    }
    two.kill();
    // A write that is under way when it dies costs the connection.
    await world.run(10);
    const startMs = world.time.nowMs;
    assert.equal(await client.call("INCR", key), 4);
    assert.equal(await writer.call("GET", key), "4");
    assert(world.time.nowMs - startMs < 2_000, "others took over soon");
  });
});

Deno.test("commands for a node that is silent go on when another leads in its place", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, two] = cluster.servers;
    const [replica] = await addReplicas(world, two, 1);
    const key = cluster.key(1);
    const reader = await one.connect();
    const writer = await one.connect();
    await reader.call("GET", key);
    await writer.call("GET", key);
    two.stop();
    reader.post("GET", key);
    writer.post("INCR", key);
    await world.until(
      "the replica leads",
      async () => await roleOf(replica) === "master",
    );
    const startMs = world.time.nowMs;
    assert.equal(await reader.reply(), null);
    await assert.rejects(writer.reply(), ConnectionClosedError);
    assert(world.time.nowMs - startMs < 500, "long before the link is lost");
    two.goOn();
    await untilInSync(world, replica, 2);
  });
});

Deno.test("a node that loads its data runs nothing for others before it has them", async () => {
  await simulate(async (world) => {
    const settings = "appendonly yes\nappendfsync always";
    const cluster = await ForwardingCluster.start(world, 2, settings);
    const [one, two] = cluster.servers;
    const key = cluster.key(1);
    const client = await one.connect();
    for (let count = 1; count <= 5; count++) {
      two.kill();
      await world.run(10);
      client.post("INCR", key);
      await two.start();
      assert.equal(await client.reply(), count);
    }
  });
});

Deno.test("messages come between the replies of others, however long these are", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [one, two] = cluster.servers;
    const key = cluster.key(1);
    const value = "0123456789".repeat(100_000);
    await two.call("SET", key, value);
    const client = await one.connect();
    await client.call("HELLO", 3);
    await client.call("SUBSCRIBE", "news");
    client.post("MGET", key, key);
    for (let i = 0; i < 20; i++) {
      await two.call("PUBLISH", "news", i);
      await world.run(0.2);
    }
    client.post("GET", key);
    const heard: string[] = [];
    const replies: unknown[] = [];
    while (heard.length < 20 || replies.length < 2) {
      const reply = await client.reply() as string[];
      if (reply[0] === "message") heard.push(reply[2]);
      else replies.push(reply);
    }
    assert.deepEqual(heard, [...Array(20).keys()].map(String));
    assert.deepEqual(replies, [[value, value], value]);
  });
});
