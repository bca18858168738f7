/** The arguments of range queries. Unknown words are skipped, as in Redis. */

import { INT64_MAX } from "../../base/int64.ts";
import type { Call } from "../../framework/call.ts";
import { wrongArityOf } from "../../framework/errors.ts";
import {
  TS_AGGREGATORS_MAX,
  TS_FILTER_TIMESTAMPS_MAX,
} from "../../core/mod.ts";
import { type AggregatorName, aggregatorNamed } from "./aggregators.ts";
import { doubleAt, findWord, integerAt, timeAt } from "./arguments.ts";
import { unparsable } from "./errors.ts";

/** The first and the last timestamp of a range. */
export interface Bounds {
  readonly from: bigint;
  readonly to: bigint;
}

/** The arguments after the word `AGGREGATION`. */
export interface Bucketing {
  readonly aggregators: readonly AggregatorName[];
  readonly bucketMs: bigint;
}

export type BucketTimestamp = "start" | "mid" | "end";

export interface Aggregation extends Bucketing {
  readonly alignMs: bigint;
  readonly bucketTimestamp: BucketTimestamp;
  readonly reportsEmpty: boolean;
}

export interface RangeOptions extends Bounds {
  readonly isLatest: boolean;
  /** Infinity without `COUNT`. */
  readonly count: number;
  /** `FILTER_BY_TS`, ascending. */
  readonly timestamps: readonly bigint[] | undefined;
  /** `FILTER_BY_VALUE` */
  readonly values: readonly [min: number, max: number] | undefined;
  readonly aggregation: Aggregation | undefined;
}

/** Finds an option: its index, or -1. */
type Find = (word: string, after?: number) => number;

const BUCKET_TIMESTAMPS: ReadonlyMap<string, BucketTimestamp> = new Map([
  ["-", "start"],
  ["start", "start"],
  ["~", "mid"],
  ["mid", "mid"],
  ["+", "end"],
  ["end", "end"],
]);

/** The range at two arguments, or the error in it. */
export function parseBounds(call: Call, first: number): Bounds | string {
  const from = call.argIs(first, "-") ? 0n : timeAt(call, first);
  if (from === undefined) return "ERR TSDB: wrong fromTimestamp";
  const to = call.argIs(first + 1, "+") ? INT64_MAX : timeAt(call, first + 1);
  return to === undefined ? "ERR TSDB: wrong toTimestamp" : { from, to };
}

/** The two arguments after the `AGGREGATION` at an index, or the error in them. */
export function parseBucketing(call: Call, index: number): Bucketing | string {
  const bucketMs = integerAt(call, index + 2);
  if (bucketMs === undefined) return unparsable("AGGREGATION");
  const words = call.argWord(index + 1).split(",", TS_AGGREGATORS_MAX + 1);
  const aggregators: AggregatorName[] = [];
  for (const word of words) {
    if (aggregators.length === TS_AGGREGATORS_MAX) {
      return "ERR TSDB: Too many aggregation types";
    }
    if (word === "" && words.length > 1) {
      return "ERR TSDB: Empty aggregation type in list";
    }
    const name = aggregatorNamed(word);
    if (name === undefined) return "ERR TSDB: Unknown aggregation type";
    aggregators.push(name);
  }
  if (bucketMs <= 0n) {
    return "ERR TSDB: bucketDuration must be greater than zero";
  }
  return { aggregators, bucketMs };
}

function parseCount(call: Call, find: Find): number | string {
  let index = find("count");
  // The word is also an aggregator, and a reducer of TS.MRANGE.
  while (
    index > 0 &&
    (call.argIs(index - 1, "aggregation") || call.argIs(index - 1, "reduce"))
  ) index = find("count", index);
  if (index < 0) return Infinity;
  if (index + 1 === call.argc) return "ERR TSDB: COUNT argument is missing";
  const count = integerAt(call, index + 1);
  if (count === undefined) return unparsable("COUNT");
  return count < 1n ? "ERR TSDB: Invalid COUNT value" : Number(count);
}

/** `first` is the index of the range. */
function parseAlignment(
  call: Call,
  index: number,
  first: number,
  { from, to }: Bounds,
): bigint | string {
  if (index < 0) return 0n;
  if (index + 1 === call.argc) return wrongArityOf(call.entry);
  const side = BUCKET_TIMESTAMPS.get(call.argWord(index + 1));
  if (side === "start") {
    return call.argIs(first, "-")
      ? "ERR TSDB: start alignment can only be used with explicit start timestamp"
      : from;
  }
  if (side === "end") {
    return call.argIs(first + 1, "+")
      ? "ERR TSDB: end alignment can only be used with explicit end timestamp"
      : to;
  }
  return timeAt(call, index + 1) ?? "ERR TSDB: unknown ALIGN parameter";
}

function parseAggregation(
  call: Call,
  find: Find,
  alignMs: bigint | string,
): Aggregation | string | undefined {
  const index = find("aggregation");
  if (index < 0) {
    if (find("align") < 0) return undefined;
    return typeof alignMs === "string"
      ? alignMs
      : "ERR TSDB: ALIGN parameter can only be used with AGGREGATION";
  }
  const bucketing = parseBucketing(call, index);
  if (typeof bucketing === "string") return bucketing;
  const empty = find("empty");
  if (empty >= 0 && empty !== index + 3 && empty !== index + 5) {
    return "ERR TSDB: EMPTY flag should be the 3rd or 5th flag after AGGREGATION flag";
  }
  const stamp = find("buckettimestamp");
  if (stamp >= 0 && stamp !== index + 3 && stamp !== index + 4) {
    return "ERR TSDB: BUCKETTIMESTAMP flag should be the 3rd or 4th flag after AGGREGATION flag";
  }
  if (stamp + 1 === call.argc) return wrongArityOf(call.entry);
  const bucketTimestamp = stamp < 0
    ? "start"
    : BUCKET_TIMESTAMPS.get(call.argWord(stamp + 1));
  if (bucketTimestamp === undefined) {
    return "ERR TSDB: unknown BUCKETTIMESTAMP parameter";
  }
  if (typeof alignMs === "string") return alignMs;
  return { ...bucketing, alignMs, bucketTimestamp, reportsEmpty: empty >= 0 };
}

function parseValues(
  call: Call,
  index: number,
): RangeOptions["values"] | string {
  if (index < 0) return undefined;
  if (index + 2 >= call.argc) {
    return "ERR TSDB: FILTER_BY_VALUE one or more arguments are missing";
  }
  const min = doubleAt(call, index + 1);
  if (min === undefined) return unparsable("MIN");
  const max = doubleAt(call, index + 2);
  return max === undefined ? unparsable("MAX") : [min, max];
}

function parseTimestamps(
  call: Call,
  index: number,
): bigint[] | string | undefined {
  if (index < 0) return undefined;
  const timestamps: bigint[] = [];
  for (let time; (time = timeAt(call, ++index)) !== undefined;) {
    if (timestamps.push(time) > TS_FILTER_TIMESTAMPS_MAX) {
      return `ERR TSDB: FILTER_BY_TS takes at most ${TS_FILTER_TIMESTAMPS_MAX} timestamps`;
    }
  }
  return timestamps.length === 0
    ? "ERR TSDB: FILTER_BY_TS one or more arguments are missing"
    : timestamps.sort((a, b) => Number(a - b));
}

/** The range at `first` and the options after it, up to `end`; or the error in them. */
export function parseRangeOptions(
  call: Call,
  first: number,
  end: number = call.argc,
): RangeOptions | string {
  const bounds = parseBounds(call, first);
  if (typeof bounds === "string") return bounds;
  const find: Find = (word, after = first + 1) =>
    findWord(call, word, after + 1, end);
  const count = parseCount(call, find);
  if (typeof count === "string") return count;
  const alignMs = parseAlignment(call, find("align"), first, bounds);
  const aggregation = parseAggregation(call, find, alignMs);
  if (typeof aggregation === "string") return aggregation;
  const values = parseValues(call, find("filter_by_value"));
  if (typeof values === "string") return values;
  const timestamps = parseTimestamps(call, find("filter_by_ts"));
  if (typeof timestamps === "string") return timestamps;
  const { from, to } = bounds;
  const isLatest = find("latest") >= 0;
  return { from, to, isLatest, count, timestamps, values, aggregation };
}
