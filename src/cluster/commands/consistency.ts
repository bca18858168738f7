/** The commands that compare replicas with their master, and repair them. */

import type { CommandSpec } from "../../framework/spec.ts";
import { inCluster } from "./_in_cluster.ts";

/** `CLUSTER COMPARE` */
export const clusterCompare: CommandSpec = {
  name: "compare",
  summary: "Starts to compare this master's keys with its replicas'.",
  since: "0.6.0",
  group: "cluster",
  complexity: "O(N) in the background, for N elements",
  arity: 2,
  flags: ["admin", "noscript", "stale", "no_async_loading"],
  handler: inCluster(({ reply }, { checker, shard, view }) => {
    if (!shard.isLeading || view.myShard.replicas.length === 0) {
      return reply.error(
        "ERR You should send CLUSTER COMPARE to a master that has replicas",
      );
    }
    checker.request();
    reply.ok();
  }),
};

/** `CLUSTER RESYNC` */
export const clusterResync: CommandSpec = {
  name: "resync",
  summary: "Replaces this replica's data by a full sync.",
  since: "0.6.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "noscript", "stale", "no_async_loading", "no_multi"],
  handler: inCluster(({ reply }, { shard, view }) => {
    if (shard.isLeading || view.myShard.replicas.length === 0) {
      return reply.error("ERR You should send CLUSTER RESYNC to a replica");
    }
    if (shard.resync()) reply.ok();
    else reply.error("ERR The shard has no master to resync from");
  }),
};
