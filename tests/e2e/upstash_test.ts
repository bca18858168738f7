/** Upstash's client and its rate limiter, unchanged, against the REST API. */

import assert from "node:assert/strict";
import { Ratelimit } from "@upstash/ratelimit";
import { Redis } from "@upstash/redis";
import { startRest, TOKEN, until } from "./_rest.ts";

for (const responseEncoding of ["base64", false]) {
  Deno.test(`@upstash/redis, with the encoding ${responseEncoding}`, async () => {
    await using rest = await startRest();
    const redis = new Redis({ url: rest.url, token: TOKEN, responseEncoding });
    const user = { name: "Zoë 😀", tags: ["OK"] };
    assert.equal(await redis.set("user", user, { ex: 100 }), "OK");
    await redis.hset("h", { a: 1, b: "OK" });
    // These go as one pipeline.
    assert.deepEqual(
      await Promise.all([
        redis.get("user"),
        redis.hgetall("h"),
        redis.get("no"),
      ]),
      [user, { a: 1, b: "OK" }, null],
    );
    assert.deepEqual(
      await redis.multi().zadd("z", { score: 1.5, member: "m" })
        .zrange("z", 0, -1, { withScores: true }).exec(),
      [1, ["m", 1.5]],
    );
    assert.equal(
      await redis.createScript("return ARGV[1]").exec([], ["é"]),
      "é",
    );
    assert.deepEqual(await redis.scan(0, { match: "h", withType: true }), [
      "0",
      [{ key: "h", type: "hash" }],
    ]);
    const settled = await Promise.allSettled([
      redis.get(undefined),
      redis.get("user"),
    ]);
    assert.deepEqual(settled.map(({ status }) => status), [
      "rejected",
      "fulfilled",
    ]);
    await assert.rejects(redis.incr("h"), /WRONGTYPE/);
    await assert.rejects(
      new Redis({ url: rest.url, token: "no" }).ping(),
      /WRONGPASS/,
    );

    const events = [];
    const subscriber = redis.psubscribe("news.*");
    subscriber.on("psubscribe", (count) => events.push(count));
    subscriber.on("pmessage", (event) => events.push(event));
    await until(() => events.length > 0);
    await redis.publish("news.a", user);
    await until(() => events.length > 1);
    assert.deepEqual(events, [1, {
      pattern: "news.*",
      channel: "news.a",
      message: user,
    }]);
    const lines = 'one\r\n "two"\ndata: message,b,c\n';
    await redis.publish("news.a", lines);
    await redis.publish("news.a", JSON.stringify(user, null, 2));
    await until(() => events.length > 3);
    assert.deepEqual(events.slice(2).map(({ message }) => message), [
      lines,
      user,
    ]);
    await subscriber.unsubscribe();
    await until(async () => await redis.publish("news.a", "") === 0);
  });
}

Deno.test("each algorithm of @upstash/ratelimit admits exactly its limit", async () => {
  await using rest = await startRest();
  const redis = new Redis({ url: rest.url, token: TOKEN });
  const limiters = [
    Ratelimit.fixedWindow(5, "100000 d"),
    Ratelimit.slidingWindow(5, "100000 d"),
    Ratelimit.tokenBucket(5, "100000 d", 5),
  ];
  for (const [index, limiter] of limiters.entries()) {
    const ratelimit = new Ratelimit({
      redis,
      limiter,
      ephemeralCache: false,
      timeout: 0,
    });
    const results = await Promise.all(
      Array.from({ length: 20 }, () => ratelimit.limit(`user${index}`)),
    );
    assert.equal(results.filter(({ success }) => success).length, 5);
    await ratelimit.resetUsedTokens(`user${index}`);
    assert.equal((await ratelimit.limit(`user${index}`)).remaining, 4);
  }
});
