/** The options that give a new filter its defaults, and the ranges that commands share with them. */

import { option, parseDouble } from "../../config/mod.ts";
import { integerOption } from "../_bf_module.ts";

export const CAPACITY_MAX = 2 ** 30;
export const EXPANSION_MAX = 32768;
/** A larger error rate is accepted, and lowered to this one. */
export const ERROR_RATE_CAP = 0.25;

/** An error rate, with the text that `CONFIG GET` returns for it. */
export interface ErrorRate {
  readonly rate: number;
  readonly text: string;
}

const DEFAULT_ERROR_RATE: ErrorRate = { rate: 0.01, text: "0.01" };

export function isErrorRate(rate: number): boolean {
  return rate > 0 && rate < 1;
}

function parseErrorRate([text]: readonly string[]): option.Parsed<ErrorRate> {
  const rate = parseDouble(text);
  if (rate === null) return { error: "Invalid value for `bf-error-rate`" };
  if (!isErrorRate(rate)) {
    return {
      error:
        "Value for `bf-error-rate` must be in the range (0.000000, 1.000000)",
    };
  }
  return {
    value: rate > ERROR_RATE_CAP
      ? { rate: ERROR_RATE_CAP, text: String(ERROR_RATE_CAP) }
      : { rate, text },
  };
}

/** The `bf-*` options. */
export const BLOOM_OPTIONS = [
  option.special(
    "bf-error-rate",
    "False positive rate of a Bloom filter that is created without one; at most 0.25.",
    {
      default: () => DEFAULT_ERROR_RATE,
      parse: parseErrorRate,
      format: ({ text }) => text,
      rewrite: ({ rate, text }) => [{
        line: `bf-error-rate ${text}`,
        isForced: rate !== DEFAULT_ERROR_RATE.rate,
      }],
    },
    { since: "8" },
  ),
  integerOption(
    "bf-initial-size",
    100n,
    [1n, BigInt(CAPACITY_MAX)],
    "Capacity of a Bloom filter that is created without one.",
  ),
  integerOption(
    "bf-expansion-factor",
    2n,
    [0n, BigInt(EXPANSION_MAX)],
    "Factor by which a full Bloom filter grows, unless it is created with another; with 0, no new filter grows.",
  ),
] as const;
