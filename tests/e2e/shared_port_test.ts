/** Which nodes of a machine listen on `cluster-shared-port`. */

import { strict as assert } from "node:assert";
import { availableParallelism } from "node:os";
import { entryNodeCount } from "../../src/cluster/entry_nodes.ts";
import { TestCluster } from "../_support/cluster.ts";
import { findFreePort, RespClient, sleep } from "../_support/mod.ts";

const NODES = 3;

async function start(...more: string[]) {
  const port = findFreePort();
  const options = ["--cluster-forward", "yes", "--cluster-shared-port", port];
  const cluster = await TestCluster.create(NODES, {
    options: [...options.map(String), ...more],
  });
  return { cluster, port };
}

/** Resolves to the entry nodes, once there are so many. */
async function entryNodes(nodes, count: number) {
  for (let tries = 0;; tries++) {
    const found = [];
    for (const node of nodes) {
      using client = await node.connect();
      const info = await client.call("INFO", "cluster");
      if (info.includes("cluster_entry_node:1")) found.push(node);
    }
    if (found.length === count) return found;
    assert.ok(tries < 300, `${found.length} entry nodes, not ${count}`);
    await sleep(100);
  }
}

Deno.test("another node takes the shared port when the entry node ends", async () => {
  const { cluster, port } = await start("--cluster-shared-port-nodes", "1");
  await using _ = cluster;
  let { nodes } = cluster;
  for (const signal of ["SIGKILL", "SIGTERM"]) {
    const [entry] = await entryNodes(nodes, 1);
    entry.signal(signal);
    await entry.waitForExit();
    nodes = nodes.filter((node) => node !== entry);
    const [next] = await entryNodes(nodes, 1);
    using client = await RespClient.connect({ port });
    assert.match(await client.call("INFO"), RegExp(`tcp_port:${next.port}`));
  }
});

Deno.test("all nodes share the port once one has many clients", async () => {
  const { cluster, port } = await start();
  await using stack = new AsyncDisposableStack();
  stack.use(cluster);
  const count = Math.min(NODES, entryNodeCount(availableParallelism()));
  await entryNodes(cluster.nodes, count);
  for (let at = 0; at < 110 * NODES; at++) {
    const client = stack.use(await RespClient.connect({ port }));
    assert.equal(await client.call("INCR", "visits"), at + 1);
  }
  await entryNodes(cluster.nodes, NODES);
});
