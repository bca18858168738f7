/** Clusters, shards and replicas. The stack that a function is given stops its servers. */

import { credentialsOf } from "../../src/tools/machine/credentials.ts";
import { SLOT_COUNT, slotOfKey } from "../../tests/_support/slots.ts";
import type { Variable } from "../load/traffic.ts";
import { until } from "./client.ts";
import { findFreePort, ServerProcess, temporaryDirectory } from "./process.ts";
import type { Program } from "./programs.ts";
import type { Server } from "./server.ts";

const TAG_DIGITS = 6;
const SYNC_SECONDS_MAX = 1800;

/** The persistence that `aikv-cluster` sets up, and the same with its forwarding. */
export const LOGGED: readonly string[] = ["--appendonly", "yes"];
export const FORWARDS: readonly string[] = [
  ...LOGGED,
  "--cluster-forward",
  "yes",
];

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

/** Starts servers that do not know each other. */
export async function startServers(
  stack: AsyncDisposableStack,
  program: Program,
  count: number,
  options: readonly string[],
): Promise<ServerProcess[]> {
  const servers: ServerProcess[] = [];
  while (servers.length < count) {
    servers.push(stack.use(await ServerProcess.start(program, options)));
  }
  return servers;
}

async function startNodes(
  stack: AsyncDisposableStack,
  program: Program,
  count: number,
  more: readonly string[] = [],
): Promise<ServerProcess[]> {
  const options = ["--cluster-enabled", "yes", ...more];
  if (program.kind === "aikv" && !more.includes("--cluster-store")) {
    options.push("--cluster-store", `file:${await temporaryDirectory(stack)}`);
  }
  return await startServers(stack, program, count, options);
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

/** Starts an AiKv master of all slots, and then its synchronous replicas. */
export async function formShard(
  stack: AsyncDisposableStack,
  program: Program,
  replicaCount: number = 1,
  options: readonly string[] = [],
): Promise<ServerProcess[]> {
  const nodes = await startNodes(stack, program, 1 + replicaCount, options);
  const [master, ...replicas] = nodes;
  await master.call("CLUSTER", "ADDSLOTSRANGE", 0, SLOT_COUNT - 1);
  const id = await master.call("CLUSTER", "MYID");
  for (const replica of replicas) {
    await master.call("CLUSTER", "MEET", "127.0.0.1", replica.port);
    await until(
      async () => (await replica.call("CLUSTER", "NODES")).includes(id),
      "the nodes did not meet",
    );
    await replica.call("CLUSTER", "REPLICATE", id);
  }
  await until(
    async () =>
      (await master.info()).cluster_shard_nodes_in_sync === nodes.length,
    "a replica did not synchronize",
  );
  return nodes;
}

/** Makes one server the asynchronous replica of another, and waits until it has the data. */
export async function replicate(
  master: Server,
  replica: Server,
  port: number = master.port,
): Promise<void> {
  await master.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
  await replica.call("REPLICAOF", "127.0.0.1", port);
  const isUp = async (): Promise<boolean> =>
    (await replica.call("INFO", "replication")).includes("link_status:up");
  await until(isUp, "the replica did not synchronize", SYNC_SECONDS_MAX);
}

/** Writes a folder for `cluster-certificates` as `aikv-cluster serve` does, and returns its path. */
export async function writeCertificates(
  stack: AsyncDisposableStack,
): Promise<string> {
  const folder = await temporaryDirectory(stack);
  const { authorities, own } = credentialsOf(
    [crypto.randomUUID()],
    "127.0.0.1",
  );
  await Deno.writeTextFile(`${folder}/authorities.crt`, authorities.join(""));
  await Deno.writeTextFile(`${folder}/own.crt`, own.certificate);
  await Deno.writeTextFile(`${folder}/own.key`, own.key);
  return folder;
}

/** Starts a master, and then its asynchronous replicas. With `certificates`, they use `tls-replication`. */
export async function formReplicated(
  stack: AsyncDisposableStack,
  program: Program,
  replicaCount: number = 1,
  options: readonly string[] = [],
  certificates?: string,
): Promise<ServerProcess[]> {
  const servers = await startServers(stack, program, 1 + replicaCount, [
    ...options,
    ...certificates === undefined ? [] : [
      ...["--tls-replication", "yes"],
      ...["--tls-cert-file", `${certificates}/own.crt`],
      ...["--tls-key-file", `${certificates}/own.key`],
      ...["--tls-ca-cert-file", `${certificates}/authorities.crt`],
    ],
  ]);
  const [master, ...replicas] = servers;
  const port = certificates ? findFreePort() : master.port;
  if (certificates) await master.call("CONFIG", "SET", "tls-port", port);
  for (const replica of replicas) await replicate(master, replica, port);
  return servers;
}
