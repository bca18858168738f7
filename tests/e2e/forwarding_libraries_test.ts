/**
 * JavaScript libraries that were written for one Redis, with their default settings, on one
 * node of a cluster. Their keys have no hash tags, so they need cross-shard transactions.
 */

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import KeyvRedis from "@keyv/redis";
import { createShardedAdapter } from "@socket.io/redis-adapter";
import { Redis } from "ioredis";
import { Keyv } from "keyv";
import { createClient } from "redis";
import Redlock from "redlock";
import { Server } from "socket.io";
import { io } from "socket.io-client";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { findFreePort, type TestServer } from "../_support/mod.ts";
import { Bench, run, within } from "./_bullmq.ts";

const NAMES = Array.from({ length: 30 }, (_, index) => `item:${index}`);

const urlOf = ({ port }: TestServer) => `redis://127.0.0.1:${port}`;

async function keyv(node: TestServer): Promise<void> {
  const cache = new Keyv(new KeyvRedis(urlOf(node)));
  const errors: Error[] = [];
  cache.on("error", (error) => errors.push(error));
  try {
    const entries = NAMES.map((key) => ({ key, value: { key } }));
    assert.deepEqual(await cache.setMany(entries), NAMES.map(() => true));
    assert.deepEqual(await cache.getMany(NAMES), NAMES.map((key) => ({ key })));
    await cache.deleteMany(NAMES.slice(10));
    assert.deepEqual(await cache.hasMany(NAMES), NAMES.map((_, at) => at < 10));
    await cache.clear();
    assert.deepEqual(await cache.hasMany(NAMES), NAMES.map(() => false));
    assert.deepEqual(errors, []);
  } finally {
    await cache.disconnect();
  }
}

async function redlock(node: TestServer): Promise<void> {
  const redis = new Redis(urlOf(node));
  try {
    const locks = new Redlock([redis]);
    const lock = await locks.lock(NAMES, 60_000);
    assert.deepEqual(await redis.mget(NAMES), NAMES.map(() => lock.value));
    const impatient = new Redlock([redis], { retryCount: 0 });
    await assert.rejects(impatient.lock(["free", NAMES[7]], 60_000), {
      name: "LockError",
    });
    await lock.extend(600_000);
    for (const name of NAMES) assert(await redis.pttl(name) > 60_000, name);
    await lock.unlock();
    assert.equal(await redis.exists(NAMES), 0);
  } finally {
    await redis.quit();
  }
}

/** A Socket.IO server and one client of it, which has joined all rooms. */
async function chat(node: TestServer, stack: AsyncDisposableStack) {
  const publisher = createClient({ url: urlOf(node) });
  const subscriber = publisher.duplicate();
  for (const client of [publisher, subscriber]) {
    await client.connect();
    stack.defer(() => client.close());
  }
  const port = findFreePort();
  const http = createServer().listen(port, "127.0.0.1");
  await once(http, "listening");
  const adapter = createShardedAdapter(publisher, subscriber);
  const server = new Server(http, { adapter });
  stack.defer(() => server.close());
  const connection = once(server, "connection");
  const browser = io(`ws://127.0.0.1:${port}`, { transports: ["websocket"] });
  stack.defer(() => void browser.close());
  const heard: string[] = [];
  browser.on("news", (text) => heard.push(text));
  const [socket] = await within("a connection", connection);
  await socket.join(NAMES);
  // The adapter does not wait for its subscriptions.
  await subscriber.ping();
  return { server, heard };
}

async function socketIo(node: TestServer): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const chats = [await chat(node, stack), await chat(node, stack)];
  const [{ server }] = chats;
  server.emit("news", "everybody");
  for (const room of NAMES) server.to(room).emit("news", room);
  const expected = ["everybody", ...NAMES].sort();
  for (const { heard } of chats) {
    await until("all messages", () => heard.length >= expected.length);
    assert.deepEqual(heard.sort(), expected);
  }
  assert.equal((await server.fetchSockets()).length, 2);
}

async function bullMq(node: TestServer): Promise<void> {
  await using bench = new Bench(node.port);
  const queue = bench.queue("mail");
  await queue.addBulk(NAMES.map((name) => ({ name, data: {} })));
  await queue.add("delayed", {}, { delay: 50 });
  await queue.add("retried", {}, { attempts: 2 });
  const { job: parent } = await bench.flows().add({
    name: "report",
    queueName: "reports",
    children: [{ name: "child", queueName: "mail" }],
  });
  const mailer = bench.worker("mail", ({ name, attemptsMade }) => {
    return name === "retried" && attemptsMade === 0
      ? Promise.reject(new Error("not yet"))
      : Promise.resolve(name);
  }, { concurrency: 4 });
  const reporter = bench.worker(
    "reports",
    async (job) => Object.values(await job.getChildrenValues()),
  );
  const expected = [...NAMES, "delayed", "retried", "child"].sort();
  const [mails, [report]] = await Promise.all([
    run(mailer, expected.length),
    run(reporter, 1),
  ]);
  assert.deepEqual(mails.map((job) => job.returnvalue).sort(), expected);
  assert.deepEqual([report.id, report.returnvalue], [parent.id, ["child"]]);
  assert.equal(await queue.getCompletedCount(), expected.length);
}

const LIBRARIES = {
  "Keyv sets, gets and deletes many keys in one call": keyv,
  "redlock locks several resources together": redlock,
  "Socket.IO's sharded adapter reaches the rooms of other servers": socketIo,
  "BullMQ runs jobs and flows without a hash tag": bullMq,
};

Deno.test("JavaScript libraries use one node of a cluster as one Redis", async (context) => {
  const options = ["--cluster-forward", "yes"];
  await using cluster = await TestCluster.create(3, { options });
  for (const [name, use] of Object.entries(LIBRARIES)) {
    await context.step(name, () => use(cluster.nodes[0]));
  }
});
