/** Simulated nodes with Sentinel ports. */

import { simulate } from "../../../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "./_nodes.ts";

export const PORT = 26379;
export const DIRECT_PORT = 11379;
export const ADDRESS = ["SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"];
export const SETTINGS = "cluster-forward yes\ncluster-direct-port-offset 5000";

/** The last step of a set-up, since the earlier ones read the cluster on the ordinary port. */
export async function openSentinels(world, nodes = world.servers) {
  for (const node of nodes) {
    await node.call("CONFIG", "SET", "cluster-sentinel-port", PORT);
  }
  await world.run(500);
}

export function withShard(replicaCount: number, test): Promise<void> {
  return simulate(async (world) => {
    const [master] = await startCluster(world, 1, SETTINGS);
    const replicas = await addReplicas(world, master, replicaCount, SETTINGS);
    await openSentinels(world);
    await test(world, master, ...replicas);
  });
}

/** The test gets two shards, each as its master and its replica. */
export function withShards(test): Promise<void> {
  return simulate(async (world) => {
    const shards = [];
    for (const master of await startCluster(world, 2, SETTINGS)) {
      shards.push([master, ...await addReplicas(world, master, 1, SETTINGS)]);
    }
    await openSentinels(world);
    await test(world, ...shards);
  });
}

/** Sends one command to a node's Sentinel port. */
export async function ask(node, ...command) {
  const client = await node.connect(PORT);
  try {
    return await client.call(...command);
  } finally {
    client.close();
  }
}

export const fieldsOf = (list) =>
  Object.fromEntries(
    list.flatMap((name, at) => at % 2 ? [] : [[name, list[at + 1]]]),
  );
