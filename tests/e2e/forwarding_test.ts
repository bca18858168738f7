/** Nodes that forward (`cluster-forward`), and clients that know no clusters. */

import { strict as assert } from "node:assert";
import { Redis } from "ioredis";
import { TestCluster } from "../_support/cluster.ts";
import {
  redisBinary,
  redisTest,
  sleep,
  type TestServer,
} from "../_support/mod.ts";
import { slotOfKey } from "../_support/slots.ts";
import { addressOf, CLI, idOf, tool } from "./_redis_cli.ts";

/** Slots that move, which are the first ones. */
const MOVING_SLOTS = 25;
const KEYS = 20;

/** Tags of keys in slots that move. */
const TAGS = Array.from({ length: 100_000 }, (_, number) => `{${number}}`)
  .filter((tag) => slotOfKey(tag) < MOVING_SLOTS).slice(0, KEYS);

/** A client that expects every reply, until it is told to stop. */
class Accountant {
  readonly #counts = new Map<string, number>();
  rounds = 0;

  constructor(readonly name: string) {}

  async work(node: TestServer, isOver: () => boolean): Promise<void> {
    using client = await node.connect();
    while (!isOver()) {
      const tag = TAGS[this.rounds % KEYS];
      const [one, two] = [this.#count(tag, "one"), this.#count(tag, "two")];
      assert.equal(await client.call("INCR", one.key), one.value);
      await client.call("MULTI");
      await client.call("INCR", two.key);
      await client.call("GET", one.key);
      const expected = [two.value, String(one.value)];
      assert.deepEqual(await client.call("EXEC"), expected);
      const far = TAGS[(this.rounds + 7) % KEYS];
      const keys = [one.key, `${far}${this.name}one`, two.key];
      assert.deepEqual(
        await client.call("MGET", ...keys),
        keys.map((key) => this.#counts.get(key)?.toString() ?? null),
      );
      this.rounds++;
    }
  }

  #count(tag: string, part: string): { key: string; value: number } {
    const key = `${tag}${this.name}${part}`;
    const value = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, value);
    return { key, value };
  }
}

/** A list that one client fills, and another one waits for, each at a node of its own. */
async function passOn(
  from: TestServer,
  to: TestServer,
  isOver: () => boolean,
): Promise<number> {
  using giver = await from.connect();
  using taker = await to.connect();
  let count = 0;
  while (!isOver()) {
    const key = `${TAGS[count % KEYS]}from ${from.port}`;
    const taking = taker.call("BLPOP", key, 0);
    if (count % 3 === 0) await sleep(5);
    await giver.call("RPUSH", key, count);
    assert.deepEqual(await taking, [key, String(count)]);
    count++;
  }
  return count;
}

redisTest(
  "clients that know no clusters notice nothing while slots move",
  async () => {
    const options = ["--cluster-forward", "yes"];
    await using cluster = await TestCluster.start(3, { options });
    const { nodes } = cluster;
    const [first, second, third] = nodes;
    await tool("create", ...nodes.map(addressOf), "--cluster-replicas", 0);
    await cluster.settle();
    let isOver = false;
    const accountants = nodes.map((_, index) => new Accountant(`a${index}`));
    const working = Promise.all([
      ...accountants.map((one, index) => one.work(nodes[index], () => isOver)),
      passOn(first, second, () => isOver),
      passOn(third, first, () => isOver),
    ]);
    const moving = (async () => {
      for (const [from, to] of [[first, second], [second, third]]) {
        await tool(
          ...["reshard", addressOf(third)],
          ...["--cluster-from", await idOf(from)],
          ...["--cluster-to", await idOf(to)],
          ...["--cluster-slots", MOVING_SLOTS],
        );
      }
    })().finally(() => isOver = true);
    const [results] = await Promise.all([working, moving]);
    for (const { name, rounds } of accountants) assert(rounds > 20, name);
    for (const count of results.slice(-2)) assert(Number(count) > 20);
  },
  [redisBinary(), CLI],
);

Deno.test("ioredis has one Redis in any node, whatever its mode", async () => {
  const options = ["--cluster-forward", "yes"];
  await using cluster = await TestCluster.create(3, { options });
  for (const protocol of [2, 3] as const) {
    const redis = new Redis({ port: cluster.nodes[1].port, protocol });
    const other = new Redis({ port: cluster.nodes[2].port, protocol });
    const heard: string[] = [];
    try {
      await redis.flushall();
      other.on("message", (_channel, message) => heard.push(message));
      await other.subscribe("news");
      const names = Array.from({ length: 500 }, (_, at) => `key:${at}`);
      const pipeline = redis.pipeline();
      for (const name of names) pipeline.incr(name).get(name);
      const replies = await pipeline.exec();
      assert.deepEqual(
        replies,
        names.flatMap(() => [[null, 1], [null, "1"]]),
      );
      assert.deepEqual(await redis.mget(names), names.map(() => "1"));
      const found = new Set<string>();
      for await (const keys of redis.scanStream({ count: 50 })) {
        for (const key of keys as string[]) found.add(key);
      }
      assert.deepEqual([...found].sort(), names.toSorted());
      redis.defineCommand("twice", {
        numberOfKeys: 1,
        lua: "return redis.call('INCRBY', KEYS[1], 1) * 2",
      });
      const scripted = redis as unknown as {
        twice(key: string): Promise<number>;
      };
      for (const name of names.slice(0, 20)) {
        assert.equal(await scripted.twice(name), 4);
      }
      await redis.publish("news", "hello");
      while (heard.length === 0) await sleep(5);
      assert.deepEqual(heard, ["hello"]);
      assert.equal(await redis.del(names), names.length);
      assert.equal(await redis.dbsize(), 0);
    } finally {
      redis.disconnect();
      other.disconnect();
      await sleep(5);
    }
  }
});

Deno.test("a cross-shard script that loops over its node's own key lets other clients in", async () => {
  const options = ["--cluster-forward", "yes"];
  await using cluster = await TestCluster.create(2, { options });
  const [node] = cluster.nodes;
  using looper = await node.connect();
  using other = await node.connect();
  // `b` is in the first half of the slots, and `a` in the second.
  const script = `redis.call("get", "a")
    while not redis.call("info", "commandstats"):find("cmdstat_echo") do
      redis.call("get", "b")
    end
    return "stopped"`;
  const ending = looper.call("EVAL", script, 2, "a", "b");
  await sleep(200);
  await other.call("ECHO", "stop");
  assert.equal(await ending, "stopped");
});
