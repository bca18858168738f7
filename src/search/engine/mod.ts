/**
 * One search index (decision 0078). Its data is in the search module, `asm/search`.
 * Methods throw `OutOfMemory` and `StoreUnreadable`. Work that is resumed after `free` throws
 * `SearchError`, and work that has begun must be run to its end or ended with `return`.
 */

import type { LazyPieces, PieceReader, Pieces } from "../../base/pieces.ts";
import { CAP_DATA, CAP_NONE } from "../../core/mod.ts";
import type { AnalyzedDocument } from "../model/document.ts";
import type { Query, TermPattern } from "../model/query.ts";
import type { Field, TagField } from "../model/schema.ts";
import { STEP_ITEMS, type Work } from "../../base/work.ts";
import { Execution } from "./execution.ts";
import type {
  IndexSchema,
  IndexStatistics,
  KeyVectorReader,
  Matches,
  MatchOptions,
  Scorer,
  SearchOptions,
  SearchResult,
  TermRange,
  Version,
  ViewOptions,
} from "./interfaces.ts";
import { tagNamespace } from "./layout.ts";
import { lenderFor } from "./lenders.ts";
import type { Pressure } from "./merge_policy.ts";
import { Merger } from "./merger.ts";
import type { Pool } from "./pool.ts";
import { type ScoreParts, scorePartsOf } from "./score_parts.ts";
import { checkpointState, loadState, snapshotState } from "./state.ts";
import { sizesOf, wordCountOf } from "./statistics.ts";
import { Store } from "./store.ts";
import { matchingTerms } from "./terms.ts";
import { View } from "./view.ts";
import { putDocument } from "./writer.ts";

export * from "./interfaces.ts";
export { canSortBy } from "./layout.ts";
export type { Part, ScoreParts } from "./score_parts.ts";
export { Pool } from "./pool.ts";

/** The effort that a write spends on each merge: for a byte that it adds, and for a removal. */
const BYTE_EFFORT = 4;
const REMOVAL_EFFORT = 1000;

export class Index {
  /** `load` replaces both. */
  merger: Merger;
  #store: Store;
  readonly #readVectors: KeyVectorReader;
  /** The views of running work, each with its query if it has one. */
  readonly #views = new Map<View, Execution | undefined>();

  constructor(
    pool: Pool,
    schema: IndexSchema,
    readVectors: KeyVectorReader = () => undefined,
  ) {
    this.#store = new Store(pool, schema);
    this.merger = new Merger(this.#store);
    this.#readVectors = readVectors;
  }

  get documentCount(): number {
    return this.#store.documentCount;
  }

  /** The sealed segments. */
  get segmentCount(): number {
    return this.#store.segments.length - 1;
  }

  /** Whether a segment has lost a page, so that the index must be rebuilt. */
  get isCorrupt(): boolean {
    return this.#store.segments.some(({ file }) => file?.isCorrupt);
  }

  has(key: string): boolean {
    this.#store.pool.trim();
    return this.#store.find(key) !== undefined;
  }

  /** The keys that the index has at the first step, except those that are removed before their turn. */
  *keys(): Generator<string> {
    const view = this.#open();
    try {
      for (const { firstId, limit } of view.parts) {
        for (let doc = 1; doc < limit && this.#views.has(view); doc++) {
          const key = view.keyOf(firstId + doc);
          if (key === undefined) continue;
          view.store.pool.trim();
          yield key;
        }
      }
    } finally {
      this.#close(view);
    }
  }

  /** Whether the key's document was put with this digest. */
  hasDigest(key: string, digest: number): boolean {
    const { layout: { digestColumn }, pool, x } = this.#store;
    if (digestColumn === undefined) return false;
    pool.trim();
    const version = this.#store.find(key);
    return version !== undefined &&
      x.documentNumberIn(version.segment.handle, version.doc, digestColumn) ===
        digest;
  }

  /** Adds or replaces a document. If it throws, it has tried to remove the key. */
  put(key: string, document: AnalyzedDocument, digest?: number): void {
    const store = this.#store;
    store.pool.trim();
    const live = store.find(key);
    const lender = live && lenderFor(store, key, live, document);
    const borrows = lender !== undefined;
    if (live !== undefined) store.remove(key, live, lender === live);
    let effort = 0;
    try {
      if (!borrows) store.removeLender(key);
      if (live !== undefined) this.merger.pay(REMOVAL_EFFORT);
      this.merger.makeRoom();
      const bytesBefore = store.core.usedBytes;
      // Writes leave headroom in the module for queries and merges.
      store.x.memoryCap(CAP_DATA);
      putDocument(store, key, document, digest, borrows);
      effort = Math.max(0, store.core.usedBytes - bytesBefore) * BYTE_EFFORT;
    } catch (error) {
      if (live !== undefined) store.lossCount++;
      throw error;
    } finally {
      store.x.memoryCap(CAP_NONE);
    }
    for (const { field, values } of borrows ? [] : document.vectors) {
      const codes = store.mutable.vectors[store.layout.vectorIndexOf(field)];
      effort += values.length * codes.linkingEffort;
    }
    this.merger.pay(effort);
  }

  /** Returns whether the key was in the index. */
  remove(key: string): boolean {
    const store = this.#store;
    store.pool.trim();
    const live = store.find(key);
    if (live !== undefined) store.remove(key, live, false);
    store.removeLender(key);
    if (live !== undefined) this.merger.pay(REMOVAL_EFFORT);
    return live !== undefined;
  }

  /** Removes a key whose update has failed. Queries that have begun would miss it, so they fail. */
  removeFailed(key: string): void {
    if (this.remove(key)) this.#store.lossCount++;
  }

  /** The best matches of a query, and the number of all. */
  search(query: Query, options: SearchOptions): Work<SearchResult> {
    return this.#withView(
      options,
      (view) => this.#execution(view, query, options).search(options),
    );
  }

  /** All matches of a query among the documents that the index has now. */
  matches(query: Query, options: MatchOptions): Matches {
    const view = this.#open(options);
    const execution = this.#execution(view, query, options);
    const { lossCount } = view.store;
    return {
      next: () =>
        view.store.guard(view.restricted(execution.nextBatch()), lossCount),
      isTruncated: () => execution.isTruncated,
      close: () => this.#close(view),
    };
  }

  /** How the scores of some keys come about. */
  scoreParts(
    query: Query,
    options: MatchOptions & { readonly scorer: Scorer },
    keys: readonly string[],
  ): Work<Map<string, ScoreParts>> {
    return this.#withView(options, (view) =>
      scorePartsOf(
        this.#execution(view, query, options),
        query.root,
        options.scorer,
        keys,
      ));
  }

  #open(options?: ViewOptions): View {
    const view = new View(this.#store, options);
    this.#views.set(view, undefined);
    return view;
  }

  #execution(view: View, query: Query, options: MatchOptions): Execution {
    const execution = new Execution(view, this.#readVectors, query, options);
    this.#views.set(view, execution);
    return execution;
  }

  #close(view: View): void {
    this.#views.get(view)?.close();
    this.#views.delete(view);
    view.release();
  }

  *#withView<Result>(
    options: ViewOptions,
    work: (view: View) => Work<Result>,
  ): Work<Result> {
    const view = this.#open(options);
    try {
      return yield* view.store.guard(
        view.restricted(work(view)),
        view.store.lossCount,
      );
    } finally {
      this.#close(view);
    }
  }

  /**
   * The value by which a key sorts, if it has one and `canSortBy` holds for the field. A
   * version of the key saves its lookup, unless it has been replaced.
   */
  sortValue(
    key: string,
    field: Field,
    known?: Version,
  ): string | number | undefined {
    const store = this.#store;
    store.pool.trim();
    const column = store.layout.sortColumns[field.position];
    const version = known?.segment.has(known.doc) ? known : store.find(key);
    if (version === undefined || column === undefined) return undefined;
    if (field.type !== "NUMERIC") return store.textIn(version, column);
    const number = store.x.documentNumberIn(
      version.segment.handle,
      version.doc,
      column,
    );
    return Number.isNaN(number) ? undefined : number;
  }

  /** The words of text fields that match a pattern. */
  terms(pattern: TermPattern, options: ViewOptions = {}): Work<Set<string>> {
    return this.#withView(options, function* (view) {
      const terms = new Set<string>();
      for (const { words } of view.store.layout.scopesOf(undefined)) {
        for (const term of yield* matchingTerms(view, words, pattern)) {
          if (terms.add(term).size % STEP_ITEMS === 0) yield;
        }
      }
      return terms;
    });
  }

  /** The distinct tags of a field, in byte order. */
  tagValues(
    field: TagField,
    range?: TermRange,
    options: ViewOptions = {},
  ): Work<string[]> {
    const all = { kind: "prefix", text: "" } as const;
    return this.#withView(
      options,
      (view) => matchingTerms(view, tagNamespace(field), all, range),
    );
  }

  sizes(): ReturnType<typeof sizesOf> {
    return sizesOf(this.#store);
  }

  statistics(): IndexStatistics {
    return { ...this.sizes(), termCount: wordCountOf(this.#store) };
  }

  /** Merges segments for about a millisecond, if that is due. Returns whether more is. */
  merge(pressure: Pressure): boolean {
    return this.merger.work(pressure);
  }

  /** The state at this moment, with all its data. It stays valid until it is released. */
  save(): LazyPieces {
    this.merger.seal();
    return snapshotState(this.#store);
  }

  /** The state at this moment, which refers to the pool's page files for its data. */
  checkpoint(): Pieces {
    this.merger.seal();
    return checkpointState(this.#store);
  }

  /** Replaces the contents with a saved state. If that is unusable, returns false and changes nothing. */
  load(reader: PieceReader): boolean {
    const store = new Store(this.#store.pool, this.#store.schema);
    const merger = new Merger(store);
    try {
      if (!loadState(store, reader)) return false;
      for (const one of store.segments) {
        store.noteGarbage(one, one.garbageShare);
      }
      merger.seal();
      this.free();
      [this.#store, this.merger] = [store, merger];
      return true;
    } finally {
      if (this.#store !== store) store.free();
    }
  }

  free(): void {
    for (const view of this.#views.keys()) this.#close(view);
    this.merger.stop();
    this.#store.free();
  }
}
