/** The options and results of an index, and its seam with the vector indexes. */

import type { Knn, VectorRangeNode } from "../model/query.ts";
import type { Field } from "../model/schema.ts";
import type { Work } from "../model/work.ts";

/** The names that `SCORER` accepts; the first is the default. */
export const SCORERS = [
  "BM25STD",
  "BM25",
  "TFIDF",
  "TFIDF.DOCNORM",
  "DISMAX",
  "DOCSCORE",
] as const;
export type Scorer = typeof SCORERS[number];

export interface MatchOptions {
  /** Undefined if no scores are needed, which is faster. All scores are then 0. */
  readonly scorer: Scorer | undefined;
  /**
   * Hides keys before they are counted or ranked. It is called for every match, so leave
   * it out when all keys are visible. It must not change any index.
   */
  readonly accepts?: ((key: string) => boolean) | undefined;
}

/** An order by a field for which `canSortBy` holds, or by the distance of this name. */
export interface SortOrder {
  readonly by: Field | string;
  readonly isAscending: boolean;
}

export interface SearchOptions extends MatchOptions {
  /** The most hits to return: offset plus count. */
  readonly limit: number;
  /** Undefined for descending scores, and among equals the order of indexing. */
  readonly sort?: SortOrder | undefined;
}

export interface Hit {
  readonly key: string;
  readonly score: number;
  /** The distances to the query's vectors by name, if it has any. */
  readonly distances: ReadonlyMap<string, number> | undefined;
}

export interface SearchResult {
  /** The number of all matches. */
  readonly total: number;
  readonly hits: readonly Hit[];
}

/**
 * All matches of a query, in the order of indexing, or for KNN the nearest first. The index
 * may change between batches: a key that matches all the while is returned exactly once.
 */
export interface Matches {
  /** The next batch, which is empty only at the end. */
  next(): Work<readonly Hit[]>;
  /** Frees the query. It must be called, and may be called again. */
  close(): void;
}

/** A term or tag, and the number of documents that have it. */
export interface TermCount {
  readonly term: string;
  readonly documentCount: number;
}

export interface IndexStatistics {
  readonly documentCount: number;
  /** The highest document number in use. Garbage collection lowers it. */
  readonly maxDocumentNumber: number;
  /** Distinct terms of text fields. This and the next include garbage. */
  readonly termCount: number;
  /** Postings of terms and tags. */
  readonly recordCount: number;
  /** The sum of the documents' weighted numbers of words. */
  readonly totalLength: number;
  /** Completed garbage collections. */
  readonly collectionCount: number;
  /** Terms, tags and their postings. */
  readonly postingBytes: number;
  /** Keys, lengths and scores. */
  readonly documentBytes: number;
  /** Numbers, points and sortable values. */
  readonly columnBytes: number;
  readonly vectorBytes: number;
}

/** A set of ids in the module's memory: id `i` is bit `i & 7` of the byte at `ptr + (i >> 3)`. */
export interface IdSet {
  readonly ptr: number;
  /** Ids from here on are not in the set, and their bits must not be read. */
  readonly limit: number;
  readonly count: number;
}

export interface Neighbor {
  readonly id: number;
  readonly distance: number;
}

/**
 * The index of one vector field. A key keeps its id while it is indexed, also when it is
 * updated. Ids are small, dense integers from 1, and are reused after `remove`.
 */
export interface VectorIndex {
  readonly bytes: number;
  /** Adds or replaces the vectors of a document. After `OutOfMemory`, `remove` follows. */
  set(id: number, values: readonly Uint8Array[]): void;
  /** Never fails, and ignores an id that has no vectors. */
  remove(id: number): void;
  /** At most `knn.k` distinct documents, the nearest first. */
  nearest(knn: Knn, filter: IdSet | undefined): Work<readonly Neighbor[]>;
  /** The distinct documents within the radius, in any order. */
  within(range: VectorRangeNode): Work<readonly Neighbor[]>;
  save(): Uint8Array;
  /** Fills an empty index; false if the bytes are corrupt or name an id that fails `isId`. */
  load(bytes: Uint8Array, isId: (id: number) => boolean): boolean;
  free(): void;
}
