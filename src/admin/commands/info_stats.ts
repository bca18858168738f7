/** INFO: statistics of the server, of commands and of errors. */

import type { Services } from "../../framework/services.ts";
import { commandsInOrder, safeName } from "../../framework/info_text.ts";
import { expiredStalePercent } from "../../commands/server/info_keyspace.ts";
import { Migrations } from "../../migrate/node/migrations.ts";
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
export function statsLines(services: Services): string[] {
  const { stats } = services;
  const hasThreads = services.config.values.ioThreads > 1;
  return [
    `total_connections_received:${stats.connectionsReceived}`,
    `total_commands_processed:${stats.commandsProcessed}`,
    `instantaneous_ops_per_sec:${Math.floor(stats.commandRate.perSecond)}`,
    `total_net_input_bytes:${stats.netInputBytes}`,
    `total_net_output_bytes:${stats.netOutputBytes}`,
    `total_net_repl_input_bytes:${stats.replicationInputBytes}`,
    `total_net_repl_output_bytes:${stats.replicationOutputBytes}`,
    `instantaneous_input_kbps:${(stats.inputRate.perSecond / 1024).toFixed(2)}`,
    `instantaneous_output_kbps:${
      (stats.outputRate.perSecond / 1024).toFixed(2)
    }`,
    `instantaneous_input_repl_kbps:${
      (stats.replicationInputRate.perSecond / 1024).toFixed(2)
    }`,
    `instantaneous_output_repl_kbps:${
      (stats.replicationOutputRate.perSecond / 1024).toFixed(2)
    }`,
    `rejected_connections:${stats.connectionsRejected}`,
    `sync_full:${stats.syncs.full}`,
    `sync_partial_ok:${stats.syncs.partial}`,
    `sync_partial_err:${stats.syncs.partialRefused}`,
    ...removalLines(services),
    `keyspace_hits:${services.core.x.hitsCount()}`,
    `keyspace_misses:${services.core.x.missesCount()}`,
    `pubsub_channels:${services.pubsub.channelCount}`,
    `pubsub_patterns:${services.pubsub.patternCount}`,
    `pubsubshard_channels:${services.pubsub.shardChannelCount}`,
    ...absentLines(services),
    ...defragLines(services),
    `tracking_total_keys:${services.tracking.keyCount}`,
    `tracking_total_items:${services.tracking.itemCount}`,
    `tracking_total_prefixes:${services.tracking.prefixCount}`,
    `unexpected_error_replies:${stats.unexpectedErrors}`,
    `total_error_replies:${stats.errorReplies}`,
    `dump_payload_sanitizations:${
      services.stats.sanitizations.count(services.core.x.rdbVerified())
    }`,
    `total_reads_processed:${stats.readsProcessed}`,
    `total_writes_processed:${stats.writesProcessed}`,
    // Threads read and write for all clients, or there are none.
    `io_threaded_reads_processed:${hasThreads ? stats.readsProcessed : 0}`,
    `io_threaded_writes_processed:${hasThreads ? stats.writesProcessed : 0}`,
    `client_query_buffer_limit_disconnections:${stats.queryLimitDisconnections}`,
    `client_output_buffer_limit_disconnections:${stats.outputLimitDisconnections}`,
    "reply_buffer_shrinks:0",
    "reply_buffer_expands:0",
    ...eventLoopLines(services),
    ...pipelineLines(services),
    `acl_access_denied_auth:${stats.denied.auth}`,
    `acl_access_denied_cmd:${stats.denied.command}`,
    `acl_access_denied_key:${stats.denied.key}`,
    `acl_access_denied_channel:${stats.denied.channel}`,
    `acl_access_denied_tls_cert:${stats.denied["tls-cert"]}`,
    `acl_access_denied_db:${stats.denied.database}`,
  ];
}

/**
 * AiKv runs on the runtime's event loop, which does not count its rounds. A
 * round of Redis is a turn here: of a client, or of the background work.
 */
function eventLoopLines({ stats, commandStats }: Services): string[] {
  const { turnRate, busyRate } = stats;
  const commands = commandStats.microseconds;
  const turnsPerSecond = turnRate.perSecond;
  const turnMicroseconds = turnsPerSecond === 0
    ? 0
    : busyRate.perSecond / turnsPerSecond;
  return [
    `eventloop_cycles:${stats.turns}`,
    `eventloop_duration_sum:${
      Math.floor(stats.loopMicroseconds(commandStats))
    }`,
    `eventloop_duration_cmd_sum:${Math.floor(commands)}`,
    `instantaneous_eventloop_cycles_per_sec:${Math.floor(turnsPerSecond)}`,
    `instantaneous_eventloop_duration_usec:${Math.floor(turnMicroseconds)}`,
  ];
}

/** Keys that expired or were evicted. */
function removalLines(services: Services): string[] {
  const { stats, keyspace, clock } = services;
  const removed = keyspace.stats;
  const sinceMs = stats.evictionExceededSinceMs;
  const exceededMs = sinceMs === undefined ? 0 : clock.monotonicMs() - sinceMs;
  return [
    `expired_subkeys:${removed.expiredFields}`,
    `expired_subkeys_active:${removed.expiredFieldsUnasked}`,
    // As Valkey calls them.
    `expired_fields:${removed.expiredFields}`,
    `expired_keys:${removed.expiredKeys}`,
    `expired_keys_active:${removed.expiredKeysUnasked}`,
    `expired_stale_perc:${expiredStalePercent(services).toFixed(2)}`,
    `expired_time_cap_reached_count:${stats.expireTimeCapReached}`,
    `expire_cycle_cpu_milliseconds:${Math.floor(stats.expireCycleMs)}`,
    `evicted_keys:${removed.evictedKeys}`,
    `blessed_keys:${keyspace.core.x.blessedTotal()}`,
    `evicted_clients:${stats.evictedClients}`,
    `evicted_scripts:${stats.evictedScripts}`,
    `total_eviction_exceeded_time:${
      Math.floor(stats.evictionExceededMs + exceededMs)
    }`,
    `current_eviction_exceeded_time:${Math.floor(exceededMs)}`,
  ];
}

/** Figures that are Redis's own, of forks. What Redis forks for is counted nevertheless. */
function absentLines(services: Services): string[] {
  return [
    "latest_fork_usec:0",
    `total_forks:${services.stats.backgroundSaves}`,
    `migrate_cached_sockets:${services.get(Migrations).connectionCount}`,
    `slave_expires_tracked_keys:${services.get(Replication).ownExpiries}`,
  ];
}

function defragLines({ core: { x }, clock, stats }: Services): string[] {
  const { percent, sinceMs, totalMs } = stats.defrag;
  const currentMs = percent === 0 ? 0 : clock.monotonicMs() - sinceMs;
  return [
    `active_defrag_hits:${x.defragHits()}`,
    `active_defrag_misses:${x.defragMisses()}`,
    `active_defrag_key_hits:${x.defragKeyHits()}`,
    `active_defrag_key_misses:${x.defragKeyMisses()}`,
    `total_active_defrag_time:${Math.floor(totalMs + currentMs)}`,
    `current_active_defrag_time:${Math.floor(currentMs)}`,
  ];
}

/** Commands that come together, and those that were slow. */
function pipelineLines({ commandStats, stats }: Services): string[] {
  const { pipelineCommands, pipelines } = stats;
  const { count, maxMs, sumMs } = commandStats.slow;
  const length = pipelines === 0 ? 0 : pipelineCommands / pipelines;
  return [
    `avg_pipeline_length_sum:${pipelineCommands}`,
    `avg_pipeline_length_cnt:${pipelines}`,
    `avg_pipeline_length:${length.toFixed(2)}`,
    `slowlog_commands_count:${count}`,
    `slowlog_commands_time_ms_max:${maxMs.toFixed(2)}`,
    `slowlog_commands_time_ms_sum:${sumMs.toFixed(2)}`,
  ];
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
export function pathLines({ stats }: Services): string[] {
  const { detours } = stats;
  return [
    `fast_lane_commands:${stats.laneCommands}`,
    `general_path_commands:${detours.reduce((sum, count) => sum + count)}`,
    ...Object.entries(DETOURS).map(([name, reason]) =>
      `general_path_${name}:${detours[reason]}`
    ),
  ];
}

/** `# Commandstats`: commands that were called or refused. */
export function commandStatsLines(services: Services): string[] {
  const lines: string[] = [];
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
    lines.push(`cmdstat_${safeName(fullName)}:${figures.join(",")}`);
  }
  return lines;
}

/** `# Errorstats`: errors by their first word, sorted. */
export function errorStatsLines({ stats }: Services): string[] {
  return [...stats.errors.keys()].sort().map((code) =>
    `errorstat_${safeName(code)}:count=${stats.errors.get(code)}`
  );
}

/** `# Latencystats`: percentiles of the time commands took, in microseconds. */
export function latencyStatsLines(services: Services): string[] {
  const { commandStats, config } = services;
  if (!commandStats.isTracking) return [];
  const percentiles = config.values.latencyTrackingInfoPercentiles;
  const lines: string[] = [];
  for (const { id, fullName } of commandsInOrder(services)) {
    const { histogram } = commandStats.figures[id];
    if (histogram === undefined) continue;
    const figures = percentiles.map((percent) =>
      `p${shortDecimal(percent)}=${histogram.percentile(percent).toFixed(3)}`
    );
    lines.push(
      `latency_percentiles_usec_${safeName(fullName)}:${figures.join(",")}`,
    );
  }
  return lines;
}

/** A number with up to six digits behind the point and no trailing zeros. */
function shortDecimal(value: number): string {
  return value.toFixed(6).replace(/\.?0+$/, "");
}
