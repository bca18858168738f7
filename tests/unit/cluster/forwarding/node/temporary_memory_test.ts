/** Long commands and replies that travel between nodes take bounded memory. */

import { strict as assert } from "node:assert";
import { READ_BATCH_BYTES_MAX } from "../../../../../src/base/limits.ts";
import { BUFFER_ROOM_BYTES } from "../../../../../src/keyspace/capacity.ts";
import { inCluster } from "../../catalog/_catalog.ts";

const VALUE = "v".repeat(4 * 2 ** 20);
const SETTINGS = "maxmemory 16mb\nmaxmemory-policy allkeys-lru";

function connect(node, count: number) {
  return Promise.all(Array.from({ length: count }, () => node.connect()));
}

function copiedBytes({ server }): number {
  return [...server.clients.connections.values()]
    .reduce((sum, { client }) => sum + (client.forwarded?.copiedBytes ?? 0), 0);
}

inCluster(
  "long forwarded commands wait for room, but those of other nodes do not wait for them",
  async ({ world, cluster, servers: [entry, slow, other] }) => {
    const clients = await connect(entry, 30);
    const visitor = await other.connect();
    await slow.call("CLIENT", "PAUSE", 60_000, "WRITE");
    for (const client of clients) client.post("SET", cluster.key(1), VALUE);
    await world.run(500);
    const bytes = copiedBytes(entry);
    assert(bytes >= BUFFER_ROOM_BYTES / 2, `${bytes}`);
    assert(bytes <= BUFFER_ROOM_BYTES + 4 * VALUE.length, `${bytes}`);
    assert.equal(await visitor.call("SET", cluster.key(0), VALUE), "OK");
    // Behind the waiting clients, it would have let each of them take its turn.
    assert(copiedBytes(entry) <= bytes + 2 * VALUE.length);
    await slow.call("CLIENT", "UNPAUSE");
    for (const client of clients) assert.equal(await client.reply(), "OK");
    assert.equal(copiedBytes(entry), 0);
  },
  SETTINGS,
);

inCluster(
  "cross-shard reads of a large value are not answered in one batch",
  async ({ cluster, servers: [entry, owner] }) => {
    const keys = [cluster.key(1), cluster.key(2)];
    await entry.call("SET", keys[0], VALUE);
    await entry.call("SET", keys[1], "small");
    const clients = await connect(entry, 20);
    for (const client of clients) client.post("MGET", ...keys);
    for (const client of clients) {
      const [large, small] = await client.reply();
      assert(large === VALUE && small === "small");
    }
    const peak = owner.server.core.x.memoryPeak();
    assert(peak < 3 * READ_BATCH_BYTES_MAX, `${peak}`);
    const many = await entry.call("MGET", ...Array(4).fill(keys[0]), keys[1]);
    assert.deepEqual(many.map(({ length }) => length), [
      ...Array(4).fill(VALUE.length),
      5,
    ]);
  },
  SETTINGS,
);

inCluster(
  "cross-shard transactions with long arguments take turns, or are refused",
  async ({ world, cluster, servers: [entry, slow] }) => {
    const keys = [cluster.key(1), cluster.key(2)];
    const mset = ["MSET", keys[0], VALUE, keys[1], "small"];
    const clients = await connect(entry, 8);
    await slow.call("CLIENT", "PAUSE", 60_000, "WRITE");
    for (const [at, client] of clients.entries()) {
      if (at % 2 === 1) client.post("MULTI");
      client.post(...mset);
      if (at % 2 === 1) client.post("EXEC");
    }
    await world.run(500);
    const running = [...entry.server.clients.connections.values()]
      .filter(({ client }) => client.forwarded?.running !== undefined);
    assert(running.length >= 1 && running.length <= 3, `${running.length}`);
    await slow.call("CLIENT", "UNPAUSE");
    for (const [at, client] of clients.entries()) {
      const replies = await client.takeReplies(at % 2 === 1 ? 3 : 1);
      assert.equal(String(replies.at(-1)), "OK");
    }
    await assert.rejects(
      entry.call(...mset, keys[1], VALUE.repeat(7)),
      /OOM The arguments/,
    );
    assert.equal(await entry.call("GET", keys[1]), "small");
    // The shard that stores them has less memory than the client's node.
    await entry.call("CONFIG", "SET", "maxmemory", "1gb");
    await assert.rejects(
      entry.call(...mset, keys[1], VALUE.repeat(7)),
      /OOM The arguments/,
    );
    await world.run(100);
    assert(entry.server.transient.usedBytes < VALUE.length);
  },
  "maxmemory 32mb",
);

inCluster(
  "many long cross-shard reads over a slow network are all answered",
  async ({ world, cluster, servers: [entry, ...others] }) => {
    const keys = [cluster.key(1), cluster.key(2)];
    for (const key of keys) await entry.call("SET", key, VALUE);
    const clients = await connect(entry, 12);
    for (const { machine } of others) {
      world.network.setQuality(entry.machine, machine, { latencyMs: 25 });
    }
    for (const client of clients) client.post("MGET", ...keys);
    await Promise.all(clients.map(async (client) => {
      const reply = await client.reply();
      assert(reply[0] === VALUE && reply[1] === VALUE, reply.message);
    }));
  },
  SETTINGS,
);
