/** JSON documents through node-redis's JSON client, unmodified, and plain commands of ioredis. */

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import { createClient } from "redis";
import { sleep, startServer } from "../_support/mod.ts";

const PET = { name: "Alice", age: 3, tags: ["small"], at: { home: true } };

for (const RESP of [2, 3] as const) {
  Deno.test(`node-redis works with JSON documents (RESP${RESP})`, async () => {
    await using server = await startServer();
    const client = createClient({
      socket: { host: "127.0.0.1", port: server.port },
      RESP,
    });
    await client.connect();
    const { json } = client;
    try {
      assert.equal(await json.set("pet", "$", PET), "OK");
      assert.equal(await json.set("pet", "$", 1, { condition: "NX" }), null);
      assert.deepEqual(await json.get("pet"), PET);
      assert.deepEqual(await json.get("pet", { path: "$.name" }), ["Alice"]);
      assert.deepEqual(
        await json.get("pet", { path: ["$.name", "$.age"] }),
        { "$.name": ["Alice"], "$.age": [3] },
      );
      const grown = await json.numIncrBy("pet", "$.age", 2);
      assert.deepEqual(grown, [5]);
      assert.deepEqual(await json.numMultBy("pet", "$.age", 2), [10]);
      assert.deepEqual(await json.arrAppend("pet", "$.tags", "blue", "old"), [
        3,
      ]);
      assert.deepEqual(await json.arrInsert("pet", "$.tags", 0, "first"), [4]);
      assert.deepEqual(await json.arrIndex("pet", "$.tags", "blue"), [2]);
      assert.deepEqual(await json.arrLen("pet", { path: "$.tags" }), [4]);
      assert.deepEqual(await json.arrPop("pet", { path: "$.tags" }), ["old"]);
      assert.deepEqual(await json.arrTrim("pet", "$.tags", 0, 1), [2]);
      assert.deepEqual(await json.strAppend("pet", "!", { path: "$.name" }), [
        6,
      ]);
      assert.deepEqual(await json.strLen("pet", { path: "$.name" }), [6]);
      assert.deepEqual(await json.toggle("pet", "$.at.home"), [0]);
      assert.deepEqual(await json.objKeys("pet", { path: "$.at" }), [["home"]]);
      assert.deepEqual(await json.objLen("pet", { path: "$" }), [4]);
      assert.equal(await json.merge("pet", "$", { at: null, new: [1] }), "OK");
      assert.equal(
        await json.mSet([
          { key: "a", path: "$", value: { x: 1 } },
          { key: "b", path: "$", value: { x: "é𝄞" } },
        ]),
        "OK",
      );
      assert.deepEqual(await json.mGet(["a", "b", "none"], "$.x"), [
        [1],
        ["é𝄞"],
        null,
      ]);
      assert.equal(await json.clear("pet", { path: "$.new" }), 1);
      assert.equal(await json.del("pet", { path: "$.new" }), 1);
      assert.equal(await json.forget("b"), 1);
      assert.deepEqual(
        await json.get("pet"),
        { name: "Alice!", age: 10, tags: ["first", "small"] },
      );
      assert.ok(Number(await json.debugMemory("pet")) > 0);
      await assert.rejects(
        json.get("pet", { path: ".nope" }),
        /Path does not exist/,
      );
      assert.equal(await client.type("pet"), "ReJSON-RL");
      const [first, second] = await client.multi()
        .json.set("t", "$", [1]).json.arrLen("t", { path: "$" }).exec();
      assert.equal(first, "OK");
      assert.deepEqual(second, [1]);
    } finally {
      client.destroy();
    }
  });
}

Deno.test("subscribers hear of changed documents", async () => {
  await using server = await startServer({
    options: ["--notify-keyspace-events", "Kd"],
  });
  const redis = new Redis({ host: "127.0.0.1", port: server.port });
  const listening = redis.duplicate();
  const heard: string[] = [];
  listening.on(
    "pmessage",
    (_pattern, channel, message) => heard.push(`${channel} ${message}`),
  );
  try {
    await listening.psubscribe("__key*");
    await redis.call("JSON.SET", "doc", "$", '{"n":1}');
    await redis.call("JSON.NUMINCRBY", "doc", "$.n", 1);
    await redis.call("JSON.DEL", "doc");
    while (heard.length < 3) await sleep(5);
    assert.deepEqual(heard, [
      "__keyspace@0__:doc json.set",
      "__keyspace@0__:doc json.numincrby",
      "__keyspace@0__:doc json.del",
    ]);
  } finally {
    redis.disconnect();
    listening.disconnect();
  }
});

Deno.test("hostile documents and paths get errors, and the server goes on", async () => {
  await using server = await startServer();
  const redis = new Redis({ host: "127.0.0.1", port: server.port });
  try {
    const hostile: [string, RegExp][] = [
      ["[".repeat(1_000_000), /recursion limit exceeded/],
      ['{"a":'.repeat(100_000), /recursion limit exceeded/],
      [`"${"\\u".repeat(10)}"`, /invalid escape/],
      [`[${"9".repeat(1_000_000)}]`, /number out of range/],
    ];
    for (const [text, error] of hostile) {
      await assert.rejects(redis.call("JSON.SET", "k", "$", text), error);
    }
    const wide = `[${"0,".repeat(500_000)}0]`;
    assert.equal(await redis.call("JSON.SET", "wide", "$", wide), "OK");
    assert.equal(
      (await redis.call("JSON.GET", "wide") as string).length,
      wide.length,
    );
    for (
      const path of [
        `$[?${"(".repeat(60_000)}`,
        `$${".a".repeat(30_000)}`,
        `$${"..*".repeat(10_000)}`,
        `$[${"0,".repeat(30_000)}0]`,
      ]
    ) {
      await redis.call("JSON.SET", "k", "$", '{"a":[1]}');
      await redis.call("JSON.GET", "k", path).catch((error: Error) =>
        assert.match(error.message, /Error occurred|ERR/)
      );
    }
    assert.equal(await redis.ping(), "PONG");
    assert.equal(await redis.del("wide", "k"), 2);
  } finally {
    redis.disconnect();
  }
});
