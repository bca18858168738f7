/** Answers for those who watch whether a server is there, and of use. */

import type { Services } from "../../commands/services.ts";

/** Why clients should be sent elsewhere; undefined: they need not be. */
export function unreadiness(
  { persistence, replication, cluster, lifecycle }: Services,
): string | undefined {
  if (lifecycle.shutdownInMs !== undefined) return "shutting down";
  if (persistence.isLoading) return "loading data";
  const { master } = replication;
  if (master !== undefined && master.state !== "connected") {
    return "the link to the master is down";
  }
  if (cluster !== undefined && !cluster.view.isOk) return "the cluster is down";
  if (cluster?.health.isShardDown) return "this node's shard is down";
  return undefined;
}
