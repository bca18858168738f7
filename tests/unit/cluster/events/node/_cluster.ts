/** Forwarding clusters with a replica, and clients that listen to their events. */

import type {
  SimulatedClient,
  SimulatedServer,
  World,
} from "../../../../_support/simulation/mod.ts";
import { ForwardingCluster } from "../../forwarding/node/_cluster.ts";
import { addReplicas, untilAgreed, untilLeads } from "../../node/_nodes.ts";

/** Three shards, the second of which has a replica. */
export async function startShards(world: World, settings = "") {
  const cluster = await ForwardingCluster.start(world, 3, settings);
  const { servers } = cluster;
  const [replica] = await addReplicas(
    world,
    servers[1],
    1,
    `cluster-forward yes\n${settings}`,
  );
  const nodes = [...servers, replica];
  await untilAgreed(world, nodes);
  const keys = servers.map((_, index) => cluster.key(index));
  /** Kills the second shard's master, and waits for its replica to lead. */
  const failOver = async () => {
    servers[1].kill();
    await untilLeads(world, replica);
    await untilAgreed(world, nodes.filter(({ isAlive }) => isAlive));
  };
  return { cluster, servers, replica, nodes, keys, failOver };
}

/** A RESP3 client that has run some commands. */
export async function listen(
  node: SimulatedServer,
  ...lines: readonly string[]
): Promise<SimulatedClient> {
  const client = await node.connect();
  await client.call("HELLO", 3);
  for (const line of lines) await client.call(...line.split(" "));
  return client;
}

/** Sends commands, lets things settle, and returns the replies and messages as words. */
export async function heard(
  world: World,
  client: SimulatedClient,
  ...lines: readonly string[]
): Promise<string[]> {
  for (const line of lines) client.post(...line.split(" "));
  await world.run(1500);
  client.post("ECHO", "end");
  const all: string[] = [];
  for (;;) {
    const reply = await client.reply();
    if (reply === "end") return all;
    all.push([reply].flat(2).map(String).join(" "));
  }
}
