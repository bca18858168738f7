/** Nodes of a cluster while their store is away, has lost everything, or is slow. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  lineOf,
  nodeIdOf,
  startCluster,
  startNode,
  untilAgreed,
} from "./_nodes.ts";

Deno.test("while the store is out of reach a node goes on with what it knows", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    world.network.separate(first.machine, world.store.machine);
    await world.run(30_000);
    await first.call("SET", "b", 1);
    await assert.rejects(first.call("SET", "foo", 1), /^.*MOVED 12182 10/);
    // The lease has ended meanwhile, so others take the node for dead.
    const id = await nodeIdOf(first);
    assert.match(await lineOf(second, id), / master,fail /);
    world.network.heal();
    await untilAgreed(world, [first, second]);
    assert.match(await lineOf(second, id), / master - /);
  });
});

Deno.test("commands wait for a slot as long as it is not known whose it is", async () => {
  await simulate(async (world) => {
    const settings = "cluster-require-full-coverage no";
    const [first, second] = await startCluster(world, 2, settings);
    await first.call("SET", "b", 1);
    const [operator, reader] = [await first.connect(), await first.connect()];
    world.network.separate(first.machine, world.store.machine);
    operator.post("CLUSTER", "DELSLOTS", 3300);
    await world.run(10);
    const started = world.time.nowMs;
    reader.post("GET", "b");
    world.after(20_000, () => world.network.heal());
    await first.call("SET", "{a}", 1).catch(() => {});
    assert(world.time.nowMs - started < 100, "other slots are served");
    const reply = await reader.reply();
    assert.match(String(reply), /CLUSTERDOWN Hash slot not served/);
    assert(world.time.nowMs - started > 20_000);
    assert.equal(await operator.reply(), "OK");
    await world.until("the other node knows of the deletion", async () => {
      const info = String(await second.call("CLUSTER", "INFO"));
      return info.includes("cluster_slots_assigned:16383");
    });
    // Its CLUSTER SLOTS lists the slot until that has a new owner.
    await second.call("CLUSTER", "ADDSLOTS", 3300);
    await untilAgreed(world, [first, second]);
  });
});

Deno.test("a node that starts while the store is out of reach knows its cluster", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const id = await nodeIdOf(first);
    await world.run(2_000);
    first.kill();
    world.network.separate(first.machine, world.store.machine);
    await first.start();
    assert.equal(await nodeIdOf(first), id);
    await assert.rejects(first.call("SET", "foo", 1), /MOVED 12182 10/);
    // It cannot know that nobody else leads its shard.
    await assert.rejects(first.call("SET", "b", 1), /CLUSTERDOWN/);
    await assert.rejects(first.call("DBSIZE"), /CLUSTERDOWN/);
    await world.run(10_000);
    world.network.heal();
    await untilAgreed(world, [first, second]);
    assert.equal(await first.call("DBSIZE"), 0);
    assert.equal(await first.call("SET", "b", 1), "OK");
    const told = first.log.filter((line) =>
      /store (cannot|is responding)/.test(line)
    );
    assert.equal(told.length, 2, told.slice(0, 5).join("\n"));
  });
});

Deno.test("a store that has lost everything is given it back, by whoever knows the newest", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 3);
    const [first, second, third] = nodes;
    const slotsOf = (index: number) => nodes[index].call("CLUSTER", "SLOTS");
    const addresses = await slotsOf(0);
    assert.match(JSON.stringify(addresses), new RegExp(second.host));
    world.store.lose();
    await untilAgreed(world, nodes);
    assert.deepEqual(await slotsOf(0), addresses);
    // Those who run and those who do not: first, who has missed a change, comes back alone.
    await world.run(2_000);
    first.kill();
    await third.call("CLUSTER", "SETSLOT", 0, "NODE", await nodeIdOf(third));
    await world.run(2_000);
    const slots = await slotsOf(1);
    second.kill();
    third.kill();
    world.store.lose();
    await first.start();
    await world.run(2_000);
    assert.notDeepEqual(await slotsOf(0), slots);
    await second.start();
    await third.start();
    await untilAgreed(world, nodes);
    assert.deepEqual(await slotsOf(0), slots);
  });
});

Deno.test("nodes that start with a store that knows nothing of them lead their shards again", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 2, "appendonly yes");
    await nodes[0].call("SET", "b", 1);
    await nodes[1].call("SET", "foo", 1);
    await world.run(2_000);
    for (const node of nodes) node.kill();
    world.store.lose();
    for (const node of nodes) await node.start();
    await untilAgreed(world, nodes);
    await world.run(5_000);
    assert.equal(String(await nodes[0].call("GET", "b")), "1");
    assert.equal(String(await nodes[1].call("GET", "foo")), "1");
  });
});

Deno.test("of nodes that are asked for the same slots at once, one gets them", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 3);
    const [first] = nodes;
    for (const slot of [1, 2, 3]) await first.call("CLUSTER", "DELSLOTS", slot);
    await world.run(100);
    const clients = await Promise.all(nodes.map((node) => node.connect()));
    for (const client of clients) client.post("CLUSTER", "ADDSLOTS", 1, 2, 3);
    const replies = [];
    for (const client of clients) replies.push(String(await client.reply()));
    const refused = replies.filter((reply) => reply !== "OK");
    assert.equal(refused.length, 2);
    for (const reply of refused) assert.match(reply, /Slot 1 is already busy/);
    await untilAgreed(world, nodes);
  });
});

Deno.test("a node that was forgotten while it did not run begins anew", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 2);
    const third = await startNode(world, "third");
    await third.call("CLUSTER", "MEET", nodes[0].host, 6379);
    const id = await nodeIdOf(third);
    third.kill();
    for (const node of nodes) await node.call("CLUSTER", "FORGET", id);
    await third.start();
    await world.run(1_000);
    const text = String(await third.call("CLUSTER", "NODES"));
    assert.match(text, new RegExp(`^${id} \\S+ myself,master [^\\n]+\\n$`));
  });
});

Deno.test("a node that is missing is suspected first, and brings the cluster down later", async () => {
  await simulate(async (world) => {
    const [first, second, third] = await startCluster(world, 3);
    const id = await nodeIdOf(third);
    await third.call("CONFIG", "SET", "cluster-announce-human-nodename", "c3");
    third.kill();
    await world.until(
      "it is missed",
      async () => / master,fail\? /.test(await lineOf(first, id)),
    );
    await first.call("SET", "b", 1);
    await world.run(5_100);
    assert.match(await lineOf(first, id), / master,fail /);
    await assert.rejects(
      first.call("SET", "b", 1),
      /CLUSTERDOWN The cluster is down/,
    );
    await first.call("CONFIG", "SET", "cluster-require-full-coverage", "no");
    await first.call("SET", "b", 1);
    await third.start();
    await untilAgreed(world, [first, second, third]);
    const log = first.log.join("\n");
    assert(log.includes(`Marking node ${id} (c3) as failing.`));
    assert(log.includes(`Clear FAIL state for node ${id}`));
  });
});

Deno.test("a replica that is missing fails, and its shard does not", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const id = await nodeIdOf(replica);
    replica.stop();
    for (const flags of ["slave,fail?", "slave,fail"]) {
      await world.until(
        flags,
        async () => (await lineOf(master, id)).split(" ")[2] === flags,
      );
    }
    assert.equal(await master.call("SET", "a", 1), "OK");
  });
});

Deno.test("a node that has keys takes their slots if nobody has them, and reports the rest", async () => {
  await simulate(async (world) => {
    const persistence = "appendonly yes";
    const [first, second] = await startCluster(world, 2, persistence);
    await first.call("MSET", "b", 1, "{b}2", 1);
    await first.call("SET", "{user}", 1);
    first.kill();
    const me = await nodeIdOf(second);
    await second.call("CLUSTER", "SETSLOT", 3300, "NODE", me);
    await second.call("CLUSTER", "SETSLOT", 5474, "NODE", me);
    await second.call("CLUSTER", "DELSLOTS", 5474);
    await first.start();
    await untilAgreed(world, [first, second]);
    const id = await nodeIdOf(first);
    assert.equal(await first.call("GET", "{user}"), "1");
    assert.match(await lineOf(first, id), new RegExp(`\\[3300-<-${me}\\]`));
    assert.equal(await first.call("CLUSTER", "COUNTKEYSINSLOT", 3300), 2);
  });
});

Deno.test("a node may leave its cluster and begin anew in one transaction", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const id = await nodeIdOf(second);
    const client = await second.connect();
    await client.call("MULTI");
    await client.call("CLUSTER", "RESET", "HARD");
    await client.call("CLUSTER", "SET-CONFIG-EPOCH", 7);
    await client.call("CLUSTER", "ADDSLOTS", 1);
    assert.deepEqual(await client.call("EXEC"), ["OK", "OK", "OK"]);
    const text = String(await second.call("CLUSTER", "NODES"));
    assert.match(text, / myself,master - 0 \d+ 7 connected 1\n$/);
    assert(!text.includes(id));
    assert.equal(await lineOf(first, id), "");
    await first.call("CONFIG", "SET", "cluster-require-full-coverage", "no");
    await first.call("SET", "b", 1);
    await assert.rejects(
      first.call("CLUSTER", "RESET"),
      /can't be called with master nodes containing keys/,
    );
  });
});

Deno.test("a node that has left its cluster is another one at once", async () => {
  await simulate(async (world) => {
    const [, node] = await startCluster(world, 2);
    const client = await node.connect();
    const before = await client.call("CLUSTER", "MYID");
    const [left, after, nodes] = await Promise.all([
      client.call("CLUSTER", "RESET", "HARD"),
      client.call("CLUSTER", "MYID"),
      client.call("CLUSTER", "NODES"),
    ]);
    assert.equal(left, "OK");
    assert.notEqual(after, before);
    assert.match(String(nodes), new RegExp(`^${after} [^\n]*\n$`));
  });
});

Deno.test("a node that leaves its cluster, and stays what it is, keeps its epochs", async () => {
  await simulate(async (world) => {
    const node = await startNode(world, "node");
    await node.call("CLUSTER", "SET-CONFIG-EPOCH", 7);
    const epochs = async () => {
      const info = String(await node.call("CLUSTER", "INFO"));
      return info.match(/cluster_(current|my)_epoch:\d+/g);
    };
    const before = await epochs();
    assert.deepEqual(before, ["cluster_current_epoch:7", "cluster_my_epoch:7"]);
    await node.call("CLUSTER", "RESET", "SOFT");
    assert.deepEqual(await epochs(), before);
    await node.call("CLUSTER", "RESET", "HARD");
    assert.match(String(await epochs()), /:0,.*:0$/);
  });
});
