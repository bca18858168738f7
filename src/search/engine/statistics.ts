/** Sums up the segments of an index. */

import { SKETCH_HASHES } from "../../core/mod.ts";
import type { IndexStatistics } from "./interfaces.ts";
import type { Segment } from "./segment.ts";
import type { Store } from "./store.ts";

/** Exact for one segment or fewer words than a sketch holds; otherwise its standard error is 3%. */
export function wordCountOf({ core, x, segments }: Store): number {
  const hashes = new Set<number>();
  let [largest, total] = [0, 0];
  for (const { handle } of segments) {
    const sketch = x.segmentSketch(handle);
    const { buffer } = core.view(sketch, x.returnedLength() & ~3).slice();
    for (const hash of new Uint32Array(buffer)) hashes.add(hash);
    largest = Math.max(largest, x.segmentWordCount(handle));
    total += x.segmentWordCount(handle);
  }
  const last = SKETCH_HASHES - 1;
  const estimate = hashes.size <= last
    ? hashes.size
    : last * 2 ** 32 / Uint32Array.from(hashes).sort()[last];
  return Math.min(Math.max(Math.round(estimate), largest), total);
}

/** The statistics that need no pass over terms. */
export function sizesOf(store: Store): Omit<IndexStatistics, "termCount"> {
  const { x, segments, documentCount, collectionCount, collectedBytes } = store;
  const sum = (of: (segment: Segment) => number): number =>
    segments.reduce((total, segment) => total + of(segment), 0);
  return {
    documentCount,
    maxDocumentNumber: sum(({ count }) => count),
    recordCount: sum(({ handle }) => x.segmentPostingCount(handle)),
    collectionCount,
    collectedBytes,
    postingBytes: sum(({ handle }) => x.segmentPostingBytes(handle)),
    documentBytes: sum(({ handle }) => x.segmentDocumentBytes(handle)),
    columnBytes: sum(({ handle }) => x.segmentColumnBytes(handle)),
    vectorBytes: sum(({ vectorBytes }) => vectorBytes),
  };
}
