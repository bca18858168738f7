/** Reading the samples of a series, and replying with them. */

import { STEP_ITEMS, type Work } from "../../base/work.ts";
import { writeLongReply } from "../../framework/long_reply.ts";
import type { Call } from "../../framework/call.ts";
import { type Exports, TS_EMPTY_VALUES_MAX } from "../../core/mod.ts";
import { aggregatorNumber } from "./aggregators.ts";
import { sourceOf } from "./links.ts";
import type { Aggregation, RangeOptions } from "./range_options.ts";

export interface Sample {
  readonly timestamp: bigint;
  readonly value: number;
}

/** The result of a range query. */
export interface Samples {
  readonly timestamps: BigInt64Array;
  /** `width` numbers for each timestamp. */
  readonly values: Float64Array;
  /** The number of aggregators, or 1. */
  readonly width: number;
}

const TOO_MANY_EMPTY_BUCKETS =
  `ERR TSDB: EMPTY would report more than ${TS_EMPTY_VALUES_MAX} values; use COUNT, a shorter range or longer buckets`;

/** The open bucket of a compaction, if it comes after the samples. */
function latestBucket(call: Call, entry: number): Sample | undefined {
  const { x } = call;
  const source = sourceOf(call, entry);
  if (source === undefined) return undefined;
  const timestamp = x.tsOpenBucketTime(source.rule);
  if (timestamp <= x.tsLastTime(entry)) return undefined;
  return { timestamp, value: x.tsOpenBucketValue(source.rule) };
}

/** The last sample; with `isLatest`, the open bucket of a compaction instead. */
export function lastSample(
  call: Call,
  entry: number,
  isLatest: boolean,
): Sample | undefined {
  const latest = isLatest ? latestBucket(call, entry) : undefined;
  if (latest !== undefined) return latest;
  const timestamp = call.x.tsLastTime(entry);
  if (timestamp < 0n) return undefined;
  return { timestamp, value: call.x.tsLastValue(entry) };
}

/** Replies with a timestamp and a value, or with an empty array. */
export function replySample(
  { reply, x }: Call,
  sample: Sample | undefined,
): void {
  reply.array(sample === undefined ? 0 : 2);
  if (sample === undefined) return;
  reply.bigInteger(sample.timestamp);
  x.tsReplyValue(sample.value);
}

function describeAggregation(x: Exports, aggregation: Aggregation): void {
  const { bucketMs, alignMs, bucketTimestamp, reportsEmpty } = aggregation;
  const offsetMs =
    { start: 0n, mid: bucketMs / 2n, end: bucketMs }[bucketTimestamp];
  x.tsQueryBuckets(bucketMs, alignMs, offsetMs, reportsEmpty ? 1 : 0);
  for (const name of aggregation.aggregators) {
    x.tsQueryAggregator(aggregatorNumber(name));
  }
}

/** Runs a query in the core and passes its rows to `read`; an error if it is refused. */
function withRows<Result>(
  call: Call,
  entry: number,
  options: RangeOptions,
  isReverse: boolean,
  read: () => Result,
): Result | string {
  const { x } = call;
  const { from, to, count, timestamps, values, aggregation } = options;
  const latest = options.isLatest ? latestBucket(call, entry) : undefined;
  x.tsQueryBegin(from, to, isReverse ? 1 : 0, count);
  try {
    if (latest !== undefined) x.tsQueryLatest(latest.timestamp, latest.value);
    if (values !== undefined) x.tsQueryFilterValues(...values);
    for (const time of timestamps ?? []) x.tsQueryFilterTimestamp(time);
    if (aggregation !== undefined) describeAggregation(x, aggregation);
    return x.tsQueryRun(entry) === 0 ? TOO_MANY_EMPTY_BUCKETS : read();
  } finally {
    x.tsQueryEnd();
  }
}

/** A copy of the result of a range query, or the error that refuses it. */
export function readRange(
  call: Call,
  entry: number,
  options: RangeOptions,
  isReverse: boolean,
): Samples | string {
  const { core, x } = call;
  const width = options.aggregation?.aggregators.length ?? 1;
  return withRows(call, entry, options, isReverse, () => {
    const count = x.tsQueryRowCount();
    const timestamps = new BigInt64Array(count);
    const values = new Float64Array(count * width);
    const rows = new DataView(core.u8.buffer, x.tsQueryRows() >>> 0);
    for (let row = 0, at = 0; row < count; row++) {
      timestamps[row] = rows.getBigInt64(at, true);
      at += 8;
      for (let i = row * width; i < (row + 1) * width; i++, at += 8) {
        values[i] = rows.getFloat64(at, true);
      }
    }
    return { timestamps, values, width };
  });
}

/** Replies with the array of a range query's samples, or with the error that refuses it. */
export function replyRange(
  call: Call,
  entry: number,
  options: RangeOptions,
  isReverse: boolean,
): void {
  const write = (): void => writeLongReply(call, call.x.tsQueryReply);
  const refusal = withRows(call, entry, options, isReverse, write);
  if (typeof refusal === "string") call.reply.error(refusal);
}

/** Replies with an array of samples. */
export function* replySamples(
  { reply, x }: Call,
  samples: Samples,
): Work<void> {
  const { timestamps, values, width } = samples;
  reply.array(timestamps.length);
  for (let row = 0; row < timestamps.length; row++) {
    reply.array(1 + width);
    reply.bigInteger(timestamps[row]);
    for (let i = 0; i < width; i++) x.tsReplyValue(values[row * width + i]);
    if (row % STEP_ITEMS === STEP_ITEMS - 1) yield;
  }
}
