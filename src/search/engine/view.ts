/** The documents of an index at one moment. A document's *id* is its number plus the `firstId` of its part. */

import type { Version } from "./interfaces.ts";
import { KEYS } from "./layout.ts";
import type { Segment } from "./segment.ts";
import type { Store } from "./store.ts";

/** A segment, and those of its documents that were live. */
export interface Part {
  readonly segment: Segment;
  readonly live: number;
  readonly firstId: number;
  /** All its documents have lower numbers. */
  readonly limit: number;
}

/** It holds its segments until `release`, even beyond the end of the index. */
export class View {
  /** The oldest first. */
  readonly parts: Part[] = [];
  readonly documentCount: number = 0;
  readonly totalLength: number = 0;

  constructor(readonly store: Store) {
    const { x } = store;
    let firstId = 0;
    for (const segment of store.segments) {
      const { live, liveCount } = segment;
      if (liveCount === 0) continue;
      const limit = x.liveLimit(x.liveHold(live));
      this.parts.push({ segment: segment.hold(), live, firstId, limit });
      this.documentCount += liveCount;
      this.totalLength += x.liveTotalLength(live);
      firstId += limit;
    }
  }

  /** It may be called again. */
  release(): void {
    for (const { segment, live } of this.parts.splice(0)) {
      this.store.x.liveRelease(live);
      segment.release();
    }
  }

  partOf(id: number): Part {
    let low = 0;
    for (let high = this.parts.length - 1; low < high;) {
      const middle = low + high + 1 >> 1;
      if (this.parts[middle].firstId <= id) low = middle;
      else high = middle - 1;
    }
    return this.parts[low];
  }

  versionOf(id: number): Version {
    const { segment, firstId } = this.partOf(id);
    return { segment, doc: id - firstId };
  }

  /** The id of a key, or 0. */
  idOf(key: string): number {
    const { store } = this;
    const length = store.write(KEYS, key);
    const input = store.input(length);
    for (const { segment, live, firstId } of this.parts) {
      const doc = store.x.documentFind(segment.handle, live, input, length);
      if (doc !== 0) return firstId + doc;
    }
    return 0;
  }

  /** The key of an id; undefined if the view lacks the document, or the index no longer has the key. */
  keyOf(id: number): string | undefined {
    const { store } = this;
    const { segment, live, firstId } = this.partOf(id);
    const doc = id - firstId;
    if (!store.x.liveHas(live, doc)) return undefined;
    const key = store.returnedText(store.x.documentKey(segment.handle, doc))!;
    return segment.has(doc) || store.find(key) !== undefined ? key : undefined;
  }
}
