/** Consumes points with rate-limiter-flexible, for users whose windows expire meanwhile. */

import { Redis } from "ioredis";
import { RateLimiterRedis } from "rate-limiter-flexible";
import { complete, fail, runAtRate, SERVER } from "./_protocol.ts";

const USERS = 1000;
const WINDOW_SECONDS = 10;
/** No user reaches this limit. */
const POINTS = 1000;

const storeClient = new Redis(SERVER).on("error", fail);
await storeClient.ping();
const limiter = new RateLimiterRedis({
  storeClient,
  points: POINTS,
  duration: WINDOW_SECONDS,
});
const consumed = new Int32Array(USERS);
await runAtRate(async (index) => {
  const user = index % USERS;
  const { consumedPoints } = await limiter.consume(`user:${user}`);
  if (consumedPoints !== 1 && consumedPoints !== consumed[user] + 1) {
    fail(`${consumedPoints} points followed ${consumed[user]}`);
  }
  consumed[user] = consumedPoints;
  complete();
});
