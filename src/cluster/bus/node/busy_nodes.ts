/** Receives the heartbeats of nodes whose executing threads are stalled. */

import { BUSY_QUESTION, parseHeartbeat } from "../heartbeat_sender.ts";
import type { Links } from "../links.ts";
import type { Server } from "../../../server/server.ts";
import { type ClusterValues, optionsOf } from "../../options.ts";

/** A node that is alive, but executes one thing for long. */
export interface BusyNode {
  readonly node: string;
  /** Number of its process. */
  readonly run: string;
  /** It is to be waited for so long at most. */
  readonly limitMs: number;
}

/** How long this node asks the others to wait while it is busy, in milliseconds. */
export function busyLimitMs(
  { clusterBusyTimeout, clusterNodeTimeout }: ClusterValues,
): number {
  return clusterBusyTimeout < 0 ? clusterNodeTimeout : clusterBusyTimeout;
}

/** Passes each heartbeat on, and logs the stalls that outlast the failover timeout. */
export function hearBusyNodes(
  server: Server,
  links: Links,
  onBusy: (busy: BusyNode) => void,
): void {
  const latestMs = new Map<string, number>();
  links.answer(BUSY_QUESTION, (text, { run }) => {
    const { node, stalledMs, limitMs } = parseHeartbeat(text);
    const { clusterFailoverTimeout } = optionsOf(server);
    const wasShort = (latestMs.get(node) ?? 0) < clusterFailoverTimeout;
    latestMs.set(node, stalledMs);
    if (wasShort && stalledMs >= clusterFailoverTimeout) {
      server.log.cluster.notice(
        `Node ${node} has been busy for ${stalledMs} ms; waiting for it for up to ${limitMs} ms (its cluster-busy-timeout)`,
      );
    }
    links.noteAlive({ node, run });
    onBusy({ node, run, limitMs });
    return "";
  });
}
