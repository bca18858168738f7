/** INFO and metrics: who follows whom, and how far they are. */

import type { InfoOutput } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";
import type { MetricsText } from "../../monitoring/metrics_text.ts";
import type { MasterFigures } from "../node/figures.ts";
import { Replication } from "../node/replication.ts";
import { REPLICATION_OPTIONS } from "../options.ts";
import { NO_ID } from "../protocol/mod.ts";

/** Whole seconds of a time; -1 if there is none. */
function seconds(ms: number | undefined): number {
  return ms === undefined ? -1 : Math.floor(ms / 1000);
}

/** `# Replication` */
export function writeReplication(out: InfoOutput, services: Services): void {
  const replication = services.get(Replication);
  const { values } = services.config.of(REPLICATION_OPTIONS);
  const { stream, master } = replication;
  const { backlog, previous } = stream;
  const hasLeast = values.minReplicasToWrite > 0 &&
    values.minReplicasMaxLag > 0;
  out.field("role", master === undefined ? "master" : "slave");
  if (master !== undefined) {
    writeMaster(out, master);
    out.field("slave_priority", values.replicaPriority);
    out.field("slave_read_only", values.replicaReadOnly ? 1 : 0);
    out.field("replica_announced", values.replicaAnnounced ? 1 : 0);
  }
  out.field("connected_slaves", replication.replicas.length);
  if (hasLeast) out.field("min_slaves_good_slaves", replication.goodReplicas);
  writeReplicas(out, replication, services.clock.nowMs());
  out.field("master_failover_state", replication.failover);
  out.field("master_replid", stream.id);
  out.field("master_replid2", previous?.id ?? NO_ID);
  out.field("master_repl_offset", stream.offset);
  out.field(
    "second_repl_offset",
    previous === undefined ? -1 : previous.endOffset + 1,
  );
  out.field("repl_backlog_active", backlog === undefined ? 0 : 1);
  out.field("repl_backlog_size", values.replBacklogSize);
  out.field(
    "repl_backlog_first_byte_offset",
    backlog === undefined ? 0 : backlog.start + 1,
  );
  out.field("repl_backlog_histlen", backlog?.length ?? 0);
}

function writeMaster(out: InfoOutput, master: MasterFigures): void {
  const { history, sync } = master;
  out.field("master_host", master.host);
  out.field("master_port", master.port);
  out.field("master_link_status", master.state === "connected" ? "up" : "down");
  out.field("master_last_io_seconds_ago", seconds(master.silentMs));
  out.field("master_sync_in_progress", sync === undefined ? 0 : 1);
  out.field("slave_read_repl_offset", master.readOffset);
  out.field("slave_repl_offset", master.offset);
  out.field("replicas_repl_buffer_size", master.held.bytes);
  out.field("replicas_repl_buffer_peak", master.held.peakBytes);
  // The same under Redis's names.
  out.field("replica_full_sync_buffer_size", master.held.bytes);
  out.field("replica_full_sync_buffer_peak", master.held.peakBytes);
  out.field("master_current_sync_attempts", history.currentAttempts);
  out.field("master_total_sync_attempts", history.attempts);
  if (sync !== undefined) {
    const { totalBytes, readBytes } = sync;
    const percent = totalBytes === 0 ? 0 : readBytes / totalBytes * 100;
    out.field("master_sync_total_bytes", totalBytes);
    out.field("master_sync_read_bytes", readBytes);
    out.field("master_sync_left_bytes", totalBytes - readBytes);
    out.field("master_sync_perc", percent.toFixed(2));
    out.field("master_sync_last_io_seconds_ago", seconds(sync.silentMs));
  }
  if (master.state !== "connected") {
    const downMs = history.hasBeenUp ? master.downMs : undefined;
    out.field("master_link_down_since_seconds", seconds(downMs));
  } else out.field("master_link_up_since_seconds", seconds(history.upMs));
  out.field("total_disconnect_time_sec", seconds(history.totalDownMs));
  if (master.refusal === undefined) return;
  out.field("aikv_sync_refused", master.refusal);
  out.field(
    "aikv_sync_advice",
    "REPLICAOF NO ONE keeps this replica's data; REPLICAOF host port discards it",
  );
}

function writeReplicas(
  out: InfoOutput,
  { replicas }: Replication,
  nowMs: number,
): void {
  replicas.forEach(({ host, traits, state, offset, heardMs }, index) => {
    const lag = state === "online" ? seconds(nowMs - heardMs) : 0;
    out.field(
      `slave${index}`,
      `ip=${host},port=${traits.listeningPort},state=${state},offset=${offset},lag=${lag}`,
    );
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
