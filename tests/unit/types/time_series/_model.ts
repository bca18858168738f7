/** A time series as a sorted list, and its aggregators by their definitions. */

import type { AggregatorName } from "../../../../src/types/time_series/aggregators.ts";
import type { PolicyName } from "../../../../src/types/time_series/settings.ts";

export type Point = readonly [time: number, value: number];

const sum = (values: readonly number[]): number =>
  values.reduce((a, b) => a + b, 0);

function variance(values: readonly number[], lostDegrees: number): number {
  const mean = sum(values) / values.length;
  if (values.length === 1) return 0;
  return sum(values.map((value) => (value - mean) ** 2)) /
    (values.length - lostDegrees);
}

/** The result for a bucket's values; undefined if it is not reported. */
export function aggregate(
  name: Exclude<AggregatorName, "twa">,
  all: readonly number[],
): number | undefined {
  const values = all.filter((value) => !Number.isNaN(value));
  if (name === "countall") return all.length || undefined;
  if (name === "countnan") return all.length - values.length || undefined;
  if (values.length === 0) return undefined;
  const [min, max] = [Math.min(...values), Math.max(...values)];
  return {
    min,
    max,
    range: max - min,
    sum: sum(values),
    avg: sum(values) / values.length,
    count: values.length,
    first: values[0],
    last: values.at(-1),
    "var.p": variance(values, 0),
    "var.s": variance(values, 1),
    "std.p": Math.sqrt(variance(values, 0)),
    "std.s": Math.sqrt(variance(values, 1)),
  }[name];
}

/** The mean of the line through the points between two times, as far as it reaches. */
export function weightedAverage(
  all: readonly Point[],
  from: number,
  to: number,
): number {
  const points = all.filter(([, value]) => !Number.isNaN(value));
  const [start, end] = [
    Math.max(from, points[0][0]),
    Math.min(to, points.at(-1)![0]),
  ];
  if (start === end) return points.find(([time]) => time === start)![1];
  let area = 0;
  for (let i = 1; i < points.length; i++) {
    const [[t0, v0], [t1, v1]] = [points[i - 1], points[i]];
    const [a, b] = [Math.max(t0, start), Math.min(t1, end)];
    if (a < b) {
      area += (b - a) * (v0 + (v1 - v0) * ((a + b) / 2 - t0) / (t1 - t0));
    }
  }
  return area / (end - start);
}

/** The values of some points by the start of their bucket, in the order of the points. */
export function buckets(
  points: readonly Point[],
  bucketMs: number,
  alignMs: number,
): Map<number, number[]> {
  const groups = Map.groupBy(
    points,
    ([time]) => Math.floor((time - alignMs) / bucketMs) * bucketMs + alignMs,
  );
  return new Map(
    [...groups].map(([start, some]) => [start, some.map(([, value]) => value)]),
  );
}

export class ModelSeries {
  points: Point[] = [];

  /** Adds a sample; false if the policy refuses it. */
  add(time: number, value: number, policy: PolicyName): boolean {
    const next = this.points.findLastIndex(([other]) => other < time) + 1;
    const isDuplicate = this.points[next]?.[0] === time;
    if (isDuplicate) {
      const old = this.points[next][1];
      const isMixed = Number.isNaN(old) !== Number.isNaN(value);
      if (policy === "block") return false;
      if (isMixed && policy !== "first" && policy !== "last") return false;
      const [min, max] = [Math.min(old, value), Math.max(old, value)];
      if (!isMixed) {
        value = { first: old, last: value, min, max, sum: old + value }[policy];
      } else if (Number.isNaN(value)) value = old;
    }
    this.points.splice(next, isDuplicate ? 1 : 0, [time, value]);
    return true;
  }

  between(from: number, to: number): Point[] {
    return this.points.filter(([time]) => time >= from && time <= to);
  }

  /** Deletes a range, and returns the number of its samples. */
  delete(from: number, to: number): number {
    const before = this.points.length;
    this.points = this.points.filter(([time]) => time < from || time > to);
    return before - this.points.length;
  }
}
