/** Users, passwords and options that are changed through a forwarding port. */

import { strict as assert } from "node:assert";
import { addReplicas } from "../node/_nodes.ts";
import { ask, DIRECT_PORT, inCluster } from "./_catalog.ts";

const APP = "ACL SETUSER app on >hunter2 ~* +@all";
const logsIn = async (node, login = "app hunter2") =>
  await ask(node, [`AUTH ${login}`]) === "OK";
const everywhere = async (nodes, question) => {
  const answers = [];
  for (const node of nodes) answers.push(await question(node));
  return answers;
};
const stored = (world) =>
  [...world.store.database.table.read("").entries.values()]
    .map(({ value }) => value).join("\n");

inCluster(
  "a user exists on every node when it is acknowledged, until it is deleted",
  async ({ world, servers, cluster }) => {
    assert.equal(await ask(servers[0], [APP]), "OK");
    assert.deepEqual(await everywhere(servers, logsIn), [true, true, true]);
    assert.doesNotMatch(stored(world), /hunter2/);
    const client = await servers[2].connect();
    await client.call("AUTH", "app", "hunter2");
    assert.equal(await ask(servers[1], ["ACL DELUSER app"]), 1);
    await assert.rejects(client.call("GET", cluster.key(0)));
    assert.deepEqual(await everywhere(servers, logsIn), [false, false, false]);
  },
);

inCluster(
  "a user of the configuration files stays deleted after a restart",
  async ({ world, servers }) => {
    servers[2].kill();
    assert.equal(await ask(servers[0], ["ACL DELUSER app"]), 1);
    servers[1].kill();
    for (const node of servers.slice(1)) await node.start();
    for (const node of servers) {
      await world.until(
        "it serves",
        async () => await ask(node, ["DBSIZE"]) === 0,
      );
    }
    assert.deepEqual(await everywhere(servers, logsIn), [false, false, false]);
  },
  "user app on >hunter2 ~* +@all",
);

inCluster(
  "a node that returns without the store serves no data under an old password",
  async ({ world, servers, cluster }) => {
    await ask(servers[0], [APP]);
    servers[2].kill();
    await ask(servers[0], ["ACL DELUSER app"]);
    world.network.separate(servers[2].machine, world.store.machine);
    await servers[2].start();
    const key = cluster.key(0);
    await servers[0].call("SET", key, "secret");
    for (let tries = 0; tries < 20; tries++) {
      const client = await servers[2].connect();
      const read = async () => {
        await client.call("AUTH", "app", "hunter2");
        return await client.call("GET", key);
      };
      await assert.rejects(read);
      await world.run(200);
    }
  },
);

inCluster(
  "requirepass holds on every node, and replication and migration go on",
  async ({ world, servers, cluster, give }) => {
    const [replica] = await addReplicas(
      world,
      servers[0],
      1,
      "cluster-forward yes",
    );
    assert.equal(
      await ask(servers[1], ["CONFIG SET requirepass s3cret"]),
      "OK",
    );
    assert.doesNotMatch(stored(world), /s3cret/);
    for (const node of [...servers, replica]) {
      assert.match(await ask(node, ["GET a"]), /^-NOAUTH/);
      assert.equal(await ask(node, ["AUTH s3cret", "SET a 1"]), "OK");
    }
    replica.kill();
    await replica.start();
    await world.until(
      "the replica is linked",
      async () =>
        /master_link_status:up/.test(
          await ask(replica, ["AUTH s3cret", "INFO replication"]),
        ),
    );
    await servers[1].call("AUTH", "s3cret");
    await give(servers[1], 0, 10);
    assert.equal(
      await ask(servers[2], ["AUTH s3cret", `SET ${cluster.key(0)} 1`]),
      "OK",
    );
  },
);

inCluster(
  "a script that sets the password on each node in turn works",
  async ({ servers }) => {
    for (const node of servers) {
      assert.equal(await ask(node, ["CONFIG SET requirepass s3cret"]), "OK");
    }
    for (
      const line of ["CONFIG SET requirepass other", "CONFIG SET timeout 1"]
    ) {
      assert.match(await ask(servers[1], [line]), /^-NOAUTH/);
    }
    assert.ok(await logsIn(servers[1], "s3cret"));
  },
);

inCluster(
  "a node that joins takes the users and options",
  async ({ servers, join }) => {
    await ask(servers[0], [APP, "CONFIG SET hash-max-listpack-entries 7"]);
    const node = await join();
    assert.ok(await logsIn(node));
    assert.deepEqual(
      await node.call("CONFIG", "GET", "hash-max-listpack-entries"),
      ["hash-max-listpack-entries", "7"],
    );
  },
);

inCluster(
  "options of a machine stay on their node, and a direct port shares the rest",
  async ({ servers }) => {
    await ask(servers[0], [
      "CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru",
    ]);
    await ask(servers[0], [APP, "CONFIG SET timeout 77"], DIRECT_PORT);
    const values = (name) =>
      everywhere(
        servers,
        async (node) => (await node.call("CONFIG", "GET", name))[1],
      );
    assert.deepEqual(await values("maxmemory"), ["1073741824", "0", "0"]);
    assert.deepEqual(
      await values("maxmemory-policy"),
      Array(3).fill("allkeys-lru"),
    );
    assert.deepEqual(await values("timeout"), ["77", "77", "77"]);
    assert.deepEqual(await everywhere(servers, logsIn), [true, true, true]);
  },
);

inCluster(
  "the shared port sets the options of every machine",
  async ({ world, servers }) => {
    await world.run(500);
    assert.equal(
      await ask(servers[1], ["CONFIG SET maxmemory 1gb"], 8000),
      "OK",
    );
    for (const node of servers) {
      assert.equal(await node.info("maxmemory"), "1073741824");
    }
  },
  "cluster-shared-port 8000",
);

inCluster(
  "concurrent changes of one user on two nodes are both kept",
  async ({ servers }) => {
    await ask(servers[0], ["ACL SETUSER app on nopass"]);
    await Promise.all([
      ask(servers[1], ["ACL SETUSER app ~one"]),
      ask(servers[2], ["ACL SETUSER app ~two"]),
    ]);
    for (const node of servers) {
      const line = (await node.call("ACL", "LIST")).find((one) =>
        /^user app/.test(one)
      );
      assert.match(line, /~one ~two|~two ~one/);
    }
  },
);

inCluster(
  "users outlive a restart of all nodes, and the loss or rollback of the store",
  async ({ world, servers, join }) => {
    await ask(servers[0], [APP, "ACL SETUSER gone on nopass"]);
    const rollBack = world.store.snapshot();
    await ask(servers[0], ["ACL DELUSER gone"]);
    for (const damage of [rollBack, () => world.store.lose()]) {
      damage();
      await world.run(20_000);
      for (const node of servers) node.kill();
      for (const node of servers) await node.start();
      await world.run(20_000);
      for (const node of servers) {
        assert.deepEqual(await node.call("ACL", "USERS"), ["app", "default"]);
      }
    }
    assert.ok(await logsIn(await join()));
  },
);

inCluster(
  "a change that the store cannot take is reported, and spreads later",
  async ({ world, servers }) => {
    world.network.separate(servers[0].machine, world.store.machine);
    assert.match(
      await ask(servers[0], [APP]),
      /^-ERR The change holds on this node/,
    );
    world.network.heal();
    await world.until("the user has spread", () => logsIn(servers[2]));
  },
);

inCluster(
  "changes within MULTI spread before EXEC replies",
  async ({ servers }) => {
    assert.deepEqual(await ask(servers[0], ["MULTI", APP, "EXEC"]), ["OK"]);
    assert.deepEqual(await everywhere(servers, logsIn), [true, true, true]);
  },
);

inCluster(
  "a script that replaces a password on each node in turn works",
  async ({ servers }) => {
    await ask(servers[0], [APP]);
    for (const node of servers) {
      assert.equal(await ask(node, ["ACL SETUSER app >other <hunter2"]), "OK");
    }
    assert.deepEqual(await everywhere(servers, logsIn), [false, false, false]);
  },
);

inCluster(
  "an edit of a node's file overrides the entry",
  async ({ world, servers }) => {
    await ask(servers[0], ["CONFIG SET timeout 77"]);
    servers[1].kill();
    const text = new TextDecoder().decode(
      servers[1].files.readFile("/redis.conf"),
    );
    servers[1].files.put(
      "/redis.conf",
      new TextEncoder().encode(`${text}\ntimeout 88\n`),
    );
    await servers[1].start();
    await world.until(
      "the edit has spread",
      async () =>
        (await servers[2].call("CONFIG", "GET", "timeout"))[1] === "88",
    );
  },
);

inCluster(
  "a user with quotes in its name and rules can be rewritten and read back",
  async ({ servers: [node] }) => {
    await node.call("ACL", "SETUSER", "o'brien", "on", '~a"b', `(+get "~c'd")`);
    const before = await node.call("ACL", "LIST");
    await node.call("CONFIG", "REWRITE");
    node.kill();
    await node.start();
    assert.deepEqual(await node.call("ACL", "LIST"), before);
  },
);
