/** The administrative commands on a cluster that `aikv-cluster start` runs. */

import { strict as assert } from "node:assert";
import { KEYS, PASSWORD, withCluster } from "../_local_cluster.ts";
import { fails, Load, succeeds, until } from "./_admin.ts";
import { RespClient } from "../../_support/mod.ts";

Deno.test("a local cluster grows, shrinks and changes its generated secret, and restarts as it was left", async () => {
  await withCluster(["--nodes", "2"], async (clients, folder) => {
    const nodesInStatus = async () =>
      (await succeeds(["status", ...folder])).match(/^node\d/gm);
    // Nodes are named by their port, not by the direct port that they advertise.
    assert.match(
      await succeeds(["status", "--node", `127.0.0.1:${clients.port}`], {
        AIKV_PASSWORD: PASSWORD,
      }),
      new RegExp(`^127.0.0.1:${clients.port + 1} +master`, "m"),
    );
    const secret = `${folder[1]}/new secret`;
    await Deno.writeTextFile(secret, `a "new" secret, größer\n`);
    {
      await using load = await Load.start(clients, PASSWORD);
      await succeeds(["rotate-secret", ...folder, "--secret-file", secret]);
      await fails(
        ["remove-shard", ...folder, "--shard", "node1"],
        /node1 must stay/,
      );
      await succeeds(["remove-shard", ...folder, "--shard", "node2"]);
      await until(
        "node2 has stopped",
        () =>
          clients.connect(clients.port + 1).then(
            (client) => (client.close(), false),
            () => true,
          ),
      );
      await succeeds(["add-shard", ...folder]);
      await load.verify();
    }
    assert.deepEqual(await nodesInStatus(), ["node1", "node3"]);
    const counter = await clients.call("GET", "counter:0");
    await succeeds(["stop", ...folder]);
    await fails(["add-shard", ...folder], /is not running/);
    await succeeds(["start", ...folder, "--daemonize", "yes"]);
    assert.deepEqual(await nodesInStatus(), ["node1", "node3"]);
    assert.equal(await clients.call("GET", "counter:0"), counter);
    assert.equal(await clients.call("DBSIZE"), 2000);
    await succeeds([
      "apply",
      ...folder,
      "--shard",
      "node1",
      "--shard",
      "node3",
    ]);
  });
});

Deno.test("a replica that has lost its files rejoins at the next start", async () => {
  const options = ["--nodes", "2", "--replicas", "1"];
  await withCluster(options, async (clients, folder) => {
    await clients.call("SET", "key", "kept");
    using replica = await clients.connect(clients.port + 1);
    await replica.call("SHUTDOWN").catch(() => {});
    // Otherwise the shard would wait for node2, which may have later writes.
    await until(
      "node2 has left the in-sync set",
      async () =>
        String(await clients.call("INFO", "cluster"))
          .includes("cluster_shard_nodes_in_sync:1"),
    );
    await succeeds(["stop", ...folder]);
    const directory = `${folder[1]}/node2`;
    for (const { name } of [...Deno.readDirSync(directory)]) {
      if (name === "redis.conf") continue;
      await Deno.remove(`${directory}/${name}`, { recursive: true });
    }
    await succeeds(["start", ...folder, "--daemonize", "yes"]);
    await succeeds(["restore-masters", ...folder]);
    assert.match(await succeeds(["status", ...folder]), /replica of node1/);
    assert.match(await succeeds(["compare", ...folder]), /All replicas agree/);
    assert.equal(await clients.call("GET", "key"), "kept");
  });
});

Deno.test("a lost only copy is named, and replace gives up its keys", async () => {
  await withCluster(["--nodes", "2"], async (clients, folder) => {
    await clients.call("SET", "b", "kept");
    await succeeds(["stop", ...folder]);
    await Deno.remove(`${folder[1]}/node2`, { recursive: true });
    await fails(
      ["start", ...folder, "--daemonize", "yes"],
      /node2 is not in the cluster.*replace --dir .* --new node2/,
    );
    const replace = ["replace", ...folder, "--new", "node2"];
    await fails(replace, /add --accept-data-loss yes/);
    await succeeds([...replace, "--accept-data-loss", "yes"]);
    assert.equal(await clients.call("GET", "b"), "kept");
    assert.equal(await clients.call("SET", "a", "new"), "OK");
  });
});

Deno.test("a local cluster is resized and restarted under load, and deletes the nodes that leave", async () => {
  await withCluster(
    ["--nodes", "2", "--replicas", "1"],
    async (clients, folder) => {
      const processes = async () =>
        (await succeeds(["status", ...folder])).match(/^node\d +\d+ +\d+/gm);
      {
        await using load = await Load.start(clients, PASSWORD);
        await succeeds(["resize", ...folder, "--shards", "2"]);
        assert.equal((await processes()).length, 4);
        await succeeds(["resize", ...folder, "--shards", "1"]);
        await load.verify();
      }
      const names = [...Deno.readDirSync(folder[1])].map(({ name }) => name);
      assert.deepEqual(names.filter((one) => /^node/.test(one)).sort(), [
        "node1",
        "node2",
      ]);
      const before = await processes();
      await succeeds(["restart", ...folder]);
      const after = await processes();
      assert.equal(new Set([...before, ...after]).size, 4);
      assert.match(await succeeds(["status", ...folder]), /replica of node1/);
      assert.equal(await clients.call("DBSIZE"), 2000);
      await fails(["resize", ...folder], /requires --shards or --replicas/);
      await fails(
        ["remove-machine", ...folder, "--machine", "x"],
        /has one machine/,
      );
    },
  );
});

Deno.test("a shrink that cannot fit is refused, and changes nothing", async () => {
  await withCluster(["--nodes", "2"], async (clients, folder) => {
    const limit = async (size) => {
      for (const port of [clients.port, clients.port + 1]) {
        using node = await clients.connect(port);
        await node.call("CONFIG", "SET", "maxmemory", size);
      }
    };
    for (const key of KEYS) await clients.call("SETRANGE", key, 500_000, "x");
    await limit("20mb");
    const lack = /take \d+ MB, and the shards that stay have \d+ MB free/;
    await fails(["resize", ...folder, "--shards", "1"], lack);
    await fails(["remove-shard", ...folder, "--shard", "node2"], lack);
    assert.match(await succeeds(["status", ...folder]), /8192-16383/);
    await limit("48mb");
    await succeeds(["resize", ...folder, "--shards", "1"]);
    assert.equal(await clients.call("DBSIZE"), KEYS.length);
  });
});

Deno.test("the first node rejoins after its directory was deleted, with its port and password", async () => {
  const options = ["--nodes", "2", "--replicas", "1"];
  await withCluster(options, async (clients, folder) => {
    await clients.call("SET", "key", "kept");
    const status = await succeeds(["status", ...folder]);
    const pid = Number(/^node1 +\d+ +(\d+)/m.exec(status)[1]);
    Deno.kill(pid, "SIGSTOP");
    await Deno.remove(`${folder[1]}/node1`, { recursive: true });
    Deno.kill(pid, "SIGKILL");
    await until(
      "node1 has rejoined",
      () =>
        succeeds(["status", ...folder]).then(
          (text) =>
            /^node1 .* (master|replica of node2) /m.test(text) &&
            !text.includes(` ${pid} `),
          () => false,
        ),
    );
    using client = await RespClient.connect({ port: clients.port });
    await assert.rejects(client.call("GET", "key"), /NOAUTH/);
    await client.call("AUTH", PASSWORD);
    assert.equal(await client.call("GET", "key"), "kept");
  });
});

Deno.test("the shared port reaches every node, and a new password outlasts growth and a restart", async () => {
  const options = ["--nodes", "2", "--cluster-shared-port-nodes", "3"];
  await withCluster(options, async (clients, folder) => {
    const shared = clients.port + 15_000;
    const nodesReached = async (password) => {
      const ids = new Set();
      for (let count = 0; count < 100; count++) {
        using client = await RespClient.connect({ port: shared });
        await client.call("AUTH", password);
        ids.add(await client.call("CLUSTER", "MYID"));
      }
      return ids.size;
    };
    await until(
      "both nodes listen",
      async () => await nodesReached(PASSWORD) === 2,
    );
    await clients.call("CONFIG", "SET", "requirepass", "another");
    await succeeds(["add-shard", ...folder]);
    await until(
      "the new node listens",
      async () => await nodesReached("another") === 3,
    );
    await succeeds(["stop", ...folder]);
    await succeeds(["start", ...folder, "--daemonize", "yes"]);
    await until(
      "all nodes listen",
      async () => await nodesReached("another") === 3,
    );
    await assert.rejects(nodesReached(PASSWORD), /WRONGPASS/);
  });
});
