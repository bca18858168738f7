/** Messages of PUBLISH and SPUBLISH in a cluster. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedClient,
  type SimulatedServer,
  type World,
} from "../../../_support/simulation/mod.ts";
import { addReplicas, nodeIdOf, startCluster } from "./_nodes.ts";

/** Everything that a subscriber hears up to the message `end`, without its kind. */
async function heardBy(client: SimulatedClient): Promise<string[]> {
  const heard: string[] = [];
  for (;;) {
    const message = await client.reply() as string[];
    if (message.at(-1) === "end") return heard;
    heard.push(message.slice(1).join(" "));
  }
}

async function subscribe(
  node: SimulatedServer,
  ...command: readonly [string, string]
): Promise<SimulatedClient> {
  const client = await node.connect();
  await client.call(...command);
  return client;
}

async function startLinked(world: World): Promise<SimulatedServer[]> {
  const nodes = await startCluster(world, 3);
  await world.run(100);
  return nodes;
}

Deno.test("a published message reaches the subscribers at all nodes, from wherever it comes", async () => {
  await simulate(async (world) => {
    const nodes = await startLinked(world);
    const [first, second] = nodes;
    const channel = await Promise.all(
      nodes.map((node) => subscribe(node, "SUBSCRIBE", "news")),
    );
    const pattern = await subscribe(nodes[2], "PSUBSCRIBE", "n*");
    assert.equal(await first.call("PUBLISH", "news", "plain"), 1);
    await world.run(100);
    const client = await second.connect();
    await client.call("MULTI");
    await client.call("PUBLISH", "news", "transaction");
    assert.deepEqual(await client.call("EXEC"), [1]);
    await world.run(100);
    const script = "return redis.call('PUBLISH', 'news', ARGV[1])";
    assert.equal(await first.call("EVAL", script, 0, "script"), 1);
    await assert.rejects(
      first.call("EVAL", `${script} + nil`, 0, "never happened"),
    );
    await world.run(100);
    const expected = ["plain", "transaction", "script"];
    await first.call("PUBLISH", "news", "end");
    for (const client of channel) {
      const heard = await heardBy(client);
      assert.deepEqual(heard, expected.map((text) => `news ${text}`));
    }
    assert.deepEqual(
      await heardBy(pattern),
      expected.map((text) => `n* news ${text}`),
    );
  });
});

Deno.test("the message of a shard's channel stays in the shard", async () => {
  await simulate(async (world) => {
    const nodes = await startLinked(world);
    const [first, second, third] = nodes;
    const plain = await subscribe(first, "SUBSCRIBE", "a");
    const sharded = await subscribe(third, "SSUBSCRIBE", "a");
    await assert.rejects(second.call("SPUBLISH", "a", "lost"), /MOVED 15495/);
    assert.equal(await third.call("SPUBLISH", "a", "for the shard"), 1);
    assert.equal(await second.call("PUBLISH", "a", "for all"), 0);
    await world.run(100);
    await third.call("SPUBLISH", "a", "end");
    await second.call("PUBLISH", "a", "end");
    assert.deepEqual(await heardBy(sharded), ["a for the shard"]);
    assert.deepEqual(await heardBy(plain), ["a for all"]);
  });
});

Deno.test("in a shard, master and replicas hear it, and any node that forwards can say it", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, second, 1);
    await first.call("CONFIG", "SET", "cluster-forward", "yes");
    const listeners = [
      await subscribe(second, "SSUBSCRIBE", "a"),
      await subscribe(replica, "SSUBSCRIBE", "a"),
    ];
    assert.equal(await second.call("SPUBLISH", "a", "master"), 1);
    await world.run(100);
    assert.equal(await replica.call("SPUBLISH", "a", "replica"), 1);
    await world.run(100);
    assert.equal(await first.call("SPUBLISH", "a", "elsewhere"), 1);
    await world.run(100);
    await second.call("SPUBLISH", "a", "end");
    for (const client of listeners) {
      assert.deepEqual(
        await heardBy(client),
        ["a master", "a replica", "a elsewhere"],
      );
    }
  });
});

Deno.test("a transaction publishes to a shard's channel where its commands can run", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const transact = async (
      node: SimulatedServer,
      ...commands: readonly string[][]
    ) => {
      const client = await node.connect();
      await client.call("MULTI");
      for (const command of commands) await client.call(...command);
      return await client.call("EXEC");
    };
    const publish = ["SPUBLISH", "foo", "hello"];
    const get = ["GET", "foo"];
    assert.deepEqual(await transact(master, publish), [0]);
    assert.deepEqual(await transact(replica, publish), [0]);
    assert.deepEqual(await transact(master, publish, get), [0, null]);
    assert.deepEqual(
      await transact(master, publish, ["SET", "foo", "bar"]),
      [0, "OK"],
    );
    await assert.rejects(
      transact(master, publish, ["GET", "bar"]),
      /CROSSSLOT/,
    );
    const client = await replica.connect();
    await client.call("MULTI");
    await client.call(...publish);
    await assert.rejects(client.call(...get), /MOVED/);
    await assert.rejects(client.call("EXEC"), /EXECABORT/);
  });
});

/** The link to another node, as CLUSTER LINKS has it. */
async function linkTo(
  node: SimulatedServer,
  other: string,
): Promise<ReadonlyMap<unknown, unknown>> {
  const rows = await node.call("CLUSTER", "LINKS") as unknown[][];
  const links = rows.map((row) =>
    new Map(row.flatMap((word, i) => i % 2 ? [] : [[word, row[i + 1]]]))
  );
  return links.find((link) =>
    link.get("direction") === "to" && link.get("node") === other
  )!;
}

const overflowsOf = async (node: SimulatedServer) =>
  Number(
    /links_buffer_limit_exceeded:(\d+)/.exec(
      String(await node.call("CLUSTER", "INFO")),
    )![1],
  );

Deno.test("the link to a node that does not read is made anew, without what waited, and no other", async () => {
  await simulate(async (world) => {
    const nodes = await startLinked(world);
    const [first, second, third] = nodes;
    const [slowId, quickId] = [await nodeIdOf(second), await nodeIdOf(third)];
    const slow = await subscribe(second, "SUBSCRIBE", "news");
    const quick = await subscribe(third, "SUBSCRIBE", "news");
    await first.call("CONFIG", "SET", "cluster-link-sendbuf-limit", "1mb");
    await first.call("CONFIG", "SET", "cluster-node-timeout", 3_600_000);
    assert.equal(await first.info("mem_cluster_links"), "0");
    const made = [await linkTo(first, slowId), await linkTo(first, quickId)]
      .map((link) => Number(link.get("create-time")));
    second.stop();
    const text = "x".repeat(100_000);
    let count = 0;
    while (await overflowsOf(first) === 0) {
      assert(Number(await first.info("mem_cluster_links")) < 1_200_000);
      await first.call("PUBLISH", "news", text);
      await world.run(1000);
      assert(++count < 20);
    }
    assert(count > 10, "as much waits as may");
    assert.equal(await first.info("mem_cluster_links"), "0");
    const anew = [await linkTo(first, slowId), await linkTo(first, quickId)]
      .map((link) => Number(link.get("create-time")));
    assert(anew[0] > made[0]);
    assert.equal(anew[1], made[1]);
    second.goOn();
    await world.run(500);
    await first.call("PUBLISH", "news", "end");
    assert.equal((await heardBy(quick)).length, count);
    assert((await heardBy(slow)).length < 4);
  });
});

Deno.test("messages beyond the limit that leave at once are not lost", async () => {
  await simulate(async (world) => {
    const [first, second] = await startLinked(world);
    const listener = await subscribe(second, "SUBSCRIBE", "news");
    await first.call("CONFIG", "SET", "cluster-link-sendbuf-limit", "100kb");
    const client = await first.connect();
    await client.call("MULTI");
    for (let i = 0; i < 10; i++) {
      await client.call("PUBLISH", "news", "x".repeat(50_000));
    }
    await client.call("PUBLISH", "news", "end");
    await client.call("EXEC");
    assert.equal((await heardBy(listener)).length, 10);
    assert.equal(await overflowsOf(first), 0);
  });
});

Deno.test("messages are lost while a link is broken on demand, and arrive afterwards", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const replicas = await addReplicas(world, master, 2);
    const ids = await Promise.all(replicas.map(nodeIdOf));
    const listeners = await Promise.all(
      replicas.map((replica) => subscribe(replica, "SSUBSCRIBE", "a")),
    );
    const kill = ["DEBUG", "CLUSTERLINK", "KILL"];
    for (const direction of ["TO", "ALL"]) {
      const client = await master.connect();
      await client.call("MULTI");
      await client.call(...kill, direction, ids[0]);
      await client.call("SPUBLISH", "a", "hello");
      assert.deepEqual(await client.call("EXEC"), ["OK", 0]);
      await world.run(1000);
      await master.call("SPUBLISH", "a", "world");
      await world.run(100);
    }
    assert.equal(await replicas[0].call(...kill, "from", ids[1]), "OK");
    await world.run(1000);
    await master.call("SPUBLISH", "a", "end");
    assert.deepEqual(await heardBy(listeners[0]), ["a world", "a world"]);
    assert.deepEqual(
      await heardBy(listeners[1]),
      ["a hello", "a world", "a hello", "a world"],
    );
    await assert.rejects(master.call(...kill, "to", "x"), /Unknown node x$/);
    await assert.rejects(
      master.call(...kill, "by", ids[0]),
      /Unknown direction by$/,
    );
  });
});
