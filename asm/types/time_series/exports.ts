/**
 * The primitives of the `TS.*` commands. Those that change a series need an open undo log,
 * and throw when out of memory. A write ends with `touched` or `tsTouchSamples`. A
 * `destination` is the entry that a rule writes to, or 0 if its link is broken.
 */
import { entryEncoding, valuePtr } from "../../keyspace/entry";
import { touchedElements } from "../../keyspace/touched";
import { CURSOR_BYTES } from "../../paged/cursor";
import { entryOperations } from "../table";
import { hasInput, NO_TIME } from "./accumulator";
import { Chunk, dataBytes } from "./chunk";
import { TS_COUNT_NAN } from "./constants";
import { timestampAt } from "./decoder";
import { addSample, deleteSamples, insertRecord } from "./edit";
import { accumulatorOf, retainedFrom, Rule, Series, seriesOf } from "./layout";
import { reachedIndex, sampleReaching } from "./recode";
import { bucketOf, bucketTime, compactAppended, compactDeleted, compactUpserted, resultOf } from "./rules";
import { chunkAfter, chunkReaching, sealedCount } from "./sealed";

export {
  tsQueryAggregator,
  tsQueryBegin,
  tsQueryBuckets,
  tsQueryEnd,
  tsQueryFilterTimestamp,
  tsQueryFilterValues,
  tsQueryLatest,
  tsQueryRowCount,
  tsQueryRows,
} from "./query";
export { tsQueryReply, tsQueryRun } from "./range";
export { timeSeriesTotal } from "./series";
export * from "./settings";
export { tsParseValue, tsReplyValue } from "./value_text";

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

function seriesOrNull(entry: u32): Series | null {
  return entry == 0 ? null : seriesOf(entry);
}

/** `touched` after a change to samples alone, which the label index need not hear of. */
export function tsTouchSamples(db: u32, entry: u32): void {
  touchedElements(db, entry, 1);
}

// --------------------------------------------------------------------- samples

/** Adds a sample, and returns TS_*. The rules must follow with `tsCompact`. */
export function tsAdd(entry: u32, timestamp: i64, value: f64, policy: u32, mayIgnore: bool): u32 {
  return addSample(seriesOf(entry), timestamp, value, policy, mayIgnore);
}

/** Applies a rule to a sample that was added; true if the destination has changed. */
export function tsCompact(entry: u32, rule: u32, destination: u32, timestamp: i64, value: f64, isAppended: bool): bool {
  return isAppended
    ? compactAppended(changetype<Rule>(rule), seriesOrNull(destination), timestamp, value)
    : compactUpserted(seriesOf(entry), changetype<Rule>(rule), seriesOrNull(destination), timestamp);
}

/** Deletes a range, and returns the number of its samples. The rules must follow with `tsCompactDeleted`. */
export function tsDelete(entry: u32, from: i64, to: i64): f64 {
  return <f64>deleteSamples(seriesOf(entry), from, to);
}

export function tsCompactDeleted(entry: u32, rule: u32, destination: u32, from: i64, to: i64): void {
  compactDeleted(seriesOf(entry), changetype<Rule>(rule), seriesOrNull(destination), from, to);
}

/** Whether all of a rule's bucket that holds a timestamp is within the retention period. */
export function tsIsBucketRetained(entry: u32, rule: u32, timestamp: i64): bool {
  return bucketTime(bucketOf(changetype<Rule>(rule), timestamp)) >= retainedFrom(seriesOf(entry));
}

/** Adds the chunk of a `TS.LOADCHUNK`; false if it is refused. */
export function tsLoadChunk(entry: u32, record: u32, length: u32): bool {
  return insertRecord(seriesOf(entry), record, length);
}

/** The timestamp of the last sample, or -1. */
export function tsLastTime(entry: u32): i64 {
  const tail = seriesOf(entry).tail;
  return tail ? tail.last : NO_TIME;
}

/** The value of the last sample, or 0. */
export function tsLastValue(entry: u32): f64 {
  const tail = seriesOf(entry).tail;
  return tail ? reinterpret<f64>(tail.lastValue) : 0;
}

/** The timestamp of a rule's open bucket, or -1 if it has no value yet. */
export function tsOpenBucketTime(address: u32): i64 {
  const rule = changetype<Rule>(address);
  const state = accumulatorOf(rule);
  const hasValue = rule.isOpen && (rule.aggregator == TS_COUNT_NAN || hasInput(state, rule.aggregator));
  return hasValue ? bucketTime(state.start) : NO_TIME;
}

export function tsOpenBucketValue(rule: u32): f64 {
  return resultOf(changetype<Rule>(rule), accumulatorOf(changetype<Rule>(rule)), NO_TIME, 0);
}

// --------------------------------------------------------------------- TS.INFO

/** The timestamp of the first sample within the retention period, or 0. */
export function tsFirstTime(entry: u32): i64 {
  const from = retainedFrom(seriesOf(entry));
  const chunk = chunkReaching(cursor, seriesOf(entry), from);
  if (!chunk) return 0;
  return chunk.first >= from ? chunk.first : timestampAt(sampleReaching(chunk, from));
}

/** The number of samples within the retention period. */
export function tsSampleCount(entry: u32): f64 {
  const series = seriesOf(entry);
  const from = retainedFrom(series);
  let count = series.sampleCount;
  if (from == 0) return <f64>count;
  let chunk = chunkAfter(cursor, series, NO_TIME);
  while (chunk && chunk.first < from) {
    if (chunk.last >= from) sampleReaching(chunk, from);
    count -= <u64>(chunk.last >= from ? reachedIndex : chunk.count);
    chunk = chunkAfter(cursor, series, chunk.first);
  }
  return <f64>count;
}

export function tsMemoryUsage(entry: u32): f64 {
  return entryOperations(entry).memory(entryEncoding(entry), valuePtr(entry));
}

/** The number of chunks. Like Redis, it counts one in an empty series. */
export function tsChunkCount(entry: u32): u32 {
  return sealedCount(seriesOf(entry)) + 1;
}

/** The first chunk that starts after a timestamp or -1; 0 if there is none. It is valid until the next call. */
export function tsChunkAfter(entry: u32, timestamp: i64): u32 {
  return changetype<u32>(chunkAfter(cursor, seriesOf(entry), timestamp));
}

export function tsChunkFirstTime(chunk: u32): i64 {
  return changetype<Chunk>(chunk).first;
}

export function tsChunkLastTime(chunk: u32): i64 {
  return changetype<Chunk>(chunk).last;
}

export function tsChunkSamples(chunk: u32): u32 {
  return changetype<Chunk>(chunk).count;
}

export function tsChunkBytes(chunk: u32): u32 {
  return dataBytes(changetype<Chunk>(chunk));
}
