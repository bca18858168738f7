/** Metrics of commands and of errors. */

import { commandsInOrder, safeName } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";
import type { Histogram } from "../../monitoring/stats/histogram.ts";
import type { CommandFigures } from "../../monitoring/stats/stats.ts";
import {
  histogramSamples,
  labels,
  type MetricsText,
  type MetricType,
  type Sample,
} from "../../monitoring/metrics_text.ts";

/** Seconds; each is four times the one before. The same ones always, as `rate` needs them. */
const BUCKETS = Array.from({ length: 10 }, (_, step) => 2 ** (10 + 2 * step))
  .map((nanoseconds) => nanoseconds / 1e9);

/** A histogram of durations in Prometheus's way: seconds, and buckets that stay. */
export function durationSamples(
  labels: string,
  histogram: Histogram,
): Sample[] {
  const counts = histogram.countsUpTo(BUCKETS.map((limit) => limit * 1e6));
  return histogramSamples(
    labels,
    BUCKETS.map((limit, index) => [limit, counts[index]]),
    histogram.total,
    histogram.microseconds / 1e6,
  );
}

/** A command that was called or refused. */
interface Used {
  readonly labels: string;
  readonly figures: CommandFigures;
}

/** Adds those of commands that were called or refused. */
export function addCommandMetrics(text: MetricsText, services: Services): void {
  const all = services.commandStats.figures;
  const used: Used[] = [];
  for (const { id, fullName } of commandsInOrder(services)) {
    const figures = all[id];
    if (figures.calls + figures.rejectedCalls + figures.failedCalls === 0) {
      continue;
    }
    used.push({ labels: labels({ cmd: safeName(fullName) }), figures });
  }
  addCounts(text, used);
  const percentiles = services.config.values.latencyTrackingInfoPercentiles;
  if (services.commandStats.isTracking) addDurations(text, used, percentiles);
  text.add(
    "redis_errors_total",
    "counter",
    "Number of error replies, by error code.",
    [...services.stats.errors].map(([err, value]) => ({
      labels: labels({ err: safeName(err) }),
      value,
    })),
  );
}

function addCounts(text: MetricsText, used: readonly Used[]): void {
  const add = (
    name: string,
    help: string,
    value: (figures: CommandFigures) => number,
  ) =>
    text.add(
      `redis_commands_${name}`,
      "counter",
      help,
      used.map(({ labels, figures }) => ({ labels, value: value(figures) })),
    );
  add("total", "Number of calls, by command.", ({ calls }) => calls);
  add(
    "duration_seconds_total",
    "Total execution time, by command.",
    ({ microseconds }) => Math.floor(microseconds) / 1e6,
  );
  add(
    "rejected_calls_total",
    "Number of calls rejected before execution, by command.",
    ({ rejectedCalls }) => rejectedCalls,
  );
  add(
    "failed_calls_total",
    "Number of calls that failed with an error, by command.",
    ({ failedCalls }) => failedCalls,
  );
}

function addDurations(
  text: MetricsText,
  used: readonly Used[],
  percentiles: readonly number[],
): void {
  const add = (
    name: string,
    type: MetricType,
    help: string,
    samples: (labels: string, histogram: Histogram, usec: number) => Sample[],
  ) =>
    text.add(
      name,
      type,
      help,
      used.flatMap(({ labels, figures: { histogram, microseconds } }) =>
        histogram === undefined
          ? []
          : samples(labels, histogram, Math.floor(microseconds))
      ),
    );
  add(
    "redis_commands_latencies_usec",
    "histogram",
    "Command latency as in LATENCY HISTOGRAM; the set of buckets varies.",
    (labels, histogram, usec) =>
      histogramSamples(
        labels,
        histogram.distribution().map((step) => [step.microseconds, step.count]),
        histogram.total,
        usec,
      ),
  );
  add(
    "redis_latency_percentiles_usec",
    "summary",
    "Latency percentiles, by command.",
    (labels, histogram, usec) => [
      ...percentiles.map((percent) => ({
        labels: `${labels},quantile="${percent}"`,
        value: histogram.percentile(percent),
      })),
      { suffix: "_sum", labels, value: usec },
      { suffix: "_count", labels, value: histogram.total },
    ],
  );
  add(
    "aikv_command_duration_seconds",
    "histogram",
    "Execution time, by command.",
    durationSamples,
  );
}
