/** Running a range query (query.ts): scan, filter, then aggregate or copy. It throws when out of memory. */
import { outputFlags, outputSelected } from "../../resp/output";
import { replyArray, replyInteger } from "../../resp/reply";
import { NO_TIME } from "./accumulator";
import { bucketsAdd, bucketsBegin, bucketsEnd, isTooSparse } from "./buckets";
import { SAMPLE_BYTES } from "./chunk";
import { timestampAt, valueAt } from "./decoder";
import { retainedFrom, Series, seriesOf } from "./layout";
import { filterTimestamp, passesFilters, query, rowBytes, takeRows, tsQueryRowCount, tsQueryRows } from "./query";
import { scan } from "./scan";
import { tsReplyValue } from "./value_text";

const latest: u32 = <u32>memory.data(SAMPLE_BYTES, 16);

/** Moves the samples that pass the filters to the front, and returns their end. */
function filter(at: u32, end: u32): u32 {
  let kept = at;
  for (; at < end; at += SAMPLE_BYTES) {
    if (!passesFilters(timestampAt(at), valueAt(at))) continue;
    v128.store(kept, v128.load(at));
    kept += SAMPLE_BYTES;
  }
  return kept;
}

function visit(at: u32, end: u32): bool {
  if (query.hasValueFilter || query.timestampCount != 0) end = filter(at, end);
  if (query.aggregatorCount != 0) return bucketsAdd(at, end);
  const count = <u32>min<u64>((end - at) / SAMPLE_BYTES, query.rowsLeft);
  if (count != 0) memory.copy(takeRows(count), at, count * SAMPLE_BYTES);
  return query.rowsLeft != 0;
}

function visitLatest(): bool {
  if (query.latestTime == NO_TIME || query.from > query.latestTime || query.latestTime > query.to) return true;
  store<i64>(latest, query.latestTime);
  store<f64>(latest, query.latestValue, 8);
  return visit(latest, latest + SAMPLE_BYTES);
}

function visitStored(series: Series): bool {
  let from = max<i64>(query.from, retainedFrom(series));
  let to = query.to;
  if (query.timestampCount != 0) {
    from = max<i64>(from, filterTimestamp(0));
    to = min<i64>(to, filterTimestamp(query.timestampCount - 1));
  }
  return scan(series, from, to, query.isReverse, visit);
}

/** Fills the rows of the query; false if it has too many empty buckets. */
export function tsQueryRun(entry: u32): bool {
  if (query.from > query.to) return true;
  const series = seriesOf(entry);
  const isAggregated = query.aggregatorCount != 0;
  if (isAggregated) bucketsBegin(series);
  const isComplete = query.isReverse ? visitLatest() && visitStored(series) : visitStored(series) && visitLatest();
  if (isAggregated && isComplete) bucketsEnd();
  return !isAggregated || !isTooSparse;
}

/** Replies with the array of the rows. */
export function tsQueryReply(): void {
  const output = outputSelected();
  const count = tsQueryRowCount();
  const bytes = rowBytes();
  replyArray(count);
  for (let i: u32 = 0; i < count && output != 0 && outputFlags(output) == 0; i++) {
    const row = tsQueryRows() + i * bytes;
    replyArray(bytes >> 3);
    replyInteger(load<i64>(row));
    for (let at = row + 8; at < row + bytes; at += 8) tsReplyValue(load<f64>(at));
  }
}
