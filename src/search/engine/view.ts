/** The documents of an index at one moment. A document's *id* is its number plus the `firstId` of its part. */

import type { Work } from "../../base/work.ts";
import { Budget } from "../aggregate/memory.ts";
import type { ReadableKeys, Version, ViewOptions } from "./interfaces.ts";
import { KEYS } from "./layout.ts";
import type { Segment } from "./segment.ts";
import type { Store } from "./store.ts";
import { readablePart } from "./subsets.ts";

/** A segment, and those of its documents that were live or lenders. */
export interface Part {
  readonly segment: Segment;
  readonly live: number;
  readonly lenders: number;
  readonly firstId: number;
  /** All its documents have lower numbers. */
  readonly limit: number;
}

/** It holds its segments until `release`, even beyond the end of the index. */
export class View {
  /** The oldest first. */
  readonly parts: Part[] = [];
  documentCount = 0;
  totalLength = 0;
  /** Whether no result may depend on the documents that the live sets lack. Estimates and graphs do. */
  readonly isRestricted: boolean;
  /** The working memory of its users, until `release`. */
  readonly budget: Budget | undefined;
  /** Present until `restrict` has ended. */
  #readable: ReadableKeys | undefined;

  constructor(readonly store: Store, { readable, memory }: ViewOptions = {}) {
    this.isRestricted = readable !== undefined;
    this.#readable = readable;
    this.budget = memory && new Budget(memory);
    const { x } = store;
    let firstId = 0;
    for (const segment of store.segments) {
      const { live, liveCount } = segment;
      if (liveCount === 0 && segment.lenderCount === 0) continue;
      const lenders = x.liveHold(segment.lenders);
      const limit = x.liveLimit(x.liveHold(live));
      this.parts.push({
        segment: segment.hold(),
        live,
        lenders,
        firstId,
        limit,
      });
      this.documentCount += liveCount;
      this.totalLength += x.liveTotalLength(live);
      firstId += limit;
    }
  }

  /** Work that first takes the keys that may not be read out of the view. */
  restricted<Result>(work: Work<Result>): Work<Result> {
    return this.#readable ? this.#restrict(this.#readable, work) : work;
  }

  *#restrict<Result>(keys: ReadableKeys, work: Work<Result>): Work<Result> {
    const { parts, store, store: { x } } = this;
    for (const [at, part] of parts.entries()) {
      const live = yield* readablePart(store, part.segment, part.live, keys);
      this.documentCount -= x.liveCount(part.live) - x.liveCount(live);
      this.totalLength -= x.liveTotalLength(part.live) -
        x.liveTotalLength(live);
      x.liveRelease(part.live);
      parts[at] = { ...part, live };
    }
    this.#readable = undefined;
    return yield* work;
  }

  /** It may be called again. */
  release(): void {
    this.budget?.close();
    while (this.parts.length > 0) {
      const { segment, live, lenders } = this.parts.pop()!;
      this.store.x.liveRelease(live);
      this.store.x.liveRelease(lenders);
      segment.release();
    }
  }

  partOf(id: number): Part {
    return this.parts[this.partIndexOf(id)];
  }

  partIndexOf(id: number): number {
    let low = 0;
    for (let high = this.parts.length - 1; low < high;) {
      const middle = low + high + 1 >> 1;
      if (this.parts[middle].firstId <= id) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** The live document that has the vectors of an id: itself, its borrower, or else 0. */
  ownerOf(id: number): number {
    const { parts, store, store: { x } } = this;
    const at = this.partIndexOf(id);
    const { segment: { handle }, live, lenders, firstId } = parts[at];
    const doc = id - firstId;
    if (x.liveHas(live, doc)) return id;
    if (!x.liveHas(lenders, doc)) return 0;
    for (let later = parts.length - 1; later > at; later--) {
      const part = parts[later];
      const found = x.documentFindSame(
        store.handle,
        handle,
        doc,
        part.segment.handle,
        part.live,
      );
      if (found !== 0) return part.firstId + found;
    }
    return 0;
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
