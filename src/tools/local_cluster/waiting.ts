/** Waiting for nodes to start and to serve. */

import type { LocalNode } from "./folder.ts";
import type { Host, NodeAccess } from "./host.ts";
import { NodeClient, NodeError } from "./node_client.ts";

export const POLL_MS = 50;
/** After so long somebody wants to know what is being waited for. */
export const PATIENCE_MS = 10_000;

/**
 * Resolves to true when CLUSTER INFO has `sign` at every node, and to false as soon as
 * `isOver`.
 * @param onLost is told of a node that has lost its identity, which waiting does not cure
 */
export async function awaitNodes(
  host: Host,
  nodes: readonly LocalNode[],
  sign: string,
  isOver: () => boolean,
  onLost?: (node: LocalNode) => void,
): Promise<boolean> {
  const { clock, log, sleep } = host;
  let toldMs = clock.monotonicMs();
  let suspect: LocalNode | undefined;
  for (const node of nodes) {
    for (;;) {
      if (isOver()) return false;
      const problem = await problemOf(host, node, sign);
      if (problem === undefined) break;
      if (clock.monotonicMs() - toldMs > PATIENCE_MS) {
        // A node that has just started may not have read the store, so it is asked twice.
        const outsider = onLost && await findOutsider(host, nodes);
        if (outsider !== undefined && outsider === suspect) onLost!(outsider);
        else log(`Still waiting: ${problem}.`);
        suspect = outsider;
        toldMs = clock.monotonicMs();
      }
      await sleep(POLL_MS);
    }
  }
  return true;
}

/** The first of several nodes that knows neither slots nor other nodes. */
async function findOutsider(
  host: NodeAccess,
  nodes: readonly LocalNode[],
): Promise<LocalNode | undefined> {
  if (nodes.length === 1) return undefined;
  for (const node of nodes) {
    try {
      using client = await NodeClient.connect(host, node);
      const info = await client.info("CLUSTER", "INFO");
      const isOutsider = info.get("cluster_known_nodes") === "1" &&
        info.get("cluster_slots_assigned") === "0" &&
        (await client.info("INFO", "cluster")).get("cluster_store_state") ===
          "available";
      if (isOutsider) return node;
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
    }
  }
}

async function problemOf(
  host: NodeAccess,
  node: LocalNode,
  sign: string,
): Promise<string | undefined> {
  try {
    using client = await NodeClient.connect(host, node);
    const info = await client.text("CLUSTER", "INFO");
    if (info.includes(sign)) return undefined;
    return `${node.name} reports that not all slots are served`;
  } catch (error) {
    if (error instanceof NodeError) return error.message;
    throw error;
  }
}
