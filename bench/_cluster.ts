/** A cluster of masters without replicas, of AiKv or of Redis, for measurements. */

import { SLOT_COUNT } from "../tests/_support/slots.ts";
import type { RawClient } from "./_client.ts";
import type { Program } from "./_comparison.ts";
import { BenchServer } from "./_process.ts";
import { until } from "./_shard.ts";

/** The node that {@linkcode formCluster} gives a slot to. */
export function nodeOfSlot(slot: number, nodeCount: number): number {
  return Math.floor(slot * nodeCount / SLOT_COUNT);
}

/** Starts nodes, which `stack` stops, and gives each an equal range of slots. */
export async function formCluster(
  stack: AsyncDisposableStack,
  { title, path, isAikv }: Program,
  nodeCount: number,
): Promise<BenchServer[]> {
  const options = ["--cluster-enabled", "yes"];
  if (isAikv) {
    const store = await Deno.makeTempDir({ prefix: "aikv-store-" });
    stack.defer(() => Deno.remove(store, { recursive: true }));
    options.push("--cluster-store", `file:${store}`);
  }
  using connections = new DisposableStack();
  const nodes: BenchServer[] = [];
  const clients: RawClient[] = [];
  const firstSlot = (node: number) => Math.ceil(node * SLOT_COUNT / nodeCount);
  for (let node = 0; node < nodeCount; node++) {
    nodes.push(stack.use(await BenchServer.start(title, path, options)));
    clients.push(connections.use(await nodes[node].connect()));
    const range = [firstSlot(node), firstSlot(node + 1) - 1];
    await clients[node].call("CLUSTER", "SET-CONFIG-EPOCH", node + 1);
    await clients[node].call("CLUSTER", "ADDSLOTSRANGE", ...range);
  }
  for (const { port } of nodes.slice(1)) {
    await clients[0].call("CLUSTER", "MEET", "127.0.0.1", port);
  }
  await until(
    async () => (await Promise.all(clients.map(serves))).every(Boolean),
    `the cluster of ${title} did not form`,
  );
  return nodes;
}

async function serves(client: RawClient): Promise<boolean> {
  const info = await client.call("CLUSTER", "INFO");
  return info.includes("cluster_state:ok") &&
    info.includes(`cluster_slots_assigned:${SLOT_COUNT}`);
}
