/** Scripts of clients for which the cluster is one server. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { addReplicas } from "../../node/_nodes.ts";
import { ForwardingCluster } from "./_cluster.ts";

const CALL = "return redis.call(unpack(ARGV))";
const ALL_SHARDS = /runs on all shards and cannot be called from a script/;

Deno.test("a script's commands on all keys cover all shards", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [server] = cluster.servers;
    const keys = [cluster.key(0), cluster.key(1)].sort();
    const library =
      "#!lua name=one\nredis.register_function('f', function(_, a) return redis.call(unpack(a)) end)";
    await server.call("FUNCTION", "LOAD", library);
    for (const script of [["EVAL", CALL], ["FCALL", "f"]]) {
      for (const declared of [[], [keys[0]], [keys[1]]]) {
        const call = (...words: string[]) =>
          server.call(...script, declared.length, ...declared, ...words);
        await server.call("MSET", keys[0], 1, keys[1], 1);
        assert.deepEqual((await call("KEYS", "*")).sort(), keys);
        assert.equal(await call("DBSIZE"), 2);
        assert.ok(keys.includes(await call("RANDOMKEY")));
        const [cursor, first] = await call("SCAN", "0");
        const [end, second] = await call("SCAN", cursor);
        assert.deepEqual([end, [...first, ...second].sort()], ["0", keys]);
        assert.equal(await call("FLUSHDB"), "OK");
        assert.equal(await server.call("DBSIZE"), 0);
      }
    }
  });
});

Deno.test("a script that matches keys by a hash tag of its own shard stays there", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [server] = cluster.servers;
    const [own, far] = [cluster.key(0), cluster.key(1)];
    await server.call("SET", far, 1);
    const call = (key: string, ...words: string[]) =>
      server.call("EVAL", CALL, 1, key, ...words);
    const pattern = far.replace(/\}.*/, "}*");
    assert.deepEqual(await call(far, "KEYS", pattern), [far]);
    assert.deepEqual(
      await call(far, "SCAN", "0", "COUNT", "100", "match", pattern),
      ["0", [far]],
    );
    assert.equal(await server.info("cluster_transactions_committed"), "0");
    assert.deepEqual(await call(own, "KEYS", pattern), [far]);
    assert.equal(await server.info("cluster_transactions_committed"), "1");
  });
});

Deno.test("inside MULTI, a script whose keys have a hash tag is kept to their shard", async () => {
  await simulate(async (world) => {
    const cluster = await ForwardingCluster.start(world, 2);
    const [server] = cluster.servers;
    await server.call("MULTI");
    await server.call("EVAL", CALL, 1, cluster.key(1), "FLUSHDB");
    assert.match(String(await server.call("EXEC")), ALL_SHARDS);
  });
});

Deno.test("a script can count keys where its client expects one node, or one shard has them all", async () => {
  await simulate(async (world) => {
    const settings = "cluster-direct-port-offset 1";
    const cluster = await ForwardingCluster.start(world, 2, settings);
    const [one, two] = cluster.servers;
    await one.call("MSET", cluster.key(0), 1, cluster.key(1), 1);
    const direct = await one.connect(one.port + 1);
    assert.equal(await direct.call("EVAL", CALL, 0, "DBSIZE"), 1);
    await two.call("CONFIG", "SET", "cluster-forward", "no");
    assert.equal(await two.call("EVAL", CALL, 0, "DBSIZE"), 1);
  });
  await simulate(async (world) => {
    const { servers: [master] } = await ForwardingCluster.start(world, 1);
    const replicas = await addReplicas(world, master, 1, "cluster-forward yes");
    await master.call("SET", "key", 1);
    for (const server of [master, ...replicas]) {
      assert.equal(await server.call("EVAL", CALL, 0, "DBSIZE"), 1);
    }
  });
});
