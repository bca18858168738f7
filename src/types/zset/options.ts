/** The options of sorted sets. */

import { type Config, LONG_MAX, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";
import { threshold } from "../_threshold.ts";

export const ZSET_OPTIONS = [
  option.number(
    "zset-max-listpack-entries",
    128n,
    [0n, LONG_MAX],
    "Maximum number of members in a sorted set that is encoded as a listpack.",
    { isUnsigned: true, alias: "zset-max-ziplist-entries" },
  ),
  option.number(
    "zset-max-listpack-value",
    64n,
    [0n, LONG_MAX],
    "Maximum size of a member in a sorted set that is encoded as a listpack.",
    { isUnsigned: true, form: "memory", alias: "zset-max-ziplist-value" },
  ),
] as const;

/** Passes the options to the core, now and after each change. */
export function followZsetOptions(config: Config, x: Exports): void {
  config.follow(ZSET_OPTIONS, (values) => {
    x.zsetLimits(
      threshold(values.zsetMaxListpackEntries),
      threshold(values.zsetMaxListpackValue),
    );
  });
}
