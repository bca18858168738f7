/** Transactions that meet keys which were flushed or have expired. */

import { strict as assert } from "node:assert";
import { spanning } from "./_spanning.ts";

spanning(
  "EXEC returns null at once after a flush of its watched keys",
  async ({ world, keys: [a, b, c], client }) => {
    await client.call("MSET", a, 1, b, 1, c, 1);
    await client.call("WATCH", a, b, c);
    await client.call("FLUSHALL");
    await client.call("MULTI");
    await client.call("MSET", a, 2, b, 2);
    const startMs = world.time.nowMs;
    assert.equal(await client.call("EXEC"), null);
    assert.ok(world.time.nowMs - startMs < 100);
  },
);

/** `old` has expired, `list` and `set` exist in another shard, and `none` does not. */
const COMMANDS = [
  "MGET old none",
  "MSET old 1 none 1",
  "MSETNX old 1 list 1",
  "BLPOP old none 0.1",
  "BLPOP old list 0.1",
  "BLMOVE old none LEFT LEFT 0.1",
  "LMOVE list old LEFT LEFT",
  "XREAD BLOCK 100 STREAMS old none 0 0",
  "SUNION old set",
  "SUNIONSTORE none old set",
  "SUNIONSTORE old set none",
  "RENAME set old",
  "COPY old none",
];

spanning(
  "a key that a transaction finds expired is reported once",
  async ({ world, servers, keys: [, b, c], client }) => {
    const names = { old: b, none: c, list: `{${c}}list`, set: `{${c}}set` };
    const listener = await servers[1].connect();
    const channel = `__keyspace@0__:${b}`;
    await listener.call("SUBSCRIBE", channel);
    const counts = {};
    for (const command of COMMANDS) {
      await client.call("FLUSHALL");
      await client.call("RPUSH", names.list, 1);
      await client.call("SADD", names.set, 1);
      await servers[1].call("DEBUG", "SET-ACTIVE-EXPIRE", 0);
      await client.call("SET", b, 1, "PX", 1);
      await world.run(10);
      await client.call(...command.split(" ").map((one) => names[one] ?? one));
      await servers[1].call("DEBUG", "SET-ACTIVE-EXPIRE", 1);
      await world.run(500);
      await servers[1].call("PUBLISH", channel, "end");
      const events = [];
      while (events.at(-1) !== "end") events.push((await listener.reply())[2]);
      counts[command] = events.filter((one) => one === "expired").length;
      if (command.startsWith("MGET")) assert.ok(events.includes("keymiss"));
    }
    assert.deepEqual(
      counts,
      Object.fromEntries(COMMANDS.map((one) => [one, 1])),
    );
  },
  "notify-keyspace-events Kxm\nenable-debug-command yes",
);
