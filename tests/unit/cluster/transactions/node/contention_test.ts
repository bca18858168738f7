/** Many clients on the same keys, and nodes that stop answering. Times are simulated. */

import { strict as assert } from "node:assert";
import { addReplicas } from "../../node/_nodes.ts";
import { spanning } from "./_spanning.ts";
import { Storage } from "../../../../../src/persistence/node/storage.ts";

const WORKERS = 200;

/** Makes a round trip between nodes take 4 ms. */
function slowDown(world) {
  for (const [at, { machine }] of world.servers.entries()) {
    for (const other of world.servers.slice(at + 1)) {
      world.network.setQuality(machine, other.machine, { latencyMs: 2 });
    }
  }
}

async function within(world, limitMs, act) {
  const startMs = world.time.nowMs;
  const result = await act();
  const tookMs = world.time.nowMs - startMs;
  assert.ok(tookMs < limitMs, `took ${tookMs} ms, not under ${limitMs}`);
  return result;
}

const connectAll = (server, length) =>
  Promise.all(Array.from({ length }, () => server.connect()));

async function createGroups(client, keys) {
  for (const key of keys) {
    await client.call("XGROUP", "CREATE", key, "g", "$", "MKSTREAM");
    await client.call("XGROUP", "CREATECONSUMER", key, "g", "c");
  }
}

const readGroup = (timeoutMs, [, b, c], group = "g") =>
  `XREADGROUP GROUP ${group} c COUNT 1 BLOCK ${timeoutMs} STREAMS ${b} ${c} > >`
    .split(" ");

const POLLS = {
  BRPOP: (keys) => ["BRPOP", ...keys, 0.1],
  BLMOVE: ([, b, c]) => ["BLMOVE", b, c, "LEFT", "LEFT", 0.1],
  XREADGROUP: (keys) => readGroup(100, keys),
};

for (const [name, poll] of Object.entries(POLLS)) {
  spanning(
    `idle ${name} workers do not wait for each other`,
    async ({ world, servers, keys, client }) => {
      slowDown(world);
      if (name === "XREADGROUP") await createGroups(client, keys);
      const workers = await connectAll(servers[0], WORKERS);
      const replies = await within(
        world,
        300,
        () => Promise.all(workers.map((one) => one.call(...poll(keys)))),
      );
      assert.deepEqual(replies, Array(WORKERS).fill(null));
    },
  );
}

spanning(
  "workers that find a full queue at once each take one element",
  async ({ servers, keys, client }) => {
    const jobs = Array.from({ length: WORKERS }, (_, at) => `job${at}`);
    await client.call("RPUSH", keys[1], ...jobs, "last");
    const workers = await connectAll(servers[0], WORKERS);
    const replies = await Promise.all(
      workers.map((one) => one.call("BLPOP", ...keys, 0)),
    );
    assert.deepEqual(replies.map(([, job]) => job).sort(), jobs.sort());
    assert.deepEqual(await client.call("LRANGE", keys[1], 0, -1), ["last"]);
  },
);

for (const engine of ["memory", "lsm"]) {
  spanning(
    `a stream entry wakes one consumer of each group (${engine})`,
    async ({ world, servers, keys, client }) => {
      await createGroups(client, keys);
      for (const key of keys) {
        await client.call("XGROUP", "CREATE", key, "h", 0);
      }
      const workers = await connectAll(servers[0], 20);
      for (const one of workers) {
        one.post(...readGroup(0, keys, one === workers.at(-1) ? "h" : "g"));
        await world.run(20);
      }
      const count = () => servers[0].info("cluster_transactions_committed");
      const before = await count();
      const id = await client.call("XADD", keys[2], "*", "f", "v");
      await world.run(1000);
      assert.equal(await count() - before, 2);
      for (const one of [workers.shift(), workers.pop()]) {
        assert.deepEqual(await one.reply(), [[keys[2], [[id, ["f", "v"]]]]]);
      }
      await client.call("XGROUP", "DESTROY", keys[1], "g");
      for (const one of workers) {
        assert.match(`${await one.reply()}`, /NOGROUP/);
      }
    },
    `storage-engine ${engine}`,
  );
}

const READS = {
  "a command": (keys) => ["MGET", ...keys],
  "a script": (keys) => [
    "EVAL",
    "for _, key in ipairs(ARGV) do assert(redis.call('GET', key) ~= 0) end",
    ...[0, ...keys],
  ],
};

for (const [name, read] of Object.entries(READS)) {
  spanning(
    `overlapping reads by ${name} do not starve a write`,
    async ({ world, servers, client }) => {
      const keys = [..."abcdefgh"];
      slowDown(world);
      let isOver = false;
      const readers = (await connectAll(servers[0], 12)).map(
        async (one, at) => {
          await world.run(at);
          while (!isOver) await one.call(...read(keys));
        },
      );
      await world.run(100);
      try {
        for (const key of keys) {
          await within(world, 200, () => client.call("SET", key, 1));
        }
      } finally {
        isOver = true;
        await Promise.all(readers);
      }
    },
  );
}

spanning(
  "a transaction that has waited through a failover does not turn to the old master",
  async ({ world, servers, keys }) => {
    const shardOf = (at) => servers[at].server.cluster.view.myShard.id;
    const last = shardOf(1) > shardOf(2) ? 1 : 2;
    await addReplicas(world, servers[last], 1);
    const clients = await connectAll(servers[0], 3);
    const write = (one) => one.call("MSET", keys[1], 1, keys[2], 1);
    await write(clients[0]);
    servers[last].stop();
    await within(world, 3000, () => Promise.all(clients.map(write)));
    servers[last].goOn();
  },
);

spanning(
  "a coordinator that leaves its in-sync set loses its locks and its place in queues",
  async ({ world, servers, keys: [a, b, c], client }) => {
    const [node] = await addReplicas(
      world,
      servers[0],
      1,
      "cluster-forward yes",
    );
    slowDown(world);
    const [writer, ...workers] = await connectAll(node, 30);
    for (const one of workers) one.post("BLPOP", a, `{${c}}list`, 0);
    await world.run(1000);
    writer.post("MSET", b, 1, c, 1);
    await world.time.runUntil(
      () =>
        servers.some(({ server }) =>
          server.get(Storage).ledger.prepared.size > 0
        ),
      1000,
    );
    node.stop();
    await within(world, 2000, async () => {
      assert.deepEqual(await client.call("MGET", b, c), [null, null]);
      await client.call("RPUSH", a, ...workers.map(() => "x"));
      assert.equal(await client.call("LLEN", a), workers.length);
    });
    node.goOn();
    assert.equal(await writer.reply(), "OK");
    assert.deepEqual(await client.call("MGET", b, c), ["1", "1"]);
    for (const one of workers) assert.deepEqual(await one.reply(), [a, "x"]);
  },
);

spanning(
  "writes to the same keys from all nodes neither deadlock nor mix",
  async ({ world, servers, keys }) => {
    slowDown(world);
    const clients = await Promise.all(servers.map((one) => one.connect()));
    const work = async (client, at) => {
      const own = [...keys.slice(at), ...keys.slice(0, at)];
      for (let turn = 0; turn < 20; turn++) {
        await client.call(
          "MSET",
          ...own.flatMap((key) => [key, `${at}.${turn}`]),
        );
        assert.equal(new Set(await client.call("MGET", ...keys)).size, 1);
      }
    };
    // A deadlock would last until a time limit.
    await within(world, 3000, () => Promise.all(clients.map(work)));
  },
);

spanning(
  "writes to different keys of the same slots do not wait for each other",
  async ({ world, cluster, servers }) => {
    slowDown(world);
    await Promise.all(servers.map(async (server, at) => {
      const keys = [0, 1, 2].map((index) => cluster.key(index, at));
      for (let turn = 0; turn < 10; turn++) {
        await server.call("MSET", ...keys.flatMap((key) => [key, turn]));
      }
    }));
    for (const [at, server] of servers.entries()) {
      assert.equal(await server.info("cluster_transactions_lock_waits"), "0");
      assert.equal(await server.call("GET", cluster.key(0, at)), "9");
    }
  },
);

spanning(
  "a pipeline's commands for a shard that is down wait together",
  async ({ world, servers, keys, client }) => {
    await client.call("MSET", keys[1], 0, keys[2], 0);
    servers[1].kill();
    const lines = [1, 2, 1, 2, 1, 2].map((at) => `INCR ${keys[at]}`);
    await world.run(100);
    client.postBytes(lines.map((line) => `${line}\r\n`).join(""));
    const replies = await within(world, 7000, () => client.takeReplies(6));
    assert.deepEqual(replies.filter((_, at) => at % 2), [1, 2, 3]);
    for (const at of [0, 2, 4]) {
      assert.match(replies[at].message, /^CLUSTERDOWN/);
    }
  },
);
