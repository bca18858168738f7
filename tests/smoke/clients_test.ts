/** Client libraries against a server process. */

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { startServer } from "../_support/mod.ts";

Deno.test("ioredis runs transactions, scripts and blocking commands", async () => {
  await using server = await startServer();
  const [redis, waiter] = [0, 1].map(() => new Redis(server.port, "127.0.0.1"));
  try {
    const replies = await redis.multi().set("n", 41).incr("n").exec();
    assert.deepEqual(replies, [[null, "OK"], [null, 42]]);
    const script = "return redis.call('INCRBY', KEYS[1], ARGV[1])";
    assert.equal(await redis.eval(script, 1, "n", 8), 50);
    const popped = waiter.blpop("queue", 0);
    await redis.rpush("queue", "job");
    assert.deepEqual(await popped, ["queue", "job"]);
  } finally {
    redis.disconnect();
    waiter.disconnect();
  }
});

Deno.test("node-redis authenticates, uses RESP3 and receives messages, with I/O threads", async () => {
  await using server = await startServer({
    options: ["--requirepass", "secret", "--io-threads", "2"],
  });
  const url = `redis://:secret@127.0.0.1:${server.port}`;
  const client = await createClient({ url, RESP: 3 }).connect();
  try {
    await client.hSet("user", { name: "Ada" });
    assert.deepEqual({ ...await client.hGetAll("user") }, { name: "Ada" });
    await client.json.set("document", "$", { list: [1, 2] });
    assert.deepEqual(await client.json.get("document"), { list: [1, 2] });
    const message = Promise.withResolvers();
    await client.subscribe("news", message.resolve);
    assert.equal(await client.publish("news", "hello"), 1);
    assert.equal(await message.promise, "hello");
  } finally {
    client.destroy();
  }
});
