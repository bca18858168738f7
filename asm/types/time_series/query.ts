/**
 * The description of a range query, and its result. The host calls `tsQueryBegin`, adds
 * clauses, runs it (range.ts), reads the rows, and always ends with `tsQueryEnd`.
 *
 *   row   +0 i64 timestamp   +8 an f64 for each aggregator, or the sample's value
 */
import { need } from "../../paged/host";
import { BUFFER_BYTES, bufferData, bufferFree, bufferLength, bufferReserve, bufferTake } from "../../base/buffer";
import { NO_TIME } from "./accumulator";
import { TS_AGGREGATORS_MAX, TS_FILTER_TIMESTAMPS_MAX, TS_TWA } from "./constants";

@unmanaged
export class Query {
  from: i64;
  to: i64;
  /** How many more rows `COUNT` allows. */
  rowsLeft: u64;
  valueMin: f64;
  valueMax: f64;
  /** The open bucket of a compaction, which follows the samples; NO_TIME without `LATEST`. */
  latestTime: i64;
  latestValue: f64;
  bucketMs: i64;
  alignMs: i64;
  /** The time that `BUCKETTIMESTAMP` adds to the start of a bucket. */
  offsetMs: i64;
  timestampCount: u32;
  aggregatorCount: u32;
  isReverse: bool;
  hasValueFilter: bool;
  reportsEmpty: bool;
  /** Whether an aggregator is the time-weighted average. */
  isWeighted: bool;
}

export const query: Query = changetype<Query>(memory.data(<i32>offsetof<Query>(), 8));
/** The timestamps of `FILTER_BY_TS`, ascending. */
const timestamps: u32 = <u32>memory.data(TS_FILTER_TIMESTAMPS_MAX * 8, 8);
const aggregators: u32 = <u32>memory.data(TS_AGGREGATORS_MAX);
const rows: u32 = <u32>memory.data(BUFFER_BYTES, 8);

export function filterTimestamp(index: u32): i64 {
  return load<i64>(timestamps + (index << 3));
}

export function aggregatorAt(index: u32): u32 {
  return <u32>load<u8>(aggregators + index);
}

/** Whether a sample passes the filters. */
export function passesFilters(timestamp: i64, value: f64): bool {
  if (query.hasValueFilter && !(value >= query.valueMin && value <= query.valueMax)) return false;
  let low: u32 = 0;
  let high = query.timestampCount;
  if (high == 0) return true;
  while (high - low > 1) {
    const middle = low + high >> 1;
    if (filterTimestamp(middle) <= timestamp) low = middle;
    else high = middle;
  }
  return filterTimestamp(low) == timestamp;
}

export function rowBytes(): u32 {
  return 8 + 8 * max<u32>(query.aggregatorCount, 1);
}

/** Adds rows to the result, for the caller to fill. Throws when out of memory. */
export function takeRows(count: u32): u32 {
  const bytes = count * rowBytes();
  need(bufferReserve(rows, bytes));
  query.rowsLeft -= <u64>count;
  return bufferTake(rows, bytes);
}

export function tsQueryBegin(from: i64, to: i64, isReverse: bool, rowsMax: f64): void {
  if (from < 0 || to < 0 || bufferLength(rows) != 0) unreachable();
  memory.fill(changetype<u32>(query), 0, offsetof<Query>());
  query.from = from;
  query.to = to;
  query.isReverse = isReverse;
  query.rowsLeft = <u64>min<f64>(rowsMax, f64.MAX_SAFE_INTEGER);
  query.latestTime = NO_TIME;
}

export function tsQueryFilterValues(least: f64, greatest: f64): void {
  query.hasValueFilter = true;
  query.valueMin = least;
  query.valueMax = greatest;
}

/** Adds a timestamp of `FILTER_BY_TS`, in ascending order. */
export function tsQueryFilterTimestamp(timestamp: i64): void {
  if (query.timestampCount == TS_FILTER_TIMESTAMPS_MAX) unreachable();
  store<i64>(timestamps + (query.timestampCount++ << 3), timestamp);
}

export function tsQueryLatest(timestamp: i64, value: f64): void {
  query.latestTime = timestamp;
  query.latestValue = value;
}

export function tsQueryBuckets(bucketMs: i64, alignMs: i64, offsetMs: i64, reportsEmpty: bool): void {
  if (bucketMs <= 0 || alignMs < 0) unreachable();
  query.bucketMs = bucketMs;
  query.alignMs = alignMs;
  query.offsetMs = offsetMs;
  query.reportsEmpty = reportsEmpty;
}

export function tsQueryAggregator(aggregator: u32): void {
  if (query.aggregatorCount == TS_AGGREGATORS_MAX || query.bucketMs == 0) unreachable();
  store<u8>(aggregators + query.aggregatorCount++, <u8>aggregator);
  if (aggregator == TS_TWA) query.isWeighted = true;
}

export function tsQueryRows(): u32 {
  return bufferData(rows);
}

export function tsQueryRowCount(): u32 {
  return bufferLength(rows) / rowBytes();
}

export function tsQueryEnd(): void {
  bufferFree(rows);
}
