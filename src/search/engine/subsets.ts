/** The documents of a segment that users may read (`asm/search/subset.ts`), with a cache. */

import type { Work } from "../../base/work.ts";
import type { ReadableKeys } from "./interfaces.ts";
import { KEYS } from "./layout.ts";
import type { Segment } from "./segment.ts";
import type { Store } from "./store.ts";

/** The subsets that a segment keeps, at one bit per document each. */
const CACHED_MAX = 32;
/** Keys that are tested between two yields. */
const STEP_KEYS = 1024;

/** The part of one of a segment's live sets that has readable keys. The caller must release it. */
export function* readablePart(
  store: Store,
  segment: Segment,
  live: number,
  keys: ReadableKeys,
): Work<number> {
  const { x } = store;
  const { subsets } = segment;
  const limit = x.liveLimit(live);
  let subset = subsets.get(keys.id) ??
    (yield* subsetOf(store, segment, limit, keys));
  // Another query may have made one meanwhile.
  if (subsets.get(keys.id) !== subset) x.liveRelease(subsets.get(keys.id) ?? 0);
  subsets.delete(keys.id);
  for (const [id, oldest] of subsets) {
    if (subsets.size < CACHED_MAX) break;
    subsets.delete(id);
    x.liveRelease(oldest);
  }
  let part = 0;
  try {
    // Only the mutable segment grows. It is small, and has no pages whose reading could fail.
    const known = x.liveLimit(subset);
    if (known < limit) subset = x.subsetExtend(subset, limit);
    for (let doc = known; doc < limit; doc++) {
      addIfReadable(store, segment, subset, doc, keys);
    }
    part = x.subsetNew(limit);
    x.subsetIntersect(part, subset, segment.handle, live);
    return part;
  } catch (error) {
    x.liveRelease(part);
    throw error;
  } finally {
    subsets.set(keys.id, subset);
  }
}

function addIfReadable(
  store: Store,
  { handle }: Segment,
  subset: number,
  doc: number,
  keys: ReadableKeys,
): void {
  const key = store.returnedText(store.x.documentKey(handle, doc));
  if (key !== undefined && keys.has(key)) {
    store.x.subsetAdd(subset, handle, doc);
  }
}

/** Tests only the keys with the right prefixes, so that a small tenant pays for its own. */
function* subsetOf(
  store: Store,
  segment: Segment,
  limit: number,
  keys: ReadableKeys,
): Work<number> {
  const { x, pool } = store;
  const candidates = x.subsetNew(limit);
  let subset = 0;
  try {
    for (const prefix of keys.prefixes) {
      for (let from: string | undefined = KEYS + prefix; from !== undefined;) {
        const length = store.write(from, "");
        from = store.returnedText(x.termsMark(
          store.handle,
          segment.handle,
          candidates,
          length,
          KEYS.length + prefix.length,
        ));
        yield;
      }
    }
    subset = x.subsetNew(limit);
    let count = 0;
    for (let doc = 0; (doc = x.liveAfter(candidates, doc)) !== 0;) {
      addIfReadable(store, segment, subset, doc, keys);
      if (++count % STEP_KEYS === 0 || pool.isPauseDue) yield;
    }
    return x.liveHold(subset);
  } finally {
    x.liveRelease(candidates);
    x.liveRelease(subset);
  }
}
