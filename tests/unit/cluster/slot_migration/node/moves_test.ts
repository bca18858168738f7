/** Slots that move from node to node in one step. */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../../../../src/base/byte_string.ts";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../../_support/simulation/mod.ts";
import { nodeIdOf, startCluster } from "../../node/_nodes.ts";

/** Tasks as `CLUSTER MIGRATION STATUS ALL` has them, by the names of their fields. */
async function tasksOf(
  node: SimulatedServer,
): Promise<Record<string, unknown>[]> {
  const maps = await node.call("CLUSTER", "MIGRATION", "STATUS", "ALL");
  return (maps as unknown[][]).map((fields) =>
    Object.fromEntries(
      fields.flatMap((name, index) =>
        index % 2 === 0 ? [[String(name), fields[index + 1]]] : []
      ),
    )
  );
}

async function untilMoved(world: World, node: SimulatedServer): Promise<void> {
  await world.until(
    "the slots have moved",
    async () =>
      (await tasksOf(node)).every(({ state }) => state === "completed"),
  );
}

const SLOT = 3300;
/** Of `{user}`. */
const USER_SLOT = 5474;
const ENGINES = {
  "in memory": "",
  "in the second tier": "first-tier-size 1\n",
  "on disk": "storage-engine lsm\nlsm-churn yes\n",
};

/** Commands that make keys of all types, with whatever belongs to them. */
const WRITES: readonly (readonly (string | number)[])[] = [
  ["SET", "{b}text", "value", "PXAT", 9_000_000_000_000],
  ["SET", "{b}number", 12345],
  ["SET", "{b}long", "x".repeat(100_000)],
  ["RPUSH", "{b}list", "one", 2, "three"],
  ["RPUSH", "{b}long list", ...Array.from({ length: 1000 }, (_, i) => `e${i}`)],
  ["SADD", "{b}numbers", 1, 2, 3],
  ["SADD", "{b}set", ...Array.from({ length: 1000 }, (_, i) => `m${i}`)],
  ["ZADD", "{b}scores", 1.5, "one", "inf", "two"],
  [
    ...["ZADD", "{b}many scores"],
    ...Array.from({ length: 1000 }, (_, i) => [i / 3, `m${i}`]).flat(),
  ],
  ["HSET", "{b}hash", "one", 1, "two", 2],
  ["HPEXPIREAT", "{b}hash", 9_000_000_000_000, "FIELDS", 1, "two"],
  [
    ...["HSET", "{b}large hash"],
    ...Array.from({ length: 1000 }, (_, i) => [`f${i}`, i]).flat(),
  ],
  ["HPEXPIREAT", "{b}large hash", 9_000_000_000_000, "FIELDS", 1, "f7"],
  ["PEXPIREAT", "{b}large hash", 9_500_000_000_000],
  ["JSON.SET", "{b}json", "$", '{"a":[1,2.5,"x"],"b":null}'],
  ["PEXPIREAT", "{b}json", 9_000_000_000_000],
  ["XADD", "{b}stream", "1-1", "field", "one"],
  ["XADD", "{b}stream", "2-1", "field", "two"],
  ["XADD", "{b}stream", "3-1", "field", "three"],
  ["XDEL", "{b}stream", "2-1"],
  ["XGROUP", "CREATE", "{b}stream", "group", 0],
  [
    ...["XREADGROUP", "GROUP", "group", "reader", "COUNT", 1],
    ...["STREAMS", "{b}stream", ">"],
  ],
  ["ARSET", "{b}array", 4000, ...Array.from({ length: 300 }, (_, i) => i)],
  ["ARSET", "{b}array", "18446744073709551614", "last"],
  ["ARSEEK", "{b}array", 77],
  ["VADD", "{b}vectors", "VALUES", 2, 1, 2, "a", "SETATTR", "{}", "M", 7],
  ["VADD", "{b}vectors", "VALUES", 2, 3, -1, "b", "M", 7],
  ["VADD", "{b}reduced", "REDUCE", 1, "VALUES", 2, 2, 1, "b", "NOQUANT"],
  ["PFADD", "{b}counter", "a", "b"],
  // Keeps the count in the value.
  ["PFCOUNT", "{b}counter"],
  ["BLESS", "SET", "{b}set", "NO-EVICT"],
];

/** Questions about what digests do not tell. */
const QUESTIONS: readonly (readonly (string | number)[])[] = [
  ["PEXPIRETIME", "{b}text"],
  ["PEXPIRETIME", "{b}json"],
  ["PEXPIRETIME", "{b}large hash"],
  ["HPEXPIRETIME", "{b}hash", "FIELDS", 2, "one", "two"],
  ["HPEXPIRETIME", "{b}large hash", "FIELDS", 2, "f6", "f7"],
  ["XINFO", "STREAM", "{b}stream"],
  ["XINFO", "GROUPS", "{b}stream"],
  ["XPENDING", "{b}stream", "group"],
  ["JSON.GET", "{b}json", "$"],
  ["ARNEXT", "{b}array"],
  ["VSIM", "{b}vectors", "ELE", "a", "WITHSCORES", "WITHATTRIBS"],
  ["VLINKS", "{b}vectors", "a"],
  ["VEMB", "{b}reduced", "b"],
  ["PFCOUNT", "{b}counter"],
  ["BLESS", "SCAN", 0, "NO-EVICT"],
];

/** All that a node has of the slot, in two databases. */
async function contentOf(node: SimulatedServer): Promise<unknown> {
  const client = await node.connect();
  const answers: unknown[] = [];
  for (const db of [0, 3]) {
    await client.call("SELECT", db);
    for (const key of new Set(WRITES.map((write) => write[1]))) {
      answers.push([key, await client.call("DEBUG", "DIGEST-VALUE", key)]);
    }
    for (const question of QUESTIONS) {
      answers.push([question, await client.call(...question)]);
    }
  }
  client.close();
  return answers;
}

for (const [place, settings] of Object.entries(ENGINES)) {
  Deno.test(`keys ${place} move whole, whatever they are`, async () => {
    await simulate(async (world) => {
      const [first, second] = await startCluster(world, 2, settings);
      const client = await first.connect();
      for (const db of [3, 0]) {
        await client.call("SELECT", db);
        for (const write of WRITES) await client.call(...write);
      }
      await world.run(500);
      const before = await contentOf(first);
      const id = await second.call(
        "CLUSTER",
        "MIGRATION",
        "IMPORT",
        SLOT,
        SLOT,
      );
      await untilMoved(world, second);
      assert.deepEqual(await contentOf(second), before);
      await assert.rejects(first.call("GET", "b"), /MOVED 3300/);
      const [task] = await tasksOf(first);
      assert.deepEqual(
        [task.id, task.operation, task.state, task.slots],
        [id, "migrate", "completed", "3300-3300"],
      );
      assert.equal(task.dest, await nodeIdOf(second));
      await world.until(
        "nothing is left",
        () =>
          first.server!.keyspace.size(0) + first.server!.keyspace.size(3) === 0,
      );
    });
  });
}

Deno.test("slots with much in them are copied one after another, and used meanwhile", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    // More than is copied at once.
    await first.call("SETRANGE", "{b}large", 70_000_000, "x");
    const keys = ["{b}count", "{user}count"];
    const slots = [SLOT, SLOT, USER_SLOT, USER_SLOT];
    await second.call("CLUSTER", "MIGRATION", "IMPORT", ...slots);
    const client = await first.connect();
    const counts = keys.map(() => 0);
    for (let index = 0;; index = 1 - index) {
      try {
        const count = await client.call("INCR", keys[index]);
        assert.equal(count, ++counts[index]);
      } catch (error) {
        assert.match(String(error), /MOVED/);
        break;
      }
      await world.run(2);
    }
    await untilMoved(world, second);
    for (const [index, key] of keys.entries()) {
      assert.equal(await second.call("GET", key), String(counts[index]));
    }
    assert.equal(await second.call("STRLEN", "{b}large"), 70_000_001);
    assert(counts[0] > 10, String(counts));
  });
});

/** Keys in the slot that a move is slow with. */
const MANY = 20_000;

/** A move from the first node to the second, whose source stands still with some keys sent. */
async function half(
  world: World,
  settings = "",
): Promise<{ first: SimulatedServer; second: SimulatedServer }> {
  const [first, second] = await startCluster(world, 2, settings);
  for (let from = 0; from < MANY; from += 1000) {
    const names = Array.from({ length: 1000 }, (_, i) => `{b}${from + i}`);
    await first.call("MSET", ...names.flatMap((name) => [name, name]));
  }
  for (let i = 0; i < 100; i++) {
    await first.call("SET", `{b}short${i}`, i, "PX", 500);
  }
  for (const key of ["foo", "{foo}2"]) await second.call("SET", key, 1);
  await moveHalf(world, first, second);
  return { first, second };
}

async function moveHalf(
  world: World,
  source: SimulatedServer,
  target: SimulatedServer,
): Promise<void> {
  await target.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
  // The whole copy can fit into one step of `until`.
  const endMs = world.time.nowMs + 60_000;
  while (sizeOf(target) <= MANY / 10) {
    assert(world.time.nowMs < endMs, "no keys have come");
    await world.run(0.1);
  }
  source.stop();
  await world.run(100);
  assert(sizeOf(target) < MANY);
}

const sizeOf = (node: SimulatedServer) => node.server!.keyspace.size(0);

Deno.test("keys on their way are there for nobody, and do not expire", async () => {
  await simulate(async (world) => {
    const { first, second } = await half(world);
    const shortOf = () =>
      second.server!.keyspace.slots!.names(0, SLOT, MANY)
        .filter((name) => fromBytes(name).startsWith("{b}short")).length;
    const short = shortOf();
    assert(short > 0);
    assert.equal(await second.call("DBSIZE"), 2);
    const keys = await second.call("KEYS", "*") as string[];
    assert.deepEqual(keys.sort(), ["foo", "{foo}2"]);
    assert.deepEqual(await second.call("KEYS", "{b}*"), []);
    assert(["foo", "{foo}2"].includes(String(await second.call("RANDOMKEY"))));
    const [, scanned] = await second.call("SCAN", 0, "COUNT", 100_000) as [
      string,
      string[],
    ];
    assert.deepEqual(scanned.sort(), ["foo", "{foo}2"]);
    assert.equal(await second.call("CLUSTER", "COUNTKEYSINSLOT", SLOT), 0);
    const names = await second.call("CLUSTER", "GETKEYSINSLOT", SLOT, 10);
    assert.deepEqual(names, []);
    await assert.rejects(second.call("GET", "{b}1"), /MOVED 3300/);
    await world.run(2_000);
    assert.equal(shortOf(), short);
    first.goOn();
    await untilMoved(world, second);
    assert.equal(await second.call("GET", "{b}1"), "{b}1");
    await world.until("keys expire", () => sizeOf(second) === MANY + 2);
    await world.until("nothing is left", () => sizeOf(first) === 0);
  });
});

Deno.test("events of keys on their way are told by the node that has them", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 2);
    const [first, second] = nodes;
    const clients = await Promise.all(nodes.map(async (node) => {
      await node.call("CONFIG", "SET", "notify-keyspace-events", "KEA");
      const client = await node.connect();
      await client.call("PSUBSCRIBE", "__keyspace@0__:*");
      return client;
    }));
    for (const key of ["{b}1", "{b}2"]) await first.call("SET", key, 1);
    await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    await untilMoved(world, second);
    await second.call("DEL", "{b}1");
    await world.run(1_000);
    const heard: string[][] = [];
    for (const [index, client] of clients.entries()) {
      await nodes[index].call("PUBLISH", "__keyspace@0__:end", "end");
      const events: string[] = [];
      for (let event = ""; event !== "end";) {
        const [, , channel, text] = await client.reply() as string[];
        event = text;
        events.push(`${channel.slice("__keyspace@0__:".length)} ${event}`);
      }
      heard.push(events);
    }
    assert.deepEqual(heard, [
      ["{b}1 set", "{b}2 set", "end end"],
      ["{b}1 del", "end end"],
    ]);
  });
});

Deno.test("room is made with other keys than those on their way", async () => {
  await simulate(async (world) => {
    const { first, second } = await half(world);
    const arrived = sizeOf(second) - 2;
    await second.call("CONFIG", "SET", "maxmemory-policy", "allkeys-random");
    await second.call("CONFIG", "SET", "maxmemory", 1);
    await world.until("others are evicted", () => sizeOf(second) === arrived);
    await world.run(1_000);
    assert.equal(sizeOf(second), arrived);
    first.goOn();
    await world.until("nothing is left", () => sizeOf(second) === 0);
    await world.run(5_000);
    assert.equal(sizeOf(second), 0);
    const [task] = await tasksOf(first);
    assert.match(String(task.last_error), /not enough memory for the slots/);
    await second.call("CONFIG", "SET", "maxmemory", 0);
    await untilMoved(world, second);
    await world.until("keys expire", () => sizeOf(second) === MANY);
  });
});

Deno.test("all keys of a node are removed, but those on their way to it are not lost", async () => {
  await simulate(async (world) => {
    const { first, second } = await half(world);
    const client = await second.connect();
    await assert.rejects(client.call("FLUSHALL"), /^.*TRYAGAIN/);
    assert.equal(await second.call("DBSIZE"), 2);
    first.goOn();
    await world.until("the attempt is given up", async () => {
      try {
        return await client.call("FLUSHALL") === "OK";
      } catch {
        return false;
      }
    });
    assert.equal(await second.call("EXISTS", "foo"), 0);
    await untilMoved(world, second);
    assert.equal(await second.call("GET", "{b}1"), "{b}1");
    await world.until("keys expire", () => sizeOf(second) === MANY);
    await client.call("MULTI");
    await client.call("FLUSHALL");
    await client.call("EXEC");
    assert.equal(sizeOf(second), 0);
  });
});

Deno.test("a node that flushes its keys while slots leave it has none of them elsewhere", async () => {
  await simulate(async (world) => {
    const { first, second } = await half(world);
    first.goOn();
    const client = await first.connect();
    const [task] = await tasksOf(second);
    const flushed = client.call("FLUSHALL");
    await world.run(1);
    assert.notEqual(task.state, "completed");
    assert.equal(await flushed, "OK");
    await untilMoved(world, second);
    assert.equal(await second.call("DBSIZE"), 2);
    assert.equal(sizeOf(second), 2);
  });
});

Deno.test("a slot that comes back at once keeps its keys", async () => {
  await simulate(async (world) => {
    const { first, second } = await half(world);
    first.goOn();
    await untilMoved(world, second);
    await world.until("nothing is left", () => sizeOf(first) === 0);
    await world.run(700);
    await moveHalf(world, second, first);
    // What is left where a slot was is deleted after two seconds.
    await world.run(1_600);
    second.goOn();
    await untilMoved(world, first);
    await world.until("keys expire", () => sizeOf(first) === MANY);
  });
});

Deno.test("a move is cancelled, and clients go on where they were", async () => {
  await simulate(async (world) => {
    const { first, second } = await half(world);
    const slot = ["CLUSTER", "SETSLOT", SLOT] as const;
    const id = await nodeIdOf(second);
    const text = /Slot 3300 is currently in an active atomic slot migration/;
    await assert.rejects(second.call(...slot, "STABLE"), text);
    first.goOn();
    await assert.rejects(first.call(...slot, "MIGRATING", id), text);
    const [task] = await tasksOf(second);
    const cancel = ["CLUSTER", "MIGRATION", "CANCEL"] as const;
    assert.equal(await second.call(...cancel, "ID", String(task.id)), 1);
    assert.equal(await second.call(...cancel, "ALL"), 0);
    const states = async (node: SimulatedServer) =>
      (await tasksOf(node)).map(({ state }) => state);
    assert.deepEqual(await states(first), ["canceled"]);
    assert.deepEqual(await states(second), ["canceled"]);
    assert.equal(await first.call("SET", "{b}1", "new"), "OK");
    await world.until("nothing is left", () => sizeOf(second) === 2);
    await world.run(1_000);
    await second.call(...slot, "STABLE");
    await first.call(...slot, "MIGRATING", id);
    await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    await world.run(1_000);
    const [waiting] = await tasksOf(second);
    assert.equal(waiting.state, "connecting");
    assert.match(String(waiting.last_error), /already being migrated/);
    await first.call(...slot, "STABLE");
    await world.until(
      "the slot has moved",
      async () => (await states(second))[0] === "completed",
    );
    assert.equal(await second.call("GET", "{b}1"), "new");
  });
});

Deno.test("slots are free for others when the node that they move to is forgotten", async () => {
  await simulate(async (world) => {
    const settings = "cluster-require-full-coverage no";
    const { first, second } = await half(world, settings);
    const id = await nodeIdOf(second);
    first.goOn();
    assert.equal(await first.call("CLUSTER", "FORGET", id), "OK");
    await world.run(1_000);
    const [task] = await tasksOf(first);
    assert.equal(task.state, "canceled");
    const stable = ["CLUSTER", "SETSLOT", SLOT, "STABLE"] as const;
    assert.equal(await first.call(...stable), "OK");
    assert.equal(await first.call("SET", "{b}1", "new"), "OK");
  });
});

Deno.test("slots move to a node that is far away, while clients write without a pause", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const [from, to] = [first.machine, second.machine];
    world.network.setQuality(from, to, { latencyMs: 50 });
    await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    const client = await first.connect();
    let count = 0;
    let longestMs = 0;
    for (;;) {
      const startMs = world.time.nowMs;
      const counted = await client.call("INCR", "b").then(Number, (error) => {
        assert.match(String(error), /MOVED/);
      });
      longestMs = Math.max(longestMs, world.time.nowMs - startMs);
      if (counted === undefined) break;
      assert.equal(counted, ++count);
      assert(world.time.nowMs < 30_000, "it does not move");
    }
    await untilMoved(world, second);
    assert.equal(await second.call("GET", "b"), String(count));
    assert(longestMs < 300, `${longestMs} ms`);
  });
});

Deno.test("slots move although a round trip takes longer than the wait for an answer to an offer", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    await first.call("SET", "b", "1");
    world.network.setQuality(first.machine, second.machine, { latencyMs: 250 });
    await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
    await untilMoved(world, second);
    assert.equal(await second.call("GET", "b"), "1");
  });
});

/** Commands for something that expires. */
interface Mortal {
  readonly make: (key: string, ttlMs: number) => (string | number)[][];
  readonly count: (key: string) => (string | number)[];
  readonly read: (key: string) => (string | number)[];
}

const MORTALS: Readonly<Record<string, Mortal>> = {
  keys: {
    make: (key, ttlMs) => [["SET", key, 100, "PX", ttlMs]],
    count: (key) => ["INCR", key],
    read: (key) => ["GET", key],
  },
  fields: {
    make: (key, ttlMs) => [
      ["HSET", key, "field", 100],
      ["HPEXPIRE", key, ttlMs, "FIELDS", 1, "field"],
    ],
    count: (key) => ["HINCRBY", key, "field", 1],
    read: (key) => ["HGET", key, "field"],
  },
};

for (const [things, { count, make, read }] of Object.entries(MORTALS)) {
  Deno.test(`${things} that expire while they move do so once, and for everybody`, async () => {
    await simulate(async (world) => {
      const [first, second] = await startCluster(world, 2);
      // What happens here is late there: a large value goes first.
      const [from, to] = [first.machine, second.machine];
      world.network.setQuality(from, to, { latencyMs: 2, bytesPerMs: 3000 });
      await first.call("SETRANGE", "{b}large", 1_000_000, "x");
      const random = world.random.fork();
      const counts = new Map<string, number>();
      for (let i = 0; i < 100; i++) {
        const key = `{b}${i}`;
        const commands = make(key, random.integer(100, 400));
        for (const command of commands) await first.call(...command);
        counts.set(key, 100);
      }
      await second.call("CLUSTER", "MIGRATION", "IMPORT", SLOT, SLOT);
      let node = first;
      while (world.time.nowMs < 1_000) {
        const key = random.pick([...counts.keys()]);
        const counted = await node.call(...count(key)).then(Number, (error) => {
          assert.match(String(error), /MOVED/);
        });
        if (counted === undefined) {
          node = second;
          continue;
        }
        // Else it has been made anew, and stays.
        if (counted !== 1) assert.equal(counted, counts.get(key)! + 1);
        counts.set(key, counted);
      }
      assert(node === second);
      await world.run(1_000);
      for (const [key, counted] of counts) {
        const expected = counted < 100 ? String(counted) : null;
        assert.equal(await second.call(...read(key)), expected, key);
      }
    });
  });
}
