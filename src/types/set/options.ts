/** The options of sets. */

import { type Config, LONG_MAX, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";
import { threshold } from "../_threshold.ts";

export const SET_OPTIONS = [
  option.number(
    "set-max-intset-entries",
    512n,
    [0n, LONG_MAX],
    "Maximum number of members in a set of integers that is encoded as an intset.",
    { isUnsigned: true },
  ),
  option.number(
    "set-max-listpack-entries",
    128n,
    [0n, LONG_MAX],
    "Maximum number of members in a set that is encoded as a listpack.",
    { isUnsigned: true, since: "7.2" },
  ),
  option.number(
    "set-max-listpack-value",
    64n,
    [0n, LONG_MAX],
    "Maximum size in bytes of a member in a set that is encoded as a listpack.",
    { isUnsigned: true, since: "7.2" },
  ),
] as const;

/** Passes the options to the core, now and after each change. */
export function followSetOptions(config: Config, x: Exports): void {
  config.follow(SET_OPTIONS, (values) => {
    x.setLimits(
      threshold(values.setMaxIntsetEntries),
      threshold(values.setMaxListpackEntries),
      threshold(values.setMaxListpackValue),
    );
  });
}
