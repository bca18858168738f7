/** HIMPORT through a forwarding port. */

import assert from "node:assert/strict";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster, pipeline } from "./_cluster.ts";

Deno.test("a fieldset serves every shard, for its own connection only", () =>
  simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 3);
    const client = await cluster.servers[0].connect();
    const keys = [0, 1, 2].map((shard) => cluster.key(shard));
    const set = (values: string) =>
      keys.map((key) => `HIMPORT SET ${key} u ${values}`);
    const get = keys.map((key) => `HVALS ${key}`);
    const thrice = (value: unknown) => [value, value, value];
    assert.deepEqual(
      await pipeline(client, "HIMPORT PREPARE u bb a", ...set("1 2"), ...get),
      ["OK", ...thrice("OK"), ...thrice(["2", "1"])],
    );
    const other = await cluster.servers[0].connect();
    assert.deepEqual(
      await pipeline(other, ...set("1 2")),
      thrice("-ERR no such fieldset"),
    );
    const far = await pipeline(client, "MULTI", set("3 4")[1], get[1], "EXEC");
    assert.deepEqual(far.at(-1), ["OK", ["4", "3"]]);
    const spanning = await pipeline(
      client,
      ...["MULTI", set("5 6")[1], "HIMPORT PREPARE u c", set("7")[2]],
      ...[get[1], get[2], "EXEC"],
    );
    assert.deepEqual(spanning.at(-1), [...thrice("OK"), ["6", "5"], ["7"]]);
    assert.deepEqual(await pipeline(client, ...set("8")), thrice("OK"));
    const script = `redis.call('himport', 'prepare', 'u', 'a', 'b')
      for _, key in ipairs(KEYS) do redis.call('himport', 'set', key, 'u', 9, 0) end`;
    for (const some of [[keys[1]], keys]) {
      await client.call("EVAL", script, `${some.length}`, ...some);
    }
    assert.deepEqual(await pipeline(client, ...get), thrice(["9", "0"]));
  }));
