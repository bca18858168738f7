/**
 * An upgrade of shards with a replica each, under cross-shard transfers, and then a rolling
 * restart. It starts from the built checkout that `AIKV_TEST_EARLIER_RELEASE` names.
 */

import { strict as assert } from "node:assert";
import { TestCluster, untilInSync } from "../_support/cluster.ts";
import { earlierRelease } from "../_support/earlier_release.ts";
import { sampled, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { Bank } from "../property/_bank.ts";
import { connectionOf, work } from "./_bank_clients.ts";

const EARLIER = earlierRelease();
const CLIENTS = 4;
const TRANSFERS_PER_STEP = 20;
const LIBRARY =
  "#!lua name=one\nredis.register_function('one', function() return 1 end)";

async function logsIn(node) {
  using client = await node.connect();
  return await client.call("AUTH", "app", "secret").then(
    () => true,
    () => false,
  );
}

/** Takes a bank's place: pipelines and MSETs whose replies show whose they are. */
function echoes(name) {
  const keys = [..."abcdefgh"].map((end) => `${name}:${end}`);
  let count = 0;
  return {
    async act(run, random) {
      const values = keys.map((key) => `${key}=${count++}`);
      const pairs = keys.map((key, at) => [key, values[at]]);
      const writes = random.chance(0.5)
        ? pairs.map((pair) => ["SET", ...pair])
        : [["MSET", ...pairs.flat()]];
      const reads = [...keys.map((key) => ["GET", key]), ["MGET", ...keys]];
      const replies = await run([...writes, ...reads]);
      assert.deepEqual(replies, [...writes.map(() => "OK"), ...values, values]);
    },
  };
}

Deno.test("an upgrade and a rolling restart under load keep transactions, users and functions", async () => {
  const random = new SeededRandom(testSeed());
  await using cluster = await TestCluster.create(sampled(3, 2), {
    binary: EARLIER && `${EARLIER}/bin/aikv-server`,
    isAikv: true,
    options: [
      ...["--cluster-forward", "yes", "--appendonly", "yes"],
      ..."--user app on >secret ~* +@all".split(" "),
    ],
  });
  await cluster.addReplicas();
  const { nodes } = cluster;
  {
    using client = await nodes[0].connect();
    await client.call("FUNCTION", "LOAD", LIBRARY);
  }
  const bank = new Bank(5);
  const end = new AbortController();
  const connect = (one) => one.pick(nodes).connect();
  const transfer = async () => {
    const wanted = bank.transfers + TRANSFERS_PER_STEP;
    while (bank.transfers < wanted && !end.signal.aborted) await sleep(50);
  };
  const upgrade = async () => {
    await transfer();
    if (EARLIER) {
      const refusal = /whose cluster protocol .* Stop all nodes/;
      await assert.rejects(cluster.upgrade(nodes.at(-1)), refusal);
    }
    await cluster.upgrade(...nodes);
    for (const node of nodes) await untilInSync(node, 2);
    await cluster.settle();
  };
  const restart = async () => {
    for (const node of random.shuffle(nodes)) {
      const at = nodes.indexOf(node);
      await cluster.upgrade(node);
      await untilInSync(nodes[at], 2);
      await cluster.settle();
      await transfer();
      for (const one of nodes) assert.ok(await logsIn(one));
    }
  };
  // While the whole cluster is down, commands fail. The bank allows for that.
  const upgraded = upgrade();
  const tasks = [
    upgraded.then(restart),
    ...Array.from(
      { length: CLIENTS },
      () => work(connect, bank, random.fork(), end.signal),
    ),
    ...Array.from(
      { length: CLIENTS },
      (_, at) =>
        upgraded.then(() =>
          work(connect, echoes(`echo${at}`), random.fork(), end.signal)
        ),
    ),
  ].map((task) => task.finally(() => end.abort()));
  await Promise.allSettled(tasks);
  await Promise.all(tasks);

  using client = await nodes[0].connect();
  await bank.verify(connectionOf(client));
  for (const key of bank.keys) {
    assert.equal(await client.call("FCALL", "one", 1, key), 1);
  }
  assert.equal(await client.call("ACL", "DELUSER", "app"), 1);
  for (const node of nodes) assert.ok(!await logsIn(node));
});
