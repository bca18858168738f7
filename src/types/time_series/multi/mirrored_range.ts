/**
 * Reads the rows of a forward query, newest first, as `TS.MREVRANGE … GROUPBY` needs them.
 * It scans backwards so that `COUNT` bounds the work, and such a scan swaps `first` and `last`.
 */

import type { Call } from "../../../framework/call.ts";
import type { AggregatorName } from "../aggregators.ts";
import type { RangeOptions } from "../range_options.ts";
import { readRange, type Samples } from "../samples.ts";

/** The rows of a query with at most one aggregator, or the error that refuses it. */
export function readMirrored(
  call: Call,
  entry: number,
  options: RangeOptions,
): Samples | string {
  const { aggregation } = options;
  const name = aggregation?.aggregators[0];
  if (aggregation === undefined || name !== "first" && name !== "last") {
    return readRange(call, entry, options, true);
  }
  const aggregators: AggregatorName[] = [name === "first" ? "last" : "first"];
  const read = (reportsEmpty: boolean): Samples | string => {
    const swapped = { ...aggregation, aggregators, reportsEmpty };
    return readRange(call, entry, { ...options, aggregation: swapped }, true);
  };
  const occupied = read(false);
  if (!aggregation.reportsEmpty || typeof occupied === "string") {
    return occupied;
  }
  const all = read(true);
  if (typeof all === "string") return all;
  // In a gap, `first` is NaN and `last` is that of the next older bucket with a value.
  let older = 0;
  all.timestamps.forEach((timestamp, row) => {
    if (timestamp === occupied.timestamps[older]) older++;
    else {
      all.values[row] = name === "last" ? occupied.values[older] ?? NaN : NaN;
    }
  });
  return all;
}
