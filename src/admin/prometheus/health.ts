/** Answers for those who watch whether a server is there, and of use. */

import type { Services } from "../../framework/services.ts";

/** Why clients should be sent elsewhere; undefined: they need not be. */
export function unreadiness(
  { aof, persistence, replication, cluster, lifecycle }: Services,
): string | undefined {
  if (lifecycle.shutdownInMs !== undefined) return "shutting down";
  if (persistence.isLoading) return "loading data";
  if ((persistence.writeRefusal() ?? aof.writeRefusal()) !== undefined) {
    return "writes are refused after a disk error";
  }
  if (cluster?.health.formatProblem) return cluster.health.formatProblem;
  const { master } = replication;
  if (master !== undefined && master.state !== "connected") {
    return "the link to the master is down";
  }
  if (cluster === undefined) return undefined;
  const { isOk, me, myShard } = cluster.view;
  if (!isOk) return "the cluster is down";
  if (cluster.health.isShardDown) return "this node's shard is down";
  // A rolling restart stops the master next, and only such a node can take over.
  if (!myShard.inSync.includes(me)) return "this node is not in sync";
  if (!cluster.health.isRegistered) {
    return "this node is not registered in the cluster store";
  }
  return undefined;
}
