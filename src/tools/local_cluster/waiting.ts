/** Waiting for nodes to start and to serve. */

import type { Clock } from "../../base/interfaces.ts";
import type { LocalNode } from "./folder.ts";
import {
  type ClientParts,
  infoField,
  NodeClient,
  NodeError,
} from "./node_client.ts";

/** Parts of the world that waiting takes. */
export interface WaitingParts extends ClientParts {
  readonly clock: Clock;
  sleep(durationMs: number): Promise<void>;
  log(text: string): void;
}

export const POLL_MS = 50;
/** After so long somebody wants to know what is being waited for. */
export const PATIENCE_MS = 10_000;

/**
 * Resolves to true when CLUSTER INFO has `sign` at every node, and to false as soon as
 * `isOver`.
 * @param onLost is told of a node that has lost its identity, which waiting does not cure
 */
export async function awaitNodes(
  parts: WaitingParts,
  nodes: readonly LocalNode[],
  sign: string,
  isOver: () => boolean,
  onLost?: (node: LocalNode) => void,
): Promise<boolean> {
  const { clock, log, sleep } = parts;
  let toldMs = clock.monotonicMs();
  let suspect: LocalNode | undefined;
  for (const node of nodes) {
    for (;;) {
      if (isOver()) return false;
      const problem = await problemOf(parts, node, sign);
      if (problem === undefined) break;
      if (clock.monotonicMs() - toldMs > PATIENCE_MS) {
        // A node that has just started may not have read the store, so it is asked twice.
        const outsider = onLost && await findOutsider(parts, nodes);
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
  parts: ClientParts,
  nodes: readonly LocalNode[],
): Promise<LocalNode | undefined> {
  if (nodes.length === 1) return undefined;
  for (const node of nodes) {
    try {
      using client = await NodeClient.connect(parts, node);
      const info = await client.call("CLUSTER", "INFO");
      const isOutsider = infoField(info, "cluster_known_nodes") === "1" &&
        infoField(info, "cluster_slots_assigned") === "0" &&
        infoField(
            await client.call("INFO", "cluster"),
            "cluster_store_state",
          ) === "available";
      if (isOutsider) return node;
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
    }
  }
}

async function problemOf(
  parts: ClientParts,
  node: LocalNode,
  sign: string,
): Promise<string | undefined> {
  try {
    using client = await NodeClient.connect(parts, node);
    const info = await client.call("CLUSTER", "INFO");
    if (info.includes(sign)) return undefined;
    return `${node.name} reports that not all slots are served`;
  } catch (error) {
    if (error instanceof NodeError) return error.message;
    throw error;
  }
}
