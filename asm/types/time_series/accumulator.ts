/**
 * The running state of all aggregators over one time bucket, for queries and compaction
 * rules. Samples may come in either order of time. NaN values are only counted.
 */
import { SAMPLE_BYTES } from "./chunk";
import {
  TS_AVG,
  TS_COUNT,
  TS_COUNT_ALL,
  TS_COUNT_NAN,
  TS_FIRST,
  TS_LAST,
  TS_MAX,
  TS_MIN,
  TS_RANGE,
  TS_STD_P,
  TS_STD_S,
  TS_SUM,
  TS_VAR_P,
  TS_VAR_S,
} from "./constants";
import { timestampAt, valueAt } from "./decoder";

@unmanaged
export class Accumulator {
  /** The bucket's first timestamp, which is negative if the alignment puts it before the epoch. */
  start: i64;
  /** The values other than NaN. */
  count: u64;
  nanCount: u64;
  sum: f64;
  /** The sum of the values times SUM_SCALE, which gives the average when `sum` overflows. */
  scaledSum: f64;
  squares: f64;
  min: f64;
  max: f64;
  first: f64;
  /** It is carried over into empty buckets. */
  last: f64;
  /** For the time-weighted average: the integral from `spanStart` to the previous sample. */
  area: f64;
  spanStart: i64;
  /** The latest sample other than NaN, possibly of an earlier bucket; NO_TIME if there is none. */
  previousTime: i64;
  previousValue: f64;
}

export const ACCUMULATOR_BYTES: u32 = 112;
export const NO_TIME: i64 = -1;
/** 2^-64 */
export const SUM_SCALE: f64 = 1 / 18446744073709551616.0;

/** The start of the bucket that holds a timestamp. */
export function bucketStart(timestamp: i64, bucketMs: i64, alignMs: i64): i64 {
  const offset = (timestamp - alignMs) % bucketMs;
  return timestamp - (offset < 0 ? offset + bucketMs : offset);
}

/** `start + offset` for an offset that is not negative, or the largest timestamp if that overflows. */
export function timeAfter(start: i64, offset: i64): i64 {
  return start > i64.MAX_VALUE - offset ? i64.MAX_VALUE : start + offset;
}

/** Starts another bucket, and keeps what is carried over. */
export function accumulatorOpen(state: Accumulator, start: i64): void {
  state.start = start;
  state.count = state.nanCount = 0;
  state.sum = state.scaledSum = state.squares = state.area = 0;
  state.min = Infinity;
  state.max = -Infinity;
  state.first = NaN;
  state.spanStart = 0;
}

export function accumulatorReset(state: Accumulator, start: i64): void {
  accumulatorOpen(state, start);
  state.last = NaN;
  state.previousTime = NO_TIME;
  state.previousValue = 0;
}

/** The value at a time, on the line from the previous sample to another. */
function interpolate(state: Accumulator, time: i64, nextTime: i64, nextValue: f64): f64 {
  const slope = (nextValue - state.previousValue) / <f64>(nextTime - state.previousTime);
  return state.previousValue + slope * <f64>(time - state.previousTime);
}

// @ts-ignore: decorator
@inline
function trapezoid(time: i64, value: f64, otherTime: i64, otherValue: f64): f64 {
  return (value + otherValue) * <f64>abs<i64>(otherTime - time) / 2;
}

/**
 * Adds samples to the integral by the trapezoidal rule; `accumulate` must follow. `edge` is
 * the side of the bucket at which the samples enter it.
 */
export function integrate(state: Accumulator, at: u32, end: u32, edge: i64): void {
  let isFirst = state.count == 0;
  for (; at < end; at += SAMPLE_BYTES) {
    const time = timestampAt(at);
    const value = valueAt(at);
    if (isNaN(value)) continue;
    if (!isFirst) state.area += trapezoid(state.previousTime, state.previousValue, time, value);
    else if (state.previousTime == NO_TIME) state.spanStart = time;
    else {
      state.spanStart = edge;
      state.area = trapezoid(edge, interpolate(state, edge, time, value), time, value);
    }
    isFirst = false;
    state.previousTime = time;
    state.previousValue = value;
  }
}

/** Adds the samples of a batch from `at` up to `end`. */
export function accumulate(state: Accumulator, at: u32, end: u32): void {
  for (let sample = at; state.count == 0 && isNaN(state.first) && sample < end; sample += SAMPLE_BYTES) {
    state.first = valueAt(sample);
  }
  const total = (end - at) / SAMPLE_BYTES;
  let nans: u32 = 0;
  let sum = state.sum;
  let scaledSum = state.scaledSum;
  let squares = state.squares;
  let least = state.min;
  let greatest = state.max;
  let last = state.last;
  for (; at < end; at += SAMPLE_BYTES) {
    const value = valueAt(at);
    if (isNaN(value)) {
      nans++;
      continue;
    }
    sum += value;
    scaledSum += value * SUM_SCALE;
    squares += value * value;
    if (value < least) least = value;
    if (value > greatest) greatest = value;
    last = value;
  }
  state.count += <u64>(total - nans);
  state.nanCount += <u64>nans;
  state.sum = sum;
  state.scaledSum = scaledSum;
  state.squares = squares;
  state.min = least;
  state.max = greatest;
  state.last = last;
}

/**
 * The time-weighted average between the edges at which samples enter and leave the bucket.
 * The next sample is beyond `exit`; without one, the span ends at the bucket's last sample.
 */
export function weightedAverage(state: Accumulator, entry: i64, exit: i64, nextTime: i64, nextValue: f64): f64 {
  if (state.previousTime == NO_TIME) return NaN;
  let area = state.area;
  let spanEnd = state.previousTime;
  if (nextTime != NO_TIME) {
    const atExit = interpolate(state, exit, nextTime, nextValue);
    if (state.count == 0) return (interpolate(state, entry, nextTime, nextValue) + atExit) / 2;
    area += trapezoid(state.previousTime, state.previousValue, exit, atExit);
    spanEnd = exit;
  }
  if (state.count == 0 || spanEnd == state.spanStart) return state.previousValue;
  return area / <f64>abs<i64>(spanEnd - state.spanStart);
}

function variance(state: Accumulator, isOfSample: bool): f64 {
  if (state.count == 1) return 0;
  const count = <f64>state.count;
  const mean = state.sum / count;
  const deviations = state.squares - 2 * state.sum * state.sum / count + mean * mean * count;
  // Rounding can take the difference below zero.
  const ofPopulation = max<f64>(deviations, 0) / count;
  return isOfSample ? ofPopulation * count / (count - 1) : ofPopulation;
}

export function average(state: Accumulator): f64 {
  const count = <f64>state.count;
  return isFinite(state.sum) ? state.sum / count : state.scaledSum / count / SUM_SCALE;
}

/** Whether the bucket has a sample that counts for an aggregator. */
export function hasInput(state: Accumulator, aggregator: u32): bool {
  if (aggregator == TS_COUNT_NAN) return state.nanCount != 0;
  return state.count != 0 || aggregator == TS_COUNT_ALL && state.nanCount != 0;
}

/** The result of any aggregator except the time-weighted average. */
export function aggregate(state: Accumulator, aggregator: u32): f64 {
  if (aggregator == TS_SUM) return state.sum;
  if (aggregator == TS_COUNT) return <f64>state.count;
  if (aggregator == TS_COUNT_NAN) return <f64>state.nanCount;
  if (aggregator == TS_COUNT_ALL) return <f64>(state.count + state.nanCount);
  if (aggregator == TS_LAST) return state.last;
  if (state.count == 0) return NaN;
  if (aggregator == TS_AVG) return average(state);
  if (aggregator == TS_MIN) return state.min;
  if (aggregator == TS_MAX) return state.max;
  if (aggregator == TS_FIRST) return state.first;
  if (aggregator == TS_RANGE) return state.max - state.min;
  if (aggregator == TS_VAR_P || aggregator == TS_VAR_S) return variance(state, aggregator == TS_VAR_S);
  if (aggregator != TS_STD_P && aggregator != TS_STD_S) unreachable();
  return sqrt<f64>(variance(state, aggregator == TS_STD_S));
}
