/** The service that finds series by their labels. node/label_indexes.ts implements it. */

import type { Label } from "../label.ts";
import type { Matcher } from "./filter.ts";

/** A series as the index knows it. */
export interface IndexedSeries {
  readonly key: string;
  readonly labels: readonly Label[];
  /** The key has a TTL, which may have passed. */
  readonly mayExpire: boolean;
}

/** Finds series on this node, and asks the other shards of a cluster. */
export interface SeriesFinder<Call> {
  /** Whether other nodes have some of the keys. */
  readonly spansShards: boolean;
  /**
   * Passes the matching series of the client's database, ordered by key, to `onFound`,
   * which replies. The client waits while the index is being built. `scope` names the
   * slots that this shard must have (decision 0081). Throws `ClientError`.
   */
  find(
    call: Call,
    filter: readonly Matcher[],
    scope: string | undefined,
    onFound: (call: Call, found: IndexedSeries[]) => void,
  ): void;
  /** Sends `name`, a scope and `args` to every shard. `onDone` replies. Throws `ClientError`. */
  askShards(
    call: Call,
    name: string,
    args: readonly string[],
    onDone: (call: Call, replies: Uint8Array[]) => void,
  ): void;
}

/** Orders series by the bytes of their keys. */
export function byKey(
  one: { readonly key: string },
  other: { readonly key: string },
): number {
  return one.key < other.key ? -1 : one.key > other.key ? 1 : 0;
}
