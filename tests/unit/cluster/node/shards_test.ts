/** Nodes that are members of shards: who leads, who follows, who comes and goes. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
} from "../../../_support/simulation/mod.ts";
import {
  addReplicas,
  nodeIdOf,
  roleOf,
  startCluster,
  startNode,
  untilAgreed,
  untilInSync,
  untilLeads,
  untilLogged,
} from "./_nodes.ts";

const LIBRARY =
  "#!lua name=l\nredis.register_function('f', function() return 7 end)";

Deno.test("a replica has its master's data, and takes its place when asked", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    const [replica] = await addReplicas(world, master, 1);
    assert.equal(await replica.digest(), await master.digest());
    await assert.rejects(replica.call("SET", "a", 2), /MOVED 15495 10/);
    const client = await master.connect();
    for (let count = 0; count < 5; count++) {
      const [from, to] = count % 2 === 0
        ? [master, replica]
        : [replica, master];
      assert.equal(await to.call("CLUSTER", "FAILOVER"), "OK");
      await untilLeads(world, to);
      assert.equal(await roleOf(from), "slave");
      assert.equal(await to.call("INCR", "a"), count + 2);
    }
    assert(!client.isClosed, "a planned failover breaks no connection");
    await assert.rejects(
      replica.call("CLUSTER", "FAILOVER"),
      /You should send CLUSTER FAILOVER to a replica/,
    );
  });
});

Deno.test("a shard has an id that all its nodes tell, and keep", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const shardOf = (node: SimulatedServer) =>
      node.call("CLUSTER", "MYSHARDID");
    const id = await shardOf(first);
    assert.match(String(id), /^[0-9a-f]{40}$/);
    assert.notEqual(await shardOf(second), id);
    const replica = await startNode(world, "replica");
    await replica.call("CLUSTER", "MEET", first.host, 6379);
    assert.notEqual(await shardOf(replica), id);
    await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(first));
    assert.equal(await shardOf(replica), id);
    await untilInSync(world, first, 2);
    for (const node of [first, replica]) node.kill();
    for (const node of [first, replica]) await node.start();
    await untilAgreed(world, [first, second, replica]);
    assert.deepEqual([await shardOf(first), await shardOf(replica)], [id, id]);
  });
});

Deno.test("a replica runs scripts that say they only read, and sends others to its master", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const client = await replica.connect();
    await client.call("READONLY");
    const run = (flags: string) =>
      client.call("EVAL", `#!lua${flags}\nreturn KEYS[1]`, 1, "a");
    assert.equal(await run(" flags=no-writes"), "a");
    await assert.rejects(run(""), /^ReplyError: MOVED 15495 /);
  });
});

const ENDS: Readonly<Record<string, (node: SimulatedServer) => unknown>> = {
  "is killed": (node) => node.kill(),
  "ends": async (node) => (await node.connect()).post("SHUTDOWN", "NOSAVE"),
};

for (const [how, end] of Object.entries(ENDS)) {
  Deno.test(`a replica that is told to take over when its master ${how} may have done so`, async () => {
    await simulate(async (world) => {
      const [master] = await startCluster(world, 1);
      const [replica] = await addReplicas(world, master, 1);
      await end(master);
      await untilLeads(world, replica);
      assert.equal(await replica.call("CLUSTER", "FAILOVER", "FORCE"), "OK");
      assert.equal(await replica.call("CLUSTER", "FAILOVER", "TAKEOVER"), "OK");
      const refusal = /You should send CLUSTER FAILOVER to a replica/;
      await assert.rejects(replica.call("CLUSTER", "FAILOVER"), refusal);
      // The former master may need longer than the node timeout to exit.
      await world.run(6000);
      assert.equal(await replica.call("CLUSTER", "FAILOVER", "FORCE"), "OK");
      await world.run(10_000);
      await assert.rejects(
        replica.call("CLUSTER", "FAILOVER", "FORCE"),
        refusal,
      );
    });
  });
}

Deno.test("a master that ends in good order hands over first", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const client = await master.connect();
    client.post("SHUTDOWN", "NOSAVE");
    await untilLeads(world, replica);
    await world.until("it has ended", () => !master.isAlive);
    await assert.rejects(client.reply(), /closed/i, "success is not answered");
    assert.equal(await replica.call("SET", "a", 1), "OK");
    assert(!replica.log.some((line) => /are (permanently )?lost/.test(line)));
  });
});

Deno.test("a master that ends waits for a connected replica to join the in-sync set again", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    await master.call("SET", "a", 1);
    await world.run(1500);
    replica.stop();
    await untilInSync(world, master, 1);
    (await master.connect()).post("SHUTDOWN", "NOSAVE");
    await world.run(500);
    replica.goOn();
    await world.until("it has ended", () => !master.isAlive, 1000);
    await untilLeads(world, replica);
    assert.equal(await replica.call("INCR", "a"), 2);
  });
});

Deno.test("a shard that ended in good order goes on with all of it, also after epochs without a write", async () => {
  await simulate(async (world) => {
    const nodes = await startCluster(world, 2, "appendonly yes");
    await nodes[0].call("SET", "b", 1);
    for (let count = 0; count < 3; count++) {
      for (const node of nodes) (await node.connect()).post("SHUTDOWN");
      await world.until(
        "all have ended",
        () => nodes.every(({ isAlive }) => !isAlive),
      );
      for (const node of nodes) await node.start();
      await untilAgreed(world, nodes);
      for (const node of nodes) await untilLeads(world, node);
    }
    assert.equal(String(await nodes[0].call("GET", "b")), "1");
    for (const { log } of nodes) {
      assert.deepEqual(
        log.filter((line) => /are (permanently )?lost/.test(line)),
        [],
      );
    }
  });
});

Deno.test("a master ends without a successor if its replica is not to lead", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1, "save 3600 1");
    const settings = "cluster-replica-no-failover yes";
    const [replica] = await addReplicas(world, master, 1, settings);
    const end = async (how: string) => {
      const startMs = world.time.nowMs;
      const client = await master.connect();
      client.post("SHUTDOWN", how);
      await world.until("it has ended", () => !master.isAlive);
      assert(world.time.nowMs - startMs < 1000, "nobody is waited for");
      await world.run(20_000);
      assert.equal(await roleOf(replica), "slave");
      await master.start();
    };
    await master.call("SET", "a", 1);
    await end("SAVE");
    await untilLeads(world, master);
    await untilInSync(world, master, 2);
    await master.call("INCR", "a");
    // Nobody else has that afterwards.
    await end("NOSAVE");
    await untilLeads(world, replica);
    assert.equal(await replica.call("GET", "a"), "2");
  });
});

Deno.test("a replica changes to another master, and has only its data then", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    await first.call("SET", "b", "first");
    await second.call("SET", "a", "second");
    const [replica] = await addReplicas(world, first, 1);
    await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(second));
    await untilInSync(world, second, 2);
    await untilInSync(world, first, 1);
    assert.equal(await replica.digest(), await second.digest());
    await untilAgreed(world, [first, second, replica]);
  });
});

Deno.test("a replica is not offered to clients while it loads its master's data", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [replica] = await addReplicas(world, master, 1);
    const id = await nodeIdOf(replica);
    const isOffered = async (node: SimulatedServer) =>
      JSON.stringify(await node.call("CLUSTER", "SLOTS")).includes(id);
    const isLoading = async (node: SimulatedServer) =>
      JSON.stringify(await node.call("CLUSTER", "SHARDS"))
        .includes('"health","loading"');
    // The offset of the data that it drops must not count.
    await master.call("SET", "a", 1);
    await world.until("it is offered", () => isOffered(master));
    await master.call("CONFIG", "SET", "repl-backlog-size", "16kb");
    await replica.call("CONFIG", "SET", "key-load-delay", 40_000);
    await replica.call(
      ...["CONFIG", "SET", "loading-process-events-interval-bytes", 1024],
    );
    // The master keeps what it lacks for as long as it is in sync, and no longer.
    replica.stop();
    await untilInSync(world, master, 1);
    await master.call("CLIENT", "KILL", "TYPE", "replica");
    for (let i = 0; i < 100; i++) {
      await master.call("SET", `{a}${i}`, "a".repeat(1024));
    }
    replica.goOn();
    const nodes = [master, replica];
    for (const node of nodes) {
      await world.until("it loads", () => isLoading(node));
      assert(!await isOffered(node));
    }
    for (const node of nodes) {
      await world.until("it is offered", () => isOffered(node));
      assert(!await isLoading(node));
    }
  });
});

Deno.test("a replica that leaves the cluster is empty, and a master of its own", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    const [replica] = await addReplicas(world, master, 1);
    assert.equal(await replica.call("CLUSTER", "RESET"), "OK");
    assert.equal(await replica.call("DBSIZE"), 0);
    assert.equal(await roleOf(replica), "master");
    assert.equal(await replica.call("CLUSTER", "ADDSLOTS", 1), "OK");
    await untilInSync(world, master, 1);
    assert.equal(await master.call("GET", "a"), "1");
  });
});

Deno.test("a master becomes another node, and a replica takes its place first", async () => {
  await simulate(async (world) => {
    const [master, other] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, master, 1);
    const id = await nodeIdOf(master);
    const client = await master.connect();
    await client.call("MULTI");
    await client.call("CLUSTER", "RESET", "HARD");
    await client.call("CLUSTER", "SET-CONFIG-EPOCH", 7);
    assert.deepEqual(await client.call("EXEC"), ["OK", "OK"]);
    assert.notEqual(await nodeIdOf(master), id);
    assert.equal(await roleOf(replica), "master");
    await untilAgreed(world, [replica, other]);
    assert.equal(await replica.call("SET", "{06S}", 1), "OK");
  });
});

Deno.test("a master goes on for a replica that has to catch up, and leaves then", async () => {
  await simulate(async (world) => {
    const [master, other] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, master, 1);
    world.network.separate(master.machine, replica.machine);
    await untilInSync(world, master, 1);
    await master.call("FUNCTION", "LOAD", LIBRARY);
    const id = await nodeIdOf(master);
    const client = await master.connect();
    await assert.rejects(
      client.call("CLUSTER", "RESET", "HARD"),
      /other nodes still need its data/,
    );
    assert.equal(await nodeIdOf(master), id);
    world.network.heal();
    assert.equal(await client.call("CLUSTER", "RESET", "HARD"), "OK");
    assert.notEqual(await nodeIdOf(master), id);
    await untilLeads(world, replica);
    await untilAgreed(world, [replica, other]);
    assert.equal(await replica.call("FCALL", "f", 0), 7);
  });
});

Deno.test("a replica that was forgotten goes, and its shard goes on", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("SET", "a", 1);
    const [replica, other] = await addReplicas(world, master, 2);
    await other.call("CLUSTER", "FORGET", await nodeIdOf(replica));
    await untilInSync(world, master, 2);
    await untilLeads(world, replica);
    assert.equal(await replica.call("DBSIZE"), 0);
    assert.equal(await master.call("INCR", "a"), 2);
  });
});

Deno.test("a shard that has lost its leader and its record is put together again on TAKEOVER", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    const [one, two] = await addReplicas(world, master, 2);
    await master.call("SET", "a", 1);
    await world.run(100);
    world.store.lose();
    master.kill();
    // The master may have gone on without them, and only the lost record said so.
    await untilLogged(world, one, /CLUSTER FAILOVER TAKEOVER on this node/);
    assert.deepEqual(
      [await roleOf(one), await roleOf(two)],
      ["slave", "slave"],
    );
    await one.call("CLUSTER", "FAILOVER", "TAKEOVER");
    await untilLeads(world, one);
    assert.equal(await one.call("INCR", "a"), 2);
    await untilInSync(world, two, 2);
  });
});

Deno.test("replicas get the libraries that their master has kept through a reset", async () => {
  await simulate(async (world) => {
    const [master] = await startCluster(world, 1);
    await master.call("FUNCTION", "LOAD", LIBRARY);
    await master.call("CLUSTER", "RESET", "HARD");
    await master.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    const [replica] = await addReplicas(world, master, 1);
    master.kill();
    await untilLeads(world, replica);
    assert.equal(await replica.call("FCALL", "f", 0), 7);
  });
});

Deno.test("a node with data founds a shard that others get them from", async () => {
  await simulate(async (world) => {
    const settings = "appendonly yes\nappendfsync always\n";
    const first = await startNode(world, "first", settings);
    await first.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await first.call("SET", "a", 1);
    first.kill();
    await first.start();
    assert.equal(await first.call("INCR", "a"), 2);
    const [replica] = await addReplicas(world, first, 1, settings);
    assert.equal(await replica.digest(), await first.digest());
    replica.kill();
    await first.call("INCR", "a");
    await replica.start();
    await untilInSync(world, first, 2);
    assert.equal(await replica.digest(), await first.digest());
    const text = replica.log.join("\n");
    assert.match(text, /Successful partial resynchronization/);
  });
});
