/** The options of strings. */

import { LONG_MAX, option } from "../../config/mod.ts";

export const STRING_OPTIONS = [
  option.number(
    "hll-sparse-max-bytes",
    3000n,
    [0n, LONG_MAX],
    "Maximum size of a HyperLogLog in the sparse encoding.",
    { isUnsigned: true, form: "memory" },
  ),
] as const;
