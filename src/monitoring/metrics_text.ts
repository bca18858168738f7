/** Prometheus's text format. */

import { toText } from "../base/byte_string.ts";

/** Types of metrics. */
export type MetricType = "counter" | "gauge" | "histogram" | "summary";

/** `name="value",…` of names that are fixed and values that are byte strings. */
export function labels(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}="${escape(value)}"`).join(",");
}

function escape(value: string): string {
  return /[\\"\n]/.test(value)
    ? value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n")
    : value;
}

/** A number as Prometheus reads it. */
function numberText(value: number): string {
  if (value === Infinity) return "+Inf";
  return value === -Infinity ? "-Inf" : String(value);
}

/** One value; the name may go on, as those of histograms do. */
export interface Sample {
  /** Behind the metric's name: `_sum`. */
  readonly suffix?: string;
  /** By {@linkcode labels}. */
  readonly labels?: string;
  readonly value: number;
}

/** Metrics one behind the other. Each name may come once. */
export class MetricsText {
  #text = "";

  /** Adds a metric with all its values; nothing without any. */
  add(
    name: string,
    type: MetricType,
    help: string,
    samples: readonly Sample[],
  ): void {
    if (samples.length === 0) return;
    let text = `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`;
    for (const { suffix = "", labels = "", value } of samples) {
      const braces = labels === "" ? "" : `{${labels}}`;
      text += `${name}${suffix}${braces} ${numberText(value)}\n`;
    }
    this.#text += text;
  }

  gauge(name: string, help: string, value: number): void {
    this.add(name, "gauge", help, [{ value }]);
  }

  counter(name: string, help: string, value: number): void {
    this.add(name, "counter", help, [{ value }]);
  }

  toString(): string {
    // Labels may hold any bytes, but the format is UTF-8.
    return toText(this.#text);
  }
}

/** Values of a histogram: `buckets` are counts up to and including a limit. */
export function histogramSamples(
  labels: string,
  buckets: readonly (readonly [limit: number, count: number])[],
  count: number,
  sum: number,
): Sample[] {
  const start = labels === "" ? "" : `${labels},`;
  return [
    ...[...buckets, [Infinity, count] as const].map(([limit, value]) => ({
      suffix: "_bucket",
      labels: `${start}le="${numberText(limit)}"`,
      value,
    })),
    { suffix: "_sum", labels, value: sum },
    { suffix: "_count", labels, value: count },
  ];
}
