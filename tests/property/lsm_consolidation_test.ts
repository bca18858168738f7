/** An idle server consolidates the deltas of sorted sets, and loses no member to a power cut meanwhile. */

import { strict as assert } from "node:assert";
import { simulateOnDevice } from "../_support/simulation/mod.ts";
import { checkpoint } from "./_damaged_store.ts";
import { metric, pipeline } from "./_lsm_world.ts";

const MEMBERS = 3000;
const MOVES = 150;
const nameOf = (i) => `${i}`.padEnd(100, "m");

/** A set on disk whose leaves have deltas, and its members in their order. */
async function aged(world) {
  const server = await world.start(
    "a",
    'storage-engine lsm\nmaxmemory 64mb\nsave ""\nappendfsync always',
  );
  const scores = Array.from({ length: MEMBERS }, (_, i) => i);
  await pipeline(server, MEMBERS, (i) => ["ZADD", "z", i, nameOf(i)]);
  await checkpoint(world, server);
  await pipeline(server, MOVES, (move) => {
    const i = world.random.integer(0, MEMBERS - 1);
    scores[i] = world.random.integer(0, MEMBERS - 1) + (move + 1) / 256;
    return ["ZADD", "z", scores[i], nameOf(i)];
  });
  await checkpoint(world, server);
  server.server.core.x.pagesEvictAll();
  const order = [...scores.keys()].sort((a, b) => scores[a] - scores[b]);
  return { server, members: order.map(nameOf) };
}

Deno.test("after an idle time, a cold sorted set is read without its deltas", () =>
  simulateOnDevice(async (world) => {
    const { server, members } = await aged(world);
    await world.run(15_000);
    await checkpoint(world, server);
    await server.call("LSM", "EVICT");
    const before = await metric(server, "page_fetches");
    assert.deepEqual(await server.call("ZRANGE", "z", 0, -1), members);
    assert.ok(await metric(server, "page_fetches") - before < MOVES);
  }));

Deno.test("a power cut during the consolidation loses no member", () =>
  simulateOnDevice(async (world) => {
    const { server, members } = await aged(world);
    await world.run(world.random.integer(9000, 13_000));
    await server.call("LSM", "CHECKPOINT").catch(() => {});
    await world.run(world.random.integer(0, 20));
    server.cutPower();
    await server.start();
    assert.deepEqual(await server.call("ZRANGE", "z", 0, -1), members);
  }));
