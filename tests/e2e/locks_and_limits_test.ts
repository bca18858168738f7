/** Locks through ioredis's `defineCommand`, and rate-limiter-flexible, unmodified, against AiKv. */

import assert from "node:assert/strict";
import { Redis } from "ioredis";
import {
  BurstyRateLimiter,
  RateLimiterQueue,
  RateLimiterRedis,
  RateLimiterRes,
  RateLimiterUnion,
} from "rate-limiter-flexible";
import { sleep, startServer } from "../_support/mod.ts";
import { claimPorts } from "../_support/ports.ts";

/** Takes every key for a holder, or none. */
const ACQUIRE = `
for _, key in ipairs(KEYS) do
  if redis.call("EXISTS", key) == 1 then return 0 end
end
for _, key in ipairs(KEYS) do
  redis.call("SET", key, ARGV[1], "PX", ARGV[2])
end
return #KEYS`;

/** Prolongs what the holder still holds; refused as a whole if one key is lost. */
const EXTEND = `
for _, key in ipairs(KEYS) do
  if redis.call("PEXPIRE", key, ARGV[2]) == 0 or
     redis.call("GET", key) ~= ARGV[1] then
    error({ err = "LOST " .. key })
  end
end
return #KEYS`;

const RELEASE = `
local released = 0
for _, key in ipairs(KEYS) do
  if redis.call("GET", key) == ARGV[1] then
    released = released + redis.call("DEL", key)
  end
end
return released`;

interface LockCommands {
  acquire(count: number, ...keysHolderAndMs: (string | number)[]): Promise<
    number
  >;
  extend(count: number, ...keysHolderAndMs: (string | number)[]): Promise<
    number
  >;
  release(count: number, ...keysAndHolder: string[]): Promise<number>;
}

type Client = Redis & LockCommands & AsyncDisposable;

async function open(port: number): Promise<Client> {
  const redis = new Redis({
    host: "127.0.0.1",
    port,
    scripts: {
      acquire: { lua: ACQUIRE },
      extend: { lua: EXTEND },
      release: { lua: RELEASE },
    },
  });
  await redis.ping();
  return Object.assign(redis, {
    [Symbol.asyncDispose]: async () => {
      await redis.quit();
      // Lets the socket finish closing inside the test that opened it.
      await sleep(5);
    },
  }) as unknown as Client;
}

type Step = (redis: Client, port: number) => Promise<void>;

const STEPS: Readonly<Record<string, Step>> = {
  "a lock has one holder, and only its holder releases it": async (redis) => {
    assert.equal(await redis.acquire(2, "l:a", "l:b", "me", 60_000), 2);
    assert.equal(await redis.acquire(2, "l:b", "l:c", "you", 60_000), 0);
    assert.equal(await redis.exists("l:c"), 0);
    assert.equal(await redis.release(2, "l:a", "l:b", "you"), 0);
    assert.equal(await redis.extend(2, "l:a", "l:b", "me", 90_000), 2);
    assert(await redis.pttl("l:a") > 60_000);
    assert.equal(await redis.release(2, "l:a", "l:b", "me"), 2);
    assert.equal(await redis.acquire(2, "l:b", "l:c", "you", 60_000), 2);
  },

  "a lock that ran out is free, and its late holder is told": async (redis) => {
    assert.equal(await redis.acquire(1, "l:short", "me", 20), 1);
    while (await redis.acquire(1, "l:short", "you", 60_000) === 0) {
      await sleep(5);
    }
    assert.equal(await redis.release(1, "l:short", "me"), 0);
    assert.equal(await redis.get("l:short"), "you");
  },

  "an extension that is refused has extended nothing": async (redis) => {
    assert.equal(await redis.acquire(1, "l:mine", "me", 60_000), 1);
    assert.equal(await redis.acquire(1, "l:theirs", "you", 60_000), 1);
    await assert.rejects(
      redis.extend(2, "l:mine", "l:theirs", "me", 600_000),
      { message: /^LOST l:theirs/ },
    );
    // Redis would have left both prolonged; see docs/internals/decisions/0014.
    assert(await redis.pttl("l:mine") <= 60_000);
    assert(await redis.pttl("l:theirs") <= 60_000);
  },

  "many clients count under one lock without losing a count": async (
    redis,
    port,
  ) => {
    const work = async (holder: string) => {
      await using client = await open(port);
      for (let round = 0; round < 10; round++) {
        while (await client.acquire(1, "l:count", holder, 60_000) === 0) {
          await sleep(1);
        }
        const count = Number(await client.get("count"));
        await client.set("count", count + 1);
        assert.equal(await client.release(1, "l:count", holder), 1);
      }
    };
    await Promise.all(["a", "b", "c", "d"].map(work));
    assert.equal(await redis.get("count"), "40");
  },

  "scripts are known again after SCRIPT FLUSH": async (
    redis,
  ) => {
    await redis.script("FLUSH");
    assert.equal(await redis.acquire(1, "l:flushed", "me", 60_000), 1);
    assert.equal(await redis.release(1, "l:flushed", "me"), 1);
  },

  "points are consumed up to the limit, then the limiter refuses": async (
    redis,
  ) => {
    const limiter = new RateLimiterRedis({
      storeClient: redis,
      keyPrefix: "points",
      points: 5,
      duration: 60,
    });
    const outcomes = await Promise.allSettled(
      Array.from({ length: 8 }, () => limiter.consume("user")),
    );
    const results = outcomes.map((outcome) =>
      outcome.status === "fulfilled"
        ? outcome.value.remainingPoints
        : (outcome.reason as RateLimiterRes).consumedPoints
    );
    assert.deepEqual(results, [4, 3, 2, 1, 0, 6, 7, 8]);
    const refused = (outcomes[7] as PromiseRejectedResult).reason;
    assert(refused instanceof RateLimiterRes);
    assert(refused.msBeforeNext > 50_000 && refused.msBeforeNext <= 60_000);
    assert.equal((await limiter.get("user"))?.consumedPoints, 8);
    assert.equal((await limiter.reward("user", 4)).consumedPoints, 4);
    assert.equal((await limiter.penalty("user", 1)).remainingPoints, 0);
    assert.equal(await limiter.delete("user"), true);
    assert.equal(await limiter.get("user"), null);
    await limiter.block("user", 30);
    await assert.rejects(
      limiter.consume("user"),
      (reason) => (reason as RateLimiterRes).msBeforeNext <= 30_000,
    );
  },

  "points come back when their time is over": async (redis) => {
    const limiter = new RateLimiterRedis({
      storeClient: redis,
      keyPrefix: "window",
      points: 1,
      duration: 1,
    });
    let fromMs = 0;
    let refused: RateLimiterRes | undefined;
    // On a busy machine the time may be over before the second one asks.
    while (refused === undefined) {
      const askedMs = performance.now();
      refused = await limiter.consume("user").then(
        () => void (fromMs = askedMs),
        (reason) => reason as RateLimiterRes,
      );
    }
    assert(refused.msBeforeNext <= 1000);
    await sleep(refused.msBeforeNext + 5);
    assert((await limiter.consume("user")).isFirstInDuration);
    assert(performance.now() - fromMs >= 998);
  },

  "bursts, and several limits at once": async (redis) => {
    const limit = (keyPrefix: string, points: number) =>
      new RateLimiterRedis({
        storeClient: redis,
        keyPrefix,
        points,
        duration: 60,
      });
    const bursty = new BurstyRateLimiter(limit("steady", 2), limit("burst", 3));
    const passed = await Promise.allSettled(
      Array.from({ length: 7 }, () => bursty.consume("user")),
    );
    assert.deepEqual(
      passed.map((outcome) => outcome.status === "fulfilled"),
      [true, true, true, true, true, false, false],
    );
    const union = new RateLimiterUnion(limit("few", 1), limit("many", 9));
    const both = await union.consume("user");
    assert.equal(both.many.remainingPoints, 8);
    await assert.rejects(union.consume("user"), (reason) => {
      assert.deepEqual(Object.keys(reason as object), ["few"]);
      return true;
    });
  },

  "a queue lets requests through in order as points come back": async (
    redis,
  ) => {
    const limiter = new RateLimiterRedis({
      storeClient: redis,
      keyPrefix: "queue",
      points: 3,
      duration: 1,
    });
    const queue = new RateLimiterQueue(limiter);
    const passed: number[] = [];
    const fromMs = performance.now();
    await Promise.all(Array.from({ length: 5 }, async (_, at) => {
      await queue.removeTokens(1, "user");
      passed.push(at);
    }));
    assert.deepEqual(passed, [0, 1, 2, 3, 4]);
    assert(performance.now() - fromMs >= 998);
  },
};

claimPorts();

Deno.test({
  name: "locks and rate limiters of npm work on AiKv",
  sanitizeOps: true,
  sanitizeResources: true,
  fn: async (context) => {
    await using server = await startServer();
    await using redis = await open(server.port);
    for (const [name, step] of Object.entries(STEPS)) {
      await context.step(name, () => step(redis, server.port));
    }
  },
});
