/** Receives the heartbeats of nodes whose executing threads are stalled. */

import { BUSY_QUESTION, parseHeartbeat } from "../heartbeat_sender.ts";
import type { Links } from "../links.ts";
import type { Config } from "../../../config/mod.ts";
import type { Logs } from "../../../monitoring/log/log.ts";

/** A node that is alive, but executes one thing for long. */
export interface BusyNode {
  readonly node: string;
  /** Number of its process. */
  readonly run: string;
  /** It is to be waited for so long at most. */
  readonly limitMs: number;
}

/** Dependencies of {@linkcode hearBusyNodes}. */
export interface BusyNodesParts {
  readonly config: Config;
  readonly log: Logs;
  readonly onBusy: (busy: BusyNode) => void;
}

/** How long this node asks the others to wait while it is busy, in milliseconds. */
export function busyLimitMs(
  { clusterBusyTimeout, clusterNodeTimeout }: Config["values"],
): number {
  return clusterBusyTimeout < 0 ? clusterNodeTimeout : clusterBusyTimeout;
}

/** Passes each heartbeat on, and logs the stalls that outlast the failover timeout. */
export function hearBusyNodes(
  links: Links,
  { config, log, onBusy }: BusyNodesParts,
): void {
  const latestMs = new Map<string, number>();
  links.answer(BUSY_QUESTION, (text, { run }) => {
    const { node, stalledMs, limitMs } = parseHeartbeat(text);
    const { clusterFailoverTimeout } = config.values;
    const wasShort = (latestMs.get(node) ?? 0) < clusterFailoverTimeout;
    latestMs.set(node, stalledMs);
    if (wasShort && stalledMs >= clusterFailoverTimeout) {
      log.cluster.notice(
        `Node ${node} has been busy for ${stalledMs} ms; waiting for it for up to ${limitMs} ms (its cluster-busy-timeout)`,
      );
    }
    links.noteAlive({ node, run });
    onBusy({ node, run, limitMs });
    return "";
  });
}
