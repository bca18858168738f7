/** The options of arrays. */

import { type Config, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";

export const ARRAY_OPTIONS = [
  option.number(
    "array-slice-size",
    4096n,
    [256n, 65536n],
    "Number of indexes per slice in new arrays. It must be a power of two.",
    {
      validate: (value) =>
        (value & value - 1n) === 0n
          ? null
          : "array-slice-size must be a power of two",
      since: "8.8",
    },
  ),
  option.number(
    "array-sparse-kmax",
    10n,
    [0n, 256n],
    "Maximum number of values in a sparse array slice; 0 disables the sparse encoding.",
    { since: "8.8" },
  ),
  option.number(
    "array-sparse-kmin",
    5n,
    [0n, 256n],
    "Number of values at which a dense array slice becomes sparse again. It must be less than `array-sparse-kmax`.",
    { since: "8.8" },
  ),
] as const;

/** Passes the options to the core, now and after each change. */
export function followArrayOptions(config: Config, x: Exports): void {
  config.follow(ARRAY_OPTIONS, (values) => {
    x.arrayLimits(
      values.arraySliceSize,
      values.arraySparseKmax,
      values.arraySparseKmin,
    );
  });
  const sparse = ARRAY_OPTIONS.filter(({ name }) =>
    name !== "array-slice-size"
  );
  config.onChange(sparse, () => {
    const { arraySparseKmax, arraySparseKmin } = config.valuesOf(ARRAY_OPTIONS);
    return arraySparseKmax === 0 || arraySparseKmin < arraySparseKmax
      ? null
      : "array-sparse-kmin must be less than array-sparse-kmax";
  });
}
