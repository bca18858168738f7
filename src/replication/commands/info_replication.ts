/** INFO and metrics: who follows whom, and how far they are. */

import type { Services } from "../../framework/services.ts";
import type { MetricsText } from "../../monitoring/metrics_text.ts";
import type { MasterFigures } from "../node/figures.ts";
import { Replication } from "../node/replication.ts";
import { REPLICATION_OPTIONS } from "../options.ts";

const NO_ID = "0".repeat(40);

/** Whole seconds of a time; -1 if there is none. */
function seconds(ms: number | undefined): number {
  return ms === undefined ? -1 : Math.floor(ms / 1000);
}

/** `# Replication` */
export function replicationLines(services: Services): string[] {
  const replication = services.get(Replication);
  const { values } = services.config.of(REPLICATION_OPTIONS);
  const { stream, master } = replication;
  const { backlog, previous } = stream;
  const hasLeast = values.minReplicasToWrite > 0 &&
    values.minReplicasMaxLag > 0;
  return [
    `role:${master === undefined ? "master" : "slave"}`,
    ...master === undefined ? [] : [
      ...masterLines(master),
      `slave_priority:${values.replicaPriority}`,
      `slave_read_only:${values.replicaReadOnly ? 1 : 0}`,
      `replica_announced:${values.replicaAnnounced ? 1 : 0}`,
    ],
    `connected_slaves:${replication.replicas.length}`,
    ...hasLeast ? [`min_slaves_good_slaves:${replication.goodReplicas}`] : [],
    ...replicaLines(replication, services.clock.nowMs()),
    `master_failover_state:${replication.failover}`,
    `master_replid:${stream.id}`,
    `master_replid2:${previous?.id ?? NO_ID}`,
    `master_repl_offset:${stream.offset}`,
    `second_repl_offset:${
      previous === undefined ? -1 : previous.endOffset + 1
    }`,
    `repl_backlog_active:${backlog === undefined ? 0 : 1}`,
    `repl_backlog_size:${values.replBacklogSize}`,
    `repl_backlog_first_byte_offset:${
      backlog === undefined ? 0 : backlog.start + 1
    }`,
    `repl_backlog_histlen:${backlog?.length ?? 0}`,
  ];
}

function masterLines(master: MasterFigures): string[] {
  const { history, sync } = master;
  const lines = [
    `master_host:${master.host}`,
    `master_port:${master.port}`,
    `master_link_status:${master.state === "connected" ? "up" : "down"}`,
    `master_last_io_seconds_ago:${seconds(master.silentMs)}`,
    `master_sync_in_progress:${sync === undefined ? 0 : 1}`,
    `slave_read_repl_offset:${master.readOffset}`,
    `slave_repl_offset:${master.offset}`,
    `replicas_repl_buffer_size:${master.held.bytes}`,
    `replicas_repl_buffer_peak:${master.held.peakBytes}`,
    // The same under Redis's names.
    `replica_full_sync_buffer_size:${master.held.bytes}`,
    `replica_full_sync_buffer_peak:${master.held.peakBytes}`,
    `master_current_sync_attempts:${history.currentAttempts}`,
    `master_total_sync_attempts:${history.attempts}`,
  ];
  if (sync !== undefined) {
    const { totalBytes, readBytes } = sync;
    const percent = totalBytes === 0 ? 0 : readBytes / totalBytes * 100;
    lines.push(
      `master_sync_total_bytes:${totalBytes}`,
      `master_sync_read_bytes:${readBytes}`,
      `master_sync_left_bytes:${totalBytes - readBytes}`,
      `master_sync_perc:${percent.toFixed(2)}`,
      `master_sync_last_io_seconds_ago:${seconds(sync.silentMs)}`,
    );
  }
  if (master.state !== "connected") {
    const downMs = history.hasBeenUp ? master.downMs : undefined;
    lines.push(`master_link_down_since_seconds:${seconds(downMs)}`);
  } else lines.push(`master_link_up_since_seconds:${seconds(history.upMs)}`);
  lines.push(`total_disconnect_time_sec:${seconds(history.totalDownMs)}`);
  return lines;
}

function replicaLines(
  { replicas }: Replication,
  nowMs: number,
): string[] {
  return replicas.map(({ host, traits, state, offset, heardMs }, index) => {
    const lag = state === "online" ? seconds(nowMs - heardMs) : 0;
    return `slave${index}:ip=${host},port=${traits.listeningPort},state=${state},offset=${offset},lag=${lag}`;
  });
}

/** Adds the `aikv_replication_*` metrics. */
export function addReplicationMetrics(
  text: MetricsText,
  services: Services,
): void {
  const { master, replicas, goodReplicas } = services.get(Replication);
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
