/** MSET is not tried before its commit, and must still behave as if it were. */

import { strict as assert } from "node:assert";
import { pipeline } from "../../forwarding/node/_cluster.ts";
import { spanning } from "./_spanning.ts";

const pairs = (keys, value) => keys.flatMap((key) => [key, value]);

for (const engine of ["memory", "lsm"]) {
  spanning(
    `MSET replaces any type and time to live, and later commands see it (${engine})`,
    async ({ client, keys: [a, b, c] }) => {
      await client.call("RPUSH", b, "list");
      await client.call("SET", c, "old", "EX", 100);
      const replies = await pipeline(
        client,
        `MSET ${a} 1 ${b} 2 ${c} 3 ${b} 4`,
        ...["MULTI", `TTL ${c}`, `MSET ${a} 5 ${c} 6`, `INCR ${c}`, "EXEC"],
        `MGET ${a} ${b} ${c}`,
        `MSET ${a} 0 ${b} 0 ${c}`,
        `MGET ${a} ${b} ${c}`,
      );
      const [exec, before, error, after] = replies.slice(-4);
      assert.deepEqual(exec, [-1, "OK", 7]);
      assert.match(error, /^-ERR wrong number of arguments/);
      assert.deepEqual([before, after], Array(2).fill(["5", "4", "7"]));
    },
    `storage-engine ${engine}`,
  );
}

spanning(
  "MSET breaks a WATCH, and notifies once per key",
  async ({ world, servers, client, keys }) => {
    const [watcher, listener] = [
      await servers[1].connect(),
      await servers[2].connect(),
    ];
    await watcher.call("WATCH", keys[1]);
    await client.call("MSET", ...pairs(keys, 1));
    assert.equal((await pipeline(watcher, "MULTI", "EXEC"))[1], null);
    await client.call("CONFIG", "SET", "notify-keyspace-events", "E$");
    await listener.call("SUBSCRIBE", "__keyevent@0__:set");
    await client.call("MSET", ...pairs(keys, 2));
    await world.run(100);
    const events = await listener.takeReplies(3);
    assert.deepEqual(events.map((one) => one[2]).sort(), keys.toSorted());
    assert.deepEqual(await listener.call("PING"), ["pong", ""]);
  },
);

for (const full of [0, 1, 2]) {
  spanning(
    `MSET changes nothing if shard ${full} is full`,
    async ({ servers, client, keys }) => {
      await client.call("MSET", ...pairs(keys, "old"));
      await servers[full].call("CONFIG", "SET", "maxmemory", 1);
      await assert.rejects(client.call("MSET", ...pairs(keys, "new")), /OOM/);
      assert.deepEqual(
        await client.call("MGET", ...keys),
        Array(3).fill("old"),
      );
    },
  );
}
