/** The options of streams. */

import { type Config, LONG_MAX, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";

export const STREAM_OPTIONS = [
  option.number(
    "stream-idmp-duration",
    100n,
    [1n, 86_400n],
    "Seconds for which a stream remembers the idempotency IDs of `XADD IDMP`. `XCFGSET` overrides it per stream.",
    { since: "8.6" },
  ),
  option.number(
    "stream-idmp-maxsize",
    100n,
    [1n, 10_000n],
    "Maximum number of idempotency IDs that a stream remembers per producer. `XCFGSET` overrides it per stream.",
    { since: "8.6" },
  ),
  option.number(
    "stream-node-max-bytes",
    4096n,
    [0n, LONG_MAX],
    "Maximum size of a stream node; 0 means no limit.",
    { form: "memory" },
  ),
  option.number(
    "stream-node-max-entries",
    100n,
    [0n, LONG_MAX],
    "Maximum number of entries in a stream node; 0 means no limit.",
  ),
] as const;

/** Passes the options to the core, now and after each change. */
export function followStreamOptions(config: Config, x: Exports): void {
  config.follow(STREAM_OPTIONS, (values) => {
    x.streamProducerLimits(values.streamIdmpDuration, values.streamIdmpMaxsize);
    x.streamLimits(values.streamNodeMaxBytes, values.streamNodeMaxEntries);
  });
}
