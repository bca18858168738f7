/** Clients that are configured for Sentinel follow a cluster's master, and lose no write. */

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { createSentinel } from "redis";
import { until as waitUntil } from "../_support/contents.ts";
import {
  redisBinary,
  redisTest,
  RespClient,
  sleep,
  startServer,
} from "../_support/mod.ts";
import { NAME, SentinelShard } from "./_sentinel_shard.ts";

const WAIT_MS = 60_000;

const until = (what, condition) => waitUntil(what, condition, WAIT_MS);

/** Each connects a library, and returns a way to add to a set and one to close. */
const LIBRARIES = {
  ioredis(sentinels) {
    const client = new Redis({ sentinels, name: NAME });
    client.on("error", () => {});
    return [(key, n) => client.sadd(key, n), () => client.disconnect()];
  },
  async "node-redis"(sentinelRootNodes) {
    const client = await createSentinel({
      name: NAME,
      sentinelRootNodes,
    }).on("error", () => {}).connect();
    return [(key, n) => client.sAdd(key, n), () => client.destroy()];
  },
};

/** Adds numbers to a set until it is disposed, and keeps those that were acknowledged. */
async function startWriter(key: string, sentinels) {
  const [add, close] = await LIBRARIES[key](sentinels);
  const acknowledged: string[] = [];
  let isWriting = true;
  const writing = (async () => {
    for (let n = 0; isWriting; n++) {
      await add(key, `${n}`).then(() => acknowledged.push(`${n}`), () => {});
      await sleep(10);
    }
  })();
  return {
    key,
    acknowledged,
    async [Symbol.asyncDispose]() {
      isWriting = false;
      await Promise.race([writing, sleep(1000)]);
      await close();
    },
  };
}

Deno.test({
  name:
    "ioredis and node-redis follow SENTINEL FAILOVER and the death of a master",
  sanitizeOps: false,
  sanitizeResources: false,
  async fn() {
    await using shard = await SentinelShard.start();
    const sentinels = shard.sentinelPorts
      .map((port) => ({ host: "127.0.0.1", port }));
    await using one = await startWriter("ioredis", sentinels);
    await using other = await startWriter("node-redis", sentinels);
    for (const strike of [() => shard.handOver(), () => shard.killMaster()]) {
      using master = await RespClient.connect({ port: await strike() });
      for (const { key, acknowledged } of [one, other]) {
        const count = acknowledged.length;
        await until(`${key} writes`, () => acknowledged.length > count + 5);
        const found = await master.call("SMISMEMBER", key, ...acknowledged);
        assert(found.every((isThere) => isThere === 1), `${key} lost writes`);
      }
      // They have not merely stayed on a node that forwards.
      await until("both are connected to the master", async () => {
        const list = String(await master.call("CLIENT", "LIST"));
        return list.match(/lib-name=(ioredis|node-redis)/g)?.length >= 2;
      });
    }
  },
});

/** The fields of the first entry of each list, in their order, and whether each is a number. */
async function layoutsAt(port: number) {
  using client = await RespClient.connect({ port });
  const layouts = [];
  for (const words of [["MASTERS"], ["REPLICAS", NAME], ["SENTINELS", NAME]]) {
    const [entry] = await client.call("SENTINEL", ...words);
    layouts.push(
      entry?.map((word, at) => at % 2 ? /^-?\d+$/.test(word) : word),
    );
  }
  return layouts;
}

redisTest(
  "the lists have the fields of Redis's Sentinel, in its order",
  async () => {
    const binary = redisBinary();
    await using master = await startServer({ binary });
    await using _replica = await startServer({
      binary,
      options: ["--replicaof", `127.0.0.1 ${master.port}`],
    });
    using client = await master.connect();
    // Sentinel looks for replicas when it starts, and then every ten seconds.
    await until(
      "the replica has come",
      async () =>
        String(await client.call("INFO")).includes("connected_slaves:1"),
    );
    const sentinel = {
      binary,
      config: `sentinel monitor ${NAME} 127.0.0.1 ${master.port} 2`,
      options: ["--sentinel"],
    };
    await using one = await startServer(sentinel);
    await using _other = await startServer(sentinel);
    await using shard = await SentinelShard.start();
    const layouts = () =>
      Promise.all([one.port, shard.sentinelPorts[0]].map(layoutsAt));
    await until(
      "both know all instances",
      async () => !(await layouts()).flat().includes(undefined),
    );
    const [theirs, ours] = await layouts();
    assert.deepEqual(ours, theirs);
    assert.equal(ours[0].length, 2 * 20);
  },
);
