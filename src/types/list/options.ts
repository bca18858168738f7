/** The options of lists. */

import { type Config, INT_MAX, INT_MIN, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";

export const LIST_OPTIONS = [
  option.number(
    "list-max-listpack-size",
    -2n,
    [INT_MIN, INT_MAX],
    "Maximum number of elements in a list node. A negative value limits its size instead: -1 to -5 stand for 4 to 64 KiB.",
    { alias: "list-max-ziplist-size" },
  ),
  option.number(
    "list-compress-depth",
    0n,
    [0n, INT_MAX],
    "Number of nodes at each end of a list that stay uncompressed; 0 disables compression.",
  ),
] as const;

/** Passes the options to the core, now and after each change. */
export function followListOptions(config: Config, x: Exports): void {
  config.follow(LIST_OPTIONS, (values) => {
    x.listConfigure(values.listMaxListpackSize, values.listCompressDepth);
  });
}
