/** INFO: server, clients, CPU and modules. */

import { fromText } from "../../base/byte_string.ts";
import { AIKV_VERSION, REDIS_VERSION } from "../../base/version.ts";
import type { Services } from "../../framework/services.ts";
import { seconds } from "../../framework/info_text.ts";
import { BUILT_IN_MODULES } from "../../types/derived.ts";
import { Replication } from "../../replication/node/replication.ts";

const SECONDS_PER_DAY = 24 * 3600;
const LRU_CLOCK_MASK = 0xffffff;
/** A client counts as active for so long after it has sent something, as in Redis. */
const ACTIVE_MS = 512;

/**
 * `# Server`. What says how Redis itself was built has the value Redis gives
 * where it does not know (commit, build, gcc).
 */
export function serverLines(services: Services): string[] {
  const { lifecycle, cluster, config, clock, figures, process } = services;
  const { availabilityZone } = config.values;
  const nowMs = clock.nowMs();
  const untilEnd = lifecycle.shutdownInMs;
  const uptime = Math.floor((nowMs - lifecycle.startedMs) / 1000);
  return [
    `redis_version:${REDIS_VERSION}`,
    "redis_git_sha1:00000000",
    "redis_git_dirty:0",
    "redis_build_id:0",
    `redis_mode:${cluster === undefined ? "standalone" : "cluster"}`,
    `os:${fromText(process.operatingSystem())}`,
    "arch_bits:64",
    "monotonic_clock:POSIX clock_gettime",
    `multiplexing_api:${process.multiplexing}`,
    // AiKv shares no memory between threads.
    "atomicvar_api:none",
    "gcc_version:0.0.0",
    `process_id:${lifecycle.processId}`,
    `process_supervised:${lifecycle.supervisor}`,
    `run_id:${lifecycle.runId}`,
    `tcp_port:${lifecycle.tcpPort || config.values.tlsPort}`,
    `server_time_usec:${figures.wallMicroseconds()}`,
    `uptime_in_seconds:${uptime}`,
    `uptime_in_days:${Math.floor(uptime / SECONDS_PER_DAY)}`,
    `hz:${services.state.hz}`,
    `configured_hz:${config.values.hz}`,
    // Clients are looked after by the same background work.
    `clients_hz:${services.state.hz}`,
    `lru_clock:${Math.floor(nowMs / 1000) & LRU_CLOCK_MASK}`,
    `executable:${fromText(lifecycle.executable)}`,
    `config_file:${fromText(lifecycle.configFile)}`,
    `io_threads_active:${services.config.values.ioThreads > 1 ? 1 : 0}`,
    ...untilEnd === undefined ? [] : [`shutdown_in_milliseconds:${untilEnd}`],
    ...listenerLines(services),
    ...availabilityZone === "" ? [] : [`availability_zone:${availabilityZone}`],
    `aikv_version:${AIKV_VERSION}`,
    `aikv_socket_io:${services.hasReactor ? "reactor" : "streams"}`,
  ];
}

/** Since Redis 7.2; the numbers stand for kinds of listeners there, too. */
function listenerLines({ lifecycle, config }: Services): string[] {
  const { tlsPort, unixsocket } = config.values;
  const bound = lifecycle.listenAddresses.map((one) => `,bind=${fromText(one)}`)
    .join("");
  const lines: string[] = [];
  if (lifecycle.tcpPort !== 0) {
    lines.push(`listener0:name=tcp${bound},port=${lifecycle.tcpPort}`);
  }
  if (unixsocket !== null) {
    lines.push(`listener1:name=unix,bind=${fromText(unixsocket)}`);
  }
  if (tlsPort !== 0) lines.push(`listener2:name=tls${bound},port=${tlsPort}`);
  return lines;
}

/** `# Clients` */
export function clientLines(services: Services): string[] {
  const { blocking, clients, clock, figures, pubsub, tracking } = services;
  const replicas = services.get(Replication).replicas.length;
  const nowMs = clock.nowMs();
  let blocked = 0;
  let watching = 0;
  let active = 0;
  for (const client of clients.all()) {
    // A client held up by CLIENT PAUSE counts as well, as in Redis.
    if (client.wait !== undefined) blocked++;
    if (client.watched.length > 0) watching++;
    if (nowMs - client.lastInteractionMs < ACTIVE_MS) active++;
    figures.bufferPeaks.note(
      nowMs,
      client.port.inputBytes(),
      client.port.outputBytes(),
    );
  }
  const peaks = figures.bufferPeaks.recent(nowMs);
  return [
    `connected_clients:${clients.count - replicas}`,
    `cluster_connections:${services.cluster?.linkCount ?? 0}`,
    `maxclients:${clients.maxClients}`,
    `client_recent_max_input_buffer:${peaks.inputBytes}`,
    `client_recent_max_output_buffer:${peaks.outputBytes}`,
    `blocked_clients:${blocked}`,
    `tracking_clients:${tracking.clientCount}`,
    `pubsub_clients:${pubsub.clientCount}`,
    `watching_clients:${watching}`,
    `clients_in_timeout_table:${blocking.timedCount}`,
    `active_clients:${active}`,
    `total_watched_keys:${figures.watchedKeys}`,
    `total_blocking_keys:${blocking.keyCount}`,
    `total_blocking_keys_on_nokey:${blocking.keyCountOnDelete}`,
    ...pauseLines(services),
  ];
}

/** Reasons of pauses, as Valkey calls them. */
const PAUSE_REASONS = {
  client: "client_pause",
  failover: "failover_in_progress",
  shutdown: "shutdown_in_progress",
  shard: "failover_in_progress",
} as const;

/** Which commands have to wait, and why; without an end in sight, the time is 0. */
function pauseLines({ clock, pause }: Services): string[] {
  const now = pause.strictest();
  const leftMs = (now?.untilMs ?? 0) - clock.nowMs();
  return [
    `paused_reason:${now === undefined ? "none" : PAUSE_REASONS[now.purpose]}`,
    `paused_actions:${
      now === undefined ? "none" : now.mode === "write" ? "write" : "all"
    }`,
    `paused_timeout_milliseconds:${
      Number.isFinite(leftMs) ? Math.max(0, leftMs) : 0
    }`,
  ];
}

/** `# CPU` */
export function cpuLines(
  { process, stats, commandStats }: Services,
): string[] {
  const all = process.cpuSeconds();
  const main = process.mainThreadCpuSeconds();
  return [
    `used_cpu_sys:${seconds(all.system)}`,
    `used_cpu_user:${seconds(all.user)}`,
    `used_cpu_sys_children:${seconds(all.childrenSystem)}`,
    `used_cpu_user_children:${seconds(all.childrenUser)}`,
    `used_cpu_sys_main_thread:${seconds(main.system)}`,
    `used_cpu_user_main_thread:${seconds(main.user)}`,
    `used_active_time_main_thread:${
      seconds(stats.loopMicroseconds(commandStats) / 1e6)
    }`,
  ];
}

/** `# Modules`: those that are built in. */
export function moduleLines(): string[] {
  return BUILT_IN_MODULES.map(({ name, version }) =>
    `module:name=${name},ver=${version},api=1,filters=0,usedby=[],using=[],options=[]`
  );
}
