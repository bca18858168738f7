/** The metrics of redis_exporter: names, labels, types and meaning are its. */

import { type InfoFields, pairsOf } from "../commands/info.ts";
import type { Services } from "../../framework/services.ts";
import { addCommandMetrics } from "./command_metrics.ts";
import { COUNTERS, GAUGES } from "./info_fields.ts";
import { addStreamMetrics } from "./stream_metrics.ts";
import {
  labels,
  type MetricsText,
  type Sample,
} from "../../monitoring/metrics_text.ts";

/** Options that are metrics of their own. */
const OPTIONS = ["io-threads", "maxclients", "maxmemory", "repl-backlog-size"];

/** Adds them all. */
export function addRedisMetrics(
  text: MetricsText,
  services: Services,
  fields: InfoFields,
): void {
  text.gauge("redis_up", "1 if the server is up.", 1);
  addFields(text, fields);
  addInstance(text, fields, services);
  addDatabases(text, fields, services.keyspace.databases);
  addReplication(text, fields);
  addOptions(text, services);
  addCommandMetrics(text, services);
  addSlowCommands(text, services);
  addSpikes(text, services);
  addStreamMetrics(text, services);
}

/** Fields that hold text, even when it is empty or looks like a number. */
const TEXT_FIELDS: ReadonlySet<string> = new Set([
  "cluster_compare_differing_slots",
  "cluster_compare_outvoted_slots",
  "cluster_compare_skipped_slots",
  "cluster_format_error",
  "cluster_node_name",
  "cluster_peers",
]);

/** `ok` and `err` are 1 and 0; undefined for other words. */
function numberOf(value: string): number | undefined {
  if (value === "ok") return 1;
  if (value === "err" || value === "fail") return 0;
  const number = Number(value);
  return Number.isNaN(number) ? undefined : number;
}

function addFields(text: MetricsText, fields: InfoFields): void {
  for (const [field, value] of fields) {
    const number = numberOf(value);
    if (number === undefined) continue;
    const help = `The ${field} field of INFO.`;
    if (Object.hasOwn(GAUGES, field)) {
      text.gauge(`redis_${GAUGES[field]}`, help, number);
    } else if (Object.hasOwn(COUNTERS, field)) {
      text.counter(`redis_${COUNTERS[field]}`, help, number);
    } else if (field.startsWith("cluster_") && !TEXT_FIELDS.has(field)) {
      text.gauge(`redis_${field}`, help, number);
    }
  }
  text.gauge(
    "redis_latest_fork_seconds",
    "Duration of the last fork; AiKv does not fork.",
    0,
  );
}

function addInstance(
  text: MetricsText,
  fields: InfoFields,
  { lifecycle }: Services,
): void {
  const values = [
    ...["role", "redis_version", "redis_build_id", "redis_mode", "os"],
    ...["maxmemory_policy", "tcp_port", "run_id", "process_id"],
    "master_replid",
  ].map((name) => [name, fields.get(name) ?? ""]);
  text.add("redis_instance_info", "gauge", "Information about the server.", [
    { labels: labels(Object.fromEntries(values)), value: 1 },
  ]);
  text.gauge(
    "redis_start_time_seconds",
    "Unix time at which the server was started.",
    Math.floor(lifecycle.startedMs / 1000),
  );
}

/** INFO leaves out databases without keys; the exporter does not. */
function addDatabases(
  text: MetricsText,
  fields: InfoFields,
  count: number,
): void {
  const databases = Array.from({ length: count }, (_, index) => {
    const db = `db${index}`;
    return { labels: labels({ db }), line: fields.get(db) };
  });
  const add = (name: string, help: string, field: string) =>
    text.add(
      `redis_db_${name}`,
      "gauge",
      help,
      databases.map(({ labels, line }) => ({
        labels,
        value: line === undefined ? 0 : Number(pairsOf(line)[field]),
      })),
    );
  add("keys", "Number of keys, by database.", "keys");
  add("keys_expiring", "Number of keys with a TTL, by database.", "expires");
  text.add(
    "redis_db_avg_ttl_seconds",
    "gauge",
    "Average TTL of keys that have one, by database.",
    databases.flatMap(({ labels, line }) =>
      line === undefined
        ? []
        : [{ labels, value: Number(pairsOf(line).avg_ttl) / 1000 }]
    ),
  );
}

function addReplication(text: MetricsText, fields: InfoFields): void {
  addMaster(text, fields);
  const replicas = [...fields].filter(([field]) => /^slave\d+$/.test(field))
    .map(([, value]) => pairsOf(value));
  const add = (name: string, help: string, field: string) =>
    text.add(
      `redis_connected_slave_${name}`,
      "gauge",
      help,
      replicas.map(({ ip, port, state, ...figures }) => ({
        labels: labels({ slave_ip: ip, slave_port: port, slave_state: state }),
        value: Number(figures[field]),
      })),
    );
  add("offset_bytes", "Replication offset of a replica.", "offset");
  add(
    "lag_seconds",
    "Seconds since the last acknowledgement from a replica.",
    "lag",
  );
}

/** Metrics of replicas only. */
function addMaster(text: MetricsText, fields: InfoFields): void {
  const host = fields.get("master_host");
  if (host === undefined) return;
  const master = {
    master_host: host,
    master_port: fields.get("master_port") ?? "",
  };
  const read_only = fields.get("slave_read_only") ?? "";
  text.add("redis_slave_info", "gauge", "Information about the replica.", [
    { labels: labels({ ...master, read_only }), value: 1 },
  ]);
  const add = (name: string, help: string, value: number): void =>
    text.add(name, "gauge", help, [{ labels: labels(master), value }]);
  const isUp = Number(fields.get("master_link_status") === "up");
  add("redis_master_link_up", "1 if the link to the master is up.", isUp);
  for (
    const name of [
      "master_last_io_seconds_ago",
      "master_sync_in_progress",
      "slave_repl_offset",
    ]
  ) {
    const value = Number(fields.get(name));
    add(`redis_${name}`, `The ${name} field of INFO.`, value);
  }
}

function addOptions(text: MetricsText, { config }: Services): void {
  for (const [name, value] of config.get(OPTIONS)) {
    text.gauge(
      `redis_config_${name.replaceAll("-", "_")}`,
      `The option ${name}.`,
      Number(value),
    );
  }
  const [[, limits]] = config.get(["client-output-buffer-limit"]);
  const words = limits.split(" ");
  const bytes: Sample[] = [];
  const seconds: Sample[] = [];
  for (let i = 0; i + 3 < words.length; i += 4) {
    const [name, hard, soft, duration] = words.slice(i, i + 4);
    const of = (limit: string) => labels({ class: name, limit });
    bytes.push({ labels: of("hard"), value: Number(hard) });
    bytes.push({ labels: of("soft"), value: Number(soft) });
    seconds.push({ labels: of("soft"), value: Number(duration) });
  }
  const name = "redis_config_client_output_buffer_limit";
  text.add(`${name}_bytes`, "gauge", "Client output buffer limits.", bytes);
  text.add(
    `${name}_overcome_seconds`,
    "gauge",
    "Time for which a client may exceed the soft output buffer limit.",
    seconds,
  );
}

function addSlowCommands(text: MetricsText, { commandLogs }: Services): void {
  const { slow } = commandLogs;
  const [last] = slow.latest(1);
  text.gauge(
    "redis_slowlog_length",
    "Number of entries in the slow log.",
    slow.length,
  );
  text.gauge(
    "redis_slowlog_last_id",
    "ID of the latest slow log entry.",
    last?.id ?? 0,
  );
  text.gauge(
    "redis_last_slow_execution_duration_seconds",
    "Duration of the latest command in the slow log.",
    (last?.amount ?? 0) / 1e6,
  );
}

function addSpikes(text: MetricsText, { latency }: Services): void {
  const spikes = [...latency.events].map(([event_name, { samples }]) => ({
    labels: labels({ event_name }),
    last: samples.at(-1)!,
  }));
  text.add(
    "redis_latency_spike_last",
    "gauge",
    "Unix time of the latest latency spike, by event, as in LATENCY LATEST.",
    spikes.map(({ labels, last }) => ({ labels, value: last.time })),
  );
  text.add(
    "redis_latency_spike_duration_seconds",
    "gauge",
    "Duration of the latest latency spike, by event.",
    spikes.map(({ labels, last }) => ({
      labels,
      value: last.milliseconds / 1000,
    })),
  );
}
