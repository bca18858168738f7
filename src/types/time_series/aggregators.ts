/** The names of the aggregators. */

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
  TS_TWA,
  TS_VAR_P,
  TS_VAR_S,
} from "../../core/mod.ts";

/** Their numbers in the core. */
const NUMBERS = {
  "min": TS_MIN,
  "max": TS_MAX,
  "sum": TS_SUM,
  "avg": TS_AVG,
  "count": TS_COUNT,
  "first": TS_FIRST,
  "last": TS_LAST,
  "range": TS_RANGE,
  "std.p": TS_STD_P,
  "std.s": TS_STD_S,
  "var.p": TS_VAR_P,
  "var.s": TS_VAR_S,
  "twa": TS_TWA,
  "countnan": TS_COUNT_NAN,
  "countall": TS_COUNT_ALL,
} as const;

export type AggregatorName = keyof typeof NUMBERS;

export const AGGREGATORS = Object.keys(NUMBERS) as readonly AggregatorName[];

/** The aggregator with a name in lower case. */
export function aggregatorNamed(word: string): AggregatorName | undefined {
  return AGGREGATORS.find((name) => name === word);
}

export function aggregatorNumber(name: AggregatorName): number {
  return NUMBERS[name];
}

export function aggregatorOfNumber(number: number): AggregatorName {
  return AGGREGATORS.find((name) => NUMBERS[name] === number)!;
}
