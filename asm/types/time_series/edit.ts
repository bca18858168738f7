/**
 * Adding and deleting samples. These functions need an open undo log: they throw halfway
 * when they run out of memory or cannot read a page.
 */
import { need } from "../../paged/host";
import { undoFree, undoOpen, undoReserve } from "../../keyspace/undo";
import { CURSOR_BYTES } from "../../paged/cursor";
import { NO_TIME } from "./accumulator";
import { appendToTail, bytesWith, dataLimit, isNegligible, noteFresh } from "./append";
import { Chunk, chunkAppend, chunkCopy, chunkNew, dataBytes, isRecord, SAMPLE_BYTES } from "./chunk";
import {
  TS_APPENDED,
  TS_DUPLICATE,
  TS_IGNORED,
  TS_POLICY_BLOCK,
  TS_POLICY_FIRST,
  TS_POLICY_LAST,
  TS_POLICY_MIN,
  TS_POLICY_SUM,
  TS_TOO_OLD,
  TS_UPSERTED,
} from "./constants";
import { chunkIsValid, timestampAt, valueAt } from "./decoder";
import { remember, retainedFrom, Series, SERIES_BYTES } from "./layout";
import { recode, sampleReaching, timestampOfIndex } from "./recode";
import { chunkAfter, chunkAtOrBefore, chunkReaching, seal, sealedRemove } from "./sealed";

/** The most expired chunks that are dropped when one is sealed. */
const TRIMMED_CHUNKS_MAX: u32 = 256;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** A new block that a rollback frees. One undo record must have been reserved. */
function fresh(chunk: Chunk | null): Chunk {
  need(chunk != null);
  noteFresh(changetype<u32>(chunk));
  return changetype<Chunk>(chunk);
}

/** Adds a heap block that overlaps no chunk. It is the tail if there is none, or if it is later. */
function link(series: Series, chunk: Chunk | null): void {
  if (!chunk) return;
  need(remember(series, SERIES_BYTES));
  series.sampleCount += <u64>chunk.count;
  const tail = series.tail;
  if (tail && chunk.first < tail.first) return need(seal(series, chunk));
  series.tail = chunk;
  if (tail) need(seal(series, tail));
}

/** Removes a chunk. If it is the tail, a later chunk must be linked or `restoreTail` called. */
function unlink(series: Series, chunk: Chunk): void {
  need(remember(series, SERIES_BYTES));
  series.sampleCount -= <u64>chunk.count;
  if (chunk != series.tail) return need(sealedRemove(series, chunk));
  undoFree(changetype<u32>(chunk));
  series.tail = null;
}

/** Makes the last sealed chunk the tail of a series that has lost it. */
function restoreTail(series: Series): void {
  if (series.tail) return;
  const last = chunkAtOrBefore(cursor, series, i64.MAX_VALUE);
  if (!last) return;
  need(undoReserve(1));
  const copy = fresh(chunkCopy(last, dataBytes(last)));
  unlink(series, last);
  link(series, copy);
}

/** Drops chunks that lie before the retention period. */
function trim(series: Series): void {
  const from = retainedFrom(series);
  for (let i: u32 = 0; from != 0 && i < TRIMMED_CHUNKS_MAX; i++) {
    const oldest = changetype<Chunk>(chunkAfter(cursor, series, NO_TIME));
    if (oldest.last >= from) return;
    unlink(series, oldest);
  }
}

function append(series: Series, timestamp: i64, value: f64): void {
  const tail = series.tail;
  if (tail) {
    const bytes = bytesWith(tail, timestamp, value);
    if (bytes <= dataLimit(series)) return need(appendToTail(series, timestamp, value, bytes));
  }
  need(undoReserve(1));
  const chunk = fresh(chunkNew(series.isUncompressed, SAMPLE_BYTES));
  chunkAppend(chunk, timestamp, reinterpret<u64>(value));
  trim(series);
  link(series, chunk);
}

/** The chunk that a sample belongs in, of a series that is not empty. */
function chunkFor(series: Series, timestamp: i64): Chunk {
  const chunk = chunkAtOrBefore(cursor, series, timestamp);
  return chunk ? chunk : changetype<Chunk>(chunkAfter(cursor, series, timestamp));
}

/** Writes a sample into a chunk, which is split in two once it is a fifth over its size. */
function overwrite(series: Series, chunk: Chunk, timestamp: i64, value: f64): void {
  const edited = changetype<Chunk>(recode(chunk, timestamp, timestamp, timestamp, reinterpret<u64>(value)));
  unlink(series, chunk);
  if (dataBytes(edited) <= series.chunkSize + series.chunkSize / 5) return link(series, edited);
  const middle = timestampOfIndex(edited, edited.count >> 1);
  link(series, recode(edited, middle, i64.MAX_VALUE, NO_TIME, 0));
  link(series, recode(edited, 0, middle - 1, NO_TIME, 0));
  need(undoReserve(1));
  undoFree(changetype<u32>(edited));
}

/** The value that results from a duplicate under a policy other than BLOCK. */
function resolve(policy: u32, old: f64, value: f64): f64 {
  if (isNaN(old) || isNaN(value)) return isNaN(old) ? value : old;
  if (policy == TS_POLICY_LAST) return value;
  if (policy == TS_POLICY_FIRST) return old;
  if (policy == TS_POLICY_SUM) return old + value;
  return (policy == TS_POLICY_MIN ? value < old : value > old) ? value : old;
}

function upsert(series: Series, timestamp: i64, value: f64, policy: u32): u32 {
  const chunk = chunkFor(series, timestamp);
  let isDuplicate = timestamp == chunk.last;
  let old = reinterpret<f64>(chunk.lastValue);
  if (timestamp < chunk.last) {
    const sample = sampleReaching(chunk, timestamp);
    isDuplicate = timestampAt(sample) == timestamp;
    old = valueAt(sample);
  }
  if (isDuplicate) {
    const combines = policy != TS_POLICY_LAST && policy != TS_POLICY_FIRST;
    if (policy == TS_POLICY_BLOCK || combines && isNaN(old) != isNaN(value)) return TS_DUPLICATE;
    value = resolve(policy, old, value);
  }
  overwrite(series, chunk, timestamp, value);
  return TS_UPSERTED;
}

/** Adds a sample under a duplicate policy, and returns TS_*. `mayIgnore` is false for a compaction. */
export function addSample(series: Series, timestamp: i64, value: f64, policy: u32, mayIgnore: bool): u32 {
  if (!undoOpen || timestamp < 0) unreachable();
  const tail = series.tail;
  if (tail) {
    if (timestamp < retainedFrom(series)) return TS_TOO_OLD;
    if (mayIgnore && policy == TS_POLICY_LAST && isNegligible(series, tail, timestamp, value)) return TS_IGNORED;
    if (timestamp <= tail.last) return upsert(series, timestamp, value, policy);
  }
  append(series, timestamp, value);
  return TS_APPENDED;
}

/** Sets the value at a timestamp, whatever the settings say. */
export function putSample(series: Series, timestamp: i64, value: f64): void {
  const tail = series.tail;
  if (tail && timestamp <= tail.last) overwrite(series, chunkFor(series, timestamp), timestamp, value);
  else append(series, timestamp, value);
}

/** Deletes the samples from one timestamp to another, and returns how many there were. */
export function deleteSamples(series: Series, from: i64, to: i64): u64 {
  if (!undoOpen) unreachable();
  const before = series.sampleCount;
  for (let next = from; next <= to;) {
    const chunk = chunkReaching(cursor, series, next);
    if (!chunk || chunk.first > to) break;
    const last = chunk.last;
    const isCovered = chunk.first >= from && last <= to;
    if (!isCovered && timestampAt(sampleReaching(chunk, from)) > to) break;
    const rest: Chunk | null = isCovered ? null : recode(chunk, from, to, NO_TIME, 0);
    unlink(series, chunk);
    link(series, rest);
    if (last >= to) break;
    next = last + 1;
  }
  restoreTail(series);
  return before - series.sampleCount;
}

/** Adds a chunk record (`writeRecord`) before the tail; false if it is corrupt or overlaps a chunk. */
export function insertRecord(series: Series, record: u32, length: u32): bool {
  const chunk = changetype<Chunk>(record);
  if (!isRecord(record, length) || chunk.isUncompressed != series.isUncompressed || !chunkIsValid(chunk)) return false;
  const next = chunkReaching(cursor, series, chunk.first);
  if (!next || next.first <= chunk.last) return false;
  need(undoReserve(1));
  link(series, fresh(chunkCopy(chunk, dataBytes(chunk))));
  return true;
}
