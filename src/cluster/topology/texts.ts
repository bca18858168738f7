/** A view as text: CLUSTER NODES, REPLICAS and INFO, in Redis's formats. */

import { type Approach, portOf } from "./endpoints.ts";
import { rangesText } from "../../base/slot_ranges.ts";
import { UNKNOWN_FACTS } from "./node_facts.ts";
import type { ClusterView, Health, NodeView, ShardView } from "./view.ts";

const HEALTH_FLAGS: Readonly<Record<Health, string>> = {
  online: "",
  suspected: ",fail?",
  failed: ",fail",
};

/** Facts besides the view. */
export interface LinkStates {
  /** Whether this node has a link to another. */
  isLinked(node: string): boolean;
  /** Whether another node was met at its address. */
  isReplaced(node: string): boolean;
  /** When another node was last heard, in Unix time; 0 if there is no link to it. */
  heardMs(node: string): number;
}

/** CLUSTER NODES: a line a node. */
export function nodesText(
  view: ClusterView,
  approach: Approach,
  links: LinkStates,
): string {
  return view.shards.flatMap((shard) =>
    [shard.master, ...shard.replicas].map((node) =>
      `${nodeText(view, shard, node, approach, links)}\n`
    )
  ).join("");
}

/** A line of CLUSTER NODES, without its end. */
export function nodeText(
  { me }: ClusterView,
  shard: ShardView,
  { id, facts, health, sinceMs }: NodeView,
  approach: Approach,
  links: LinkStates,
): string {
  const isLost = links.isReplaced(id);
  const { ip, busPort, hostname } = isLost ? UNKNOWN_FACTS : facts;
  const isMaster = id === shard.master.id;
  const isMe = id === me;
  const isOnline = health === "online";
  const port = isLost ? 0 : portOf(facts, approach);
  const flags = (isMe ? "myself," : "") + (isMaster ? "master" : "slave") +
    HEALTH_FLAGS[health] + (busPort === 0 ? ",noaddr" : "") +
    (facts.staysReplica ? ",nofailover" : "");
  const words = [
    id,
    `${ip}:${port}@${busPort}${hostname === "" ? "" : `,${hostname}`}`,
    flags,
    isMaster ? "-" : shard.master.id,
    // When it was asked last without an answer, and when it was heard of last.
    isOnline ? 0 : sinceMs,
    isMe ? 0 : links.heardMs(id) || sinceMs,
    shard.epoch,
    isMe || links.isLinked(id) ? "connected" : "disconnected",
    ...isMaster && shard.slots.length > 0
      ? [rangesText(shard.slots).replaceAll(",", " ")]
      : [],
    ...isMe && isMaster ? openSlots(shard) : [],
  ];
  return words.join(" ");
}

function openSlots({ migrating, importing }: ShardView): string[] {
  const open = [
    ...[...migrating].map(([slot, node]) => ({ slot, text: `->-${node}` })),
    ...[...importing].map(([slot, node]) => ({ slot, text: `-<-${node}` })),
  ];
  return open.toSorted((left, right) => left.slot - right.slot)
    .map(({ slot, text }) => `[${slot}${text}]`);
}

/** The deletion of keys whose slots have gone to other shards; one job runs at a time. */
export interface TrimMetrics {
  /** Keys of the running job, and those of them that are deleted; 0 without a job. */
  readonly keys: number;
  readonly trimmed: number;
  readonly completedJobs: number;
}

/** Metrics that CLUSTER INFO reports besides the view. */
export interface InfoMetrics {
  /** How often a link was closed, because too much waited for the node. */
  linkOverflows(): number;
  /** Slot migrations from or to this node that have not ended. */
  activeMigrations(): number;
  trim(): TrimMetrics;
  /** Whether this node's shard does not serve, although the view says that it does. */
  isShardDown?(): boolean;
}

/** The lines of CLUSTER INFO. There is no gossip, so its messages are not counted. */
export function infoLines(view: ClusterView, metrics: InfoMetrics): string[] {
  const slots = { online: 0, suspected: 0, failed: 0 };
  const down = metrics.isShardDown?.() ? view.myShard : undefined;
  for (const shard of view.shards) {
    slots[shard === down ? "failed" : shard.master.health] += shard.slotCount;
  }
  const assigned = slots.online + slots.suspected + slots.failed;

  const masters = view.shards.filter(({ slotCount }) => slotCount > 0);
  return [
    `cluster_state:${view.isOk && down === undefined ? "ok" : "fail"}`,
    `cluster_slots_assigned:${assigned}`,
    `cluster_slots_ok:${slots.online}`,
    `cluster_slots_pfail:${slots.suspected}`,
    `cluster_slots_fail:${slots.failed}`,
    `cluster_known_nodes:${view.shardsByNode.size}`,
    `cluster_size:${masters.length}`,
    `cluster_current_epoch:${view.epoch}`,
    `cluster_my_epoch:${view.myShard.epoch}`,
    "cluster_stats_messages_sent:0",
    "cluster_stats_messages_received:0",
    `total_cluster_links_buffer_limit_exceeded:${metrics.linkOverflows()}`,
    ...migrationLines(metrics),
    // Valkey's fields. It calls the masters of slots voting nodes.
    ...healthLines("nodes", [...view.nodes.values()]),
    ...healthLines("voting_nodes", masters.map(({ master }) => master)),
  ];
}

function migrationLines(metrics: InfoMetrics): string[] {
  const { keys, trimmed, completedJobs } = metrics.trim();
  const running = keys > 0 ? 1 : 0;
  return [
    `active_tasks:${metrics.activeMigrations()}`,
    `active_trim_running:${running}`,
    `active_trim_current_job_keys:${keys}`,
    `active_trim_current_job_trimmed:${trimmed}`,
    `stats_active_trim_started:${completedJobs + running}`,
    `stats_active_trim_completed:${completedJobs}`,
    // A job is never cancelled: it skips the slots that have come back.
    "stats_active_trim_cancelled:0",
  ].map((line) => `cluster_slot_migration_${line}`);
}

function healthLines(name: string, nodes: readonly NodeView[]): string[] {
  const count = (health: Health) =>
    nodes.filter((node) => node.health === health).length;
  return [
    `cluster_${name}_pfail:${count("suspected")}`,
    `cluster_${name}_fail:${count("failed")}`,
  ];
}
