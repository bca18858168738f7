/** The options of hashes. */

import { type Config, LONG_MAX, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";
import { threshold } from "../_threshold.ts";

export const HASH_OPTIONS = [
  option.number(
    "hash-max-listpack-entries",
    512n,
    [0n, LONG_MAX],
    "Maximum number of fields in a hash that is encoded as a listpack.",
    { isUnsigned: true, alias: "hash-max-ziplist-entries" },
  ),
  option.number(
    "hash-max-listpack-value",
    64n,
    [0n, LONG_MAX],
    "Maximum size of a field or value in a hash that is encoded as a listpack.",
    { isUnsigned: true, form: "memory", alias: "hash-max-ziplist-value" },
  ),
] as const;

/** Passes the options to the core, now and after each change. */
export function followHashOptions(config: Config, x: Exports): void {
  config.follow(HASH_OPTIONS, (values) => {
    x.hashLimits(
      threshold(values.hashMaxListpackEntries),
      threshold(values.hashMaxListpackValue),
    );
  });
}
