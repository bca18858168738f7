/** `bin/aikv-follow` from a standalone Redis to an AiKv cluster and back, with users and settings. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { latestBinary, latestTest } from "../_support/latest.ts";
import {
  oldRedisBinary,
  oldRedisTest,
  type RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { follow } from "./_moving.ts";

const NO_DELAY = ["--repl-diskless-sync-delay", "0"];
const FORWARDS = [...NO_DELAY, "--cluster-forward", "yes"];
const WRITERS = 4;
const PAUSE_MS = 10;
const DATABASES = [0, 3];
/** A name that is not UTF-8. */
const ODD_USER = new Uint8Array([0x75, 0xe0, 0xfe]);

async function call(
  server: TestServer,
  ...args: Parameters<RespClient["call"]>
) {
  using client = await server.connect();
  return await client.call(...args);
}

function startRedis(binary: string, ...options: string[]): Promise<TestServer> {
  return startServer({
    binary,
    config: "appendonly yes",
    options: [...NO_DELAY, ...options],
  });
}

/** Kills a server, and starts it with only its files. */
async function restart(server: TestServer): Promise<TestServer> {
  const file = /config_file:(.*)/.exec(String(await call(server, "INFO")))![1];
  const config = `include ${file}`;
  server.signal("SIGKILL");
  await server.waitForExit(60_000);
  const { binary, port, directory } = server;
  const options = ["--dir", directory];
  const again = await startServer({ binary, port, config, options });
  await until(
    "it has loaded",
    async () => /\nloading:0/.test(String(await call(again, "INFO"))),
  );
  return again;
}

/** Clients that increment pairs of counters in transactions, which span slots. */
class Writers {
  /** The last acknowledged value of each writer's counters. */
  readonly #values = new Array<number>(WRITERS).fill(0);
  readonly #done: Promise<void>[];
  #isEnding = false;

  constructor(server: TestServer) {
    this.#done = this.#values.map((_, id) => this.#write(server, id));
  }

  async #write(server: TestServer, id: number): Promise<void> {
    while (!this.#isEnding) {
      try {
        using client = await server.connect();
        await client.call("SELECT", DATABASES[id % DATABASES.length]);
        while (!this.#isEnding) {
          const incrs = ["a", "b"].map((tag) => ["INCR", `{${tag}}${id}`]);
          const replies = await client.pipeline([["MULTI"], ...incrs, [
            "EXEC",
          ]]);
          const { items } = replies[3].value as { items?: { value }[] };
          if (items !== undefined) this.#values[id] = Number(items[0].value);
          await sleep(PAUSE_MS);
        }
      } catch {
        // A failover or the cutover has closed the connection.
        await sleep(PAUSE_MS);
      }
    }
  }

  async progress(): Promise<void> {
    const before = [...this.#values];
    await until(
      "all clients write",
      () => this.#values.every((value, id) => value > before[id]),
    );
  }

  async verify(server: TestServer): Promise<void> {
    await this[Symbol.asyncDispose]();
    using client = await server.connect();
    for (const [id, value] of this.#values.entries()) {
      await client.call("SELECT", DATABASES[id % DATABASES.length]);
      const [a, b] = await client.call(
        "MGET",
        `{a}${id}`,
        `{b}${id}`,
      ) as string[];
      assert.equal(a, b, "a transaction is incomplete");
      assert(Number(a) >= value, `${a} after ${value} was acknowledged`);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isEnding = true;
    await Promise.all(this.#done);
  }
}

async function switchUnderWrites(
  from: TestServer,
  to: TestServer,
  options: readonly string[],
  disturb: () => Promise<void> = async () => {},
): Promise<void> {
  await using writers = new Writers(from);
  await writers.progress();
  let ended: string | undefined;
  const relay = follow(from, to, ...options);
  relay.then(({ text }) => ended = text);
  await until("it replicates", async () => {
    assert(ended === undefined, ended);
    const reply = await call(to, "PUBSUB", "NUMSUB", "aikv-follow");
    return (reply as number[])[1] > 0 && await call(to, "EXISTS", "kept") === 1;
  });
  await disturb();
  await writers.progress();
  for (const run of [follow(from, to, "--switch", ...options), relay]) {
    const { code, text } = await run;
    assert.equal(code, 0, text);
  }
  await writers.verify(to);
}

async function assertAccess(server: TestServer): Promise<void> {
  using client = await server.connect();
  const [, events] = await client.call(
    "CONFIG",
    "GET",
    "notify-keyspace-events",
  ) as string[];
  assert.equal([...events].sort().join(""), "Kl");
  await client.call("AUTH", ODD_USER, "odd");
  await client.call("AUTH", "app", "secret");
  await client.call("GET", "kept");
  await client.call("SET", "own", "1");
  await assert.rejects(client.call("SET", "kept", "2"), /NOPERM/);
  await assert.rejects(
    client.call("VADD", "own", "VALUES", 1, 1, "e"),
    /NOPERM|unknown command/,
  );
}

async function roundTrip(binary: string, shards: number, engine: string) {
  await using redis = await startRedis(binary);
  await using aikv = await TestCluster.create(shards, {
    options: [...FORWARDS, "--appendonly", "yes", "--storage-engine", engine],
  });
  const [node] = aikv.nodes;
  await call(redis, "MSET", "kept", "1", "stale", "1");
  await call(redis, "CONFIG", "SET", "notify-keyspace-events", "Kl");
  await call(redis, "ACL", "SETUSER", ODD_USER, "on", ">odd", "+auth");
  const app = ["on", ">secret", "~kept", "+@read", "(~own +@string)"];
  await call(redis, "ACL", "SETUSER", "app", ...app);
  await switchUnderWrites(redis, node, []);
  for (const one of aikv.nodes) await assertAccess(one);
  await assert.rejects(call(redis, "SET", "k", "v"), /NOREPLICAS/);

  await call(node, "DEL", "stale");
  await call(
    node,
    "ACL",
    "SETUSER",
    "later",
    "on",
    ">later",
    "+@read",
    "+@json",
  );
  await call(node, "CONFIG", "SET", "maxmemory-policy", "volatile-lru");
  const refused = await follow(node, redis, "--switch");
  assert.match(refused.text, /new server has \d+ keys.*--replace/);
  // The LSM engine cannot rule out JSON documents.
  const waivers = engine === "lsm" ? ["--waive", "data"] : [];
  await switchUnderWrites(node, redis, ["--replace", ...waivers]);
  await assert.rejects(call(node, "SET", "k", "v"), /NOREPLICAS/);

  await using again = await restart(redis);
  assert.equal(await call(again, "EXISTS", "kept", "stale"), 1);
  await assertAccess(again);
  assert.equal(await call(again, "AUTH", "later", "later"), "OK");
  assert.deepEqual(await call(again, "CONFIG", "GET", "maxmemory-policy"), [
    "maxmemory-policy",
    "volatile-lru",
  ]);
}

oldRedisTest(
  "Redis 7.0 moves to two shards and back under cross-shard transactions",
  () => roundTrip(oldRedisBinary(), 2, "memory"),
);

latestTest(
  "valkey",
  "Valkey moves to one shard with the LSM engine and back",
  () => roundTrip(latestBinary("valkey"), 1, "lsm"),
);

latestTest(
  "redis",
  "the way back to Redis 8.8 survives a failover and FLUSHDB, and reaches its replica",
  async () => {
    await using redis = await startRedis(latestBinary("redis"));
    await using replica = await startRedis(latestBinary("redis"));
    await call(replica, "REPLICAOF", "127.0.0.1", redis.port);
    await using aikv = await TestCluster.create(2, { options: FORWARDS });
    await aikv.addReplicas();
    const [node, other, , successor] = aikv.nodes;
    await call(node, "SET", "kept", "1");
    await call(node, "HSETEX", "hash", "EX", 5000, "FIELDS", 1, "f", "v");
    await call(node, "ACL", "SETUSER", "app", "on", ">secret");
    using client = await node.connect();
    await client.call("SELECT", 5);
    await client.call("MSET", "{a}flushed", 1, "{b}flushed", 1);
    await switchUnderWrites(node, redis, [], async () => {
      await until(
        "both shards are copied",
        async () => /db5:keys=2/.test(String(await call(redis, "INFO"))),
      );
      await client.call("FLUSHDB");
      other.signal("SIGKILL");
      await until(
        "the replica takes over",
        async () => (await call(successor, "ROLE") as string[])[0] === "master",
      );
    });
    assert.doesNotMatch(String(await call(redis, "INFO")), /db5:/);
    const [seconds] = await call(
      redis,
      "HTTL",
      "hash",
      "FIELDS",
      1,
      "f",
    ) as number[];
    assert(seconds > 0);
    assert.equal(await call(replica, "AUTH", "app", "secret"), "OK");
  },
);

oldRedisTest("data that Redis cannot hold stop the way back", async () => {
  await using redis = await startRedis(oldRedisBinary());
  await using aikv = await TestCluster.create(1, { options: FORWARDS });
  const [node] = aikv.nodes;
  await call(node, "SET", "kept", "1");
  const relay = follow(node, redis);
  await until("it replicates", async () => await call(redis, "DBSIZE") === 1);
  await call(node, "HSETEX", "hash", "EX", 5000, "FIELDS", 1, "f", "v");
  const late = await relay;
  const early = await follow(node, redis, "--switch", "--replace", "--force");
  assert.deepEqual([late.code, early.code], [1, 3], late.text);
  for (const { text } of [late, early]) assert.match(text, /HPERSIST/);

  await call(node, "DEL", "hash");
  await call(node, "FT.DICTADD", "names", "ada");
  const { code, text } = await follow(node, redis, "--switch", "--replace");
  assert.equal(code, 4, text);
  assert.match(text, /the dictionary names.*--waive indexes/);
  assert.equal(await call(node, "SET", "k", "v"), "OK");
});
