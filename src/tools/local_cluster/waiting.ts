/** Waiting for nodes to start and to serve. */

import type { Clock } from "../../base/interfaces.ts";
import type { LocalNode } from "./folder.ts";
import { type ClientParts, NodeClient, NodeError } from "./node_client.ts";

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
 */
export async function awaitNodes(
  parts: WaitingParts,
  nodes: readonly LocalNode[],
  sign: string,
  isOver: () => boolean,
): Promise<boolean> {
  const { clock, log, sleep } = parts;
  let toldMs = clock.monotonicMs();
  for (const node of nodes) {
    for (;;) {
      if (isOver()) return false;
      const problem = await problemOf(parts, node, sign);
      if (problem === undefined) break;
      if (clock.monotonicMs() - toldMs > PATIENCE_MS) {
        log(`Still waiting: ${problem}.`);
        toldMs = clock.monotonicMs();
      }
      await sleep(POLL_MS);
    }
  }
  return true;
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
