/** The administrative commands on a cluster that `aikv-cluster start` runs. */

import { strict as assert } from "node:assert";
import { PASSWORD, withCluster } from "../_local_cluster.ts";
import { fails, Load, succeeds, until } from "./_admin.ts";

Deno.test("a local cluster grows, shrinks and changes its generated secret, and restarts as it was left", async () => {
  await withCluster(["--nodes", "2"], async (clients, folder) => {
    const nodesInStatus = async () =>
      (await succeeds(["status", ...folder])).match(/^node\d/gm);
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
