/** Finding the nearest sample beyond a timestamp, for interpolation. It may be done during a scan. */
import { CURSOR_BYTES } from "../../paged/cursor";
import { NO_TIME } from "./accumulator";
import { Chunk, SAMPLE_BYTES } from "./chunk";
import { decode, decoderBegin, spareBatch, spareDecoder, timestampAt, valueAt } from "./decoder";
import { retainedFrom, Series } from "./layout";
import { chunkAfter, chunkAtOrBefore, chunkReaching } from "./sealed";

/** Whether a sample takes part. */
export type SampleTest = (timestamp: i64, value: f64) => bool;

const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);

/** The value of the sample that was found last. */
export let neighborValue: f64 = 0;

export function anySample(_timestamp: i64, _value: f64): bool {
  return true;
}

/** The time of the first or last sample of a chunk in a range that passes and is not NaN. */
function searchChunk(chunk: Chunk, from: i64, to: i64, wantsLast: bool, passes: SampleTest): i64 {
  let found = NO_TIME;
  decoderBegin(spareDecoder, chunk);
  while (spareDecoder.index < chunk.count) {
    const end = decode(spareDecoder, chunk, spareBatch);
    if (spareDecoder.timestamp < from) continue;
    for (let at = spareBatch; at < end; at += SAMPLE_BYTES) {
      if (timestampAt(at) > to) return found;
      if (timestampAt(at) < from || isNaN(valueAt(at)) || !passes(timestampAt(at), valueAt(at))) continue;
      found = timestampAt(at);
      neighborValue = valueAt(at);
      if (!wantsLast) return found;
    }
  }
  return found;
}

/** The time of the nearest retained sample before or after a timestamp that is not NaN, or NO_TIME. */
export function findNeighbor(series: Series, timestamp: i64, isBefore: bool, passes: SampleTest): i64 {
  if (!isBefore && timestamp == i64.MAX_VALUE) return NO_TIME;
  const from = isBefore ? retainedFrom(series) : max<i64>(timestamp + 1, retainedFrom(series));
  const to = isBefore ? timestamp - 1 : i64.MAX_VALUE;
  let chunk = isBefore ? chunkAtOrBefore(cursor, series, to) : chunkReaching(cursor, series, from);
  while (chunk && chunk.last >= from) {
    const found = searchChunk(chunk, from, to, isBefore, passes);
    if (found != NO_TIME) return found;
    chunk = isBefore ? chunkAtOrBefore(cursor, series, chunk.first - 1) : chunkAfter(cursor, series, chunk.first);
  }
  return NO_TIME;
}
