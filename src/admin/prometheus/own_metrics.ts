/** Metrics that are AiKv's own. */

import { AIKV_VERSION } from "../../base/version.ts";
import { figureLines } from "../../persistence/commands/lsm.ts";
import {
  memoryTiers,
  type TierUse,
} from "../commands/memory_tiers.ts";
import type {
  ClusterControl,
  LsmControl,
  ReplicationControl,
  Services,
} from "../../framework/services.ts";
import { durationSamples } from "./command_metrics.ts";
import { labels, type MetricsText } from "../../monitoring/metrics_text.ts";

/** Figures of the LSM store that only grow. */
const LSM_COUNTERS = new Set([
  ...["cache_hits", "cache_misses", "fetches", "lookups", "lookups_found"],
  ...["filter_checks", "filter_useful", "filter_wrong", "file_reads"],
  ...["file_read_bytes", "evicted_keys", "stalled_commands", "checkpoints"],
  ...["checkpoint_stalls", "checkpoint_stall_ms", "compactions"],
  ...["compacted_bytes", "scrubbed_tables", "background_errors"],
  ...["secondary_cache_hits", "secondary_cache_misses"],
  "page_fetches",
  "disk_evicted_keys",
]);

/** Adds them all. */
export function addOwnMetrics(text: MetricsText, services: Services): void {
  const { process, stats, json, lsm, cluster, replication } = services;
  text.add("aikv_info", "gauge", "Version of the server.", [
    { labels: labels({ version: AIKV_VERSION }), value: 1 },
  ]);
  text.add(
    "aikv_event_loop_delay_seconds",
    "histogram",
    "Event loop delay, measured as the lateness of background timers.",
    durationSamples("", stats.loopDelays),
  );
  text.gauge(
    "aikv_heap_used_bytes",
    "Bytes used in the V8 heap, including garbage.",
    process.heapUsedBytes(),
  );
  text.gauge(
    "aikv_heap_limit_bytes",
    "Maximum size of the V8 heap; the process exits if it is exceeded.",
    process.heapLimitBytes(),
  );
  text.gauge("aikv_json_documents", "JSON documents in memory.", json.count);
  addLimitMetrics(text, services);
  addTierMetrics(text, services);
  addReplicationMetrics(text, replication);
  addBackupMetrics(text, replication);
  if (lsm !== undefined) addLsmMetrics(text, lsm);
  if (cluster === undefined) return;
  addClusterMetrics(text, cluster);
  addMemberMetrics(text, cluster, services.config.values.clusterMinInSync);
}

function addBackupMetrics(
  text: MetricsText,
  { archiving: { figures } }: ReplicationControl,
): void {
  text.gauge(
    "aikv_backup_pending_bytes",
    "Bytes of writes that the server keeps until aikv-backup has archived them.",
    figures.heldBytes,
  );
  const last = figures.lastBackup;
  if (last === undefined) return;
  text.add(
    "aikv_backup_age_seconds",
    "gauge",
    "Age of the latest point in time that aikv-backup can restore.",
    [{
      labels: labels({ mode: last.isContinuous ? "continuous" : "once" }),
      value: last.ageMs / 1000,
    }],
  );
}

function addLimitMetrics(
  text: MetricsText,
  { config, keyspace: { capacity } }: Services,
): void {
  text.gauge(
    "aikv_memory_limit_bytes",
    "Effective memory limit: maxmemory or what the machine or container has room for, whichever is lower.",
    capacity.effectiveLimit(config.values.maxmemory),
  );
  text.gauge(
    "aikv_system_memory_limit_bytes",
    "Memory of the machine, or the limit of the cgroup if that is lower.",
    capacity.systemBytes,
  );
  text.gauge(
    "aikv_memory_free_pages_bytes",
    "Bytes in free pages of the first tier, available for data of any size.",
    capacity.heapFreeBytes,
  );
  text.gauge(
    "aikv_json_memory_bytes",
    "Bytes used by JSON documents that are not packed.",
    capacity.jsonBytes,
  );
  text.gauge(
    "aikv_json_memory_limit_bytes",
    "Maximum bytes that JSON documents can use while they are not packed.",
    capacity.jsonBytesMax,
  );
}

function addTierMetrics(text: MetricsText, services: Services): void {
  const { first, second, promotions, demotions } = memoryTiers(services);
  const add = (name: string, help: string, field: keyof TierUse): void =>
    text.add(name, "gauge", help, [
      { labels: labels({ tier: "first" }), value: first[field] },
      { labels: labels({ tier: "second" }), value: second[field] },
    ]);
  add("aikv_tier_used_bytes", "Bytes used in a memory tier.", "bytes");
  add("aikv_tier_limit_bytes", "Size of a memory tier.", "bytesMax");
  add("aikv_tier_keys", "Number of keys in a memory tier.", "keys");
  add(
    "aikv_tier_dirty_bytes",
    "Bytes in free pages that have not been returned to the operating system.",
    "dirtyBytes",
  );
  text.counter(
    "aikv_tier_promotions_total",
    "Keys moved from the second tier to the first.",
    promotions,
  );
  text.counter(
    "aikv_tier_demotions_total",
    "Keys moved from the first tier to the second.",
    demotions,
  );
}

function addReplicationMetrics(
  text: MetricsText,
  { master, replicas, goodReplicas }: ReplicationControl,
): void {
  text.gauge(
    "aikv_replication_good_replicas",
    "Number of replicas that count towards min-replicas-to-write.",
    goodReplicas,
  );
  text.gauge(
    "aikv_replication_syncing_replicas",
    "Number of replicas with a full sync in progress.",
    replicas.filter(({ state }) => state !== "online").length,
  );
  if (master === undefined) return;
  text.gauge(
    "aikv_replication_unread_bytes",
    "Bytes of the replication stream received but not yet applied.",
    master.readOffset - master.offset,
  );
  text.gauge(
    "aikv_replication_link_down_seconds",
    "Time since the link to the master went down; 0 while it is up.",
    (master.downMs ?? 0) / 1000,
  );
  text.gauge(
    "aikv_replication_sync_bytes",
    "Bytes received in the current full sync; 0 if none is in progress.",
    master.sync?.readBytes ?? 0,
  );
  text.gauge(
    "aikv_replication_sync_expected_bytes",
    "Total size of the current full sync, if the master reports it.",
    master.sync?.totalBytes ?? 0,
  );
}

function addLsmMetrics(text: MetricsText, control: LsmControl): void {
  const figures = control.figures();
  const { levels } = figures.store;
  const addLevels = (
    name: string,
    help: string,
    value: (level: typeof levels[number]) => number,
  ) =>
    text.add(
      `aikv_lsm_level_${name}`,
      "gauge",
      help,
      levels.map((level, index) => ({
        labels: labels({ level: String(index) }),
        value: value(level),
      })),
    );
  addLevels("tables", "Number of SSTables, by level.", ({ tables }) => tables);
  addLevels("bytes", "Bytes on disk, by level.", (level) => level.fileBytes);
  addLevels(
    "entries",
    "Number of entries, by level.",
    ({ entries }) => entries,
  );
  addLevels(
    "tombstones",
    "Number of tombstones, by level.",
    (one) => one.tombstones,
  );
  for (const [field, value] of figureLines(figures)) {
    if (!/^level\d/.test(field)) addLsmFigure(text, field, value);
  }
}

/** Words other than `ok` and `err` are no figures. */
function addLsmFigure(
  text: MetricsText,
  field: string,
  value: string | number,
): void {
  if (typeof value === "string" && value !== "ok" && value !== "err") return;
  const number = typeof value === "number" ? value : Number(value === "ok");
  const isInMs = field.endsWith("_ms");
  const name = `aikv_lsm_${field.replace(/_(?:ms|sec)$/, "_seconds")}`;
  const help = `The ${field} field of LSM STATS.`;
  const figure = isInMs ? number / 1000 : number;
  if (LSM_COUNTERS.has(field)) text.counter(`${name}_total`, help, figure);
  else text.gauge(name, help, figure);
}

function addClusterMetrics(
  text: MetricsText,
  { view, health, moves, linkBytes }: ClusterControl,
): void {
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
    view.myShard.slotCount,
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
}

/** This node's place in its shard's in-sync set, and among the cluster's releases. */
function addMemberMetrics(
  text: MetricsText,
  { view, health }: ClusterControl,
  minInSync: number,
): void {
  const { formats, isMaster, me, myShard, nodes } = view;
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
    "The value of cluster-min-in-sync.",
    minInSync,
  );
  text.gauge(
    "aikv_cluster_format_error",
    "1 if the cluster's state has a newer format than this node reads.",
    Number(health.formatProblem !== undefined),
  );
  text.gauge(
    "aikv_cluster_formats_held_back",
    "1 if another node does not read all the formats that this node does.",
    Number(formats !== nodes.get(me)!.facts.formats),
  );
}
