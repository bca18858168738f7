/** A synchronous flush of much data makes only its own client wait. */

import { strict as assert } from "node:assert";
import { simulate } from "../../_support/simulation/mod.ts";
import { restart } from "../../_support/simulation/small_heap.ts";

const KEYS = 100_000;
const CONFIG = `save ""
enable-debug-command yes
appendonly yes
appendfsync always`;

/** The most keys that one call of the command, or one later round of events, has freed. */
function watchFreeing(world, { server }) {
  const seen = { most: 0 };
  const { keyspace, afterWaitingEvents } = server;
  const { freeRetired } = keyspace;
  keyspace.freeRetired = (limit) => {
    world.time.spend(0.05);
    return freeRetired.call(keyspace, limit);
  };
  let before = keyspace.stats.lazyFreedKeys;
  seen.note = () => {
    seen.most = Math.max(seen.most, keyspace.stats.lazyFreedKeys - before);
    before = keyspace.stats.lazyFreedKeys;
  };
  server.afterWaitingEvents = (callback) => {
    seen.note();
    afterWaitingEvents.call(server, callback);
  };
  return seen;
}

for (const command of ["FLUSHALL", "FLUSHDB"]) {
  Deno.test(`${command} frees in slices, and replies when all is freed`, () =>
    simulate(async (world) => {
      const server = await world.start("a", CONFIG);
      await server.call("DEBUG", "POPULATE", KEYS);
      await server.call("SET", "logged", "1");
      const seen = watchFreeing(world, server);
      const client = await server.connect();
      client.post(command);
      client.post("INFO", "memory");
      client.post("SET", "later", "1");
      assert.equal(await client.reply(), "OK");
      assert.match(await client.reply(), /lazyfree_pending_objects:0\r/);
      assert.equal(await client.reply(), "OK");
      seen.note();
      assert(seen.most > 0 && seen.most < KEYS / 5, `${seen.most}`);
      assert.match(
        await server.call("INFO", "commandstats"),
        new RegExp(`cmdstat_${command}:calls=1,`, "i"),
      );
      await restart(server);
      assert.deepEqual(await server.call("KEYS", "*"), ["later"]);
    }));
}

Deno.test("in a transaction, a flush frees at once", () =>
  simulate(async (world) => {
    const server = await world.start("a", CONFIG);
    await server.call("DEBUG", "POPULATE", KEYS);
    for (const command of ["MULTI", "FLUSHALL", "INFO"]) {
      await server.call(command);
    }
    const [flushed, info] = await server.call("EXEC");
    assert.equal(flushed, "OK");
    assert.match(info, /lazyfree_pending_objects:0\r/);
  }));
