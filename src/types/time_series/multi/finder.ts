/** The series that a query by labels finds (node/label_indexes.ts). */

import type { Label } from "../label.ts";

/** A series as the index knows it. */
export interface IndexedSeries {
  readonly key: string;
  readonly labels: readonly Label[];
  /** The key has a TTL, which may have passed. */
  readonly mayExpire: boolean;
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
