/** Checks that the replicas of the nodes' shards are connected and in sync. */

import { isLoopback } from "../common/address.ts";
import { Info } from "../common/server.ts";
import type { NodeSettings } from "./configuration.ts";
import type { LocalNode } from "./folder.ts";
import type { Host, NodeAccess } from "./host.ts";
import { NodeClient, NodeError } from "./node_client.ts";
import { PATIENCE_MS, POLL_MS } from "./waiting.ts";

/** A reason why a node's shard is not fully replicated. */
export interface ReplicationProblem {
  /** It follows the node's name in a sentence. */
  readonly text: string;
  /** `syncing`: data are being copied; `refused`: waiting cannot help. */
  readonly state: "syncing" | "down" | "refused";
}

/** Total time for which replication may be down before it is reported as broken. */
const DOWN_MS_MAX = 30_000;

export const PROTECTED_MODE =
  "protected mode refuses connections to the announced address. Stop the cluster, and start it with --requirepass PASSWORD";

/** Whether a node announces an address at which it refuses replicas and clients. */
export function refusesAnnouncedAddress(
  { clusterAnnounceIp, masterauth, protectedMode }: NodeSettings,
): boolean {
  // Without `masterauth`, this program could not log in if a password were needed.
  return protectedMode && masterauth === null && clusterAnnounceIp !== null &&
    !isLoopback(clusterAnnounceIp);
}

/** The problem that a node's INFO shows; undefined if there is none. */
export function replicationProblem(
  { settings }: LocalNode,
  info: string,
): ReplicationProblem | undefined {
  const text = problemText(new Info(info));
  if (text === undefined) return undefined;
  const syncing =
    /^(?:master_sync_in_progress|loading):1|state=(?:wait_bgsave|send_bulk)/m;
  if (syncing.test(info)) return { text, state: "syncing" };
  return refusesAnnouncedAddress(settings)
    ? { text: `${text}: ${PROTECTED_MODE}`, state: "refused" }
    : { text, state: "down" };
}

function problemText(info: Info): string | undefined {
  const replicas = info.number("cluster_shard_nodes") - 1;
  let inSync = info.number("cluster_shard_nodes_in_sync") - 1;
  if (info.get("role") === "master") {
    // The in-sync set may be that of before a restart.
    inSync = Math.min(inSync, info.number("connected_slaves"));
  } else if (info.get("master_link_status") !== "up") {
    return "is not connected to its master";
  }
  return replicas > 0 && inSync < replicas
    ? `has ${Math.max(inSync, 0)} of its shard's ${replicas} replicas in sync`
    : undefined;
}

/** The first problem of any node, with the node's name in its text. */
export async function findReplicationProblem(
  host: NodeAccess,
  nodes: readonly LocalNode[],
): Promise<ReplicationProblem | undefined> {
  for (const node of nodes) {
    try {
      using client = await NodeClient.connect(host, node);
      const problem = replicationProblem(node, await client.text("INFO"));
      if (problem === undefined) continue;
      return { ...problem, text: `${node.name} ${problem.text}` };
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      return { text: error.message, state: "down" };
    }
  }
  return undefined;
}

/**
 * Resolves to undefined when all replicas are in sync, or to the reason why they are
 * not. It waits for as long as data are being copied, unless `isOver`.
 */
export async function awaitReplication(
  host: Host,
  nodes: readonly LocalNode[],
  isOver: () => boolean,
): Promise<string | undefined> {
  const { clock, log, sleep } = host;
  let lastMs = clock.monotonicMs();
  let loggedMs = lastMs;
  for (let downMs = 0;; await sleep(POLL_MS)) {
    const problem = await findReplicationProblem(host, nodes);
    if (problem === undefined) return undefined;
    const nowMs = clock.monotonicMs();
    if (problem.state === "down") downMs += nowMs - lastMs;
    lastMs = nowMs;
    if (problem.state === "refused" || downMs > DOWN_MS_MAX || isOver()) {
      return problem.text;
    }
    if (nowMs - loggedMs > PATIENCE_MS) {
      log(`Still waiting: ${problem.text}.`);
      loggedMs = nowMs;
    }
  }
}
