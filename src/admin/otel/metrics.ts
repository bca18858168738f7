/**
 * Figures under the names, units and types of the OpenTelemetry Collector's
 * `redisreceiver`, which dashboards read. Like there, they are taken from INFO.
 */

import type {
  Attributes,
  BatchObservableResult,
  Meter,
  Observable,
} from "@opentelemetry/api";
import { infoFields, METRIC_SECTIONS, pairsOf } from "../commands/info.ts";
import type { Services } from "../../framework/services.ts";

/** A `counter` only grows; a `sum` goes up and down, and can be added up over servers. */
type Kind = "counter" | "sum" | "gauge";

/** Fields of INFO that are one figure each. */
const FIGURES = `
uptime_in_seconds                redis.uptime                                 counter s
connected_clients                redis.clients.connected                      sum     {client}
blocked_clients                  redis.clients.blocked                        sum     {client}
client_recent_max_input_buffer   redis.clients.max_input_buffer               gauge   By
client_recent_max_output_buffer  redis.clients.max_output_buffer              gauge   By
used_memory                      redis.memory.used                            gauge   By
used_memory_peak                 redis.memory.peak                            gauge   By
used_memory_rss                  redis.memory.rss                             gauge   By
used_memory_lua                  redis.memory.lua                             gauge   By
mem_fragmentation_ratio          redis.memory.fragmentation_ratio             gauge   1
maxmemory                        redis.maxmemory                              gauge   By
rdb_changes_since_last_save      redis.rdb.changes_since_last_save            sum     {change}
instantaneous_ops_per_sec        redis.commands                               gauge   {ops}/s
total_commands_processed         redis.commands.processed                     counter {command}
total_connections_received       redis.connections.received                   counter {connection}
rejected_connections             redis.connections.rejected                   counter {connection}
expired_keys                     redis.keys.expired                           counter {event}
evicted_keys                     redis.keys.evicted                           counter {key}
keyspace_hits                    redis.keyspace.hits                          counter {hit}
keyspace_misses                  redis.keyspace.misses                        counter {miss}
total_net_input_bytes            redis.net.input                              counter By
total_net_output_bytes           redis.net.output                             counter By
connected_slaves                 redis.slaves.connected                       sum     {replica}
master_repl_offset               redis.replication.offset                     gauge   By
repl_backlog_first_byte_offset   redis.replication.backlog_first_byte_offset  gauge   By
`.trim().split("\n").map((line) => line.split(/\s+/));

const PERCENTILES = ["p50", "p99", "p99.9"];

const SECTIONS = [...METRIC_SECTIONS, "commandstats", "latencystats"];

/** Has the figures asked for whenever the runtime sends metrics. */
export function observeMetrics(meter: Meter, services: Services): void {
  const observables: Observable[] = [];
  const make = (name: string, kind: Kind, unit: string): Observable => {
    const observable = kind === "counter"
      ? meter.createObservableCounter(name, { unit })
      : kind === "sum"
      ? meter.createObservableUpDownCounter(name, { unit })
      : meter.createObservableGauge(name, { unit });
    observables.push(observable);
    return observable;
  };
  const figures = FIGURES.map(([field, name, kind, unit]) => ({
    field,
    observable: make(name, kind as Kind, unit),
  }));
  const cpuTime = make("redis.cpu.time", "counter", "s");
  const calls = make("redis.cmd.calls", "counter", "{call}");
  const microseconds = make("redis.cmd.usec", "counter", "us");
  const latency = make("redis.cmd.latency", "gauge", "s");
  const databases = {
    keys: make("redis.db.keys", "gauge", "{key}"),
    expires: make("redis.db.expires", "gauge", "{key}"),
    avg_ttl: make("redis.db.avg_ttl", "gauge", "ms"),
  };

  const observe = (result: BatchObservableResult) => {
    const fields = infoFields(services, SECTIONS);
    const tell = (
      observable: Observable,
      value: string | undefined,
      attributes?: Attributes,
      scale = 1,
    ) => {
      // A field that is absent, or no number, says nothing.
      const number = value === undefined ? NaN : Number(value) * scale;
      if (Number.isFinite(number)) {
        result.observe(observable, number, attributes);
      }
    };
    for (const { field, observable } of figures) {
      tell(observable, fields.get(field));
    }
    for (const [field, text] of fields) {
      const [, kind, name] =
        /^(used_cpu_|cmdstat_|latency_percentiles_usec_|db(?=\d+$))(.+)$/
          .exec(field) ?? [];
      if (kind === undefined) continue;
      const parts = pairsOf(text);
      if (kind === "used_cpu_") tell(cpuTime, text, { state: name });
      else if (kind === "cmdstat_") {
        tell(calls, parts.calls, { cmd: name });
        tell(microseconds, parts.usec, { cmd: name });
      } else if (kind === "db") {
        for (const [part, observable] of Object.entries(databases)) {
          tell(observable, parts[part], { db: name });
        }
      } else {
        for (const percentile of PERCENTILES) {
          const attributes = { cmd: name, percentile };
          tell(latency, parts[percentile], attributes, 1e-6);
        }
      }
    }
  };
  meter.addBatchObservableCallback(observe, observables);
}
