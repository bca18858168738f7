/** The lenders of vectors (`asm/search/lenders.ts`) in writes and in the filters of queries. */

import type { Work } from "../../base/work.ts";
import type { AnalyzedDocument } from "../model/document.ts";
import type { DocumentSet, Filter } from "../vector/mod.ts";
import type { Version } from "./interfaces.ts";
import type { Store } from "./store.ts";
import type { View } from "./view.ts";

/** More vectors in a field would take too long to compare. */
const LENT_VECTORS_MAX = 256;
/** Keys that are looked up between two yields. */
const STEP_LOOKUPS = 512;

/** The key's lender or live document, if it can lend all vectors of the key's next document. */
export function lenderFor(
  store: Store,
  key: string,
  live: Version,
  { vectors }: AnalyzedDocument,
): Version | undefined {
  const needsGraph = vectors.some(({ field, values }) =>
    field.algorithm === "HNSW" && values.length > 0
  );
  if (!needsGraph) return undefined;
  const version = store.findLender(key) ?? live;
  const { segment, doc } = version;
  const isSame = segment.isSealed && segment.vectors.every((codes) => {
    const { position } = codes.field;
    const values =
      vectors.find(({ field }) => field.position === position)?.values ?? [];
    return values.length <= LENT_VECTORS_MAX && codes.has(doc, values);
  });
  return isSame ? version : undefined;
}

/** Passes the matches of one part of a view, and its lenders whose borrowers match. */
export class PartFilter implements Filter {
  readonly count: number;
  readonly #view: View;
  readonly #matches: readonly DocumentSet[];
  readonly #at: number;
  readonly #lenderCount: number;
  readonly #laterMatchCount: number = 0;

  /** `matches` has those of each part, and `at` is the index of this one. */
  constructor(view: View, matches: readonly DocumentSet[], at: number) {
    const { parts, store: { x } } = view;
    this.#view = view;
    this.#matches = matches;
    this.#at = at;
    this.#lenderCount = x.liveCount(parts[at].lenders);
    this.count = matches[at].count;
    if (this.#lenderCount === 0) return;
    let laterCount = 0;
    for (let later = at + 1; later < parts.length; later++) {
      this.#laterMatchCount += matches[later].count;
      laterCount += x.liveCount(parts[later].live);
    }
    this.count += Math.ceil(
      this.#lenderCount * this.#laterMatchCount / Math.max(1, laterCount),
    );
  }

  has(doc: number): boolean {
    if (this.#matches[this.#at].has(doc)) return true;
    if (this.#laterMatchCount === 0) return false;
    const view = this.#view;
    const owner = view.ownerOf(view.parts[this.#at].firstId + doc);
    const at = view.partIndexOf(owner);
    return this.#matches[at].has(owner - view.parts[at].firstId);
  }

  *list(): Work<Uint32Array> {
    const own = this.#matches[this.#at].toArray();
    if (this.#laterMatchCount === 0) return own;
    const docs = Array.from(own);
    const lookups = this.#lenderCount < this.#laterMatchCount
      ? this.#fromLenders()
      : this.#fromMatches();
    let count = 0;
    for (const doc of lookups) {
      if (doc !== 0) docs.push(doc);
      if (++count % STEP_LOOKUPS === 0 || this.#view.store.pool.isPauseDue) {
        yield;
      }
    }
    return new Uint32Array(docs);
  }

  /** Each lender if it passes, or else 0. */
  *#fromLenders(): Generator<number> {
    const { parts, store: { x } } = this.#view;
    const { lenders } = parts[this.#at];
    for (let doc = 0; (doc = x.liveAfter(lenders, doc)) !== 0;) {
      yield this.has(doc) ? doc : 0;
    }
  }

  /** For each match of the later parts, its lender in this one, or else 0. */
  *#fromMatches(): Generator<number> {
    const { parts, store } = this.#view;
    const { segment, lenders } = parts[this.#at];
    for (let later = this.#at + 1; later < parts.length; later++) {
      const source = parts[later].segment.handle;
      for (const doc of this.#matches[later].toArray()) {
        yield store.x.documentFindSame(
          store.handle,
          source,
          doc,
          segment.handle,
          lenders,
        );
      }
    }
  }
}
