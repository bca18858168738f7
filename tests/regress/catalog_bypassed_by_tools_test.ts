/** Changes by tools and cluster-aware clients did not reach the catalog, whose old entries came back. */

import { strict as assert } from "node:assert";
import {
  ask,
  DIRECT_PORT,
  inCluster,
  library,
  restart,
} from "../unit/cluster/catalog/_catalog.ts";

inCluster(
  "users that tools change on each node stay so, also on a node that is added",
  async ({ world, servers, join }) => {
    await ask(servers[0], ["ACL SETUSER app on >old", "ACL SETUSER x on"]);
    for (const node of servers) {
      // `redis-cli --cluster call` opens in this way, and `aikv-backup` uses the direct port.
      await ask(node, ["CLUSTER NODES", "ACL DELUSER x"]);
      await ask(node, ["ACL SETUSER app reset on >new"], DIRECT_PORT);
    }
    await restart(world, [servers[1]]);
    for (const node of [...servers, await join()]) {
      assert.deepEqual(await node.call("ACL", "USERS"), ["app", "default"]);
      assert.match(await ask(node, ["AUTH app old"]), /WRONGPASS/);
      assert.equal(await ask(node, ["AUTH app new"]), "OK");
    }
  },
);

inCluster(
  "a client can send each master the same change of a library, once",
  async ({ world, servers }) => {
    const clients = [];
    for (const node of servers) clients.push(await node.connect(DIRECT_PORT));
    const toEach = async (error, ...args) => {
      for (const one of clients) await one.call("FUNCTION", ...args);
      for (const one of clients) {
        await assert.rejects(
          one.call("FUNCTION", ...args),
          error,
        );
      }
    };
    await toEach(/already exists/, "LOAD", library("f", 1));
    clients[0].post("FUNCTION", "DUMP");
    const { bytes } = await clients[0].typedReply();
    await toEach(/not found/, "DELETE", "f");
    await toEach(/already exists/, "RESTORE", bytes);
    await restart(world, servers);
    for (const node of servers) {
      assert.equal(
        await node.call("FCALL", "f", 0),
        1,
      );
    }
  },
  "appendonly yes",
);

inCluster(
  "a library that outgrows the catalog is not replaced by its entry",
  async ({ world, servers }) => {
    await servers[0].call("FUNCTION", "LOAD", library("f", 1));
    await servers[0].call(
      "FUNCTION",
      "LOAD",
      "REPLACE",
      library("f", 2, "x".repeat(600_000)),
    );
    await restart(world, servers);
    for (const node of servers) {
      assert.equal(
        await node.call("FCALL", "f", 0),
        2,
      );
    }
  },
  "appendonly yes",
);
