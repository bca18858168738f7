/** The names of the aggregators. */

/** In the order of their numbers in the core, which start at 1. */
export const AGGREGATORS = [
  "min",
  "max",
  "sum",
  "avg",
  "count",
  "first",
  "last",
  "range",
  "std.p",
  "std.s",
  "var.p",
  "var.s",
  "twa",
  "countnan",
  "countall",
] as const;

export type AggregatorName = typeof AGGREGATORS[number];

/** The aggregator with a name in lower case. */
export function aggregatorNamed(word: string): AggregatorName | undefined {
  return AGGREGATORS.find((name) => name === word);
}

export function aggregatorNumber(name: AggregatorName): number {
  return AGGREGATORS.indexOf(name) + 1;
}

export function aggregatorOfNumber(number: number): AggregatorName {
  return AGGREGATORS[number - 1];
}
