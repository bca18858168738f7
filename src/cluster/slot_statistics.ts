/** The value of `cluster-slot-stats-enabled`: which metrics are kept for each slot. */

import { lowerCase, untilNul } from "../base/byte_string.ts";
import type { option } from "../config/mod.ts";

/** The metrics, as bits. */
export const SlotStatistic = { cpu: 1, net: 2, mem: 4 } as const;

const ALL = SlotStatistic.cpu | SlotStatistic.net | SlotStatistic.mem;

const BITS_BY_WORD: ReadonlyMap<string, number> = new Map(
  Object.entries({ no: 0, yes: ALL, ...SlotStatistic }),
);

/** Parses words such as `cpu net`. */
export function parseSlotStatistics(
  args: readonly string[],
): option.Parsed<number> {
  const words = args.map((arg) => lowerCase(untilNul(arg)));
  if (words.length === 0 || !words.every((word) => BITS_BY_WORD.has(word))) {
    const names = [...BITS_BY_WORD.keys()].join(", ");
    return { error: `argument(s) must be one of the following: ${names}` };
  }
  return {
    value: words.reduce((bits, word) => bits | BITS_BY_WORD.get(word)!, 0),
  };
}

/** `no`, `yes`, or the words of some metrics. */
export function formatSlotStatistics(bits: number): string {
  if (bits === 0) return "no";
  if (bits === ALL) return "yes";
  return Object.entries(SlotStatistic).filter(([, bit]) => (bits & bit) !== 0)
    .map(([word]) => word).join(" ");
}
