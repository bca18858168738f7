/** The statistics of an index, which the shards of a cluster add up. */

import type { Call } from "../../../framework/call.ts";
import type { ObserverFailure } from "../../../framework/services.ts";
import type { Failures } from "../../catalog/index_state.ts";
import type { IndexStatistics } from "../../engine/mod.ts";
import type { Query } from "../../model/query.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";

/** `FT.INFO` advances a backfill for this long, so that a small index is complete at once. */
const BACKFILL_MS = 5;

const EVERYTHING: Query = { root: { kind: "all", weight: 1 } };
const HIDDEN: Failures = [0, "Hidden: the user may not read all keys", "N/A"];

/** Plain data, which travels as JSON. */
export interface Figures {
  readonly sums: IndexStatistics & {
    readonly indexingMs: number;
    readonly collectionMs: number;
    /** Keys that found no memory or could not be read, and are tried again. */
    readonly failedKeys: number;
  };
  /** The duration of the last step of a merge, unless it is hidden. */
  readonly lastCollectionMs?: number | undefined;
  /** The share of the backfill that is done. */
  readonly fraction: number;
  /** The reason why keys are missing. */
  readonly failure?: ObserverFailure | undefined;
  readonly failures: readonly Failures[];
}

/** Passes this server's figures to `onDone`. Of a user's part of an index, only the documents are counted. */
export function withFigures(
  call: Call,
  index: LiveIndex,
  onDone: (call: Call, figures: Figures) => void,
): void {
  const { services } = call;
  const search = services.get(Search);
  for (const _ of index.backfill(services.clock.monotonicMs() + BACKFILL_MS));
  const { engine, indexingMs, progress, failures } = index;
  const { failedKeys, fraction, failure } = progress;
  const sums = {
    ...engine.statistics(),
    indexingMs,
    failedKeys,
    collectionMs: index.collected.totalMs,
  };
  const readable = search.readableKeys(call, index);
  if (readable === undefined) {
    const lastCollectionMs = index.collected.lastMs;
    return onDone(call, {
      sums,
      lastCollectionMs,
      fraction,
      failure,
      failures,
    });
  }
  const zeros = Object.fromEntries(Object.keys(sums).map((name) => [name, 0]));
  const options = { readable, scorer: undefined, limit: 0 };
  search.run(call, index, engine.search(EVERYTHING, options), {
    timeoutMs: search.options.searchTimeout,
    takesIndexAsIs: true,
    onDone: (later, { total }) =>
      onDone(later, {
        sums: { ...sums, ...zeros, documentCount: total },
        fraction: Math.floor(fraction),
        failure,
        failures: failures.map(() => HIDDEN),
      }),
  });
}

export function mergedFigures(parts: readonly Figures[]): Figures {
  return parts.reduce((total, { sums, fraction, failure, failures }) => ({
    sums: Object.fromEntries(
      Object.entries(total.sums).map((
        [name, value],
      ) => [name, value + sums[name as keyof typeof sums]]),
    ) as unknown as Figures["sums"],
    lastCollectionMs: total.lastCollectionMs,
    fraction: Math.min(total.fraction, fraction),
    failure: total.failure ?? failure,
    failures: total.failures.map((own, place) => {
      // A shard may not have heard of the last `FT.ALTER` yet.
      const [count = 0, reason, key] = failures[place] ?? [];
      return count === 0 ? own : [own[0] + count, reason, key];
    }),
  }));
}
