/** `REDUCE`: combines the samples that several series have at the same timestamp. */

import { assert } from "../../../base/assert.ts";
import { PriorityQueue } from "../../../base/priority_queue.ts";
import { STEP_ITEMS, type Work } from "../../../base/work.ts";
import type { Samples } from "../samples.ts";

/** The statistics of the values at one timestamp. The variance uses Welford's algorithm. */
class Statistics {
  nanCount = 0;
  /** This and the following leave out NaN. */
  count = 0;
  sum = 0;
  min = Infinity;
  max = -Infinity;
  mean = 0;
  /** The sum of the squared deviations from the mean. */
  squares = 0;

  add(value: number): void {
    if (Number.isNaN(value)) {
      this.nanCount++;
      return;
    }
    this.count++;
    this.sum += value;
    if (value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    const deviation = value - this.mean;
    this.mean += deviation / this.count;
    this.squares += deviation * (value - this.mean);
  }
}

type Formula = (statistics: Statistics) => number;

/** A formula whose result is NaN if all values are. */
function ofNumbers(formula: Formula): Formula {
  return (statistics) => statistics.count === 0 ? NaN : formula(statistics);
}

const populationVariance = ofNumbers(({ squares, count }) => squares / count);
const sampleVariance = ofNumbers(({ squares, count }) =>
  count === 1 ? 0 : squares / (count - 1)
);

const FORMULAS = {
  avg: ofNumbers(({ sum, count, mean }) =>
    Number.isFinite(sum) || !Number.isFinite(mean) ? sum / count : mean
  ),
  sum: ofNumbers(({ sum }) => sum),
  min: ofNumbers(({ min }) => min),
  max: ofNumbers(({ max }) => max),
  range: ofNumbers(({ min, max }) => max - min),
  count: ({ count }) => count,
  countnan: ({ nanCount }) => nanCount,
  countall: ({ count, nanCount }) => count + nanCount,
  "std.p": (statistics) => Math.sqrt(populationVariance(statistics)),
  "std.s": (statistics) => Math.sqrt(sampleVariance(statistics)),
  "var.p": populationVariance,
  "var.s": sampleVariance,
} satisfies Record<string, Formula>;

/** The name of a reducer, in lower case. */
export type Reducer = keyof typeof FORMULAS;

export const REDUCERS = Object.keys(FORMULAS) as readonly Reducer[];

export function isReducer(word: string): word is Reducer {
  return Object.hasOwn(FORMULAS, word);
}

/** The unread samples of one series. */
interface Cursor {
  readonly samples: Samples;
  /** The series' place in the group. It breaks ties, so that sums have a fixed order. */
  readonly rank: number;
  at: number;
  /** The timestamp at `at`, in two halves that compare without a bigint; negated in a reverse query. */
  high: number;
  low: number;
  readonly halves: Uint32Array;
}

function precedes(one: Cursor, other: Cursor): boolean {
  return (one.high - other.high || one.low - other.low ||
    one.rank - other.rank) < 0;
}

/** Moves a cursor to its next sample; false if there is none. */
function advance(cursor: Cursor, sign: number): boolean {
  if (++cursor.at === cursor.samples.timestamps.length) return false;
  cursor.low = sign * cursor.halves[2 * cursor.at];
  cursor.high = sign * (cursor.halves[2 * cursor.at + 1] | 0);
  return true;
}

/**
 * Reduces series that are all in ascending or all in descending order to at most
 * `countMax` samples, by a k-way merge. O(n log k) for n samples in k series.
 */
export function* reduce(
  group: readonly Samples[],
  reducer: Reducer,
  isReverse: boolean,
  countMax: number,
): Work<Samples> {
  const sign = isReverse ? -1 : 1;
  const heap = new PriorityQueue(precedes);
  for (const [rank, samples] of group.entries()) {
    assert(samples.width === 1, "a group with several aggregators");
    const { buffer, byteOffset, length } = samples.timestamps;
    const halves = new Uint32Array(buffer, byteOffset, 2 * length);
    const cursor: Cursor = { samples, rank, at: -1, high: 0, low: 0, halves };
    if (advance(cursor, sign)) heap.push(cursor);
  }

  const total = group.reduce((sum, { values }) => sum + values.length, 0);
  const timestamps = new BigInt64Array(Math.min(total, countMax));
  const values = new Float64Array(timestamps.length);
  let length = 0;
  let readCount = 0;
  while (heap.length > 0 && length < countMax) {
    const { high, low, samples, at } = heap.first;
    const statistics = new Statistics();
    do {
      if (++readCount % STEP_ITEMS === 0) yield;
      const cursor = heap.first;
      statistics.add(cursor.samples.values[cursor.at]);
      if (advance(cursor, sign)) heap.replaceFirst(cursor);
      else heap.pop();
    } while (
      heap.length > 0 && heap.first.high === high && heap.first.low === low
    );
    timestamps[length] = samples.timestamps[at];
    values[length++] = FORMULAS[reducer](statistics);
  }
  return {
    timestamps: timestamps.subarray(0, length),
    values: values.subarray(0, length),
    width: 1,
  };
}
