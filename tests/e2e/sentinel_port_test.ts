/** Clients that are configured for Sentinel follow a cluster's master, and lose no write. */

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { createSentinel } from "redis";
import { until as waitUntil } from "../_support/contents.ts";
import { findFreePorts, RespClient, sleep } from "../_support/mod.ts";
import { PASSWORD, withCluster } from "./_local_cluster.ts";

const NAME = "mymaster";
const WAIT_MS = 60_000;

const until = (what, condition) => waitUntil(what, condition, WAIT_MS);

/** Each connects a library, and returns a way to add to a set and one to close. */
const LIBRARIES = {
  ioredis(sentinels) {
    const client = new Redis({ sentinels, name: NAME, password: PASSWORD });
    client.on("error", () => {});
    return [(key, n) => client.sadd(key, n), () => client.disconnect()];
  },
  async "node-redis"(sentinelRootNodes) {
    const client = await createSentinel({
      name: NAME,
      sentinelRootNodes,
      nodeClientOptions: { password: PASSWORD },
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
    const first = findFreePorts(3);
    const sentinels = [0, 1, 2]
      .map((index) => ({ host: "127.0.0.1", port: first + index }));
    const ask = async (...command) => {
      for (const { port } of sentinels) {
        try {
          using client = await RespClient.connect({ port });
          return await client.call("SENTINEL", ...command, NAME);
        } catch {
          // As a client does, it asks the next.
        }
      }
    };
    const masterPort = async () =>
      Number((await ask("GET-MASTER-ADDR-BY-NAME"))?.[1]);
    const options = `--nodes 3 --replicas 2 --cluster-sentinel-port ${first}`;
    await withCluster(options.split(" "), async (clients) => {
      await using one = await startWriter("ioredis", sentinels);
      await using other = await startWriter("node-redis", sentinels);
      const faults = [
        async (port) => {
          using master = await clients.connect(port);
          await master.call(
            "CONFIG",
            "SET",
            "cluster-sentinel-password",
            "own",
          );
          const index = port - clients.port;
          using sentinel = await RespClient.connect({ port: first + index });
          await sentinel.call("AUTH", "own");
          await master.call("CONFIG", "SET", "cluster-sentinel-password", "");
          assert.equal(await sentinel.call("SENTINEL", "FAILOVER", NAME), "OK");
        },
        async (port) => {
          using master = await clients.connect(port);
          const info = String(await master.call("INFO", "server"));
          Deno.kill(Number(/process_id:(\d+)/.exec(info)![1]), "SIGKILL");
        },
      ];
      for (const strike of faults) {
        await until("a replica is ready", () => ask("CKQUORUM"));
        const before = await masterPort();
        await strike(before);
        await until("another node leads", async () => {
          const port = await masterPort();
          return port > 0 && port !== before;
        });
        using master = await clients.connect(await masterPort());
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
    });
  },
});
