/** The series that a query by labels finds (node/label_indexes.ts). */

import type { Work } from "../../../base/work.ts";
import type { Label } from "../label.ts";
import type { Matcher } from "./filter.ts";

/** A series as the index knows it. */
export interface IndexedSeries {
  readonly key: string;
  /** The key has a TTL, which may have passed. */
  readonly mayExpire: boolean;
}

/** An inverted index from labels to the series of one database. It throws `OutOfMemory` and `StoreUnreadable`. */
export interface LabelIndex {
  /** Adds or replaces a series. Without labels, removes it. */
  set(key: string, labels: readonly Label[], mayExpire: boolean): void;
  clear(): void;
  /**
   * The series that satisfy all matchers, in any order. Without matchers, all that have a label.
   * Undefined if the index was cleared meanwhile.
   */
  find(filter: readonly Matcher[]): Work<IndexedSeries[] | undefined>;
}

export function byBytes(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0;
}

/** Orders series by the bytes of their keys. */
export function byKey(
  one: { readonly key: string },
  other: { readonly key: string },
): number {
  return byBytes(one.key, other.key);
}
