/** The statistics of an index, which the shards of a cluster add up. */

import type { Call } from "../../../framework/call.ts";
import type { ObserverFailure } from "../../../framework/services.ts";
import type { Failures } from "../../catalog/index_state.ts";
import type { IndexStatistics } from "../../engine/mod.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";

/** `FT.INFO` advances a backfill for this long, so that a small index is complete at once. */
const BACKFILL_MS = 5;

/** Plain data, which travels as JSON. */
export interface Figures {
  readonly sums: IndexStatistics & {
    readonly indexingMs: number;
    readonly collectionMs: number;
    /** Keys that found no memory or could not be read, and are tried again. */
    readonly failedKeys: number;
  };
  /** The share of the backfill that is done. */
  readonly fraction: number;
  /** The reason why keys are missing. Older releases send only `failedKeys`. */
  readonly failure?: ObserverFailure | undefined;
  readonly failures: readonly Failures[];
}

/** This server's figures, without the errors of keys that the user may not read. */
export function figuresOf(call: Call, index: LiveIndex): Figures {
  const { services } = call;
  for (const _ of index.backfill(services.clock.monotonicMs() + BACKFILL_MS));
  const { engine, indexingMs, progress } = index;
  const isReadable = services.get(Search).readableKeys(call);
  const failures = index.failures.map(([count, reason, key]): Failures =>
    isReadable?.(key) === false ? [count, "N/A", "N/A"] : [count, reason, key]
  );
  const { failedKeys, fraction, failure } = progress;
  const sums = {
    ...engine.statistics(),
    indexingMs,
    failedKeys,
    collectionMs: index.collected.totalMs,
  };
  return { sums, fraction, failure, failures };
}

export function mergedFigures(parts: readonly Figures[]): Figures {
  return parts.reduce((total, { sums, fraction, failure, failures }) => ({
    sums: Object.fromEntries(
      Object.entries(total.sums).map((
        [name, value],
      ) => [name, value + sums[name as keyof typeof sums]]),
    ) as unknown as Figures["sums"],
    fraction: Math.min(total.fraction, fraction),
    failure: total.failure ?? failure,
    failures: total.failures.map((own, place) => {
      // A shard may not have heard of the last `FT.ALTER` yet.
      const [count = 0, reason, key] = failures[place] ?? [];
      return count === 0 ? own : [own[0] + count, reason, key];
    }),
  }));
}
