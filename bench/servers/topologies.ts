/** Clusters, shards and replicas. The stack that a function is given stops its servers. */

import { SLOT_COUNT, slotOfKey } from "../../tests/_support/slots.ts";
import type { Variable } from "../load/traffic.ts";
import { until } from "./client.ts";
import { ServerProcess, temporaryDirectory } from "./process.ts";
import type { Program } from "./programs.ts";
import type { Server } from "./server.ts";

const TAG_DIGITS = 6;
const SYNC_SECONDS_MAX = 1800;

/** The node that {@linkcode formCluster} gives a slot to. */
export function nodeOfSlot(slot: number, nodeCount: number): number {
  return Math.floor(slot * nodeCount / SLOT_COUNT);
}

/** A variable for hash tags, with one value in each of `count` slots that `isWanted` accepts. */
export function tags(
  count: number,
  isWanted: (slot: number) => boolean,
): Variable {
  const numbers = new Map<number, number>();
  for (let number = 0; numbers.size < count; number++) {
    const slot = slotOfKey(String(number).padStart(TAG_DIGITS, "0"));
    if (isWanted(slot)) numbers.set(slot, number);
  }
  return { count, digits: TAG_DIGITS, among: [...numbers.values()] };
}

async function startNodes(
  stack: AsyncDisposableStack,
  program: Program,
  count: number,
  more: readonly string[] = [],
): Promise<ServerProcess[]> {
  const options = ["--cluster-enabled", "yes", ...more];
  if (program.kind === "aikv") {
    options.push("--cluster-store", `file:${await temporaryDirectory(stack)}`);
  }
  const nodes: ServerProcess[] = [];
  while (nodes.length < count) {
    nodes.push(stack.use(await ServerProcess.start(program, options)));
  }
  return nodes;
}

/** Starts masters without replicas, and gives each an equal range of slots. */
export async function formCluster(
  stack: AsyncDisposableStack,
  program: Program,
  nodeCount: number,
  options: readonly string[] = [],
): Promise<ServerProcess[]> {
  const nodes = await startNodes(stack, program, nodeCount, options);
  const firstSlot = (node: number): number =>
    Math.ceil(node * SLOT_COUNT / nodeCount);
  for (const [index, node] of nodes.entries()) {
    const range = [firstSlot(index), firstSlot(index + 1) - 1];
    await node.call("CLUSTER", "SET-CONFIG-EPOCH", index + 1);
    await node.call("CLUSTER", "ADDSLOTSRANGE", ...range);
  }
  for (const { port } of nodes.slice(1)) {
    await nodes[0].call("CLUSTER", "MEET", "127.0.0.1", port);
  }
  for (const node of nodes) {
    await until(async () => {
      const info = await node.call("CLUSTER", "INFO");
      return info.includes("cluster_state:ok") &&
        info.includes(`cluster_slots_assigned:${SLOT_COUNT}`);
    }, `the cluster of ${program.title} did not form`);
  }
  return nodes;
}

/** Starts an AiKv master of all slots, and its synchronous replica. */
export async function formShard(
  stack: AsyncDisposableStack,
  program: Program,
): Promise<[master: ServerProcess, replica: ServerProcess]> {
  const [master, replica] = await startNodes(stack, program, 2);
  await master.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOT_COUNT - 1);
  await master.call("CLUSTER", "MEET", "127.0.0.1", replica.port);
  const id = await master.call("CLUSTER", "MYID");
  await until(
    async () => (await replica.call("CLUSTER", "NODES")).includes(id),
    "the nodes did not meet",
  );
  await replica.call("CLUSTER", "REPLICATE", id);
  await until(
    async () => (await master.info()).cluster_shard_nodes_in_sync === 2,
    "the replica did not synchronize",
  );
  return [master, replica];
}

/** Makes one server the asynchronous replica of another, and waits until it has the data. */
export async function replicate(
  master: Server,
  replica: Server,
): Promise<void> {
  await master.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
  await replica.call("REPLICAOF", "127.0.0.1", master.port);
  const isUp = async (): Promise<boolean> =>
    (await replica.call("INFO", "replication")).includes("link_status:up");
  await until(isUp, "the replica did not synchronize", SYNC_SECONDS_MAX);
}

/** Starts a master and its asynchronous replica. */
export async function formPair(
  stack: AsyncDisposableStack,
  program: Program,
): Promise<[master: ServerProcess, replica: ServerProcess]> {
  const master = stack.use(await ServerProcess.start(program));
  const replica = stack.use(await ServerProcess.start(program));
  await replicate(master, replica);
  return [master, replica];
}
