/** INFO: server, clients, CPU and modules. */

import { fromText } from "../../base/byte_string.ts";
import { AIKV_VERSION, REDIS_VERSION } from "../../base/version.ts";
import type { Services } from "../../framework/services.ts";
import { type InfoOutput, seconds } from "../../framework/info_text.ts";
import { BUILT_IN_MODULES } from "../../types/derived.ts";
import { Replication } from "../../replication/node/replication.ts";

const SECONDS_PER_DAY = 24 * 3600;
const LRU_CLOCK_MASK = 0xffffff;

/**
 * `# Server`. What says how Redis itself was built has the value Redis gives
 * where it does not know (commit, build, gcc).
 */
export function writeServer(out: InfoOutput, services: Services): void {
  const { lifecycle, cluster, config, clock, figures, process } = services;
  const { availabilityZone } = config.values;
  const nowMs = clock.nowMs();
  const untilEnd = lifecycle.shutdownInMs;
  const uptime = Math.floor((nowMs - lifecycle.startedMs) / 1000);
  out.field("redis_version", REDIS_VERSION);
  out.field("redis_git_sha1", "00000000");
  out.field("redis_git_dirty", 0);
  out.field("redis_build_id", 0);
  out.field("redis_mode", cluster === undefined ? "standalone" : "cluster");
  out.field("os", fromText(process.operatingSystem()));
  out.field("arch_bits", 64);
  out.field("monotonic_clock", "POSIX clock_gettime");
  out.field("multiplexing_api", process.multiplexing);
  // AiKv shares no memory between threads.
  out.field("atomicvar_api", "none");
  out.field("gcc_version", "0.0.0");
  out.field("process_id", lifecycle.processId);
  out.field("process_supervised", lifecycle.supervisor);
  out.field("run_id", lifecycle.runId);
  out.field("tcp_port", lifecycle.tcpPort || config.values.tlsPort);
  out.field("server_time_usec", figures.wallMicroseconds());
  out.field("uptime_in_seconds", uptime);
  out.field("uptime_in_days", Math.floor(uptime / SECONDS_PER_DAY));
  out.field("hz", services.state.hz);
  out.field("configured_hz", config.values.hz);
  // Clients are looked after by the same background work.
  out.field("clients_hz", services.state.hz);
  out.field("lru_clock", Math.floor(nowMs / 1000) & LRU_CLOCK_MASK);
  out.field("executable", fromText(lifecycle.executable));
  out.field("config_file", fromText(lifecycle.configFile));
  out.field("io_threads_active", services.config.values.ioThreads > 1 ? 1 : 0);
  if (untilEnd !== undefined) out.field("shutdown_in_milliseconds", untilEnd);
  writeListeners(out, services);
  if (availabilityZone !== "") out.field("availability_zone", availabilityZone);
  out.field("aikv_version", AIKV_VERSION);
  out.field("aikv_socket_io", services.hasReactor ? "reactor" : "streams");
}

/** Since Redis 7.2; the numbers stand for kinds of listeners there, too. */
function writeListeners(
  out: InfoOutput,
  { lifecycle, config }: Services,
): void {
  const { tlsPort, unixsocket } = config.values;
  const bound = lifecycle.listenAddresses.map((one) => `,bind=${fromText(one)}`)
    .join("");
  if (lifecycle.tcpPort !== 0) {
    out.field("listener0", `name=tcp${bound},port=${lifecycle.tcpPort}`);
  }
  if (unixsocket !== null) {
    out.field("listener1", `name=unix,bind=${fromText(unixsocket)}`);
  }
  if (tlsPort !== 0) out.field("listener2", `name=tls${bound},port=${tlsPort}`);
}

/** `# Clients` */
export function writeClients(out: InfoOutput, services: Services): void {
  const { blocking, clients, clock, figures, pubsub, tracking } = services;
  const replicas = services.get(Replication).replicas.length;
  const nowMs = clock.nowMs();
  // A client held up by CLIENT PAUSE counts as blocked, as in Redis.
  const { parked, watching, active } = clients.census.count(
    nowMs,
    figures.bufferPeaks,
  );
  const peaks = figures.bufferPeaks.recent(nowMs);
  out.field("connected_clients", clients.count - replicas);
  out.field("cluster_connections", services.cluster?.linkCount ?? 0);
  out.field("maxclients", clients.maxClients);
  out.field("client_recent_max_input_buffer", peaks.inputBytes);
  out.field("client_recent_max_output_buffer", peaks.outputBytes);
  out.field("blocked_clients", parked);
  out.field("tracking_clients", tracking.clientCount);
  out.field("pubsub_clients", pubsub.clientCount);
  out.field("watching_clients", watching);
  out.field("clients_in_timeout_table", blocking.timedCount);
  out.field("active_clients", active);
  out.field("total_watched_keys", figures.watchedKeys);
  out.field("total_blocking_keys", blocking.keyCount);
  out.field("total_blocking_keys_on_nokey", blocking.keyCountOnDelete);
  writePause(out, services);
}

/** Reasons of pauses, as Valkey calls them. */
const PAUSE_REASONS = {
  client: "client_pause",
  failover: "failover_in_progress",
  shutdown: "shutdown_in_progress",
  shard: "failover_in_progress",
  handover: "shutdown_in_progress",
} as const;

/** Which commands have to wait, and why; without an end in sight, the time is 0. */
function writePause(out: InfoOutput, { clock, pause }: Services): void {
  const now = pause.strictest();
  const leftMs = (now?.untilMs ?? 0) - clock.nowMs();
  out.field("paused_reason", now ? PAUSE_REASONS[now.purpose] : "none");
  const actions = now?.mode === "write" ? "write" : "all";
  out.field("paused_actions", now ? actions : "none");
  out.field(
    "paused_timeout_milliseconds",
    Number.isFinite(leftMs) ? Math.max(0, leftMs) : 0,
  );
}

/** `# CPU` */
export function writeCpu(
  out: InfoOutput,
  { process, stats, commandStats }: Services,
): void {
  const all = process.cpuSeconds();
  const main = process.mainThreadCpuSeconds();
  out.field("used_cpu_sys", seconds(all.system));
  out.field("used_cpu_user", seconds(all.user));
  out.field("used_cpu_sys_children", seconds(all.childrenSystem));
  out.field("used_cpu_user_children", seconds(all.childrenUser));
  out.field("used_cpu_sys_main_thread", seconds(main.system));
  out.field("used_cpu_user_main_thread", seconds(main.user));
  out.field(
    "used_active_time_main_thread",
    seconds(stats.loopMicroseconds(commandStats) / 1e6),
  );
}

/** `# Modules`: those that are built in. */
export function writeModules(out: InfoOutput): void {
  for (const { name, version } of BUILT_IN_MODULES) {
    out.field(
      "module",
      `name=${name},ver=${version},api=1,filters=0,usedby=[],using=[],options=[]`,
    );
  }
}
