/** Clusters of simulated servers for tests. */

import assert from "node:assert/strict";
import { ConnectionClosedError } from "../../../_support/mod.ts";
import type {
  SimulatedServer,
  World,
} from "../../../_support/simulation/mod.ts";

const SLOT_COUNT = 16384;

export const nodeIdOf = async (node: SimulatedServer) =>
  String(await node.call("CLUSTER", "MYID"));

/** Starts a node that is alone. */
export function startNode(
  world: World,
  name: string,
  settings = "",
): Promise<SimulatedServer> {
  return world.start(
    name,
    `cluster-enabled yes\ncluster-node-timeout 5000\ncluster-busy-timeout 15000\n${settings}`,
  );
}

/** Starts masters that share all slots. */
export async function startCluster(
  world: World,
  count: number,
  settings = "",
): Promise<SimulatedServer[]> {
  const nodes: SimulatedServer[] = [];
  const startOf = (index: number) => Math.ceil(SLOT_COUNT * index / count);
  for (let index = 0; index < count; index++) {
    const node = await startNode(world, `node${index}`, settings);
    const last = startOf(index + 1) - 1;
    await node.call("CLUSTER", "ADDSLOTSRANGE", startOf(index), last);
    if (index > 0) await node.call("CLUSTER", "MEET", nodes[0].host, 6379);
    nodes.push(node);
  }
  await untilAgreed(world, nodes);
  return nodes;
}

/** Starts replicas for a master, and waits until they are in sync. */
export async function addReplicas(
  world: World,
  master: SimulatedServer,
  count: number,
  settings = "",
): Promise<SimulatedServer[]> {
  const replicas: SimulatedServer[] = [];
  for (let index = 0; index < count; index++) {
    const name = `${master.name}-replica${index}`;
    const replica = await startNode(world, name, settings);
    await replica.call("CLUSTER", "MEET", master.host, 6379);
    await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
    replicas.push(replica);
  }
  await untilInSync(world, master, count + 1);
  return replicas;
}

/** Time passes until so many nodes of a node's shard are in sync, by what it says. */
export function untilInSync(
  world: World,
  node: SimulatedServer,
  count: number,
): Promise<void> {
  return world.until(`${count} nodes are in sync`, async () => {
    const told = await node.info("cluster_shard_nodes_in_sync");
    return Number(told) === count;
  });
}

/** Time passes until all nodes serve, and tell the same of the slots. */
export async function untilAgreed(
  world: World,
  nodes: readonly SimulatedServer[],
): Promise<void> {
  const startMs = world.time.nowMs;
  await world.until("the nodes agree", async () => {
    // The questions cost more than the simulated time between them.
    if (world.time.nowMs > startMs + 2000) await world.run(200);
    const told = new Set<string | undefined>();
    for (const node of nodes) told.add(await slotsOf(node));
    return told.size === 1 && !told.has(undefined);
  });
}

/** What a node tells of the slots; undefined if it does not serve. */
async function slotsOf(node: SimulatedServer): Promise<string | undefined> {
  try {
    const info = String(await node.call("CLUSTER", "INFO"));
    if (!info.includes("cluster_state:ok")) return undefined;
    return JSON.stringify(await node.call("CLUSTER", "SLOTS"));
  } catch (error) {
    // A master that is replaced just then closes its connections.
    if (error instanceof ConnectionClosedError) return undefined;
    throw error;
  }
}

/** What a node says of another one in CLUSTER NODES: its flags and what is behind them. */
export async function lineOf(
  node: SimulatedServer,
  id: string,
): Promise<string> {
  const text = String(await node.call("CLUSTER", "NODES"));
  return text.split("\n").find((line) => line.startsWith(id)) ?? "";
}

export const roleOf = async (node: SimulatedServer) =>
  (await node.call("ROLE") as string[])[0];

export const untilLeads = (world: World, node: SimulatedServer) =>
  world.until(
    `${node.name} leads`,
    async () => await roleOf(node) === "master",
  );

export const untilLogged = (
  world: World,
  node: SimulatedServer,
  text: RegExp,
) =>
  world.until(
    `${node.name} logs ${text}`,
    () => node.log.some((line) => text.test(line)),
  );

/** Ends a node in good order. */
export async function shutDown(world: World, node: SimulatedServer) {
  (await node.connect()).post("SHUTDOWN");
  await world.until(`${node.name} has ended`, () => !node.isAlive);
}

/** Starts to import a slot into an empty node, and returns when the first key has arrived. */
export async function importUntilFirstKey(
  world: World,
  target: SimulatedServer,
  slot: number,
): Promise<void> {
  const client = await target.connect();
  // The reply may come after the move has ended.
  client.post("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
  const { x } = target.server!.core;
  assert(await world.time.runUntil(() => x.databaseKeys(0) > 0, 5_000));
  client.close();
}
