/** Functions and scripts in a cluster whose shards change. */

import { strict as assert } from "node:assert";
import { DIRECT_PORT, inCluster, library } from "./_catalog.ts";

/** A key of slot 0. */
const KEY = "{06S}";

inCluster(
  "a new shard has the functions and scripts",
  async ({ servers, join, give }) => {
    await servers[0].call("FUNCTION", "LOAD", library("one", 1));
    await servers[0].call("FUNCTION", "LOAD", library("gone", 1));
    await servers[1].call("FUNCTION", "DELETE", "gone");
    const sha = await servers[2].call("SCRIPT", "LOAD", "return 2");
    const node = await join();
    await give(node, 0, 100);
    for (const entry of [...servers, node]) {
      assert.equal(await entry.call("FCALL", "one", 1, KEY), 1);
      assert.equal(await entry.call("EVALSHA", sha, 1, KEY), 2);
      await assert.rejects(
        entry.call("FCALL", "gone", 1, KEY),
        /Function not found/,
      );
    }
  },
);

inCluster(
  "a new shard inherits libraries that the catalog lacks",
  async ({ world, servers, join, give }) => {
    for (const node of servers) {
      const direct = await node.connect(DIRECT_PORT);
      await direct.call("CONFIG", "SET", "cluster-forward", "no");
      await direct.call("FUNCTION", "LOAD", library("direct", 1));
      await direct.call("CONFIG", "SET", "cluster-forward", "yes");
    }
    await servers[0].call(
      "FUNCTION",
      "LOAD",
      library("large", 2, "x".repeat(600_000)),
    );
    const node = await join();
    await give(node, 0, 100);
    await world.run(500);
    assert.equal(await servers[1].call("FCALL", "direct", 1, KEY), 1);
    assert.equal(await servers[1].call("FCALL", "large", 1, KEY), 2);
  },
);

inCluster(
  "a shard that was down gets the change before it runs a function",
  async ({ world, servers, cluster }) => {
    await servers[0].call("FUNCTION", "LOAD", library("one", 1));
    await world.run(2000);
    servers[2].kill();
    await world.run(7000);
    await servers[0].call("FUNCTION", "LOAD", "REPLACE", library("one", 2));
    await servers[2].start();
    let result;
    await world.until("the shard serves", async () => {
      result = await servers[1].call("FCALL", "one", 1, cluster.key(2)).catch(
        () => undefined,
      );
      return result !== undefined;
    });
    assert.equal(result, 2);
  },
  "appendonly yes\ncluster-require-full-coverage no",
);

inCluster(
  "FLUSH and RESTORE hold for shards that are added later",
  async ({ servers, join, give }) => {
    await servers[0].call("FUNCTION", "LOAD", library("kept", 1));
    const admin = await servers[0].connect();
    admin.post("FUNCTION", "DUMP");
    const { bytes } = await admin.typedReply();
    await servers[0].call("FUNCTION", "LOAD", library("flushed", 1));
    const sha = await servers[0].call("SCRIPT", "LOAD", "return 2");
    await servers[1].call("FUNCTION", "FLUSH");
    await servers[1].call("SCRIPT", "FLUSH");
    await servers[2].call("FUNCTION", "RESTORE", bytes);
    const node = await join();
    await give(node, 0, 100);
    assert.equal(await node.call("FCALL", "kept", 1, KEY), 1);
    await assert.rejects(
      node.call("FCALL", "flushed", 1, KEY),
      /Function not found/,
    );
    await assert.rejects(node.call("EVALSHA", sha, 1, KEY), /NOSCRIPT/);
  },
);

inCluster(
  "a library that is refused changes no shard",
  async ({ servers, cluster }) => {
    await servers[0].call("FUNCTION", "LOAD", library("one", 1));
    await assert.rejects(
      servers[1].call("FUNCTION", "LOAD", library("one", 2)),
      /already exists/,
    );
    await assert.rejects(
      servers[1].call("FUNCTION", "LOAD", "REPLACE", library("one", "(")),
      /Error compiling/,
    );
    for (const at of [0, 1, 2]) {
      assert.equal(
        await servers[2].call("FCALL", "one", 1, cluster.key(at)),
        1,
      );
    }
  },
);

inCluster(
  "SCRIPT FLUSH reaches a master without slots",
  async ({ world, servers, join }) => {
    const node = await join();
    const sha = await servers[0].call("SCRIPT", "LOAD", "return 2");
    await servers[0].call("SCRIPT", "FLUSH");
    await world.run(100);
    await assert.rejects(node.call("EVALSHA", sha, 0), /NOSCRIPT/);
  },
);

inCluster(
  "loading an unchanged library writes to the store only if that has another",
  async ({ world, servers, cluster }) => {
    const load = (node) =>
      node.call("FUNCTION", "LOAD", "REPLACE", library("one", 1));
    const { database } = world.store;
    const stored = () => [...database.table.read("catalog/").entries.values()];
    await load(servers[0]);
    const before = stored();
    for (const node of servers) await load(node);
    await world.run(1000);
    assert.deepEqual(stored(), before);

    // A change that no node has heard of yet.
    const [{ key, value }] = before;
    const entry = JSON.parse(value);
    const later = {
      ...entry,
      version: entry.version + 1024,
      value: library("one", 2),
    };
    world.network.separate(servers[0].machine, world.store.machine);
    database.commit({
      conditions: [],
      changes: [{ key, value: JSON.stringify(later) }],
    });
    const loading = load(servers[0]);
    await world.run(100);
    world.network.heal();
    await loading;
    await world.run(1000);
    for (const at of [0, 1, 2]) {
      assert.equal(
        await servers[2].call("FCALL", "one", 1, cluster.key(at)),
        1,
      );
    }
  },
);
