/** The cluster's section of INFO, its metrics, and its answer to `/readyz`. */

import { slotsText } from "../../base/slot_ranges.ts";
import { labels, type MetricsText } from "../../monitoring/metrics_text.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { ClusterNode } from "../node/cluster_node.ts";

/** `# Cluster` */
export function clusterLines(node: ClusterNode | undefined): string[] {
  if (node === undefined) return ["cluster_enabled:0"];
  const { formats, me, myShard: { replicas, inSync }, nodes } = node.view;
  const { facts } = nodes.get(me)!;
  const { problem } = node.catalog.edits;
  return [
    "cluster_enabled:1",
    `cluster_shard_nodes:${replicas.length + 1}`,
    // These could lead without any loss.
    `cluster_shard_nodes_in_sync:${inSync.length}`,
    `cluster_shard_min_in_sync:${node.shard.minInSync}`,
    `cluster_store_state:${node.health.storeState}`,
    `cluster_node_name:${facts.nodename}`,
    `cluster_peers:${node.bus.peerCheck.text}`,
    ...consistencyLines(node),
    `cluster_entry_node:${Number(node.sharedPort.isListening)}`,
    `cluster_bus_writes:${node.links.writeCount}`,
    `cluster_socket_calls:${node.server.process.socketCallCount?.() ?? 0}`,
    `cluster_log_syncs:${node.server.get(Storage).watermark.syncCount}`,
    ...node.transactions.infoLines(),
    `cluster_node_formats:${facts.formats}`,
    `cluster_formats:${formats}`,
    `cluster_format_error:${node.health.formatProblem ?? ""}`,
    ...problem === undefined ? [] : [`cluster_catalog_problem:${problem}`],
  ];
}

function consistencyLines(
  { checker, replicaCheck, shard }: ClusterNode,
): string[] {
  const { comparison } = checker;
  return [
    ...shard.problem === undefined
      ? []
      : [`cluster_shard_problem:${shard.problem}`],
    `cluster_node_inconsistent:${Number(shard.isInconsistent)}`,
    `cluster_compare_differing_slots:${slotsText(replicaCheck.differingSlots)}`,
    `cluster_compare_outvoted_slots:${
      slotsText(comparison?.outvotedSlots ?? [])
    }`,
    `cluster_compare_skipped_slots:${
      slotsText(comparison?.skippedSlots ?? [])
    }`,
    `cluster_compare_replicas:${comparison?.replicas.size ?? 0}`,
    `cluster_compare_pending_slots:${checker.pendingSlots}`,
    `cluster_compare_passes:${checker.passes}`,
    `cluster_compare_request:${checker.requestState}`,
  ];
}

/** Why clients should be sent to another node, if there is a reason. */
export function nodeUnreadiness(
  { health, tracker, view }: ClusterNode,
): string | undefined {
  if (health.formatProblem) return health.formatProblem;
  const { isOk, me, myShard } = view;
  if (!isOk) return "the cluster is down";
  if (health.isShardDown) return "this node's shard is down";
  // A rolling restart stops the master next, and only such a node can take over.
  if (!myShard.inSync.includes(me)) return "this node is not in sync";
  return tracker.isRegistered
    ? undefined
    : "this node is not registered in the cluster store";
}

/** Adds the metrics whose names begin with `aikv_cluster_`. */
export function addNodeMetrics(text: MetricsText, node: ClusterNode): void {
  const { catalog, health, linkBytes, moves, view } = node;
  const { formats, isMaster, me, myShard, nodes } = view;
  text.gauge(
    "aikv_cluster_store_reachable",
    "1 if this node can reach the cluster store.",
    Number(health.storeState !== "unreachable"),
  );
  text.gauge(
    "aikv_cluster_store_writable",
    "1 if the cluster store accepts writes; etcd does not while over its quota.",
    Number(health.storeState === "available"),
  );
  text.gauge(
    "aikv_cluster_shard_down",
    "1 if this node's shard cannot serve clients.",
    Number(health.isShardDown),
  );
  text.gauge(
    "aikv_cluster_shard_slots",
    "Number of slots owned by this node's shard.",
    myShard.slotCount,
  );
  text.gauge(
    "aikv_cluster_link_waiting_bytes",
    "Bytes queued for sending to other nodes.",
    linkBytes,
  );
  const underWay = moves.tasks.filter(({ endedMs }) => endedMs === -1);
  text.add(
    "aikv_cluster_slot_moves",
    "gauge",
    "Number of slot migrations in progress.",
    (["here", "elsewhere"] as const).map((direction) => ({
      labels: labels({ direction }),
      value: underWay.filter((move) => move.direction === direction).length,
    })),
  );
  text.gauge(
    "aikv_cluster_node_master",
    "1 if this node is the master of its shard.",
    Number(isMaster),
  );
  text.gauge(
    "aikv_cluster_node_in_sync",
    "1 if this node is in its shard's in-sync set, and so can take over.",
    Number(myShard.inSync.includes(me)),
  );
  text.gauge(
    "aikv_cluster_min_in_sync",
    "Number of copies that a write needs in this node's shard.",
    node.shard.minInSync,
  );
  text.gauge(
    "aikv_cluster_format_error",
    "1 if the cluster's state has a newer format than this node reads.",
    Number(health.formatProblem !== undefined),
  );
  text.gauge(
    "aikv_cluster_catalog_ignored_edits",
    "Number of users and options whose edit in this node's files is not fully in force.",
    catalog.copy.ignored.size,
  );
  text.gauge(
    "aikv_cluster_formats_held_back",
    "1 if another node does not read all the formats that this node does.",
    Number(formats !== nodes.get(me)!.facts.formats),
  );
  text.gauge(
    "aikv_cluster_shard_problem",
    "1 if this node's shard needs an operator; INFO cluster says why.",
    Number(node.shard.problem !== undefined),
  );
}
