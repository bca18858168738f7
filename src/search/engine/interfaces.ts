/** The options and results of an index. */

import type { Field, Schema, VectorField } from "../model/schema.ts";
import type { Work } from "../../base/work.ts";
import type { MemoryPool } from "../aggregate/memory.ts";
import type { Segment } from "./segment.ts";

/** The parts of a schema that an index needs. Without `on`, its documents are not keys. */
export type IndexSchema =
  & Pick<Schema, "fields" | "omissions">
  & Partial<Pick<Schema, "on">>;

/** The scorers that the module computes. */
export const SCORERS = [
  "BM25STD",
  "BM25",
  "TFIDF",
  "TFIDF.DOCNORM",
  "DISMAX",
  "DOCSCORE",
] as const;
export type Scorer = typeof SCORERS[number];

/** The keys that a user may read. */
export interface ReadableKeys {
  /** Equal only for equal sets of keys. */
  readonly id: string;
  /** Each of the keys starts with one of these. */
  readonly prefixes: readonly string[];
  has(key: string): boolean;
}

/** The conditions of work that reads an index. */
export interface ViewOptions {
  /** The results are those of an index with only these keys. Undefined for all, which is faster. */
  readonly readable?: ReadableKeys | undefined;
  /** Bounds the working memory. */
  readonly memory?: MemoryPool | undefined;
}

export interface MatchOptions extends ViewOptions {
  /** Undefined if no scores are needed, which is faster. All scores are then 0. */
  readonly scorer: Scorer | undefined;
  /**
   * Hides keys before they are counted or ranked, but not from the statistics of scores. It
   * is called for every match, so leave it out when all keys are visible. It must not change
   * any index.
   */
  readonly accepts?: ((key: string) => boolean) | undefined;
  /** The most terms that one pattern matches, in byte order; unlimited by default. */
  readonly expansionsMax?: number | undefined;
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

/** One version of a key's document. */
export interface Version {
  readonly segment: Segment;
  readonly doc: number;
}

/** A key whose version at the start of the query has matched. */
export interface Hit extends Version {
  readonly key: string;
  readonly score: number;
  /** The distances to the query's vectors by name, if it has any. */
  readonly distances: Map<string, number> | undefined;
}

/** The heap of a hit with a short key. */
export const HIT_BYTES = 128;

export interface SearchResult {
  /** The number of all matches. */
  readonly total: number;
  readonly hits: readonly Hit[];
  /** Whether a pattern had more terms than `expansionsMax`. */
  readonly isTruncated: boolean;
}

/**
 * All matches of a query, in the order of indexing, or for KNN the nearest first and in one batch. The index
 * may change between batches: a key that matched at the start is returned exactly once,
 * unless it has been removed.
 */
export interface Matches {
  /** The next batch, which is empty only at the end. */
  next(): Work<readonly Hit[]>;
  /** As in {@link SearchResult}. It is known after the first batch. */
  isTruncated(): boolean;
  /** Frees the query. It must be called, and may be called again. */
  close(): void;
}

/** The first `countMax` terms from `start` on and before `end`. */
export interface TermRange {
  readonly start?: string;
  readonly end?: string;
  readonly countMax?: number;
}

export interface IndexStatistics {
  readonly documentCount: number;
  /** The documents of all segments, including removed ones that no merge has dropped. */
  readonly maxDocumentNumber: number;
  /** Distinct terms of text fields. This and the next include garbage. */
  readonly termCount: number;
  /** Postings of terms and tags. */
  readonly recordCount: number;
  /** The merges that have dropped removed documents, and the bytes of those. */
  readonly collectionCount: number;
  readonly collectedBytes: number;
  /** Terms, tags and their postings. */
  readonly postingBytes: number;
  /** Keys, lengths and scores. */
  readonly documentBytes: number;
  /** Numbers, points and sortable values. */
  readonly columnBytes: number;
  readonly vectorBytes: number;
}

/** Reads the vectors of a field from a key; undefined if the key is gone. */
export type KeyVectorReader = (
  key: string,
  field: VectorField,
) => readonly Uint8Array[] | undefined;
