/**
 * Compaction. A rule accumulates the bucket of its series' last sample, and writes the result
 * to the destination when a later bucket opens. After a change to an earlier sample, the
 * bucket is computed again. A `destination` is null if the rule's link is broken.
 */
import { need } from "../../paged/host";
import { ACCUMULATOR_BYTES, accumulate, Accumulator, accumulatorOpen, accumulatorReset, aggregate, bucketStart, hasInput, integrate, NO_TIME, timeAfter, weightedAverage } from "./accumulator";
import { Chunk, SAMPLE_BYTES } from "./chunk";
import { TS_TWA } from "./constants";
import { deleteSamples, putSample } from "./edit";
import { accumulatorOf, remember, Rule, RULE_BYTES, Series } from "./layout";
import { anySample, findNeighbor, neighborValue } from "./neighbor";
import { scan } from "./scan";

const oneSample: u32 = <u32>memory.data(SAMPLE_BYTES, 16);
/** The state of a bucket that is computed again, and the aggregator for which it is. */
const recomputed: Accumulator = changetype<Accumulator>(memory.data(ACCUMULATOR_BYTES, 8));
let recomputedAggregator: u32 = 0;

export function bucketOf(rule: Rule, timestamp: i64): i64 {
  return bucketStart(timestamp, rule.bucketMs, rule.alignMs);
}

/** The timestamp that a bucket has in the destination. */
// @ts-ignore: decorator
@inline
export function bucketTime(start: i64): i64 {
  return max<i64>(start, 0);
}

/** Whether a timestamp is in the open bucket. */
// @ts-ignore: decorator
@inline
export function isInOpenBucket(rule: Rule, timestamp: i64): bool {
  return rule.isOpen && <u64>(timestamp - accumulatorOf(rule).start) < <u64>rule.bucketMs;
}

function feed(state: Accumulator, aggregator: u32, at: u32, end: u32): void {
  if (aggregator == TS_TWA) integrate(state, at, end, bucketTime(state.start));
  accumulate(state, at, end);
}

/** Adds an appended sample to the open bucket. The rule must have been remembered. */
export function ruleFeed(rule: Rule, timestamp: i64, value: f64): void {
  store<i64>(oneSample, timestamp);
  store<f64>(oneSample, value, 8);
  feed(accumulatorOf(rule), rule.aggregator, oneSample, oneSample + SAMPLE_BYTES);
}

/** The result of a bucket, given the sample after it or NO_TIME. */
export function resultOf(rule: Rule, state: Accumulator, nextTime: i64, nextValue: f64): f64 {
  if (rule.aggregator != TS_TWA) return aggregate(state, rule.aggregator);
  return weightedAverage(state, bucketTime(state.start), timeAfter(state.start, rule.bucketMs), nextTime, nextValue);
}

/** Follows an appended sample; true if the destination has changed. */
export function compactAppended(rule: Rule, destination: Series | null, timestamp: i64, value: f64): bool {
  need(remember(rule, RULE_BYTES));
  const state = accumulatorOf(rule);
  let hasWritten = false;
  if (!isInOpenBucket(rule, timestamp)) {
    if (destination && rule.isOpen && hasInput(state, rule.aggregator)) {
      putSample(destination, bucketTime(state.start), resultOf(rule, state, isNaN(value) ? NO_TIME : timestamp, value));
      hasWritten = true;
    }
    accumulatorOpen(state, bucketOf(rule, timestamp));
    rule.isOpen = true;
  }
  ruleFeed(rule, timestamp, value);
  return hasWritten;
}

/** Computes a bucket from the samples of the series into `recomputed`. */
function recompute(series: Series, rule: Rule, start: i64): void {
  accumulatorReset(recomputed, start);
  recomputedAggregator = rule.aggregator;
  if (rule.aggregator == TS_TWA) {
    recomputed.previousTime = findNeighbor(series, bucketTime(start), true, anySample);
    if (recomputed.previousTime != NO_TIME) recomputed.previousValue = neighborValue;
  }
  scan(series, bucketTime(start), timeAfter(start, rule.bucketMs - 1), false, (at: u32, end: u32): bool => {
    feed(recomputed, recomputedAggregator, at, end);
    return true;
  });
}

function reopen(series: Series, rule: Rule, start: i64): void {
  recompute(series, rule, start);
  need(remember(rule, RULE_BYTES));
  memory.copy(changetype<u32>(accumulatorOf(rule)), changetype<u32>(recomputed), ACCUMULATOR_BYTES);
  rule.isOpen = true;
}

/** Writes a closed bucket to the destination again, or deletes it there if it has no input. */
function refresh(series: Series, rule: Rule, destination: Series, start: i64): void {
  recompute(series, rule, start);
  if (!hasInput(recomputed, rule.aggregator)) {
    deleteSamples(destination, bucketTime(start), bucketTime(start));
    return;
  }
  const nextTime = rule.aggregator == TS_TWA
    ? findNeighbor(series, timeAfter(start, rule.bucketMs - 1), false, anySample)
    : NO_TIME;
  putSample(destination, bucketTime(start), resultOf(rule, recomputed, nextTime, neighborValue));
}

/** Follows a sample that was not appended; true if the destination has changed. */
export function compactUpserted(series: Series, rule: Rule, destination: Series | null, timestamp: i64): bool {
  const start = bucketOf(rule, timestamp);
  if (start == bucketOf(rule, changetype<Chunk>(series.tail).last)) {
    reopen(series, rule, start);
    return false;
  }
  if (destination) refresh(series, rule, destination, start);
  return destination != null;
}

/** Follows the deletion of a range. If that reaches the open bucket, the last sample's is opened. */
export function compactDeleted(series: Series, rule: Rule, destination: Series | null, from: i64, to: i64): void {
  const first = bucketOf(rule, from);
  const last = bucketOf(rule, to);
  const tail = series.tail;
  const open = tail ? bucketOf(rule, tail.last) : first;
  if (destination) {
    deleteSamples(destination, bucketTime(first), bucketTime(last));
    if (first < open) refresh(series, rule, destination, first);
    if (last < open && last != first) refresh(series, rule, destination, last);
    if (last >= open) deleteSamples(destination, bucketTime(open), bucketTime(open));
  }
  if (last < open) return;
  reopen(series, rule, open);
  rule.isOpen = tail != null;
}
