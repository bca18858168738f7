/**
 * One vector query, by filter and refine. The codes give candidates with lower bounds of
 * their distances. These are re-ranked with the vectors in their keys, the lowest bound
 * first, until no other can be in the result. The segments are searched in turn, and what
 * the earlier ones have found spares most re-ranking in the later ones.
 */

import { SearchError } from "../model/errors.ts";
import type { Knn, VectorQuery } from "../model/query.ts";
import type { Work } from "../../base/work.ts";
import { type Candidates, type Codes, rounded, type Slice } from "./codes.ts";
import type { Filter } from "./filter.ts";

export interface Neighbor {
  readonly id: number;
  readonly distance: number;
}

/** The index around a search. */
export interface VectorSource {
  /** Whether the result must not depend on the documents that the query skips, as a traversal does. */
  readonly isExact: boolean;
  /** Accounts for the memory of one more neighbor. */
  holdNeighbor(): void;
  /** The live document for which the codes of an id stand, or 0. */
  ownerOf(id: number): number;
  /** Reads a document's vectors from its key; undefined if the query must skip the document. */
  vectorsOf(id: number): readonly Uint8Array[] | undefined;
  /** Runs a call that may fetch many pages, and may run it again. */
  inSteps<Result>(read: () => Result): Work<Result>;
}

/** The most documents that the vector clauses of a query may match. */
const NEIGHBORS_MAX = 1_000_000;

export function checkNeighborCount(count: number): void {
  if (count <= NEIGHBORS_MAX) return;
  throw new SearchError(
    `The vector clauses match more than ${NEIGHBORS_MAX} documents`,
    "LIMIT_OVER",
  );
}

/** A traversal costs as much as a scan of this many vectors for each one that it keeps. */
const TRAVERSAL_COST = 12;
/** A traversal does not yield. A query that needs a wider one scans. */
const TRAVERSAL_EF_MAX = 4096;
/** Candidates beyond `k`, so that the first search usually finds one that is out of reach. */
const SPARE_CANDIDATES = 8;
/** The components that are scanned, and those that are re-ranked, between two yields. */
const SCANNED_COMPONENTS = 1 << 20;
const RANKED_COMPONENTS = 1 << 14;
/** The cost of a vector apart from its components, in components. */
const VECTOR_OVERHEAD = 128;

function byDistance(a: Neighbor, b: Neighbor): number {
  return a.distance - b.distance || a.id - b.id;
}

/** Neighbors are found almost in order, so up to this many are sorted faster by insertion. */
const INSERTED_MAX = 64;

function sortByInsertion(neighbors: Neighbor[]): void {
  for (let end = 1; end < neighbors.length; end++) {
    const neighbor = neighbors[end];
    let at = end;
    for (; at > 0 && byDistance(neighbors[at - 1], neighbor) > 0; at--) {
      neighbors[at] = neighbors[at - 1];
    }
    neighbors[at] = neighbor;
  }
}

export class VectorSearch {
  /** The codes of the current segment, and the id of its document 0. */
  #codes!: Codes;
  #firstId = 0;
  readonly #query: Uint8Array;
  readonly #source: VectorSource;
  readonly #k: number;
  /** No farther document is in the result: the radius, or the k-th distance so far. */
  #limit: number;
  /** Whether `k` documents are within the limit. */
  #isFull = false;
  /** The documents found so far, in no order. */
  readonly neighbors: Neighbor[] = [];
  /** The segment's documents that were ranked after traversals, which a scan must skip. */
  readonly #traversedIds = new Set<number>();
  /** The documents of this segment and those before. */
  #documentCount = 0;
  /** The cost of an average document, in components. */
  #documentCost = 0;
  #costSinceYield = 0;
  #heldCount = 0;

  /** A search for at most `k` documents within `radius`. Either may be infinite. */
  constructor(
    query: VectorQuery,
    k: number,
    radius: number,
    source: VectorSource,
  ) {
    this.#query = query.vector;
    this.#source = source;
    this.#k = k;
    this.#limit = rounded(query.field, radius);
  }

  #enter(codes: Codes, firstId: number): void {
    this.#codes = codes;
    this.#firstId = firstId;
    this.#documentCount += codes.documentCount;
    if (this.#traversedIds.size > 0) this.#traversedIds.clear();
    this.#documentCost = (codes.field.dimension + VECTOR_OVERHEAD) *
      Math.max(1, codes.count / Math.max(1, codes.documentCount));
  }

  /** Searches a segment for nearer documents that pass the filter. */
  *addNearest(
    codes: Codes,
    firstId: number,
    knn: Knn,
    filter: Filter | undefined,
  ): Work<void> {
    if (this.#k === 0 || filter?.count === 0 || codes.count === 0) return;
    this.#enter(codes, firstId);
    if (!(yield* this.#traverseNearest(knn, filter))) {
      yield* this.#scan(filter && (yield* filter.list()));
    }
  }

  /** The `k` nearest documents of all segments, the nearest first. */
  nearest(): Neighbor[] {
    if (this.#k > 0) this.#prune();
    return this.neighbors;
  }

  /** Adds a segment's documents within the radius to `neighbors`. Only a scan uses the filter. */
  *addWithin(
    codes: Codes,
    firstId: number,
    epsilon = codes.field.epsilon,
    filter?: Filter,
  ): Work<void> {
    this.#enter(codes, firstId);
    const reach = this.#limit + Math.abs(this.#limit) * epsilon;
    for (let ef = 2 * SPARE_CANDIDATES;; ef *= 4) {
      if (!this.#isTraversalCheaper(ef, 1)) {
        yield* this.#scan(filter && (yield* filter.list()));
        break;
      }
      const candidates = yield* this.#traverse(ef);
      // Half of the candidates are out of reach, so that few within it are missed.
      if (candidates.bounds[candidates.bounds.length >> 1] > reach) {
        yield* this.#rank(candidates, this.#traversedIds);
        break;
      }
      yield;
    }
  }

  #traverse(ef: number, spareCount = 0): Work<Candidates> {
    return this.#source.inSteps(() =>
      this.#codes.traverse(this.#query, ef, spareCount)
    );
  }

  /** Whether to search the graph rather than scan a share of the documents. */
  #isTraversalCheaper(ef: number, share: number): boolean {
    return this.#codes.isLinked && !this.#source.isExact &&
      ef <= TRAVERSAL_EF_MAX &&
      ef * TRAVERSAL_COST < this.#codes.count * share;
  }

  /**
   * Searches the graph ever more widely, until it finds a candidate that is too far for
   * the result. False if a scan has become cheaper.
   */
  *#traverseNearest(knn: Knn, filter: Filter | undefined): Work<boolean> {
    if (knn.hybridPolicy === "ADHOC_BF") return false;
    const { documentCount, field } = this.#codes;
    const share = Math.min(1, (filter?.count ?? Infinity) / documentCount);
    const whole = Math.max(
      knn.efRuntime ?? field.efRuntime,
      knn.k + SPARE_CANDIDATES,
    );
    // A smaller segment than those before has fewer of the nearest.
    const part = this.#isFull
      ? Math.sqrt(documentCount / this.#documentCount)
      : 1;
    const wanted = Math.max(SPARE_CANDIDATES, Math.ceil(whole * part));
    const scannedShare = knn.hybridPolicy === "BATCHES" ? 1 : share;
    let ef = Math.max(wanted, knn.batchSize ?? Math.ceil(wanted / share));
    // Only a query's own EF_RUNTIME narrows the search, because fields have a low default.
    const beam = Math.max(knn.efRuntime ?? whole, knn.k);
    const spareCount = Math.floor((whole - beam) * part);
    for (; this.#isTraversalCheaper(ef, scannedShare); ef *= 2) {
      const candidates = yield* this.#traverse(ef, spareCount);
      yield* this.#rank(candidates, this.#traversedIds, filter);
      if (this.#isTooFar(candidates.bounds.at(-1)!)) return true;
      yield;
    }
    return false;
  }

  /** Scans the codes of some documents, or of all. */
  *#scan(ids: Uint32Array | undefined): Work<void> {
    const codes = this.#codes;
    const step = Math.ceil(SCANNED_COMPONENTS / this.#documentCost);
    const end = ids?.length ?? codes.core.x.vectorsIdEnd(codes.pointer);
    for (let first = 0; first < end; first += step) {
      const length = Math.min(step, end - first);
      yield* this.#scanSlice(
        ids?.subarray(first, first + length) ?? { first, length },
      );
      if (length === step) yield;
    }
  }

  /** Takes few candidates at first, because sorting all would cost more than the scan. */
  *#scanSlice(slice: Slice): Work<void> {
    const codes = this.#codes;
    const isCertain = codes.field.algorithm === "FLAT" || this.#source.isExact;
    const few = Math.min(slice.length, 8 * (this.#k + SPARE_CANDIDATES));
    const rankedIds = new Set<number>();
    for (const countMax of [few, slice.length]) {
      // The bounds are rounded to f32 too, and rounding keeps the order.
      const limit = Math.fround(this.#limit);
      const found = yield* this.#source.inSteps(() =>
        codes.scan(this.#query, slice, limit, isCertain, countMax)
      );
      yield* this.#rank(found, rankedIds);
      if (found.ids.length < countMax || countMax === slice.length) return;
      if (this.#isTooFar(found.bounds.at(-1)!)) return;
    }
  }

  #isTooFar(bound: number): boolean {
    // No distance is below 0 except with IP, so further duplicates need not be read.
    return bound > Math.fround(this.#limit) ||
      this.#isFull && this.#limit === 0 && this.#codes.field.metric !== "IP" &&
        !this.#source.isExact;
  }

  /** Measures the exact distances of those candidates that may be in the result. */
  *#rank(
    candidates: Candidates,
    rankedIds: Set<number>,
    filter?: Filter,
  ): Work<void> {
    const { ids, bounds } = candidates;
    for (let i = 0; i < ids.length && !this.#isTooFar(bounds[i]); i++) {
      const id = ids[i];
      if (rankedIds.has(id) || this.#traversedIds.has(id)) continue;
      if (filter?.has(id) === false) continue;
      rankedIds.add(id);
      const owner = this.#source.ownerOf(this.#firstId + id);
      const vectors = owner === 0 ? undefined : this.#source.vectorsOf(owner);
      if (vectors?.length) {
        this.#offer(
          owner,
          this.#codes.distance(this.#query, vectors),
        );
      }
      this.#costSinceYield += this.#documentCost;
      if (this.#costSinceYield < RANKED_COMPONENTS) continue;
      this.#costSinceYield = 0;
      yield;
    }
  }

  #offer(id: number, distance: number): void {
    if (distance > this.#limit) return;
    const count = this.neighbors.push({ id, distance });
    for (; this.#heldCount < count; this.#heldCount++) {
      this.#source.holdNeighbor();
    }
    if (!this.#isFull) checkNeighborCount(count);
    // For a large k, the limit is lowered in steps, so that sorting stays a small cost.
    if (count >= this.#k + (this.#isFull ? this.#k / 8 : 0)) this.#prune();
  }

  /** Sorts the documents found and keeps the nearest `k`. */
  #prune(): void {
    if (this.neighbors.length > INSERTED_MAX) this.neighbors.sort(byDistance);
    else sortByInsertion(this.neighbors);
    if (this.neighbors.length < this.#k) return;
    this.neighbors.length = this.#k;
    this.#limit = this.neighbors[this.#k - 1].distance;
    this.#isFull = true;
  }
}
