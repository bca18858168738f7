/** Reads a time series for the console: its settings, and as many points as a chart can show. */

import type { Caller, Reply } from "../../session.ts";

/** A longer range is shown as this many buckets. */
const POINTS_MAX = 1000;

/** The settings and points of a series. Times are milliseconds of Unix time. */
export interface Series {
  readonly sampleCount: number;
  readonly retentionMs: number;
  readonly labels: readonly (readonly [name: Reply, value: Reply])[];
  /** The duration of a point, or 0 if the points are samples. */
  readonly bucketMs: number;
  /** A time and a value, or a time and a bucket's average, minimum and maximum. */
  readonly points: readonly (readonly number[])[];
}

/** Reads the `spanMs` up to the last sample. */
export async function readSeries(
  session: Caller,
  key: Uint8Array,
  spanMs: number,
): Promise<Series> {
  const info = await session.call("TS.INFO", key) as Map<Reply, Reply>;
  const numberOf = (field: string) => Number(info.get(field));
  const lastMs = numberOf("lastTimestamp");
  const firstMs = Math.max(numberOf("firstTimestamp"), lastMs - spanMs);
  // A number above 2^53 has lost digits, and may have been rounded up.
  const from = Number.isSafeInteger(firstMs) ? String(firstMs) : "-";
  const range = async (...options: string[]) =>
    (await session.call("TS.RANGE", key, from, "+", ...options) as Reply[][])
      .map((point) => point.map(Number));
  let points = await range("COUNT", String(POINTS_MAX + 1));
  let bucketMs = 0;
  if (points.length > POINTS_MAX) {
    bucketMs = Math.max(1, Math.ceil((lastMs - points[0][0]) / POINTS_MAX));
    points = await range("AGGREGATION", "avg,min,max", String(bucketMs));
  }
  return {
    sampleCount: numberOf("totalSamples"),
    retentionMs: numberOf("retentionTime"),
    labels: [...info.get("labels") as Map<Reply, Reply>],
    bucketMs,
    points,
  };
}
