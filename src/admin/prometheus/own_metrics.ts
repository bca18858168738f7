/** Metrics that are AiKv's own. */

import { AIKV_VERSION } from "../../base/version.ts";
import type { InfoFields } from "../commands/info.ts";
import type { Services } from "../../framework/services.ts";
import { durationSamples } from "./command_metrics.ts";
import { labels, type MetricsText } from "../../monitoring/metrics_text.ts";

/** The help of the gauges that are named like their fields of INFO. */
const COMPRESSION_GAUGES = {
  aikv_compression_input_bytes:
    "Size of the compressed values before compression.",
  aikv_compression_output_bytes: "Size of the compressed values.",
  aikv_compression_saved_bytes:
    "Memory that compression saves, less that of its dictionaries.",
  aikv_compression_dictionaries: "Number of compression dictionaries.",
};

/** Adds them all. */
export function addOwnMetrics(
  text: MetricsText,
  services: Services,
  fields: InfoFields,
): void {
  const { process, stats, json, scheduler } = services;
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
  addTierMetrics(text, fields);
  for (const { name, help, amount } of scheduler.debts) {
    text.gauge(`aikv_debt_${name}`, help, amount());
  }
  text.counter(
    "aikv_debt_assist_seconds_total",
    "Time for which clients that write have done background work.",
    stats.assistMicroseconds / 1e6,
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
    "aikv_json_memory_limit_bytes",
    "Maximum bytes of the JavaScript heap for the values of one JSON command.",
    capacity.jsonBytesMax,
  );
}

function addTierMetrics(text: MetricsText, fields: InfoFields): void {
  const valueOf = (field: string): number => Number(fields.get(field));
  const add = (name: string, help: string, suffix: string): void => {
    const samples = ["first", "second"].map((tier) => ({
      labels: labels({ tier }),
      value: valueOf(`aikv_${tier}_tier_${suffix}`),
    }));
    text.add(name, "gauge", help, samples);
  };
  add("aikv_tier_used_bytes", "Bytes used in a memory tier.", "bytes");
  add("aikv_tier_limit_bytes", "Size of a memory tier.", "max_bytes");
  add("aikv_tier_keys", "Number of keys in a memory tier.", "keys");
  add(
    "aikv_tier_dirty_bytes",
    "Bytes in free pages that have not been returned to the operating system.",
    "dirty_bytes",
  );
  text.counter(
    "aikv_tier_promotions_total",
    "Keys moved from the second tier to the first.",
    valueOf("aikv_tier_promotions"),
  );
  text.counter(
    "aikv_tier_demotions_total",
    "Keys moved from the first tier to the second.",
    valueOf("aikv_tier_demotions"),
  );
  for (const [field, help] of Object.entries(COMPRESSION_GAUGES)) {
    text.gauge(field, help, valueOf(field));
  }
}
