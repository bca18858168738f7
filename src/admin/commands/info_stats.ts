/** INFO: statistics of the server, of commands and of errors. */

import type { Services } from "../../framework/services.ts";
import {
  commandsInOrder,
  hundredths,
  type InfoOutput,
  safeName,
} from "../../framework/info_text.ts";
import { expiredStalePercent } from "../../commands/server/info_keyspace.ts";
import { Migrations } from "../../migrate/node/migrations.ts";
import type { Rate } from "../../monitoring/stats/stats.ts";
import { Replication } from "../../replication/node/replication.ts";
import {
  DETOUR_CLIENT,
  DETOUR_DECLINED,
  DETOUR_EVENTS,
  DETOUR_MONITORING,
  DETOUR_NO_KERNEL,
  DETOUR_OFF,
  DETOUR_PERMISSIONS,
  DETOUR_PLACE,
  DETOUR_RULE,
} from "../../core/mod.ts";

/** `# Stats` */
export function writeStats(out: InfoOutput, services: Services): void {
  const { stats } = services;
  const kbps = ({ perSecond }: Rate): string => hundredths(perSecond / 1024);
  out.field("total_connections_received", stats.connectionsReceived);
  out.field("total_commands_processed", stats.commandsProcessed);
  out.field(
    "instantaneous_ops_per_sec",
    Math.floor(stats.commandRate.perSecond),
  );
  out.field("total_net_input_bytes", stats.netInputBytes);
  out.field("total_net_output_bytes", stats.netOutputBytes);
  out.field("total_net_repl_input_bytes", stats.replicationInputBytes);
  out.field("total_net_repl_output_bytes", stats.replicationOutputBytes);
  out.field("instantaneous_input_kbps", kbps(stats.inputRate));
  out.field("instantaneous_output_kbps", kbps(stats.outputRate));
  out.field("instantaneous_input_repl_kbps", kbps(stats.replicationInputRate));
  out.field(
    "instantaneous_output_repl_kbps",
    kbps(stats.replicationOutputRate),
  );
  out.field("rejected_connections", stats.connectionsRejected);
  out.field("sync_full", stats.syncs.full);
  out.field("sync_partial_ok", stats.syncs.partial);
  out.field("sync_partial_err", stats.syncs.partialRefused);
  writeRemovals(out, services);
  out.field("keyspace_hits", services.core.x.hitsCount());
  out.field("keyspace_misses", services.core.x.missesCount());
  out.field("pubsub_channels", services.pubsub.channelCount);
  out.field("pubsub_patterns", services.pubsub.patternCount);
  out.field("pubsubshard_channels", services.pubsub.shardChannelCount);
  writeForks(out, services);
  writeDefrag(out, services);
  out.field("tracking_total_keys", services.tracking.keyCount);
  out.field("tracking_total_items", services.tracking.itemCount);
  out.field("tracking_total_prefixes", services.tracking.prefixCount);
  out.field("unexpected_error_replies", stats.unexpectedErrors);
  out.field("total_error_replies", stats.errorReplies);
  out.field(
    "dump_payload_sanitizations",
    services.stats.sanitizations.count(services.core.x.rdbVerified()),
  );
  out.field("total_reads_processed", stats.readsProcessed);
  out.field("total_writes_processed", stats.writesProcessed);
  // Threads read and write for all clients, or there are none.
  const threaded = services.config.values.ioThreads > 1 ? stats : undefined;
  out.field("io_threaded_reads_processed", threaded?.readsProcessed ?? 0);
  out.field("io_threaded_writes_processed", threaded?.writesProcessed ?? 0);
  out.field(
    "client_query_buffer_limit_disconnections",
    stats.queryLimitDisconnections,
  );
  out.field(
    "client_output_buffer_limit_disconnections",
    stats.outputLimitDisconnections,
  );
  out.field("reply_buffer_shrinks", 0);
  out.field("reply_buffer_expands", 0);
  writeEventLoop(out, services);
  writePipelines(out, services);
  out.field("acl_access_denied_auth", stats.denied.auth);
  out.field("acl_access_denied_cmd", stats.denied.command);
  out.field("acl_access_denied_key", stats.denied.key);
  out.field("acl_access_denied_channel", stats.denied.channel);
  out.field("acl_access_denied_tls_cert", stats.denied["tls-cert"]);
  out.field("acl_access_denied_db", stats.denied.database);
}

/**
 * AiKv runs on the runtime's event loop, which does not count its rounds. A
 * round of Redis is a turn here: of a client, or of the background work.
 */
function writeEventLoop(
  out: InfoOutput,
  { stats, commandStats }: Services,
): void {
  const { turnRate, busyRate } = stats;
  const commands = commandStats.microseconds;
  const turnsPerSecond = turnRate.perSecond;
  const turnMicroseconds = turnsPerSecond === 0
    ? 0
    : busyRate.perSecond / turnsPerSecond;
  out.field("eventloop_cycles", stats.turns);
  out.field(
    "eventloop_duration_sum",
    Math.floor(stats.loopMicroseconds(commandStats)),
  );
  out.field("eventloop_duration_cmd_sum", Math.floor(commands));
  out.field(
    "instantaneous_eventloop_cycles_per_sec",
    Math.floor(turnsPerSecond),
  );
  out.field(
    "instantaneous_eventloop_duration_usec",
    Math.floor(turnMicroseconds),
  );
}

/** Keys that expired or were evicted. */
function writeRemovals(out: InfoOutput, services: Services): void {
  const { stats, keyspace, clock } = services;
  const removed = keyspace.stats;
  const sinceMs = stats.evictionExceededSinceMs;
  const exceededMs = sinceMs === undefined ? 0 : clock.monotonicMs() - sinceMs;
  out.field("expired_subkeys", removed.expiredFields);
  out.field("expired_subkeys_active", removed.expiredFieldsUnasked);
  // As Valkey calls them.
  out.field("expired_fields", removed.expiredFields);
  out.field("expired_keys", removed.expiredKeys);
  out.field("expired_keys_active", removed.expiredKeysUnasked);
  out.field("expired_stale_perc", hundredths(expiredStalePercent(services)));
  out.field("expired_time_cap_reached_count", stats.expireTimeCapReached);
  out.field("expire_cycle_cpu_milliseconds", Math.floor(stats.expireCycleMs));
  out.field("evicted_keys", removed.evictedKeys);
  out.field("blessed_keys", keyspace.core.x.blessedTotal());
  out.field("evicted_clients", stats.evictedClients);
  out.field("evicted_scripts", stats.evictedScripts);
  out.field(
    "total_eviction_exceeded_time",
    Math.floor(stats.evictionExceededMs + exceededMs),
  );
  out.field("current_eviction_exceeded_time", Math.floor(exceededMs));
}

/** Figures that are Redis's own, of forks. What Redis forks for is counted nevertheless. */
function writeForks(out: InfoOutput, services: Services): void {
  out.field("latest_fork_usec", 0);
  out.field("total_forks", services.stats.backgroundSaves);
  out.field("migrate_cached_sockets", services.get(Migrations).targets.count);
  out.field(
    "slave_expires_tracked_keys",
    services.get(Replication).ownExpiries,
  );
}

function writeDefrag(
  out: InfoOutput,
  { core: { x }, clock, stats }: Services,
): void {
  const { percent, sinceMs, totalMs } = stats.defrag;
  const currentMs = percent === 0 ? 0 : clock.monotonicMs() - sinceMs;
  out.field("active_defrag_hits", x.defragHits());
  out.field("active_defrag_misses", x.defragMisses());
  out.field("active_defrag_key_hits", x.defragKeyHits());
  out.field("active_defrag_key_misses", x.defragKeyMisses());
  out.field("total_active_defrag_time", Math.floor(totalMs + currentMs));
  out.field("current_active_defrag_time", Math.floor(currentMs));
}

/** Commands that come together, and those that were slow. */
function writePipelines(
  out: InfoOutput,
  { commandStats, stats }: Services,
): void {
  const { pipelineCommands, pipelines } = stats;
  const { count, maxMs, sumMs } = commandStats.slow;
  const length = pipelines === 0 ? 0 : pipelineCommands / pipelines;
  out.field("avg_pipeline_length_sum", pipelineCommands);
  out.field("avg_pipeline_length_cnt", pipelines);
  out.field("avg_pipeline_length", hundredths(length));
  out.field("slowlog_commands_count", count);
  out.field("slowlog_commands_time_ms_max", hundredths(maxMs));
  out.field("slowlog_commands_time_ms_sum", hundredths(sumMs));
}

/** The reasons why a command takes the general path. */
const DETOURS = {
  no_kernel: DETOUR_NO_KERNEL,
  kernel_declined: DETOUR_DECLINED,
  client_state: DETOUR_CLIENT,
  permissions: DETOUR_PERMISSIONS,
  key_location: DETOUR_PLACE,
  server_state: DETOUR_RULE,
  keyspace_events: DETOUR_EVENTS,
  monitoring: DETOUR_MONITORING,
  lane_off: DETOUR_OFF,
};

/** `# Paths`: how many commands took each path, and why. */
export function writePaths(out: InfoOutput, { stats }: Services): void {
  const { detours } = stats;
  out.field("fast_lane_commands", stats.laneCommands);
  out.field(
    "general_path_commands",
    detours.reduce((sum, count) => sum + count),
  );
  for (const [name, reason] of Object.entries(DETOURS)) {
    out.field(`general_path_${name}`, detours[reason]);
  }
}

/** `# Debts`: the background work that is left to do. */
export function writeDebts(
  out: InfoOutput,
  { scheduler, stats }: Services,
): void {
  for (const { name, amount } of scheduler.debts) {
    out.field(`debt_${name}`, Math.round(amount() * 1000) / 1000);
  }
  out.field("debt_assist_usec", Math.floor(stats.assistMicroseconds));
}

/** `# Commandstats`: commands that were called or refused. */
export function writeCommandStats(out: InfoOutput, services: Services): void {
  for (const { id, fullName } of commandsInOrder(services)) {
    const { calls, microseconds, rejectedCalls, failedCalls, slow } =
      services.commandStats.figures[id];
    if (calls === 0 && rejectedCalls === 0 && failedCalls === 0) continue;
    const each = calls === 0 ? 0 : microseconds / calls;
    const figures = [
      `calls=${calls}`,
      `usec=${Math.floor(microseconds)}`,
      `usec_per_call=${each.toFixed(2)}`,
      `rejected_calls=${rejectedCalls}`,
      `failed_calls=${failedCalls}`,
    ];
    if (slow.count > 0) {
      figures.push(
        `slowlog_count=${slow.count}`,
        `slowlog_time_ms_sum=${slow.sumMs.toFixed(2)}`,
        `slowlog_time_ms_max=${slow.maxMs.toFixed(2)}`,
      );
    }
    out.field(`cmdstat_${safeName(fullName)}`, figures.join(","));
  }
}

/** `# Errorstats`: errors by their first word, sorted. */
export function writeErrorStats(out: InfoOutput, { stats }: Services): void {
  for (const code of [...stats.errors.keys()].sort()) {
    out.field(`errorstat_${safeName(code)}`, `count=${stats.errors.get(code)}`);
  }
}

/** `# Latencystats`: percentiles of the time commands took, in microseconds. */
export function writeLatencyStats(out: InfoOutput, services: Services): void {
  const { commandStats, config } = services;
  if (!commandStats.isTracking) return;
  const percentiles = config.values.latencyTrackingInfoPercentiles;
  for (const { id, fullName } of commandsInOrder(services)) {
    const { histogram } = commandStats.figures[id];
    if (histogram === undefined) continue;
    const figures = percentiles.map((percent) =>
      `p${shortDecimal(percent)}=${histogram.percentile(percent).toFixed(3)}`
    );
    out.field(
      `latency_percentiles_usec_${safeName(fullName)}`,
      figures.join(","),
    );
  }
}

/** A number with up to six digits behind the point and no trailing zeros. */
function shortDecimal(value: number): string {
  return value.toFixed(6).replace(/\.?0+$/, "");
}
