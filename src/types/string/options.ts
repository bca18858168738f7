/** The options of strings. */

import { type Config, LONG_MAX, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";

export const STRING_OPTIONS = [
  option.number(
    "hll-sparse-max-bytes",
    3000n,
    [0n, LONG_MAX],
    "Maximum size of a HyperLogLog in the sparse encoding.",
    { isUnsigned: true, form: "memory" },
  ),
] as const;

/** Passes the limits of strings to the core's kernels, now and after each change. */
export function followStringOptions(config: Config, x: Exports): void {
  const apply = (): null => {
    x.stringLimits(
      Math.min(config.values.protoMaxBulkLen, 0xffffffff),
      Math.min(config.valuesOf(STRING_OPTIONS).hllSparseMaxBytes, 0xffffffff),
    );
    return null;
  };
  config.follow(STRING_OPTIONS, apply);
  config.onChange(["proto-max-bulk-len"], apply);
}
