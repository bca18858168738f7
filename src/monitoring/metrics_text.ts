/** Prometheus's text format. */

import { type ByteString, decodeText, toText } from "../base/byte_string.ts";
import { percentEncoded } from "../base/percent_encoding.ts";

/** Types of metrics. */
export type MetricType = "counter" | "gauge" | "histogram" | "summary";

/** `name="value",…` of names that are fixed and values that are byte strings. */
export function labels(
  values: Readonly<Record<string, ByteString>>,
): ByteString {
  return Object.entries(values)
    .map(([name, value]) => `${name}="${escape(asUtf8(value))}"`).join(",");
}

/**
 * The format is UTF-8, so other values are percent-encoded. So are those that look
 * encoded, because two series must not get the same labels.
 */
function asUtf8(value: ByteString): ByteString {
  const isPlain = decodeText(value) !== undefined &&
    !/%(25|[89A-F][\dA-F])/.test(value);
  return isPlain ? value : percentEncoded(value, /[%\x80-\xff]/g);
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
